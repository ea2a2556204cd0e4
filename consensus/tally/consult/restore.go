package consult

import (
	"fmt"
	"slices"
	"time"

	"truceline/treaty"
)

// Clone returns a copy that shares no mutable data with s.
func (s *State) Clone() *State {
	c := &State{
		net: s.net, Elapsed: s.Elapsed, SpareKeyUsers: s.SpareKeyUsers, Breaches: slices.Clone(s.Breaches),
		Parties: slices.Clone(s.Parties),
	}
	for i := range c.Parties {
		p := &c.Parties[i]
		p.CountsFrom, p.LastRoundAt, p.RequestedAt = slices.Clone(p.CountsFrom), slices.Clone(p.LastRoundAt), slices.Clone(p.RequestedAt)
		if p.Current != nil {
			m := *p.Current
			m.Grounds, m.Answers = slices.Clone(m.Grounds), slices.Clone(m.Answers)
			p.Current = &m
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
	if s.Elapsed < 0 || s.SpareKeyUsers>>net.N != 0 || len(s.Parties) != len(net.Accord.Parties) {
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
	past := func(d time.Duration) bool { return d < 0 || d > s.Elapsed+1 }
	for _, p := range s.Parties {
		if len(p.CountsFrom) != triggers || len(p.LastRoundAt) != triggers+1 || len(p.RequestedAt) != net.N ||
			slices.ContainsFunc(p.LastRoundAt, past) || slices.ContainsFunc(p.RequestedAt, past) ||
			slices.ContainsFunc(p.CountsFrom, func(t treaty.Time) bool {
				return t < 0 || t > maxTime+treaty.Time(treaty.Quarter)
			}) {
			return bad("a party")
		}
		m := p.Current
		if m == nil {
			continue
		}
		if m.Opened.IsZero() || !m.State.Valid() || m.State == treaty.ConsultationClosed || m.Round == 0 ||
			m.RoundStart < 0 || m.RoundStart > s.Elapsed || m.Phase > 2 ||
			m.Quiet < 0 || len(m.Answers) != net.N || m.RoundEnd < 0 || m.RoundEnd > s.Elapsed || m.KeepFrom < -maxTime ||
			m.KeepFrom > maxTime {
			return bad("a consultation")
		}
		for _, g := range m.Grounds {
			if int(g.Trigger) >= triggers || g.From < 0 || g.Until <= g.From ||
				g.Until > maxTime+treaty.Time(treaty.Quarter) {
				return bad("what met a trigger")
			}
		}
		for _, a := range m.Answers {
			asked := a.Stance == 0 && !s.isRules0() // again
			if !asked && (a.Number == 0) != (a.Stance == 0) || a.Stance != 0 && !a.Stance.Valid() || a.At < 0 ||
				a.At > s.Elapsed ||
				a.Mandate != 0 && !a.Mandate.Valid() || a.Until < 0 || a.GraceEnd < 0 ||
				a.GraceEnd > s.Elapsed+net.Accord.Answers.First() || a.GraceMandateEnd < 0 {
				return bad("an answer")
			}
		}
	}
	return nil
}
