package consult_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"truceline/consensus/tally/consult"
	"truceline/internal/fullset"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// happened is an event that affects which governments affirm in a consultation.
type happened struct {
	ran      time.Duration // ledger time without stalls
	now      treaty.Time
	begins   bool // the event starts a round; otherwise it ends one, or is an answer
	nation   treaty.Nation
	a        *treaty.Answer
	affirmed bool // the consultation was affirmed before this event
}

// affirms is the slow reference for the count. It replays the whole log to decide whether one nation's affirmation
// counts.
func affirms(log []happened, nation treaty.Nation, first, ran time.Duration, now treaty.Time) bool {
	var latest *treaty.Answer
	var late, running bool
	var ended, holds time.Duration
	var heldUntil treaty.Time
	may := func(a *treaty.Answer, now treaty.Time) bool {
		return a != nil && a.Stance == treaty.StanceAffirm &&
			(a.Mandate == treaty.MandateNotNeeded ||
				a.Mandate == treaty.MandateGiven && (a.Until == 0 || now < a.Until))
	}
	counts := func(ran time.Duration, now treaty.Time) bool {
		return !late && may(latest, now) || ran < holds && (heldUntil == 0 || now < heldUntil)
	}
	for _, h := range log {
		switch {
		case h.begins:
			soon, affirm := h.ran-ended <= first, latest != nil && latest.Stance == treaty.StanceAffirm
			if soon && (affirm || late) {
				late = false
			} else if !(h.affirmed && affirm && !late) && h.ran >= holds {
				latest, late = nil, false
			}
			running = true
		case h.a == nil:
			running, ended = false, h.ran
		case h.nation == nation:
			before, old := counts(h.ran, h.now), latest
			latest, late = h.a, !running && !before
			if !before || !h.affirmed || !late && may(latest, h.now) {
				holds = 0
			} else if h.ran >= holds {
				holds, heldUntil = h.ran+first, old.Until
			}
		}
	}
	return counts(ran, now)
}

// player generates random events, and checks every entry against the reference and the package's guarantees.
type player struct {
	*testing.T
	*history
	ran   time.Duration
	first time.Duration
	log   []happened
	last  *treaty.Consultation
	ended time.Duration // when the current round must end
	made  map[treaty.ConsultationEvent]int
}

func (p *player) take(entries [][]byte) {
	p.Helper()
	for _, e := range entries {
		c, err := p.Net.ParseConsultation(e)
		if err != nil {
			p.Fatal(err)
		}
		if p.latest = c.Name(treaty.HashOf(e)); c.Opened.IsZero() {
			p.last, p.log = &treaty.Consultation{}, nil
		}
		affirmed := p.last.State == treaty.ConsultationAffirmed || p.last.State == treaty.ConsultationStandingDown
		begins := c.Event == treaty.EventTrigger || c.Event == treaty.EventAsked
		switch {
		case begins:
			if p.last.Full != 0 && p.last.Event != treaty.EventTrigger {
				p.Fatalf("a round begins while another runs: %s", c.Summary)
			}
			p.ended = p.ran + p.Net.Accord.Answers.Full()
			p.log = append(p.log, happened{ran: p.ran, now: p.now, begins: true, affirmed: affirmed})
		case c.Event == treaty.EventFull && p.ran < p.ended, c.Event == treaty.EventAffirmed && c.Full == 0:
			p.Fatalf("%s %s before the time, or after it", c.Event, c.State)
		case c.Full == 0 && p.last.Full != 0:
			p.log = append(p.log, happened{ran: p.ran, now: p.now})
		}
		if c.Event == treaty.EventAnswer {
			if c.Answered != p.last.Answered.Add(c.Answer) {
				p.Fatalf("answer %d does not go on from %d", c.Answered.Count, p.last.Answered.Count)
			}
		} else if c.Answered != p.last.Answered {
			p.Fatalf("%s has %d answers, before it there were %d", c.Event, c.Answered.Count, p.last.Answered.Count)
		}
		want := 0
		for _, k := range p.Net.Nations() {
			if affirms(p.log, k, p.first, p.ran, p.now) {
				want++
			}
		}
		if got := consult.Count(c.Answers, c.LedgerTime).Affirm; got != want {
			p.Fatalf("%s: %d affirm, slowly counted %d: %s\n%+v", c.Event, got, want, c.Summary, c.Answers)
		}
		if len(c.Answers)+len(c.Silent) != p.Net.N {
			p.Fatalf("%d answers and %d silent", len(c.Answers), len(c.Silent))
		}
		p.made[c.Event]++
		p.last = c
	}
	if c := p.last; len(entries) > 0 && c.Event != treaty.EventClosed {
		affirmed := c.State == treaty.ConsultationAffirmed || c.State == treaty.ConsultationStandingDown
		if enough := consult.Count(c.Answers, c.LedgerTime).Affirm >= p.Net.ToAffirm(); affirmed && !enough ||
			enough && c.State == treaty.ConsultationOpen {
			p.Fatalf("it ends %s: %s", c.State, c.Summary)
		}
	}
}

