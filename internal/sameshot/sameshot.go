package sameshot

import (
	"math"
	"time"
)

// Majority returns the smallest count that is more than half of n (row 1 of the table in doc.go).
func Majority(n int) int { return int(n/2) + 1 }

// MinOverlap is the share of the smaller set of detections at which two sets are one event (row 2).
const MinOverlap = 0.5

// Overlap returns the share of the smaller of two sets, of sizes a and b, that both contain. It is 0 if one is empty.
func Overlap(shared, a, b int) float64 {
	smaller := min(a, b)
	if smaller == 0 {
		return 0
	}
	return float64(shared) / float64(smaller)
}

// Overlaps reports whether two sets of detections, of sizes a and b, are one event (row 2).
func Overlaps(shared, a, b int) bool { return Overlap(shared, a, b) >= MinOverlap }

// Origin is the time and place of a shot, in the units of package treaty.
type Origin struct{ TimeNs, LatE7, LonE7 int64 }

// The largest differences in time between two origins of one shot.
const (
	ShotWindow     = 100 * time.Millisecond // row 3: a shot that is already a breach
	SplinterWindow = 500 * time.Millisecond // row 4: a fragment of a known shot
	actWindow      = time.Second            // row 5: two verdicts on one act
	RoundWindow    = 5 * time.Second        // row 13: two radar tracks of one round
)

// The largest differences in latitude and in longitude, in 1e-7 degree.
const (
	shotOffsetE7 = 30_000  // about 300 m, for Shot and Splinter (rows 3 and 4)
	actOffsetE7  = 100_000 // about 1 km, for Act (row 5)
)

// Shot reports whether two origins are one shot (row 3).
func Shot(a, b Origin) bool { return within(a, b, ShotWindow, shotOffsetE7) }

// Splinter reports whether an event is a fragment of a known shot (row 4): its assessment has moved away from the
// origin that the search found, and to the origin of that shot.
func Splinter(found, assessed, known Origin) bool {
	return !Shot(found, assessed) && within(assessed, known, SplinterWindow, shotOffsetE7)
}

// Act reports whether the origins of two verdicts may be one act (row 5).
func Act(a, b Origin) bool { return within(a, b, actWindow, actOffsetE7) }

func within(a, b Origin, window time.Duration, offsetE7 int64) bool {
	near := func(x, y, limit int64) bool { return max(x-y, y-x) <= limit }
	return near(a.TimeNs, b.TimeNs, int64(window)) &&
		near(a.LatE7, b.LatE7, offsetE7) && near(a.LonE7, b.LonE7, offsetE7)
}

// PlaceRadius returns the distance in metres within which another fit has found the same place (row 6). The variance
// is the sum of the east and north variances of the place, in square metres.
func PlaceRadius(variance float64) float64 { return min(5000, 1000+float64(3*math.Sqrt(variance))) }

// The thresholds of fits and arrivals. Times are in seconds.
const (
	MinInterval   = 0.25 // row 7: the shortest time between two shots of one weapon
	EchoSkew      = 0.15 // row 8: the largest difference in origin time between a shot and its echo
	ArrivalSigmas = 4    // row 9: how early an arrival may be, in standard deviations
	Coda          = 0.15 // row 9: how long nearby reflections follow the direct sound
	EchoTime      = 3    // row 9: how long distant echoes follow the direct sound
)

// Bulk returns three quarters of n arrivals, rounded up (row 10).
func Bulk(n int) int { return n - int(n/4) }

// The thresholds of sightings (row 11).
const (
	SightingRadius = 150.0 // metres between two sightings of one weapon or act
	SightingWindow = time.Minute
	ReportWindow   = time.Hour // between reports of a stationary weapon, whose errors widen the radius
)

// The thresholds of passages (row 12). Distances are in metres.
const (
	PassageReach  = 3000.0
	PassageRadius = 500.0
	PassageWindow = 10 * time.Second
)
