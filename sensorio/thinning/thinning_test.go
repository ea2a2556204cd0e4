package thinning

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"truceline/internal/wgs84"
	"truceline/treaty"
)

const start = treaty.Time(1.8e18)

var site = treaty.Position{LatE7: 48e7, LonE7: 37e7, HAEmm: 200_000}

// place returns the position at an offset in metres from the test site.
func place(east, north, up float64) treaty.Position {
	meridian, parallel := wgs84.Radii(48)
	const e7 = 180e7 / math.Pi
	return treaty.Position{
		LatE7: site.LatE7 + int64(north/meridian*e7), LonE7: site.LonE7 + int64(east/parallel*e7),
		HAEmm: site.HAEmm + int64(up*1000),
	}
}

func at(seconds float64) treaty.Time {
	return start.Add(time.Duration(math.Round(seconds*1e3)) * time.Millisecond)
}

func plot(track string, seconds float64, p treaty.Position) treaty.Detection {
	d := treaty.Detection{
		Sensor: "radar:1", Modality: treaty.ModalityRadar, Mode: treaty.ModeTest, Class: treaty.ClassUAV,
		Time: treaty.TimeQuantity{Value: at(seconds), SigmaNs: 1e6}, TimeSource: treaty.TimeGNSS,
		Pose: treaty.Pose{Position: site, SigmaMm: 1000}, Trust: treaty.TrustChannel,
		Location: &treaty.Location{Position: p, Covariance: treaty.Covariance{EE: 4e6, NN: 4e6}},
	}
	d.SetTrack(track)
	return d
}

// fly returns the plots of a flight, one every step seconds.
func fly(track string, length, step float64, where func(t float64) treaty.Position) (ds []treaty.Detection) {
	for i := range int(math.Round(length/step)) + 1 {
		ds = append(ds, plot(track, float64(i)*step, where(float64(i)*step)))
	}
	return ds
}

func eastwards(t float64) treaty.Position { return place(20*t, 0, 100) }

func thin(lines Lines, ds ...treaty.Detection) (out []treaty.Detection) {
	s := NewStream(Config{Lines: lines}, func(_ treaty.Time, d *treaty.Detection) { out = append(out, *d) })
	for i := range ds {
		s.Add(ds[i].Time.Value, &ds[i])
	}
	s.Close()
	return out
}

func times(ds []treaty.Detection) string {
	var all []float64
	for i := range ds {
		all = append(all, ds[i].Time.Value.Sub(start).Seconds())
	}
	return fmt.Sprint(all)
}

func TestTracks(t *testing.T) {
	line := Lines{}.With([]treaty.Position{place(300, -40_000, 0), place(300, 60_000, 0)})
	turning := func(t float64) treaty.Position { return place(60*min(t, 9.2-t), 0, 100) }
	missile := fly("1", 3.5, 0.1, func(t float64) treaty.Position { return place(900*t, 0, 900) })
	setBack := slices.Concat(fly("1", 40, 0.5, eastwards)[78:], fly("1", 1, 0.5, eastwards))
	outlier := fly("1", 7, 0.1, eastwards)
	outlier[15].Location.Position = place(30, 400, 100)
	marked := fly("1", 7, 0.1, eastwards)
	marked[15].Owner = "A"
	for name, c := range map[string]struct {
		lines Lines
		ds    []treaty.Detection
		want  string
	}{
		"a slow radar":        {Lines{}, fly("1", 8, 2, eastwards), "[0 2 4 6 8]"},
		"once a second":       {Lines{}, fly("1", 8, 1, eastwards), "[0 3 6 8]"},
		"ten times a second":  {Lines{}, fly("1", 8, 0.1, eastwards), "[0 3.1 6.2 8]"},
		"without a number":    {Lines{}, fly("", 8, 0.25, eastwards), "[0 0.25 0.5 0.75 1 4 7 8]"},
		"a turn":              {Lines{}, fly("1", 8, 0.1, turning), "[0 3.1 4.6 6.2 8]"},
		"an outlier":          {Lines{}, outlier, "[0 1.6 4.7 7]"},
		"markings":            {Lines{}, marked, "[0 1.5 4.6 7]"},
		"a line at 15 s":      {line, fly("1", 26, 1, eastwards), "[0 3 6 9 12 13 14 15 16 17 18 21 24 26]"},
		"a missile":           {Lines{}, missile, "[0 1 2 3 3.5]"},
		"a single plot":       {Lines{}, fly("1", 0, 1, eastwards), "[0]"},
		"a clock is set back": {Lines{}, setBack, "[39 40 0 1]"},
	} {
		if got := times(thin(c.lines, c.ds...)); got != c.want {
			t.Errorf("%s: kept %s, want %s", name, got, c.want)
		}
	}
}

