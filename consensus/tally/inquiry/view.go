package inquiry

import (
	"slices"
	"time"

	"truceline/treaty"
)

// View describes a requested or open inquiry.
type View struct {
	ID treaty.Hash
	treaty.Inquiry
	// Subject is the id of the verdict under inquiry. It is zero if the inquiry is about an area instead of a verdict.
	Subject treaty.Hash
	// Exhibits are the ids of the exhibits' records, in ledger order.
	Exhibits []treaty.Hash
	// Agreeing is the largest group of nations whose determinations agree. Sources is the number of independent sources
	// of evidence on which that group relies.
	Agreeing []treaty.Nation
	Sources  int
	// HeardAt is the time at which the hearing ends for the party that the nations in Agreeing accuse. It is zero if
	// that hearing has not started.
	HeardAt treaty.Time
	// Lapsed lists the nations whose votes became void when the verdict under inquiry was superseded, and that have not
	// voted again. It is set only under rules 4.
	Lapsed []treaty.Nation
	// Recounted is Pending.Recounted.
	Recounted treaty.Hash
	// Covered is Pending.Covered.
	Covered []treaty.CoveredBreach
	// Hearing is the length of a hearing that starts now.
	Hearing time.Duration
	// LacksGround is true if a quorum finds an occupation, but its polygons differ too much. Only State.View sets it.
	LacksGround bool
}

// Views returns the requested and open inquiries, oldest first.
func (s *State) Views() (views []View) {
	for _, q := range s.Pending {
		views = append(views, s.view(q))
	}
	return views
}

// View returns the requested or open inquiry with the given id.
func (s *State) View(id treaty.Hash) (View, bool) {
	if q := s.find(id); q != nil {
		v := s.view(q)
		v.LacksGround = s.lacksGround(q, q.largestAgreement())
		return v, true
	}
	return View{}, false
}

func (s *State) view(q *Pending) View {
	v, group := View{ID: q.id, Inquiry: s.describe(q), Subject: q.subjectID}, q.largestAgreement()
	for _, x := range q.Exhibits {
		v.Exhibits = append(v.Exhibits, x.Record)
	}
	for _, x := range group {
		v.Agreeing = append(v.Agreeing, x.Nation)
	}
	v.Recounted, v.Covered, v.Hearing = q.Recounted, slices.Clone(q.Covered), s.hearingLength(q.isUrgent())
	v.Sources, v.Lapsed = s.sourcesOf(q, group).Count(), s.nationsOf(q.Lapsed)
	for _, h := range s.hearings(q) {
		if len(group) > 0 && h.Party == group[0].Body.Party {
			v.HeardAt = s.hearingEnd(h)
		}
	}
	return v
}

func (s *State) describe(q *Pending) treaty.Inquiry {
	e := treaty.Inquiry{
		Request: q.Request, State: treaty.InquiryRequested, Joined: s.nationsOf(q.Joined),
		Deadline: s.deadline(q), Votes: []treaty.InquiryVote{}, Exercise: s.net.Accord.Exercise,
		Successor: s.successorOf(q),
	}
	if q.Open {
		e.State, e.Opened, e.HearingEnds = treaty.InquiryOpen, q.Since, q.Since.Add(s.hearingLength(q.isUrgent()))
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

// ClosesAct reports whether a recent inquiry has finally decided the act at time t and position p, so that no node may
// judge that act again.
func (s *State) ClosesAct(t treaty.Time, p treaty.Position) bool { return s.closedActs.Matches(t, p) }

// ClosedVerdicts returns the ids of the findings of recently decided inquiries, and of the verdicts that those
// inquiries superseded.
func (s *State) ClosedVerdicts() (ids []treaty.Hash) {
	for _, e := range s.Ended {
		if e.SubjectAct != nil {
			ids = append(ids, e.Subject)
		}
		if e.Act != nil {
			ids = append(ids, e.Verdict)
		}
	}
	return ids
}

// Overturned returns the ids of the breaches that recent inquiries have overturned or rebutted.
func (s *State) Overturned() (ids []treaty.Hash) {
	for _, e := range s.Ended {
		if e.Overturned {
			ids = append(ids, e.Subject)
		}
	}
	return ids
}
