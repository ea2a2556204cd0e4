package tally

import (
	"bytes"
	"fmt"
	"slices"

	"truceline/treaty"
)

// Reasons for which a record of an inquiry has no effect.
const (
	RejectedUnknownInquiry = "UNKNOWN_INQUIRY" // the inquiry was never requested, or has ended
	RejectedInquiryEnded   = "INQUIRY_ENDED"   // the same request has already led to an inquiry
	RejectedNotInForce     = "NOT_IN_FORCE"    // ledger time has not begun, or the next accord has taken over
	RejectedNotOpen        = "NOT_OPEN"        // at most f nations have joined
	RejectedUnknownExhibit = "UNKNOWN_EXHIBIT" // the inquiry has no such exhibit
)

// inquiry is a requested or open inquiry. Exported fields are stored.
type inquiry struct {
	Request treaty.InquiryRequest `cbor:"1,keyasint"`
	// Subject is the entry of the verdict that stands: the requested one, or the latest that superseded it.
	Subject []byte `cbor:"2,keyasint,omitempty"`
	Joined  set    `cbor:"3,keyasint"`
	// Since is the ledger time of the opening, and until then of the first request.
	Since    treaty.Time `cbor:"4,keyasint"`
	Open     bool        `cbor:"5,keyasint,omitempty"`
	Exhibits []Exhibit   `cbor:"6,keyasint"` // in ledger order
	Votes    []vote      `cbor:"7,keyasint"` // by nation
	// Hearings and Lapsed are set only under rules 4. Lapsed has the nations whose vote has lapsed and is not renewed.
	Hearings []hearing `cbor:"8,keyasint,omitempty"`
	Lapsed   set       `cbor:"9,keyasint,omitempty"`

	id, subjectID treaty.Hash
}

// endedMemory is how long the tally remembers an ended inquiry. It exceeds the longest horizon, and the life of any
// request that was pending at the end. After that, honest nations consult the ledger before they sign.
const endedMemory = 3 * treaty.LongestInquiry

// endedInquiry is immutable. Only ID and At are set for an inquiry without a verdict.
type endedInquiry struct {
	ID      treaty.Hash `cbor:"1,keyasint"`
	At      treaty.Time `cbor:"2,keyasint"`
	Verdict treaty.Hash `cbor:"3,keyasint,omitzero"`
	Act     *closedAct  `cbor:"4,keyasint,omitempty"` // nil for INCONCLUSIVE
	// Party and CountsAt are set for a BREACH that counts for a trigger.
	Party    treaty.Party `cbor:"5,keyasint,omitempty"`
	CountsAt treaty.Time  `cbor:"6,keyasint,omitempty"`
	// The remaining fields describe the superseded verdict.
	Subject    treaty.Hash `cbor:"7,keyasint,omitzero"`
	SubjectAct *closedAct  `cbor:"8,keyasint,omitempty"`
	Overturned bool        `cbor:"9,keyasint,omitempty"`
}

func (q *inquiry) setSubject(entry []byte) {
	if len(entry) > 0 {
		q.Subject, q.subjectID = entry, treaty.HashOf(entry)
	}
}

// subject returns the verdict that the inquiry would supersede and its accord, or nil for an area.
func (q *inquiry) subject() (*treaty.Verdict, treaty.Hash) {
	v, accord, _, _ := treaty.PeekVerdict(q.Subject)
	return v, accord
}

func (s *State) findInquiry(id treaty.Hash) *inquiry {
	if i := slices.IndexFunc(s.inquiries, func(q *inquiry) bool { return q.id == id }); i >= 0 {
		return s.inquiries[i]
	}
	return nil
}

func (s *State) succeeded(now treaty.Time) bool { return s.TakesOver() != 0 && now >= s.TakesOver() }

