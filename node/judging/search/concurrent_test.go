package search

import (
	"math"
	"reflect"
	"slices"
	"sync"
	"testing"
	"time"

	"truceline/attribution"
	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/internal/fullset"
	"truceline/treaty"
)

// Several workers assess a barrage's events in reverse order, beside the next search. Would catch a cache that makes a
// result depend on which assessments came before it and, under the race detector, any unguarded shared state.
func TestResultsDoNotDependOnTheWorkers(t *testing.T) {
	fullset.InCI(t)
	net := twoStretches()
	judge, err := attribution.New(attribution.Config{Net: net})
	if err != nil {
		t.Fatal(err)
	}
	w := worldtest.New(2, 4, 40, 12_000, 3_000)
	w.Weather(10_000)
	w.Barrage(2500, 3000, 20, worldtest.Howitzer, nil)
	w.Far(func(far *worldtest.World) {
		far.Weather(10_000)
		for i := range 3 {
			gun, at := ground.Vec{1000, 3000, 0}, float64(5+15*i)
			far.Shoot(gun[0], gun[1], at, worldtest.Howitzer, nil)
			far.Radar(i, ground.Vec{0, -7000, 0}, gun, at, 250, 0.7, math.Pi, 6)
		}
	})
	store := NewStore(net)
	for _, b := range batchesOf(net, w) {
		store.Add(b)
	}
	after := func(d time.Duration) Snapshot {
		return store.Live(treaty.WindowOf(w.Start.Add(d), net.Accord.Policy.Window()))
	}
	first, second := after(46*time.Second), after(time.Minute)

	judgeOn := func(workers int) (assessments []Assessment, next Result) {
		s := &Searcher{Judge: judge, Sightings: NewSightings(net).Before}
		found := s.Find(&first, nil)
		assessments = make([]Assessment, len(found.Events))
		jobs := []func(){func() { next = s.Find(&second, found.All) }}
		for i := range found.Events {
			jobs = append(jobs, func() {
				assessments[i] = s.Assess(&first, found.All, &found.Events[i], Grounds{Facts: new(treaty.LedgerFacts)}, LastLook)
			})
		}
		if workers > 1 {
			slices.Reverse(jobs[1:])
		}
		var all sync.WaitGroup
		for worker := range workers {
			all.Go(func() {
				for i := worker; i < len(jobs); i += workers {
					jobs[i]()
				}
			})
		}
		all.Wait()
		return assessments, next
	}
	want, wantNext := judgeOn(1)
	breaches := slices.DeleteFunc(slices.Clone(want), func(a Assessment) bool { return a.Finding != treaty.Breach })
	if len(breaches) < 10 || !slices.ContainsFunc(wantNext.All, func(e attribution.Event) bool { return e.Dense }) {
		t.Fatalf("%d breaches among %d events, or no dense fire: this tests nothing", len(breaches), len(want))
	}
	if got, gotNext := judgeOn(4); !reflect.DeepEqual(got, want) || !reflect.DeepEqual(gotNext, wantNext) {
		t.Error("four workers have other results than one")
	}
}
