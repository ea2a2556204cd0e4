package consult

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"truceline/treaty"
)

// Clone returns a copy that shares no mutable data with s.
func (s *State) Clone() *State {
	c := &State{
		net: s.net, Elapsed: s.Elapsed, SpareKeyUsers: s.SpareKeyUsers, Breaches: slices.Clone(s.Breaches),
		Parties: slices.Clone(s.Parties), index: s.index.clone(),
	}
	for i := range c.Parties {
		p := &c.Parties[i]
		p.CountsFrom = slices.Clone(p.CountsFrom)
		p.LastRoundAt, p.RequestedAt = slices.Clone(p.LastRoundAt), slices.Clone(p.RequestedAt)
		if p.Current != nil {
			m := *p.Current
			m.Grounds, m.Answers = slices.Clone(m.Grounds), slices.Clone(m.Answers)
			p.Current = &m
		}
	}
	return c
}

// Restore validates a decoded state against the accord, and prepares it for use. A state that passes cannot cause a
// panic.
func (s *State) Restore(net *treaty.Network) error {
	s.net = net
	if err := s.check(); err != nil {
		return fmt.Errorf("%w: tally state: consultations: %w", treaty.ErrMalformed, err)
	}
	s.rebuildIndex()
	if len(s.index.times) != len(s.Breaches) {
		return fmt.Errorf("%w: tally state: consultations: a verdict has two breaches", treaty.ErrMalformed)
	}
	return nil
}

// maxGroundsEnd is the latest time at which a quarter-hour that contains a breach can end.
const maxGroundsEnd = maxTime + treaty.Time(treaty.Quarter)

func (s *State) check() error {
	switch {
	case s.Elapsed < 0:
		return fmt.Errorf("elapsed time %s is negative", s.Elapsed)
	case s.SpareKeyUsers>>s.net.N != 0:
		return fmt.Errorf("spare key users %#x include a nation outside the roster", s.SpareKeyUsers)
	case len(s.Parties) != len(s.net.Accord.Parties):
		return fmt.Errorf("%d parties, but the accord has %d", len(s.Parties), len(s.net.Accord.Parties))
	}
	for k, b := range s.Breaches {
		if err := b.check(s.net); err != nil {
			return fmt.Errorf("breach %d: %w", k, err)
		}
		if k > 0 && s.Breaches[k-1].compare(b) >= 0 {
			return fmt.Errorf("breach %d is repeated or out of order", k)
		}
	}
	for i := range s.Parties {
		if err := s.checkParty(&s.Parties[i]); err != nil {
			return fmt.Errorf("party %s: %w", s.net.Accord.Parties[i].Code, err)
		}
	}
	return nil
}

func (b breach) check(net *treaty.Network) error {
	switch {
	case b.Verdict.IsZero():
		return errors.New("the verdict id is missing")
	case b.Time <= 0 || b.Time > maxTime:
		return fmt.Errorf("time %d is out of range", b.Time)
	case b.Proven < 0:
		return fmt.Errorf("time of proof %d is negative", b.Proven)
	case int(b.Party) >= len(net.Accord.Parties):
		return fmt.Errorf("party %d is not in the accord", b.Party)
	case int(b.Stretch) > len(net.Accord.Stretches):
		return fmt.Errorf("stretch %d is not in the accord", b.Stretch)
	case b.Triggers == 0:
		return errors.New("it counts for no trigger")
	case uint64(b.Triggers)>>len(net.Accord.Triggers) != 0:
		return fmt.Errorf("triggers %#x include one that is not in the accord", b.Triggers)
	case b.Late&^b.Triggers != 0:
		return fmt.Errorf("late triggers %#x are not among its triggers %#x", b.Late, b.Triggers)
	}
	return nil
}

