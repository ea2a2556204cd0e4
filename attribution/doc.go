// Package attribution determines what happened from the sensors' detections. Associate groups detections into events.
// Assess computes an event's place, time, side, weapon, clause and likelihood. The work is done in these packages, the
// lowest first:
//
//	event   events and their evidence
//	ground  local frames, the accord's lines and zones, and control of a place
//	weapon  classification by sound
//	sight   sightings: crossings, flights, parked weapons, and sight lines (bearings, tracks) to a shot
//	sound   shots, from one fit of arrivals and sight lines
//	judge   side and clause, and the leave-out runs, which repeat an assessment without some nations
//
// The result depends only on the evidence and the accord, not on the evidence's order, a clock or the processor.
// To ensure this, every floating-point product is rounded before it is added, elementary functions come from package
// num, results are integers, and thresholds have a safety margin.
//
// A breach must also be found without the evidence of any e nations, where e is the number of nations that may lie at
// the event's place. Prepared.SearchAgain finds the breaches that such nations have hidden. A weapon is named only if
// the evidence excludes all other weapons. The package cannot detect the collusion of more than e nations, or a weapon
// that is fired from the other party's ground.
package attribution
