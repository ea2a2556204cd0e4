package ballistic

import (
	"errors"
	"math"
	"math/rand/v2"
	"testing"

	"truceline/internal/fullset"
)

// truth is an independent reference model. It uses the midpoint rule with 7 ms steps, a round earth with central
// gravity, a coarse drag curve near the 155 mm shell's, and an exponential atmosphere whose wind grows with height.
type truth struct {
	p, v [3]float64
	t, k float64
	wind [2]float64
	lat  float64
}

func (s *truth) accel(p, v [3]float64) (a [3]float64) {
	c := [3]float64{p[0], p[1], p[2] + 6_371_000}
	r := math.Sqrt(c[0]*c[0] + c[1]*c[1] + c[2]*c[2])
	h := r - 6_371_000
	temp := math.Max(288.15-0.0065*h, 216.65)
	rho := 1.225 * math.Exp(-h/(10363-h*0.09))
	shear := 0.8 + 0.4*math.Min(h/5000, 1)
	u := [3]float64{v[0] - s.wind[0]*shear, v[1] - s.wind[1]*shear, v[2]}
	n := math.Sqrt(u[0]*u[0] + u[1]*u[1] + u[2]*u[2])
	mach := n / math.Sqrt(1.4*287.05*temp)
	cd := 0.12 + 0.28/(1+math.Exp(-(mach-0.975)/0.022))*math.Exp(-0.33*math.Max(0, mach-1.05))
	o := [3]float64{0, 7.292e-5 * math.Cos(s.lat), 7.292e-5 * math.Sin(s.lat)}
	for i := range 3 {
		a[i] = -rho*s.k*n*cd*u[i] - 9.8066*(6_371_000/r)*(6_371_000/r)*c[i]/r
		j, l := (i+1)%3, (i+2)%3
		a[i] -= 2 * (o[j]*v[l] - o[l]*v[j])
	}
	return a
}

func (s *truth) step(dt float64) {
	a := s.accel(s.p, s.v)
	var p, v [3]float64
	for i := range 3 {
		p[i], v[i] = s.p[i]+dt/2*s.v[i], s.v[i]+dt/2*a[i]
	}
	b := s.accel(p, v)
	for i := range 3 {
		s.p[i] += dt * v[i]
		s.v[i] += dt * b[i]
	}
	s.t += dt
}

// seen is a simulated track with its ground truth.
type seen struct {
	track          Track
	origin, impact [2]float64
}

// shoot simulates a shell fired towards the radar's side, and plots it at 10 Hz for span seconds above 2 degrees of
// elevation.
func shoot(r *rand.Rand, v0, el, span, clutter float64) seen {
	k := 2.15e-4 * math.Exp(0.1*r.NormFloat64())
	s := truth{k: k, lat: 0.8, wind: [2]float64{3 * r.NormFloat64(), 3 * r.NormFloat64()}}
	az := math.Pi + 0.5*r.NormFloat64()
	s.p = [3]float64{4000 * r.NormFloat64(), 11_000 + 2000*r.Float64(), 0}
	s.p[2] = -(s.p[0]*s.p[0] + s.p[1]*s.p[1]) / (2 * 6_371_000)
	s.v = [3]float64{v0 * math.Cos(el) * math.Sin(az), v0 * math.Cos(el) * math.Cos(az), v0 * math.Sin(el)}
	out := seen{origin: [2]float64{s.p[0], s.p[1]}}
	survey, north := [2]float64{5 * r.NormFloat64(), 5 * r.NormFloat64()}, 0.001*r.NormFloat64()
	out.track = Track{
		LogK: math.Log(2.15e-4), LogKSigma: 0.15, WindSigma: 3, NorthSigma: 0.001, SurveySigma: 5, GroundSigma: 0,
	}
	next, begin := 0.0, -1.0
	for up := true; up || s.p[2]+(s.p[0]*s.p[0]+s.p[1]*s.p[1])/(2*earthRadiusM) > 0; s.step(0.007) {
		up = up && s.v[2] > 0
		x, y, z := s.p[0]-survey[0], s.p[1]-survey[1], s.p[2]
		e := math.Atan2(z, math.Hypot(x, y))
		if begin < 0 && e > 0.035 {
			begin = s.t
		}
		if begin < 0 || s.t > begin+span || s.t < next {
			continue
		}
		next = s.t + 0.1
		p := Plot{
			T: 50 + s.t, SigmaRange: 10, SigmaAz: 0.0015, SigmaEl: 0.0015,
			Range:     math.Sqrt(x*x+y*y+z*z) + 10*r.NormFloat64(),
			Azimuth:   math.Atan2(x, y) + north + 0.0015*r.NormFloat64(),
			Elevation: e + 0.0015*r.NormFloat64(),
		}
		if r.Float64() < clutter {
			p.Range += 3000 * (r.Float64() - 0.5)
			p.Azimuth += 0.2 * (r.Float64() - 0.5)
		}
		out.track.Plots = append(out.track.Plots, p)
	}
	out.impact = [2]float64{s.p[0], s.p[1]}
	return out
}

