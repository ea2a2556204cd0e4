package sight

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/num"
	"truceline/treaty"
)

// An explosion's seismic P wave precedes its S wave by about 0.11 s per kilometre in typical rock, so the two onsets
// give a range and an origin time. A single onset is not used: a station triggers several times an hour, so some onset
// would fit any blast by chance.

// Rock holds the speeds of a region's P and S waves, in m/s.
type Rock struct{ P, S float64 }

// RockOf returns the seismic wave speeds that the accord specifies.
func RockOf(a *treaty.Accord) Rock {
	p, s := a.Policy.SeismicWaves()
	return Rock{float64(p) / 1000, float64(s) / 1000}
}

const (
	// TremorReach is the greatest range at which a seismic station detects an explosion, in metres.
	TremorReach = 250_000.0
	// regionSigma is the relative error of the accord's wave speeds over the whole region. pathSigma is the additional
	// relative error along the path to one station.
	regionSigma, pathSigma = 0.04, 0.02
	// siteSigmaS is the sigma of the delay that the ground below one station adds. sWaveDelayS is the sigma of a delay
	// that all stations' S onsets share: soft ground slows S waves more than P waves, and the tail of the P wave hides
	// the S wave's onset.
	siteSigmaS, sWaveDelayS = 0.15, 0.3
	// tremorTries is the number of onsets after a P wave that are tried as its S wave, since false triggers may
	// intervene.
	tremorTries = 3
)

// Tremors pairs each seismic station's onsets as P and S waves, and returns a Line with a range for each pair. The
// map's key is the index in ev of the earlier onset. Stations seldom say which wave an onset is, so any two onsets with
// a plausible lag form a pair, and the shot's fit later selects among the pairs.
func (s *Reader) Tremors(ev []*event.Evidence, onsets []int) map[int][]Line {
	var felt []int
	for _, i := range onsets {
		if d := ev[i].Detection; d.Modality == treaty.ModalitySeismic && d.Arrival != nil {
			felt = append(felt, i)
		}
	}
	if len(felt) < 2 {
		return nil
	}
	slices.SortFunc(felt, func(a, b int) int {
		x, y := ev[a], ev[b]
		return cmp.Or(cmp.Compare(x.Nation, y.Nation), cmp.Compare(x.Detection.Sensor, y.Detection.Sensor),
			cmp.Compare(a, b))
	})
	out := map[int][]Line{}
	for i, a := range felt {
		for _, b := range felt[i+1 : min(len(felt), i+1+tremorTries)] {
			if ev[b].Nation != ev[a].Nation || ev[b].Detection.Sensor != ev[a].Detection.Sensor {
				break
			}
			if w, ok := s.tremor(ev[a].Detection, ev[b].Detection); ok {
				out[a] = append(out[a], w)
			}
		}
	}
	return out
}

// tremor returns the range measurement that a P onset and a later S onset give. ok is false if they cannot be such a
// pair.
func (s *Reader) tremor(p, after *treaty.Detection) (w Line, ok bool) {
	apart := after.Time.Value.Sub(p.Time.Value).Seconds()
	metres := s.Rock.P / (s.Rock.P/s.Rock.S - 1) // metres of range for each second by which S lags P
	r := num.Mul(apart, metres)
	if p.Arrival.Phase == treaty.PhaseS || r <= 0 || r > TremorReach {
		return w, false
	}
	sigmaP, sigmaS := float64(p.Time.SigmaNs)/1e9, float64(after.Time.SigmaNs)/1e9
	pick := math.Sqrt(num.Sq(sigmaP) + num.Sq(sigmaS) + float64(2*num.Sq(siteSigmaS)))
	own := math.Sqrt(num.Sq(num.Mul(pick, metres)) + num.Sq(num.Mul(pathSigma, r)))
	shared := math.Sqrt(num.Sq(num.Mul(sWaveDelayS, metres)) + num.Sq(num.Mul(regionSigma, r)))
	return Line{
		At: s.Frame.Local(p.Pose.Position), r: r, sigmaR: math.Sqrt(num.Sq(own) + num.Sq(shared)), ownSigmaR: own,
		T: s.seconds(p.Time.Value), SigmaT: math.Sqrt(num.Sq(sigmaP) + num.Sq(siteSigmaS)), earlyS: 2, lateS: 2,
		speed: s.Rock.P, spread: math.Sqrt(num.Sq(pathSigma) + num.Sq(regionSigma)),
		seismic: true, rangePerLagMps: metres,
	}, true
}

// Own removes from a seismic measurement's sigmas the errors that all stations share, so that only the errors of its
// own station remain. A caller that combines stations then adds the shared errors once, with [SharedErrors].
func (w *Line) Own() {
	if w.seismic {
		w.sigmaR, w.spread = w.ownSigmaR, pathSigma
	}
}

// SharedErrors has a function for each error that all seismic stations share. Each function shifts a measurement by one
// sigma of its error.
var SharedErrors = [...]func(w *Line){
	func(w *Line) {
		if w.seismic {
			w.speed, w.r = num.Mul(w.speed, 1+regionSigma), num.Mul(w.r, 1+regionSigma)
		}
	},
	func(w *Line) {
		if w.seismic {
			w.r = max(0, w.r-num.Mul(sWaveDelayS, w.rangePerLagMps))
		}
	},
}

// Felt reports whether the measurement w comes from a seismic station.
func (w *Line) Felt() bool { return w.seismic }

// Crossings returns the two intersections of two stations' range circles. If the circles do not meet, both results are
// the same point on the straight line through the stations.
func Crossings(a, b *Line) (at [2][2]float64) {
	dx, dy := b.At[0]-a.At[0], b.At[1]-a.At[1]
	far := max(1, math.Sqrt(num.Sq(dx)+num.Sq(dy)))
	along := (num.Sq(far) + num.Sq(a.r) - num.Sq(b.r)) / float64(2*far)
	along = min(max(along, -a.r), a.r)
	across := math.Sqrt(max(0, num.Sq(a.r)-num.Sq(along)))
	dx, dy = dx/far, dy/far
	x, y := a.At[0]+num.Mul(along, dx), a.At[1]+num.Mul(along, dy)
	return [2][2]float64{
		{x - num.Mul(across, dy), y + num.Mul(across, dx)},
		{x + num.Mul(across, dy), y - num.Mul(across, dx)},
	}
}

// SameTremor reports whether the origin times of two seismic measurements agree within four sigmas.
func SameTremor(a, b *Line) bool {
	when := func(w *Line) (t, v float64) {
		return w.T - w.r/w.speed, num.Sq(w.SigmaT) + num.Sq(w.sigmaR/w.speed)
	}
	ta, va := when(a)
	tb, vb := when(b)
	return math.Abs(ta-tb) < float64(4*math.Sqrt(va+vb))
}
