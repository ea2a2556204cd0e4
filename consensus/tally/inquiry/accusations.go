package inquiry

import (
	"fmt"
	"slices"

	"truceline/treaty"
)

// Accusation holds the sources of a BREACH by inquiry. Under rules 5 the tally keeps it until the verdict is superseded
// or has lost its sources, since a forgery may come to light after years.
type Accusation struct {
	// Decision is the entry that ended the inquiry. It is immutable.
	Decision treaty.Inquiry `cbor:"1,keyasint"`
	// Exhibits are those on which more than f nations of the quorum relied, in ledger order.
	Exhibits []Exhibit `cbor:"2,keyasint"`
	// Subject is Sources.Subject.
	Subject bool `cbor:"3,keyasint,omitempty"`
}

// keepSources stores the Accusation of an inquiry that has found the breach with the given id.
func (s *State) keepSources(q *Pending, verdict treaty.Hash) {
	sources := s.sourcesOf(q, q.largestAgreement())
	a := Accusation{Decision: s.describe(q), Subject: sources.Subject}
	a.Decision.State, a.Decision.Verdict = treaty.InquiryDecided, verdict
	for i, why := range sources.Discounts {
		if why != DiscountUnrelied && why != DiscountRetracted {
			a.Exhibits = append(a.Exhibits, q.Exhibits[i])
		}
	}
	s.Accusations = append(s.Accusations, a)
	s.accused[verdict] = true
}

// remaining returns the number of sources that are not retracted.
func (a *Accusation) remaining(p treaty.Policy) int {
	relied := new(treaty.Determination)
	for _, x := range a.Exhibits {
		relied.Exhibits = append(relied.Exhibits, x.Cite)
	}
	sources := WeighSources(p, 0, a.Exhibits, nil, []*treaty.Determination{relied})
	sources.Subject = a.Subject
	return sources.Count()
}

// retractSource applies a nation's retraction to the decided breaches. If one loses its sources, it returns the entry
// that says so. That entry is public, so it names neither the exhibit nor the nation.
func (s *State) retractSource(now treaty.Time, exhibit treaty.Hash, by treaty.Nation) (entries [][]byte) {
	for _, a := range s.Accusations {
		needed := int(s.net.Accord.Inquiries.Sources)
		if !retract(a.Exhibits, exhibit, by) || a.remaining(s.net.Accord.Policy) >= needed {
			continue
		}
		e := a.Decision
		e.Unsourced = true
		s.dropAccusation(e.Verdict)
		return [][]byte{s.encodeEntry(&e, now, fmt.Sprintf("is decided by verdict %s, which has lost its sources: "+
			"after retractions, fewer than %d remain. The verdict stands until it is withdrawn or replaced.",
			e.Verdict.Short(), needed))}
	}
	return nil
}

func (s *State) dropAccusation(verdict treaty.Hash) {
	if !s.accused[verdict] {
		return
	}
	delete(s.accused, verdict)
	s.Accusations = slices.DeleteFunc(s.Accusations, func(a Accusation) bool { return a.Decision.Verdict == verdict })
}
