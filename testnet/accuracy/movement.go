package accuracy

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"

	"truceline/attribution"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// movers measures verdicts on people, vehicles, tanks and drones near the line, most of which break no clause. It
// repeats the simulation with two of seven nations reporting every movement on the other side of the line.
func movers(ctx context.Context, r *run) ([]Row, error) {
	nights := r.scaled(30)
	honest := func(e *scenario.Event, liars int) int {
		return len(slices.DeleteFunc(slices.Clone(e.Readers), func(i int) bool { return i >= moverNations-liars }))
	}
	var rows []Row
	for i, c := range []struct {
		what  string
		liars int
	}{{"", 0}, {", with two liars who report the other side", 2}} {
		var breaches, wrong, all, read, readRight int
		became := map[scenario.Result]int{} // results of the true breaches
		for k := range nights {
			if ctx.Err() != nil {
				return nil, ctx.Err()
			}
			r.progress(i*nights+k, 2*nights)
			table, err := scoreMovement(r.seed(k+1), c.liars)
			if err != nil {
				return nil, err
			}
			for _, x := range table.Rows {
				if x.Verdict != nil && x.Verdict.Outcome == treaty.Breach {
					breaches++
				}
				if x.Event != nil && x.Event.Expect == scenario.ExpectBreach {
					all++
					became[x.Result]++
					if honest(x.Event, c.liars) >= treaty.Faulty(moverNations)+2 {
						if read++; x.Result == scenario.ResultRight {
							readRight++
						}
					}
				}
			}
			wrong += table.Count[scenario.ResultWrong] + table.Count[scenario.ResultTwice]
		}
		right := with(share(became[scenario.ResultRight], all),
			"true breaches with the right verdict"+c.what)
		right.Note = fmt.Sprintf("%d right, %d by the wrong party, %d NO_BREACH, %d INCONCLUSIVE, %d no event",
			became[scenario.ResultRight],
			became[scenario.ResultWrong], became[scenario.ResultDenied], became[scenario.ResultUndecided],
			became[scenario.ResultMissed]+became[scenario.ResultUnseen])
		rows = append(rows,
			with(share(wrong, breaches), "crossings, flights and tanks: false or duplicate breaches"+
				c.what).atMost(0), right.reported(),
			with(share(readRight, read), "the right verdict, where four honest nations could read the markings"+
				c.what).reported())
	}
	return rows, nil
}

const (
	moverNations = 7
	moverLineKm  = 12 // length of the line in the scenario "movement"
)

// These tables keep related parts of the scenario "movement" together when drawMovement shifts them along the line.
var (
	// `company` maps the ID of a moving person or vehicle to the ID of its companion, which gets the same shift.
	company = map[string]string{"p2": "p1", "m2": "m1", "h2": "h1"}
	// `woods` gives, for each entry of Scenario.Cover, the ID of the person or vehicle that the cover hides.
	woods = []string{"h1", "k1"}
)

// drawMovement returns a random variant of the scenario "movement". The acts are the same, but their positions along
// the line, their speeds and the sensor layout differ.
func drawMovement(seed uint64) (*scenario.Scenario, error) {
	s, err := scenario.Builtin("movement")
	if err != nil {
		return nil, err
	}
	rng := rand.New(rand.NewPCG(seed, 34))
	s.Seed = seed
	shift, pace := map[string]float64{}, map[string]float64{}
	for i := range s.Movers {
		m := &s.Movers[i]
		lead := cmp.Or(company[m.ID], m.ID)
		if lead == m.ID {
			first, last := float64(moverLineKm), 0.0
			for _, w := range m.Path {
				first, last = min(first, w.AlongKm), max(last, w.AlongKm)
			}
			const edge = 0.6
			shift[lead] = edge - first + rng.Float64()*(moverLineKm-2*edge-(last-first))
			pace[lead] = 0.75 + 0.4*rng.Float64()
		}
		m.SpeedMS *= pace[lead]
		for k := range m.Path {
			m.Path[k].AlongKm += shift[lead]
		}
	}
	for i, m := range woods {
		for k := range s.Cover[i].AlongKm {
			s.Cover[i].AlongKm[k] += shift[m]
		}
	}
	return s, nil
}

// scoreMovement compares the verdicts on one scenario from drawMovement with the truth. The last `liars` nations lie:
// they report every movement on the other side of the line.
func scoreMovement(seed uint64, liars int) (*scenario.Table, error) {
	s, err := drawMovement(seed)
	if err != nil {
		return nil, err
	}
	n, err := nightOf(s, moverNations)
	if err != nil {
		return nil, err
	}
	if liars > 0 {
		lie, err := nightOf(s.OtherSide(), moverNations)
		if err != nil {
			return nil, err
		}
		lies := map[treaty.Nation]bool{}
		for _, k := range n.net.Nations()[moverNations-liars:] {
			lies[k] = true
		}
		var ev []attribution.Evidence
		for _, e := range n.ev {
			if !lies[e.Nation] {
				ev = append(ev, e)
			}
		}
		for _, e := range lie.ev {
			if lies[e.Nation] {
				ev = append(ev, e)
			}
		}
		n.ev = ev
	}
	return n.score(), nil
}