// RefusesInquiryRequest returns the reason why a member's request would have no effect now, or "".
func (s *State) RefusesInquiryRequest(nation treaty.Nation, b *treaty.InquiryRequest) string {
	i, id, now, joined := s.net.Index(nation), b.ID(), s.LedgerTime(), 0
	for _, q := range s.inquiries {
		if q.Joined.has(i) {
			joined++
		}
	}
	q := s.findInquiry(id)
	subject, subjectID := b.Subject()
	switch {
	case now == 0 || s.succeeded(now):
		return RejectedNotInForce
	case slices.ContainsFunc(s.ended, func(e endedInquiry) bool { return e.ID == id }):
		return RejectedInquiryEnded
	case q != nil && q.Joined.has(i):
		return RejectedRepeated
	case joined >= treaty.MaxInquiries:
		return RejectedQuota
	case q == nil && subject != nil && s.superseded(subjectID, subject.Incident):
		return RejectedSuperseded
	}
	return ""
}

func (s *State) takeInquiryRequest(i int, b *treaty.InquiryRequest, now treaty.Time, res *Result) {
	res.Rejected = s.RefusesInquiryRequest(s.net.Members()[i].Nation, b)
	if res.Rejected != "" {
		return
	}
	q := s.findInquiry(b.ID())
	if q == nil {
		q = &inquiry{Request: *b, Since: now, id: b.ID()}
		q.setSubject(b.Verdict)
		s.inquiries = append(s.inquiries, q)
	}
	q.Joined.add(i)
	if !q.Open && len(q.Joined.members()) > s.net.F {
		// The terms start when the parties can read the entry.
		q.Open, q.Since = true, min(s.net.Accord.Policy.EntryTime(now), maxTime)
		res.Derived = append(res.Derived, s.openEntry(q, now, s.openingText(q)))
	}
}

// RefusesExhibit returns the reason why a member's exhibit would have no effect now, or "".
func (s *State) RefusesExhibit(nation treaty.Nation, b *treaty.InquiryExhibit) string {
	target := s.findInquiry(b.Inquiry)
	if target == nil {
		return RejectedUnknownInquiry
	}
	here, total, size := 0, 0, b.Size
	for _, q := range s.inquiries {
		for _, x := range q.Exhibits {
			if x.Nation != nation {
				continue
			}
			total, size = total+1, size+x.Size
			if q != target {
				continue
			}
			if x.Cite.File == b.File {
				return RejectedRepeated
			}
			here++
		}
	}
	if here >= treaty.MaxInquiryExhibits || total >= treaty.MaxOpenExhibits || size > treaty.MaxOpenExhibitBytes {
		return RejectedQuota
	}
	return ""
}

// takeExhibit also accepts a file that another nation has filed. Otherwise a leader could order its own copy of every
// description first, and be the only source.
func (s *State) takeExhibit(r *treaty.Record) (rejected string) {
	b := r.InquiryExhibit
	if why := s.RefusesExhibit(r.Nation, b); why != "" {
		return why
	}
	q := s.findInquiry(b.Inquiry)
	q.Exhibits = append(q.Exhibits, Exhibit{
		Cite: b.Cite(r.Nation), Nation: r.Nation, Record: r.ID, Size: b.Size, Derived: len(b.DerivedFrom) > 0,
	})
	return ""
}

// advanceInquiries applies the ends of hearings, the deadlines and the change of accord. Inquiries end with the accord
// so that their votes are never split between two ledgers.
func (s *State) advanceInquiries(before, now treaty.Time, res *Result) {
	if now == before {
		return
	}
	for _, q := range slices.Clone(s.inquiries) {
		endsNow := func(h hearing) bool { return before < s.hearingEnd(h) && s.hearingEnd(h) <= now }
		if slices.ContainsFunc(s.hearings(q), endsNow) && s.decideInquiry(q, now, res) {
			continue
		}
		switch {
		case now >= s.inquiryDeadline(q):
			s.endInquiry(q, treaty.InquiryLapsed, endedInquiry{}, now, res)
		case s.succeeded(now):
			s.endInquiry(q, treaty.InquiryTransferred, endedInquiry{}, now, res)
		}
	}
	for len(s.ended) > 0 && s.ended[0].At.Add(endedMemory) < now {
		s.ended = s.ended[1:]
	}
}

