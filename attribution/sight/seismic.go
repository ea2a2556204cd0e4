package sight

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/num"
	"truceline/treaty"
)

// An explosion shakes the ground, and its P wave arrives before its S wave: by 0.11 s for each kilometre where the rock
// is as most is. So the two together say how far off it was and when. One alone says nothing: a station that listens
// for explosions triggers some times an hour, and whatever was heard elsewhere would find one of those that fits.

// Rock is how fast waves go below a region, m/s.
type Rock struct{ P, S float64 }

// RockOf is what an accord says of it.
func RockOf(a *treaty.Accord) Rock {
	p, s := a.Policy.SeismicWaves()
	return Rock{float64(p) / 1000, float64(s) / 1000}
}

const (
	// TremorReach is how far off a station feels an explosion, metres.
	TremorReach = 250_000.0
	// regionSigma is by which part the waves of a region may be faster or slower than the accord says, and waySpread by
	// how much more or less so on the way to one station.
	regionSigma, waySpread = 0.04, 0.02
	// siteSigma is by how much the ground below one station holds either wave up more than below others, seconds. lateS
	// is by how much all S waves may seem later than they are: soft ground holds them up more, and the end of the P
	// wave hides how they begin.
	siteSigma, lateS = 0.15, 0.3
	// tremorTries is how many onsets after a P wave may be its S wave: others triggered in between.
	tremorTries = 3
)

// Tremors are what the onsets of seismic stations say two by two, by the place in ev of the first. Pickers seldom know
// which wave they have found: any two of a station that are no further apart than the waves can be are taken for a
// pair, and the fit decides.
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

// tremor is what a P wave and the S wave after it say; false where they cannot be that.
func (s *Reader) tremor(p, after *treaty.Detection) (w Line, ok bool) {
	apart := after.Time.Value.Sub(p.Time.Value).Seconds()
	metres := s.Rock.P / (s.Rock.P/s.Rock.S - 1) // for each second between them
	r := num.Mul(apart, metres)
	if p.Arrival.Phase == treaty.PhaseS || r <= 0 || r > TremorReach {
		return w, false
	}
	sigmaP, sigmaS := float64(p.Time.SigmaNs)/1e9, float64(after.Time.SigmaNs)/1e9
	pick := math.Sqrt(num.Sq(sigmaP) + num.Sq(sigmaS) + float64(2*num.Sq(siteSigma)))
	own := math.Sqrt(num.Sq(num.Mul(pick, metres)) + num.Sq(num.Mul(waySpread, r)))
	shared := math.Sqrt(num.Sq(num.Mul(lateS, metres)) + num.Sq(num.Mul(regionSigma, r)))
	return Line{
		At: s.Frame.Local(p.Pose.Position), r: r, sigmaR: math.Sqrt(num.Sq(own) + num.Sq(shared)), ownR: own,
		T: s.seconds(p.Time.Value), SigmaT: math.Sqrt(num.Sq(sigmaP) + num.Sq(siteSigma)), early: 2, late: 2,
		speed: s.Rock.P, spread: math.Sqrt(num.Sq(waySpread) + num.Sq(regionSigma)), felt: true, perSecond: metres,
	}, true
}

// Own leaves of what a station's line may be off by only its own part. Whoever asks what all stations together say
// counts the other part once, by SharedErrors.
func (w *Line) Own() {
	if w.felt {
		w.sigmaR, w.spread = w.ownR, waySpread
	}
}

// SharedErrors make a station's line what it would be if something that all stations are off by were one sigma more.
var SharedErrors = [...]func(w *Line){
	func(w *Line) {
		if w.felt {
			w.speed, w.r = num.Mul(w.speed, 1+regionSigma), num.Mul(w.r, 1+regionSigma)
		}
	},
	func(w *Line) {
		if w.felt {
			w.r = max(0, w.r-num.Mul(lateS, w.perSecond))
		}
	},
}

// Felt reports whether a line is of a station that felt the ground shake.
func (w *Line) Felt() bool { return w.felt }

// Crossings are the two places that are as far from two stations as these say, or the one between or beside them where
// no place is.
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

// SameTremor reports whether two stations may have felt the same thing: what each says of when it was is not too
// different.
func SameTremor(a, b *Line) bool {
	when := func(w *Line) (t, v float64) {
		return w.T - w.r/w.speed, num.Sq(w.SigmaT) + num.Sq(w.sigmaR/w.speed)
	}
	ta, va := when(a)
	tb, vb := when(b)
	return math.Abs(ta-tb) < float64(4*math.Sqrt(va+vb))
}
