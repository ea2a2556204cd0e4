package accuracy

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"truceline/attribution/cover"
	"truceline/testnet/scenario"
	"truceline/testnet/trial"
	"truceline/treaty"
)

// sectorNights is the number of simulated runs for each behaviour of the nations in sectorConditions, at the default
// sample size.
const sectorNights = 20

// A condition is the nations' behaviour in a night of the scenario "sectors".
type condition struct {
	name string
	// thin halves the number of microphones. The share of right verdicts then has no required minimum.
	thin  bool
	apply func(*sectorNight) error
}

var sectorConditions = []condition{
	{name: "all honest"},
	{name: "e watchers of each stretch are mute", apply: (*sectorNight).mute},
	{name: "e watchers of each stretch report the other side", apply: (*sectorNight).mirror},
	{name: "outsiders claim sensors everywhere and invent shots", apply: (*sectorNight).intrude},
	{name: "all honest, two microphones a km", thin: true},
}

// sectors measures 35 unequal nations along 1,200 km, with a few watchers at each place.
func sectors(ctx context.Context, r *run) (rows []Row, err error) {
	nights := r.scaled(sectorNights)
	// If the sample size scales to less than one night, play one night on a part of the line.
	portion := min(1, float64(sectorNights*r.Scenes)/defaultScenes)
	results := make([][]sectorResult, len(sectorConditions))
	var done atomic.Int64
	workers, ctx := errgroup.WithContext(ctx)
	workers.SetLimit(runtime.GOMAXPROCS(0))
	for i, c := range sectorConditions {
		results[i] = make([]sectorResult, nights)
		for k := range nights {
			workers.Go(func() error {
				if err := ctx.Err(); err != nil {
					return err
				}
				n, err := newSectorNight(r.seed(k+1), portion, c)
				if err != nil {
					return err
				}
				results[i][k] = n.result()
				r.progress(int(done.Add(1)), len(sectorConditions)*nights)
				return nil
			})
		}
	}
	if err := workers.Wait(); err != nil {
		return nil, err
	}
	for i, c := range sectorConditions {
		rows = append(rows, c.rows(results[i])...)
	}
	return rows, nil
}

// sectorResult holds the results of one night of the scenario "sectors".
type sectorResult struct {
	heavy, rifles, covered trial.Count
	// wrong describes each wrong verdict anywhere on the line, including those on impacts and on invented shots.
	wrong []string
	// `invented` counts the false shots that only nations from outside the sector reported. `believed` counts the
	// invented shots that got a BREACH verdict.
	invented, believed int
}

func (n *sectorNight) result() (out sectorResult) {
	verdicts := n.verdicts()
	start := treaty.TimeOf(n.scenario.Start)
	hearing := n.hearing(treaty.DayOf(start), start)
	// An invented shot may lie beside a true one. So only the verdicts that match no true event are compared with the
	// invented shots.
	var unexplained []scenario.Judged
	for _, row := range scenario.Score(n.truth, verdicts).Rows {
		if row.Event == nil {
			unexplained = append(unexplained, *row.Verdict)
		}
		if v := row.Verdict; row.Result == scenario.ResultWrong || row.Result == scenario.ResultTwice {
			out.wrong = append(out.wrong, fmt.Sprintf("seed %d at %s", n.scenario.Seed, v.Time.Sub(start)))
		}
		e := row.Event
		if e == nil || e.Expect != scenario.ExpectBreach || !n.counts(e) {
			continue
		}
		if e.Kind == scenario.KindSmallArms {
			out.rifles.Take(row)
		} else {
			out.heavy.Take(row)
		}
		if n.covered(hearing, e) {
			out.covered.Take(row)
		}
	}
	for _, row := range scenario.Score(n.invented, unexplained).Rows {
		if row.Event == nil || row.Event.Expect != scenario.ExpectBreach {
			continue
		}
		out.invented++
		if row.Verdict != nil && row.Verdict.Outcome == treaty.Breach {
			out.believed++
		}
	}
	return out
}

// covered reports whether shot e came from a cell that h marks as covered.
func (n *sectorNight) covered(h *cover.Hearing, e *scenario.Event) bool {
	kind := slices.IndexFunc(cover.Kinds[:], func(k cover.Kind) bool { return k.Class == e.Class })
	if mm := int64(e.LineM * 1000); mm < cover.Kinds[kind].FromMm || mm > cover.Kinds[kind].ToMm {
		return false
	}
	a := n.net.Accord
	along, _ := a.Along(e.Position, e.Time)
	side := slices.IndexFunc(a.Parties, func(p treaty.PartyInfo) bool { return p.Code == e.Party })
	cell := slices.Index(h.Cells(), cover.Cell{Km: int(along / treaty.CoverageKmMm), Kind: kind, Side: side})
	return cell >= 0 && h.Covered(cell)
}

func (c condition) rows(nights []sectorResult) []Row {
	right := func(what string, must float64, of func(sectorResult) trial.Count) Row {
		var sum trial.Count
		var parts []part
		for _, n := range nights {
			sum.Add(of(n))
			parts = append(parts, part{of(n).Right, of(n).Shots})
		}
		row := with(shareOverNights(parts), what)
		row.Note = fmt.Sprintf("%d right, %d undecided, %d missed", sum.Right, sum.Undecided, sum.Missed)
		if c.thin || must == 0 {
			return row.reported()
		}
		return row.atLeast(must)
	}
	rows := []Row{
		right(c.name+": guns and mortars right", 95, func(n sectorResult) trial.Count { return n.heavy }),
		right("rifles", 0, func(n sectorResult) trial.Count { return n.rifles }),
		right("all shots", 85, func(n sectorResult) trial.Count {
			n.heavy.Add(n.rifles)
			return n.heavy
		}),
		right("shots from covered places", cover.FoundHonest, func(n sectorResult) trial.Count { return n.covered }),
	}
	var wrong []string
	var believed []part
	spoiled := 0
	for _, n := range nights {
		wrong = append(wrong, n.wrong...)
		spoiled += min(1, len(n.wrong))
		believed = append(believed, part{n.believed, n.invented})
	}
	row := with(share(spoiled, len(nights)), "nights with a wrong verdict")
	if len(wrong) > 0 {
		row.Note = fmt.Sprintf("%d wrong: %q", len(wrong), wrong[:min(10, len(wrong))])
	}
	rows = append(rows, row.atMost(0))
	if row := shareOverNights(believed); row.N > 0 {
		rows = append(rows, with(row, "invented shots that became a breach").atMost(0))
	}
	return rows
}
