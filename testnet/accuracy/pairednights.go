package accuracy

import (
	"context"
	"fmt"
	"runtime"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"truceline/testnet/scenario"
	"truceline/testnet/trial"
	"truceline/treaty"
)

// playNights simulates n scenarios in parallel, with the nations and sensors of the reference night. `draw` returns
// each scenario. Each is played twice, without and with liars, so that the two results differ by the liars alone.
func playNights(ctx context.Context, r *run, n int, draw func(seed uint64) (*scenario.Scenario, error)) (nightCounts, error) {
	counts := make(nightCounts, 2*n)
	var done atomic.Int64
	workers, ctx := errgroup.WithContext(ctx)
	workers.SetLimit(runtime.GOMAXPROCS(0))
	for i := range counts {
		workers.Go(func() error {
			if err := ctx.Err(); err != nil {
				return err
			}
			s, err := draw(r.seed(i / 2))
			if err != nil {
				return err
			}
			played, err := playReference(s, i%2 == 1)
			if err != nil {
				return err
			}
			judge := played.judge.WithCancel(ctx)
			verdicts, dropped := trial.Verdicts(played.net, judge, played.ev, new(treaty.LedgerFacts))
			if err := ctx.Err(); err != nil {
				return err
			}
			table := scenario.Score(played.truth, verdicts)
			counts[i] = countNight(table, s)
			counts[i].dropped, counts[i].site = len(dropped), countSites(table, played.truth, played.net.Accord)
			r.progress(int(done.Add(1)), len(counts))
			return nil
		})
	}
	return counts, workers.Wait()
}

// nightCounts holds the results of several simulated nights. Each night is listed without liars, and then with them.
type nightCounts []nightCount

// outcomes returns one row for each kind of act that occurred. The row's value is the share of acts attributed to the
// right party, by measurement or by presumption.
func (nights nightCounts) outcomes() (rows []Row) {
	for kind, name := range kindNames {
		sum := Outcomes{Kind: name}
		for i := range nights {
			o := &nights[i].kinds[kind]
			sum.Named, sum.Presumed, sum.OriginKnown = sum.Named+o.Named, sum.Presumed+o.Presumed, sum.OriginKnown+o.OriginKnown
			sum.Undecided, sum.Missed, sum.Wrong = sum.Undecided+o.Undecided, sum.Missed+o.Missed, sum.Wrong+o.Wrong
			sum.Misplaced += o.Misplaced
		}
		if row := nights.attributed(name, kind).reported(); row.N > 0 {
			row.Outcomes = &sum
			rows = append(rows, row)
		}
	}
	return rows
}

// attributed returns the share of the acts of the given kinds that were attributed to the right party, by measurement
// or by presumption.
func (nights nightCounts) attributed(what string, kinds ...int) Row {
	acts := 0
	for i := 0; i < len(nights); i += 2 {
		for _, kind := range kinds {
			acts += nights[i].acts[kind]
		}
	}
	row := nights.share(what+" named or presumed", func(c *nightCount) (p part) {
		for _, kind := range kinds {
			o := &c.kinds[kind]
			p.k, p.n = p.k+o.Named+o.Presumed, p.n+o.All()
		}
		return p
	})
	row.Count.Acts, row.WithoutLiars.Acts, row.WithLiars.Acts = acts, acts, acts
	return row
}

// share returns a proportion over all simulated nights, and its halves without and with liars.
func (nights nightCounts) share(what string, of func(*nightCount) part) Row {
	pairs := make([]part, (len(nights)+1)/2) // the two plays of a night are one sample
	var halves [2]part
	for i := range nights {
		p := of(&nights[i])
		pairs[i/2], halves[i%2] = pairs[i/2].plus(p), halves[i%2].plus(p)
	}
	row := with(shareOverNights(pairs), what).ofActs(halves[0].n)
	row.WithoutLiars, row.WithLiars = share(halves[0].k, halves[0].n).Count, share(halves[1].k, halves[1].n).Count
	row.Note = fmt.Sprintf("%s without liars, %s with them", row.WithoutLiars, row.WithLiars)
	return row
}

// missions returns the share of the batteries and salvoes of which at least one round is named.
func (nights nightCounts) missions() Row {
	return nights.share("batteries and salvoes with a named round", func(c *nightCount) part { return c.missions })
}

// errors returns the rows for wrong verdicts, verdicts without a true event, and dropped detections.
func (nights nightCounts) errors() (wrong, onNothing, dropped Row) {
	var when []string
	dropped = Row{What: "detections beyond a limit, which a node reports", N: len(nights)}
	for i := range nights {
		when = append(when, nights[i].wrong...)
		dropped.Value += float64(nights[i].dropped)
	}
	wrong = Row{What: "wrong verdicts", Value: float64(len(when)), N: len(nights)}
	if len(when) > 0 {
		wrong.Note = fmt.Sprintf("%q", when[:min(10, len(when))])
	}
	return wrong, nights.share("verdicts on nothing", func(c *nightCount) part { return c.onNothing }), dropped
}

// misplaced returns the row that counts the breaches of the right party at another of its launches.
func (nights nightCounts) misplaced() Row {
	row := Row{What: "breaches placed at another launch of the right party", N: len(nights)}
	for i := range nights {
		row.Value += float64(nights[i].misplaced)
	}
	return row.reported()
}
