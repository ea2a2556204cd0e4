package promise

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"truceline/internal/wgs84"
	"truceline/testnet/scenario"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// recountEvents compares a site's final list of events with the ledgers, by the rules of docs/public/events.md.
func (c *Checker) recountEvents(r reading, all ledgers) {
	superseded := all.superseded()
	// Around a change of accord an act can have a verdict in two ledgers, and only one of them may be withdrawn.
	stands, fallen := [2]map[string]bool{{}, {}}, map[string]bool{}
	for _, l := range all {
		for _, v := range l.verdicts {
			id := v.ID.String()
			if e := c.plot.EventOf(v.Verdict); e != nil {
				id = strings.TrimSuffix(e.ID, "-strike") // a crossing and its strike count once
			}
			if v.Outcome == treaty.Breach && !superseded[v.ID] {
				stands[side(v.Party)][id] = true
			}
			fallen[id] = fallen[id] || len(all) > 1 && !v.Amends.IsZero()
		}
	}
	for party, acts := range stands {
		least := 0
		for id := range acts {
			if !fallen[id] {
				least++
			}
		}
		c.expect(OneAccount, r.Acts[party] >= least && r.Acts[party] <= len(acts), r.at,
			"%s shows %v rounds and strikes, and party %d has standing breaches for %d", r.nation, r.Acts, party, len(acts))
	}
	c.expectJoined(r)
}

// expectJoined checks that an event has breaches of one party and place, and that one weapon's rounds are one event.
func (c *Checker) expectJoined(r reading) {
	const otherM = 3000
	type member struct {
		verdict
		event int
	}
	var rounds []member
	for i, e := range r.list.Events {
		for _, v := range e.Verdicts {
			if v.Outcome != treaty.Breach {
				continue
			}
			c.expect(OneAccount, e.Status == "breach" && e.Party == v.Party, r.at,
				"%s lists the breach %s of %s in an event with the status %s of %q", r.nation, v.verdict, v.Party, e.Status, e.Party)
			if c.isRound(v.verdict) {
				rounds = append(rounds, member{v.verdict, i})
			}
		}
	}
	for i, a := range rounds {
		for _, b := range rounds[:i] {
			apart := wgs84.Apart(a.Position, b.Position)
			if ofOneWeapon(a.verdict, b.verdict) && a.event != b.event || apart > otherM && a.event == b.event {
				c.expect(OneAccount, false, r.at, "%s lists the rounds %s and %s, which are %.0f m apart, in the events %d and %d",
					r.nation, a.verdict, b.verdict, apart, a.event, b.event)
			}
		}
	}
}

// isRound reports whether a verdict has the class of its true event, and concerns no flight. An inquiry's verdict has
// no Flight, so the true event must be none either.
func (c *Checker) isRound(v verdict) bool {
	truth := c.plot.EventOf(v.Verdict)
	return truth != nil && v.Class == truth.Class && v.Flight == nil &&
		truth.Kind != scenario.KindPassage && truth.Kind != scenario.KindStrike
}

// expectTrueHarm checks the counts of the dead on a node's website. The confirmed count must not exceed the true one.
// The reported count must not exceed the sum of the highest figures that officers reported for each act.
func (c *Checker) expectTrueHarm(r reading) {
	dead, claimed := 0, 0
	for _, act := range c.plot.Acts {
		most := 0
		for _, h := range c.harm {
			if h.act == act {
				most = max(most, h.killed)
			}
		}
		if act.At < r.at {
			dead, claimed = dead+act.Killed, claimed+most
		}
	}
	twice := c.mayCountTwice(r)
	c.expect(OneAccount, r.Dead-twice.Confirmed.Killed <= dead && r.reportedDead-twice.Reported.Killed <= claimed, r.at,
		"%s shows %d dead as confirmed and %d as reported; %d died, and the highest reports add up to %d: %s",
		r.nation, r.Dead, r.reportedDead, dead, claimed, r.list.tolls())
	// In the total, the unreported dead of one act could hide a double count of another.
	for _, e := range r.list.Events {
		if e.Harm.Confirmed.Killed == 0 {
			continue
		}
		died := c.trueDeadOf(e, r.list)
		c.expect(OneAccount, e.Harm.Confirmed.Killed <= died, r.at, "%s confirms %d dead in the event of %s, where %d died",
			r.nation, e.Harm.Confirmed.Killed, e.Verdicts[0].verdict, died)
	}
}

// trueDeadOf returns the number of people whom an event's acts killed. Weapons that stand together are one barrage, whose
// whole toll may stand with one of its events. So such a neighbour's dead count too, unless its own event has a toll.
func (c *Checker) trueDeadOf(e listedEvent, list eventList) (died int) {
	own, withToll := c.actsOf(e), []*plot.Act(nil)
	for _, other := range list.Events {
		if other.Harm.Reported.Killed > 0 {
			withToll = append(withToll, c.actsOf(other)...)
		}
	}
	for _, act := range c.plot.Acts {
		beside := func(a *plot.Act) bool { return c.areNeighbours(a, act, batteryM) }
		if slices.Contains(own, act) || !slices.Contains(withToll, act) && slices.ContainsFunc(own, beside) {
			died += act.Killed
		}
	}
	return died
}

