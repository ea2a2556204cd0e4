package promise

import (
	"context"
	"maps"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/internal/sleep"
	"truceline/testnet/feed"
	"truceline/testnet/sim/internal/plot"
	"truceline/testnet/trial"
	"truceline/treaty"
)

// The limit of promptness is the sum of these times, as trust.md states it.
const (
	// verdictWithin covers the wait for a round's landing, and for a nation that does not seal.
	verdictWithin = 3 * time.Minute
	// hostileDelay applies once for each hostile nation.
	hostileDelay = 34 * time.Second
)

const (
	// bothJudge is how long before and after a change both accords judge an act, with a margin for measurement.
	bothJudge = 14 * time.Second
	// sealWait is how long the network waits for a nation's seal, with a margin for reconnecting.
	sealWait = 40 * time.Second
	// timeError is how far a measured time may be from the true one.
	timeError = 3 * time.Second
)

// sensorBreaches returns a ledger's breaches that rest on sensors, without those in skip.
func (l *ledger) sensorBreaches(skip map[treaty.Hash]bool) (judged []feed.Judged) {
	for _, v := range l.verdicts {
		if v.Outcome == treaty.Breach && v.Basis != treaty.BasisInquiry && !skip[v.ID] {
			judged = append(judged, feed.JudgedOf(v.ID.String(), v.Verdict, 0))
		}
	}
	return judged
}

// checkInnocence matches each standing breach with a true act.
func (c *Checker) checkInnocence(all ledgers) {
	for _, l := range all {
		for _, row := range feed.Score(c.plot.Truth, l.sensorBreaches(all.superseded())).Rows {
			v := row.Verdict
			if v == nil {
				continue
			}
			act := c.plot.ActOf(&treaty.Verdict{Time: v.Time, Position: v.Position})
			demolition := symptomIf(act != nil && act.Kind == plot.Demolition, demolitionAccused)
			c.expectOr(Innocence, demolition, row.Result == feed.ResultRight && !c.surelyExcused(row.Event), v.Time,
				"verdict %.12s accuses %s of %s at %s; the truth is %v (%s)", v.ID, v.Party, v.Class, plot.Clock(v.Time),
				act, row.Result)
		}
	}
}

func (c *Checker) surelyExcused(e *feed.Event) bool {
	return e.Flyer == "" && slices.ContainsFunc(c.notices, func(n Notice) bool {
		return n.Party == e.Party && n.Covers != 0 && e.Time > n.Covers.Add(timeError) && e.Time < n.Until.Add(-timeError)
	})
}

func (c *Checker) mayBeExcused(e *feed.Event) bool {
	return slices.ContainsFunc(c.notices, func(n Notice) bool {
		return n.Party == e.Party && e.Time > n.From.Add(-timeError) && e.Time < n.Until.Add(timeError)
	})
}

// checkBreaches demands a verdict, and a prompt one, on each breach that the search finds without a network.
func (c *Checker) checkBreaches(all ledgers) {
	type place struct {
		*ledger
		index uint64
	}
	named, findable := map[string]place{}, map[string]bool{}
	for i, l := range all {
		for _, row := range feed.Score(c.plot.Truth, l.sensorBreaches(nil)).Rows {
			if row.Verdict != nil && row.Result == feed.ResultRight && named[row.Event.ID].ledger == nil {
				at := slices.IndexFunc(l.verdicts, func(v verdict) bool { return v.ID.String() == row.Verdict.ID })
				named[row.Event.ID] = place{l, l.verdicts[at].Index}
			}
		}
		from, until := l.accord.From.Add(-bothJudge), c.plot.End
		if i+1 < len(all) {
			until = all[i+1].accord.From.Add(bothJudge)
		}
		found := c.search(l.accord, from, until)
		for _, e := range c.plot.Truth {
			if earlier, both := findable[e.ID]; e.Time >= from && e.Time < until {
				findable[e.ID] = found[e.ID] && (earlier || !both)
			}
		}
	}
	for i := range c.plot.Truth {
		e := &c.plot.Truth[i]
		p, ok := named[e.ID]
		if !findable[e.ID] || c.mayBeExcused(e) || !ok && !c.healsWithinHorizon(e) {
			continue
		}
		if c.expect(NoSuppression, ok, e.Time,
			"the breach by %s at %s (%s, %s) has no verdict; the ledger has %s",
			e.Party, plot.Clock(e.Time), e.Kind, e.ID, all.near(e)) {
			c.checkPromptness(e, p.accord, p.index)
		}
	}
}

// near describes the verdicts at the time of an event.
func (ls ledgers) near(e *feed.Event) (found []string) {
	for _, l := range ls {
		for _, v := range l.verdicts {
			if v.Time.Sub(e.Time).Abs() < timeError {
				found = append(found, v.Summary)
			}
		}
	}
	return found
}

func (c *Checker) limit() time.Duration {
	return verdictWithin + time.Duration(len(c.plot.Hostile))*hostileDelay
}