func (s *State) checkParty(p *party) error {
	triggers := len(s.net.Accord.Triggers)
	badStamp := func(d time.Duration) bool { return d < 0 || d > s.Elapsed+1 }
	switch {
	case len(p.CountsFrom) != triggers:
		return fmt.Errorf("%d start times for %d triggers", len(p.CountsFrom), triggers)
	case len(p.LastRoundAt) != triggers+1:
		return fmt.Errorf("%d times of last rounds, want %d", len(p.LastRoundAt), triggers+1)
	case len(p.RequestedAt) != s.net.N:
		return fmt.Errorf("%d times of requests for %d nations", len(p.RequestedAt), s.net.N)
	case slices.ContainsFunc(p.CountsFrom, func(t treaty.Time) bool { return t < 0 || t > maxGroundsEnd }):
		return fmt.Errorf("a trigger's start time is out of range: %d", p.CountsFrom)
	case slices.ContainsFunc(p.LastRoundAt, badStamp):
		return fmt.Errorf("the time of a last round is negative or in the future: %v", p.LastRoundAt)
	case slices.ContainsFunc(p.RequestedAt, badStamp):
		return fmt.Errorf("the time of a request is negative or in the future: %v", p.RequestedAt)
	case p.Current == nil:
		return nil
	}
	return s.checkConsultation(p.Current)
}

func (s *State) checkConsultation(m *consultation) error {
	switch {
	case m.Opened.IsZero():
		return errors.New("the id of the consultation's opening entry is missing")
	case !m.State.Valid() || m.State == treaty.ConsultationClosed:
		return fmt.Errorf("consultation state %d is unknown or closed", m.State)
	case m.Round == 0:
		return errors.New("the consultation has no round")
	case m.Phase > roundOver:
		return fmt.Errorf("phase %d of the round is unknown", m.Phase)
	case m.RoundStart < 0 || m.RoundStart > s.Elapsed:
		return fmt.Errorf("round start %s is negative or in the future", m.RoundStart)
	case m.RoundEnd < 0 || m.RoundEnd > s.Elapsed:
		return fmt.Errorf("round end %s is negative or in the future", m.RoundEnd)
	case m.Quiet < 0:
		return fmt.Errorf("quiet period %s is negative", m.Quiet)
	case m.KeepFrom < -maxTime || m.KeepFrom > maxTime:
		return fmt.Errorf("time %d from which breaches are kept is out of range", m.KeepFrom)
	case len(m.Answers) != s.net.N:
		return fmt.Errorf("%d answers for %d nations", len(m.Answers), s.net.N)
	}
	for k, g := range m.Grounds {
		if err := g.check(len(s.net.Accord.Triggers)); err != nil {
			return fmt.Errorf("ground %d: %w", k, err)
		}
	}
	for nation, a := range m.Answers {
		if err := s.checkAnswer(a); err != nil {
			return fmt.Errorf("answer of %s: %w", s.net.Members()[nation].Nation, err)
		}
	}
	return nil
}

func (g ground) check(triggers int) error {
	switch {
	case int(g.Trigger) >= triggers:
		return fmt.Errorf("trigger %d is not in the accord", g.Trigger)
	case g.From < 0 || g.Until <= g.From || g.Until > maxGroundsEnd:
		return fmt.Errorf("period from %d to %d is empty or out of range", g.From, g.Until)
	}
	return nil
}

func (s *State) checkAnswer(a answer) error {
	switch {
	case a.Stance != 0 && !a.Stance.Valid():
		return fmt.Errorf("stance %d is unknown", a.Stance)
	case a.Stance != 0 && a.Number == 0:
		return errors.New("it has a stance but no number")
	// From rules 1 on an answer may have a number but no stance, because a new round of answers clears the stance and
	// keeps the number.
	case a.Stance == 0 && a.Number != 0 && s.isRules0():
		return fmt.Errorf("it has number %d but no stance", a.Number)
	case a.At < 0 || a.At > s.Elapsed:
		return fmt.Errorf("time %s is negative or in the future", a.At)
	case a.Mandate != 0 && !a.Mandate.Valid():
		return fmt.Errorf("mandate %d is unknown", a.Mandate)
	case a.Until < 0:
		return fmt.Errorf("end of mandate %d is negative", a.Until)
	case a.GraceEnd < 0 || a.GraceEnd > s.Elapsed+s.net.Accord.Answers.First():
		return fmt.Errorf("end of grace period %s is out of range", a.GraceEnd)
	case a.GraceMandateEnd < 0:
		return fmt.Errorf("end of the retracted affirmation's mandate %d is negative", a.GraceMandateEnd)
	}
	return nil
}
