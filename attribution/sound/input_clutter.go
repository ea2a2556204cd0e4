package sound

import (
	"math"
	"slices"
	"sort"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/num"
	"truceline/internal/memo"
	"truceline/treaty"
)

// A microphone's mean rate of sounds says little in a barrage, which begins suddenly. So in dense fire each arrival is
// compared with the sounds around it.

// soundsAt returns a station's sounds in time order, as indices into b.sounds.
func (b *bundle) soundsAt(station int) []int {
	if b.byStation == nil {
		b.byStation = make([][]int, len(b.stations))
		for i := range b.byStation {
			b.byStation[i] = make([]int, 0, b.stations[i].arrivalCount)
		}
		for i := range b.sounds {
			own := &b.byStation[b.sounds[i].station]
			*own = append(*own, i)
		}
	}
	return b.byStation[station]
}

// soundsIn returns a station's sounds in the period [from, until), as indices into b.sounds.
func (b *bundle) soundsIn(station int, from, until treaty.Time) []int {
	own := b.soundsAt(station)
	index := func(t treaty.Time) int {
		return sort.Search(len(own), func(i int) bool { return b.sounds[own[i]].at >= t })
	}
	return own[index(from):index(until)]
}

// clutter describes the other sounds at a microphone, around the time of one arrival in dense fire. They are the
// alternative explanation of that arrival.
type clutter struct {
	rate float64 // sounds per second with a similar period; 0 until it is computed
	// levelDensity is the probability density of their levels at the arrival's own level, per decibel. A blast nearby
	// is much louder than most of them.
	levelDensity float64
}

const (
	// The clutter of an arrival consists of the sounds within clutterSpan before or after it, and of at most
	// clutterSounds on each side.
	clutterSpan, clutterSounds = 15 * time.Second, 64
	// levelKernelDB is the width of the kernel that estimates the density of levels. Its prior is one sound that is
	// spread over levelRangeDB.
	levelKernelDB, levelRangeDB = 6, 40
	// explainedWeight is the weight of a sound that belongs to another event. It is not zero, because a false event
	// may have taken its arrivals before their own events were found.
	explainedWeight = 0.25
)

// explain records that the arrivals belong to an event.
func (s *scene) explain(picks []int) {
	b := s.bundle
	if b.explained == nil {
		b.explained = make([]bool, len(b.sounds))
	}
	for _, p := range picks {
		b.explained[s.picks[p].sound] = true
	}
	clear(b.clutter)
}

// claim says that an arrival belongs to an event in dense fire.
type claim struct {
	ev int         // index into PreparedEvidence.ev
	by treaty.Time // the event's origin time
}

// claimsOf returns the claims of the dense events, sorted by claim.ev. All reviews of one search share them.
func (m *PreparedEvidence) claimsOf(events []event.Event) []claim {
	return m.claims.Get(memo.IDOf(events), func([]claim) (list []claim) {
		for i := range events {
			if e := &events[i]; e.Dense {
				for _, k := range m.indexesOf(e.Members) {
					list = append(list, claim{k, e.Time})
				}
			}
		}
		slices.SortFunc(list, func(a, b claim) int { return a.ev - b.ev })
		return list
	})
}

// explainOthers records which sounds belong to other events than the one that is being located again.
func (q *Review) explainOthers() {
	claims, own := q.claimsOf(q.allEvents()), q.indexesOf(q.event.Members)
	q.explained = make([]bool, len(q.sounds))
	first, last := q.soundsBetween(q.event.Time.Add(-clutterSpan), q.event.Time.Add(time.Minute))
	for i := first; i < last; i++ {
		ev := q.sounds[i].ev
		for ; len(claims) > 0 && claims[0].ev <= ev; claims = claims[1:] {
			if claims[0].ev == ev && event.Within(claims[0].by, q.event.Time, time.Minute) {
				_, isOwn := slices.BinarySearch(own, ev)
				q.explained[i] = !isOwn
			}
		}
	}
	clear(q.clutter)
}

// clutterOf returns the clutter of an arrival. Its rate is that of the busier side, because the evidence or the fire
// may begin or end near the arrival.
func (b *bundle) clutterOf(k *pick) clutter {
	if b.clutter == nil {
		b.clutter = make([]clutter, len(b.sounds))
	}
	c, own := &b.clutter[k.sound], &b.sounds[k.sound]
	if c.rate > 0 {
		return *c
	}
	all := b.soundsAt(own.station)
	index, _ := slices.BinarySearch(all, k.sound)
	sounds, density := 1.0, 1.0/levelRangeDB
	for _, step := range [...]int{-1, 1} {
		similar, spanS := 0.5, clutterSpan.Seconds()
		for n, i := 1, index+step; i >= 0 && i < len(all); n, i = n+1, i+step {
			o := &b.sounds[all[i]]
			apartS := o.at.Sub(own.at).Abs().Seconds()
			if apartS > clutterSpan.Seconds() || n > clutterSounds {
				spanS = min(spanS, max(apartS, sameOnsetS))
				break
			}
			if k.periodDeviation(b.messages[o.message].logPeriod) < maxPeriodDeviation {
				weight := 1.0
				if b.explained != nil && b.explained[all[i]] {
					weight = explainedWeight
				}
				similar, sounds = similar+weight, sounds+weight
				kernel := max(0, 1-math.Abs(b.messages[o.message].level.db-k.level.db)/levelKernelDB)
				density += num.Mul(weight, kernel) / levelKernelDB
			}
		}
		c.rate = max(c.rate, similar/spanS)
	}
	c.levelDensity = density / sounds
	return *c
}
