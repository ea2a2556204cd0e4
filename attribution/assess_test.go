package attribution

import (
	"math"
	"testing"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/worldtest"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// of converts a simulated scene's evidence to this package's public type.
func of(ev []event.Evidence) (out []Evidence) {
	for _, e := range ev {
		out = append(out, Evidence(e))
	}
	return withDistantNations(out, leastRoster)
}

func newJudge(t testing.TB, n int, change func(*treaty.Accord)) *Judge {
	t.Helper()
	return judgeOfExactly(t, max(n, leastRoster), change)
}

// judgeOfExactly ignores TRUCELINE_ROSTER: it is for tests of notices, which f+1 members must file.
func judgeOfExactly(t testing.TB, n int, change func(*treaty.Accord)) *Judge {
	t.Helper()
	j, err := New(Config{Net: treatytest.NewWith(n, change).Net})
	if err != nil {
		t.Fatal(err)
	}
	return j
}

func check(t testing.TB, a treaty.Assessment) {
	t.Helper()
	if err := a.Check(); err != nil {
		t.Fatalf("assessment does not hold to its own rules: %v\n%+v", err, a)
	}
}

// TestOneHowitzer checks the simplest case: a howitzer 3 km north of the line, heard well by six nations, is party A's
// breach of the heavy-weapons clause.
func TestOneHowitzer(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 6, nil)
	w := worldtest.New(1, 6, 18, 16_000, 6_000)
	w.Weather(15_000)
	w.Shoot(1000, 3000, 100, worldtest.Howitzer, nil)
	w.Clutter(20, 200)
	es := j.Associate(of(w.Evidence))
	if len(es) != 1 {
		t.Fatalf("found %d events, want 1: %+v", len(es), es)
	}
	v := w.Frame.Local(es[0].Position)
	if d := math.Hypot(v[0]-1000, v[1]-3000); d > 300 {
		t.Fatalf("located %.0f m off: %v", d, v)
	}
	a := j.Assess(of(w.Evidence), es[0])
	check(t, a)
	if a.Finding != treaty.Breach || a.Party != "A" || a.Clause != "1.2" || a.Resilience == 0 {
		t.Fatalf("assessed %+v", a)
	}
	if m := j.Match(es[0], a.Cites); m != 1 {
		t.Fatalf("an event matches its own cites by %.2f", m)
	}
	t.Logf("%+v", a)
}

// A gun fires five seconds before an accord with a new line replaces another. Both accords judge the shot, and it is a
// breach only if both forbid it. Would catch a shot that is excused because the new accord has no line in force yet.
func TestRightBeforeTheAccord(t *testing.T) {
	t.Parallel()
	w := worldtest.New(1, 6, 18, 16_000, 6_000)
	w.Weather(15_000)
	w.Shoot(1000, 3000, 100, worldtest.Howitzer, nil)
	j := newJudge(t, 6, func(a *treaty.Accord) {
		a.Follows, a.Epoch, a.Founded = treaty.Hash{1}, 2, w.Start.Add(105*time.Second)
		a.Lines[0].From = a.Founded
		for i := range a.Clauses {
			a.Clauses[i].From = a.Founded
		}
	})
	a := j.Assess(of(w.Evidence), j.Associate(of(w.Evidence))[0])
	if check(t, a); a.Finding != treaty.Breach || a.Party != "A" {
		t.Errorf("assessed %+v", a)
	}
}
