package consult

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"truceline/treaty"
)

// This file implements consultations under rules 0. There the guarantee is affirmed as soon as enough governments
// answer yes, even after the deadlines and without their parliaments' consent. The behaviour must not change, because
// every node must derive the same bytes from existing ledgers.

// advance0 updates party i's consultation after ledger time has advanced by the duration `step`. It applies the
// deadlines for answers. If the guarantee is affirmed and there has been no breach for long enough, the state becomes
// STANDING_DOWN.
func (s *State) advance0(i int, now treaty.Time, step time.Duration, listening func() int) (entries [][]byte) {
	m, terms := s.Parties[i].Current, s.net.Accord.Answers
	if m.Phase == beforeFirstDeadline && s.Elapsed-m.RoundStart >= terms.First() {
		m.Phase = beforeFullDeadline
		entries = append(entries, s.entry0(i, now, treaty.EventFirst, nil))
	}
	if m.Phase == beforeFullDeadline && s.Elapsed-m.RoundStart >= terms.Full() {
		m.Phase = roundOver
		if m.State == treaty.ConsultationOpen {
			m.State = treaty.ConsultationLapsed
		}
		entries = append(entries, s.entry0(i, now, treaty.EventFull, nil))
	}
	// Time without a breach counts only while enough nations are sealing evidence that a breach could be proved.
	if m.State == treaty.ConsultationAffirmed && listening() >= int(s.net.Accord.Policy.OneModalityNations) {
		if m.Quiet += step; m.Quiet >= s.net.Accord.Quiet() {
			m.State = treaty.ConsultationStandingDown
			entries = append(entries, s.entry0(i, now, treaty.EventQuiet, nil))
		}
	}
	return entries
}

// beginRound0 starts a round of answers, and returns its ledger entry. `cause` is an index into party.LastRoundAt. It
// is the index of the trigger that was met, or len(Accord.Triggers) if nations requested the round.
func (s *State) beginRound0(i, cause int, now treaty.Time, e treaty.ConsultationEvent, g *treaty.Grounds) []byte {
	p := &s.Parties[i]
	if p.Current == nil {
		p.Current = &consultation{State: treaty.ConsultationOpen, Grounds: []ground{}, Answers: make([]answer, s.net.N)}
	}
	m := p.Current
	switch m.State {
	case treaty.ConsultationLapsed, treaty.ConsultationVoid:
		m.State = treaty.ConsultationOpen
	case treaty.ConsultationStandingDown:
		m.State = treaty.ConsultationAffirmed
	}
	m.Round++
	m.RoundStart, m.Phase, m.Quiet = s.Elapsed, beforeFirstDeadline, 0
	p.LastRoundAt[cause] = s.Elapsed + 1
	entry := s.entry0(i, now, e, g)
	if m.Opened.IsZero() {
		m.Opened = treaty.HashOf(entry)
	}
	return entry
}

// hasRecentRound0 reports whether the given cause (a trigger, or the nations' requests) started a round of answers
// whose first deadline has not passed yet. The same cause must not start another round until then. Each new round
// resets the deadlines, so a party that breaches every hour could otherwise postpone them for ever.
func (s *State) hasRecentRound0(p *party, cause int) bool {
	return p.LastRoundAt[cause] > 0 && s.Elapsed-(p.LastRoundAt[cause]-1) < s.net.Accord.Answers.First()
}

// ask0 starts a round of answers about party i if enough nations have requested one.
func (s *State) ask0(i int, now treaty.Time) (entries [][]byte) {
	p, cause := &s.Parties[i], len(s.net.Accord.Triggers)
	if !s.enoughRequests(p) || s.hasRecentRound0(p, cause) {
		return nil
	}
	clear(p.RequestedAt)
	entry := s.beginRound0(i, cause, now, treaty.EventAsked, nil)
	p.Current.Firm, p.Current.Grounds = true, []ground{}
	return [][]byte{entry}
}

func (s *State) answer0(i int, now treaty.Time, nation int, a *treaty.Answer, record treaty.Hash) (entries [][]byte) {
	p := &s.Parties[i]
	m := p.Current
	m.Answers[nation] = answer{Number: a.Number, Stance: a.Stance, Record: record, At: s.Elapsed}
	switch {
	case m.count(treaty.StanceClose) >= s.net.ToClose():
		m.State = treaty.ConsultationClosed
		entries = append(entries, s.entry0(i, now, treaty.EventClosed, nil))
		s.close(i, now)
	case m.count(treaty.StanceAffirm) >= s.net.ToAffirm() && m.State != treaty.ConsultationAffirmed &&
		m.State != treaty.ConsultationStandingDown:
		m.State, m.Quiet, m.Firm, m.Grounds = treaty.ConsultationAffirmed, 0, true, []ground{}
		entries = append(entries, s.entry0(i, now, treaty.EventAffirmed, nil))
	}
	return entries
}

// recordBreach0 stores a breach by party i, and resets the consultation's time without a breach. isNew is false if the
// verdict supersedes a breach by the same party.
func (s *State) recordBreach0(
	i int, now treaty.Time, id treaty.Hash, v *treaty.Verdict, isNew bool,
) (entries [][]byte) {
	entries = s.add0(i, now, id, v)
	breaksQuiet := isNew && (s.triggerMask(v.Clause) != 0 || len(s.net.Accord.Triggers) == 0)
	if m := s.Parties[i].Current; m != nil && len(entries) == 0 && breaksQuiet {
		m.Quiet = 0
		if m.State == treaty.ConsultationStandingDown {
			m.State = treaty.ConsultationAffirmed
			entries = append(entries, s.entry0(i, now, treaty.EventAgain, nil))
		}
	}
	return entries
}

