// Package flight finds passages over a line, joins blasts to them, and finds the targets of air defence.
//
//	plots ──one sensor──► tracks ──the map──► crossings ──several nations──► passages
//
// Each sensor's plots are associated into tracks separately (track.go), so a liar can add tracks but cannot corrupt
// another nation's. The rules count honest nations: those that remain after subtracting the e possible liars
// (treaty.Watch.Honest). Evidence is sealed if it was committed to before it could have been copied.
//
//	F1  A track crosses when it goes from clearly one side to clearly another (crossing.go).
//	F2  Crossings of two honest nations at one time and place are a passage. A second passage beside it must be
//	    resolved by a sensor of an honest nation (passage.go).
//	F3  Below 40 m/s a passage may be birds. It is an event only if an honest nation, and two nations in all, have
//	    seen it with something other than a radar, or have heard its engine or radio. Bearings must cross (birds.go).
//	F4  A passage's kind follows from speed, height and the sensors' classes. A missile or a glide bomb needs the
//	    class from two honest nations. A shell is not a passage (kind.go).
//	F5  A blast is the strike of a passage at most 180 s before it if a chain of honest tracks joins them, and no
//	    other flying object fits those chains. A flock of birds carries no strike (strike.go).
//	F6  A shot had a target if an honest nation tracked an object near it that cannot be radar clutter (target.go,
//	    fixedclutter.go, stray.go).
//	F7  A munition that ends at another flying object is an interceptor, unless it hits the ground (intercept.go).
//
// The package is pure. It accuses no party: package judge does.
package flight
