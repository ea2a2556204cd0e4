package event

import (
	"math"
	"slices"
	"time"

	"truceline/attribution/num"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// Component is one possible location of an event: a weighted Gaussian component of its posterior distribution.
type Component struct {
	Weight     treaty.PPM
	Time       treaty.Time
	Position   treaty.Position
	Covariance treaty.Covariance
}

// Event is a blast or a movement, with the place and time estimated from a set of detections.
type Event struct {
	Time      treaty.Time
	TimeSigma int64 // standard deviation of Time, in nanoseconds
	Position  treaty.Position
	// Covariance is centred on Position. Its 95 % ellipse also covers the other components of Mixture, unless they are
	// very unlikely.
	Covariance treaty.Covariance
	// Mixture lists up to four possible locations, most probable first. It has several if the sensors cannot resolve an
	// ambiguity, such as a mirror image.
	Mixture []Component
	// Members lists the acoustic arrivals from which the event was located or, without any, the other detections that
	// located it. Corroborating lists further detections that agree with it and refine its position. Both are sorted.
	Members       []treaty.Ref
	Corroborating []treaty.Ref
	// OfOthers lists, sorted, the arrivals that would fit this event but belong to stronger events.
	OfOthers []treaty.Ref
	// Borrowed lists, sorted, the members that another event also explains. They cannot confirm a finding.
	Borrowed []treaty.Ref
	// Tracks lists the radar tracks of the round, sorted. Landing is the impact that the most precise one predicts.
	Tracks  []treaty.Ref
	Landing *Component
	// Nations lists the nations that reported the members, sorted.
	Nations []treaty.Nation
	// Score is the log odds, in nats, that the event is real. Misfit is the reduced chi-squared of the members.
	Score, Misfit float64
	// Quiet is the number of sensors that missed the event although it was within half their range.
	Quiet int
	// MayBeNoise marks an event that may be thunder, a gust, or false reports that agree by chance.
	MayBeNoise bool
	ClassGuess treaty.EventClass
	Impact     bool
	// Act is the kind of observed act, or 0 for a blast: fire, or a sound that resembles it.
	Act treaty.Act
	// LatestArrival is the last time at which a known sensor could still hear the event. After it, the event is
	// complete.
	LatestArrival treaty.Time
}

// PlaceCovariance returns the covariance of the most probable location alone. Covariance also covers the others.
func (e *Event) PlaceCovariance() treaty.Covariance {
	if len(e.Mixture) == 0 {
		return e.Covariance
	}
	return e.Mixture[0].Covariance
}

// SameShot reports whether e and o are the launch and the impact of one round, because they share a radar track.
func (e *Event) SameShot(o *Event) bool {
	return e.Impact != o.Impact && slices.ContainsFunc(e.Tracks, func(r treaty.Ref) bool {
		_, both := slices.BinarySearchFunc(o.Tracks, r, treaty.Ref.Compare)
		return both
	})
}

// OfOther reports whether the arrival r is in e.OfOthers, and so belongs to a stronger event.
func (e *Event) OfOther(r treaty.Ref) bool {
	_, ok := slices.BinarySearchFunc(e.OfOthers, r, treaty.Ref.Compare)
	return ok
}

// Refs returns the references of ev, sorted and without duplicates.
func Refs(ev []Evidence) []treaty.Ref {
	var out []treaty.Ref
	for _, e := range ev {
		out = append(out, e.Ref)
	}
	slices.SortFunc(out, treaty.Ref.Compare)
	return slices.Compact(out)
}

// Match returns the overlap between an event's members and the detections that an incident cites, as a fraction of the
// smaller set. An overlap of one half or more means that they are the same event.
func Match(members []treaty.Ref, cites treaty.Cites) float64 {
	shared := 0
	for _, r := range members {
		if cites.Has(r) {
			shared++
		}
	}
	return sameshot.Overlap(shared, len(members), cites.Len())
}

// Within reports whether two times are at most d apart.
func Within(a, b treaty.Time, d time.Duration) bool { return a.Sub(b) <= d && b.Sub(a) <= d }

// RoundCovariance converts a position covariance from m² to integer mm², and keeps it positive definite.
func RoundCovariance(c [3][3]float64) treaty.Covariance {
	lim := func(v float64) float64 { return min(max(v, 1e-4), 1e11) }
	ee, nn := num.Round(float64(lim(c[0][0])*1e6)), num.Round(float64(lim(c[1][1])*1e6))
	bound := float64(0.999999 * math.Sqrt(num.Mul(float64(ee), float64(nn))))
	en := min(max(float64(c[0][1]*1e6), -bound), bound)
	return treaty.Covariance{EE: ee, EN: int64(en), NN: nn}
}

// Citable returns refs truncated to treaty.MaxCites.
func Citable(refs []treaty.Ref) []treaty.Ref { return refs[:min(len(refs), treaty.MaxCites)] }
