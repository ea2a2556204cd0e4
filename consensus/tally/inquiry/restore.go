package inquiry

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"truceline/consensus/tally/internal/verdicts"
	"truceline/treaty"
)

// Clone returns a copy that shares no mutable data with s.
func (s *State) Clone() *State {
	c := &State{net: s.net, Ended: slices.Clone(s.Ended), closedActs: slices.Clone(s.closedActs), accused: maps.Clone(s.accused)}
	for _, q := range s.Pending {
		clone := *q
		clone.Exhibits, clone.Votes = slices.Clone(q.Exhibits), slices.Clone(q.Votes)
		clone.Covered = slices.Clone(q.Covered)
		c.Pending = append(c.Pending, &clone)
	}
	for _, a := range s.Accusations {
		a.Exhibits = slices.Clone(a.Exhibits)
		c.Accusations = append(c.Accusations, a)
	}
	return c
}

// Restore validates a decoded state against the accord, and prepares it for use.
func (s *State) Restore(net *treaty.Network) error {
	s.net = net
	if net.Accord.Inquiries == nil && len(s.Pending)+len(s.Ended)+len(s.Accusations) > 0 {
		return fmt.Errorf("%w: tally state has inquiries, but the accord has none", treaty.ErrMalformed)
	}
	for i, q := range s.Pending {
		if err := s.check(q); err != nil {
			return fmt.Errorf("%w: tally state: inquiry %d: %w", treaty.ErrMalformed, i, err)
		}
		q.id = q.Request.ID()
		q.setSubject(q.Subject)
	}
	var acts []*verdicts.ClosedAct
	for _, e := range s.Ended {
		acts = append(acts, e.Act, e.SubjectAct)
	}
	s.closedActs, s.accused = verdicts.SortActs(acts), map[treaty.Hash]bool{}
	for i := range s.Accusations {
		s.accused[s.Accusations[i].Decision.Verdict] = true
	}
	return nil
}

func (s *State) check(q *Pending) error {
	if q == nil {
		return errors.New("it is null")
	}
	if err := q.Request.Check(); err != nil {
		return err
	}
	switch subject, _ := q.subject(); {
	case (subject != nil) != (len(q.Request.Verdict) > 0):
		return errors.New("only one of its subject and its request names a verdict")
	case (q.Joined|q.Lapsed)>>uint(s.net.N) != 0:
		return fmt.Errorf("nations %#x include one outside the roster", q.Joined|q.Lapsed)
	case q.Since <= 0 || q.Since > maxTime:
		return fmt.Errorf("start time %d is out of range", q.Since)
	case !q.Open && len(q.Votes) > 0:
		return errors.New("it has determinations, but is not open")
	}
	for _, h := range q.Hearings {
		switch {
		case s.net.Accord.Party(h.Party) < 0:
			return fmt.Errorf("it hears %q, which is not a party to the accord", h.Party)
		case h.Since <= 0 || h.Since > maxTime:
			return fmt.Errorf("start time %d of a hearing is out of range", h.Since)
		}
	}
	for _, x := range q.Exhibits {
		if s.net.Index(x.Nation) < 0 {
			return fmt.Errorf("it has an exhibit of %q, which is not in the roster", x.Nation)
		}
	}
	return s.checkVotes(q.Votes)
}

func (s *State) checkVotes(votes []vote) error {
	for i, v := range votes {
		switch {
		case s.net.Index(v.Nation) < 0:
			return fmt.Errorf("it has a determination of %q, which is not in the roster", v.Nation)
		case i > 0 && votes[i-1].Nation >= v.Nation:
			return fmt.Errorf("the determination of %s is repeated or out of order", v.Nation)
		}
		if err := v.Body.Check(); err != nil {
			return fmt.Errorf("determination of %s: %w", v.Nation, err)
		}
	}
	return nil
}
