package tally

import (
	"testing"
	"time"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch kept breaches that grow without bound, a party's fire that evicts the other party's breaches, and a
// defender who is accused again because the true incursion expired before a staged one was cleared.
func TestKeptBreachesAreForgotten(t *testing.T) {
	s, at := New(treatytest.NewWith(4, treatytest.ConsultingNewest).Net), treatytest.Founded.Add(time.Hour)
	keep := func(party treaty.Party, setAside bool) {
		v := &treaty.Verdict{
			Outcome: treaty.Breach, Party: party, Clause: "1", Class: treaty.ClassMortar, Time: at,
			Confidence: treaty.ConfidenceHigh,
		}
		s.keepBreach(v, keptBreach{Current: treaty.Hash{1}, SetAside: setAside})
	}
	keep("A", true)
	for range MaxKeptBreaches + 1 {
		keep("B", false)
	}
	decoded, err := Decode(s.net, s.Encode())
	if err != nil {
		t.Fatal(err)
	}
	if s = decoded; len(s.kept) != 1+MaxKeptBreaches || s.kept[0].party != "A" {
		t.Fatalf("%d breaches are kept, the first by %s", len(s.kept), s.kept[0].party)
	}

	column := treaty.Incursion{CameFrom: "B", Vehicles: 12, Major: true, CountedAt: at}
	s.contests = treaty.Contests{s.net.Accord.ContestOf(column, at, treaty.Position{})}
	expired := at.Add(2*treaty.ContestLife + time.Hour)
	s.advanceContests(expired-1, expired)
	if s.pruneKept(expired); len(s.kept) != MaxKeptBreaches || s.kept[0].party != "B" {
		t.Errorf("%d breaches outlast the incursion", len(s.kept))
	}
	if s.pruneKept(at.Add(keptFor + 1)); len(s.kept) > 0 {
		t.Errorf("%d breaches are kept for ever", len(s.kept))
	}
}
