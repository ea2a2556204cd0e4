package tally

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
	Number uint32               `cbor:"4,keyasint"` // of the nation's determinations since votes last lapsed, from 1
}

func (v *vote) agrees(o *vote) bool {
	return v.Body.Finding == o.Body.Finding && v.Body.Party == o.Body.Party && v.Body.Clause == o.Body.Clause
}

func (q *inquiry) findVote(nation treaty.Nation) (at int, found bool) {
	return slices.BinarySearchFunc(q.Votes, nation, func(v vote, k treaty.Nation) int {
		return cmp.Compare(v.Nation, k)
	})
}

// RefusesDetermination returns the reason why a member's determination would have no effect now, or "".
func (s *State) RefusesDetermination(nation treaty.Nation, d *treaty.Determination) string {
	q := s.findInquiry(d.Inquiry)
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
		return s.checkAccusation(&treaty.Assessment{Party: d.Party, Clause: d.Clause, Time: d.Time})
	}
	return ""
}

func (s *State) takeDetermination(r *treaty.Record, now treaty.Time, res *Result) {
	res.Rejected = s.RefusesDetermination(r.Nation, r.Determination)
	if res.Rejected != "" {
		return
	}
	q := s.findInquiry(r.Determination.Inquiry)
	at, found := q.findVote(r.Nation)
	if !found {
		q.Votes = slices.Insert(q.Votes, at, vote{})
	}
	q.Votes[at] = vote{r.Nation, r.ID, *r.Determination, q.Votes[at].Number + 1}
	q.Lapsed &^= 1 << s.net.Index(r.Nation)
	s.startHearing(q, r.Determination.Party, now, res)
	s.decideInquiry(q, now, res)
}

// leading returns the largest group of votes that agree. Of equal groups it returns the first nation's.
func (q *inquiry) leading() (largest []*vote) {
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

// decideInquiry derives the verdict of an inquiry if its votes carry one, and reports whether they did.
func (s *State) decideInquiry(q *inquiry, now treaty.Time, res *Result) bool {
	group := q.leading()
	if len(group) < s.net.Q {
		return false
	}
	sources := s.sourcesOf(q, group)
	mayAccuse := s.heard(q, group[0].Body.Party, now) && sources.Count() >= int(s.net.Accord.Inquiries.Sources)
	if group[0].Body.Finding == treaty.Breach && !mayAccuse {
		return false
	}
	var nations set
	for _, k := range sources.Nations {
		nations.add(s.net.Index(k))
	}
	s.concludeInquiry(q, s.inquiryVerdict(q, group, nations, now), now, res)
	return true
}
