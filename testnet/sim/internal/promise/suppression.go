package promise

import (
	"slices"
	"time"

	"truceline/internal/wgs84"
	"truceline/testnet/scenario"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// bothJudge is the time before and after a change of accord in which both accords judge an act. It includes a margin
// for errors in the act's measured time.
const bothJudge = 14 * time.Second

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
		for _, row := range scenario.Score(c.plot.Truth, l.sensorBreaches(nil)).Rows {
			if row.Verdict != nil && row.Result == scenario.ResultRight {
				at := slices.IndexFunc(l.verdicts, func(v verdict) bool { return v.ID.String() == row.Verdict.ID })
				named[row.Event.ID] = naming{l.accord, l.verdicts[at].Index}
				if strike := c.mistakenStrike(l.verdicts[at], row.Event); strike != nil {
					named[strike.ID] = named[row.Event.ID]
				}
			}
		}
	}
	return named
}

// mistakenStrike returns the true strike for which a verdict has taken the impact of a shell beside it, or nil. The
// radars' tracks fit both blasts, and the tally accepts only one strike for each passage.
func (c *Checker) mistakenStrike(v verdict, blast *scenario.Event) *scenario.Event {
	if blast.Kind != scenario.KindImpact || v.Flight == nil || v.Flight.Act != treaty.ActStrike {
		return nil
	}
	for i := range c.plot.Truth {
		e := &c.plot.Truth[i]
		if e.Kind == scenario.KindStrike && e.Party == v.Party && e.Time.Sub(v.Time).Abs() < 12*time.Second &&
			wgs84.Apart(e.Position, v.Position) < 500 {
			return e
		}
	}
	return nil
}

// checkBreaches checks that the network has promptly accused the right party of each breach that is due.
func (c *Checker) checkBreaches(all ledgers) {
	named := c.named(all)
	for _, e := range c.due(all) {
		n, ok := named[e.ID]
		if !ok && c.lostItsPassage(all, e) {
			continue
		}
		if c.expect(NoSuppression, ok, e.Time, "the breach by %s at %s (%s, %s) is not named; the ledger has %v",
			e.Party, plot.Clock(e.Time), e.Kind, e.ID, all.near(e)) {
			c.checkPromptness(e, n.accord, n.index)
		}
	}
	c.countRounds(named)
	for _, l := range all {
		c.checkRecordDelays(l)
		if c.plot.Modelled {
			c.checkWitnesses(l)
		}
	}
}

// lostItsPassage reports whether e is a strike whose passage officers have overturned. The strike falls with it.
func (c *Checker) lostItsPassage(all ledgers, e *scenario.Event) bool {
	i := slices.IndexFunc(c.plot.Truth, func(passage scenario.Event) bool { return passage.ID+"-strike" == e.ID })
	return i >= 0 && slices.ContainsFunc(all.near(&c.plot.Truth[i]), func(v verdict) bool {
		return v.Outcome != treaty.Breach && (v.Withdrawn || v.Basis == treaty.BasisInquiry)
	})
}

// due returns the true breaches that the network must find. A breach near a change of accord is included only if it
// can be found under both accords.
func (c *Checker) due(all ledgers) (due []*scenario.Event) {
	if c.plot.Brief != nil {
		return c.dueInBrief()
	}
	findable := map[string]bool{}
	for i, l := range all {
		from, until := l.accord.From.Add(-bothJudge), c.plot.End
		if i+1 < len(all) {
			until = all[i+1].accord.From.Add(bothJudge)
		}
		finds := func(e *scenario.Event) bool { return c.modelFinds(l.accord, e) }
		if !c.plot.Modelled {
			found := c.search(l.accord, from, until)
			finds = func(e *scenario.Event) bool { return found[e.ID] }
		}
		for i := range c.plot.Truth {
			e := &c.plot.Truth[i]
			if earlier, both := findable[e.ID]; e.Time >= from && e.Time < until {
				findable[e.ID] = finds(e) && (earlier || !both)
			}
		}
	}
	for i := range c.plot.Truth {
		if e := &c.plot.Truth[i]; findable[e.ID] && c.isPromised(e) {
			due = append(due, e)
		}
	}
	return due
}

// isPromised reports whether the conditions of docs/governments/trust.md hold for a breach, apart from its evidence.
func (c *Checker) isPromised(e *scenario.Event) bool {
	healed := c.healedAfter(e.Time)
	inHorizon := healed.Add(c.plot.Limit()/2) <= e.Time.Add(c.plot.Horizon)
	return inHorizon && !c.excused(e, -c.timeError()) && !c.leaderMayReorder(e, healed) && !c.mayBeContested(e)
}

// modelFinds reports whether the model judge finds a breach in the evidence that honest nations delivered on time.
func (c *Checker) modelFinds(a *plot.Accord, e *scenario.Event) bool {
	witnesses := func(s *plot.Signal) (n int) {
		for _, k := range s.Witnesses {
			if !c.plot.IsHostile(k) && c.onTime(a, k, s.Time) {
				n++
			}
		}
		return n
	}
	s := c.plot.Signals[e.ID]
	switch {
	case e.Party == "" || witnesses(s) < plot.LeastWitnesses:
		return false
	case s.Other == nil:
		return e.Kind == scenario.KindPassage && e.Flyer == scenario.FlyerMissile && c.plot.ActOfEvent(e).Kind == plot.Missile
	case e.Kind == scenario.KindStrike:
		// A successor's node has no evidence of a passage before the change.
		return (a.Rules >= 3 || e.Flyer == scenario.FlyerMissile) && witnesses(s.Other) >= plot.LeastWitnesses &&
			c.plot.InForce(s.Other.Time) == a
	}
	return s.Tracked || witnesses(s.Other) >= 2
}

// near returns the verdicts at the time and place of an event.
func (ls ledgers) near(e *scenario.Event) (found []verdict) {
	for _, l := range ls {
		for _, v := range l.verdicts {
			if v.Time.Sub(e.Time).Abs() < 3*time.Second && wgs84.Apart(v.Position, e.Position) < 1000 {
				found = append(found, v)
			}
		}
	}
	return found
}

// leaderMayReorder reports whether a hostile leader may have had a backlog of records to reorder, between e and the
// given time. Before rules 4, such reordering can suppress a breach, as docs/governments/older-rules.md states. A
// backlog arises from a loss of the quorum, or from another hostile leader.
func (c *Checker) leaderMayReorder(e *scenario.Event, until treaty.Time) bool {
	a, hostile := c.plot.InForce(e.Time), len(c.plot.Hostile)
	if a.Net.Accord.Policy.SealsReportWait() || hostile == 0 {
		return false
	}
	for t := e.Time.Add(-reconnectWithin); t < until; t = t.Add(time.Second) {
		if !c.stateAt(a, t).surelyFinalizes {
			return true
		}
	}
	return hostile > 1
}
