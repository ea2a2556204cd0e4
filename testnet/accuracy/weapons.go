package accuracy

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// clearlyHeard is the number of sensors that must have heard a shot for its weapon classification to be scored.
const clearlyHeard = 8

// weapons measures whether a breach cites the clause for its weapon, on 35 km with 60 stations. Guns, mortars and
// rocket launchers fire first with their usual charges, and then with random ones, which is harder: a gun with a weak
// charge sounds like a mortar.
func weapons(ctx context.Context, r *run) ([]Row, error) {
	var rows []Row
	hours, length := r.hours(20)
	for i, c := range []struct {
		what   string
		charge func(*rand.Rand, scenario.Kind) float64
		liars  int
	}{
		{"", func(*rand.Rand, scenario.Kind) float64 { return 0 }, 0},
		{", with all charges", anyCharge, 0},
		{", with all charges and two nations that swap guns and mortars", anyCharge, 2},
	} {
		var t findings
		for hour := range hours {
			n, err := duel(r.seed(hour), length, c.charge)
			if err != nil {
				return nil, err
			}
			n.swapWeapons(n.net.Nations()[:c.liars])
			if err := t.addNight(ctx, n); err != nil {
				return nil, err
			}
			r.progress(i*hours+hour, 3*hours)
		}
		reached := share(t.right, t.breaches)
		reached.What = "breaches by heavy weapons, heard by 8 sensors, that name the weapon's clause" + c.what
		general := t.breaches - t.right - t.wrong
		reached.Note = fmt.Sprintf("%d name it, %d another one, %d the general clause", t.right, t.wrong, general)
		if i == 0 {
			reached = reached.atLeast(80)
		} else {
			reached = reached.reported()
		}
		rightly := with(share(t.right, t.right+t.wrong), "right clause, where one is named"+c.what)
		ofAll := share(t.right, t.played)
		ofAll.What = "all breaches by heavy weapons: found, with the right clause" + c.what
		ofAll.Note = fmt.Sprintf("%d are not found: %s", t.played-t.breaches, t.why)
		blamed := with(share(t.blamed, t.breaches+t.blamed), "wrong BREACH verdicts"+c.what)
		rows = append(rows, reached, rightly.atLeast(99), ofAll.reported(), blamed.atMost(0))
	}
	return rows, nil
}

// findings counts the verdicts on heavy weapons' shots.
type findings struct {
	played int // true breaches that at least clearlyHeard sensors heard
	// `breaches` counts the breaches found. Of these, `right` counts the ones that cite the clause for the true weapon,
	// and `wrong` the ones that cite the clause for another weapon.
	breaches, right, wrong int
	blamed                 int // breaches attributed to a party that did not fire
	why                    losses
}

// losses counts the breaches that were not found, by cause.
type losses struct{ few, landed, side, other int }

func (l losses) String() string {
	return fmt.Sprintf("without some two of seven nations %d have four arrivals left or fewer, "+
		"%d could be a shell that landed, %d be on the other side; %d others", l.few, l.landed, l.side, l.other)
}

// addNight judges the evidence of one simulated run, and adds the results to t.
func (t *findings) addNight(ctx context.Context, n *night) error {
	for k := range n.truth {
		if e := &n.truth[k]; e.Expect == scenario.ExpectBreach && e.Heard >= clearlyHeard {
			t.played++
		}
	}
	prepared := n.judge.Prepare(n.ev)
	es := prepared.Associate()
	for k, origin := range n.origins(es) {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if origin == nil {
			origin = &scenario.Event{}
		}
		got := prepared.Assess(es[k], new(treaty.LedgerFacts))
		switch breach := got.Finding == treaty.Breach; {
		case breach && got.Party != origin.Party:
			t.blamed++
		case origin.Expect != scenario.ExpectBreach || origin.Heard < clearlyHeard:
		case !breach:
			t.why.add(n, &es[k], &got)
		default:
			t.breaches++
			if got.Clause == clauseOn(n.net.Accord, origin.Class) {
				t.right++
			} else if got.Clause.Parent() != "" {
				t.wrong++
			}
		}
	}
	return nil
}

