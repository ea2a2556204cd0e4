package search

import (
	"slices"

	"truceline/attribution"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// Key returns an identifier of event e that is stable across searches: the smallest treaty.Ref among its detections.
func Key(e *attribution.Event) treaty.Ref { return slices.MinFunc(e.Members, treaty.Ref.Compare) }

// AssessedState records an event's phase and its number of detections at the moment when the event was last examined.
type AssessedState struct {
	Phase    Phase
	Arrivals int
	Second   bool // a second search had found the event
}

// Changed reports whether the evidence of e differs from that of `old`, which is the same event as an earlier search
// found it. While its sound is still travelling (phase Growing), an event gains detections with every search. Such an
// event therefore counts as changed only once it has 25 % more detections than when it was last examined.
func Changed(old, e *attribution.Event, last AssessedState) bool {
	if old.Absence != e.Absence {
		return true
	}
	if last.Phase == Growing && 4*len(e.Members) < 5*last.Arrivals {
		return false
	}
	return !slices.Equal(old.Members, e.Members) || !slices.Equal(old.Corroborating, e.Corroborating) ||
		!slices.Equal(old.Tracks, e.Tracks)
}

// Overlaps reports whether the cited detections and those of e overlap enough to be the same event, as found by two
// searches.
func Overlaps(e *attribution.Event, cites treaty.Cites) bool {
	return sameshot.Overlaps(CountCited(e, cites), len(e.Members), cites.Len())
}

// CountCited returns how many of the detections from which event e was located are among the given citations.
func CountCited(e *attribution.Event, cites treaty.Cites) (n int) {
	for _, r := range e.Members {
		if cites.Has(r) {
			n++
		}
	}
	return n
}

// Continues reports whether e is the same act as an earlier breach: a weapon that has not moved, or the same shot found
// from other detections. A passage is never the same act as an earlier breach, because a second drone at the same place
// is a new act.
func Continues(j *attribution.Judge, e *attribution.Event, breach *treaty.Assessment) bool {
	sameShot := e.Act == 0 && sameshot.Shot(origin(e.Time, e.Position), origin(breach.Time, breach.Position))
	return sameShot || e.Act != treaty.ActPassage && j.StillThere(e, breach)
}

func origin(t treaty.Time, p treaty.Position) sameshot.Origin {
	return sameshot.Origin{TimeNs: int64(t), LatE7: p.LatE7, LonE7: p.LonE7}
}
