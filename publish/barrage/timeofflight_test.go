package barrage

import (
	"fmt"
	"math"
	"testing"

	"truceline/attribution/ballistic"
	"truceline/treaty"
)

func fly(t *testing.T, speed, degrees, k float64) (km, secs float64) {
	t.Helper()
	w := &ballistic.World{Latitude: 0.8, Air: &ballistic.Air{}, Curve: ballistic.G7(), Step: 0.5}
	s, c := math.Sincos(degrees * math.Pi / 180)
	e, err := w.Fall(ballistic.State{V: [3]float64{0, speed * c, speed * s}}, ballistic.Shell{K: k}, 0)
	if err != nil {
		t.Fatal(err)
	}
	return math.Hypot(e.P[0], e.P[1]) / 1000, e.T
}

// TestFlights recomputes the time-of-flight tables. It catches a row that is too narrow for a real weapon, and one that
// is too wide: some shell must come close to both bounds of each row.
func TestFlights(t *testing.T) {
	for _, c := range []struct {
		name            string
		table           []flight
		slow, fast      float64
		low, high       float64
		slippery, blunt float64
		speeds, angles  int
	}{
		{"guns", guns, 200, 950, 2, 72, 1.5e-4, 2.7e-4, 24, 36},
		{"mortars", mortars, 70, 330, 45, 85, 3.5e-4, 8.5e-4, 40, 24},
		{"rockets", rockets, 300, 1100, 10, 60, 0.6e-4, 0.9e-4, 24, 30},
	} {
		got := make([]flight, len(c.table))
		for _, k := range []float64{c.slippery, c.blunt} {
			for i := range c.speeds + 1 {
				v := c.slow + (c.fast-c.slow)*float64(i)/float64(c.speeds)
				for j := range c.angles + 1 {
					km, secs := fly(t, v, c.low+(c.high-c.low)*float64(j)/float64(c.angles), k)
					if km >= c.table[0].km && km <= c.table[len(c.table)-1].km {
						if s, l := interpolate(c.table, km); secs < s*(1-tableTolerance) || secs > l*(1+tableTolerance) {
							t.Errorf("%s: %.0f m/s flies %.1f km in %.1f s, the table has %.1f to %.1f", c.name, v, km,
								secs, s, l)
						}
					}
					for r, row := range c.table {
						if math.Abs(km/row.km-1) < 0.05 {
							if got[r].shortest == 0 || secs < got[r].shortest {
								got[r].shortest = secs
							}
							got[r].longest = max(got[r].longest, secs)
						}
					}
				}
			}
		}
		for r, row := range c.table {
			if got[r].shortest > row.shortest*1.1 || got[r].longest < row.longest*0.9 || got[r].shortest == 0 {
				t.Errorf("%s at %g km: %.1f to %.1f s flown, the table has %g to %g", c.name, row.km, got[r].shortest,
					got[r].longest, row.shortest, row.longest)
			}
		}
	}
}

// TestFiringTable checks the links against real guns. Every row of firing table FT 155-AM-2 (M107; metres, seconds)
// must be linked as a shot, as must a faster shell's flight of 20 km. A third of the true time, or nearly three
// minutes, must not.
func TestFiringTable(t *testing.T) {
	km, secs := 0.0, 0.0
	for el := 30.0; km < 20; el++ { // 155 mm, 827 m/s
		km, secs = fly(t, 827, el, 2.1e-4)
	}
	t.Logf("%.1f km in %.1f s", km, secs)
	for _, c := range [][2]float64{
		{2000, 6.4},
		{3000, 9.8},
		{4000, 13.5},
		{3000, 8.8},
		{6000, 19.6},
		{8000, 28.2},
		{7000, 20.8},
		{9000, 28.9},
		{11000, 39.1},
		{7000, 17.6},
		{10000, 28.6},
		{13000, 42.6},
		{8000, 17},
		{11000, 27.2},
		{16000, 48.9},
		{1000 * km, secs},
	} {
		for _, f := range []struct {
			secs  float64
			shots int
		}{{c[1], 1}, {0.3 * c[1], 0}, {170, 0}} {
			r, err := Read([]Incident{
				judged("gun", 0, 0, 0, treaty.ClassArtillery, "B"),
				judged("shell", f.secs, 0.6*c[0], 0.8*c[0], treaty.ClassUndetermined, ""),
			})
			if err != nil {
				t.Fatal(err)
			}
			if len(r.Shots) != f.shots {
				t.Errorf("%.0f m in %.1f s: %d shots, want %d", c[0], f.secs, len(r.Shots), f.shots)
			} else if f.shots == 1 && math.Abs(float64(r.Shots[0].RangeM)/c[0]-1) > 0.01 {
				t.Errorf("%.0f m are taken for %d", c[0], r.Shots[0].RangeM)
			}
		}
	}
}

// TestCrowded catches impacts that are attributed to one barrage only because a limit evicted the other candidates.
func TestCrowded(t *testing.T) {
	for _, c := range []struct {
		name      string
		batteries int
		apart     float64 // kilometres
		named     int
	}{
		{"one near enough", 100, 40, 1},
		{"three near enough", 3, 1, 3},
		{"more than can be told apart", 9, 1, 0},
		{"more than are looked at", 600, 40, 0},
	} {
		in := []Incident{judged("landing", 30, 0, 7000, treaty.ClassLaunch, "")}
		for i := range c.batteries {
			in = append(in, judged(fmt.Sprint(i), float64(i)/1000, 1000*c.apart*float64(i%599), 0,
				treaty.ClassArtillery, "B"))
		}
		// The first and the last of 600 barrages share a position, and the first has been evicted when the last starts.
		r, err := Read(in)
		if err != nil {
			t.Fatal(err)
		}
		if got := len(r.Barrages[0].LandingOf); got != c.named || len(r.Shots) > 0 != (c.named == 1) {
			t.Errorf("%s: a landing of %d barrages, want %d; shots %v", c.name, got, c.named, r.Shots)
		}
	}
}
