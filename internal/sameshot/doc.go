// Package sameshot holds every threshold that decides whether two observations are of the same shot. It is pure and
// works on counts and distances, so that treaty, attribution, the tally and judging can all use it.
//
// The tests compare shared detections (rows 1 and 2 below), time and place (3 to 5, 11 to 13), fitted locations with
// their uncertainty (6 to 8), or predicted times of arrival (9, 10). New code must use one of these rows, and not add a
// threshold of its own. In the table, a bare number refers to another row.
//
//	    Question                       Threshold                      Reason
//	--  -----------------------------  -----------------------------  -----------------------------------------------
//	1   Is an incident about this      Majority: more than half of    Two events cannot both hold more than half, so
//	    event, or about that case?     ONE given set of detections    an incident blocks at most one event, however a
//	    Does a breach have enough                                     liar mixes citations. The tally counts by this
//	    detections left that no                                       rule, so it can never change; judging uses it
//	    other breach cites?                                           to predict the tally.
//
//	2   Are two results of a search    Overlaps: at least half of     An event grows from a few arrivals to hundreds,
//	    the same event?                the SMALLER set                and must still match its first fit. Unlike in
//	                                                                  1, no liar chooses either set.
//
//	3   Is this event a shot that the  Shot: 0.1 s and about 300 m    Most early arrivals can turn out to be of other
//	    node has called a breach?                                     shots, and then 2 fails. The next gun of a
//	                                                                  battery, 0.2 s later, must stay apart.
//
//	4   Has the assessment of a        Splinter: 0.5 s and about      An early fit can be 0.5 s off. Applied to all
//	    fragment found such a shot     300 m, only if the assessment  events, as in 3, this would merge the guns of a
//	    again?                         left its own event (by 3)      battery.
//
//	5   Are two verdicts about one     Act: 1 s and about 1 km        Two ledgers share no detections, and late
//	    act, across a change of                                       evidence moves a withdrawn finding. A false
//	    accord or a withdrawal?                                       match is rare here; 3 is asked of every shot.
//
//	6   Does a fit without some        PlaceRadius: 1 km plus three   Fewer sensors or shifted clocks move a fit by
//	    nations, or with other         sigmas, at most 5 km           far more than 3 allows. Any noise fits a place
//	    clocks, find the same place?                                  that is uncertain by more than 5 km.
//
//	7   Are two fits of one search     MinInterval: 0.25 s, places    A weapon fires no faster, so a fit must not be
//	    one shot?                      within their joint error       supported by its own copy.
//
//	8   Is a fit the mirror image of   EchoSkew: 0.15 s plus two      An echo has the origin time of its shot but
//	    a shot?                        sigmas, at any place           another place, so no test of place applies.
//
//	9   Is an arrival the sound of     From ArrivalSigmas (4) before  Reflections from up to 25 m further follow the
//	    another event,                 its predicted time to Coda     direct sound. Events that share no detection
//	    or of its echo?                (0.15 s) after; with echoes    can still be one shot, so 1 and 2 do not apply.
//	                                   to EchoTime (3 s) after        A hill adds a detour of up to 1 km.
//
//	10  Is a fit a duplicate of other  Bulk: three quarters of its    In a barrage, other shots explain many arrivals
//	    events, or patched together    arrivals, by 9                 of a true shot by chance. Dropping an event can
//	    from them?                                                    miss a breach, so half is not enough.
//
//	11  Is a sighting the same weapon  SightingRadius: 150 m, and     A tank is seen for minutes and has no origin
//	    or act as before?              SightingWindow: 60 s; no time  time. Distant sensors become sure of an act
//	                                   limit for a standing weapon    later than near ones.
//
//	12  Are two sensors' crossings     PassageReach: 3 km, and        Sensors differ widely on a shallow crossing, so
//	    one passage? Is a passage      SightingWindow; then their     their tracks decide. A verdict is a median of
//	    that of a verdict?             tracks. For a verdict 10 s     the same evidence, and the nearest one is meant.
//	                                   and 500 m
//
//	13  Are two events of radars'      RoundWindow: 5 s plus three    An origin is extrapolated from seconds of
//	    tracks one round?              sigmas, and row 6; unless one  flight, and can be seconds off.
//	                                   radar tracked both
//
// The callers are, by row: (1) the tally's SAME_EVENT and amendments, and judging's choice of an incident's event and
// of unspent citations; (2) attribution/sound, attribution/judge and judging; (3, 4) judging; (5) Verdict.SameAct in
// treaty; (6) Shot.SamePlace and Review.Twins in attribution/sound; (7 to 10) attribution/sound; (11) StillThere and
// the grouping of acts in attribution/sight; (12) attribution/internal/flight; (13) attribution/judge.
//
// Rows 1 and 5 affect the entries that the tally derives. A change to row 2 or to rows 6 to 13 changes assessments,
// and so needs a new attribution.Method.
package sameshot
