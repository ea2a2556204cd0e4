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
	// ambiguity, such as on which side of a row of microphones the event lies.
	Mixture []Component
	// Members lists the detections from which the event was located: its acoustic arrivals or, if no microphone heard
	// it, other detections. Corroborating lists further detections that agree with the event and refine its position.
	// Both lists are sorted.
	Members       []treaty.Ref
	Corroborating []treaty.Ref
	// OfOthers lists the arrivals that would fit this event but belong to events with stronger evidence. It is sorted.
	OfOthers []treaty.Ref
	// Borrowed lists the detections in Members that another event also explains. They cannot confirm a finding. The
	// list is sorted.
	Borrowed []treaty.Ref
	// Tracks lists the radar tracks of the projectile, sorted. Landing is the impact that the most precise track
	// predicts.
	Tracks  []treaty.Ref
	Landing *Component
	// Nations lists the nations that reported the detections in Members, sorted.
	Nations []treaty.Nation
	// Score is the natural log of the odds that the event is real. Misfit is the reduced chi-squared of the fit to the
	// detections in Members.
	Score, Misfit float64
	// Quiet is the number of sensors that missed the event although it was within half their range. It omits the
	// e nations that have the most of them, since a liar can claim any number.
	Quiet int
	// MayBeNoise marks an event that may be thunder, a gust, or false reports that agree by chance.
	MayBeNoise bool
	ClassGuess treaty.EventClass
	Impact     bool
	// Dense marks a blast among so many others that arrivals fit it by chance. Stricter rules then apply to it.
	Dense bool
	// Act is the kind of act that sensors saw, such as a crossing. It is 0 for a blast, which is weapon fire or a
	// similar sound.
	Act treaty.Act
	// LatestArrival is the last time at which a known sensor could still hear the event. No later detection can belong
	// to the event.
	LatestArrival treaty.Time
	// Absence is set if only a second search has found the event.
	Absence *Absence
}

// PlaceCovariance returns the covariance of the most probable location alone. The field Covariance also covers the
// other locations in Mixture.
func (e *Event) PlaceCovariance() treaty.Covariance {
	if len(e.Mixture) == 0 {
		return e.Covariance
	}
	return e.Mixture[0].Covariance
}

// SameShot reports whether e and o are the launch and the impact of one projectile, as shown by a shared radar track.
func (e *Event) SameShot(o *Event) bool {
	return e.Impact != o.Impact && slices.ContainsFunc(e.Tracks, func(r treaty.Ref) bool {
		_, both := slices.BinarySearchFunc(o.Tracks, r, treaty.Ref.Compare)
		return both
	})
}

// OfOther reports whether the arrival r is in e.OfOthers, and so belongs to an event with stronger evidence.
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

// Match returns the number of an event's detections that an incident cites, as a fraction of the smaller of the two
// sets. A result of one half or more means that the incident is about that event.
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
