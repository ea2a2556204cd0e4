package ground

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// TestZonesOfASpot catches a spot assigned to the wrong zone. It checks bands along a bent line against the nearest of
// many points of the line, and rings against a box.
func TestZonesOfASpot(t *testing.T) {
	seed := rand.Uint64()
	r := rand.New(rand.NewPCG(seed, 6))
	vs := []treaty.Position{{LatE7: 480e6, LonE7: 379e6}, {LatE7: 4805e5, LonE7: 380e6}, {LatE7: 480e6, LonE7: 381e6}}
	accord := treatytest.Accord(4, func(a *treaty.Accord) {
		a.Lines[0].Vertices = vs
		a.Zones = []treaty.Zone{
			{
				ID: "band", Name: "b", Kind: treaty.ZoneWithdrawal, From: a.Founded,
				Band: &treaty.Band{FromMm: 1_000_000, ToMm: 3_000_000},
			},
			{ID: "box", Name: "b", Kind: treaty.ZoneExercise, From: a.Founded, Ring: []treaty.Position{
				{LatE7: 4803e5, LonE7: 3798e5},
				{LatE7: 4803e5, LonE7: 3804e5},
				{LatE7: 4808e5, LonE7: 3804e5},
				{LatE7: 4808e5, LonE7: 3798e5},
				{LatE7: 4803e5, LonE7: 3798e5},
			}},
			{ID: "neutral", Name: "n", Kind: treaty.ZoneBuffer, From: a.Founded, Band: &treaty.Band{ToMm: 500_000}},
		}
		a.Clauses = []treaty.Clause{{
			ID: "1", Text: "x", Act: treaty.ActFire, Classes: []treaty.EventClass{treaty.ClassArtillery},
			Zones: []string{"band"}, Severity: 1, From: a.Founded,
		}}
	})
	m, rules := NewAtlas(accord), treaty.NewRules(accord)
	var dots []Vec
	for i := 1; i < len(vs); i++ {
		for k := range 4001 {
			f := func(a, b int64) int64 { return a + (b-a)*int64(k)/4000 }
			dots = append(dots, ECEF(treaty.Position{
				LatE7: f(vs[i-1].LatE7, vs[i].LatE7),
				LonE7: f(vs[i-1].LonE7, vs[i].LonE7),
			}))
		}
	}
	met := [3]int{}
	for range 300 {
		p := treaty.Position{LatE7: 479e6 + r.Int64N(2e6), LonE7: 379e6 + r.Int64N(2e6)}
		if r.IntN(2) == 0 {
			p = treaty.Position{LatE7: 4802e5 + r.Int64N(8e5), LonE7: 3797e5 + r.Int64N(8e5)}
		}
		f := NewFrame(p)
		sp := m.At(&f, treatytest.Founded+1).Here()
		near := math.Inf(1)
		for _, d := range dots {
			q := f.FromECEF(d)
			near = min(near, math.Hypot(q[0], q[1]))
		}
		inBox := p.LatE7 > 4803e5 && p.LatE7 < 4808e5 && p.LonE7 > 3798e5 && p.LonE7 < 3804e5
		// Within 0.2 m of the box's edge either answer is acceptable (see maxStepE7).
		onBox := min(abs(p.LatE7-4803e5), abs(p.LatE7-4808e5), abs(p.LonE7-3798e5), abs(p.LonE7-3804e5)) < 18
		spot := sp.Treaty()
		c := treaty.Conduct{
			Act: treaty.ActFire, Time: treatytest.Founded + 1,
			Weapons: []treaty.Hypothesis{{Class: treaty.ClassArtillery, Odds: treaty.Whole}},
			Places:  []treaty.Spot{spot},
		}
		inBand := rules.Weigh(&c, &treaty.LedgerFacts{})[0].Area > treaty.Whole/2
		edge := func(m float64) bool { return math.Abs(near-m) < 5 }
		switch {
		case !edge(1000) && !edge(3000) && inBand != (near > 1000 && near < 3000):
			t.Fatalf("seed %d: %v is %.0f m from the line, in the band: %v", seed, p, near, inBand)
		case spot.Rings.Has(1) != inBox && !onBox:
			t.Fatalf("seed %d: %v in the box: %v", seed, p, spot.Rings.Has(1))
		case spot.Rings.Has(0) || spot.Rings.Has(2):
			t.Fatalf("a band is not a ring")
		case !edge(500) && (near < 500) != (sp.Odds[2] == 1):
			t.Fatalf("seed %d: %v is %.0f m from the line, neutral %v", seed, p, near, sp.Odds)
		}
		for i, is := range []bool{inBand, inBox, near < 500} {
			if is {
				met[i]++
			}
		}
	}
	if slices.Min(met[:]) < 5 {
		t.Fatalf("seed %d: only %v of the places were in the zones", seed, met)
	}
}

// TestPointsAsOneByOne catches a line segment or a zone's vertex that is cropped although a point needs it.
func TestPointsAsOneByOne(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 7))
	some := func(metres float64) float64 { return metres * (r.Float64() - 0.5) }
	for range 300 {
		g, ring := &Map{}, []point{}
		for x := int64(-20); x <= 20; x++ {
			ring = append(ring, point{x * 1_000_000, int64(some(6e6))})
			if n := len(ring); n > 1 {
				g.segments = append(g.segments, segment{a: ring[n-2], b: ring[n-1], sigmaM: 40})
			}
		}
		ring = append(ring, point{0, 30_000_000}, ring[0])
		low, high := box(ring)
		g.areas = []area{{kind: treaty.ZoneBuffer, ring: ring, low: low, high: high}}
		x, y, wide := some(40_000), some(10_000), 10_000*r.Float64()
		var at []Vec
		var weights []float64
		var want []Spot
		for range 1 + r.IntN(50) {
			e, n, w := math.Round(x+some(wide)), math.Round(y+some(wide)), r.Float64()
			at, weights = append(at, Vec{e, n}), append(weights, w)
			want = append(want, g.read(point{int64(e) * 1000, int64(n) * 1000}, w, 0))
		}
		if got := g.Points(nil, at, weights); !slices.Equal(got, want) {
			t.Fatalf("at %v: %v, one by one %v", at, got, want)
		}
	}
}

func abs(x int64) int64 { return max(x, -x) }
