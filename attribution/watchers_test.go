package attribution

import (
	"fmt"
	"reflect"
	"slices"
	"testing"

	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// middleKm is how far along the test line the origin of a worldtest.World lies.
const middleKm = 74.6

// stretch returns a stretch between two distances east of the world's origin, watched by some of treatytest.Names.
func stretch(fromKm, toKm float64, first, watchers int) treaty.Stretch {
	return treaty.Stretch{
		ID: fmt.Sprint("from ", fromKm), FromMm: int64((middleKm + fromKm) * 1e6), ToMm: int64((middleKm + toKm) * 1e6),
		Watchers: treaty.ListOf(treatytest.Names[first : first+watchers]...),
	}
}

func watchedBy(stretches ...treaty.Stretch) func(*treaty.Accord) {
	return func(a *treaty.Accord) { a.Policy.Rules, a.Stretches = 2, stretches }
}

// outsiders returns a world whose sensors, between two distances east, belong to three nations from the fifth on.
func outsiders(seed uint64, fromKm, toKm float64, play func(*worldtest.World)) []Evidence {
	w := worldtest.New(seed, 3, 24, (toKm-fromKm)*1000, 3_500)
	for i := range w.At {
		w.At[i][0] += (fromKm + toKm) * 500
	}
	play(w)
	ev := make([]Evidence, len(w.Evidence)) // omit the distant nations, which the watchers' evidence already has
	for i := range ev {
		ev[i] = Evidence(w.Evidence[i])
		ev[i].Nation = treatytest.Names[4+slices.Index(treatytest.Names, ev[i].Nation)]
		ev[i].Ref.Seal = treaty.HashOf([]byte(ev[i].Nation))
	}
	return ev
}

func assessAll(t *testing.T, j *Judge, ev []Evidence) (out []treaty.Assessment) {
	t.Helper()
	p := j.Prepare(ev)
	for _, e := range p.Associate() {
		a := p.Assess(e, new(treaty.LedgerFacts))
		check(t, a)
		out = append(out, a)
	}
	return out
}

func breachesIn(as []treaty.Assessment) (n int) {
	for _, a := range as {
		if a.Finding == treaty.Breach {
			n++
		}
	}
	return n
}

// watchedShot returns a world in which four nations hear a howitzer.
func watchedShot(seed uint64) *worldtest.World {
	w := worldtest.New(seed, 4, 20, 9_000, 3_500)
	w.Weather(12_000)
	w.Shoot(-700, 2_400, 40, worldtest.Howitzer, nil)
	return w
}

// Three nations that watch elsewhere claim microphones, a frost and a shot of their own beside four watchers. Would
// catch any change to the watchers' events or assessments.
func TestOutsidersChangeNothing(t *testing.T) {
	t.Parallel()
	watched := newJudge(t, 8, watchedBy(stretch(-20, 20, 0, 4), stretch(40, 70, 4, 4)))
	open, invented := newJudge(t, 8, nil), 0
	for seed := range uint64(4) {
		honest := of(watchedShot(seed).Evidence)
		lies := outsiders(seed, -5, 5, func(w *worldtest.World) {
			w.Temp = -15
			w.Weather(12_000)
			w.Shoot(900, -2_000, 41, worldtest.Howitzer, nil)
			w.Clutter(60, 80)
		})
		all := slices.Concat(honest, lies)
		want := assessAll(t, watched, honest)
		if breachesIn(want) != 1 || !reflect.DeepEqual(watched.Associate(all), watched.Associate(honest)) ||
			!reflect.DeepEqual(assessAll(t, watched, all), want) {
			t.Errorf("seed %d: %+v with the outsiders, %+v without", seed, assessAll(t, watched, all), want)
		}
		if a := watched.Assess(all, watched.Associate(all)[0]); !reflect.DeepEqual(a, want[0]) {
			t.Errorf("seed %d: unprepared, %+v", seed, a)
		}
		invented += breachesIn(assessAll(t, open, lies))
	}
	if invented == 0 {
		t.Error("the outsiders' shot is not a breach even without watchers, so it tests nothing")
	}
}

// Three nations hear a shot 2 km inside another stretch. Would catch neighbouring watchers that do not count, and
// nations that count although they watch no stretch, whether the event comes from the search or from a proposal.
func TestNeighboursCountOutsidersDoNot(t *testing.T) {
	t.Parallel()
	ev := outsiders(3, 0.2, 7, func(w *worldtest.World) {
		w.Weather(12_000)
		w.Shoot(-2_000, 2_000, 40, worldtest.Howitzer, nil)
	})
	neighbours := newJudge(t, 8, watchedBy(stretch(-30, 0, 0, 4), stretch(0, 30, 4, 4)))
	if as := assessAll(t, neighbours, ev); breachesIn(as) != 1 {
		t.Fatalf("heard by neighbours: %+v", as)
	}
	// No watchers are named east of the stretch, so any nation's microphones may stand there.
	strangers := newJudge(t, 8, watchedBy(stretch(-30, 0, 0, 4)))
	if es := strangers.Associate(ev); len(es) != 0 {
		t.Errorf("outsiders made %d events", len(es))
	}
	e := neighbours.Associate(ev)[0]
	if a := strangers.Assess(ev, e); a.Finding != treaty.Inconclusive || len(a.Contributors) != 0 {
		t.Errorf("outsiders' proposal: %+v", a)
	}
}

// Would catch a fault bound e that follows the number of nearby nations instead of the accord, or a finding that was
// tested with the lower e of the adjacent stretch.
func TestResilienceIsTheStretchs(t *testing.T) {
	t.Parallel()
	w := worldtest.New(5, 8, 40, 9_000, 3_500)
	w.Weather(12_000)
	w.Shoot(100, 2_400, 40, worldtest.Howitzer, nil)
	ev := of(w.Evidence)
	for _, e := range []uint32{1, 3} {
		west, east := stretch(-30, 0, 0, 8), stretch(0, 30, 0, 8)
		west.Resilience, east.Resilience = 2, e
		j := newJudge(t, 8, watchedBy(west, east))
		if as := assessAll(t, j, ev); len(as) != 1 || as[0].Finding != treaty.Breach || as[0].Resilience != e {
			t.Fatalf("e = %d: %+v", e, as)
		}
		moved := j.Associate(ev)[0]
		moved.Position = ground.Shifted(moved.Position, -200, 0, 0)
		if a := j.Assess(ev, moved); (a.Finding == treaty.Breach) != (e <= west.Resilience) {
			t.Errorf("e = %d, proposed just across the edge: %+v", e, a)
		}
	}
}

// Three nations' cameras report a vehicle crossing the line. Would catch an accusation by nations that do not watch
// that stretch.
func TestOutsidersSeeNothing(t *testing.T) {
	t.Parallel()
	ev := outsiders(1, -1, 1, func(w *worldtest.World) {
		w.Sees([]int{0, 1, 2}, treaty.ClassVehicle, "A", [2]float64{0, 600}, [2]float64{0, -600}, 0, 120)
	})
	for first, want := range map[int]int{4: 1, 0: 0} {
		j := newJudge(t, 8, func(a *treaty.Accord) {
			watchedBy(stretch(-20, 20, first, 4))(a)
			a.Clauses = append(a.Clauses, treaty.Clause{
				ID: "2", Text: "No crossing.", Act: treaty.ActCrossing, Classes: []treaty.EventClass{treaty.ClassVehicle},
				From: a.Founded,
			})
		})
		if as := assessAll(t, j, ev); len(as) != want || breachesIn(as) != want {
			t.Errorf("watchers from %s on: %+v", treatytest.Names[first], as)
		}
	}
}

// Some of a stretch's watchers report a shot that the other watchers do not hear. Would catch a judge that fewer than
// e+2 nations can deceive, the number that accord lint and docs/governments/trust.md state.
func TestItTakesTwoMoreThanEToInvent(t *testing.T) {
	t.Parallel()
	for e := 1; e <= 2; e++ {
		s := stretch(-20, 20, 0, 2*e+2)
		s.Resilience = uint32(e)
		j := newJudge(t, 2*e+2, watchedBy(s))
		for liars := e + 1; liars <= e+2; liars++ {
			w := worldtest.New(1, 2*e+2, 8*(2*e+2), 9_000, 3_500)
			w.Weather(12_000)
			w.Shoot(-700, 2_400, 40, worldtest.Howitzer, func(i int) bool { return i%w.Nations < liars })
			if as := assessAll(t, j, of(w.Evidence)); (breachesIn(as) > 0) != (liars == e+2) {
				t.Errorf("e = %d, %d liars: %+v", e, liars, as)
			}
		}
	}
}
