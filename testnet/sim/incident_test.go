package sim

import (
	"context"
	"slices"
	"testing"
	"time"

	"truceline/attribution"
	"truceline/internal/fullset"
	"truceline/internal/sleep"
	"truceline/node/observe/view"
	"truceline/node/peer"
	"truceline/sensorio/ndjson"
	"truceline/testnet/feed"
	"truceline/treaty"
)

// Who proposes an incident must not decide for the others when it is answered, what its case is about, or whether it
// may be reopened.

func whole(w *World, _ *claimant) { w.judge(w.Play()) }

// A liar proposes a shot's first arrival, dated back, and amends that with the same arrival among others. Would catch
// nations that answer before they can have found the shot, and take the amendment for the last word on it.
func TestSmotheredShot(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	claimed(t, func(ctx context.Context, c *claimant) {
		first := c.wait(ctx, 1, heard(c.shot))[:1]
		id := c.propose(ctx, treaty.Hash{}, first...)
		for range 3 { // it has no effect before there is a verdict
			sleep.For(ctx, 1500*time.Millisecond)
			c.propose(ctx, id, append(first, c.wait(ctx, 12, status)[:12]...)...)
		}
	}, whole)
}

// The same, and then half of the shot's arrivals with as much else as may be cited. Would catch honest nodes that end
// because of what they want to propose themselves.
func TestCrammedIncident(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	claimed(t, func(ctx context.Context, c *claimant) {
		first := c.wait(ctx, 1, heard(c.shot))[:1]
		id := c.propose(ctx, treaty.Hash{}, first...)
		sleep.For(ctx, 50*time.Second)
		cites := c.event(c.shot).Members
		if len(cites) < 10 {
			c.w.t.Error("the shot is not there: this tests nothing")
		}
		cites = cites[:len(cites)/2]
		for i := range uint32(treaty.MaxCites - len(cites)) {
			cites = append(cites, treaty.Ref{Seal: c.seals[c.hollow], Index: i})
		}
		c.propose(ctx, id, cites...)
	}, whole)
}

// A liar amends an old incident about nothing with the first arrivals of a shot. Would catch nations that all call the
// breach there, where it is not counted.
func TestHijackedShot(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	claimed(t, func(ctx context.Context, c *claimant) {
		nothing := c.wait(ctx, 1, status)[:1]
		id := c.propose(ctx, treaty.Hash{}, nothing...)
		c.propose(ctx, id, append(nothing, c.wait(ctx, 3, heard(c.shot))...)...)
	}, whole)
}

// A liar has an incident about a report that fits everything, and amends it with one shot and then with another, of the
// other side. Would catch the first breach superseded by the second.
func TestBreachIsNotUndone(t *testing.T) {
	fullset.Only(t, "long nights of virtual time")
	const later = 90 * time.Second
	claimed(t, func(ctx context.Context, c *claimant) {
		c.report(ctx)
		mine := c.wait(ctx, 1, func(e attribution.Evidence) bool { return e.Detection.Human != nil })
		id := c.propose(ctx, treaty.Hash{}, mine...)
		for _, at := range []treaty.Time{c.shot, c.shot.Add(later)} {
			id = c.propose(ctx, id, append(slices.Clone(mine), c.wait(ctx, 2, heard(at))...)...)
		}
	}, func(w *World, _ *claimant) {
		w.judge(w.playAs(func(s *feed.Scenario) {
			s.Duration = 5 * time.Minute
			s.Events = append(slices.Clone(s.Events),
				feed.EventSpec{
					ID: "s1", Kind: "small-arms", Side: "A", At: 40*time.Second + later, AlongKm: 17.5,
					OffM: 700,
				})
		}, nil))
	})
}

// kept has the liar's own sensors report a shot to it alone.
func kept(w *World, c *claimant) {
	w.deafen = func(i int, items []feed.Timed) []feed.Timed {
		if i != 3 {
			return items
		}
		return slices.DeleteFunc(slices.Clone(items), func(x feed.Timed) bool {
			if !within(&x.Detection, c.shot) {
				return false
			}
			line, err := ndjson.Encode(&x.Detection)
			if err != nil {
				w.t.Error(err)
			}
			c.late.Write(append(line, '\n'))
			return true
		})
	}
}

// few leaves the others so many sensors each, and none to those who are deaf: else the shot is decided before the
// liar's last window.
func few(w *World, most int, deaf ...int) {
	mine := w.deafen
	w.deafen = func(i int, items []feed.Timed) []feed.Timed {
		sensors := map[treaty.SensorID]bool{}
		return slices.DeleteFunc(slices.Clone(mine(i, items)), func(x feed.Timed) bool {
			s := x.Detection.Sensor
			sensors[s] = sensors[s] || len(sensors) < most
			return i != 3 && (!sensors[s] || slices.Contains(deaf, i))
		})
	}
}

