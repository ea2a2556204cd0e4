package promise

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/internal/wgs84"
	"truceline/testnet/feed"
	"truceline/testnet/sim/internal/plot"
	"truceline/testnet/trial"
	"truceline/treaty"
)

const (
	// bothJudge is the time before and after a change of accord in which both accords judge an act. It includes a
	// margin for errors in the act's measured time.
	bothJudge = 14 * time.Second
	// sealWait is how long the network waits for a nation's seal, with a margin for reconnecting.
	sealWait = 40 * time.Second
)

// naming locates the first verdict that names the right party for an event.
type naming struct {
	accord *plot.Accord
	index  uint64
}

// named returns, by event id, the location of the first verdict that accuses the right party of each true event. Events
// without such a verdict have no entry.
func (c *Checker) named(all ledgers) map[string]naming {
	named := map[string]naming{}
	for _, l := range slices.Backward(all) {
		for _, row := range feed.Score(c.plot.Truth, l.sensorBreaches(nil)).Rows {
			if row.Verdict != nil && row.Result == feed.ResultRight {
				at := slices.IndexFunc(l.verdicts, func(v verdict) bool { return v.ID.String() == row.Verdict.ID })
				named[row.Event.ID] = naming{l.accord, l.verdicts[at].Index}
			}
		}
	}
	return named
}

// checkBreaches checks that the network has promptly accused the right party of each breach that it could find. A
// breach counts as findable if the nodes' search finds it when the checker runs that search without a network.
func (c *Checker) checkBreaches(all ledgers) {
	named := c.named(all)
	due := c.due(all, named)
	spare := c.spareRounds(due)
	for _, e := range due {
		n, ok := named[e.ID]
		act, near := c.plot.ActOfEvent(e), all.near(e)
		late := slices.ContainsFunc(near, func(v verdict) bool {
			return slices.Contains(v.Reasons, treaty.ReasonNotIndependent)
		})
		if !ok && !late && spare[act] > 0 && c.inDenseFire(e) {
			spare[act]--
			c.mu.Lock()
			c.outcomes[NoSuppression].CloseCalls++
			c.mu.Unlock()
			continue
		}
		if c.expect(NoSuppression, ok, e.Time, "the breach by %s at %s (%s, %s) is not named; the ledger has %v",
			e.Party, plot.Clock(e.Time), e.Kind, e.ID, near) {
			c.checkPromptness(e, n.accord, n.index)
		}
	}
}

// due returns the true breaches that the network must find. A breach near a change of accord is included only if the
// search finds it under both accords.
func (c *Checker) due(all ledgers, named map[string]naming) (due []*feed.Event) {
	findable := map[string]bool{}
	for i, l := range all {
		from, until := l.accord.From.Add(-bothJudge), c.plot.End
		if i+1 < len(all) {
			until = all[i+1].accord.From.Add(bothJudge)
		}
		found := c.search(l.accord, from, until, named)
		for _, e := range c.plot.Truth {
			if earlier, both := findable[e.ID]; e.Time >= from && e.Time < until {
				findable[e.ID] = found[e.ID] && (earlier || !both)
			}
		}
	}
	for i := range c.plot.Truth {
		e := &c.plot.Truth[i]
		_, ok := named[e.ID]
		if findable[e.ID] && !c.mayBeExcused(e) && (ok || c.healsWithinHorizon(e) && !c.leaderMayReorder(e)) {
			due = append(due, e)
		}
	}
	return due
}

// A round is in dense fire if another blast is within denseWithin and denseWithinM of it, so that their sounds overlap.
// Whether the search for events separates such a round from the others depends on when the search runs, and the nodes
// search at other moments than the checker does. So the network may miss one in five (roundsPerSpare) of an act's
// rounds in dense fire. A miss is not excused if the network has marked the round's evidence as late.
const (
	denseWithin    = 10 * time.Second
	denseWithinM   = 15_000
	roundsPerSpare = 5
)

