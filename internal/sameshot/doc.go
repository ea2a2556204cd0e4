// Package sameshot holds every threshold that decides whether two observations are of the same shot. It is pure and
// works on counts and distances, so that treaty, attribution, the tally and judging can all use it.
//
// The table below has one row for each test. The tests compare shared detections (rows 1 and 2), time and place (rows 3
// to 5 and 11 to 13), fitted locations with their uncertainty (rows 6 to 8), or predicted times of arrival (rows 9 and
// 10). New code must use one of these tests, and not add a threshold of its own.
//
// An arrival is the time at which a sound reached a microphone. An origin is the time and place of a shot, and a fit is
// an estimate of an origin from measurements. A sigma is one standard deviation of an estimate.
//
//	1   Question   Is an incident about a given event, or a duplicate of an earlier incident? Does a breach have enough
//	               detections that no other breach cites?
//	    Threshold  Majority: more than half of one given set of detections, such as those that the incident cites.
//	    Reason     Two events cannot both hold more than half of an incident's detections. So an incident can make at
//	               most one event count as a duplicate, even if a liar cites detections of several events. The tally
//	               uses this rule, so it can never change. Package judging uses it to predict the tally.
//	    Used by    the tally, for SAME_EVENT and amendments; judging, to choose an incident's event and its citations.
//
//	2   Question   Have two searches found the same event?
//	    Threshold  Overlaps: the two events share at least half of the smaller one's detections.
//	    Reason     As evidence comes in, an event grows from a few arrivals to hundreds, and must still match its first
//	               fit. This looser test is safe because, unlike in row 1, no liar chooses either set.
//	    Used by    attribution/sound, attribution/judge and judging.
//
//	3   Question   Is an event a shot that this node has already assessed as a breach?
//	    Threshold  Shot: the origins are within 0.1 s and about 300 m.
//	    Reason     Row 2 can miss the match, because most arrivals of an early fit can turn out to belong to other
//	               shots. The time limit is tight because the next gun of a battery, 0.2 s later, is another shot.
//	    Used by    judging.
//
//	4   Question   Does a breach count a shot again that already has one?
//	    Threshold  Other breaches cite half of its detections, or one cites most of those of e+1 nations. Or the origins
//	               are within BreachWindow (1.5 s) and BreachRadius (200 m) plus three sigmas, and fewer than e+1
//	               nations have sensors with a separate detection for each. Rows 12 and 13 widen that for tracks.
//	    Reason     A liar can pad a shot's detections with inventions, or split them. The next gun of a battery is as
//	               near as such a copy, but the same microphones hear it separately.
//	    Used by    Judge.Repeats in attribution.
//
//	5   Question   Are two verdicts about one act, if they belong to successive accords or one has been withdrawn?
//	    Threshold  Act: the origins are within 1 s and about 1 km.
//	    Reason     Detections cannot be compared, because two accords' ledgers share none. Late evidence can also move
//	               the place and time of a withdrawn finding. The limits can be wider than in row 3, which tests every
//	               shot, because this test is needed rarely and so gives few false matches.
//	    Used by    Verdict.SameAct in treaty.
//
//	6   Question   Is a shot found at the same place with some nations left out, or by sensors with shifted clocks?
//	    Threshold  PlaceRadius: the places are within 1 km plus three sigmas, and at most 5 km.
//	    Reason     Fewer sensors or shifted clocks move a fit by far more than row 3 allows. The upper limit is needed
//	               because any noise would match a place that is uncertain by more than 5 km.
//	    Used by    Shot.SamePlace, Review.Twins and Review.Find in attribution/sound.
//
//	7   Question   Are two fits of one search the same shot?
//	    Threshold  The origin times are within MinInterval (0.25 s), and the places within their combined error.
//	    Reason     Repeated shots from one place raise each other's scores, and a second fit of the same shot must not
//	               count as a repeat. No weapon fires separate shots faster than this.
//	    Used by    attribution/sound.
//
//	8   Question   Is a fit the echo of a shot, located at the shot's mirror image behind a cliff or a wall?
//	    Threshold  The origin times are within EchoSkew (0.15 s) plus two sigmas. The places are not compared.
//	    Reason     The fit to an echo has the same origin time as the shot, but another place.
//	    Used by    attribution/sound.
//
//	9   Question   Is an arrival the sound of another event, or an echo of that event?
//	    Threshold  The event's sound lasts from ArrivalSigmas (4) sigmas before its predicted time of arrival to Coda
//	               (0.15 s) after that time. Its echoes last until EchoTime (3 s) after that time.
//	    Reason     Reflections from objects up to 25 m farther away follow the direct sound closely, and an echo from a
//	               hill makes a detour of up to 1 km. Two events that share no detection can still be one shot,
//	               which rows 1 and 2 would miss.
//	    Used by    attribution/sound.
//
//	10  Question   Is a fit a duplicate of another event, or assembled from the arrivals of several other events?
//	    Threshold  Bulk: other events explain three quarters of the fit's arrivals, by the test of row 9.
//	    Reason     In a barrage, other shots explain many arrivals of a real shot by chance. Dropping a real shot can
//	               miss a breach, so half of the arrivals is not enough.
//	    Used by    attribution/sound.
//
//	11  Question   Does a sighting show the same weapon or act as an earlier sighting?
//	    Threshold  The sightings are within SightingRadius (150 m) and SightingWindow (60 s). For a parked weapon there
//	               is no time limit.
//	    Reason     Unlike a shot, a tank is seen for minutes and has no exact origin time. Distant sensors also become
//	               sure of an act later than near ones.
//	    Used by    StillThere and the grouping of acts in attribution/sight.
//
//	12  Question   Have two sensors seen the same passage over a line? Is a passage the one that a verdict describes?
//	    Threshold  Two sensors' crossing points are within PassageReach (3 km) and SightingWindow, and each sensor's
//	               track passes through the other's crossing point. A passage and a verdict are within PassageWindow
//	               (10 s) and PassageRadius (500 m). If several verdicts match, the nearest one counts.
//	    Reason     If an object crosses at a shallow angle, sensors disagree widely on the crossing point, so their
//	               tracks must decide. The limits for a verdict are tighter, because its place and time are medians of
//	               estimates from the same evidence.
//	    Used by    attribution/internal/flight.
//
//	13  Question   Are two events that were located from radar tracks the launch of one projectile?
//	    Threshold  The origin times are within RoundWindow (5 s) plus three sigmas, and the places match by row 6. But
//	               the events are different shots if one radar has a separate track for each.
//	    Reason     A launch is extrapolated from a few seconds of flight, so its time can be seconds off.
//	    Used by    attribution/judge; judging, for a launch and its muzzle blast that was misheard as an impact.
//
// Rows 1 and 5 affect the entries that the tally derives. A change to rows 2, 4 or 6 to 13 changes assessments, and
// so needs a new attribution.Method.
package sameshot