// A beam sweeps over a swarm in a fraction of a second. Would catch its plots being taken for one drone's.
func TestSwarmWithoutNumbers(t *testing.T) {
	var ds []treaty.Detection
	for scan := range 4 {
		for drone := range 8 {
			p := place(15*float64(drone), 60*float64(scan), 100)
			ds = append(ds, plot("", float64(3*scan)+0.05*float64(drone), p))
		}
	}
	if got := thin(Lines{}, ds...); len(got) != len(ds) {
		t.Errorf("kept %d of %d plots", len(got), len(ds))
	}
}

func TestDenseTrajectory(t *testing.T) {
	d := plot("", 6, site)
	d.Location, d.Trajectory = nil, new(treaty.Trajectory)
	for _, p := range fly("", 6, 0.1, eastwards) {
		d.Trajectory.Points = append(d.Trajectory.Points,
			treaty.TrackPoint{Time: p.Time.Value, Position: p.Location.Position, SigmaMm: 2000})
	}
	if got := thin(Lines{}, d); len(got) != 1 || len(got[0].Trajectory.Points) != 3 || len(d.Trajectory.Points) != 61 {
		t.Errorf("got %+v, want a copy with three points", got)
	}
}

func weapon(class treaty.EventClass, ds ...treaty.Detection) []treaty.Detection {
	for i := range ds {
		ds[i].Modality, ds[i].Class = treaty.ModalityWeaponRadar, class
	}
	return ds
}

func TestRounds(t *testing.T) {
	const shell, unknown = treaty.ClassProjectile, treaty.ClassUndetermined
	rising := func(t float64) treaty.Position { return place(300*t, 0, 500+200*t) }
	level := func(t float64) treaty.Position { return place(300*t, 0, 500) }
	origin := func(name string, t float64) []treaty.Detection {
		return weapon(treaty.ClassLaunch, plot(name, t, place(1000*t, 0, 0)))
	}
	impact := func(name string, t float64) []treaty.Detection {
		return weapon(treaty.ClassImpact, plot(name, t, place(1000*t, 9000, 0)))
	}
	landing := func(name string, fired, t float64) []treaty.Detection {
		return weapon(treaty.ClassImpact, plot(name, t, place(1000*fired, 9000, 0)))
	}
	reused := fly("7", 12, 1, rising)
	for name, c := range map[string]struct {
		ds   []treaty.Detection
		want string
	}{
		"numbered plots":       {weapon(shell, fly("7", 5, 0.5, rising)...), "[11 points]"},
		"ten times as many":    {weapon(shell, fly("7", 5, 0.05, rising)...), "[16 points]"},
		"unclassified, rising": {weapon(unknown, fly("7", 5, 0.5, rising)...), "[11 points]"},
		"unclassified, level":  {weapon(unknown, fly("7", 4, 2, level)...), "[plot plot plot]"},
		"as slow as a bird":    {weapon(shell, fly("7", 6, 0.5, eastwards)...), "[plot plot plot]"},
		"without a number":     {weapon(shell, fly("", 2, 1, rising)...), "[plot plot plot]"},
		"a number used again":  {weapon(shell, slices.Delete(reused, 3, 9)...), "[3 points 4 points]"},
		"a long flight":        {weapon(shell, fly("7", 44, 2, rising)...), "[16 points plot plot]"},
		"plots and both ends": {
			slices.Concat(origin("7", 0), weapon(shell, fly("7", 2, 1, rising)...), impact("7", 2)), "[3 points, ends]",
		},
		"ends of one name": {
			slices.Concat(origin("a", 0), origin("b", 1), impact("a", 0), impact("b", 1)), "[0 points, ends 0 points, ends]",
		},
		"ends of one time": {
			slices.Concat(origin("a", 0), impact("x", 0), origin("b", 1), impact("y", 1)), "[0 points, ends 0 points, ends]",
		},
		"an impact after its flight": {slices.Concat(origin("a", 0), landing("a", 0, 115)), "[0 points, ends]"},
		"an impact after any flight": {slices.Concat(origin("a", 0), landing("a", 0, 125)), "[plot plot]"},
		"a round lands as the next is fired": {
			slices.Concat(origin("a", 0), origin("b", 30), landing("a", 0, 31), landing("b", 30, 61)),
			"[0 points, ends 0 points, ends]",
		},
		"two guns under one name": {
			slices.Concat(origin("a", 0), origin("a", 10), landing("a", 0, 40), landing("a", 10, 50)),
			"[plot plot plot plot]",
		},
		"the only ends":        {slices.Concat(origin("", 0), impact("", 0.01)), "[0 points, ends]"},
		"two origins, one end": {slices.Concat(origin("a", 0), origin("b", 0.1), impact("x", 0.2)), "[plot plot plot]"},
		"an impact much later": {slices.Concat(origin("a", 0), impact("x", 30)), "[plot plot]"},
		"an origin that stands": {
			weapon(treaty.ClassArtillery, fly("7", 4, 2, func(float64) treaty.Position { return site })...), "[plot plot plot]",
		},
	} {
		var got []string
		for _, d := range thin(Lines{}, c.ds...) {
			switch tr := d.Trajectory; {
			case tr == nil:
				got = append(got, "plot")
			case tr.Launch != nil && tr.Impact != nil && (len(tr.Points) > 0 ||
				math.Abs(wgs84.Apart(tr.Launch.Position, tr.Impact.Position)-9000) < 20):
				got = append(got, fmt.Sprintf("%d points, ends", len(tr.Points)))
			default:
				got = append(got, fmt.Sprintf("%d points", len(tr.Points)))
			}
		}
		if fmt.Sprint(got) != c.want {
			t.Errorf("%s: got %v, want %s", name, got, c.want)
		}
	}
}

