package battle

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

// point is a position in metres east and north of 48 N 38 E, and above the ground. North is A's side.
type point struct{ e, n, up float64 }

func (p point) plus(q point) point    { return point{p.e + q.e, p.n + q.n, p.up + q.up} }
func (p point) minus(q point) point   { return point{p.e - q.e, p.n - q.n, p.up - q.up} }
func (p point) times(k float64) point { return point{k * p.e, k * p.n, k * p.up} }
func (p point) length() float64       { return math.Sqrt(p.e*p.e + p.n*p.n + p.up*p.up) }
func (p point) azimuth() float64      { return math.Atan2(p.e, p.n) }

// heading returns the horizontal offset of the given length towards an azimuth.
func heading(azimuth, metres float64) point {
	return point{e: metres * math.Sin(azimuth), n: metres * math.Cos(azimuth)}
}

const (
	originLat, originLon = 48.0, 38.0
	groundHeight         = 150 // metres above the ellipsoid
)

func (p point) position() treaty.Position {
	meridian, parallel := wgs84.Radii(originLat)
	return treaty.Position{
		LatE7: int64(math.Round((originLat + p.n/meridian*180/math.Pi) * 1e7)),
		LonE7: int64(math.Round((originLon + p.e/parallel*180/math.Pi) * 1e7)),
		HAEmm: int64(math.Round((groundHeight + p.up) * 1000)),
	}
}

// start is second 0 of every scene.
var start = treatytest.Founded.Add(time.Hour)

func moment(seconds float64) treaty.Time { return start + treaty.Time(seconds*1e9) }

// sensor is one device of one nation.
type sensor struct {
	id       treaty.SensorID
	nation   int
	modality treaty.Modality
	at       point
	clock    float64 // error of its clock, seconds
}

// field is the state of one scene: sensors, weather, classifier quality, and the reports so far.
type field struct {
	*rand.Rand
	nations int
	reports []attribution.Evidence

	microphones, airRadars, cameras, weaponRadars, groundRadars, posts []*sensor

	celsius float64
	wind    point // m/s at the height of the microphones

	falseLaunch float64 // share of the reports of a detonation that call it a launch
	falseShot   float64 // share of the reports of a grenade that call it a shot
	// namesImpacts is the probability that a sensor classifies a detonation as an impact, given that it does not
	// mistake the detonation for a launch or a shot.
	namesImpacts float64
	namesLaunch  float64 // share of the microphones' reports of a launch that classify it correctly
	namesPhase   bool    // microphones derive an arrival's phase (muzzle or impact blast) from its class

	witnesses map[int]bool // the nations that reported the drone or the intruder before the fire
}

func newField(seed uint64, nations int) *field {
	f := &field{Rand: rand.New(rand.NewPCG(seed, 53)), nations: nations, witnesses: map[int]bool{}}
	f.celsius, f.wind = f.between(-10, 30), heading(f.anyAzimuth(), f.between(0, 5))
	f.falseLaunch, f.falseShot = min(0.1, f.between(0, 0.2)), min(0.5, f.between(0, 1))
	f.namesImpacts, f.namesLaunch = max(0, f.between(-0.6, 0.6)), []float64{0.5, 1}[f.IntN(2)]
	f.namesPhase = f.chance(0.5)
	for n := range nations {
		for range 2 + f.IntN(6) {
			f.microphones = append(f.microphones, f.deploy(n, treaty.ModalityAcoustic, 4000, 3500))
		}
	}
	f.airRadars = f.deployEach(treaty.ModalityRadar, 3000, 2500)
	f.cameras = f.deployEach(treaty.ModalityCamera, 3000, 2000)
	f.weaponRadars = f.deployEach(treaty.ModalityWeaponRadar, 6000, 9000)
	f.groundRadars = f.deployEach(treaty.ModalityRadar, 2500, 1500)
	f.posts = f.deployEach(treaty.ModalityHuman, 3000, 5000)
	return f
}

func (f *field) between(low, high float64) float64 { return low + (high-low)*f.Float64() }
func (f *field) chance(p float64) bool             { return f.Float64() < p }
func (f *field) anyAzimuth() float64               { return f.between(0, 2*math.Pi) }

// logBetween draws a magnitude whose logarithm is uniform.
func (f *field) logBetween(low, high float64) float64 { return low * math.Pow(high/low, f.Float64()) }

// blurred returns a point with a normal error on each axis.
func (f *field) blurred(p point, sigma float64) point {
	return p.plus(point{f.NormFloat64(), f.NormFloat64(), f.NormFloat64()}.times(sigma))
}

// deploy returns a sensor at a random position. It stands at most `along` metres from the origin, measured along the
// line, and at most `across` metres from the line.
func (f *field) deploy(nation int, m treaty.Modality, along, across float64) *sensor {
	return &sensor{
		id: treaty.SensorID(fmt.Sprintf("%v:%08x", m, f.Uint32())), nation: nation, modality: m,
		at: point{f.between(-along, along), f.between(-across, across), 2},
	}
}

// deployEach gives every nation one sensor of a kind.
func (f *field) deployEach(m treaty.Modality, along, across float64) (out []*sensor) {
	for n := range f.nations {
		out = append(out, f.deploy(n, m, along, across))
	}
	return out
}

// some draws the sensors that work in this scene: none, about 60 %, or all of them.
func (f *field) some(all []*sensor) (out []*sensor) {
	share := []float64{0, 0.6, 1}[f.IntN(3)]
	for _, s := range all {
		if f.chance(share) {
			out = append(out, s)
		}
	}
	return out
}

// report records a detection by s and returns it, so that the caller can add the measurement.
func (f *field) report(s *sensor, at, sigma float64, class treaty.EventClass) *treaty.Detection {
	d := &treaty.Detection{
		Sensor: s.id, Modality: s.modality, Mode: treaty.ModeSimulated, TimeSource: treaty.TimeGNSS,
		Time:  treaty.TimeQuantity{Value: moment(at + s.clock + sigma*f.NormFloat64()), SigmaNs: int64(sigma * 1e9)},
		Pose:  treaty.Pose{Position: s.at.position(), SigmaMm: 3000},
		Class: class, Confidence: treaty.PPM(1e6 * f.between(0.6, 0.98)), Trust: treaty.TrustChannel,
	}
	nation := treatytest.Names[s.nation]
	f.reports = append(f.reports, attribution.Evidence{
		Ref:    treaty.Ref{Seal: treaty.HashOf([]byte(nation)), Index: uint32(len(f.reports))},
		Nation: nation, Detection: d, Independent: true,
	})
	return d
}

// locate returns a measurement of p with a normal error of sigma metres.
func (f *field) locate(p point, sigma float64) *treaty.Location {
	variance := int64(sigma * sigma * 1e6)
	return &treaty.Location{
		Position: f.blurred(p, sigma).position(), Covariance: treaty.Covariance{EE: variance, NN: variance},
	}
}

func angle(radians, sigma float64) treaty.Angle {
	return treaty.Angle{Urad: int64(math.Mod(radians+4*math.Pi, 2*math.Pi) * 1e6), SigmaUrad: int64(sigma * 1e6)}
}
