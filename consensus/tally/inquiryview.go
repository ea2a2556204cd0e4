package tally

import "truceline/treaty"

// InquiryView describes a requested or open inquiry.
type InquiryView struct {
	ID treaty.Hash
	treaty.Inquiry
	// Subject is the verdict that a decision would supersede; zero for an area.
	Subject treaty.Hash
	// Exhibits are the ids of the exhibits' records, in ledger order.
	Exhibits []treaty.Hash
	// Agreeing is the largest group of nations that agree, and Sources the number of sources on which it relies.
	Agreeing []treaty.Nation
	Sources  int
	// HeardAt is the end of the hearing of the party that they name; zero if it has not started.
	HeardAt treaty.Time
	// Lapsed lists, under rules 4, the nations whose vote has lapsed and is not renewed.
	Lapsed []treaty.Nation
}

// Inquiries returns the requested and open inquiries, oldest first.
func (s *State) Inquiries() (views []InquiryView) {
	for _, q := range s.inquiries {
		views = append(views, s.viewInquiry(q))
	}
	return views
}

// Inquiry returns a requested or open inquiry.
func (s *State) Inquiry(id treaty.Hash) (InquiryView, bool) {
	if q := s.findInquiry(id); q != nil {
		return s.viewInquiry(q), true
	}
	return InquiryView{}, false
}

func (s *State) viewInquiry(q *inquiry) InquiryView {
	v, group := InquiryView{ID: q.id, Inquiry: s.describeInquiry(q), Subject: q.subjectID}, q.leading()
	for _, x := range q.Exhibits {
		v.Exhibits = append(v.Exhibits, x.Record)
	}
	for _, x := range group {
		v.Agreeing = append(v.Agreeing, x.Nation)
	}
	v.Sources, v.Lapsed = s.sourcesOf(q, group).Count(), s.nationsOf(q.Lapsed)
	for _, h := range s.hearings(q) {
		if len(group) > 0 && h.Party == group[0].Body.Party {
			v.HeardAt = s.hearingEnd(h)
		}
	}
	return v
}

func (s *State) describeInquiry(q *inquiry) treaty.Inquiry {
	e := treaty.Inquiry{
		Request: q.Request, State: treaty.InquiryRequested, Joined: s.nationsOf(q.Joined),
		Deadline: s.inquiryDeadline(q), Votes: []treaty.InquiryVote{}, Exercise: s.net.Accord.Exercise,
		Successor: s.successorOf(q),
	}
	if q.Open {
		e.State, e.Opened, e.HearingEnds = treaty.InquiryOpen, q.Since, s.hearingEnd(hearing{Since: q.Since})
	}
	for _, h := range q.Hearings {
		e.Accused, e.HearingEnds = h.Party, s.hearingEnd(h)
	}
	for _, v := range q.Votes {
		e.Votes = append(e.Votes, treaty.InquiryVote{
			Nation: v.Nation, Record: v.Record, Finding: v.Body.Finding, Party: v.Body.Party, Clause: v.Body.Clause,
		})
	}
	return e
}

// ClosedVerdicts returns the verdicts on acts that no node may judge again: the withdrawn findings, and the subjects
// and findings of recent inquiries.
func (s *State) ClosedVerdicts() []treaty.Hash {
	verdicts := s.Withdrawn()
	for _, e := range s.ended {
		if e.SubjectAct != nil {
			verdicts = append(verdicts, e.Subject)
		}
		if e.Act != nil {
			verdicts = append(verdicts, e.Verdict)
		}
	}
	return verdicts
}

// Overturned returns the breaches that recent inquiries have overturned or rebutted.
func (s *State) Overturned() (verdicts []treaty.Hash) {
	for _, e := range s.ended {
		if e.Overturned {
			verdicts = append(verdicts, e.Subject)
		}
	}
	return verdicts
}