func nees(p Place, at [2]float64) float64 {
	e, n := p.East-at[0], p.North-at[1]
	return (e*e*p.NN - 2*e*n*p.EN + n*n*p.EE) / (p.EE*p.NN - p.EN*p.EN)
}

// TestOriginFromRadar catches a wrong fit or an inconsistent covariance, on tracks from the independent model. With a
// consistent covariance, 86 % of the origins lie within two sigmas (NEES below 4).
func TestOriginFromRadar(t *testing.T) {
	fullset.InCI(t)
	for _, c := range []struct {
		name                 string
		v, el, span, clutter float64
	}{
		{"5 s", 684, 0.6, 5, 0},
		{"8 s", 684, 0.6, 8, 0},
		{"8 s, a tenth false", 684, 0.6, 8, 0.1},
		{"subsonic 5 s", 320, 0.9, 5, 0},
	} {
		n, in, inImpact, refused := 25, 0, 0, 0
		var sum, sumImpact, rmse float64
		for seed := range n {
			s := shoot(rand.New(rand.NewPCG(uint64(seed), 5)), c.v, c.el, c.span, c.clutter)
			w := &World{Latitude: 0.8, Air: &Air{}, Curve: G7()}
			f, err := w.Locate(&s.track)
			if err != nil {
				t.Logf("%s, seed %d: %v", c.name, seed, err)
				refused++
				continue
			}
			o, i := nees(f.Origin, s.origin), nees(f.Impact, s.impact)
			sum, sumImpact = sum+o, sumImpact+i
			e := math.Hypot(f.Origin.East-s.origin[0], f.Origin.North-s.origin[1])
			rmse += e * e
			if o < 4*1.545 { // the 95.4 % quantile in two dimensions
				in++
			}
			if i < 4*1.545 {
				inImpact++
			}
		}
		m := float64(n - refused)
		t.Logf("%s: %d of %.0f origins within the 95.4 %% ellipse, NEES %.2f, rms error %.1f m; impacts %d, NEES %.2f; %d refused",
			c.name, in, m, sum/m, math.Sqrt(rmse/m), inImpact, sumImpact/m, refused)
		if float64(in) < 0.84*m || float64(inImpact) < 0.8*m || refused > 2 || sum/m > 2.8 {
			t.Errorf("%s: the covariance of the origin lies, or too much is refused", c.name)
		}
	}
}

