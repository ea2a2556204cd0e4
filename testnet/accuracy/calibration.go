package accuracy

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"truceline/testnet/scenario"
	"truceline/treaty"
)

// sideForecast is the stated probability p that a shot came from side A, and whether it did.
type sideForecast struct {
	p float64
	a bool
}

// specificClasses lists the classes that identify a source, unlike a generic class such as EXPLOSION.
var specificClasses = []treaty.EventClass{
	treaty.ClassArtillery, treaty.ClassMortar, treaty.ClassRocketArtillery, treaty.ClassSmallArms,
	treaty.ClassQuarryBlast, treaty.ClassThunder,
}

// control measures whether the probability that an assessment states for each side of the line is calibrated, and
// counts the wrong verdicts. The shots are 20 m to 1.5 km from the line. Every event that the search finds counts,
// whatever its position error. If such an event did not happen, accusing either party is wrong.
func control(ctx context.Context, r *run) ([]Row, error) {
	var all []sideForecast
	sure, wrong, named, rightly, events := 0, 0, 0, 0, 0
	of := map[treaty.Finding]int{}
	falsely := 0
	hours, length := r.hours(6)
	for hour := range hours {
		n, err := lineNight(r.seed(900+hour), 400, length, func(s *scenario.Scenario) {
			for i := range s.Events {
				s.Events[i].OffM = 20 + math.Mod(s.Events[i].OffM*7919, 1480)
			}
		})
		if err != nil {
			return nil, err
		}
		prepared := n.judge.Prepare(n.ev)
		es := prepared.Associate()
		a := n.net.Accord.Parties[0].Code
		for i, origin := range n.origins(es) {
			if ctx.Err() != nil {
				return nil, ctx.Err()
			}
			r.progress(hour*len(es)+i, hours*len(es))
			if origin == nil {
				origin = &scenario.Event{}
			}
			got := prepared.Assess(es[i], new(treaty.LedgerFacts))
			events++
			of[got.Finding]++
			if got.Finding == treaty.Breach && got.Party != origin.Party {
				falsely++
			}
			if slices.Contains(specificClasses, got.Class) {
				named++
				if got.Class == origin.Class {
					rightly++
				}
			}
			pa, pb := float64(got.Control.A), float64(got.Control.B)
			if pa+pb == 0 || origin.Party == "" {
				continue
			}
			x := sideForecast{pa / (pa + pb), origin.Party == a}
			all = append(all, x)
			if max(x.p, 1-x.p) > 0.95 {
				sure++
				if (x.p > 0.5) != x.a {
					wrong++
				}
			}
		}
	}
	e := Row{
		What:  "expected calibration error of the side (15 bins of equal mass)",
		Value: calibrationError(all), N: len(all),
	}
	e.Note = fmt.Sprintf("%d more events are false, or name no side", events-len(all))
	blamed := with(share(falsely, of[treaty.Breach]), "wrong BREACH verdicts")
	blamed.Note = fmt.Sprintf("of %d events %d name the right party, %d a wrong one, %d are INCONCLUSIVE, %d NO_BREACH",
		events, of[treaty.Breach]-falsely, falsely, of[treaty.Inconclusive], of[treaty.NoBreach])
	weapons := with(share(rightly, named), "right weapon, where one is named (at 80 % probability)")
	weapons.Note = fmt.Sprintf("%d events name no weapon", events-named)
	return []Row{
		e.atMost(0.01),
		with(share(wrong, sure), "wrong side, although 95 % sure").atMost(0.5),
		blamed.atMost(0),
		weapons.atLeast(80),
	}, nil
}

// calibrationError returns the expected calibration error: the mean difference between stated probability and observed
// frequency, over 15 bins of equal size.
func calibrationError(all []sideForecast) float64 {
	slices.SortFunc(all, func(a, b sideForecast) int { return cmp.Compare(a.p, b.p) })
	const bins = 15
	sum := 0.0
	for b := range bins {
		part := all[b*len(all)/bins : (b+1)*len(all)/bins]
		p, a := 0.0, 0.0
		for _, x := range part {
			p += x.p
			if x.a {
				a++
			}
		}
		sum += math.Abs(p - a)
	}
	return sum / float64(max(1, len(all)))
}
