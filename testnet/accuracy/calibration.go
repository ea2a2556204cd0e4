package accuracy

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"truceline/testnet/feed"
	"truceline/treaty"
)

// said is a probability of side A and whether it was A.
type said struct {
	p float64
	a bool
}

// sources are the classes that say what it was, and not only that there was a bang.
var sources = []treaty.EventClass{
	treaty.ClassArtillery, treaty.ClassMortar, treaty.ClassRocketArtillery, treaty.ClassSmallArms,
	treaty.ClassQuarryBlast, treaty.ClassThunder,
}

// control: whether the probabilities of sides are true, and what is decided, for shots from 20 m to 1.5 km off the
// line. Every event that is found counts, wherever it was placed; one that was made up is nobody's shot.
func control(ctx context.Context, r *run) ([]Row, error) {
	var all []said
	sure, wrong, named, rightly, events := 0, 0, 0, 0, 0
	of := map[treaty.Finding]int{}
	falsely := 0
	hours, length := r.hours(6)
	for hour := range hours {
		n, err := line(r.seed(900+hour), 400, length, func(s *feed.Scenario) {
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
				origin = &feed.Event{}
			}
			got := prepared.Assess(es[i], new(treaty.Docket))
			events++
			of[got.Finding]++
			if got.Finding == treaty.Breach && got.Party != origin.Party {
				falsely++
			}
			if slices.Contains(sources, got.Class) {
				named++
				if got.Class == origin.Class {
					rightly++
				}
			}
			pa, pb := float64(got.Control.A), float64(got.Control.B)
			if pa+pb == 0 || origin.Party == "" {
				continue
			}
			x := said{pa / (pa + pb), origin.Party == a}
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

// calibrationError is the mean over bins of equal mass of how far the said probability is from what happened.
func calibrationError(all []said) float64 {
	slices.SortFunc(all, func(a, b said) int { return cmp.Compare(a.p, b.p) })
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
