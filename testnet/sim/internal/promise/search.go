package promise

import (
	"maps"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/internal/wgs84"
	"truceline/node/judging/search"
	"truceline/testnet/feed"
	"truceline/testnet/sim/internal/plot"
	"truceline/testnet/trial"
	"truceline/treaty"
)

// search runs the nodes' search, without a network, on the evidence of a period. It returns the ids of the true
// breaches that it finds in the evidence that honest nations delivered on time.
//
// A breach that the network has not named is searched for again, because it is due only if every node would find it.
// It must remain when a liar's evidence is added, which the nodes cannot tell from an honest nation's. It must remain
// if evidence that may have been late was on time, because an enemy's earlier shot can cast doubt on a round. And it
// must be found whichever moments the searches fall on, since each node has its own, and also after a restart.
func (c *Checker) search(a *plot.Accord, from, until treaty.Time, named map[string]naming) map[string]bool {
	var reliable, all, honestOnTime, allOnTime []attribution.Evidence
	for _, e := range trial.Evidence(a.Net, &feed.Night{Feed: c.plot.Reports}) {
		at := e.Detection.Time.Value
		outside := at > until.Add(c.plot.Limit()) || at < from.Add(-c.plot.Limit()) && e.Detection.Status == nil
		if outside || c.faults.at(e.Nation, at, at, plot.SilentSensors) {
			continue
		}
		if allOnTime = append(allOnTime, e); !c.plot.IsHostile(e.Nation) {
			honestOnTime = append(honestOnTime, e)
		}
		e.Independent = e.Detection.Status != nil || c.onTime(a, e.Nation, at)
		if all = append(all, e); e.Independent && !c.plot.IsHostile(e.Nation) {
			reliable = append(reliable, e)
		}
	}
	found := c.breachesIn(a, reliable, 0)
	unnamed := func(id string) bool { return named[id].accord == nil }
	variants := [][]attribution.Evidence{all, honestOnTime, allOnTime, reliable}
	maps.DeleteFunc(found, func(id string, _ bool) bool {
		e := &c.plot.Truth[slices.IndexFunc(c.plot.Truth, func(e feed.Event) bool { return e.ID == id })]
		missed := func(evidence []attribution.Evidence) bool { return !c.findsAfterRestart(a, evidence, e) }
		isRound := e.Kind == feed.KindArtillery || e.Kind == feed.KindMortar
		return e.Time < from || e.Time >= until || !c.isPromised(e) ||
			isRound && unnamed(id) && slices.ContainsFunc(variants, missed)
	})
	for i := 0; i < repeatedSearches && slices.ContainsFunc(slices.Collect(maps.Keys(found)), unnamed); i++ {
		// Steps of 7 s visit each of the 20 seconds between two searches once.
		again := c.breachesIn(a, variants[i%len(variants)], time.Duration(7*i%20)*time.Second)
		maps.DeleteFunc(found, func(id string, _ bool) bool { return unnamed(id) && !again[id] })
	}
	return found
}

// repeatedSearches is the number of searches that must find a breach that the network has not named. A round that the
// judge separates only at some moments then raises a false alarm with a probability of at most 2 %.
const repeatedSearches = 20

// breachesIn returns the ids of the true breaches that one node finds. Its searches are earlier by `shift`.
func (c *Checker) breachesIn(a *plot.Accord, evidence []attribution.Evidence, shift time.Duration) map[string]bool {
	if len(evidence) == 0 {
		return nil
	}
	// The searches are timed from the first detection, which is a status. So add an earlier copy of a status.
	first := evidence[slices.IndexFunc(evidence, func(e attribution.Evidence) bool { return e.Detection.Status != nil })]
	first.Detection = new(*first.Detection)
	first.Detection.Time.Value = c.plot.Start.Add(-shift)
	docket := &treaty.Docket{Through: c.plot.End.Add(time.Hour)}
	findings, _ := trial.Verdicts(a.Net, judgeOf(a), append(slices.Clone(evidence), first), docket)
	findings = slices.DeleteFunc(findings, func(f feed.Judged) bool { return f.Outcome != treaty.Breach })
	found := map[string]bool{}
	for _, row := range feed.Score(c.plot.Truth, findings).Rows {
		if row.Verdict != nil && row.Result == feed.ResultRight {
			found[row.Event.ID] = true
		}
	}
	return found
}

// findsAfterRestart reports whether a node finds a round's breach with a single search, just before its last look. In
// dense fire that search can group the arrivals differently from a series of searches that build on each other.
func (c *Checker) findsAfterRestart(a *plot.Accord, evidence []attribution.Evidence, round *feed.Event) bool {
	at := round.Time.Add(search.LastLookAge)
	in := &search.Snapshot{From: round.Time.Add(-time.Second), Until: round.Time.Add(time.Second)}
	for _, e := range evidence {
		age := at.Sub(e.Detection.Time.Value)
		if attribution.Airborne(e.Detection) {
			age = min(age, max(0, age-attribution.Lookback))
		}
		if age >= 0 && (age < search.EvidenceDepth || e.Detection.Status != nil) {
			in.Evidence = append(in.Evidence, e)
		}
	}
	s, grounds := search.Searcher{Judge: judgeOf(a)}, search.Grounds{Docket: &treaty.Docket{Through: at}}
	found := s.Find(in, nil)
	return slices.ContainsFunc(found.Events, func(e attribution.Event) bool {
		return wgs84.Apart(e.Position, round.Position) < 500 &&
			s.Assess(in, found.All, &e, grounds, search.LastLook).Finding == treaty.Breach
	})
}

func judgeOf(a *plot.Accord) *attribution.Judge {
	judge, err := attribution.New(attribution.Config{Net: a.Net})
	if err != nil {
		panic(err) // the nodes have run with this accord
	}
	return judge
}

// Weapon counts the true rounds of one weapon that enough honest watchers were there to hear, and those whose party was
// named. The checker's search shares every mistake of the judge, but these counts do not.
type Weapon struct {
	Weapon string `json:"weapon"`
	Rounds int    `json:"rounds"`
	Named  int    `json:"named"`
}

// Weapons returns the counts of an audited rehearsal, or nil if a model has replaced the judge.
func (c *Checker) Weapons() []Weapon { return c.weapons }

func (c *Checker) countRounds(named map[string]naming) {
	if c.weapons = nil; c.plot.Modelled {
		return
	}
	for _, kind := range []feed.Kind{feed.KindArtillery, feed.KindMortar} {
		w := Weapon{Weapon: string(kind)}
		for i := range c.plot.Truth {
			e := &c.plot.Truth[i]
			if e.Kind != kind || e.Party == "" || !c.isPromised(e) {
				continue
			}
			if a := c.plot.Attack; a != nil && e.LastArrival > a.Blinded {
				continue
			}
			watchers := slices.DeleteFunc(slices.Clone(c.plot.ActOfEvent(e).Watchers), func(k treaty.Nation) bool {
				a := c.plot.InForce(e.Time)
				return c.plot.IsHostile(k) || !c.onTime(a, k, e.Time) || !c.onTime(a, k, e.Time.Add(reconnectWithin))
			})
			if len(watchers) <= plot.LeastWitnesses {
				continue
			}
			if w.Rounds++; named[e.ID].accord != nil {
				w.Named++
			}
		}
		c.weapons = append(c.weapons, w)
	}
}
