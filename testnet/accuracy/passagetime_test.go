package accuracy

import (
	"testing"
	"time"

	"truceline/attribution"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// A's missile crosses the line just as an exercise begins or ends. Would catch a judge that lets any notice excuse it,
// and one that accuses although the notice may cover it.
func TestMissileAtTheEdgeOfANotice(t *testing.T) {
	t.Parallel()
	const sec, hour = time.Second, time.Hour
	s := newAirScene(3, 20, 2*time.Minute)
	s.add(scenario.FlyerMissile, "A", 10*sec, 240, straight(8, 9000, 9000, 300)...)
	n, err := nightOf(s.Scenario, 4)
	if err != nil {
		t.Fatal(err)
	}
	judge := judgeWithExercises(t, n.net.Accord)
	events := judge.Associate(n.ev)
	if len(events) != 1 {
		t.Fatalf("%d events, want only the passage", len(events))
	}
	at := events[0].Time
	for _, c := range []struct {
		party       treaty.Party
		from, until time.Duration // after the passage
		want        treaty.Finding
	}{
		{"B", -hour, 2 * sec, treaty.Breach},
		{"B", -2 * sec, hour, treaty.Breach},
		{"A", -hour, -10 * sec, treaty.Breach},
		{"A", -hour, -2 * sec, treaty.Inconclusive},
		{"A", -hour, 2 * sec, treaty.Inconclusive},
		{"A", 2 * sec, hour, treaty.Inconclusive},
		{"A", -hour, hour, treaty.NoBreach},
	} {
		notice := treaty.Notice{
			Kind: treaty.ExceptExercise, Party: c.party, From: at.Add(c.from), Until: at.Add(c.until),
		}
		facts := &treaty.LedgerFacts{Through: at.Add(hour)}
		for _, k := range n.net.Nations() {
			facts.Filings = append(facts.Filings, treaty.Filing{Nation: k, At: at.Add(-2 * hour), Notice: notice})
		}
		if a := judge.AssessWith(n.ev, events[0], facts); a.Finding != c.want {
			t.Errorf("%s trains from %s to %s: %s %v, want %s", c.party, c.from, c.until, a.Finding, a.Reasons, c.want)
		}
	}
}

// judgeWithExercises makes announced exercises the only exception of every clause, and returns the accord's judge.
func judgeWithExercises(t *testing.T, a *treaty.Accord) *attribution.Judge {
	t.Helper()
	for i := range a.Clauses {
		a.Clauses[i].Exceptions = []treaty.Exception{{Kind: treaty.ExceptExercise, AheadNs: int64(time.Minute)}}
	}
	net, err := treaty.NewNetwork(a)
	if err != nil {
		t.Fatal(err)
	}
	judge, err := attribution.New(attribution.Config{Net: net})
	if err != nil {
		t.Fatal(err)
	}
	return judge
}
