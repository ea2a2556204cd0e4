// Package sight processes visual and radar evidence.
//
// [Finder] tracks crossings, flights and parked weapons for each sensor separately, and makes an event of an act that
// several nations saw. Under version 2 of the rules and later, the patrols' reports of a heavy weapon are an event too
// (patrolreport.go).
//
// Radars, cameras, direction finders, craters and people also measure a shot's bearing, range or position. Each such
// measurement is a sight line ([Line]), which package sound fits together with the microphones' arrival times.
// [FlightOf] extrapolates a radar's plots to the point of origin and the impact, for a limited number of tracks per
// nation. [Finder.IntruderWitnesses] tracks people and vehicles that came over the line near a shot.
//
// A weapon radar's target is a round only if its plots show a free fall or a climb that exceeds their errors. If the
// radar states the origin or the impact, the plots need only not contradict it. A climb that is too steep only for a
// drone names a gun if microphones hear the shot or the landing. A track that rules out a free fall crosses the line as
// an unknown object.
//
// A liar's detections never alter another sensor's track. Package judge decides on responsibility.
//
// The code and its comments use these terms:
//
//	plot       one measured position of an object
//	track      the plots of one sensor that are associated with one object
//	act        a track's violation of a clause: a crossing, flight, movement or presence
//	joint act  the acts of several nations that concern the same object
//	markings   the insignia from which a sensor identifies an object's owner
//	sealed     committed to before its nation could have copied another nation's evidence
//	e          the number of nations that may lie at a place
package sight
