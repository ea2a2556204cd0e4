package promise

import (
	"slices"
	"time"

	"truceline/attribution"
	"truceline/testnet/scenario"
	"truceline/testnet/sim/internal/plot"
	"truceline/testnet/trial"
	"truceline/treaty"
)

// search runs the nodes' search, without a network, on the evidence of a period. It returns the ids of the true
// breaches that it finds in the evidence that honest nations delivered on time.
func (c *Checker) search(a *plot.Accord, from, until treaty.Time) map[string]bool {
	var evidence []attribution.Evidence
	for _, e := range trial.Evidence(a.Net, &scenario.Run{Feed: c.plot.Reports}) {
		at, isStatus := e.Detection.Time.Value, e.Detection.Status != nil
		outside := at > until.Add(c.plot.Limit()) || at < from.Add(-c.plot.Limit()) && !isStatus
		if outside || c.plot.IsHostile(e.Nation) || c.faults.at(e.Nation, at, at, plot.SilentSensors) {
			continue
		}
		if e.Independent = isStatus || c.onTime(a, e.Nation, at); e.Independent {
			evidence = append(evidence, e)
		}
	}
	if len(evidence) == 0 {
		return nil
	}
	// The searches are timed from the first detection, and the nodes' from their start. So add a status of that time.
	first := evidence[slices.IndexFunc(evidence, func(e attribution.Evidence) bool { return e.Detection.Status != nil })]
	first.Detection = new(*first.Detection)
	first.Detection.Time.Value = c.plot.Start
	facts := &treaty.LedgerFacts{Through: c.plot.End.Add(time.Hour)}
	findings, _ := trial.Verdicts(a.Net, judgeOf(a), append(evidence, first), facts)
	findings = slices.DeleteFunc(findings, func(f scenario.Judged) bool { return f.Outcome != treaty.Breach })
	found := map[string]bool{}
	for _, row := range scenario.Score(c.plot.Truth, findings).Rows {
		if row.Verdict != nil && row.Result == scenario.ResultRight {
			found[row.Event.ID] = true
		}
	}
	return found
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
	if c.weapons = nil; c.plot.Modelled || c.plot.Brief != nil {
		return
	}
	for _, kind := range []scenario.Kind{scenario.KindArtillery, scenario.KindMortar} {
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