func (p *player) step(rng *rand.Rand, k int) {
	p.Helper()
	switch what := rng.IntN(20); {
	case what < 9:
		d := time.Duration(1+rng.IntN(120)) * time.Minute / time.Duration(1+rng.IntN(60))
		if rng.IntN(3) == 0 { // let hours pass in small steps
			for range rng.IntN(400) {
				p.ran += 2 * time.Minute
				p.take(p.advance(2 * time.Minute))
			}
		}
		p.ran += min(d, p.Net.Accord.Policy.SealAhead())
		p.take(p.advance(d))
	case what < 11:
		name := fmt.Sprintf("v%d", k)
		line := fmt.Sprintf("breach %s B 1.2 west", name)
		switch rng.IntN(4) {
		case 0:
			line = fmt.Sprintf("nobreach %s amends v%d", name, rng.IntN(k+1))
		case 1:
			line = fmt.Sprintf("withdrawn %s B amends v%d", name, rng.IntN(k+1))
		}
		p.take(p.judge(strings.Fields(line)))
	case what == 11:
		p.take(p.state.Ask(p.now, rng.IntN(4), "B"))
	case !p.latest.IsZero():
		a := &treaty.Answer{
			Consultation: p.latest, Number: uint64(k + 1), Stance: treaty.Stance(1 + rng.IntN(4)),
			Mandate: treaty.Mandate(1 + rng.IntN(5)),
		}
		if rng.IntN(3) > 0 {
			a.Stance = treaty.StanceAffirm
		}
		if rng.IntN(2) == 0 {
			a.Mandate = treaty.MandateGiven
		}
		if a.Mandate == treaty.MandateGiven && rng.IntN(2) == 0 {
			a.Until = p.now.Add(time.Duration(rng.IntN(100)) * time.Hour)
		}
		nation := rng.IntN(4)
		entries, rejected := p.state.Answer(p.now, nation, a, treaty.HashOf(fmt.Append(nil, k)), false)
		if rejected == "" {
			affirmed := p.last.State == treaty.ConsultationAffirmed || p.last.State == treaty.ConsultationStandingDown
			p.log = append(p.log, happened{
				ran: p.ran, now: p.now, nation: p.Net.Nations()[nation], a: a,
				affirmed: affirmed,
			})
		}
		p.take(entries)
	}
}

// Would catch a count that depends on anything but the governments' answers and their times, a deadline that is not
// enforced, a lost answer, and a state that contradicts the count.
func TestRoundsAsSlowlyCounted(t *testing.T) {
	fullset.InCI(t)
	made := map[treaty.ConsultationEvent]int{}
	for seed := range uint64(300) {
		t.Run(fmt.Sprintf("seed %d", seed), func(t *testing.T) {
			h := newHistory(4, func(a *treaty.Accord) {
				treatytest.ConsultingNewest(a)
				a.QuietNs = int64(10 * time.Hour)
			})
			p := &player{
				T: t, history: h, first: h.Net.Accord.Answers.First(), last: &treaty.Consultation{},
				made: made,
			}
			rng := rand.New(rand.NewPCG(seed, 35))
			for k := range 150 {
				p.step(rng, k)
				h.after(t)
			}
		})
	}
	for e := treaty.EventTrigger; e.Valid(); e++ {
		if made[e] < 10 {
			t.Errorf("only %d entries %s", made[e], e)
		}
	}
}
