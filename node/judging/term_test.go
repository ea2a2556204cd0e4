package judging

import (
	"testing"
	"time"

	"truceline/attribution"
	"truceline/consensus/tally"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch an act that nobody judges when a successor takes over, and one that both accords do though it is long
// before or after.
func TestTerm(t *testing.T) {
	first := treatytest.New(4)
	next := treatytest.Next(first, 4, nil)
	change := next.Net.Accord.Founded
	old, successor := tally.New(first.Net), tally.New(next.Net)
	earlier, later := &Config{Net: first.Net}, &Config{Net: next.Net}
	if got := earlier.term(old); got != (accordPeriod{}) {
		t.Errorf("an accord that follows none and is followed by none has a term: %v", got)
	}
	for i, k := range first.Net.Nations()[:first.Net.Q] {
		r, err := first.Signers[k].SignRecord(1, change.Add(-48*time.Hour),
			&treaty.Support{Accord: next.Net.Digest, From: change})
		if err != nil {
			t.Fatal(err)
		}
		if res := old.Apply(r); (len(res.Derived) > 0) != (i == first.Net.Q-1) {
			t.Fatalf("support %d derives %d entries", i, len(res.Derived))
		}
	}
	for _, c := range []struct {
		after         time.Duration
		before, since bool
	}{
		{-time.Hour, true, false},
		{-11 * time.Second, true, false},
		{-9 * time.Second, true, true},
		{9 * time.Second, true, true},
		{11 * time.Second, false, true},
	} {
		at := change.Add(c.after)
		if before, since := earlier.term(old).judges(at), later.term(successor).judges(at); before != c.before || since != c.since {
			t.Errorf("an act %s after the change: the old accord judges it: %v, the new one: %v", c.after, before,
				since)
		}
	}
}

// The search dates a shot half a minute before the change, and the assessment, which locates it anew, later. Would
// catch an accord that accuses for an act of its successor's time, or near the change without asking its successor.
func TestAssessmentDatesActAnew(t *testing.T) {
	for _, c := range []struct {
		name     string
		dated    time.Duration // after the change
		proposed bool
		finding  treaty.Finding
	}{
		{"before the change", -29 * time.Second, true, treaty.Breach},
		{"near the change", 5 * time.Second, true, treaty.Inconclusive},
		{"after the change", 18 * time.Second, false, treaty.Inconclusive},
	} {
		t.Run(c.name, func(t *testing.T) {
			play(t, func(t *testing.T, r *bench) {
				e := r.shot(6)
				change := e.Time.Add(30 * time.Second)
				r.p.cfg.HandedOver, r.p.cfg.Stagger = &HandedOver{From: change}, 0
				r.p.finder.runJob = func(_ *attribution.Judge, q judgeJob) judgeResult {
					return judgeResult{judgeJob: q, assessment: called(change.Add(c.dated), e.Members)}
				}
				r.found(e)
				r.p.finder.searchedThrough = treaty.WindowOf(e.Time, 2*time.Second) + 100
				if r.proposeFound(); (r.last != nil) != c.proposed {
					t.Errorf("proposed: %v, want %v", r.last != nil, c.proposed)
				}
				r.propose("DNK", treaty.Hash{}, e.Members...)
				r.judge()
				if r.last == nil || r.last.Attestation == nil {
					t.Fatal("another nation's incident is not answered")
				}
				a := r.last.Attestation.Assessment
				if a.Finding != c.finding || a.Time >= change.Add(nearChange) {
					t.Errorf("answered %s, %s after the change; want %s within the term", a.Finding, a.Time.Sub(change),
						c.finding)
				}
			})
		})
	}
}

// Would catch detections that are shown in one of a nation's two networks while copies of them still count in the
// other, and a network that waits for one that does not run.
func TestRevealWaitsForNetworkBeside(t *testing.T) {
	play(t, func(t *testing.T, r *bench) {
		const long = 2 * time.Second
		window := treaty.WindowOf(r.p.cfg.Clock(), long)
		if r.p.own.openBeside(window) {
			t.Error("there is no other network, and it is waited for")
		}
		for ahead, open := range map[time.Duration]bool{
			0: false, time.Minute: false, -time.Second: true,
			-time.Hour: false,
		} {
			r.p.cfg.ClosedBeside = func() treaty.Time { return window.End(long).Add(ahead) }
			if r.p.own.openBeside(window) != open {
				t.Errorf("the other network is %s ahead of the window's end: open is %v", ahead, !open)
			}
		}
	})
}