// add counts a breach that was not found under its likely cause. A finding must hold without any two nations, so `add`
// asks what evidence could remain after two nations are left out.
func (l *losses) add(n *night, e *attribution.Event, got *treaty.Assessment) {
	heard, says := map[treaty.Nation]int{}, map[treaty.Nation]int{}
	for i := range n.ev {
		ev := &n.ev[i]
		if _, member := slices.BinarySearchFunc(e.Members, ev.Ref, treaty.Ref.Compare); !member {
			continue
		}
		heard[ev.Nation]++
		switch ev.Detection.Arrival.Phase {
		case treaty.PhaseMuzzleBlast:
			says[ev.Nation]++
		case treaty.PhaseImpactBlast:
			says[ev.Nation]--
		}
	}
	muzzles := 0 // nations that report a muzzle blast, minus those that report an impact
	for _, k := range says {
		muzzles += cmp.Compare(k, 0)
	}
	most := slices.Sorted(maps.Values(heard))
	switch {
	case len(e.Members)-most[len(most)-1]-most[max(0, len(most)-2)] <= 4:
		l.few++
	case muzzles <= 2:
		l.landed++
	case slices.Contains(got.Reasons, treaty.ReasonCloseToLine):
		l.side++
	default:
		l.other++
	}
}

// duel plays a night in which heavy weapons of both sides fire, and every round lands on the other side.
func duel(seed uint64, length time.Duration, charge func(*rand.Rand, scenario.Kind) float64) (*night, error) {
	const km = 35
	s, err := scenario.Rate(1300+seed, 60, length, 60, km)
	if err != nil {
		return nil, err
	}
	s.Events = slices.DeleteFunc(s.Events, func(e scenario.EventSpec) bool { return e.Kind == scenario.KindSmallArms })
	rng := rand.New(rand.NewPCG(seed, 11))
	for i := range s.Events {
		e := &s.Events[i]
		e.Charge = charge(rng, e.Kind)
		e.ImpactAlongKm = min(max(e.AlongKm+2*rng.NormFloat64(), 0), km)
		e.ImpactOffM = 300 + 4000*rng.Float64()
	}
	n, err := nightOf(s, lineNations)
	if err != nil {
		return nil, err
	}
	for i := range n.ev {
		if a := n.ev[i].Detection.Arrival; a != nil {
			a.AmplitudeMB += int64(100 * extraLevelSigmaDB * rng.NormFloat64())
		}
	}
	return n, nil
}

// extraLevelSigmaDB is the standard deviation, in dB, by which `duel` varies a blast's level between sensors, on top of
// the variation that package scenario simulates. It models that a gun is louder ahead than behind, and that the loss
// over open country differs between paths.
const extraLevelSigmaDB = 6

// swapWeapons makes the liars report every gun as a mortar and every mortar as a gun, in class, period and level.
func (n *night) swapWeapons(liars []treaty.Nation) {
	const between = 28_000 // period in microseconds that separates mortars from guns
	for i := range n.ev {
		d := n.ev[i].Detection
		if a := d.Arrival; a != nil && slices.Contains(liars, n.ev[i].Nation) {
			if a.PeriodUs < between {
				d.Class, a.PeriodUs, a.AmplitudeMB = treaty.ClassArtillery, a.PeriodUs*5/2, a.AmplitudeMB+1500
			} else {
				d.Class, a.PeriodUs, a.AmplitudeMB = treaty.ClassMortar, a.PeriodUs*2/5, a.AmplitudeMB-1500
			}
		}
	}
}

// anyCharge draws a weapon's propellant charge from a log-uniform distribution, as a multiple of its usual charge. Guns
// burn 1.5 to 12 kg, usually 8 kg. Mortars burn 0.05 to 0.7 kg, usually 0.5 kg.
func anyCharge(rng *rand.Rand, k scenario.Kind) float64 {
	switch k {
	case scenario.KindArtillery:
		return 0.19 * math.Pow(8, rng.Float64())
	case scenario.KindMortar:
		return 0.1 * math.Pow(14, rng.Float64())
	}
	return 0
}

// clauseOn returns the most specific clause that forbids fire of the given class. A scenario's accord has only one such
// clause.
func clauseOn(a *treaty.Accord, class treaty.EventClass) (id treaty.ClauseID) {
	for i := range a.Clauses { // clauses are sorted, so a subclause follows its parent
		if c := &a.Clauses[i]; c.Act == treaty.ActFire && slices.Contains(c.Classes, class) {
			id = c.ID
		}
	}
	return id
}