// hold seals what the liar's sensors have heard of a shot in the last window that the others wait for, and shows it to
// nobody.
func (c *claimant) hold(ctx context.Context) []treaty.Ref {
	const window = 2 * time.Second
	sleep.For(ctx, c.shot.Add(18*time.Second).Sub(c.Now()))
	sleep.For(ctx, treaty.WindowOf(c.event(c.shot).LatestArrival,
		window).End(window).Add(-1500*time.Millisecond).Sub(c.Now()))
	c.mu.Lock()
	c.holds = true
	c.mu.Unlock()
	if err := c.Post(ctx, c.late.Bytes()); err != nil {
		c.w.t.Error(err)
	}
	return c.wait(ctx, 2, func(e attribution.Evidence) bool { return e.Nation == c.me && within(e.Detection, c.shot) })
}

// A liar seals its arrivals of a shot in the last window that the others wait for, proposes them alone, and shows the
// batch to one nation just before the others give it up. Would catch a breach that half of the nations have called here
// and half there, for good.
func TestSplitVotes(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	claimed(t, func(ctx context.Context, c *claimant) {
		c.mu.Lock()
		c.sole = true
		c.mu.Unlock()
		arrivals := c.hold(ctx)
		c.propose(ctx, treaty.Hash{}, arrivals...)
		sleep.For(ctx, time.Until(c.heldAt.Add(4*time.Second)))
		c.Send(c.w.Net.Nations()[0], peer.Evidence, c.held)
	}, func(w *World, c *claimant) {
		kept(w, c)
		few(w, 9) // enough to call the breach without the liar, or the votes cannot split
		whole(w, c)
		split := 0
		for _, v := range w.Verdicts(0) {
			if v.Verdict.Outcome == treaty.Inconclusive && len(v.Verdict.Dissents) > 0 {
				split++
			}
		}
		if split == 0 {
			t.Error("nobody has called the breach on the liar's incident: this tests nothing")
		}
	})
}

// A nation shows what it has heard of a shot to one other in time and to the rest some seconds later, and then says
// nothing any more: one has called the breach, two cannot, and the incident is open until its deadline. Would catch a
// shot that is out of sight by then, and stays so.
func TestUndecidedUntilTheDeadline(t *testing.T) {
	fullset.Only(t, "long nights of virtual time")
	claimed(t, func(ctx context.Context, c *claimant) {
		c.mu.Lock()
		c.mum = true
		c.mu.Unlock()
		c.hold(ctx)
		sleep.For(ctx, time.Until(c.heldAt.Add(4*time.Second)))
		c.Send(c.w.Net.Nations()[0], peer.Evidence, c.held)
		sleep.For(ctx, 8*time.Second)
		for _, k := range c.w.Net.Nations()[1:3] {
			c.Send(k, peer.Evidence, c.held)
		}
		c.mu.Lock()
		c.holds, c.held = false, nil
		c.mu.Unlock()
	}, func(w *World, c *claimant) {
		kept(w, c)
		few(w, 14, 1)
		night := w.Play()
		w.playing.Wait()
		time.Sleep(5 * time.Minute)
		if v := w.Verdicts(0); !slices.ContainsFunc(v, func(v view.Verdict) bool {
			return v.Verdict.Outcome == treaty.Inconclusive && slices.Contains(v.Verdict.Reasons, treaty.ReasonDeadline)
		}) {
			t.Error("no incident was open until its deadline: this tests nothing")
		}
		w.judge(night)
	})
}

// A liar amends a breach with its own arrivals, again and again. Would catch a verdict that is replaced each time by
// one that says the same.
func TestBreachIsSaidOnce(t *testing.T) {
	claimed(t, func(ctx context.Context, c *claimant) {
		sleep.For(ctx, c.shot.Add(45*time.Second).Sub(c.Now()))
		for range 5 {
			sleep.For(ctx, 4*time.Second)
			for _, v := range c.w.Verdicts(0) {
				if v.Verdict.Outcome == treaty.Breach && v.SupersededBy.IsZero() {
					c.propose(ctx, v.Verdict.Incident, c.event(c.shot).Members...)
				}
			}
		}
	}, func(w *World, c *claimant) {
		whole(w, c)
		outcomes := map[treaty.Finding]int{}
		for _, v := range w.Verdicts(0) {
			outcomes[v.Verdict.Outcome]++
		}
		if outcomes[treaty.Breach] != 1 || outcomes[treaty.Inconclusive] < 3 {
			t.Errorf("one shot, amended by a liar: %v", outcomes)
		}
	})
}
