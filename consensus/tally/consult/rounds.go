package consult

import (
	"slices"
	"time"

	"truceline/treaty"
)

// This file implements, for rules 1 and later, the rounds in which governments answer a consultation. The package
// comment describes how rounds work.

// inRound reports whether a round of answers is in progress.
func (m *consultation) inRound() bool { return m.Phase != roundOver }

// affirmed reports whether enough governments currently answer that the guarantee applies.
func (m *consultation) affirmed() bool {
	return m.State == treaty.ConsultationAffirmed || m.State == treaty.ConsultationStandingDown
}

// endRound ends the current round of answers, if there is one. Unless the guarantee is affirmed, the consultation moves
// to the given state.
func (s *State) endRound(m *consultation, state treaty.ConsultationState) {
	if !m.affirmed() {
		m.State = state
	}
	if m.inRound() {
		m.Phase, m.RoundEnd = roundOver, s.Elapsed
	}
}

// advance updates party i's consultation after ledger time has advanced by the duration `step`. It applies the
// deadlines for answers. If the guarantee is affirmed and there has been no breach for long enough, the state becomes
// STANDING_DOWN.
func (s *State) advance(i int, now treaty.Time, step time.Duration, listening func() int) (entries [][]byte) {
	m, terms := s.Parties[i].Current, s.net.Accord.Answers
	if m.Phase == beforeFirstDeadline && s.Elapsed-m.RoundStart >= terms.First() {
		m.Phase = beforeFullDeadline
		entries = append(entries, s.entry(i, now, treaty.Consultation{Event: treaty.EventFirst}))
	}
	if m.Phase == beforeFullDeadline && s.Elapsed-m.RoundStart >= terms.Full() {
		s.endRound(m, treaty.ConsultationLapsed)
		entries = append(entries, s.entry(i, now, treaty.Consultation{Event: treaty.EventFull}))
		entries = append(entries, s.beginNextRound(i, now)...)
	}
	// Time without a breach counts only while enough nations are sealing evidence that a breach could be proved.
	if quiet := s.net.Accord.Quiet(); m.Quiet < quiet && listening() >= int(s.net.Accord.Policy.OneModalityNations) {
		m.Quiet = min(m.Quiet+step, quiet)
	}
	if m.State == treaty.ConsultationAffirmed && m.Quiet == s.net.Accord.Quiet() {
		m.State = treaty.ConsultationStandingDown
		entries = append(entries, s.entry(i, now, treaty.Consultation{Event: treaty.EventQuiet}))
	}
	return append(entries, s.updateAffirmed(i, now)...)
}

// updateAffirmed changes the state of party i's consultation if the number of affirmations has crossed the threshold in
// either direction. It returns the entry for that change, if any.
func (s *State) updateAffirmed(i int, now treaty.Time) [][]byte {
	m := s.Parties[i].Current
	if m == nil {
		return nil
	}
	e, enough := treaty.EventAffirmed, Count(s.stances(m, now), now).Affirm >= s.net.ToAffirm()
	switch {
	case enough && m.State == treaty.ConsultationOpen:
		m.State = treaty.ConsultationAffirmed
	case !enough && m.affirmed():
		e, m.State = treaty.EventTooFew, treaty.ConsultationLapsed
		if m.inRound() {
			m.State = treaty.ConsultationOpen
		}
	default:
		return nil
	}
	return [][]byte{s.entry(i, now, treaty.Consultation{Event: e})}
}

// beginRound starts a round of answers about party i, and returns the round's ledger entry. c describes the cause of
// the round.
func (s *State) beginRound(i int, now treaty.Time, c treaty.Consultation) []byte {
	p := &s.Parties[i]
	if p.Current == nil {
		p.Current = &consultation{State: treaty.ConsultationOpen, Grounds: []ground{}, Answers: make([]answer, s.net.N)}
	}
	m := p.Current
	soon := s.Elapsed-m.RoundEnd <= s.net.Accord.Answers.First()
	for k := range m.Answers {
		a := &m.Answers[k]
		affirms := a.Stance == treaty.StanceAffirm
		switch {
		case soon && (affirms || a.Late):
			a.Late = false
		// Keep an answer that still counts as a yes, because the guarantee stays affirmed only as long as enough such
		// answers remain.
		case m.affirmed() && affirms && !a.Late, s.Elapsed < a.GraceEnd:
		default:
			*a = answer{Number: a.Number}
		}
	}
	switch m.State {
	case treaty.ConsultationLapsed, treaty.ConsultationVoid:
		m.State = treaty.ConsultationOpen
	case treaty.ConsultationStandingDown:
		if m.Quiet < s.net.Accord.Quiet() {
			m.State = treaty.ConsultationAffirmed
		}
	}
	m.Round++
	m.RoundStart, m.Phase, m.KeepFrom = s.Elapsed, beforeFirstDeadline, s.oldestRelevant(now)
	entry := s.entry(i, now, c)
	if m.Opened.IsZero() {
		m.Opened = treaty.HashOf(entry)
	}
	return entry
}