// Would catch a conversion that ignores the earth's curvature, which is 70 m at this range.
func TestRangeAndBearing(t *testing.T) {
	target := place(21_000, -22_000, 1500)
	east, north, up := wgs84.Offset(site, target)
	level := math.Hypot(east, north)
	d := plot("", 0, site)
	d.Location, d.RangeBearing = nil, &treaty.RangeBearing{
		Azimuth:   treaty.Angle{Urad: int64(1e6 * math.Atan2(east, north))},
		Elevation: &treaty.Angle{Urad: int64(1e6 * math.Atan2(up, level))}, RangeMm: int64(1000 * math.Hypot(level, up)),
	}
	if got, _ := placeOf(&d); centred(got.position()).distance(centred(target)) > 0.1 {
		t.Errorf("got %v, want %v", got.position(), target)
	}
}

// Whatever a sensor sends, in any order, each report is accounted for once, and each result is valid.
func TestEachReportOnce(t *testing.T) {
	classes := []treaty.EventClass{
		treaty.ClassUAV, treaty.ClassProjectile, treaty.ClassUndetermined, treaty.ClassLaunch, treaty.ClassImpact,
	}
	for seed := range uint64(100) {
		rng := rand.New(rand.NewPCG(seed, 89))
		seen := make([]int, 300)
		th := New(Config{}, Sink[int]{
			Keep: func(_ *treaty.Detection, i int) { seen[i]++ },
			Drop: func(i int) { seen[i]++ },
			Replace: func(d *treaty.Detection, tags []int) {
				if err := d.Check(); err != nil {
					t.Errorf("seed %d: %v", seed, err)
				}
				for _, i := range tags {
					seen[i]++
				}
			},
		})
		now := 0.0
		for i := range seen {
			now += rng.ExpFloat64() * []float64{0.05, 0.3, 1}[seed%3]
			d := plot([]string{"", "1", "2"}[rng.IntN(3)], now-rng.ExpFloat64(), place(200*now, 0, 1000*rng.Float64()))
			if d.Class = classes[rng.IntN(2+int(seed%4))]; seed%5 > 0 {
				d.Modality = treaty.ModalityWeaponRadar
			}
			th.Add(at(now), &d, i)
			if rng.IntN(100) == 0 {
				th.Flush()
			}
		}
		for i := 0; th.Due() != 0 && i < 10; i++ {
			th.Expire(th.Due().Add(roundQuiet))
		}
		if th.Held() != 0 || slices.Min(seen) != 1 || slices.Max(seen) != 1 {
			t.Fatalf("seed %d: %d are held, and the reports were passed on %v times", seed, th.Held(), seen)
		}
	}
}
