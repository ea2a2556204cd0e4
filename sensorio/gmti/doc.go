// Package gmti reads and writes the Ground Moving Target Indicator Format of STANAG 4607 (AEDP-7 edition 3, AEDP-4607
// edition A): what an airborne radar sees moving on the ground.
//
// A packet is a header and segments. Mission, Dwell with its target reports, Job Definition, Free Text, Test and
// Status, and Platform Location are known; others keep their bytes. Numbers stay as they were sent, in the standard's
// own units: SA32 and the like are types with a conversion. What is read and written again is the same bytes, but that
// texts are filled up with spaces.
//
// What a packet says of itself:
//
//	time    of a dwell, counted from the mission's day, UTC: read
//	place   of the platform and of targets, with their errors: read, WGS 84; heights are above the ellipsoid
//	unit    the standard's
//	kind    of a target: read; what is none on the ground is passed over
//	mode    exercise, simulated, synthesized: read; numbers that the standard keeps for later: refused
//
// What a packet says of itself:
//
//	time     milliseconds after the midnight of the mission's day, UTC, over the next midnight too: read; without the day: refused
//	place    WGS 84, full or as differences: read; 0/0: refused
//	height   above the ellipsoid: read
//	unit     fixed by each field: read
//	error    the target's, the job's, or else the configuration's
//	kind     the target's class: read; what is not on the ground, or no target: passed over
//	doubt    the probability of a person, and any under 50 %, lowers the confidence
//
// It promises: sizes are checked before anything is allocated; a segment that is longer or shorter than its fields is
// refused, for then they mean something else; a packet that is marked as exercise, simulated or synthesized, and a
// target that is, are never REAL; a dwell without the mission's date is refused, never dated by guess.
//
// The date and a job's nominal accuracy are sent now and then, not with each dwell: Cut and Join put them before the
// packets that need them, so that one message alone decodes to the same for ever.
//
// A moving target is there; it has not fired. Its speed along the line of sight is in Target, not in a detection: the
// treaty has no field for it. High Range Resolution, Group and Processing History segments are passed over.
package gmti