// beginTriggeredRound starts a round of answers about party i, because the breaches that g describes meet trigger t.
func (s *State) beginTriggeredRound(i, t int, now treaty.Time, g *treaty.Grounds) []byte {
	p := &s.Parties[i]
	p.CountsFrom[t] = max(p.CountsFrom[t], g.Until)
	s.clearLate(i, 1<<t, g.From, g.Until)
	entry := s.beginRound(i, now, treaty.Consultation{Event: treaty.EventTrigger, Grounds: g})
	if !p.Current.Firm {
		p.Current.Grounds = append(p.Current.Grounds, ground{uint8(t), g.From, g.Until})
	}
	return entry
}

// beginNextRound starts another round of answers after one has ended, if a trigger was met in the meantime or enough
// nations have requested a round. The new round covers the breaches that met the trigger, and all later breaches too.
func (s *State) beginNextRound(i int, now treaty.Time) (entries [][]byte) {
	for t := range s.net.Accord.Triggers {
		if g := s.metByUncounted(i, t); g != nil {
			entries = append(entries, s.beginTriggeredRound(i, t, now, g))
		}
	}
	if len(entries) > 0 {
		return entries
	}
	return s.beginRequestedRound(i, now)
}

// metByUncounted checks trigger t against those breaches of party i that have not yet led to a round of answers. If
// they meet the trigger, it returns their description. Otherwise it returns nil.
func (s *State) metByUncounted(i, t int) *treaty.Grounds {
	since := s.Parties[i].CountsFrom[t]
	uncounted := func(l breachList, from, until treaty.Time) (bs []*breach) {
		for b := range l.by(i, t, from, until) {
			if b.Time >= since || b.Late&(1<<t) != 0 {
				bs = append(bs, b)
			}
		}
		return bs
	}
	sample := uncounted(s.index.sample, 0, maxTime+1)
	k := firstSpan(&s.net.Accord.Triggers[t], sample)
	if k < 0 {
		return nil
	}
	quarter := quarterOf(sample[k].Time)
	first := uncounted(s.Breaches, startOf(quarter), startOf(quarter+1))[0]
	// The ledger entry of a round of answers gives the period of its breaches, but does not list them. So that readers
	// can reconstruct the set, include every breach in the period, even one that an earlier round has counted.
	return s.grounds(i, t, first.Time, startOf(quarterOf(sample[len(sample)-1].Time)+1))
}

// beginRequestedRound starts a round of answers if enough nations have requested one and none is in progress. It does
// nothing before ledger time has begun, because deadlines cannot be set yet.
func (s *State) beginRequestedRound(i int, now treaty.Time) [][]byte {
	p := &s.Parties[i]
	if now == 0 || p.Current != nil && p.Current.inRound() || !s.enoughRequests(p) {
		return nil
	}
	clear(p.RequestedAt)
	entry := s.beginRound(i, now, treaty.Consultation{Event: treaty.EventAsked})
	p.Current.Firm, p.Current.Grounds = true, []ground{}
	return append([][]byte{entry}, s.updateAffirmed(i, now)...)
}

