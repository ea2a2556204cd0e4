// Package sound detects and locates blasts: gunfire, impacts, and events that sound like them.
//
// It associates times of arrival at many microphones into events, and estimates each event's position and origin time
// by robust least squares. A Finder searches a span of evidence for all events. A Review locates one of them again
// from the evidence of any subset of the nations, and returns a Shot. Package judge then decides on side and clause.
// The work is bounded for any input, and counted in steps (Budget).
//
// # Stages
//
// The prefix of a file's name is its stage.
//
//	input_   evidence ──► PreparedEvidence ──► bundle ──► scene, with its query
//	                      indexed once         per search  per set of nations
//	                                           or review     │
//	             ┌───────────────────────────────────────────┤
//	             ▼                                           ▼
//	search_  cluster the sensors                 review_  gate the arrivals of one event
//	         search dense fire tile by tile               search them, or start at the known place
//	         sweep a grid for candidates                  add other rounds from the same place
//	         refine candidates into trials                look for echoes and shifted clocks
//	         accept the best, revise the doubtful         classify the weapon; launch or impact
//	         search again without each nation                │
//	         drop far sound and duplicates, mark noise       ▼
//	         add events from sight lines alone              Shot
//	             │
//	             ▼
//	         event.Event
//
//	fit_     used by both: least squares, covariance, alternative modes and ranges, and the score
//
// Begin with search_finder.go and review_find.go, then read search_associate.go, fit_leastsquares.go and fit_score.go.
// For dense fire, read input_density.go, search_dense.go and fit_dense.go. search_probe.go has a cheap search for the
// judge's second search.
//
// # Terms
//
//   - A bundle is the evidence of one search or review. A scene is the part of a bundle from one set of nations, in
//     local coordinates.
//   - A sound is an acoustic time of arrival in a bundle. A pick is the same arrival in a scene's frame and time base.
//     A pick is free until an event claims it.
//   - A station is one microphone at one position. A sensor is a station in a scene, and its reach is its assumed
//     detection range.
//   - A sight line is any other constraint on an event: a back azimuth, a radar track, a flash, a crater or a seismic
//     range (package sight).
//   - A candidate is a grid cell and an origin time on which many picks agree. Fitting it gives a trial, and an
//     accepted trial is an event. A weak trial scores too low to be accepted without support from other shots.
//   - A score is the log odds, in nats, of an event against false alarms. The rank is a variant that compares fits.
//   - An arrival's coda is the reverberation that follows it. A round is one shot of a weapon that fires repeatedly.
//   - A mode is one possible location of an event, such as the mirror image across a row of sensors, or a greater
//     range from sensors that all stand on one side.
//   - Fire is dense where the microphones hear so many blasts that arrivals fit any place by chance. A tile is a small
//     grid for such fire. An arrival's clutter is the other sounds at its microphone, and a blast is masked at a
//     microphone if it merges with another there.
//   - The gate is the set of sounds that a review may fit.
//   - e is the local fault bound: the number of nations that may lie about an event. A leave-out run repeats a review
//     without up to e nations, to test whether a finding stands without them.
//
// Unless a name or comment gives another unit, distances are in metres and times in seconds.
//
// # The effect of each step
//
// Each step was disabled in turn, and the result was measured with `truceline evaluate`. F1 is the harmonic mean of
// precision and recall, and FP5 is a firing position of the live-fire test. Samples are two fifths of the full size; †
// marks one fifth, and ‡ the full size. Steps that mainly save time (search_incremental.go, search_scattered.go,
// review_warmstart.go) are omitted.
//
//	a fine grid among few sensors, search_grid.go
//	    shots among simulated houses within 15 m: 85.8 % without, 96.5 % with it, required 96 %
//	the best competitor among weak trials, search_repeats.go
//	    shots among simulated houses within 15 m: 88.9 % without, 96.5 % with it, required 96 %
//	    live fire within 15 m, six sensors: 92.1 % without, 97.6 % with it, required 97 %
//	restarts at known places, search_knownplaces.go
//	    shots among simulated houses within 15 m: 92.0 % without, 96.5 % with it, required 96 %
//	support from repeated shots, search_repeats.go
//	    three shots from one place that six sensors heard: 3 % without, all with it, required 85 %
//	the region of a rifle shot in a leave-out run, review_quadtree.go
//	    no party is accused of a shot from across the line: TestOverLine: fails without, passes with it
//	more sensors per candidate where arrivals are dense, search_associate.go
//	    F1 at 400 events an hour †: 0.987 without, 0.993 with it, required 0.99
//	a second and a third sweep, search_associate.go
//	    F1 at 1,000 events an hour †: 0.982 without, 0.985 with it, required 0.98
//	revision of doubtful events, search_revise.go
//	    F1 at 1,000 events an hour ‡: 0.9798 without, 0.9804 with it, required 0.98
//	restarts around an accepted trial, search_refine.go
//	    F1 at 1,000 events an hour ‡: 0.9797 without, 0.9804 with it, required 0.98
//	    RMS error at FP5 ‡: 3.96 m without, 3.69 m with it, required 4.80 m
//	partition of large clusters, search_partition.go
//	    F1 in ten minutes of a war's busiest day: 0.628 without, 0.994 with it
//	removal of duplicate events, search_duplicates.go
//	    false events in the same ten minutes: 11 without, 0 with it
//	removal of events made of a distant blast's sound, search_farsound.go
//	    a gun that the whole line hears gives no false events: TestFarSoundIsNoEvent: fails without, passes with it
//	alternative modes, fit_modes.go
//	    no party is accused of a mirror image: TestMirror, TestBesideTheRow, TestWhoOnlySees: fail without, pass with it
//	other ranges of an event heard from one side, fit_range.go
//	    real explosions within their assessment's region ‡: 45 % without, 81 % with it, required 90 %
//	the count of discarded arrivals, review_strays.go
//	    events in real noise whose fit is poor ‡: 19 % without it and fit_range.go, 34 % with both
//	rivals from triples of arrivals, search_rivals.go
//	    events over 1 km off and outside their region: 0.80 % without, 0.36 % with it, required 0.5 %
//	    wrong about the side though 95 % sure: 0.41 % without, 0.21 % with it, required 0.5 %
//	the search for an echo's source, review_echo.go
//	    no party is accused of an echo: TestEcho: fails without, passes with it
//	exclusion of arrivals that stronger events explain, search_sharedarrivals.go
//	    copies of distant arrivals accuse no party: TestPlagiarist: fails without, passes with it
//	    nor does an invented shot with borrowed arrivals: TestBorrowedArrivals: fails without, passes with it
//	spacing without any e nations, input_spacing.go; the leave-one-out search, search_leaveoneout.go
//	    fake sensors, noise or fake shots hide no shot: TestLiarsHideNoShot: fails without, passes with it
//	the search and the fit of dense fire, search_dense.go and fit_dense.go
//	    two batteries are named: TestOpeningBarrage: fails without, passes with it
//	    no party is accused of a mirror image or an echo there: TestMirrorInBarrage, TestEchoInBarrage: the same
//	joint weighing of a barrage's rounds, search_densejoint.go
//	    a faint barrage is found: TestFaintRoundsSupportEachOther: fails without, passes with it
//	events without acoustic arrivals, search_unheard.go
//	    radars, cameras or seismic stations find shots: TestRadarsAlone, TestTremor: fail without, pass with it
package sound
