package promise

import (
	"cmp"
	"slices"
	"time"

	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// ballot recounts the consultations about one party, by the rules of docs/governments/rules.md. It takes the beginning
// of a round from the ledger, and checks that the round was allowed and that none is missing. It derives the outcome
// from the governments' signed answers.
type ballot struct {
	*Checker
	l     *ledger
	party treaty.Party
	terms treaty.Answers
	// confirming holds the verdicts that confirm a breach of an earlier accord, which has already counted.
	confirming map[treaty.Hash]bool

	now treaty.Time
	// `elapsed` is the clock for deadlines, which leaves out the time in which the ledger was stalled.
	elapsed    time.Duration
	verdicts   []verdict
	countsFrom map[string]treaty.Time          // by trigger: earlier acts have already led to a round
	asked      map[treaty.Nation]time.Duration // the nations' latest requests
	// mayBegin is set if the current record's effects include one after which a trigger is counted.
	mayBegin bool
	// requestDue is the value of `elapsed` by which the nodes must have requested a first consultation, or 0.
	requestDue time.Duration

	// The remaining fields describe the current consultation. `state` is zero if there is none.
	id                 treaty.Hash
	state, stated      treaty.ConsultationState // by this count, and by the ledger
	inRound, requested bool
	began, ended       time.Duration
	grounds            []*treaty.Grounds
	answers            map[treaty.Nation]answer
}

// answer is a government's latest answer. A retracted yes holds until `grace` has elapsed, if the guarantee is affirmed.
type answer struct {
	treaty.Answer
	late       bool
	grace      time.Duration
	graceUntil treaty.Time // the end of the retracted answer's mandate, or 0
}

func (c *Checker) recount(l *ledger, party treaty.Party, confirming map[treaty.Hash]bool) {
	b := &ballot{
		Checker: c, l: l, party: party, terms: *l.accord.Net.Accord.Answers, confirming: confirming,
		countsFrom: map[string]treaty.Time{}, asked: map[treaty.Nation]time.Duration{},
	}
	for rest := l.entries; len(rest) > 0; {
		derived := slices.IndexFunc(rest[1:], func(e entry) bool { return e.record != nil })
		if derived < 0 {
			derived = len(rest) - 1
		}
		if !b.apply(rest[0], rest[1:1+derived]) {
			return // later differences would only follow from this one
		}
		rest = rest[1+derived:]
	}
}

// apply counts one record and the entries that follow from it. It reports whether the ledger agrees.
func (b *ballot) apply(e entry, derived []entry) bool {
	before, r := b.state, e.record
	b.advance(e.time)
	if r.Request != nil && r.Request.Party == b.party {
		b.asked[r.Nation] = b.elapsed
	}
	counted, news := false, false
	for i, d := range derived {
		switch k := d.consultation; {
		case d.verdict != nil && slices.ContainsFunc(derived[:i], d.decidedWith): // added with the first of them
		case d.verdict != nil:
			for _, other := range derived[i+1:] {
				if d.decidedWith(other) {
					b.verdicts = append(b.verdicts, verdict{ID: other.id, Index: other.index, Verdict: other.verdict})
				}
			}
			b.addVerdict(verdict{ID: d.id, Index: d.index, Verdict: d.verdict})
		case k != nil && k.Party == b.party:
			b.follow(d, r)
			counted, news = counted || k.Event == treaty.EventAnswer, true
		}
	}
	b.updateAffirmed()
	if a, k, ok := b.answerIn(r); ok && !counted && !b.plot.IsHostile(r.Nation) {
		return b.expect(Guarantee, false, b.now, "answer %d of %s about %s is not counted", a.Number, k, b.party)
	}
	if !b.expectNoRoundMissing() {
		return false
	}
	return !news && b.state == before || b.expect(Guarantee, b.state == b.stated, b.now,
		"the consultation about %s is %s, but by its answers and breaches it is %s: %d affirm, and %d must",
		b.party, b.stated, b.state, b.affirming(), b.needed(b.terms.Affirm))
}

// decidedWith reports whether the other entry is a verdict of the same inquiry as e's verdict. Such verdicts take
// effect together, so no round may cite one part of a barrage after another is cleared.
func (e entry) decidedWith(other entry) bool {
	return other.verdict != nil && !e.verdict.Inquiry.IsZero() && e.verdict.Inquiry == other.verdict.Inquiry
}

func (b *ballot) advance(now treaty.Time) {
	if b.now != 0 {
		b.elapsed += min(now.Sub(b.now), b.l.accord.Net.Accord.Policy.SealAhead())
	}
	b.now, b.mayBegin = now, false
	if b.inRound && b.elapsed-b.began >= b.terms.Full() {
		b.endRound(treaty.ConsultationLapsed)
	}
}

func (b *ballot) endRound(state treaty.ConsultationState) {
	if b.state != treaty.ConsultationAffirmed {
		b.state = state
	}
	if b.mayBegin = true; b.inRound {
		b.inRound, b.ended = false, b.elapsed
	}
}

// follow applies an entry of the consultation, which record r has caused.
func (b *ballot) follow(e entry, r *treaty.Record) {
	k := e.consultation
	switch b.stated = k.State; k.State {
	case treaty.ConsultationClosed:
		b.stated = 0
	case treaty.ConsultationStandingDown: // the guarantee is still affirmed
		b.stated = treaty.ConsultationAffirmed
	}
	switch k.Event {
	case treaty.EventTrigger:
		b.expectGrounds(k.Grounds)
		b.beginRound(e.id)
		b.grounds = append(b.grounds, k.Grounds)
		b.countsFrom[k.Grounds.Trigger] = max(b.countsFrom[k.Grounds.Trigger], k.Grounds.Until)
	case treaty.EventAsked:
		b.expect(Guarantee, b.asking() > b.l.f && !b.inRound, b.now,
			"a round about %s begins on the request of %d nations; f is %d", b.party, b.asking(), b.l.f)
		b.beginRound(e.id)
		b.requested = true
		clear(b.asked)
	case treaty.EventTooFew: // mandates can expire with the same record that begins a round
		b.updateAffirmed()
	case treaty.EventAnswer:
		a, nation, ok := b.answerIn(r)
		if b.expect(Guarantee, ok, b.now, "record %s counts, but is no new answer about %s", r.ID.Short(), b.party) {
			b.updateAffirmed()
			b.addAnswer(nation, a)
		}
	}
	b.expectListed(k)
}

// expectListed checks that an entry lists exactly the answers that still hold. A lost answer would otherwise show only
// if the outcome happened to depend on it.
func (b *ballot) expectListed(k *treaty.Consultation) {
	var holding []treaty.GovernmentStance
	for _, nation := range b.l.accord.Nations {
		if a := b.answers[nation]; a.Stance != 0 {
			holding = append(holding, treaty.GovernmentStance{
				Nation: nation, Stance: a.Stance, Mandate: a.Mandate, Until: a.Until, Late: a.late,
			})
		}
	}
	same := slices.EqualFunc(k.Answers, holding, func(listed, held treaty.GovernmentStance) bool {
		listed.Record, listed.Holds = treaty.Hash{}, 0
		return listed == held
	})
	b.expect(Guarantee, same, b.now, "an entry about %s lists the answers %v, and not %v", b.party, k.Answers, holding)
}

func (b *ballot) beginRound(id treaty.Hash) {
	if b.state == 0 {
		b.id, b.answers, b.grounds, b.requested = id, map[treaty.Nation]answer{}, nil, false
	}
	soon, affirmed := b.elapsed-b.ended <= b.terms.First(), b.state == treaty.ConsultationAffirmed
	for k, a := range b.answers {
		switch yes := a.Stance == treaty.StanceAffirm; {
		case soon && (yes || a.late):
			a.late = false
		case affirmed && yes && !a.late, b.elapsed < a.grace:
		default:
			a = answer{Answer: treaty.Answer{Number: a.Number}}
		}
		b.answers[k] = a
	}
	if !affirmed {
		b.state = treaty.ConsultationOpen
	}
	b.inRound, b.began = true, b.elapsed
}

// answerIn returns the answer that a record delivers, if it is a government's newest in the current consultation.
func (b *ballot) answerIn(r *treaty.Record) (a *treaty.Answer, k treaty.Nation, ok bool) {
	if r.Delivery == nil || b.state == 0 {
		return nil, "", false
	}
	a, k, err := treaty.PeekAnswer(r.Delivery.Answer)
	return a, k, err == nil && a.Consultation == b.id && a.Number > b.answers[k].Number
}

func (b *ballot) addAnswer(k treaty.Nation, signed *treaty.Answer) {
	old := b.answers[k]
	a := answer{Answer: *signed, late: !b.inRound && !b.affirms(old)}
	if b.state == treaty.ConsultationAffirmed && b.affirms(old) && !b.affirms(a) {
		if a.grace, a.graceUntil = old.grace, old.graceUntil; b.elapsed >= old.grace {
			a.grace, a.graceUntil = b.elapsed+b.terms.First(), old.Until
		}
	}
	b.answers[k] = a
	closing := 0
	for _, a := range b.answers {
		if a.Stance == treaty.StanceClose {
			closing++
		}
	}
	if closing >= b.needed(b.terms.Close) {
		b.state, b.inRound = 0, false
		clear(b.asked)
		for _, t := range b.l.accord.Net.Accord.Triggers {
			b.countsFrom[t.ID] = b.now
		}
	}
}

func (b *ballot) needed(stated uint32) int { return cmp.Or(int(stated), b.l.q) }

func (b *ballot) affirms(a answer) bool {
	valid := func(until treaty.Time) bool { return until == 0 || until > b.now }
	mandated := a.Mandate == treaty.MandateNotNeeded || a.Mandate == treaty.MandateGiven
	return a.Stance == treaty.StanceAffirm && !a.late && mandated && valid(a.Until) ||
		b.elapsed < a.grace && valid(a.graceUntil)
}

func (b *ballot) affirming() (n int) {
	for _, a := range b.answers {
		if b.affirms(a) {
			n++
		}
	}
	return n
}

func (b *ballot) updateAffirmed() {
	switch enough := b.affirming() >= b.needed(b.terms.Affirm); {
	case enough && b.state == treaty.ConsultationOpen:
		b.state = treaty.ConsultationAffirmed
	case !enough && b.state == treaty.ConsultationAffirmed && b.inRound:
		b.state = treaty.ConsultationOpen
	case !enough && b.state == treaty.ConsultationAffirmed:
		b.state = treaty.ConsultationLapsed
	}
}

// asking returns the number of nations with a recent request.
func (b *ballot) asking() (n int) {
	for _, at := range b.asked {
		if b.elapsed-at < b.terms.First() {
			n++
		}
	}
	return n
}

func (b *ballot) trigger(id string) treaty.Trigger {
	triggers := b.l.accord.Net.Accord.Triggers
	return triggers[slices.IndexFunc(triggers, func(t treaty.Trigger) bool { return t.ID == id })]
}

// addVerdict makes the consultation void if the verdict leaves none of its triggers met.
func (b *ballot) addVerdict(v verdict) {
	b.verdicts = append(b.verdicts, v)
	restores := slices.ContainsFunc(b.verdicts, func(old verdict) bool { return old.ID == v.Amends && b.l.setsAside(old) })
	b.mayBegin = b.mayBegin || v.Outcome == treaty.Breach && v.Party == b.party && (v.Amends.IsZero() || restores)
	if b.state == 0 || b.requested || len(b.grounds) == 0 {
		return
	}
	b.grounds = slices.DeleteFunc(b.grounds, func(g *treaty.Grounds) bool {
		t := b.trigger(g.Trigger)
		met := b.l.meets(t, b.breaches(t, b.verdicts, g.From, g.Until))
		if !met && b.countsFrom[t.ID] == g.Until {
			b.countsFrom[t.ID] = g.From
		}
		return !met
	})
	if len(b.grounds) > 0 {
		return
	}
	if b.mayBegin = true; b.state != treaty.ConsultationAffirmed { // otherwise the governments decide
		b.endRound(treaty.ConsultationVoid)
	}
}

// expectGrounds checks that the breaches that a round cites stand, meet its trigger, and have not counted before.
func (b *ballot) expectGrounds(g *treaty.Grounds) {
	t := b.trigger(g.Trigger)
	breaches := b.breaches(t, b.verdicts, g.From, g.Until)
	// An inquiry can prove an act of a period that has already counted.
	fresh := slices.DeleteFunc(slices.Clone(breaches), func(v verdict) bool {
		return v.countsAt() < b.countsFrom[t.ID] && v.Basis != treaty.BasisInquiry
	})
	cited, least := int(g.Count), len(b.uncounted(t, breaches))
	b.expect(Guarantee, b.l.meets(t, fresh) && cited >= least && cited <= len(breaches), b.now,
		"a round about %s cites %d breaches from %s to %s for the trigger %+v; the uncounted ones are %v",
		b.party, g.Count, plot.Clock(g.From), plot.Clock(g.Until), t, fresh)
}

// uncounted returns the breaches among the verdicts that have not yet counted for a trigger, under any accord.
func (b *ballot) uncounted(t treaty.Trigger, verdicts []verdict) []verdict {
	return b.breaches(t, verdicts, b.countsFrom[t.ID], never)
}

// breaches returns those of the verdicts that count for a trigger in a period, under this accord.
func (b *ballot) breaches(t treaty.Trigger, verdicts []verdict, from, until treaty.Time) []verdict {
	return slices.DeleteFunc(counting(t, b.party, verdicts, from, until),
		func(v verdict) bool { return b.confirming[v.ID] })
}

// expectNoRoundMissing checks that a round is in progress if a trigger is met, or f+1 nations have asked for one.
// If the trigger needs the stretch of an act before the founding, the tally cannot count it, and the nodes must ask.
func (b *ballot) expectNoRoundMissing() bool {
	overdue := b.id.IsZero() && b.requestDue != 0 && b.elapsed > b.requestDue
	if overdue {
		b.requestDue = 0
	}
	if b.inRound || !b.mayBegin && !overdue && b.asking() <= b.l.f {
		return true
	}
	var causes []string
	if b.asking() > b.l.f {
		causes = append(causes, "the requests")
	}
	for _, t := range b.l.accord.Net.Accord.Triggers {
		breaches := b.uncounted(t, b.verdicts)
		switch across := b.l.meetsAcross(t, breaches); {
		case b.l.meets(t, breaches), across && overdue:
			causes = append(causes, t.ID)
		case across:
			b.requestDue = cmp.Or(b.requestDue, b.elapsed+requestWithin)
		}
	}
	return b.expect(Guarantee, len(causes) == 0, b.now, "no round about %s begins, despite %q", b.party, causes)
}
