package consult

import (
	"slices"
	"time"

	"truceline/treaty"
)

// Rounds of answers under rules 1; the package comment says what they are.

// runs reports whether a round runs: its last deadline has not passed.
func (m *consultation) runs() bool { return m.Passed < 2 }

// affirmed reports whether enough governments have affirmed, and still do.
func (m *consultation) affirmed() bool {
	return m.State == treaty.ConsultationAffirmed || m.State == treaty.ConsultationStandingDown
}

// end ends a round.
func (s *State) end(m *consultation, state treaty.ConsultationState) {
	if !m.affirmed() {
		m.State = state
	}
	if m.runs() {
		m.Passed, m.Ended = 2, s.Ran
	}
}

// advance lets time go on in a party's consultation.
func (s *State) advance(i int, now treaty.Time, step time.Duration, covering func() int) (entries [][]byte) {
	m, w := s.Parties[i].Matter, s.net.Accord.Answers
	if m.Passed == 0 && s.Ran-m.Began >= w.First() {
		m.Passed = 1
		entries = append(entries, s.entry(i, now, treaty.Consultation{Event: treaty.EventFirst}))
	}
	if m.Passed == 1 && s.Ran-m.Began >= w.Full() {
		s.end(m, treaty.ConsultationLapsed)
		entries = append(entries, s.entry(i, now, treaty.Consultation{Event: treaty.EventFull}))
		entries = append(entries, s.next(i, now)...)
	}
	// Hours in which no finding could have been made prove nothing.
	if quiet := s.net.Accord.Quiet(); m.Quiet < quiet && covering() >= int(s.net.Accord.Policy.OneModalityNations) {
		m.Quiet = min(m.Quiet+step, quiet)
	}
	if m.State == treaty.ConsultationAffirmed && m.Quiet == s.net.Accord.Quiet() {
		m.State = treaty.ConsultationStandingDown
		entries = append(entries, s.entry(i, now, treaty.Consultation{Event: treaty.EventQuiet}))
	}
	return append(entries, s.settle(i, now)...)
}

// settle says so when enough governments affirm, or when too few are left.
func (s *State) settle(i int, now treaty.Time) [][]byte {
	m := s.Parties[i].Matter
	if m == nil {
		return nil
	}
	e, enough := treaty.EventAffirmed, Count(s.stances(m, now), now).Affirm >= s.net.ToAffirm()
	switch {
	case enough && m.State == treaty.ConsultationOpen:
		m.State = treaty.ConsultationAffirmed
	case !enough && m.affirmed():
		e, m.State = treaty.EventTooFew, treaty.ConsultationLapsed
		if m.runs() {
			m.State = treaty.ConsultationOpen
		}
	default:
		return nil
	}
	return [][]byte{s.entry(i, now, treaty.Consultation{Event: e})}
}

