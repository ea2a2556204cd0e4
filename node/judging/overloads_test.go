package judging

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"truceline/attribution/cover"
	"truceline/attribution/worldtest"
	"truceline/internal/fullset"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// hear creates one node of a network of seven, and gives it the detections of 42 microphones along km 63 to 87. The
// function happens adds the sounds. It returns the node and the time at which the sounds begin.
func hear(t *testing.T, happens func(*worldtest.World)) (*bench, treaty.Time) {
	t.Helper()
	w := worldtest.New(1, 7, 42, 24_000, 3000)
	w.Weather(10_000)
	happens(w)
	return hearWorld(t, treatytest.New(7), w), w.Start
}

// hearWorld creates one node, and gives it a world's detections.
func hearWorld(t testing.TB, fix *treatytest.Fixture, w *worldtest.World) *bench {
	r := newBenchOf(t, false, fix)
	t.Cleanup(func() { _ = r.db.Close() })
	batches := map[treaty.Nation]map[treaty.Window][]treaty.Detection{}
	for _, e := range w.Evidence {
		if batches[e.Nation] == nil {
			batches[e.Nation] = map[treaty.Window][]treaty.Detection{}
		}
		window := treaty.WindowOf(e.Detection.Time.Value, 2*time.Second)
		batches[e.Nation][window] = append(batches[e.Nation][window], *e.Detection)
	}
	for nation, windows := range batches {
		for _, window := range slices.Sorted(maps.Keys(windows)) {
			r.reveal(nation, window, windows[window])
		}
	}
	return r
}

// reveal hands a nation's batch to the event finder.
func (r *bench) reveal(nation treaty.Nation, w treaty.Window, ds []treaty.Detection) {
	seal := &orderedSeal{id: treaty.HashOf(fmt.Append(nil, nation, w)), nation: nation, window: w}
	r.p.finder.add(seal, &treaty.Batch{Nation: nation, Window: w, Detections: ds})
}

// searchThrough runs one live search of all windows up to a time.
func (r *bench) searchThrough(t treaty.Time) {
	r.p.batches.through = treaty.WindowOf(t, 2*time.Second)
	r.p.finder.noteCompleted()
	r.p.finder.startSearch()
	r.doJob()
}

// fire lets a weapon fire shots at even intervals, each from another place within 8 km of km 75.
func fire(weapon worldtest.Source, shots int, seconds float64) func(*worldtest.World) {
	return func(w *worldtest.World) {
		for i := range shots {
			w.Shoot(16_000*w.Rand.Float64()-8000, 2000, seconds*float64(i)/float64(shots), weapon, nil)
		}
	}
}

// mortar is heard by a third of the microphones.
var mortar = worldtest.Source{Class: treaty.ClassMortar, Level: 170, Period: 0.02, Reach: 4500}

// 580 shots in 40 seconds exceed the nations' shares. Would catch evidence that is dropped without a report, and a
// report of another time or place.
func TestFireBeyondTheSharesIsReported(t *testing.T) {
	r, start := hear(t, fire(worldtest.Howitzer, 580, 40))
	got := r.p.listOverloads(start.Add(2 * time.Minute))
	if len(got) != 1 {
		t.Fatalf("got %+v, want one overload", got)
	}
	o := got[0]
	if !o.TooDense || len(o.Nations) < 4 || !slices.Equal(o.Causes, []OverloadCause{OverShare}) ||
		o.FromKm > 67 || o.ToKm < 83 || o.ToKm-o.FromKm > 40 || o.From < start.Add(10*time.Second) || o.From > start.Add(40*time.Second) ||
		o.Until < start.Add(38*time.Second) || o.Until > start.Add(85*time.Second) {
		t.Errorf("fire at km 67 to 83 from %s is reported as %+v", start, o)
	}
	if later := r.p.listOverloads(start.Add(80 * time.Minute)); len(later) > 0 {
		t.Errorf("more than an hour later the status still has %+v", later)
	}
}

