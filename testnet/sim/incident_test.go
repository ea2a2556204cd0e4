package sim

import (
	"context"
	"slices"
	"testing"
	"time"

	"truceline/attribution"
	"truceline/internal/fullset"
	"truceline/internal/sleep"
	"truceline/node/peer"
	"truceline/publish/view"
	"truceline/sensorio/ndjson"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// This file tests that an incident's proposer cannot control when the other nations attest it, which event it covers,
// or whether it can be reopened.

func playAndCheck(w *World, _ *claimant) { w.expectVerdicts(w.Play()) }

// A liar proposes a backdated incident that cites only a shot's first arrival, and then amends it with that arrival and
// unrelated detections. Would catch nations that attest before they can have found the shot, and treat the amendment as
// the final result for it.
func TestSmotheredShot(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	runClaimant(t, func(ctx context.Context, c *claimant) {
		first := c.wait(ctx, 1, heard(c.shot))[:1]
		id := c.propose(ctx, treaty.Hash{}, first...)
		for range 3 { // an amendment has no effect before the first verdict, so repeat it
			sleep.For(ctx, 1500*time.Millisecond)
			c.propose(ctx, id, append(first, c.wait(ctx, 12, isStatus)[:12]...)...)
		}
	}, playAndCheck)
}

// As in TestSmotheredShot, but the amendment cites half of the shot's arrivals, padded to the maximum number of
// citations. Would catch honest nodes that fail because their own proposal would exceed that maximum.
func TestCrammedIncident(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	runClaimant(t, func(ctx context.Context, c *claimant) {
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
	}, playAndCheck)
}

// A liar amends an old incident without an event, and adds the first arrivals of a shot. Would catch nations that all
// attest the breach on that incident, where the tally does not count it.
func TestHijackedShot(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	runClaimant(t, func(ctx context.Context, c *claimant) {
		nothing := c.wait(ctx, 1, isStatus)[:1]
		id := c.propose(ctx, treaty.Hash{}, nothing...)
		c.propose(ctx, id, append(nothing, c.wait(ctx, 3, heard(c.shot))...)...)
	}, playAndCheck)
}

// A liar proposes an incident on a report that matches any shot. It amends the incident with one shot, and then with a
// shot of the other side. Would catch the second breach superseding the first.
func TestBreachIsNotUndone(t *testing.T) {
	fullset.Only(t, "long nights of virtual time")
	const later = 90 * time.Second
	runClaimant(t, func(ctx context.Context, c *claimant) {
		c.report(ctx)
		mine := c.wait(ctx, 1, func(e attribution.Evidence) bool { return e.Detection.Human != nil })
		id := c.propose(ctx, treaty.Hash{}, mine...)
		for _, at := range []treaty.Time{c.shot, c.shot.Add(later)} {
			id = c.propose(ctx, id, append(slices.Clone(mine), c.wait(ctx, 2, heard(at))...)...)
		}
	}, func(w *World, _ *claimant) {
		w.expectVerdicts(w.playAs(func(s *scenario.Scenario) {
			s.Duration = 5 * time.Minute
			s.Events = append(slices.Clone(s.Events),
				scenario.EventSpec{
					ID: "s1", Kind: "small-arms", Side: "A", At: 40*time.Second + later, AlongKm: 17.5,
					OffM: 700,
				})
		}, nil))
	})
}

// divertShot diverts the liar's own detections of the shot from its node to c.late, so that the script can post them
// later.
func divertShot(w *World, c *claimant) {
	w.filterReports = func(i int, items []scenario.Timed) []scenario.Timed {
		if i != 3 {
			return items
		}
		return slices.DeleteFunc(slices.Clone(items), func(x scenario.Timed) bool {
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

// limitSensors limits each honest nation to most sensors, and the seats in deaf to none. With all sensors the shot
// would be decided before the liar's last window.
func limitSensors(w *World, most int, deaf ...int) {
	mine := w.filterReports
	w.filterReports = func(i int, items []scenario.Timed) []scenario.Timed {
		sensors := map[treaty.SensorID]bool{}
		return slices.DeleteFunc(slices.Clone(mine(i, items)), func(x scenario.Timed) bool {
			s := x.Detection.Sensor
			sensors[s] = sensors[s] || len(sensors) < most
			return i != 3 && (!sensors[s] || slices.Contains(deaf, i))
		})
	}
}

// hold seals the liar's detections of the shot in the last window that the others wait for, and withholds the batch. It
// returns references to those detections.
func (c *claimant) hold(ctx context.Context) []treaty.Ref {
	const window = 2 * time.Second
	sleep.For(ctx, c.shot.Add(18*time.Second).Sub(c.Now()))
	sleep.For(ctx, treaty.WindowOf(c.event(c.shot).LatestArrival,
		window).End(window).Add(-1500*time.Millisecond).Sub(c.Now()))
	c.mu.Lock()
	c.withholding = true
	c.mu.Unlock()
	if err := c.Post(ctx, c.late.Bytes()); err != nil {
		c.w.t.Error(err)
	}
	return c.wait(ctx, 2, func(e attribution.Evidence) bool { return e.Nation == c.me && within(e.Detection, c.shot) })
}

// A liar seals its arrivals of a shot in the last window that the others wait for, and proposes an incident with only
// those. It reveals the batch to one nation just before the others stop waiting for it. Would catch a breach whose
// attestations stay split between two incidents for ever.
func TestSplitVotes(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	runClaimant(t, func(ctx context.Context, c *claimant) {
		c.mu.Lock()
		c.scriptOnly = true
		c.mu.Unlock()
		arrivals := c.hold(ctx)
		c.propose(ctx, treaty.Hash{}, arrivals...)
		sleep.For(ctx, time.Until(c.heldAt.Add(4*time.Second)))
		c.Send(c.w.Net.Nations()[0], peer.Evidence, c.held)
	}, func(w *World, c *claimant) {
		divertShot(w, c)
		limitSensors(w, 9) // enough sensors to attest the breach without the liar, or the votes could not split
		playAndCheck(w, c)
		split := 0
		for _, v := range w.Verdicts(0) {
			if v.Verdict.Outcome == treaty.Inconclusive && len(v.Verdict.Dissents) > 0 {
				split++
			}
		}
		if split == 0 {
			t.Error("no nation has attested the breach on the liar's incident: this tests nothing")
		}
	})
}

// A nation reveals its detections of a shot to one nation in time, and to the rest much later, and never
// attests. One nation attests the breach and two cannot, so the incident stays open until its deadline. Would catch a
// shot that has left the search's period by then, and is never judged again.
func TestUndecidedUntilTheDeadline(t *testing.T) {
	fullset.Only(t, "long nights of virtual time")
	runClaimant(t, func(ctx context.Context, c *claimant) {
		c.mu.Lock()
		c.noAttestations = true
		c.mu.Unlock()
		c.hold(ctx)
		sleep.For(ctx, time.Until(c.heldAt.Add(4*time.Second)))
		// The others would fetch the batch from the nation that has it, until they give up after a minute.
		c.w.CutOneWay(0, 1)
		c.w.CutOneWay(0, 2)
		c.Send(c.w.Net.Nations()[0], peer.Evidence, c.held)
		sleep.For(ctx, 90*time.Second)
		c.w.Heal()
		for _, k := range c.w.Net.Nations()[1:3] {
			c.Send(k, peer.Evidence, c.held)
		}
		c.mu.Lock()
		c.withholding, c.held = false, nil
		c.mu.Unlock()
	}, func(w *World, c *claimant) {
		divertShot(w, c)
		limitSensors(w, 14, 1)
		night := w.Play()
		w.playing.Wait()
		time.Sleep(5 * time.Minute)
		if v := w.Verdicts(0); !slices.ContainsFunc(v, func(v view.Verdict) bool {
			return v.Verdict.Outcome == treaty.Inconclusive && slices.Contains(v.Verdict.Reasons, treaty.ReasonDeadline)
		}) {
			t.Error("no incident was open until its deadline: this tests nothing")
		}
		w.expectVerdicts(night)
	})
}

// A liar repeatedly amends a breach with the same shot's arrivals. Would catch a verdict that is replaced each time by
// an equal one.
func TestBreachIsSaidOnce(t *testing.T) {
	fullset.InCI(t)
	runClaimant(t, func(ctx context.Context, c *claimant) {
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
		playAndCheck(w, c)
		outcomes := map[treaty.Finding]int{}
		for _, v := range w.Verdicts(0) {
			outcomes[v.Verdict.Outcome]++
		}
		if outcomes[treaty.Breach] != 1 || outcomes[treaty.Inconclusive] < 3 {
			t.Errorf("one shot, amended by a liar: %v", outcomes)
		}
	})
}
