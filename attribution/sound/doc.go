// Package sound locates blasts: guns, impacts, and events that sound like them.
//
// One least-squares fit combines all evidence of a shot: arrivals at microphones (fit.go), and sight lines as far
// as they agree (jointfit.go). Microphones find most shots; a second pass re-examines doubtful ones (revise.go).
// Where microphones hear nothing, two nations' other witnesses can find one (unheard.go), or seismic stations
// (tremor.go). Finder looks for all shots in a window of evidence. Review looks for one again, in the evidence of any
// set of nations, and Shot says what they know of it.
//
// Work is bounded for any input. Package judge decides on side and clause.
//
// # The effect of each step
//
// Each was switched off alone, and played with `truceline evaluate`. Samples are two fifths of the full ones; † a
// fifth, ‡ full. Steps that only save time (again.go, agreement.go) are left out.
//
//	finer cells among a handful of sensors, sweep.go
//	    shots among made-up houses within 15 m: 85.8 % without, 96.5 % with it, required 96 %
//	the place of a rival, repeat.go
//	    the same: 88.9 % without, 96.5 % with it, required 96 %
//	    live fire within 15 m, six sensors: 92.1 % without, 97.6 % with it, required 97 %
//	places where something was found, knownplaces.go
//	    shots among made-up houses within 15 m: 92.0 % without, 96.5 % with it, required 96 %
//	shots that stand by each other, repeat.go
//	    three shots from one place that six sensors heard: 3 % without, all with it, required 85 %
//	all places that fit a rifle's round without some nations, squares.go
//	    nobody is accused of it from over the line: TestOverLine: fails without, passes with it
//	more sensors where much is heard, search.go
//	    F1 at 400 events an hour †: 0.987 without, 0.993 with it, required 0.99
//	a second and a third sweep, search.go
//	    F1 at 1,000 †: 0.982 without, 0.985 with it, required 0.98
//	a second look at doubtful events, revise.go
//	    F1 at 1,000 ‡: 0.9798 without, 0.9804 with it, required 0.98
//	other starts around a find, trial.go
//	    F1 at 1,000 ‡: 0.9797 without, 0.9804 with it, required 0.98
//	    RMS error at FP5 ‡: 3.96 m without, 3.69 m with it, required 4.80 m
//	a long line in parts, parts.go
//	    F1 in ten minutes of a war's busiest day: 0.628 without, 0.994 with it
//	one shot is one event, ownarrivals.go
//	    events that were made up then: 11 without, 0 with it
//	other places that fit as well, modes.go
//	    nobody is accused of a mirror image: TestMirror, TestBesideTheRow, TestWhoOnlySees: fail without, pass with it
//	other places that a few of an event's arrivals point to, rivals.go
//	    events over 1 km off and outside their region: 0.80 % without, 0.36 % with it, required 0.5 %
//	    wrong about the side though 95 % sure: 0.41 % without, 0.21 % with it, required 0.5 %
//	a shot that an event may be the echo of, echo.go
//	    nobody is accused of an echo: TestEcho: fails without, passes with it
//	what surer events explain, others.go
//	    nobody is accused of what was heard far off, and said twice: TestPlagiarist: fails without, passes with it
//	    nor of a made-up shot that borrows a true one's arrivals: TestBorrowedArrivals: fails without, passes with it
//	spacing without any e nations, spacing.go; a second search without each nation, withoutone.go
//	    no nation hides a shot with ghosts, noise or made-up shots: TestLiarsHideNoShot: fails without, passes with it
//	what no microphone heard, unheard.go
//	    shots that radars, cameras or seismic stations tell of: TestRadarsAlone, TestTremor: fail without, pass with it
package sound
