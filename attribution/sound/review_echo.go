package sound

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/num"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// A bluff, a dam or a row of houses throws a shot back whole: all who hear the echo place it at the gun's mirror image,
// which may lie on the other side of the line. Only two things tell an image from a second gun: it fires at the same
// moment, and it is further from everybody than the gun is.

const (
	// images is how many events are looked for that an echo may be of.
	images = 8
	// momentSlack is how far the origin of a shot may seem from that of its image, in seconds, beyond what the image's
	// is off by. In whatever cell it is looked for, a sweep counts the votes for its own moment.
	momentSlack = 5
)

// EchoOf are the shots that an event may be the echo of. Such a shot must have been heard without any e nations, or
// liars could excuse anybody; and no more than e may be nearer to the event than to the shot, for they may lie.
func (q *Review) EchoOf(base *Shot, e int) (out []*Shot) {
	f := &base.found.fit
	if len(f.picks) == 0 {
		return nil
	}
	gate := q.before(base)
	if !q.heardWithout(gate, e) {
		return nil
	}
	s := q.sceneOf(q.Everybody(), gate)
	slack := momentSlack + float64(2*math.Sqrt(f.cov[2][2]))
	s.moment = &originTimes{f.v[nT] - slack, f.v[nT] + slack}
	fs := s.searchAll(reviewCells, images)
	for i := range fs {
		o := &fs[i]
		apart := math.Abs(o.fit.v[nT] - f.v[nT])
		skew := sameshot.EchoSkew + float64(2*math.Sqrt(o.fit.cov[2][2]+f.cov[2][2]))
		if apart > skew || !s.heardWithout(&o.fit, e) {
			continue
		}
		if base.s.nearer(f, &o.fit) <= e {
			s.place(o)
			out = append(out, s.shot(o))
		}
	}
	return out
}

// heardWithout reports whether an event has enough arrivals without the e nations that have most of them: or one liar
// could make a shot of a stray sound, and excuse whom it likes.
func (s *scene) heardWithout(f *fit, e int) bool { return enoughWithout(s.arrivalsByNation(f), e) }

func (s *scene) arrivalsByNation(f *fit) []int {
	by := make([]int, len(s.nations))
	for _, p := range f.picks {
		by[s.sensors[s.picks[p].sensor].nation]++
	}
	return by
}

// heardWithout reports whether some sounds could be such an event's.
func (q *Review) heardWithout(sounds []gated, e int) bool {
	by, counted := make([]int, len(q.nations)), make([]bool, len(q.stations))
	for _, k := range sounds {
		if x := q.sounds[k.sound].station; !counted[x] {
			counted[x] = true
			by[q.stations[x].nation]++
		}
	}
	return enoughWithout(by, e)
}

// enoughWithout reports whether arrivals, counted by nation, are enough without the e nations that have most.
func enoughWithout(by []int, e int) bool { return countWithout(by, e) >= MinArrivals }

// countWithout returns the sum of counts by nation without the e largest. It sorts by.
func countWithout(by []int, e int) (left int) {
	slices.Sort(by)
	for _, k := range by[:max(0, len(by)-e)] {
		left += k
	}
	return left
}

// before lists the sounds that came after an event's origin and before its own sound: a shot's, if the event is its
// echo. Its own arrivals are not among them, though downwind they come earlier than in still air.
func (q *Review) before(base *Shot) (gate []gated) {
	s, f := base.s, &base.found.fit
	gate = []gated{}
	ways := make([]float64, len(q.stations)) // how long the event's sound takes to each
	for i := range ways {
		at := s.frame.FromECEF(q.stations[i].ecef)
		ways[i] = num.Norm3(at[0]-f.v[nX], at[1]-f.v[nY], at[2]-f.v[nZ]) / s.air.c
	}
	own := make(map[treaty.Ref]bool, len(f.picks))
	for _, p := range f.picks {
		own[s.ev[s.picks[p].ev].Ref] = true
	}
	from := s.timeAt(f.v[nT] - sameshot.EchoSkew)
	first, _ := slices.BinarySearchFunc(q.sounds, from, func(k sound, t treaty.Time) int {
		return cmp.Compare(k.at, t)
	})
	for i := first; i < len(q.sounds); i++ {
		after := float64(q.sounds[i].at-from) / 1e9
		if after > float64(1.2*s.p.HearingRange)/s.air.c {
			break
		}
		if after < ways[q.sounds[i].station] && !own[q.ev[q.sounds[i].ev].Ref] {
			gate = append(gate, gated{sound: i})
		}
	}
	return gate
}

// nearer counts the nations whose sensors that heard a fit are mostly nearer to it than to another.
func (s *scene) nearer(f, other *fit) (n int) {
	most := make([]int, len(s.nations))
	for _, p := range f.picks {
		sn := &s.sensors[s.picks[p].sensor]
		if s.distanceTo(sn, f) < s.distanceTo(sn, other) {
			most[sn.nation]++
		} else {
			most[sn.nation]--
		}
	}
	for _, m := range most {
		if m > 0 {
			n++
		}
	}
	return n
}
