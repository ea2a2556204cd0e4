package accuracy

import (
	"fmt"
	"math"
	"math/rand/v2"
	"time"

	"truceline/attribution"
	"truceline/internal/wgs84"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// scene is a simulated sensor layout and its evidence, with exactly the noise that the solver assumes. The contact line
// is the parallel of 48 degrees north. Distances are chords between points on WGS 84.
type scene struct {
	r       *rand.Rand
	p       attribution.Params
	nations int
	at      []place
	ev      []attribution.Evidence
	next    map[treaty.Nation]uint32
	bias    []float64 // each nation's clock offset in seconds
}

// sceneStart is second 0 of a scene.
var sceneStart = treatytest.Founded.Add(time.Hour)

// place is a position in metres east and north of 48 N 38 E, along the ellipsoid.
type place struct{ e, n float64 }

const (
	sceneLat, sceneLon = 48.0, 38.0
	pickSigma          = 0.030 // standard deviation of a measured arrival time in seconds
	clockSigma         = 0.001 // standard deviation of a nation's GNSS clock in seconds
	surveySigma        = 0.1   // standard deviation of a sensor's position in metres
)

func (q place) position() treaty.Position {
	m, p := wgs84.Radii(sceneLat)
	return treaty.Position{
		LatE7: int64(math.Round((sceneLat + q.n/m*180/math.Pi) * 1e7)),
		LonE7: int64(math.Round((sceneLon + q.e/p*180/math.Pi) * 1e7)),
	}
}

// placeOf converts a geodetic position to a place. It is the inverse of place.position.
func placeOf(q treaty.Position) place {
	m, p := wgs84.Radii(sceneLat)
	return place{
		(float64(q.LonE7)/1e7 - sceneLon) * math.Pi / 180 * p,
		(float64(q.LatE7)/1e7 - sceneLat) * math.Pi / 180 * m,
	}
}

// apart returns the straight-line distance between two places in metres.
func apart(a, b place) float64 {
	e, n, u := wgs84.Offset(a.position(), b.position())
	return math.Sqrt(e*e + n*n + u*u)
}

// newScene places sensors at random along `length` metres of the line, up to `depth` metres to either side. The sensors
// are assigned to the nations in turn.
func newScene(seed uint64, nations, sensors int, length, depth float64) *scene {
	s := &scene{
		r: rand.New(rand.NewPCG(seed, 5)), p: attribution.DefaultParams(), nations: nations,
		next: map[treaty.Nation]uint32{},
	}
	for range sensors {
		s.at = append(s.at, place{(s.r.Float64() - 0.5) * length, (2*s.r.Float64() - 1) * depth})
	}
	for range nations {
		s.bias = append(s.bias, clockSigma*s.r.NormFloat64())
	}
	return s
}

// speed returns the solver's prior for the speed of sound without weather data: the mean, and the relative sigma.
func (s *scene) speed() (c, sigma float64) {
	return 331.3 * math.Sqrt(1+s.p.Temperature/273.15), math.Hypot(s.p.SpeedSigma, 0.02)
}

// sigma returns the standard deviation of the part of an arrival time's error that is independent between sensors. It
// grows with the sound's travel time. Both are in seconds.
func (s *scene) sigma(travel float64) float64 {
	c, _ := s.speed()
	v := pickSigma*pickSigma + s.p.PathSigma*s.p.PathSigma + surveySigma*surveySigma/c/c +
		s.p.Turbulence*travel*s.p.Turbulence*travel
	return math.Sqrt(v)
}

// shoot adds a shot's arrival at each sensor i for which hear(i) is true, and returns the indices of those sensors.
func (s *scene) shoot(from place, at float64, hear func(i int) bool) (by []int) {
	c, sigma := s.speed()
	c *= 1 + sigma*s.r.NormFloat64()
	we, wn := s.p.WindSigma*s.r.NormFloat64(), s.p.WindSigma*s.r.NormFloat64()
	for i, q := range s.at {
		if !hear(i) {
			continue
		}
		d := apart(from, q)
		travel := d / (c + (we*(q.e-from.e)+wn*(q.n-from.n))/d)
		t := at + travel + s.bias[i%s.nations] + s.sigma(travel)*s.r.NormFloat64()
		s.report(i, t, 185-20*math.Log10(d)+3*s.r.NormFloat64(), 0.05*math.Exp(0.1*s.r.NormFloat64()))
		by = append(by, i)
	}
	return by
}

// report adds one sound arrival at sensor i. t and `period` are in seconds, and `level` is in dB.
func (s *scene) report(i int, t, level, period float64) {
	k := treatytest.Names[i%s.nations]
	s.ev = append(s.ev, attribution.Evidence{
		Ref: treaty.Ref{Seal: treaty.HashOf([]byte(k)), Index: s.next[k]}, Nation: k, Independent: true,
		Detection: &treaty.Detection{
			Sensor: treaty.SensorID(fmt.Sprintf("s%d", i)), Modality: treaty.ModalityAcoustic,
			Mode:       treaty.ModeSimulated,
			Time:       treaty.TimeQuantity{Value: sceneStart + treaty.Time(t*1e9), SigmaNs: int64(pickSigma * 1e9)},
			TimeSource: treaty.TimeGNSS, Pose: treaty.Pose{
				Position: s.at[i].position(),
				SigmaMm:  int64(surveySigma * 1000),
			},
			Class: treaty.ClassUndetermined, Confidence: 800_000, Trust: treaty.TrustChannel,
			Arrival: &treaty.Arrival{
				Phase: treaty.PhaseMuzzleBlast, AmplitudeMB: int64(level * 100),
				PeriodUs: int64(period * 1e6),
			},
		},
	})
	s.next[k]++
}

// clutter adds false arrivals, uniform over a span of seconds.
func (s *scene) clutter(n int, span float64) {
	for range n {
		s.report(s.r.IntN(len(s.at)), s.r.Float64()*span, 70+8*s.r.NormFloat64(), 0.02)
	}
}

// judgeFor returns a judge for the test accord with the given number of nations. Its line is the parallel of 48
// degrees.
func judgeFor(nations int) (*attribution.Judge, error) {
	net, err := treaty.NewNetwork(treatytest.Accord(nations, nil))
	if err != nil {
		return nil, err
	}
	return attribution.New(attribution.Config{Net: net})
}
