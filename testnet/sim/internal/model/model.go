// Package model is the judge of the rehearsal's protocol tier. It knows which event caused each detection, so it needs
// no physics, and what it must find is exact. It applies the accord's real map, clauses and notices.
//
// It accuses a party if plot.LeastWitnesses nations have independent evidence of the act, and:
//
//   - for a round, if the round is tracked, or two nations report its impact;
//   - for a strike, if as many nations report its passage, and either that is a missile's or the accord presumes strikes.
//
// Like the real judge, it sees only the evidence that its node gives it. It leaves each plot.Movement to the real
// judge.
package model

import (
	"cmp"
	"hash/fnv"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/node/judging/search"
	"truceline/testnet/scenario"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// New returns the judge for a modelled plot. Call p.Stage first.
func New(p *plot.Plot) search.Model {
	return func(j *attribution.Judge, evidence []attribution.Evidence) search.Analysis {
		a := &analysis{judge: j, bySignal: map[*plot.Signal]*reports{}, byRef: map[treaty.Ref]*reports{}}
		var plots []attribution.Evidence
		for _, e := range evidence {
			if s := p.SourceOf(e.Detection); s != nil && slices.Contains(s.Witnesses, e.Nation) {
				a.add(s, e)
			} else if at := e.Detection.Location; at != nil && p.MovementAt(at.Position) != nil {
				plots = append(plots, e)
			}
		}
		a.tracked, a.plot = j.Prepare(plots), p
		return a
	}
}

// analysis holds a node's evidence, grouped by the signals that caused it.
type analysis struct {
	plot     *plot.Plot
	judge    *attribution.Judge
	tracked  *attribution.Prepared // the real judge's analysis of the movements
	all      []*reports
	bySignal map[*plot.Signal]*reports
	byRef    map[treaty.Ref]*reports
}

// reports holds the detections of one signal. Its lists are sorted.
type reports struct {
	*plot.Signal
	refs                 []treaty.Ref
	nations, independent []treaty.Nation
}

func (a *analysis) add(s *plot.Signal, e attribution.Evidence) {
	r := a.bySignal[s]
	if r == nil {
		r = &reports{Signal: s}
		a.all, a.bySignal[s] = append(a.all, r), r
	}
	a.byRef[e.Ref] = r
	r.refs, r.nations = insert(r.refs, e.Ref, treaty.Ref.Compare), insert(r.nations, e.Nation, cmp.Compare)
	if e.Independent {
		r.independent = insert(r.independent, e.Nation, cmp.Compare)
	}
}

func insert[T any](set []T, item T, compare func(a, b T) int) []T {
	if i, found := slices.BinarySearchFunc(set, item, compare); !found {
		return slices.Insert(set, i, item)
	}
	return set
}

// Search returns one event for each signal in the evidence, and the real judge's events for the movements.
func (a *analysis) Search([]attribution.Event, treaty.Time) (events []attribution.Event, _ attribution.Unjudged) {
	events, _ = a.tracked.Search(nil, 0)
	for _, r := range a.all {
		events = append(events, r.event())
	}
	slices.SortStableFunc(events, func(a, b attribution.Event) int { return cmp.Compare(a.Time, b.Time) })
	return events, attribution.Unjudged{}
}

// event returns the estimate of a signal. Its error depends on the evidence, so that nodes with different evidence
// attest different times and places.
func (r *reports) event() attribution.Event {
	const varianceMm2 = 40_000 * 40_000
	h := fnv.New32a()
	for _, k := range r.nations {
		_, _ = h.Write([]byte(r.ID + string(k))) // writing to a hash cannot fail
	}
	off := int64(h.Sum32()%201) - 100
	e := attribution.Event{
		Time: r.Time.Add(time.Duration(off) * 300 * time.Microsecond), TimeSigma: int64(30 * time.Millisecond),
		Position: r.Position, Covariance: treaty.Covariance{EE: varianceMm2, NN: varianceMm2},
		Members: r.refs, Nations: r.nations, Score: float64(5 * len(r.refs)), MayBeNoise: len(r.nations) < 2,
		ClassGuess: r.Class, Impact: r.Kind == scenario.KindImpact || r.Kind == scenario.KindStrike,
		LatestArrival: r.Time.Add(plot.HeardWithin + 2*time.Second),
	}
	e.Position.LonE7 += 30 * off
	switch r.Kind {
	case scenario.KindPassage:
		e.Act = treaty.ActPassage
	case scenario.KindThunder, scenario.KindQuarry:
		e.ClassGuess = treaty.ClassOther
	}
	return e
}
