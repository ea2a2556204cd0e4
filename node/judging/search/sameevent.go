package search

import (
	"slices"

	"truceline/attribution"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// Key returns an identifier of e that is stable across searches: the smallest reference among its arrivals.
func Key(e *attribution.Event) treaty.Ref { return slices.MinFunc(e.Members, treaty.Ref.Compare) }

// Look records an event's phase and number of arrivals at the moment when it was considered.
type Look struct {
	Phase    Phase
	Arrivals int
}

// Changed reports whether the evidence of e differs from that of old, the same event in an earlier search. A growing
// event gains arrivals with every search, so it counts as changed only once it has 25 % more than at last.
func Changed(old, e *attribution.Event, last Look) bool {
	if last.Phase == Growing && 4*len(e.Members) < 5*last.Arrivals {
		return false
	}
	return !slices.Equal(old.Members, e.Members) || !slices.Equal(old.Corroborating, e.Corroborating) ||
		!slices.Equal(old.Tracks, e.Tracks)
}

// Overlaps reports whether cites share enough arrivals with e to be the same event, as found by another search.
func Overlaps(e *attribution.Event, cites treaty.Cites) bool {
	return sameshot.Overlaps(CountCited(e, cites), len(e.Members), cites.Len())
}

// CountCited returns how many arrivals of e are among cites.
func CountCited(e *attribution.Event, cites treaty.Cites) (n int) {
	for _, r := range e.Members {
		if cites.Has(r) {
			n++
		}
	}
	return n
}

// Continues reports whether e is the same act as an earlier breach: a weapon that has not moved, or the same shot found
// from other arrivals. A passage never continues a breach, because a second drone at one place is a new act.
func Continues(j *attribution.Judge, e *attribution.Event, breach *treaty.Assessment) bool {
	sameShot := e.Act == 0 && sameshot.Shot(origin(e.Time, e.Position), origin(breach.Time, breach.Position))
	return sameShot || e.Act != treaty.ActPassage && j.StillThere(e, breach)
}

// Splinter reports whether the blast e, assessed as a, is a fragment of the shot behind another breach.
func Splinter(e *attribution.Event, a, breach *treaty.Assessment) bool {
	return e.Act == 0 && sameshot.Splinter(origin(e.Time, e.Position), origin(a.Time, a.Position), origin(breach.Time, breach.Position))
}

// Spent reports whether other breaches have used up too many of the detections that a cites. free holds the citations
// that remain. Only arrivals are counted, because many reports in a barrage fit several shots.
func Spent(e *attribution.Event, a *treaty.Assessment, free treaty.Cites) bool {
	arrivals := CountCited(e, a.Cites)
	return free.Len() == 0 || arrivals > 0 && CountCited(e, free) < sameshot.Majority(arrivals)
}

func origin(t treaty.Time, p treaty.Position) sameshot.Origin {
	return sameshot.Origin{TimeNs: int64(t), LatE7: p.LatE7, LonE7: p.LonE7}
}
