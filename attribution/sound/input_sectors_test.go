package sound

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// Would catch a sensor's silence that counts against a shot although its input was lost, and an input gap that excuses
// silence at another time.
func TestLostInput(t *testing.T) {
	j := testFinder(5)
	w := worldtest.New(77, 5, 25, 3_000, 1_000)
	w.Shoot(0, 200, 100, worldtest.Source{Class: treaty.ClassArtillery, Level: 158, Period: 0.005, Reach: 9_000}, nil)
	w.Weather(15_000)
	shot := j.Events(j.Prepare(event.Sort(w.Evidence)))
	if len(shot) != 1 {
		t.Fatalf("%d events", len(shot))
	}
	var heard []event.Evidence // the evidence without the arrivals in quiet
	var quiet []event.Evidence
	for i, e := range w.Evidence {
		if e.Detection.Arrival != nil && i%4 == 0 {
			quiet = append(quiet, e)
			continue
		}
		heard = append(heard, e)
	}
	score := func(off time.Duration) float64 {
		ev := slices.Clone(heard)
		for _, e := range quiet {
			g := *e.Detection
			g.Arrival, g.Gap = nil, &treaty.Gap{
				Begin: g.Time.Value.Add(off - time.Second),
				End:   g.Time.Value.Add(off + time.Second),
			}
			ev = append(ev, event.Evidence{Nation: e.Nation, Detection: &g, Independent: true})
		}
		b := j.Prepare(event.Sort(ev)).bundle(nil)
		fs := b.sceneOf(b.Everybody(), nil).searchAll(gridCells, 10)
		if len(fs) != 1 {
			t.Fatalf("%d events", len(fs))
		}
		return fs[0].score
	}
	if then, later := score(0), score(time.Hour); len(quiet) == 0 || then <= later {
		t.Errorf("%d silent sensors: the shot scores %.2f while their input was lost, %.2f while it was not",
			len(quiet), then, later)
	}
}

// Would catch a sensor's silence that counts against a shot outside its sectors or their range, or does not count
// inside them. It would also catch a clock-only status that is treated as a listening microphone.
func TestSectors(t *testing.T) {
	j := testFinder(5)
	w := worldtest.New(77, 5, 25, 3_000, 1_000)
	w.Shoot(0, 200, 100, worldtest.Source{Class: treaty.ClassArtillery, Level: 158, Period: 0.005, Reach: 9_000}, nil)
	heard := slices.Clone(w.Evidence)
	silent := len(w.At)
	for i := range 10 {
		w.At = append(w.At, ground.Vec{float64(i*300 - 1500), -1_000, 0})
	}
	score := func(s *treaty.SensorStatus) float64 {
		ev := slices.Clone(heard)
		for i := silent; s != nil && i < len(w.At); i++ {
			d := w.Base(i, 0)
			d.Status = s
			ev = append(ev, event.Evidence{Nation: w.Nation(i), Detection: d, Independent: true})
		}
		b := j.Prepare(event.Sort(ev)).bundle(nil)
		fs := b.sceneOf(b.Everybody(), nil).searchAll(gridCells, 10)
		if len(fs) != 1 {
			t.Fatalf("%d events", len(fs))
		}
		return fs[0].score
	}
	sector := func(begin, width, far int64) *treaty.SensorStatus {
		return &treaty.SensorStatus{
			System:  "OK",
			Sectors: []treaty.Sector{{WidthUrad: 1, RangeM: 9_000}, {BeginUrad: begin, WidthUrad: width, RangeM: far}},
		}
	}
	const quarter = 1_570_796
	north, south, near := score(sector(3*quarter, 2*quarter, 9_000)), score(sector(quarter, 2*quarter, 9_000)),
		score(sector(3*quarter, 2*quarter, 900))
	round := score(&treaty.SensorStatus{System: "OK", RangeM: 9_000})
	if north != round || south <= round || near != south {
		t.Errorf("a shot north of silent sensors scores %.2f among those that listen all round, %.2f north, "+
			"%.2f south, %.2f north and not so far",
			round, north, south, near)
	}
	if alone, clock := score(nil), score(&treaty.SensorStatus{System: "OK", Clock: "LOCKED"}); alone != clock {
		t.Errorf("a shot scores %.2f, and %.2f among clocks", alone, clock)
	}
}

// Would catch a sign error in inSector, by comparing its cross products with a computation on angles.
func TestInSector(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 100_000 {
		c := treaty.Sector{BeginUrad: r.Int64N(6_283_185), WidthUrad: 1 + r.Int64N(6_283_185)}
		a := r.Float64() * 2 * math.Pi
		off := math.Mod(a*1e6-float64(c.BeginUrad)+2*6_283_185.307, 6_283_185.307)
		if want := off <= float64(c.WidthUrad); math.Abs(off-float64(c.WidthUrad)) > 2 && off > 2 && off < 6_283_183 &&
			inSector(&c, 7*math.Sin(a), 7*math.Cos(a)) != want {
			t.Fatalf("%+v and %v: want %v", c, a*1e6, want)
		}
	}
	if all := (treaty.Sector{BeginUrad: 5, WidthUrad: 6_283_185}); !inSector(&all, 1, 0) || !inSector(&all, -1, 0) ||
		!inSector(&all, 0, -1) {
		t.Error("a full turn leaves something out")
	}
}
