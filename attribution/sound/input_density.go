package sound

import (
	"math"
	"time"

	"truceline/attribution/num"
	"truceline/treaty"
)

// In dense fire a microphone hears so many blasts that some arrival fits nearly any place and time. Such evidence is
// searched and reviewed by stricter rules (search_dense.go). The evidence alone decides where fire is dense, so all
// honest nodes agree on it.

const (
	// densitySlot is the period for which density is decided. A microphone is busy in a slot if it hears busySounds
	// blasts in that slot and one adjacent slot.
	densitySlot, busySounds = 10 * time.Second, 8
	// Fire is dense at a microphone if busyMicrophones others around it are busy, without those of any e nations.
	busyMicrophones = 8
	// crackLogPeriod is log10 of 7,000 microseconds. A sound with a shorter period comes from small arms, and no blast
	// can be mistaken for it.
	crackLogPeriod = 3.845
)

// isBlast reports whether k may be the direct sound of a heavy weapon or an explosion.
func (k *pick) isBlast() bool { return k.logPeriod == 0 || k.logPeriod > crackLogPeriod }

// denseArrivals returns the arrivals at c's sensors that lie in dense fire. It tests only those for which tested[i] is
// true.
func (s *scene) denseArrivals(c *cluster, tested []bool) (dense []int) {
	offsetS := float64(s.base%treaty.Time(densitySlot)) / 1e9
	slotOf := func(p int) int { return int(math.Floor((s.picks[p].timeS + offsetS) / densitySlot.Seconds())) }
	busy := map[int][]*sensor{} // by slot
	var slots []int
	for _, i := range c.sensors {
		sn := &s.sensors[i]
		slots = slots[:0]
		for _, p := range sn.picks {
			if k := &s.picks[p]; k.isBlast() && !k.likelyEcho {
				slots = append(slots, slotOf(p))
			}
		}
		for k := busySounds - 1; k < len(slots); k++ {
			if first := slots[k-busySounds+1]; slots[k]-first <= 1 {
				for _, slot := range [...]int{first, slots[k]} {
					if all := busy[slot]; len(all) == 0 || all[len(all)-1] != sn {
						busy[slot] = append(all, sn)
					}
				}
			}
		}
	}
	if len(busy) == 0 {
		return nil
	}
	for _, i := range c.sensors {
		last, is := math.MinInt, false
		for _, p := range s.sensors[i].picks {
			if !tested[p] {
				continue
			}
			if slot := slotOf(p); slot != last {
				last, is = slot, s.surroundedBy(&s.sensors[i], busy[slot], c.reachM)
			}
			if is {
				dense = append(dense, p)
			}
		}
	}
	return dense
}

// surroundedBy reports whether at least busyMicrophones of the given sensors stand within radiusM of sn, without those
// of any e nations.
func (s *scene) surroundedBy(sn *sensor, busy []*sensor, radiusM float64) bool {
	if len(busy) <= busyMicrophones {
		return false
	}
	by := make([]int, len(s.nations))
	for _, o := range busy {
		if num.Sq(o.at[0]-sn.at[0])+num.Sq(o.at[1]-sn.at[1]) <= num.Sq(radiusM) {
			by[o.nation]++
		}
	}
	return countWithout(by, s.liarsAround(sn)) >= busyMicrophones
}
