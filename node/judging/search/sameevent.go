package search

import (
	"slices"

	"truceline/attribution"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// Key identifies an event across searches by its least member.
func Key(e *attribution.Event) treaty.Ref { return slices.MinFunc(e.Members, treaty.Ref.Compare) }

// Look is the state of an event when it was last considered.
type Look struct {
	Phase    Phase
	Arrivals int
}

// Changed reports whether an event has other evidence than at an earlier look. A growing event gains arrivals with every
// search, so it must have a quarter more.
func Changed(old, e *attribution.Event, last Look) bool {
	if last.Phase == Growing && 4*len(e.Members) < 5*last.Arrivals {
		return false
	}
	return !slices.Equal(old.Members, e.Members) || !slices.Equal(old.Corroborating, e.Corroborating) ||
		!slices.Equal(old.Tracks, e.Tracks)
}

// Overlaps reports whether cites are the arrivals of e, as an earlier or later search found them.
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

// Continues reports whether e shows a breach again: a weapon that has not moved, or the same shot found in other
// arrivals. A second drone at the same place is a second passage.
func Continues(j *attribution.Judge, e *attribution.Event, breach *treaty.Assessment) bool {
	sameShot := e.Act == 0 && sameshot.Shot(origin(e.Time, e.Position), origin(breach.Time, breach.Position))
	return sameShot || e.Act != treaty.ActPassage && j.StillThere(e, breach)
}

// Splinter reports whether a blast, assessed as a, is a fragment of the shot of another breach.
func Splinter(e *attribution.Event, a, breach *treaty.Assessment) bool {
	return e.Act == 0 && sameshot.Splinter(origin(e.Time, e.Position), origin(a.Time, a.Position), origin(breach.Time, breach.Position))
}

// Spent reports whether too few citations of a breach are free, that is, not cited by other breaches. Only arrivals
// decide, since a barrage gathers many reports that fit several shots.
func Spent(e *attribution.Event, a *treaty.Assessment, free treaty.Cites) bool {
	arrivals := CountCited(e, a.Cites)
	return free.Len() == 0 || arrivals > 0 && CountCited(e, free) < sameshot.Majority(arrivals)
}

func origin(t treaty.Time, p treaty.Position) sameshot.Origin {
	return sameshot.Origin{TimeNs: int64(t), LatE7: p.LatE7, LonE7: p.LonE7}
}