func (c *Checker) inDenseFire(e *feed.Event) bool {
	return slices.ContainsFunc(c.plot.Truth, func(other feed.Event) bool {
		return other.ID != e.ID && other.Kind != feed.KindPassage && other.Time.Sub(e.Time).Abs() < denseWithin &&
			wgs84.Apart(other.Position, e.Position) < denseWithinM
	})
}

// spareRounds returns the number of each act's rounds that the network may miss because their sounds overlap with other
// blasts.
func (c *Checker) spareRounds(due []*feed.Event) map[*plot.Act]int {
	spare := map[*plot.Act]int{}
	for _, e := range due {
		if c.inDenseFire(e) {
			spare[c.plot.ActOfEvent(e)]++
		}
	}
	for act, dense := range spare {
		spare[act] = (dense + roundsPerSpare - 1) / roundsPerSpare
	}
	return spare
}

// near returns the verdicts at the time and place of an event.
func (ls ledgers) near(e *feed.Event) (found []verdict) {
	for _, l := range ls {
		for _, v := range l.verdicts {
			if v.Time.Sub(e.Time).Abs() < timeError && wgs84.Apart(v.Position, e.Position) < 1000 {
				found = append(found, v)
			}
		}
	}
	return found
}

func (v verdict) String() string { return fmt.Sprint(v.ID.Short(), " ", v.Word(), " ", v.Reasons) }

// leaderMayReorder reports whether a hostile leader may have had a backlog of records to reorder at the time of e.
// Before rules 4, such reordering can suppress a breach, as docs/governments/older-rules.md states. A backlog
// arises from a loss of the quorum, or from another hostile leader.
func (c *Checker) leaderMayReorder(e *feed.Event) bool {
	a, hostile := c.plot.InForce(e.Time), len(c.plot.Hostile)
	lostQuorum := slices.ContainsFunc(c.networkFaults(e, verdictWithin), func(f plot.Fault) bool {
		return f.Kind != plot.Restart && a.Net.N-len(f.Nations)-hostile < a.Net.Q
	})
	return !a.Net.Accord.Policy.SealsReportWait() && (hostile > 1 || hostile == 1 && lostQuorum)
}

// healsWithinHorizon reports whether the faults leave the network time to judge an event.
func (c *Checker) healsWithinHorizon(e *feed.Event) bool {
	return !slices.ContainsFunc(c.networkFaults(e, c.limit()), func(f plot.Fault) bool {
		return f.Until.Add(c.limit()/2) > e.Time.Add(c.plot.Horizon)
	})
}

// search runs the nodes' search, without a network, on the evidence of a period. It returns the ids of the true
// breaches that it finds.
//
// A breach counts as found only if the evidence that honest nations delivered on time shows it. Unless the network has
// already named its party, the breach must also remain when all other evidence is added, because the nodes cannot tell
// a liar's evidence from an honest nation's.
func (c *Checker) search(a *plot.Accord, from, until treaty.Time, named map[string]naming) map[string]bool {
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
	unnamed := func(id string) bool { return named[id].accord == nil }
	if len(all) > len(reliable) && slices.ContainsFunc(slices.Collect(maps.Keys(found)), unnamed) {
		despiteOthers := c.breachesIn(a, all)
		maps.DeleteFunc(found, func(id string, _ bool) bool { return unnamed(id) && !despiteOthers[id] })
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

// lateAlone reports whether a fault may have delayed one nation's evidence while the rest of the network continued. The
// nation could then have copied the others, so its evidence does not count as independent. An outage of all links
// delays all nations alike, so lateAlone ignores it.
func (c *Checker) lateAlone(a *plot.Accord, k treaty.Nation, at treaty.Time) bool {
	faults := c.faultsDuring(at.Add(-sealWait), at.Add(sealWait),
		plot.Partition, plot.OneWayCut, plot.PowerCut, plot.WrongClock, plot.Replacement)
	return slices.ContainsFunc(faults, func(f plot.Fault) bool {
		keepsWindows := f.Kind == plot.Partition || f.Kind == plot.PowerCut && a.Net.Accord.Policy.SealsReportWait()
		othersWait := keepsWindows && a.Net.N-len(f.Nations) < a.Net.Q
		return slices.Contains(f.Nations, k) && !othersWait
	})
}
