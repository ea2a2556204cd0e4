// Package trial runs simulated fire through the nodes' own search (node/judging/search), and counts the results.
// `truceline evaluate` and `truceline accord plan` both measure with it.
//
// One honest node receives the evidence of all nations without delay. Package sim, not this one, simulates lost
// messages and votes.
package trial

import (
	"cmp"
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"

	"truceline/attribution"
	"truceline/node/judging/search"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// Weapon is a kind of fire, with the range of distances from the line at which simulations place it.
type Weapon struct {
	Name       string
	Kind       scenario.Kind
	Class      treaty.EventClass
	FromM, ToM float64
}

// The weapons. Guns stand within earshot of the line. FarGuns stand as far back as real guns do.
var (
	Guns    = Weapon{"guns", scenario.KindArtillery, treaty.ClassArtillery, 1000, 7000}
	FarGuns = Weapon{"far guns", scenario.KindArtillery, treaty.ClassArtillery, 3000, 25_000}
	Rockets = Weapon{"rockets", scenario.KindRocket, treaty.ClassRocketArtillery, 3000, 25_000}
	Mortars = Weapon{"mortars", scenario.KindMortar, treaty.ClassMortar, 500, 5000}
	Rifles  = Weapon{"rifles", scenario.KindSmallArms, treaty.ClassSmallArms, 250, 2000}
)

// Weapons lists the weapons that microphones alone can attribute.
var Weapons = [...]Weapon{Guns, Mortars, Rifles}

// Distance draws a distance from the line, in metres.
func (w Weapon) Distance(rng *rand.Rand) float64 { return w.FromM + (w.ToM-w.FromM)*rng.Float64() }

// LandingDepth draws how far beyond the line a round lands, in metres.
func LandingDepth(rng *rand.Rand) float64 { return 300 + 2700*rng.Float64() }

// TreeBelts are the assumed trees around fields.
var TreeBelts = scenario.TreeBelts{HeightM: 12, EveryM: 700}

// HighDroneM and LowDroneM are the ranges of drones' heights: above the trees, and among them.
var HighDroneM, LowDroneM = [2]float64{30, 250}, [2]float64{3, 20}

// StrikeDepthsM are the bands of distance beyond the line by which drone strikes are counted.
var StrikeDepthsM = [...][2]float64{{600, 3000}, {3000, 5000}, {5000, 10_000}, {10_000, 14_000}}

// LocatedM is the greatest error of a verdict's place at which a blast counts as located.
const LocatedM = 500

// DrawWeather gives a scenario a steady wind of up to 5 m/s from any direction.
func DrawWeather(s *scenario.Scenario, rng *rand.Rand) {
	air := s.Met[0]
	air.WindMS, air.WindFromDeg = 5*rng.Float64(), 360*rng.Float64()
	s.Met = []scenario.Met{air}
}

// Evidence converts a simulated scenario's detections to a judge's input, in the order of the accord's members.
func Evidence(net *treaty.Network, night *scenario.Run) (ev []attribution.Evidence) {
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

// Verdicts replays evidence through the search, and treats each finding as a verdict. It also returns the evidence that
// the search dropped because of a limit.
func Verdicts(
	net *treaty.Network, judge *attribution.Judge, ev []attribution.Evidence, notices *treaty.LedgerFacts,
) (all []scenario.Judged, dropped []attribution.Evidence) {
	findings, dropped := search.Replay(net, judge, batches(net, joinRounds(ev)), notices)
	for i := range findings {
		a := &findings[i]
		all = append(all, scenario.JudgedOf("", &treaty.Verdict{
			Outcome: a.Finding, Party: a.Party, Clause: a.Clause, Class: a.Class, Time: a.Time, Position: a.Position,
			Flight: a.Flight, Basis: judge.Basis(a), Ground: net.Accord.Holder(a.Control),
		}, 0))
		all[i].Contributors = a.Contributors
	}
	return all, dropped
}

// batches groups the evidence into one batch per nation and window. A detection belongs to the window in which its
// measurement ends.
func batches(net *treaty.Network, ev []attribution.Evidence) iter.Seq[search.Batch] {
	type key struct {
		window      treaty.Window
		nation      treaty.Nation
		independent bool
	}
	var keys []key
	members := map[key][]*treaty.Detection{}
	for _, e := range ev {
		end := e.Detection.Time.Value
		if t := e.Detection.Trajectory; t != nil && len(t.Points) > 0 {
			end = max(end, t.Points[len(t.Points)-1].Time)
		}
		k := key{treaty.WindowOf(end, net.Accord.Policy.Window()), e.Nation, e.Independent}
		if members[k] == nil {
			keys = append(keys, k)
		}
		members[k] = append(members[k], e.Detection)
	}
	slices.SortStableFunc(keys, func(a, b key) int { return cmp.Compare(a.window, b.window) })
	return func(yield func(search.Batch) bool) {
		for _, k := range keys {
			b := &treaty.Batch{Nation: k.nation, Window: k.window, Detections: make([]treaty.Detection, len(members[k]))}
			for i, d := range members[k] {
				b.Detections[i] = *d
			}
			if !yield(search.Batch{Batch: b, Seal: treaty.HashOf(fmt.Append(nil, k)), Independent: k.independent}) {
				return
			}
		}
	}
}

// Count holds the outcomes of a set of simulated breaches.
type Count struct {
	Shots     int `json:"shots"`
	Right     int `json:"right"`
	Undecided int `json:"undecided"`
	// Missed counts the shots with no verdict, or with NO_BREACH.
	Missed int `json:"missed"`
	// Wrong counts BREACH verdicts that name the wrong party, match no shot, or duplicate another.
	Wrong int `json:"wrong"`
	// Misplaced counts BREACH verdicts that name the right party at another of its launches.
	Misplaced int `json:"misplaced,omitempty"`
}

// Take counts one row of a table that compares verdicts with true events. A row that is not about a true breach counts
// only if its verdict is wrong.
func (c *Count) Take(r scenario.Row) {
	if r.Result == scenario.ResultWrong || r.Result == scenario.ResultTwice {
		c.Wrong++
	}
	if r.Result == scenario.ResultMisplaced {
		c.Misplaced++
	}
	if r.Event == nil || r.Event.Expect != scenario.ExpectBreach {
		return
	}
	c.Shots++
	switch r.Result {
	case scenario.ResultRight:
		c.Right++
	case scenario.ResultUndecided:
		c.Undecided++
	case scenario.ResultMissed, scenario.ResultUnseen, scenario.ResultDenied:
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
	c.Misplaced += o.Misplaced
}
