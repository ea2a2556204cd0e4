package consult

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"truceline/treaty"
)

// The rules of ledgers whose accord names none. A deadline does not bind: a consultation that has lapsed is affirmed
// whenever enough governments affirm, whatever their parliaments say. Nothing here may change, for every node derives
// the same bytes.

// advance0 lets time go on in a party's consultation.
func (s *State) advance0(i int, now treaty.Time, step time.Duration, covering func() int) (entries [][]byte) {
	m, w := s.Parties[i].Matter, s.net.Accord.Answers
	if m.Passed == 0 && s.Ran-m.Began >= w.First() {
		m.Passed = 1
		entries = append(entries, s.tell0(i, now, treaty.EventFirst, nil))
	}
	if m.Passed == 1 && s.Ran-m.Began >= w.Full() {
		m.Passed = 2
		if m.State == treaty.ConsultationOpen {
			m.State = treaty.ConsultationLapsed
		}
		entries = append(entries, s.tell0(i, now, treaty.EventFull, nil))
	}
	// Hours in which no finding could have been made prove nothing.
	if m.State == treaty.ConsultationAffirmed && covering() >= int(s.net.Accord.Policy.OneModalityNations) {
		if m.Quiet += step; m.Quiet >= s.net.Accord.Quiet() {
			m.State = treaty.ConsultationStandingDown
			entries = append(entries, s.tell0(i, now, treaty.EventQuiet, nil))
		}
	}
	return entries
}

// begin0 begins a round of answers. known is the trigger's place, or the number of triggers for a request.
func (s *State) begin0(i, known int, now treaty.Time, e treaty.ConsultationEvent, g *treaty.Grounds) []byte {
	p := &s.Parties[i]
	if p.Matter == nil {
		p.Matter = &consultation{State: treaty.ConsultationOpen, Grounds: []ground{}, Answers: make([]answer, s.net.N)}
	}
	m := p.Matter
	switch m.State {
	case treaty.ConsultationLapsed, treaty.ConsultationVoid:
		m.State = treaty.ConsultationOpen
	case treaty.ConsultationStandingDown:
		m.State = treaty.ConsultationAffirmed
	}
	m.Round++
	m.Began, m.Passed, m.Quiet = s.Ran, 0, 0
	p.Began[known] = s.Ran + 1
	entry := s.tell0(i, now, e, g)
	if m.Opened.IsZero() {
		m.Opened = treaty.HashOf(entry)
	}
	return entry
}

// running reports whether a round that the same trigger, or a request, began is younger than the first deadline. It does
// not begin another then: there is still time to answer, and who breaks the accord every hour would otherwise put off
// every deadline for ever.
func (s *State) running(p *party, known int) bool {
	return p.Began[known] > 0 && s.Ran-(p.Began[known]-1) < s.net.Accord.Answers.First()
}

// ask0 begins a round if enough nations ask for one.
func (s *State) ask0(i int, now treaty.Time) (entries [][]byte) {
	p, known := &s.Parties[i], len(s.net.Accord.Triggers)
	if !s.enoughAsk(p) || s.running(p, known) {
		return nil
	}
	clear(p.Asked)
	entry := s.begin0(i, known, now, treaty.EventAsked, nil)
	p.Matter.Firm, p.Matter.Grounds = true, []ground{}
	return [][]byte{entry}
}

func (s *State) answer0(i int, now treaty.Time, nation int, a *treaty.Answer, record treaty.Hash) (entries [][]byte) {
	p := &s.Parties[i]
	m := p.Matter
	m.Answers[nation] = answer{Number: a.Number, Stance: a.Stance, Record: record, At: s.Ran}
	switch {
	case m.count(treaty.StanceClose) >= s.net.ToClose():
		m.State = treaty.ConsultationClosed
		entries = append(entries, s.tell0(i, now, treaty.EventClosed, nil))
		s.close(p, now)
	case m.count(treaty.StanceAffirm) >= s.net.ToAffirm() && m.State != treaty.ConsultationAffirmed &&
		m.State != treaty.ConsultationStandingDown:
		m.State, m.Quiet, m.Firm, m.Grounds = treaty.ConsultationAffirmed, 0, true, []ground{}
		entries = append(entries, s.tell0(i, now, treaty.EventAffirmed, nil))
	}
	return entries
}

