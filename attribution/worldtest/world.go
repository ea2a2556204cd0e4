package worldtest

import (
	"fmt"
	"math"
	"math/rand/v2"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// World is a simulated stretch of line whose microphones are assigned round-robin to nations. It models weather,
// turbulence, timing noise, missed detections and false alarms with normal and uniform distributions.
type World struct {
	Rand     *rand.Rand
	Frame    ground.Frame
	Nations  int
	At       []ground.Vec
	Temp     float64
	next     map[treaty.Nation]uint32
	Evidence []event.Evidence
	Start    treaty.Time
	Sigma    float64
	Noise    float64 // actual timing noise as a multiple of the stated Sigma; 1 by default
	status   bool
}

// New returns a world with randomly placed sensors. They stand along `length` metres of the line, and up to `depth`
// metres away from it on either side.
func New(seed uint64, nations, sensors int, length, depth float64) *World {
	w := &World{
		Rand:    rand.New(rand.NewPCG(seed, 7)),
		Frame:   ground.NewFrame(treaty.Position{LatE7: 48e7, LonE7: 38e7, HAEmm: 200_000}),
		Nations: nations, Temp: 12, next: map[treaty.Nation]uint32{}, Start: treatytest.Founded + 3600e9, Sigma: 0.03,
		Noise: 1, status: true,
	}
	for range sensors {
		w.At = append(w.At, ground.Vec{
			(w.Rand.Float64() - 0.5) * length, (w.Rand.Float64()*2 - 1) * depth,
			w.Rand.NormFloat64() * 20,
		})
	}
	return w
}

// Nation returns the owner of sensor i.
func (w *World) Nation(i int) treaty.Nation { return treatytest.Names[i%w.Nations] }

// Add appends a detection by nation n to the evidence.
func (w *World) Add(n treaty.Nation, d *treaty.Detection) {
	w.Evidence = append(w.Evidence,
		event.Evidence{
			Ref: treaty.Ref{Seal: treaty.HashOf([]byte(n)), Index: w.next[n]}, Nation: n, Detection: d,
			Independent: true,
		})
	w.next[n]++
}

// Base returns a detection by sensor i at t seconds after Start, without a measurement.
func (w *World) Base(i int, t float64) *treaty.Detection {
	return &treaty.Detection{
		Sensor: treaty.SensorID(fmt.Sprintf("s%d", i)), Modality: treaty.ModalityAcoustic, Mode: treaty.ModeSimulated,
		Time:       treaty.TimeQuantity{Value: w.Start + treaty.Time(t*1e9), SigmaNs: int64(w.Sigma * 1e9)},
		TimeSource: treaty.TimeGNSS,
		Pose:       treaty.Pose{Position: w.Frame.Position(w.At[i]), SigmaMm: 3000}, Class: treaty.ClassUndetermined,
		Confidence: 800_000,
		Trust:      treaty.TrustChannel,
	}
}

// Arrival adds an arrival at sensor i at t seconds, with a level in dB and a period in seconds.
func (w *World) Arrival(i int, t float64, class treaty.EventClass, level, period float64) {
	d := w.Base(i, t)
	d.Class = class
	d.Arrival = &treaty.Arrival{
		Phase: treaty.PhaseMuzzleBlast, AmplitudeMB: int64(level * 100),
		PeriodUs: int64(period * 1e6),
	}
	w.Add(w.Nation(i), d)
}

// Weather gives every sensor a status with temperature and range.
func (w *World) Weather(rangeM int64) {
	for i := range w.At {
		d := w.Base(i, 0)
		d.Status = &treaty.SensorStatus{System: "OK", RangeM: rangeM, HaveTemp: true, TempMC: int64(w.Temp * 1000)}
		w.Add(w.Nation(i), d)
	}
}

// Source describes a weapon's sound: its level at 1 m in dB, its period in seconds, and its audible range in metres.
type Source struct {
	Class         treaty.EventClass
	Level, Period float64
	Reach         float64
}

// Howitzer is a loud source that is audible at 15 km.
var Howitzer = Source{Class: treaty.ClassArtillery, Level: 185, Period: 0.05, Reach: 15_000}

// Shoot fires a shot at (x, y), and adds the arrival of its sound at each sensor that is in range and for which `hear`
// returns true. It returns the number of arrivals. If `hear` is nil, each sensor in range detects the shot with
// probability 0.85.
func (w *World) Shoot(x, y, t float64, k Source, hear func(i int) bool) (heard int) {
	c := 331.3 * math.Sqrt(1+w.Temp/273.15) * (1 + 0.005*w.Rand.NormFloat64())
	we, wn := 2*w.Rand.NormFloat64(), 2*w.Rand.NormFloat64()
	for i, a := range w.At {
		dx, dy := a[0]-x, a[1]-y
		r := math.Hypot(math.Hypot(dx, dy), a[2])
		if r > k.Reach || hear == nil && w.Rand.Float64() > 0.85 || hear != nil && !hear(i) {
			continue
		}
		tt := r / (c + (we*dx+wn*dy)/r)
		at := t + tt*(1+0.003*w.Rand.NormFloat64()) + w.Noise*w.Sigma*w.Rand.NormFloat64()
		w.Arrival(i, at, treaty.ClassUndetermined, k.Level-20*math.Log10(r)+6*w.Rand.NormFloat64(),
			k.Period*math.Exp(0.15*w.Rand.NormFloat64()))
		heard++
	}
	return heard
}

// Clutter adds n false arrivals within the first span seconds.
func (w *World) Clutter(n int, span float64) {
	for range n {
		w.Arrival(w.Rand.IntN(len(w.At)), w.Rand.Float64()*span, treaty.ClassUndetermined, 70+8*w.Rand.NormFloat64(),
			0.02)
	}
}

// Echo adds a later, quieter echo to some of the sound arrivals. `part` is the fraction of arrivals that get an echo.
func (w *World) Echo(part float64) {
	for i := range w.Evidence {
		d := w.Evidence[i].Detection
		if d.Arrival == nil || w.Rand.Float64() > part {
			continue
		}
		e, a := *d, *d.Arrival
		e.Arrival = &a
		e.Time.Value += treaty.Time(1e9 * (0.2 - 0.7*math.Log(w.Rand.Float64())))
		a.AmplitudeMB -= 800
		w.Add(w.Evidence[i].Nation, &e)
	}
}

// Carry changes every arrival as if its sound had travelled from (x, y). Each kilometre lowers the level by the given
// loss in dB, and lengthens the period by 5 %.
func (w *World) Carry(x, y, loss float64) {
	for i := range w.Evidence {
		d := w.Evidence[i].Detection
		if d.Arrival == nil {
			continue
		}
		v := w.Frame.Local(d.Pose.Position)
		km := math.Hypot(v[0]-x, v[1]-y) / 1000
		d.Arrival.AmplitudeMB -= int64(100 * loss * km)
		d.Arrival.PeriodUs = int64(float64(d.Arrival.PeriodUs) * (1 + 0.05*km))
	}
}

// Sees adds the given nations' camera plots of an object that moves in a straight line between two points (metres) from
// begin to end (seconds).
func (w *World) Sees(
	nations []int, class treaty.EventClass, owner treaty.Party, from, to [2]float64, begin, end float64,
) {
	for _, n := range nations {
		for t := begin + w.Rand.Float64(); t < end; t += 2 {
			part := (t - begin) / (end - begin)
			d := w.Base(n, t)
			d.Modality, d.Class, d.Owner = treaty.ModalityCamera, class, owner
			at := ground.Vec{
				from[0] + part*(to[0]-from[0]) + 5*w.Rand.NormFloat64(),
				from[1] + part*(to[1]-from[1]) + 5*w.Rand.NormFloat64(), 0,
			}
			d.Location = &treaty.Location{
				Position:   w.Frame.Position(at),
				Covariance: treaty.Covariance{EE: 25e6, NN: 25e6},
			}
			w.Add(w.Nation(n), d)
		}
	}
}