// begin begins a round of answers. c is why.
func (s *State) begin(i int, now treaty.Time, c treaty.Consultation) []byte {
	p := &s.Parties[i]
	if p.Matter == nil {
		p.Matter = &consultation{State: treaty.ConsultationOpen, Grounds: []ground{}, Answers: make([]answer, s.net.N)}
	}
	m := p.Matter
	soon := s.Ran-m.Ended <= s.net.Accord.Answers.First()
	for k := range m.Answers {
		a := &m.Answers[k]
		affirms := a.Stance == treaty.StanceAffirm
		switch {
		case soon && (affirms || a.Late):
			a.Late = false
		case m.affirmed() && affirms && !a.Late, s.Ran < a.Holds: // the consultation rests on it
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
	m.Began, m.Passed, m.From = s.Ran, 0, s.past(now)
	entry := s.entry(i, now, c)
	if m.Opened.IsZero() {
		m.Opened = treaty.HashOf(entry)
	}
	return entry
}

// triggered begins a round because a trigger is met.
func (s *State) triggered(i, t int, now treaty.Time, g *treaty.Grounds) []byte {
	p := &s.Parties[i]
	p.Since[t] = max(p.Since[t], g.Until)
	for b := range s.against(i, t, g.From, g.Until) {
		b.Late &^= 1 << t
	}
	entry := s.begin(i, now, treaty.Consultation{Event: treaty.EventTrigger, Grounds: g})
	if !p.Matter.Firm {
		p.Matter.Grounds = append(p.Matter.Grounds, ground{uint8(t), g.From, g.Until})
	}
	return entry
}

// next begins the next round after one has ended, if a trigger was met meanwhile or nations ask. Its grounds are all
// breaches from then on.
func (s *State) next(i int, now treaty.Time) (entries [][]byte) {
	for t := range s.net.Accord.Triggers {
		if g := s.metByUncounted(i, t); g != nil {
			entries = append(entries, s.triggered(i, t, now, g))
		}
	}
	if len(entries) > 0 {
		return entries
	}
	return s.asked(i, now)
}

// metByUncounted returns the grounds on which the breaches that no round has counted meet a trigger, or nil.
func (s *State) metByUncounted(i, t int) *treaty.Grounds {
	trigger, since := &s.net.Accord.Triggers[t], s.Parties[i].Since[t]
	bs := slices.DeleteFunc(slices.Collect(s.against(i, t, 0, maxTime+1)),
		func(b *breach) bool { return b.Time < since && b.Late&(1<<t) == 0 })
	first := earliest(trigger, bs)
	if first < 0 {
		return nil
	}
	from, before := quarterOf(bs[first].Time), quarterOf(bs[len(bs)-1].Time)+1
	// Readers find the grounds by their period, so these include the counted breaches between late ones.
	bs = slices.Collect(s.against(i, t, bs[first].Time, startOf(before)))
	c := newTally(from, before)
	for _, b := range bs {
		c.add(b)
	}
	return s.grounds(trigger, c, bs)
}

// asked begins a round if enough nations ask for one and none runs. Before ledger time begins there are no deadlines,
// so it waits.
func (s *State) asked(i int, now treaty.Time) [][]byte {
	p := &s.Parties[i]
	if now == 0 || p.Matter != nil && p.Matter.runs() || !s.enoughAsk(p) {
		return nil
	}
	clear(p.Asked)
	entry := s.begin(i, now, treaty.Consultation{Event: treaty.EventAsked})
	p.Matter.Firm, p.Matter.Grounds = true, []ground{}
	return append([][]byte{entry}, s.settle(i, now)...)
}

// breached takes note of a breach by a party. again says that it takes the place of none by the same party.
func (s *State) breached(i int, now treaty.Time, id treaty.Hash, v *treaty.Verdict, anew bool) (entries [][]byte) {
	b, p := s.insert(i, id, v, min(v.Time, maxTime)), &s.Parties[i]
	m := p.Matter
	if m != nil && anew && (b.Triggers != 0 || len(s.net.Accord.Triggers) == 0) {
		m.Quiet = 0
	}
	if m == nil || !m.runs() { // else next sees it when the round ends
		for t := range s.net.Accord.Triggers {
			if b.Triggers&(1<<t) == 0 || b.Time < p.Since[t] {
				continue
			}
			g := s.met(i, t, quarterOf(b.Time))
			if g == nil && s.inquiryMemory() > 0 { // a late breach may complete the trigger
				g = s.metByUncounted(i, t)
			}
			if g != nil {
				entries = append(entries, s.triggered(i, t, now, g))
			}
		}
	}
	if m != nil && m.State == treaty.ConsultationStandingDown && m.Quiet < s.net.Accord.Quiet() {
		m.State = treaty.ConsultationAffirmed
		entries = append(entries, s.entry(i, now, treaty.Consultation{Event: treaty.EventAgain}))
	}
	return append(entries, s.settle(i, now)...)
}

// retractBreach looks, after a breach of a party was taken back, which triggers are met no more: for those it is as if
// they never had been. Without any left a consultation is void, unless it is affirmed: then the governments decide what
// follows.
func (s *State) retractBreach(i int, now treaty.Time) (entries [][]byte) {
	p := &s.Parties[i]
	m := p.Matter
	if m == nil || m.Firm || len(m.Grounds) == 0 {
		return nil
	}
	m.Grounds = slices.DeleteFunc(m.Grounds, func(g ground) bool {
		if s.stands(i, g, false) {
			return false
		}
		if p.Since[g.Trigger] == g.Until {
			p.Since[g.Trigger] = g.From
		}
		return true
	})
	if len(m.Grounds) > 0 {
		return nil
	}
	if !m.affirmed() {
		s.end(m, treaty.ConsultationVoid)
	}
	entries = append(entries, s.entry(i, now, treaty.Consultation{Event: treaty.EventUndone}))
	if !m.runs() {
		entries = append(entries, s.next(i, now)...)
	}
	return append(entries, s.settle(i, now)...)
}

// Withdrawn takes note that the nations have withdrawn a finding. id and v are the verdict that takes its place. The
// governments that consult about a party are told of every breach by it that is withdrawn, whether the consultation
// rests on it or not.
func (s *State) Withdrawn(now treaty.Time, id treaty.Hash, v, old *treaty.Verdict) (entries [][]byte) {
	i := s.net.Accord.Party(old.Party)
	if old.Outcome == treaty.Breach && i >= 0 && s.Parties[i].Matter != nil {
		entries = append(entries, s.entry(i, now,
			treaty.Consultation{Event: treaty.EventWithdrawn, Withdrawn: v.Amends}))
	}
	return append(entries, s.Judged(now, id, v)...)
}

// answer takes a government's answer that has effect.
func (s *State) answer(i int, now treaty.Time, nation int, a *treaty.Answer, record treaty.Hash) [][]byte {
	p := &s.Parties[i]
	m := p.Matter
	affirms := func() bool { return Count([]treaty.GovernmentStance{s.stance(m, nation, now)}, now).Affirm > 0 }
	old, affirmed := m.Answers[nation], affirms()
	m.Answers[nation] = answer{
		Number: a.Number, Stance: a.Stance, Record: record, Mandate: a.Mandate, Until: a.Until,
		Late: !m.runs() && !affirmed, // who goes on to affirm is never late
	}
	if m.affirmed() && affirmed && !affirms() {
		latest := &m.Answers[nation]
		if latest.Holds, latest.HeldUntil = old.Holds, old.HeldUntil; s.Ran >= old.Holds {
			latest.Holds, latest.HeldUntil = s.Ran+s.net.Accord.Answers.First(), old.Until
		}
	}
	m.Answered = m.Answered.Add(record)
	entries := [][]byte{s.entry(i, now, treaty.Consultation{Event: treaty.EventAnswer, Answer: record})}
	if Count(s.stances(m, now), now).Close < s.net.ToClose() {
		return append(entries, s.settle(i, now)...)
	}
	m.State = treaty.ConsultationClosed
	entries = append(entries, s.entry(i, now, treaty.Consultation{Event: treaty.EventClosed}))
	s.close(p, now)
	return entries
}
