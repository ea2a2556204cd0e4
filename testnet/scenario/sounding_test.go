package scenario

import (
	"math"
	"math/cmplx"
	"testing"

	"truceline/treaty"
)

func uniformAir(float64) float64 { return 340 }

// TestGroundWave compares the parabolic equation in still air with the exact solution for a source and a receiver on
// an impedance plane (Weyl and van der Pol). It catches a wrong source, a wrong ground, and reflections from the top.
func TestGroundWave(t *testing.T) {
	const k = 2 * math.Pi * blastHz / 340
	for _, admittance := range []complex128{0, grassAdmittance, 0.025} {
		energy := groundEnergies(uniformAir, admittance)
		for _, r := range []float64{1000, 5000, 15_000, 30_000} {
			w := cmplx.Sqrt(complex(0, k*r/2)) * admittance
			faddeeva, power := 0i, 1+0i
			for n := range 100 {
				faddeeva += power / complex(math.Gamma(float64(n)/2+1), 0)
				power *= 1i * w
			}
			want := 20 * math.Log10(cmplx.Abs(1+1i*math.SqrtPi*w*faddeeva))
			if got := 10 * math.Log10(energy[int(r/rangeStepM)]); math.Abs(got-want) > 0.7 {
				t.Errorf("admittance %.3f, %g m: %.1f dB, want %.1f", admittance, r, got, want)
			}
		}
	}
}

// TestCreepingWave compares the decay in a shadow with that of the first creeping wave over rigid ground, which is
// known for a constant gradient. It catches refraction of the wrong sign or strength.
func TestCreepingWave(t *testing.T) {
	const gradient, k, airyZero = 0.01, 2 * math.Pi * blastHz / 340, 1.0188
	energy := groundEnergies(func(z float64) float64 { return 340 - gradient*z }, 0)
	level := func(r float64) float64 { return 10 * math.Log10(energy[int(r/rangeStepM)]/r) }
	nepersPerM := math.Sin(60*deg) * airyZero * math.Cbrt(k/2*math.Pow(gradient/340, 2))
	if got, want := level(5000)-level(8000), 3000*nepersPerM*20/math.Ln10; math.Abs(got-want) > 0.5 {
		t.Errorf("from 5 to 8 km the level falls by %.1f dB, want %.1f", got, want)
	}
}

// shearedWest is isothermal air whose west wind grows by 1 m/s every 100 m.
var shearedWest = []AirLevel{{0, 10, 2, 0}, {2500, 10, 27, 0}}

// TestSoundingTravel compares travel times with the circular ray of a constant gradient. It catches a wrong delay, and
// a table that is read at the wrong azimuth.
func TestSoundingTravel(t *testing.T) {
	paths := newSoundPaths(shearedWest)
	for _, az := range []float64{90, 47, 135, -3, -90, 180, 359} {
		for _, d := range []float64{500, 6000, 15_000} {
			tail := math.Sin(az * deg)
			c := soundSpeed(10) + 2*tail
			want := d / c // upwind, sound creeps along the ground
			if g := 0.01 * tail; g > 1e-9 {
				want = 2 / g * math.Asinh(g*d/(2*c))
			}
			if got := paths.travel(d, az*deg); math.Abs(got-want) > 2e-4*want {
				t.Errorf("%g m towards %g degrees: %.4f s, want %.4f", d, az, got, want)
			}
		}
	}
}

// TestSoundingNight catches a sounding that does not reach the microphones' detections, and sensors that report the
// wind aloft.
func TestSoundingNight(t *testing.T) {
	s := Default()
	s.Sounding, s.Noise, s.Sensors.Holdover = shearedWest, Noise{}, 0
	gun := s.Terms.at(vec{})
	night := s.PlayShot(Shot{Kind: KindArtillery, Party: "A", At: gun}, []Microphone{
		{ID: "downwind", Nation: "AUT", At: shifted(gun, vec{x: 20_000})},
		{ID: "upwind", Nation: "AUT", At: shifted(gun, vec{x: -20_000})},
	})
	heard := map[treaty.SensorID]float64{}
	for _, f := range night.Feed["AUT"] {
		d := f.Detection
		if d.Arrival != nil {
			heard[d.Sensor] = d.Time.Value.Sub(night.Truth[0].Time).Seconds()
		} else if from := float64(d.Status.WindFrom.Urad) / 1e6 / deg; math.Abs(from-270) > 30 || d.Status.WindMmS > 3500 {
			t.Errorf("%s reports %d mm/s from %.0f degrees, want 2 m/s from the west", d.Sensor, d.Status.WindMmS, from)
		}
	}
	// Along the ground the sound would take 58.9 s.
	if len(heard) != 1 || math.Abs(heard["downwind"]-58.1) > 0.4 {
		t.Errorf("heard after %v s, want only downwind, after 58.1 s", heard)
	}
}
