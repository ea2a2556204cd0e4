package event

import (
	"math"
	"slices"
	"time"

	"truceline/attribution/num"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// Component is one place an event may have been at.
type Component struct {
	Weight     treaty.PPM
	Time       treaty.Time
	Position   treaty.Position
	Covariance treaty.Covariance
}

// Event is something that happened, as far as a set of detections can say.
type Event struct {
	Time      treaty.Time
	TimeSigma int64 // ns
	Position  treaty.Position
	// Covariance is around Position. Its 95 % ellipse holds the other places of the mixture, unless they are very
	// unlikely.
	Covariance treaty.Covariance
	// Mixture are up to four places that fit, best first; more than one when the sensors cannot tell mirror places
	// apart.
	Mixture []Component
	// Members are the arrivals the place was computed from, or where no microphones heard it what did tell of it;
	// Corroborating is what else fits it, and has its part in the place too. Both rising.
	Members       []treaty.Ref
	Corroborating []treaty.Ref
	// OfOthers are arrivals that would fit it too, and are those of surer events. Rising.
	OfOthers []treaty.Ref
	// Borrowed are members that another event explains as well: they do not confirm a finding. Rising.
	Borrowed []treaty.Ref
	// Tracks are the radar tracks of its shell, rising; Landing is where the best of them says that it comes down.
	Tracks  []treaty.Ref
	Landing *Component
	// Nations of the members, rising.
	Nations []treaty.Nation
	// Score is the log odds against chance, nats. Misfit is the reduced chi squared of the members.
	Score, Misfit float64
	// Quiet is how many sensors within half their range heard nothing.
	Quiet int
	// MayBeNoise marks an event that may be thunder, a gust, or false reports that agree by chance.
	MayBeNoise bool
	ClassGuess treaty.EventClass
	Impact     bool
	// Act is what was seen done, 0 for what goes off: fire, and what only sounds like it.
	Act treaty.Act
	// LatestArrival is when the last known sensor in range could still hear it: from then on the event is complete.
	LatestArrival treaty.Time
}

// PlaceCovariance is that of the event's position alone: the event's own covers other places, too.
func (e *Event) PlaceCovariance() treaty.Covariance {
	if len(e.Mixture) == 0 {
		return e.Covariance
	}
	return e.Mixture[0].Covariance
}

// SameShot reports whether one shell made both events: a radar followed it from the one to the other.
func (e *Event) SameShot(o *Event) bool {
	return e.Impact != o.Impact && slices.ContainsFunc(e.Tracks, func(r treaty.Ref) bool {
		_, both := slices.BinarySearchFunc(o.Tracks, r, treaty.Ref.Compare)
		return both
	})
}

// OfOther reports whether an arrival is that of a surer event.
func (e *Event) OfOther(r treaty.Ref) bool {
	_, ok := slices.BinarySearchFunc(e.OfOthers, r, treaty.Ref.Compare)
	return ok
}

// Refs are the refs of some evidence, rising.
func Refs(ev []Evidence) []treaty.Ref {
	var out []treaty.Ref
	for _, e := range ev {
		out = append(out, e.Ref)
	}
	slices.SortFunc(out, treaty.Ref.Compare)
	return slices.Compact(out)
}

// Match says how well an event with these members is the incident that somebody proposed with these cites: the part of
// the smaller set of detections that both name, 0 to 1. Half is a match.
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

// RoundCovariance rounds a covariance to integers that are still positive definite.
func RoundCovariance(c [3][3]float64) treaty.Covariance {
	lim := func(v float64) float64 { return min(max(v, 1e-4), 1e11) }
	ee, nn := num.Round(float64(lim(c[0][0])*1e6)), num.Round(float64(lim(c[1][1])*1e6))
	bound := float64(0.999999 * math.Sqrt(num.Mul(float64(ee), float64(nn))))
	en := min(max(float64(c[0][1]*1e6), -bound), bound)
	return treaty.Covariance{EE: ee, EN: int64(en), NN: nn}
}

// Citable keeps cites within treaty limits.
func Citable(refs []treaty.Ref) []treaty.Ref { return refs[:min(len(refs), treaty.MaxCites)] }
