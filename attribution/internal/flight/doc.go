// Package flight finds passages over a line, and joins blasts to them.
//
//	plots ──one sensor──► tracks ──the map──► crossings ──several nations──► passages
//
// Each sensor's plots are joined into tracks by themselves (track.go), so a liar adds its own tracks and spoils no
// other's. With e the number of nations that may lie at a place:
//
//	F1  A track crosses when it goes from surely one side to surely another (crossing.go).
//	F2  Crossings of over e nations at one time and place are a passage. A second passage beside it must be resolved
//	    by sensors of over e nations (passage.go).
//	F3  Below 30 m/s it may be birds. It is an event only if over e nations, and at least two, have seen it with
//	    something other than a radar, or have heard its engine or radio.
//	F4  Its kind follows from speed, height and the sensors' classes. A kind that cannot come home takes the word of
//	    e+2 nations. A shell is not a passage (kind.go).
//	F5  What over e nations only glimpsed near the line, and what may be birds, is not an event. It still counts as an open
//	    passage (glimpse.go).
//	F6  A passage may be a return if an open passage led onto the ground that it comes from, within the accord's limits
//	    for a kind that both may be (returning.go).
//	F7  No return can be excluded unless radars of 2e+1 nations reached every point of the line nearby, all the
//	    time (watch.go).
//	F8  A blast is the strike of a passage if e+1 chains of tracks join them that share no nation, and nothing else that
//	    flew fits those chains (strike.go).
//
// The package is pure. It names no party: package judge does.
package flight
