package search

import (
	"slices"

	"truceline/attribution"
	"truceline/treaty"
)

// Grounds are the notices and accords by which an act is judged.
type Grounds struct {
	Facts *treaty.LedgerFacts

	// NearChange is true if the act is so near a change of accord that the predecessor or successor must confirm a
	// BREACH. `Adjacent` is the judge that applies that other accord. It is nil while that accord is unknown.
	NearChange    bool
	Adjacent      *attribution.Judge
	AdjacentFacts *treaty.LedgerFacts
}

// confirm returns the assessment unchanged, unless it is a BREACH near a change of accord. Such a BREACH is kept only
// if the predecessor or successor accord also finds a BREACH by the same party. `all` holds the events of the same search.
func (s *Searcher) confirm(
	in *Snapshot, a treaty.Assessment, g *Grounds, all []attribution.Event, e *attribution.Event,
) treaty.Assessment {
	if !g.NearChange || a.Finding != treaty.Breach {
		return a
	}
	if g.Adjacent == nil {
		return Unconfirmed(a)
	}
	other, _ := s.analyse(g.Adjacent, in.Evidence, nil).Examine(*e, g.AdjacentFacts, attribution.Context{Events: all})
	switch {
	case other.Finding != treaty.Breach:
		return other
	case other.Party != a.Party:
		return Unconfirmed(a)
	}
	return a
}

// Unconfirmed downgrades a BREACH to INCONCLUSIVE, for example because the predecessor or successor accord has not
// confirmed it.
func Unconfirmed(a treaty.Assessment) treaty.Assessment {
	a.Finding, a.Party, a.Clause, a.Confidence = treaty.Inconclusive, "", "", treaty.ConfidenceLow
	a.Reasons = WithReason(a.Reasons, treaty.ReasonNearThreshold)
	return a
}

// IsNotConfirmed reports whether an assessment says only that the nation could not find the event in the evidence.
func IsNotConfirmed(a *treaty.Assessment) bool {
	return a.Finding == treaty.Inconclusive && slices.Contains(a.Reasons, treaty.ReasonNotConfirmed)
}

// WithReason returns a sorted list of reasons that includes r. It does not modify the given list.
func WithReason(reasons []treaty.Reason, r treaty.Reason) []treaty.Reason {
	i, found := slices.BinarySearch(reasons, r)
	if found {
		return reasons
	}
	return slices.Insert(slices.Clone(reasons), i, r)
}