// add0 counts a breach, and begins a round of answers for every trigger that is now met.
func (s *State) add0(i int, now treaty.Time, id treaty.Hash, v *treaty.Verdict) (entries [][]byte) {
	b := s.insert(i, id, v, min(v.Time, maxTime))
	for t := range s.net.Accord.Triggers {
		p := &s.Parties[i]
		if b.Triggers&(1<<t) == 0 || b.Time < p.CountsFrom[t] || s.hasRecentRound0(p, t) {
			continue
		}
		g := s.findGrounds(i, t, quarterOf(b.Time))
		if g == nil {
			continue
		}
		p.CountsFrom[t] = g.Until
		entries = append(entries, s.beginRound0(i, t, now, treaty.EventTrigger, g))
		if !p.Current.Firm {
			p.Current.Grounds = append(p.Current.Grounds, ground{uint8(t), g.From, g.Until})
		}
	}
	return entries
}

// retractBreach0 runs after a breach by party i was superseded. It removes from the consultation the triggers that are
// no longer met, so that their remaining breaches can count again. If no trigger is left, the consultation becomes
// void.
func (s *State) retractBreach0(i int, now treaty.Time) (entries [][]byte) {
	p := &s.Parties[i]
	m := p.Current
	if m == nil || m.Firm || m.State == treaty.ConsultationVoid {
		return nil
	}
	m.Grounds = slices.DeleteFunc(m.Grounds, func(g ground) bool {
		if s.stillMet(i, g) {
			return false
		}
		if p.CountsFrom[g.Trigger] == g.Until {
			p.CountsFrom[g.Trigger], p.LastRoundAt[g.Trigger] = g.From, 0
		}
		return true
	})
	if len(m.Grounds) > 0 {
		return nil
	}
	m.State, m.Phase = treaty.ConsultationVoid, roundOver
	return [][]byte{s.entry0(i, now, treaty.EventUndone, nil)}
}

// entry0 returns the ledger entry for the change e in party i's consultation.
func (s *State) entry0(i int, now treaty.Time, e treaty.ConsultationEvent, g *treaty.Grounds) []byte {
	m := s.Parties[i].Current
	c := &treaty.Consultation{
		Opened: m.Opened, Party: s.net.Accord.Parties[i].Code, State: m.State, Event: e, Round: m.Round, Grounds: g,
		Answers: []treaty.GovernmentStance{}, Silent: []treaty.Nation{}, LedgerTime: now,
		Exercise: s.net.Accord.Exercise,
	}
	for k, n := range s.net.Nations() {
		a := &m.Answers[k]
		if a.Number > 0 {
			c.Answers = append(c.Answers, treaty.GovernmentStance{Nation: n, Stance: a.Stance, Record: a.Record})
		}
		if a.Number == 0 || a.At < m.RoundStart && a.Stance != treaty.StanceAffirm {
			c.Silent = append(c.Silent, n)
		}
	}
	if m.State != treaty.ConsultationClosed {
		w := s.net.Accord.Answers
		if m.Phase == beforeFirstDeadline {
			c.First = now.Add(w.First() - (s.Elapsed - m.RoundStart))
		}
		if m.inRound() {
			c.Full = now.Add(w.Full() - (s.Elapsed - m.RoundStart))
		}
	}
	if c.Summary = s.summary0(c, m); c.Exercise {
		c.Summary = "EXERCISE. " + c.Summary
	}
	return s.net.ConsultationEntry(c)
}

// summary0 returns the text that describes a consultation entry. The text is signed, so rewording it requires a new
// version of the rules.
func (s *State) summary0(c *treaty.Consultation, m *consultation) string {
	name := s.partyName(c.Party)
	silent := plural(len(c.Silent), "government")
	switch c.Event {
	case treaty.EventTrigger:
		g := c.Grounds
		where := ""
		if len(g.Stretches) > 0 {
			where = ", in " + strings.Join(g.Stretches, ", ")
		}
		return fmt.Sprintf("Breaches by %s in %s%s meet trigger %s: "+
			"the governments are asked whether the guarantee applies.",
			name, plural(int(g.Quarters), "quarter-hour"), where, g.Trigger)
	case treaty.EventAsked:
		return fmt.Sprintf("%s ask for a consultation about %s: "+
			"the governments are asked whether the guarantee applies.",
			plural(s.net.F+1, "nation"), name)
	case treaty.EventFirst:
		return fmt.Sprintf("The first time to answer about %s is over. Silent: %s. Silence is no consent.", name,
			silent)
	case treaty.EventFull:
		if c.State == treaty.ConsultationLapsed {
			return fmt.Sprintf("The time to answer about %s has passed. Affirmed: %d, of %d that it takes. Silent: %s.",
				name, m.count(treaty.StanceAffirm), s.net.ToAffirm(), silent)
		}
		return fmt.Sprintf("The time to answer about %s has passed. Silent: %s.", name, silent)
	case treaty.EventAffirmed:
		return fmt.Sprintf("%d governments say that the guarantee applies against %s.", m.count(treaty.StanceAffirm),
			name)
	case treaty.EventUndone:
		return fmt.Sprintf("The breaches by %s that were put to the governments stand no more.", name)
	case treaty.EventQuiet:
		return fmt.Sprintf("It has been quiet for %s: the consultation about %s stands down "+
			"until the governments close it.", treaty.SpanWords(s.net.Accord.Quiet()), name)
	case treaty.EventAgain:
		return fmt.Sprintf("%s has broken the accord again: the consultation does not stand down.", name)
	default:
		return fmt.Sprintf("%d governments have closed the consultation about %s.", m.count(treaty.StanceClose), name)
	}
}

func (m *consultation) count(s treaty.Stance) (n int) {
	for _, a := range m.Answers {
		if a.Number > 0 && a.Stance == s {
			n++
		}
	}
	return n
}
