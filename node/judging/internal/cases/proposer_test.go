package cases

import (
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