// healsWithinHorizon reports whether the faults leave the network time to judge an event.
func (c *Checker) healsWithinHorizon(e *feed.Event) bool {
	return !slices.ContainsFunc(c.networkFaults(e, c.limit()), func(f plot.Fault) bool {
		return f.Until.Add(c.limit()/2) > e.Time.Add(c.plot.Horizon)
	})
}

// networkFaults returns the faults that can delay the verdict on an event, up to some time after it.
func (c *Checker) networkFaults(e *feed.Event, within time.Duration) []plot.Fault {
	return slices.DeleteFunc(c.faultsDuring(e.Time.Add(-sealWait), e.Time.Add(within)), func(f plot.Fault) bool {
		return f.Kind == plot.LostArchive
	})
}

// search runs the nodes' search alone on the evidence of a period, and returns the ids of the true breaches that it finds.
//
// A breach must show in the evidence that honest nations delivered on time. It must also survive all other evidence,
// because the nodes cannot tell a liar's from an honest nation's.
func (c *Checker) search(a *plot.Accord, from, until treaty.Time) map[string]bool {
	var reliable, all []attribution.Evidence
	for _, e := range trial.Evidence(a.Net, &feed.Night{Feed: c.plot.Reports}) {
		at := e.Detection.Time.Value
		if at > until.Add(verdictWithin) || at < from.Add(-verdictWithin) && e.Detection.Status == nil {
			continue
		}
		e.Independent = e.Detection.Status != nil || !c.lateAlone(a, e.Nation, at)
		if all = append(all, e); e.Independent && !c.plot.IsHostile(e.Nation) {
			reliable = append(reliable, e)
		}
	}
	found := c.breachesIn(a, reliable)
	if len(all) > len(reliable) {
		despiteOthers := c.breachesIn(a, all)
		maps.DeleteFunc(found, func(id string, _ bool) bool { return !despiteOthers[id] })
	}
	return found
}

func (c *Checker) breachesIn(a *plot.Accord, evidence []attribution.Evidence) map[string]bool {
	judge, err := attribution.New(attribution.Config{Net: a.Net})
	if err != nil {
		panic(err) // the nodes have run with this accord
	}
	findings, _ := trial.Verdicts(a.Net, judge, evidence, &treaty.Docket{Through: c.plot.End.Add(time.Hour)})
	findings = slices.DeleteFunc(findings, func(f feed.Judged) bool { return f.Outcome != treaty.Breach })
	found := map[string]bool{}
	for _, row := range feed.Score(c.plot.Truth, findings).Rows {
		if row.Verdict != nil && row.Result == feed.ResultRight {
			found[row.Event.ID] = true
		}
	}
	return found
}

// lateAlone reports whether a fault may have kept a nation's evidence from a network that went on without it. Such
// evidence is not independent. In an outage of all links nobody is late alone.
func (c *Checker) lateAlone(a *plot.Accord, k treaty.Nation, at treaty.Time) bool {
	faults := c.faultsDuring(at.Add(-sealWait), at.Add(sealWait),
		plot.Partition, plot.OneWayCut, plot.PowerCut, plot.WrongClock, plot.Replacement)
	return slices.ContainsFunc(faults, func(f plot.Fault) bool {
		othersWait := a.Net.N-len(f.Nations) < a.Net.Q && (f.Kind == plot.Partition || f.Kind == plot.PowerCut)
		return slices.Contains(f.Nations, k) && !othersWait
	})
}

// copyKey names one nation's copy of one ledger.
type copyKey struct {
	nation treaty.Nation
	accord *plot.Accord
}

type sizeSample struct {
	at   treaty.Time
	size uint64
}

const sampleEvery = 10 * time.Second

// WatchFinality samples the size of every honest node's ledgers until ctx ends.
func (c *Checker) WatchFinality(ctx context.Context) {
	for sleep.For(ctx, sampleEvery) {
		for _, a := range slices.Compact([]*plot.Accord{c.plot.InForce(now().Add(-c.limit())), c.plot.InForce(now())}) {
			for _, k := range c.plot.Honest(a) {
				if size, err := logSize(c.tools.GetLedger(ctx, k, a.Net.Digest, "/checkpoint")); err == nil {
					c.mu.Lock()
					c.sizes[copyKey{k, a}] = append(c.sizes[copyKey{k, a}], sizeSample{now(), size})
					c.mu.Unlock()
				}
			}
		}
	}
}

// checkPromptness checks when the verdict at an index was FINAL at every honest node.
func (c *Checker) checkPromptness(e *feed.Event, a *plot.Accord, index uint64) {
	var slowest treaty.Nation
	var lacking treaty.Time // the last time at which a node lacked the verdict
	for _, k := range c.plot.Honest(a) {
		for _, s := range c.sizes[copyKey{k, a}] {
			if s.size > index {
				break
			}
			if s.at > lacking {
				slowest, lacking = k, s.at
			}
		}
	}
	took := lacking.Sub(e.Time).Round(time.Second)
	if len(c.networkFaults(e, min(took, c.limit()))) > 0 {
		return
	}
	c.expect(Promptness, took <= c.limit(), lacking, "%s lacks the verdict on the breach at %s after %s; the limit is %s",
		slowest, plot.Clock(e.Time), took, c.limit())
}
