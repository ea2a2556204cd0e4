package sound

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/num"
)

// All who hear a shot hear much the same note: its period grows by a tenth to a half over 10 km. An arrival of quite
// another period is another's, or nobody's, however well it is in time.

// pitchScatter is how much the periods differ that are measured of one shot, one sigma, in decimal logarithms.
const pitchScatter = 0.15

// pitch is the period of what a fit's arrivals heard, as their median: each nation has one vote, which its arrivals
// share, so that none with many sensors decides which others do not count. 0: fewer than three tell, and nobody is the
// odd one out.
func (s *scene) pitch(f *fit) float64 {
	telling := make([]int, 0, len(f.picks))
	by := make([]int, len(s.nations))
	for _, p := range f.picks {
		if k := &s.picks[p]; k.pitch > 0 {
			telling = append(telling, p)
			by[s.sensors[k.sensor].nation]++
		}
	}
	if len(telling) < 3 {
		return 0
	}
	slices.SortFunc(telling, func(a, b int) int {
		return cmp.Or(cmp.Compare(s.picks[a].pitch, s.picks[b].pitch), cmp.Compare(a, b))
	})
	half := 0.0
	for _, n := range by {
		if n > 0 {
			half += 0.5
		}
	}
	for _, p := range telling {
		if half -= 1 / float64(by[s.sensors[s.picks[p].sensor].nation]); half < 1e-9 {
			return s.picks[p].pitch
		}
	}
	return 0
}

// offPitch is how many sigmas an arrival's period is off that of others; 0 where either is unknown.
func (k *pick) offPitch(pitch float64) float64 {
	if k.pitch == 0 || pitch == 0 {
		return 0
	}
	return math.Abs(k.pitch-pitch) / pitchScatter
}

// mostOffPitch is from where on an arrival is no more taken for one of the event's: a factor of 2.8.
const mostOffPitch = 3

// pitchOf is the decimal logarithm of a period in microseconds, 0 where there is none.
func pitchOf(us int64) float64 {
	if us <= 1 {
		return 0
	}
	return num.Log10(float64(us))
}
