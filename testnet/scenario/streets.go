package scenario

import (
	"fmt"
	"math"
	"math/rand/v2"
	"time"

	"truceline/treaty"
)

// Streets is an urban scene: six microphones among houses, within 800 m of a shooter who fires up to three times. It
// has indirect paths, echoes from walls, and background noise.
type Streets struct {
	Shooter treaty.Position
	Shots   []time.Time
	Feed    map[treaty.Nation][]treaty.Detection
}

// The parameters of urban propagation, taken from the live-fire recordings (livefire_pittsburgh). Each path has a delay
// that is the same for every shot, and many paths have an echo. The noise rate differs between scenes.
const (
	streetSensors = 6
	detourSD      = 0.0096 // sigma of a path's delay in seconds; 7.8 to 13.7 ms was measured at five positions
	streetJitter  = 0.003  // sigma of the change in a path's delay from shot to shot, in seconds
	streetEchoes  = 0.6    // share of the paths that have an echo
	quietStreet   = 0.01   // lowest rate of false detections, per second and microphone
	loudStreet    = 0.3
)

// NewStreets generates an urban scene with the shooter at the given place, and assigns its microphones to nations in
// turn.
func NewStreets(seed uint64, start time.Time, around Place, nations []treaty.Nation) *Streets {
	rng := rand.New(rand.NewPCG(seed, 31))
	out := &Streets{Shooter: around.at(300, vec{}), Feed: map[treaty.Nation][]treaty.Detection{}}
	at := start.Add(3 * time.Second)
	for range 1 + 2*rng.IntN(2) {
		out.Shots = append(out.Shots, at)
		at = at.Add(seconds(0.4 + 0.3*rng.Float64()))
	}
	tempC := 5 + 20*rng.Float64()
	c := soundSpeed(tempC)
	noise := quietStreet * math.Pow(loudStreet/quietStreet, rng.Float64())
	for i := range streetSensors {
		k := nations[i%len(nations)]
		far, az := 60+740*math.Sqrt(rng.Float64()), 2*math.Pi*(float64(i)+rng.Float64())/streetSensors
		here := around.at(300, vec{far * math.Sin(az), far * math.Cos(az), 8 + 8*rng.Float64()})
		hear := func(t time.Time, level float64) {
			out.Feed[k] = append(out.Feed[k], treaty.Detection{
				Sensor: treaty.SensorID(fmt.Sprintf("roof:%d", i)), Modality: treaty.ModalityAcoustic,
				Mode: treaty.ModeSimulated,
				Time: treaty.TimeQuantity{Value: treaty.TimeOf(t), SigmaNs: 1e6}, TimeSource: treaty.TimeGNSS,
				Pose: treaty.Pose{Position: here, SigmaMm: 1000}, Class: treaty.ClassShot, Confidence: 500_000,
				Trust:   treaty.TrustChannel,
				Arrival: &treaty.Arrival{Phase: treaty.PhaseUnknown, AmplitudeMB: round(100 * level)},
			})
		}
		way := offset(out.Shooter, here)
		travel := math.Sqrt(way.x*way.x+way.y*way.y+way.z*way.z)/c + detourSD*rng.NormFloat64()
		level := 85 + 7*rng.NormFloat64()
		var echoes []float64
		if rng.Float64() < streetEchoes {
			echoes = []float64{0.05 + 0.5*rng.Float64()}
		}
		for _, shot := range out.Shots {
			came := shot.Add(seconds(travel + streetJitter*rng.NormFloat64()))
			hear(came, level)
			for _, e := range echoes {
				if rng.Float64() < 0.8 {
					hear(came.Add(seconds(e+streetJitter*rng.NormFloat64())), level-5+4*rng.NormFloat64())
				}
			}
		}
		for t := rng.ExpFloat64() / noise; t < 8; t += rng.ExpFloat64() / noise {
			hear(start.Add(seconds(t)), 75+7*rng.NormFloat64())
		}
		d := treaty.Detection{
			Sensor: treaty.SensorID(fmt.Sprintf("weather:%d", i)), Modality: treaty.ModalityHuman,
			Mode: treaty.ModeSimulated,
			Time: treaty.TimeQuantity{Value: treaty.TimeOf(start), SigmaNs: 1e9}, TimeSource: treaty.TimeGNSS,
			Pose: treaty.Pose{Position: here, SigmaMm: 1000}, Class: treaty.ClassUndetermined,
			Trust: treaty.TrustChannel,
			Status: &treaty.SensorStatus{
				System: "OK", HaveTemp: true, TempMC: round(1000 * tempC),
				WindFrom: treaty.AnyDirection(),
			},
		}
		out.Feed[k] = append(out.Feed[k], d)
	}
	return out
}
