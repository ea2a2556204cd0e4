// Package trial plays made-up fire to the real judge, without nodes or a ledger, and counts the results. `truceline
// evaluate` and `truceline accord plan` both measure with it.
//
// The judge holds the evidence of all nations, as every node does when no link is down. Quotas, lost messages and
// votes are not played: package sim does that.
package trial

import (
	"math/rand/v2"
	"strconv"

	"truceline/attribution"
	"truceline/testnet/feed"
	"truceline/treaty"
)

// Weapon is a kind of fire, with the distances from the line at which a trial places it.
type Weapon struct {
	Name       string
	Kind       feed.Kind
	Class      treaty.EventClass
	FromM, ToM float64
}

// Weapons are those that a trial fires.
var Weapons = [...]Weapon{
	{"guns", feed.KindArtillery, treaty.ClassArtillery, 1000, 7000},
	{"mortars", feed.KindMortar, treaty.ClassMortar, 500, 5000},
	{"rifles", feed.KindSmallArms, treaty.ClassSmallArms, 250, 2000},
}

// Distance draws a distance from the line, in metres.
func (w Weapon) Distance(rng *rand.Rand) float64 { return w.FromM + (w.ToM-w.FromM)*rng.Float64() }

// LandingDepth draws how far beyond the line a round lands, in metres.
func LandingDepth(rng *rand.Rand) float64 { return 300 + 2700*rng.Float64() }

// DrawWeather gives a scenario a steady wind of up to 5 m/s from any direction.
func DrawWeather(s *feed.Scenario, rng *rand.Rand) {
	air := s.Met[0]
	air.WindMS, air.WindFromDeg = 5*rng.Float64(), 360*rng.Float64()
	s.Met = []feed.Met{air}
}

// Evidence returns the detections of a night as a judge takes them, in the order of the roster.
func Evidence(net *treaty.Network, night *feed.Night) (ev []attribution.Evidence) {
	for _, nation := range net.Nations() {
		seal := treaty.HashOf([]byte(nation))
		for i := range night.Feed[nation] {
			ev = append(ev, attribution.Evidence{
				Ref: treaty.Ref{Seal: seal, Index: uint32(i)}, Nation: nation,
				Detection: &night.Feed[nation][i].Detection, Independent: true,
			})
		}
	}
	return ev
}

// Verdicts searches the evidence for events and assesses each one in the order of time. Each assessment counts as a
// verdict, and so enters the docket's passages.
func Verdicts(judge *attribution.Judge, ev []attribution.Evidence, notices *treaty.Docket) (all []feed.Judged) {
	prepared, docket := judge.Prepare(ev), *notices
	events := prepared.Associate()
	for i, e := range events {
		a, _ := prepared.Examine(e, &docket, attribution.Context{Events: events})
		v := &treaty.Verdict{
			Outcome: a.Finding, Party: a.Party, Clause: a.Clause, Class: a.Class, Time: a.Time, Position: a.Position,
			Flight: a.Flight, Basis: judge.Basis(&a),
		}
		docket.Passages = docket.Passages.With(treaty.HashOf([]byte(strconv.Itoa(i))), v)
		all = append(all, feed.JudgedOf("", v, 0))
	}
	return all
}

// Count holds the outcomes of a set of simulated breaches.
type Count struct {
	Shots     int `json:"shots"`
	Right     int `json:"right"`
	Undecided int `json:"undecided"`
	// Missed got no verdict, or NO_BREACH.
	Missed int `json:"missed"`
	// Wrong counts breach verdicts against the other party, on a shot that nobody fired, or on one shot twice.
	Wrong int `json:"wrong"`
}

// Take counts one row of a score. A row that is not about a breach counts only if its verdict is wrong.
func (c *Count) Take(r feed.Row) {
	if r.Result == feed.ResultWrong || r.Result == feed.ResultTwice {
		c.Wrong++
	}
	if r.Event == nil || r.Event.Expect != feed.ExpectBreach {
		return
	}
	c.Shots++
	switch r.Result {
	case feed.ResultRight:
		c.Right++
	case feed.ResultUndecided:
		c.Undecided++
	case feed.ResultMissed, feed.ResultUnseen, feed.ResultDenied:
		c.Missed++
	}
}

// Add adds another count.
func (c *Count) Add(o Count) {
	c.Shots += o.Shots
	c.Right += o.Right
	c.Undecided += o.Undecided
	c.Missed += o.Missed
	c.Wrong += o.Wrong
}
