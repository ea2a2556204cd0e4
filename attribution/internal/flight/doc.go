// Package flight finds passages over a line, joins blasts to them, and finds the targets of air defence.
//
//	plots ──one sensor──► tracks ──the map──► crossings ──several nations──► passages
//
// A plot is one measured position. Each sensor's plots are associated into tracks separately (track.go), so a liar can
// add tracks but cannot corrupt another nation's. Below, "two honest nations" means that two remain after subtracting
// the e possible liars (treaty.Watch.Honest).
//
//	F1  A track crosses when it moves from clearly on one side to clearly on another (crossing.go).
//	F2  Crossings that two honest nations tracked at one time and place are a passage. A second passage beside it
//	    counts only if one sensor of an honest nation saw both objects (passage.go).
//	F3  Below 40 m/s a passage may be birds. It is an event only if two nations, one of them honest, have seen it with
//	    something other than a radar, or have heard its engine or radio. Mere bearings must intersect (birds.go).
//	F4  A passage's kind follows from its speed, its height and the sensors' classifications. A missile or a glide
//	    bomb must be classified as such by two honest nations. A shell is not a passage, and a shell's class makes no
//	    other object a munition (kind.go).
//	F5  A blast is a strike if an honest nation's track ends in it, and no honest nation's object flew on (strike.go).
//	    It is the strike of a passage if an honest nation followed one object without a break from the passage to its
//	    dive (trace.go). A drone must have been first seen within 570 s, and not on the side that it struck. A flock of
//	    birds causes no strike (origin.go).
//	F6  A shot had a target if an honest nation tracked a nearby object that cannot be radar clutter (target.go,
//	    fixedclutter.go, stray.go).
//	F7  A munition that ends at another flying object is an interceptor, unless it hits the ground (intercept.go).
//
// The package is pure. It accuses no party: package judge does.
package flight