// Would catch a search that misses shots without reporting it although all evidence is within the shares, and a false
// alarm about fire and noise that the search can handle.
func TestFireBeyondTheSearchIsReported(t *testing.T) {
	fullset.InCI(t)
	for shots, want := range map[int][]OverloadCause{4: nil, 50: {Crowded}} {
		r, start := hear(t, fire(mortar, shots, 25))
		r.searchThrough(start.Add(2 * time.Minute))
		var got []OverloadCause
		for _, o := range r.p.listOverloads(start.Add(2 * time.Minute)) {
			got = append(got, o.Causes...)
			if !o.TooDense {
				t.Errorf("%d shots are laid to one nation: %+v", shots, o)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%d shots, %d found: causes %v, want %v", shots, len(r.p.finder.events), got, want)
		}
	}
}

// noise returns arrivals at 20 microphones within one window. Their number slightly exceeds a share with f = 2.
func noise(at func(i int) treaty.Position, w treaty.Window) (ds []treaty.Detection) {
	for i := range 1050 + 20 {
		d := shotAt(fmt.Sprint("noisy", i%20), w.End(2*time.Second).Add(-time.Duration(i*7919%2000)*time.Millisecond))
		d.Pose.Position = at(i % 20)
		ds = append(ds, d)
	}
	return ds
}

// One nation floods beside the others' microphones while a gun fires. Would catch a flood that marks the place as too
// dense for everybody, or whose author is not named.
func TestFloodIsLaidToItsAuthor(t *testing.T) {
	r, start := hear(t, fire(worldtest.Howitzer, 1, 1))
	stops := r.fix.Net.Accord.CoverageStops(treaty.DayOf(start))
	r.reveal("BEL", treaty.WindowOf(start.Add(8*time.Second), 2*time.Second),
		noise(func(i int) treaty.Position { return stops[70+i/2].Beside(int64(i%2*2-1) * 1_500_000) },
			treaty.WindowOf(start.Add(8*time.Second), 2*time.Second)))
	r.searchThrough(start.Add(2 * time.Minute))
	got := r.p.listOverloads(start.Add(2 * time.Minute))
	if len(got) != 1 || got[0].TooDense || !slices.Equal(got[0].Nations, []treaty.Nation{"BEL"}) {
		t.Errorf("got %+v, want BEL alone", got)
	}
}

// Nine nations cover km 75 all day. At 05:20 two of them exceed their shares, and the node restarts before it decides
// that quarter-hour. At 09:20 one does, whose microphones are needed only for mortars. Would catch a dense hour that
// counts as covered, microphones that count although their detections were dropped, a single nation that makes a place
// too dense, marks that a restart loses, and a report of dense fire under rules that have none.
func TestDenseFireIsNotCovered(t *testing.T) {
	covered := []string{"COVERAGE 1999-12-31 MORTAR\n7*0 1*22 7*0", "COVERAGE 1999-12-31 ARTILLERY\n7*0 1*23 7*0"}
	for rules, want := range map[uint32][]string{
		1: covered, 2: append(slices.Clone(covered), "COVERAGE 1999-12-31 TOO_DENSE\n7*0 2*1 6*0"),
	} {
		r := newBenchOf(t, false, treatytest.NewWith(9, func(a *treaty.Accord) { a.Policy.Rules = rules }))
		defer func() { _ = r.db.Close() }()
		r.p.cfg.Clock = r.l.FinalLedgerTime
		var said []string
		r.p.cfg.Submit = func(_ context.Context, b treaty.Body) (*treaty.Record, error) {
			said = append(said, b.(*treaty.Remark).Text)
			return r.make("AUT", r.p.cfg.Clock(), b), nil
		}
		day := treatytest.Founded
		floods := map[treaty.Time][]treaty.Nation{
			day.Add(5*time.Hour + 30*time.Minute): {"BEL", "CZE"}, day.Add(9*time.Hour + 30*time.Minute): {"BEL"},
		}
		place := r.fix.Net.Accord.CoverageStops(day)[75].Beside(0)
		for at := day.Add(cover.Quarter); at <= day.Add(26*time.Hour); at = at.Add(cover.Quarter) {
			r.quarter(at, func(treaty.Nation) bool { return false })
			w := treaty.WindowOf(at.Add(-10*time.Minute), 2*time.Second)
			for _, k := range floods[at] {
				r.reveal(k, w, noise(func(int) treaty.Position { return place }, w))
			}
			if err := r.p.cover.saveOverloads(); err != nil {
				t.Fatal(err)
			}
			if at == day.Add(6*time.Hour) {
				r.p.finder.overloads = newOverloads(r.fix.Net)
				r.p.cover = newCoverage(r.p.cfg, r.p.finder.overloads)
			}
			for r.p.cover.readNext() {
			}
		}
		r.quarter(day.Add(49*time.Hour), func(treaty.Nation) bool { return true })
		if err := r.p.cover.file(t.Context()); err != nil {
			t.Fatal(err)
		}
		if !slices.Equal(said, want) {
			t.Errorf("rules %d: the node says %q, want %q", rules, said, want)
		}
	}
}
