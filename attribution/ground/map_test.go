package ground

import (
	"math"
	"math/rand/v2"
	"testing"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// TestSideAgainstFormula catches a wrong integral: for a straight line the probability is Phi(D / sqrt(n'Pn + s^2)).
func TestSideAgainstFormula(t *testing.T) {
	m := NewAtlas(treatytest.Accord(4, nil)) // line along 48 N, sigma 20 m, A north
	anchor := NewFrame(treaty.Position{LatE7: 48e7, LonE7: 38e7})
	r := rand.New(rand.NewPCG(5, 5))
	for range 200 {
		d := (r.Float64()*2 - 1) * 400
		se, sn := 10+r.Float64()*200, 10+r.Float64()*200
		rho := (r.Float64()*2 - 1) * 0.9
		cov := [3][3]float64{{se * se, rho * se * sn}, {rho * se * sn, sn * sn}}
		at := anchor.Position(Vec{0, d})
		f := NewFrame(at)
		c := Control(m.At(&f, treatytest.Founded+1).Spread(nil, f.Local(at), &cov, 1))
		want := 0.5 * math.Erfc(-d/math.Hypot(sn, 20)/math.Sqrt2)
		if e := math.Abs(c.A.Float() - want); e > 0.012 {
			t.Errorf("%.0f m north, sigma %.0f m: A %.4f, formula %.4f", d, sn, c.A.Float(), want)
		}
		if c.A+c.B+c.Neither != treaty.Certain || c.Neither != 0 {
			t.Fatalf("odds %+v", c)
		}
	}
}

// TestSideAtCorners catches the classic mistake at a sharp corner, where the nearest segment's orientation gives the
// wrong side. The reference counts crossings of a polygon that is closed far away on the left.
func TestSideAtCorners(t *testing.T) {
	zig := []point{{-900_000, 0}, {-1000, 0}, {0, 80_000}, {1000, 0}, {2000, -60_000}, {3000, 0}, {900_000, 0}}
	g := &Map{}
	for i := 1; i < len(zig); i++ {
		g.segments = append(g.segments, segment{a: zig[i-1], b: zig[i], sigmaM: 1})
	}
	ring := append(append([]point{}, zig...), point{900_000, 900_000}, point{-900_000, 900_000}, zig[0])
	r := rand.New(rand.NewPCG(9, 9))
	for range 20_000 {
		p := point{r.Int64N(20_000) - 10_000, r.Int64N(300_000) - 150_000}
		d, _, _ := g.side(p)
		if math.Abs(d) > 0.002 && (d > 0) != inside(ring, p) {
			t.Fatalf("%v: signed distance %.3f m, inside %v", p, d, inside(ring, p))
		}
	}
}

// TestSideOnTheLine catches a first segment that is ignored for a point exactly on it or on its extension.
func TestSideOnTheLine(t *testing.T) {
	g := &Map{segments: []segment{
		{a: point{0, 0}, b: point{2_000_000, 0}, sigmaM: 20},
		{a: point{2_000_000, 0}, b: point{2_000_000, 2_000_000}, sigmaM: 30},
	}}
	for _, x := range []int64{0, 500_000, -500_000} {
		if d, sigma, ok := g.side(point{x, 0}); !ok || d != math.Abs(min(0, float64(x)))/1000 || sigma != 20 {
			t.Errorf("%d m along it: %g m from the line, sigma %g, found %v", x/1000, d, sigma, ok)
		}
	}
}

// TestWithin catches cropping that drops a vertex which a query needs. It compares cropped and whole rings of many
// shapes, some with vertices on the box's edges.
func TestWithin(t *testing.T) {
	r := rand.New(rand.NewPCG(10, 10))
	in, left := 0, 0
	for range 20_000 {
		ring := make([]point, 3+r.IntN(12))
		for i := range ring {
			ring[i] = point{r.Int64N(24) - 12, r.Int64N(24) - 12}
		}
		ring = append(ring, ring[0])
		low := point{r.Int64N(12) - 6, r.Int64N(12) - 6}
		high := point{low.x + r.Int64N(5), low.y + r.Int64N(5)}
		g := &Map{areas: []area{{ring: ring}}}
		g.areas[0].low, g.areas[0].high = box(ring)
		g.cropAreas(low, high)
		var kept []point
		if len(g.areas) > 0 {
			kept = g.areas[0].ring
		}
		left += len(ring) - len(kept)
		for x := low.x; x <= high.x; x++ {
			for y := low.y; y <= high.y; y++ {
				want := inside(ring, point{x, y})
				if want {
					in++
				}
				if inside(kept, point{x, y}) != want {
					t.Fatalf("%v in %v: %v, in what is left of it (%v) not", point{x, y}, ring, want, kept)
				}
			}
		}
	}
	if in < 10_000 || left < 10_000 {
		t.Errorf("%d points inside, %d corners left out: this compares nothing", in, left)
	}
}

// TestLinesInTime catches a line that applies outside its period, or a buffer zone that counts as a party's ground.
func TestLinesInTime(t *testing.T) {
	then := treatytest.Founded + 1000
	m := NewAtlas(treatytest.Accord(4, func(a *treaty.Accord) {
		moved := a.Lines[0]
		a.Lines[0].Until = then
		moved.From = then
		moved.Vertices = []treaty.Position{{LatE7: 481e6, LonE7: 37e7}, {LatE7: 481e6, LonE7: 39e7}}
		a.Lines = append(a.Lines, moved)
		a.Zones = []treaty.Zone{{
			ID: "buf", Name: "Buffer", Kind: treaty.ZoneBuffer, From: treatytest.Founded,
			Ring: []treaty.Position{
				{LatE7: 479e6, LonE7: 385e6},
				{LatE7: 479e6, LonE7: 386e6},
				{LatE7: 482e6, LonE7: 386e6},
				{LatE7: 482e6, LonE7: 385e6},
				{LatE7: 479e6, LonE7: 385e6},
			},
		}}
	}))
	for _, c := range []struct {
		lat, lon int64
		t        treaty.Time
		want     int
	}{
		{4805e5, 38e7, then - 1, 0},
		{4805e5, 38e7, then, 1},
		{4815e5, 38e7, then, 0},
		{479e6, 38e7, then - 1, 1},
		{4805e5, 3855e5, then, 2},
	} {
		f := NewFrame(treaty.Position{LatE7: c.lat, LonE7: c.lon})
		sp := m.At(&f, c.t).Here()
		if sp.Odds[c.want] < 0.999 {
			t.Errorf("%+v: odds %v", c, sp.Odds)
		}
	}
}