// actsOf returns the true acts of an event's verdicts.
func (c *Checker) actsOf(e listedEvent) (acts []*plot.Act) {
	for _, v := range e.Verdicts {
		if act := c.plot.ActOf(v.Verdict); act != nil && !slices.Contains(acts, act) {
			acts = append(acts, act)
		}
	}
	return acts
}

// tolls describes the events with reported dead.
func (l eventList) tolls() string {
	var all []string
	for _, e := range l.Events {
		if e.Harm.Reported.Killed > 0 {
			all = append(all, fmt.Sprintf("%d and %d in the %s event of %s", e.Harm.Confirmed.Killed, e.Harm.Reported.Killed,
				e.Status, e.Verdicts[0].verdict))
		}
	}
	return strings.Join(all, "; ")
}

// ambiguousImpactOf returns the act of an impact that a site has joined to no gun, and that another act's gun may fit.
// It returns nil for other events.
func (c *Checker) ambiguousImpactOf(e listedEvent) *plot.Act {
	if act := c.plot.ActOf(e.Verdicts[0].Verdict); e.Status == "impact" && act != nil && c.hasNeighbour(act, rangeM) {
		return act
	}
	return nil
}

// mayCountTwice returns the dead under ambiguous impacts. The promise allows them to count under their own gun too.
func (c *Checker) mayCountTwice(r reading) (h harm) {
	for _, e := range r.list.Events {
		if c.ambiguousImpactOf(e) != nil {
			h.Confirmed.Killed += e.Harm.Confirmed.Killed
			h.Reported.Killed += e.Harm.Reported.Killed
		}
	}
	return h
}

// recountHarm checks that a site finally confirms the dead that f+1 nations report from their own people. An act's
// toll is exact unless it is in two ledgers, or another act may have joined it. No correction changes it.
func (c *Checker) recountHarm(r reading, all ledgers) {
	least, most := 0, 0
	for _, act := range c.plot.Acts {
		surely, confirmed, inLedgers := 0, 0, 0
		for _, l := range all {
			about := map[treaty.Hash]bool{}
			for _, v := range l.verdicts {
				if c.plot.ActOf(v.Verdict) == act {
					about[v.ID], about[v.Incident] = true, true
				}
			}
			if len(about) > 0 {
				// A hostile nation may have exceeded its quota of remarks.
				surely, confirmed = l.confirmedDead(about, c.plot.Honest(l.accord)), l.confirmedDead(about, l.accord.Nations)
				inLedgers++
			}
		}
		reported := slices.ContainsFunc(c.harm, func(h harmReport) bool { return h.act == act })
		divided := slices.ContainsFunc(r.list.Events, func(e listedEvent) bool {
			return c.ambiguousImpactOf(e) == act && e.Harm.Reported.Killed > 0
		})
		switch {
		case reported && (inLedgers > 1 || c.hasNeighbour(act, joinedM)):
			most += act.Killed
		case divided: // neither the impact nor the gun need have enough reports
			most += confirmed
		default:
			least, most = least+surely, most+confirmed
		}
	}
	c.expect(OneAccount, r.Dead >= least && r.Dead-c.mayCountTwice(r).Confirmed.Killed <= most, r.at,
		"%s shows %d dead as confirmed, and the nations' reports confirm %d to %d: %s", r.nation, r.Dead, least, most,
		r.list.tolls())
}

// confirmedDead returns the highest number of dead that f+1 of the nations report first-hand under the given verdicts.
func (l *ledger) confirmedDead(about map[treaty.Hash]bool, nations []treaty.Nation) int {
	reported := make([]int, len(l.accord.Nations))
	for _, e := range l.entries {
		if e.record == nil || !slices.Contains(nations, e.record.Nation) {
			continue
		}
		h, ok := treaty.ReadHarm(e.record.Remark)
		if ok && about[e.record.Remark.About] && strings.HasPrefix(string(h.Source), "own-") && h.Numbers.Killed != nil {
			i := slices.Index(l.accord.Nations, e.record.Nation)
			reported[i] = max(reported[i], int(*h.Numbers.Killed))
		}
	}
	slices.SortFunc(reported, func(a, b int) int { return cmp.Compare(b, a) })
	return reported[l.f]
}

const (
	batteryM = 800    // the width of a battery, with the errors of its verdicts' places
	joinedM  = 10_000 // pages may join the verdicts of two acts that are this far apart
	rangeM   = 40_000 // a gun may fit an impact at this distance
)

// hasNeighbour reports whether another act is within the given distance and a few minutes.
func (c *Checker) hasNeighbour(act *plot.Act, nearM float64) bool {
	return slices.ContainsFunc(c.plot.Acts, func(other *plot.Act) bool {
		return other != act && c.areNeighbours(act, other, nearM)
	})
}

func (c *Checker) areNeighbours(a, b *plot.Act, nearM float64) bool {
	const nearTime = 6 * time.Minute
	return slices.ContainsFunc(c.plot.Truth, func(own scenario.Event) bool {
		return c.plot.ActOfEvent(&own) == a && slices.ContainsFunc(c.plot.Truth, func(other scenario.Event) bool {
			return other.Time.Sub(own.Time).Abs() < nearTime && c.plot.ActOfEvent(&other) == b &&
				wgs84.Apart(own.Position, other.Position) < nearM
		})
	})
}
