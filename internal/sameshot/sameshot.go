package sameshot

import (
	"math"
	"time"
)

// Majority returns the smallest count that is more than half of n (row 1 of the table in doc.go).
func Majority(n int) int { return int(n/2) + 1 }

// MinOverlap is the fraction of the smaller of two sets of detections that the sets must share to be the same event
// (row 2 of the table in doc.go).
const MinOverlap = 0.5

// Overlap returns the size of the intersection of two sets as a fraction of the smaller set. a and b are the sizes of
// the sets, and `shared` is the size of their intersection. It returns 0 if either set is empty.
func Overlap(shared, a, b int) float64 {
	smaller := min(a, b)
	if smaller == 0 {
		return 0
	}
	return float64(shared) / float64(smaller)
}

// Overlaps reports whether two sets of detections, of sizes a and b, share enough detections to be the same event (row
// 2 of the table in doc.go).
func Overlaps(shared, a, b int) bool { return Overlap(shared, a, b) >= MinOverlap }

// SiteM is the distance in metres within which two sensors are at one site, so that one may only copy the other.
const SiteM = 10

// Origin is the time and place of a shot, in the units of package treaty.
type Origin struct{ TimeNs, LatE7, LonE7 int64 }

// These are the largest differences in time at which two origins count as the same shot. The table in doc.go gives the
// reasons, in rows 3, 5 and 13.
const (
	ShotWindow  = 100 * time.Millisecond // between a new event and a shot already assessed as a breach
	RefitWindow = 500 * time.Millisecond // between an early fit of a blast and a later one
	actWindow   = time.Second            // between two verdicts on one act
	RoundWindow = 5 * time.Second        // between two events that radars may have found for one projectile
)

// These are the largest differences in latitude and in longitude at which two origins count as the same, in 1e-7
// degree.
const (
	shotOffsetE7 = 30_000  // about 300 m, for the function Shot
	actOffsetE7  = 100_000 // about 1 km, for the function Act
)

// Shot reports whether two origins are close enough to be the same shot (row 3 of the table in doc.go).
func Shot(a, b Origin) bool { return within(a, b, ShotWindow, shotOffsetE7) }

// Act reports whether the origins of two verdicts are close enough to be the same act (row 5 of the table in doc.go).
func Act(a, b Origin) bool { return within(a, b, actWindow, actOffsetE7) }

func within(a, b Origin, window time.Duration, offsetE7 int64) bool {
	near := func(x, y, limit int64) bool { return max(x-y, y-x) <= limit }
	return near(a.TimeNs, b.TimeNs, int64(window)) &&
		near(a.LatE7, b.LatE7, offsetE7) && near(a.LonE7, b.LonE7, offsetE7)
}

// Two breaches are one shot unless sensors tell them apart, if their origins differ by at most BreachWindow and
// BreachRadius metres, in addition to their errors (row 4 of the table in doc.go).
const BreachWindow, BreachRadius = 1500 * time.Millisecond, 200.0

// PlaceRadius returns the distance in metres within which a second estimate of a location counts as the same place (row
// 6 of the table in doc.go). `variance` is the sum of the first estimate's east and north variances, in square metres.
func PlaceRadius(variance float64) float64 { return min(5000, 1000+float64(3*math.Sqrt(variance))) }

// These thresholds compare located shots and their acoustic arrivals (rows 7 to 9 of the table in doc.go). Times are in
// seconds.
const (
	MinInterval   = 0.25 // the shortest time between two shots of one weapon
	EchoSkew      = 0.15 // the largest difference in origin time between a shot and its echo
	ArrivalSigmas = 4    // how much earlier than predicted an arrival may be, in standard deviations
	Coda          = 0.15 // how long nearby reflections follow the direct sound
	EchoTime      = 3    // how long distant echoes follow the direct sound
)

// Bulk returns three quarters of n, rounded up. An event with n arrivals is a duplicate if other events explain that
// many of them (row 10 of the table in doc.go).
func Bulk(n int) int { return n - int(n/4) }

// These thresholds decide whether two sightings show the same weapon or act (row 11 of the table in doc.go).
const (
	SightingRadius = 150.0 // metres between two sightings of one weapon or act
	SightingWindow = time.Minute
	// ReportWindow is the longest time between two reports of one stationary weapon. Their positions may differ by more
	// than SightingRadius if their errors are large.
	ReportWindow = time.Hour
)

// These thresholds decide whether two observed crossings of a line are the same passage (row 12 of the table in
// doc.go). PassageReach is the largest distance between two sensors' estimates of one crossing. PassageRadius and
// PassageWindow are the largest differences in place and time between a passage and a verdict on it. Distances are in
// metres.
const (
	PassageReach  = 3000.0
	PassageRadius = 500.0
	PassageWindow = 10 * time.Second
)