// endInquiry removes an inquiry. A request that never opened leaves no entry.
func (s *State) endInquiry(q *inquiry, state treaty.InquiryState, e endedInquiry, now treaty.Time, res *Result) {
	s.inquiries = slices.DeleteFunc(s.inquiries, func(o *inquiry) bool { return o == q })
	if q.Open {
		e.ID, e.At = q.id, now
		s.ended = append(s.ended, e)
		res.Derived = append(res.Derived, s.closingEntry(q, state, e.Verdict, now))
	}
}

// replaceSubject moves the inquiries into a superseded verdict on to its successor, so that a case never has two
// standing verdicts. Under rules 4 their votes lapse, because the officers have not seen the successor.
func (s *State) replaceSubject(superseded treaty.Hash, entry []byte, now treaty.Time, res *Result) {
	for _, q := range s.inquiries {
		if superseded.IsZero() || q.subjectID != superseded {
			continue
		}
		q.setSubject(entry)
		if !q.Open || !s.net.Accord.Policy.BindsDeterminations() {
			continue
		}
		event := fmt.Sprintf("now concerns verdict %s, which supersedes its subject. Determinations that lapse: %d.",
			q.subjectID.Short(), len(q.Votes))
		for _, v := range q.Votes {
			q.Lapsed.add(s.net.Index(v.Nation))
		}
		q.Votes = nil
		res.Derived = append(res.Derived, s.openEntry(q, now, event))
	}
}

// successorOf returns the value of treaty.Determination.Successor that counts in an inquiry.
func (s *State) successorOf(q *inquiry) treaty.Hash {
	if !s.net.Accord.Policy.BindsDeterminations() || bytes.Equal(q.Subject, q.Request.Verdict) {
		return treaty.Hash{}
	}
	return q.subjectID
}

// superseded reports whether the tally knows that a verdict on an incident does not stand.
func (s *State) superseded(verdict, incident treaty.Hash) bool {
	if c := s.incidents[incident]; c != nil {
		return c.inCase.Current != verdict
	}
	return !s.supersededByInquiry(verdict).IsZero() || slices.Contains(s.Withdrawn(), verdict)
}

// supersededByInquiry returns the inquiry's verdict that superseded a verdict, or zero.
func (s *State) supersededByInquiry(verdict treaty.Hash) treaty.Hash {
	if i := slices.IndexFunc(s.ended, func(e endedInquiry) bool { return e.Subject == verdict }); i >= 0 {
		return s.ended[i].Verdict
	}
	return treaty.Hash{}
}

func cloneInquiries(list []*inquiry) (clones []*inquiry) {
	for _, q := range list {
		c := *q
		c.Exhibits, c.Votes = slices.Clone(q.Exhibits), slices.Clone(q.Votes)
		clones = append(clones, &c)
	}
	return clones
}

// restoreInquiries validates and adopts decoded lists.
func (s *State) restoreInquiries(list []*inquiry, ended []endedInquiry) error {
	malformed := fmt.Errorf("%w: tally state: inquiries", treaty.ErrMalformed)
	if s.net.Accord.Inquiries == nil && len(list)+len(ended) > 0 {
		return malformed
	}
	for _, q := range list {
		if q == nil || !s.validInquiry(q) {
			return malformed
		}
		q.id = q.Request.ID()
		q.setSubject(q.Subject)
	}
	s.inquiries, s.ended = list, ended
	return nil
}

func (s *State) validInquiry(q *inquiry) bool {
	subject, _ := q.subject()
	valid := q.Request.Check() == nil && (subject != nil) == (len(q.Request.Verdict) > 0) &&
		(q.Joined|q.Lapsed)>>uint(s.net.N) == 0 && q.Since > 0 && q.Since <= maxTime
	for _, h := range q.Hearings {
		valid = valid && s.net.Accord.Party(h.Party) >= 0 && h.Since > 0 && h.Since <= maxTime
	}
	for _, x := range q.Exhibits {
		valid = valid && s.net.Index(x.Nation) >= 0
	}
	for i, v := range q.Votes {
		valid = valid && q.Open && s.net.Index(v.Nation) >= 0 && v.Body.Check() == nil &&
			(i == 0 || q.Votes[i-1].Nation < v.Nation)
	}
	return valid
}
