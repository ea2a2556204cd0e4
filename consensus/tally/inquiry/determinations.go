package inquiry

import (
	"bytes"
	"cmp"
	"slices"

	"truceline/treaty"
)

// vote is a nation's latest determination. It is immutable.
type vote struct {
	Nation treaty.Nation        `cbor:"1,keyasint"`
	Record treaty.Hash          `cbor:"2,keyasint"`
	Body   treaty.Determination `cbor:"3,keyasint"`
	// Number counts the nation's determinations in this inquiry, from 1. It restarts if the votes are voided because
	// the verdict under inquiry was superseded.
	Number uint32 `cbor:"4,keyasint"`
}

func (v *vote) agrees(o *vote) bool {
	return v.Body.Finding == o.Body.Finding && v.Body.Party == o.Body.Party && v.Body.Clause == o.Body.Clause
}

func (q *Pending) findVote(nation treaty.Nation) (at int, found bool) {
	return slices.BinarySearchFunc(q.Votes, nation, func(v vote, k treaty.Nation) int {
		return cmp.Compare(v.Nation, k)
	})
}

// RefusesDetermination returns the reason why a member's determination would be rejected now, or "".
func (s *State) RefusesDetermination(t Tally, nation treaty.Nation, d *treaty.Determination) string {
	q := s.find(d.Inquiry)
	if q == nil {
		return RejectedUnknownInquiry
	}
	switch at, found := q.findVote(nation); {
	case !q.Open:
		return RejectedNotOpen
	case d.Successor != s.successorOf(q):
		return RejectedSuperseded
	case found && bytes.Equal(treaty.Encode(q.Votes[at].Body), treaty.Encode(d)):
		return RejectedRepeated
	case found && q.Votes[at].Number >= treaty.MaxDeterminations:
		return RejectedQuota
	}
	for _, cite := range d.Exhibits {
		if !slices.ContainsFunc(q.Exhibits, func(x Exhibit) bool { return x.Cite == cite }) {
			return RejectedUnknownExhibit
		}
	}
	if d.Finding == treaty.Breach {
		return t.CheckAccusation(d)
	}
	return ""
}

// TakeDetermination counts the determination in record r, in place of its nation's previous one. It returns the
// resulting ledger entries, or a rejection reason.
func (s *State) TakeDetermination(t Tally, now treaty.Time, r *treaty.Record) (entries [][]byte, rejected string) {
	if why := s.RefusesDetermination(t, r.Nation, r.Determination); why != "" {
		return nil, why
	}
	q := s.find(r.Determination.Inquiry)
	at, found := q.findVote(r.Nation)
	if !found {
		q.Votes = slices.Insert(q.Votes, at, vote{})
	}
	q.Votes[at] = vote{r.Nation, r.ID, *r.Determination, q.Votes[at].Number + 1}
	q.Lapsed.remove(s.net.Index(r.Nation))
	entries = s.startHearing(q, r.Determination.Party, now)
	return append(entries, s.decide(t, q, now)...), ""
}

// largestAgreement returns the largest group of agreeing votes. In a tie it returns the group whose first nation sorts
// first.
func (q *Pending) largestAgreement() (largest []*vote) {
	for i := range q.Votes {
		var group []*vote
		for k := i; k < len(q.Votes); k++ {
			if q.Votes[k].agrees(&q.Votes[i]) {
				group = append(group, &q.Votes[k])
			}
		}
		if len(group) > len(largest) {
			largest = group
		}
	}
	return largest
}

// decide ends an inquiry if its votes suffice for a verdict, and returns the resulting entries. Otherwise it returns
// nil. A verdict needs q agreeing votes. A BREACH also needs a completed hearing and enough independent sources of
// evidence, and an occupation needs agreement on its place.
func (s *State) decide(t Tally, q *Pending, now treaty.Time) (entries [][]byte) {
	group := q.largestAgreement()
	if len(group) < s.net.Q {
		return nil
	}
	sources := s.sourcesOf(q, group)
	mayAccuse := s.hearingOver(q, group[0].Body.Party, now) && sources.Count() >= int(s.net.Accord.Inquiries.Sources)
	if group[0].Body.Finding == treaty.Breach && (!mayAccuse || s.lacksGround(q, group)) {
		return nil
	}
	var nations nationSet
	for _, k := range sources.Nations {
		nations.add(s.net.Index(k))
	}
	return s.conclude(t, q, s.buildVerdict(q, group, nations, now), now)
}
