// Package weapon classifies a blast: gun, mortar, rocket, rifle, quarry, thunder and so on. It combines four kinds of
// evidence:
//
//   - The blast's duration and loudness, corrected for distance. A gun with its smallest propellant charge sounds like
//     a mortar with its largest (see density.go).
//   - The sensors' own classifications.
//   - Radar tracks. A mortar's shell is slower than 330 m/s, and seldom has a flat trajectory.
//   - The prior frequency of each weapon.
//
// If the evidence is ambiguous, the result is a coarser class. A minority of lying nations has a bounded effect on the
// odds. Missiles and drones are classified by their flight instead, in package flight.
package weapon
