// Package sight is about what is seen. Two things come of it:
//
// Who crosses a line, flies where nobody may or leaves a tank in a zone is followed by each sensor for itself; what
// several nations saw so is an event (Finder). And radars, cameras, direction finders, craters and people tell of a
// shot: of each this makes a sight line (Line), a measurement that package sound fits together with what was heard. A
// radar's plots are followed back to the gun and on to where the shell comes down by our own calculation (Flight),
// within a budget for each nation.
//
// Under rules 2 single reports of a heavy weapon, as patrols make them, are an event too (reported.go).
//
// Around a shot it also follows drones, missiles and intruders that the shot may have been aimed at (AirTargets,
// Intruders).
//
// It promises that a liar adds its own word and spoils nobody else's. It does not say who is to blame: that is package
// judge's.
package sight
