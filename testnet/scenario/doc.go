// Package scenario generates scenarios: the true events along an invented contact line, and every nation's detections
// of them.
//
//	YAML -> Scenario -> Play -> Night{Truth, Feed} ; Score(Truth, verdicts) -> Table
//
// The same scenario, seed and nations give the same night. The physics deliberately differ from the solver's: rays bend
// in wind and temperature profiles, clocks drift, radars are misaligned, and there are echoes, gusts, false plots and
// cover. The truth includes the expected verdict, and marks events that no sensor could detect.
//
// # Terms
//
//   - A night is one run of a scenario. A time.Duration named "at" counts from its start.
//   - The roster is the sorted list of nations. Scenarios refer to a nation by its index in it.
//   - The plane is the local east-north-up frame, in metres, in which a scenario is laid out.
//   - A mover is a person, vehicle, tank or drone that ground sensors observe. A flyer is a target of air sensors.
//   - A pick is a microphone's detection of an onset. A plot is one radar measurement of a target.
//   - A sounding is a measured profile of temperature and wind above the ground, as from a radiosonde.
//   - A recorder is a microphone without a classifier.
package scenario
