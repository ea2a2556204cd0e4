package cases

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"truceline/treaty"
)

// play runs a history, and returns its world.
func play(t *testing.T, history string) (w *world) {
	for line := range strings.Lines(strings.TrimSpace(history)) {
		if c := parse(line); c.verb == "network" {
			w = network(t, c)
		} else {
			w.do(c)
		}
		w.settle()
	}
	return w
}

// Would catch a proposer's false date that keeps late evidence from its event, or that moves a verdict.
func TestProposerDatesNothing(t *testing.T) {
	w := play(t, `
		network stagger=1h
		event E b0-2,c0-2 finds=inconclusive
		incident X d b0-2,c0-2 at=-30m
		attest X b,c inconclusive
		lose E
		incident Y d b0-2,c0-2 amends=X at=-50m`)
	if got := w.machine.ConfirmedTimes(); !slices.Equal(got, []treaty.Time{start}) {
		t.Errorf("the confirmed times are %v, and the event's is %s", got, start)
	}
	amended, _, _ := w.tally.Verdict(w.incident("X").ID)
	answer := w.outbox[len(w.outbox)-1].Attestation
	if answer.Incident != w.incident("Y").ID || answer.Assessment.Time != w.verdicts[amended].Time {
		t.Errorf("the answer is %+v", answer)
	}
}

// follow has the nations b and c repeat the attestations of a from the given position of its outbox, until a is at rest.
func (w *world) follow(from int) (next int) {
	for next = from; next < len(w.outbox); next++ {
		if a := w.outbox[next].Attestation; a != nil {
			w.say(w.nations("b")[0], 0, a)
			w.say(w.nations("c")[0], 0, a)
			w.settle()
		}
	}
	return next
}

// Nation d proposes a shot first, with generated junk, while the evidence gives another result than it finally does.
// A quorum may withdraw that result. Would catch a final BREACH that is lost or doubled, and a withdrawn one that returns.
func TestGeneratedJunk(t *testing.T) {
	for seed := range uint64(200) {
		rng := rand.New(rand.NewPCG(seed, 1))
		pick := func(from ...string) string { return from[rng.IntN(len(from))] }
		w, followed := play(t, "network rules=6"), 0
		do := func(lines ...string) {
			for _, line := range lines {
				w.printf("> %s", line)
				w.do(parse(line))
			}
			w.settle()
			followed = w.follow(followed)
		}
		junk := func() string {
			return pick("d0", "b0", "b0-2,c0-2", "b0-2,c0-2,d0-1", "d0-1", "c0-1,d0") + pick("", ",d50", ",d50-53", ",d50-99", ",d2-19")
		}
		own, first := pick("d0-1", "d0-19"), pick("finds=inconclusive", "finds=no_breach", "party=A", "party=B")
		do("event shot a0,b0-2,c0-2,"+own+" "+first, "incident X d "+junk()+pick("", " at=-40m"), "incident Y d "+junk())
		withdrawn := ""
		for _, v := range w.tally.Kept() {
			if v.Outcome != treaty.Inconclusive && !v.Open() && rng.IntN(2) == 0 {
				withdrawn = first
				do("withdraw "+w.names[v.ID]+" b,c,d", "certify")
			}
		}
		if rng.IntN(2) == 0 {
			do("incident Z d " + junk() + " amends=" + pick("X", "Y"))
		}
		do("searched 125s", pick("search", "restart"))
		honest := "a0-9,b0-9,c0-9"
		kept := pick("", ","+own)
		if own == "d0-19" && strings.HasPrefix(first, "party") {
			kept = "," + own // an event that loses most of its detections is another event (docs/governments/trust.md)
		}
		do("event shot " + honest + kept + pick("", " cites="+honest) + pick("", " north=3000"))
		do("ledger 130s", "searched 200s", "search") // an incident that lost its votes ends at its deadline

		var accused, want string
		for _, v := range w.tally.Kept() {
			if v.Outcome == treaty.Breach && v.Verdict == v.Current {
				accused += string(w.verdicts[v.Verdict].Party)
			}
		}
		if withdrawn != "party=B" {
			want = "B"
		}
		if accused != want {
			t.Errorf("seed %d: the standing breaches accuse %q, want %q:\n%s", seed, accused, want, w.out.String())
		}
	}
}