// TestTrackRefused catches a crash, a NaN or a fix from input that is not a valid track.
func TestTrackRefused(t *testing.T) {
	w := &World{Latitude: 0.8, Air: &Air{}, Curve: G7()}
	base := func() *Track { s := shoot(rand.New(rand.NewPCG(1, 5)), 684, 0.6, 8, 0); return &s.track }
	if _, err := w.Locate(base()); err != nil {
		t.Fatal(err)
	}
	for name, spoil := range map[string]func(*Track){
		"one plot":      func(tr *Track) { tr.Plots = tr.Plots[:1] },
		"none":          func(tr *Track) { tr.Plots = nil },
		"out of order":  func(tr *Track) { tr.Plots[3], tr.Plots[4] = tr.Plots[4], tr.Plots[3] },
		"same time":     func(tr *Track) { tr.Plots[3].T = tr.Plots[2].T },
		"negative":      func(tr *Track) { tr.Plots[0].T = -1 },
		"NaN":           func(tr *Track) { tr.Plots[5].Azimuth = math.NaN() },
		"infinite":      func(tr *Track) { tr.Plots[5].Range = math.Inf(1) },
		"sigma 0":       func(tr *Track) { tr.Plots[5].SigmaRange = 0 },
		"NaN sigma":     func(tr *Track) { tr.WindSigma = math.NaN() },
		"absurd K":      func(tr *Track) { tr.LogK = 100 },
		"half a second": func(tr *Track) { tr.Plots = tr.Plots[:6] },
		"level flight": func(tr *Track) {
			for i := range tr.Plots {
				y := 9000 - 120*tr.Plots[i].T
				tr.Plots[i].Azimuth, tr.Plots[i].Range = 0.1, math.Hypot(y, 1000)
				tr.Plots[i].Elevation = math.Atan2(1000, math.Abs(y))
			}
		},
		"noise": func(tr *Track) {
			r := rand.New(rand.NewPCG(3, 3))
			for i := range tr.Plots {
				tr.Plots[i].Azimuth, tr.Plots[i].Range = r.Float64(), 5000+5000*r.Float64()
			}
		},
	} {
		tr := base()
		spoil(tr)
		if f, err := w.Locate(tr); err == nil {
			t.Errorf("%s: located at %+v", name, f.Origin)
		}
	}
	tr := base()
	tr.Plots = tr.Plots[:6]
	if _, err := w.Locate(tr); !errors.Is(err, ErrFewPlots) {
		t.Errorf("half a second: %v", err)
	}
}

// FuzzLocate catches a crash, a NaN or an endless loop on arbitrary plots.
func FuzzLocate(f *testing.F) {
	f.Add(9000.0, 0.1, 0.5, 10.0, 0.001, 1.0, -8.4)
	f.Add(math.MaxFloat64, math.NaN(), 1.4, 0.01, 1e-6, 1e-300, 0.0)
	f.Fuzz(func(t *testing.T, r, az, el, sr, sa, dt, k float64) {
		s := shoot(rand.New(rand.NewPCG(1, 5)), 500, 0.6, 2, 0)
		for i := range s.track.Plots {
			if i%3 == 0 {
				p := &s.track.Plots[i]
				p.Range, p.Azimuth, p.Elevation, p.SigmaRange, p.SigmaAz = r, az, el, sr, sa
				p.T += dt
			}
		}
		s.track.LogK = k
		fix, err := world().Locate(&s.track)
		if err == nil && !(fix.Origin.EE > 0 && fix.Origin.NN > 0 && fix.Impact.EE > 0 &&
			!math.IsNaN(fix.Origin.East+fix.Impact.North)) {
			t.Errorf("no place: %+v", fix)
		}
	})
}

// BenchmarkFall prints the cost of one trajectory of 49 s.
func BenchmarkFall(b *testing.B) {
	w := world()
	for b.Loop() {
		if _, err := w.Fall(launch(684, 0.5), Shell{K: 2.1e-4}, 0); err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkLocateThinned measures the fit that an assessment performs: 16 plots over 8 s, with long steps.
func BenchmarkLocateThinned(b *testing.B) {
	s := shoot(rand.New(rand.NewPCG(1, 5)), 684, 0.6, 8, 0)
	w := world()
	w.Step = 0.25
	var thin []Plot
	for i := range 16 {
		thin = append(thin, s.track.Plots[i*(len(s.track.Plots)-1)/15])
	}
	s.track.Plots = thin
	for b.Loop() {
		if _, err := w.Locate(&s.track); err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkLocate prints the cost of one fit of 50 plots over 5 s.
func BenchmarkLocate(b *testing.B) {
	s := shoot(rand.New(rand.NewPCG(1, 5)), 684, 0.6, 5, 0)
	w := world()
	for b.Loop() {
		if _, err := w.Locate(&s.track); err != nil {
			b.Fatal(err)
		}
	}
}
