package consult

import (
	"fmt"
	"slices"
	"time"

	"truceline/treaty"
)

// Clone is a copy that shares nothing that changes.
func (s *State) Clone() *State {
	c := &State{
		net: s.net, Ran: s.Ran, Spares: s.Spares, Breaches: slices.Clone(s.Breaches),
		Parties: slices.Clone(s.Parties),
	}
	for i := range c.Parties {
		p := &c.Parties[i]
		p.Since, p.Began, p.Asked = slices.Clone(p.Since), slices.Clone(p.Began), slices.Clone(p.Asked)
		if p.Matter != nil {
			m := *p.Matter
			m.Grounds, m.Answers = slices.Clone(m.Grounds), slices.Clone(m.Answers)
			p.Matter = &m
		}
	}
	return c
}

// Restore makes a state usable that was decoded, after it has checked that its parts fit the accord and each other: no
// bytes make a State that could panic.
func (s *State) Restore(net *treaty.Network) error {
	s.net = net
	bad := func(what string) error {
		return fmt.Errorf("%w: tally state: consultations: %s", treaty.ErrMalformed, what)
	}
	triggers := len(net.Accord.Triggers)
	if s.Ran < 0 || s.Spares>>net.N != 0 || len(s.Parties) != len(net.Accord.Parties) {
		return bad("time or parties")
	}
	for i, b := range s.Breaches {
		if b.Verdict.IsZero() || b.Time <= 0 || b.Time > maxTime || int(b.Party) >= len(s.Parties) ||
			int(b.Stretch) > len(net.Accord.Stretches) ||
			b.Late&^b.Triggers != 0 || b.Proven < 0 ||
			b.Triggers == 0 || uint64(b.Triggers)>>triggers != 0 || i > 0 && s.Breaches[i-1].compare(b) >= 0 {
			return bad("a breach")
		}
	}
	past := func(d time.Duration) bool { return d < 0 || d > s.Ran+1 }
	for _, p := range s.Parties {
		if len(p.Since) != triggers || len(p.Began) != triggers+1 || len(p.Asked) != net.N ||
			slices.ContainsFunc(p.Began, past) || slices.ContainsFunc(p.Asked, past) ||
			slices.ContainsFunc(p.Since, func(t treaty.Time) bool {
				return t < 0 || t > maxTime+treaty.Time(treaty.Quarter)
			}) {
			return bad("a party")
		}
		m := p.Matter
		if m == nil {
			continue
		}
		if m.Opened.IsZero() || !m.State.Valid() || m.State == treaty.ConsultationClosed || m.Round == 0 ||
			m.Began < 0 || m.Began > s.Ran || m.Passed > 2 ||
			m.Quiet < 0 || len(m.Answers) != net.N || m.Ended < 0 || m.Ended > s.Ran || m.From < -maxTime ||
			m.From > maxTime {
			return bad("a consultation")
		}
		for _, g := range m.Grounds {
			if int(g.Trigger) >= triggers || g.From < 0 || g.Until <= g.From ||
				g.Until > maxTime+treaty.Time(treaty.Quarter) {
				return bad("what met a trigger")
			}
		}
		for _, a := range m.Answers {
			asked := a.Stance == 0 && !s.old() // again
			if !asked && (a.Number == 0) != (a.Stance == 0) || a.Stance != 0 && !a.Stance.Valid() || a.At < 0 ||
				a.At > s.Ran ||
				a.Mandate != 0 && !a.Mandate.Valid() || a.Until < 0 || a.Holds < 0 ||
				a.Holds > s.Ran+net.Accord.Answers.First() || a.HeldUntil < 0 {
				return bad("an answer")
			}
		}
	}
	return nil
}