// recordBreach stores a breach by party i, and starts a round of answers for each trigger that is now met. isNew is
// false if the verdict supersedes a breach by the same party.
func (s *State) recordBreach(i int, now treaty.Time, id treaty.Hash, v *treaty.Verdict, isNew bool) (entries [][]byte) {
	b, p := s.insert(i, id, v, min(v.Time, maxTime)), &s.Parties[i]
	m := p.Current
	if m != nil && isNew && (b.Triggers != 0 || len(s.net.Accord.Triggers) == 0) {
		m.Quiet = 0
	}
	if m == nil || !m.inRound() { // if a round of answers is in progress, beginNextRound counts the breach later
		for t := range s.net.Accord.Triggers {
			if b.Triggers&(1<<t) == 0 || b.Time < p.CountsFrom[t] {
				continue
			}
			g := s.findGrounds(i, t, quarterOf(b.Time))
			// The trigger may be met together with an older breach that an inquiry has since proved.
			if g == nil && s.inquiryMemory() > 0 {
				g = s.metByUncounted(i, t)
			}
			if g != nil {
				entries = append(entries, s.beginTriggeredRound(i, t, now, g))
			}
		}
	}
	if m != nil && m.State == treaty.ConsultationStandingDown && m.Quiet < s.net.Accord.Quiet() {
		m.State = treaty.ConsultationAffirmed
		entries = append(entries, s.entry(i, now, treaty.Consultation{Event: treaty.EventAgain}))
	}
	return append(entries, s.updateAffirmed(i, now)...)
}

// retractBreach runs after a breach by party i was superseded. It removes from the consultation the triggers that are
// no longer met, so that their remaining breaches can count again. If no trigger is left, the consultation becomes
// void. The exception is a consultation in which the guarantee is already affirmed: the governments decide whether that
// one continues.
func (s *State) retractBreach(i int, now treaty.Time) (entries [][]byte) {
	p := &s.Parties[i]
	m := p.Current
	if m == nil || m.Firm || len(m.Grounds) == 0 {
		return nil
	}
	m.Grounds = slices.DeleteFunc(m.Grounds, func(g ground) bool {
		if s.stillMet(i, g) {
			return false
		}
		if p.CountsFrom[g.Trigger] == g.Until {
			p.CountsFrom[g.Trigger] = g.From
		}
		return true
	})
	if len(m.Grounds) > 0 {
		return nil
	}
	if !m.affirmed() {
		s.endRound(m, treaty.ConsultationVoid)
	}
	entries = append(entries, s.entry(i, now, treaty.Consultation{Event: treaty.EventUndone}))
	if !m.inRound() {
		entries = append(entries, s.beginNextRound(i, now)...)
	}
	return append(entries, s.updateAffirmed(i, now)...)
}

// Withdrawn records that verdict v, with the given id, withdraws the earlier finding `old`. If that finding is a breach
// by a party that is under consultation, a ledger entry informs the governments, even if that breach did not help to
// open the consultation.
func (s *State) Withdrawn(now treaty.Time, id treaty.Hash, v, old *treaty.Verdict) (entries [][]byte) {
	i := s.net.Accord.Party(old.Party)
	if old.Outcome == treaty.Breach && i >= 0 && s.Parties[i].Current != nil {
		entries = append(entries, s.entry(i, now,
			treaty.Consultation{Event: treaty.EventWithdrawn, Withdrawn: v.Amends}))
	}
	return append(entries, s.Judged(now, id, v)...)
}

// answer applies a government's valid answer to party i's consultation, and returns the resulting entries.
func (s *State) answer(i int, now treaty.Time, nation int, a *treaty.Answer, record treaty.Hash) [][]byte {
	p := &s.Parties[i]
	m := p.Current
	affirms := func() bool { return Count([]treaty.GovernmentStance{s.stance(m, nation, now)}, now).Affirm > 0 }
	old, affirmed := m.Answers[nation], affirms()
	m.Answers[nation] = answer{
		Number: a.Number, Stance: a.Stance, Record: record, Mandate: a.Mandate, Until: a.Until,
		Late: !m.inRound() && !affirmed, // an answer is never late if the government's earlier yes still counts
	}
	if m.affirmed() && affirmed && !affirms() {
		latest := &m.Answers[nation]
		if latest.GraceEnd, latest.GraceMandateEnd = old.GraceEnd, old.GraceMandateEnd; s.Elapsed >= old.GraceEnd {
			latest.GraceEnd, latest.GraceMandateEnd = s.Elapsed+s.net.Accord.Answers.First(), old.Until
		}
	}
	m.Answered = m.Answered.Add(record)
	entries := [][]byte{s.entry(i, now, treaty.Consultation{Event: treaty.EventAnswer, Answer: record})}
	if Count(s.stances(m, now), now).Close < s.net.ToClose() {
		return append(entries, s.updateAffirmed(i, now)...)
	}
	m.State = treaty.ConsultationClosed
	entries = append(entries, s.entry(i, now, treaty.Consultation{Event: treaty.EventClosed}))
	s.close(i, now)
	return entries
}
