// Package feed generates scenarios: the true events along a made-up line, and every nation's detections of them.
//
//	YAML -> Scenario -> Play -> Night{Truth, Feed} ; Score(Truth, verdicts) -> Table
//
// The same scenario, seed and nations give the same night. The physics deliberately differ from the solver's: rays bend
// in wind and temperature profiles, clocks drift, radars are misaligned, and there are echoes, gusts, false plots and
// cover. The truth includes the verdict that a fair judge would reach, and marks events that no sensor could detect.
package feed