// breached0 takes note of a breach by a party. again says that it takes the place of none by the same party.
func (s *State) breached0(i int, now treaty.Time, id treaty.Hash, v *treaty.Verdict, anew bool) (entries [][]byte) {
	entries = s.add0(i, now, id, v)
	if m := s.Parties[i].Matter; m != nil && len(entries) == 0 && anew && (s.counts(v.Clause) != 0 || len(s.net.Accord.Triggers) == 0) {
		m.Quiet = 0
		if m.State == treaty.ConsultationStandingDown {
			m.State = treaty.ConsultationAffirmed
			entries = append(entries, s.tell0(i, now, treaty.EventAgain, nil))
		}
	}
	return entries
}

// add0 counts a breach, and begins a round for every trigger that it meets.
func (s *State) add0(i int, now treaty.Time, id treaty.Hash, v *treaty.Verdict) (entries [][]byte) {
	b := s.insert(i, id, v, min(v.Time, maxTime))
	for t := range s.net.Accord.Triggers {
		p := &s.Parties[i]
		if b.Triggers&(1<<t) == 0 || b.Time < p.Since[t] || s.running(p, t) {
			continue
		}
		g := s.met(i, t, quarterOf(b.Time))
		if g == nil {
			continue
		}
		p.Since[t] = g.Until
		entries = append(entries, s.begin0(i, t, now, treaty.EventTrigger, g))
		if !p.Matter.Firm {
			p.Matter.Grounds = append(p.Matter.Grounds, ground{uint8(t), g.From, g.Until})
		}
	}
	return entries
}

// retractBreach0 looks, after a breach of a party was taken back, which triggers are met no more: for those it is as if
// they never had been.
func (s *State) retractBreach0(i int, now treaty.Time) (entries [][]byte) {
	p := &s.Parties[i]
	m := p.Matter
	if m == nil || m.Firm || m.State == treaty.ConsultationVoid {
		return nil
	}
	m.Grounds = slices.DeleteFunc(m.Grounds, func(g ground) bool {
		if s.stands(i, g, false) {
			return false
		}
		if p.Since[g.Trigger] == g.Until {
			p.Since[g.Trigger], p.Began[g.Trigger] = g.From, 0
		}
		return true
	})
	if len(m.Grounds) > 0 {
		return nil
	}
	m.State, m.Passed = treaty.ConsultationVoid, 2
	return [][]byte{s.tell0(i, now, treaty.EventUndone, nil)}
}

// tell0 makes the ledger entry about a party's consultation.
func (s *State) tell0(i int, now treaty.Time, e treaty.ConsultationEvent, g *treaty.Grounds) []byte {
	m := s.Parties[i].Matter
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
		if a.Number == 0 || a.At < m.Began && a.Stance != treaty.StanceAffirm {
			c.Silent = append(c.Silent, n)
		}
	}
	if m.State != treaty.ConsultationClosed {
		w := s.net.Accord.Answers
		if m.Passed == 0 {
			c.First = now.Add(w.First() - (s.Ran - m.Began))
		}
		if m.Passed <= 1 {
			c.Full = now.Add(w.Full() - (s.Ran - m.Began))
		}
	}
	if c.Summary = s.summary0(c, m); c.Exercise {
		c.Summary = "EXERCISE. " + c.Summary
	}
	return s.net.ConsultationEntry(c)
}

// summary0 is one sentence. It is in the ledger's bytes: a change of a word is a change of the rules.
func (s *State) summary0(c *treaty.Consultation, m *consultation) string {
	name := s.partyName(c.Party)
	silent := count(len(c.Silent), "government")
	switch c.Event {
	case treaty.EventTrigger:
		g := c.Grounds
		where := ""
		if len(g.Stretches) > 0 {
			where = ", in " + strings.Join(g.Stretches, ", ")
		}
		return fmt.Sprintf("Breaches by %s in %s%s meet trigger %s: the governments are asked whether the guarantee applies.",
			name, count(int(g.Quarters), "quarter-hour"), where, g.Trigger)
	case treaty.EventAsked:
		return fmt.Sprintf("%s ask for a consultation about %s: the governments are asked whether the guarantee applies.", count(s.net.F+1, "nation"), name)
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
		return fmt.Sprintf("It has been quiet for %s: the consultation about %s stands down until the governments close it.", treaty.SpanWords(s.net.Accord.Quiet()), name)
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
