package incursion

import (
	"cmp"
	"maps"
	"slices"

	"truceline/attribution/event"
	"truceline/treaty"
)

const (
	// minGroup is the smallest incursion, and minColumn the smallest number of vehicles in a major one.
	minGroup, minColumn = 3, 12
	// gatesPerGroup is the distance between an inner and an outer gate, in steps, that minGroup objects can bridge. A
	// wider gap needs more in proportion. Otherwise one party's supplies for the front, and the other's lorries to the
	// rear, would add up to an incursion.
	gatesPerGroup = 4
	// citedPasses is the number of passes that a count cites from each nation, at inner and at outer gates.
	citedPasses = 12
)

// census holds the counts of one kind of object, near one place and in one direction.
type census struct {
	watch treaty.WatcherSet
	lanes []*lane
}

// lane is one sensor's count at one gate.
type lane struct {
	laneKey
	net, armoured int
	// run holds the forward passes since the count was last zero or less.
	run []*pass
}

type laneKey struct {
	sensor sensorKey
	gate   int // in steps beyond the line
	inner  bool
}

// newCensus counts the objects that move away from the party with index `from`. Each sensor's passes are in order.
func newCensus(passes []*pass, from int) *census {
	c, index := new(census), map[laneKey]*lane{}
	for _, p := range passes {
		sign := 1
		if p.from != from {
			sign = -1
		}
		key := laneKey{p.sensor, sign * p.gate, p.held && sign*p.gate <= 0}
		if key.inner && !p.deep {
			continue
		}
		if index[key] == nil {
			index[key] = &lane{laneKey: key}
			c.lanes = append(c.lanes, index[key])
		}
		l := index[key]
		l.net += sign
		if p.class == treaty.ClassTank {
			l.armoured += sign
		}
		if l.net <= 0 {
			l.run = nil
		} else if sign > 0 {
			l.run = append(l.run, p)
		}
	}
	c.lanes = slices.DeleteFunc(c.lanes, func(l *lane) bool { return l.net < minGroup })
	return c
}

// highest returns the highest value that the given number of honest nations reach in one of their lanes, or 0.
func (c *census) highest(honest int, value func(*lane) int64) int64 {
	best := map[treaty.Nation]int64{}
	for _, l := range c.lanes {
		best[l.sensor.nation] = max(best[l.sensor.nation], value(l))
	}
	nations := slices.SortedFunc(maps.Keys(best), func(a, b treaty.Nation) int {
		return cmp.Or(cmp.Compare(best[b], best[a]), cmp.Compare(a, b))
	})
	for i, k := range nations {
		if c.watch.Honest(nations[:i+1]) >= honest {
			return best[k]
		}
	}
	return 0
}

// within reports whether a lane is of the same kind as o, and no further from the edge.
func (l *lane) within(o *lane) bool {
	return l.inner == o.inner && (l.inner && l.gate >= o.gate || !l.inner && l.gate <= o.gate)
}

// size returns how many objects the given number of honest nations counted on both sides of the edge. It also returns
// the outer lane nearest to the edge that proves an incursion. The results are zero if there is no incursion.
func (c *census) size(honest int) (size int, nearest *lane) {
	counts := map[laneKey]int{}
	var gates []*lane
	for _, l := range c.lanes {
		key := laneKey{gate: l.gate, inner: l.inner}
		if _, known := counts[key]; known {
			continue
		}
		gates = append(gates, &lane{laneKey: key})
		counts[key] = int(c.highest(honest, func(o *lane) int64 { return when(o.within(l), int64(o.net)) }))
	}
	for _, in := range gates {
		for _, out := range gates {
			n, gap := min(counts[in.laneKey], counts[out.laneKey]), out.gate-in.gate
			if !in.inner || out.inner || n < minGroup || n < minColumn && n*gatesPerGroup < gap*minGroup {
				continue
			}
			size = max(size, n)
			if nearest == nil || out.gate < nearest.gate {
				nearest = out
			}
		}
	}
	return size, nearest
}

func when(condition bool, value int64) int64 {
	if condition {
		return value
	}
	return 0
}

// describe returns the incursion that the census shows, without its origin and period, or nil. Of the fields Vehicles
// and People it sets the one that `onFoot` selects.
func (c *census) describe(onFoot bool) *Count {
	size, nearest := c.size(1)
	if size == 0 {
		return nil
	}
	k := &Count{Resilience: uint32(c.watch.Resilience)}
	in := &k.Incursion
	in.DepthM = gateStepM * uint32(max(0, c.deepest(nearest.gate)))
	if onFoot {
		in.People = uint32(size)
	} else {
		backed, _ := c.size(event.Backing)
		in.Vehicles, in.Major = uint32(size), backed >= minColumn
		in.Armoured = min(in.Vehicles, uint32(c.highest(1, func(l *lane) int64 { return int64(l.armoured) })))
		filmed := c.highest(1, func(l *lane) int64 {
			return when(l.sensor.modality == treaty.ModalityCamera && 3*l.armoured < l.net, int64(l.net))
		})
		in.Light = in.Major && 2*filmed >= int64(size) && 3*in.Armoured < in.Vehicles
	}
	// The earliest time is the greatest distance from the end of time.
	k.Time = never - treaty.Time(c.highest(1, func(l *lane) int64 {
		return when(l.within(nearest), int64(never-l.run[0].crossed))
	}))
	c.locate(k)
	return k
}

// deepest follows a group outwards from a gate, and returns the last gate at which an honest nation counted it. Counts
// beyond a wide gap are the other party's own traffic.
func (c *census) deepest(gate int) int {
	for {
		further := c.highest(1, func(l *lane) int64 { return when(l.gate-gate <= gatesPerGroup, int64(l.gate-gate)) })
		if further == 0 {
			return gate
		}
		gate += int(further)
	}
}

// never is later than any real time.
const never = treaty.Time(1 << 62)

// locate sets the crossing point of k to the median of the nations' medians. It cites the latest passes in each
// nation's best inner and outer lane.
func (c *census) locate(k *Count) {
	lanes := slices.Clone(c.lanes)
	slices.SortStableFunc(lanes, func(a, b *lane) int { return cmp.Compare(b.net, a.net) })
	var places []treaty.Position
	var refs []treaty.Ref
	done := map[laneKey]bool{}
	for _, l := range lanes {
		key := laneKey{sensor: sensorKey{nation: l.sensor.nation}, inner: l.inner}
		if done[key] {
			continue
		}
		done[key] = true
		var own []treaty.Position
		for i, p := range l.run {
			own = append(own, p.place)
			if i >= len(l.run)-citedPasses {
				refs = append(refs, p.ref)
			}
		}
		places = append(places, medianPlace(own))
		k.Nations, k.Modalities = append(k.Nations, l.sensor.nation), append(k.Modalities, l.sensor.modality)
	}
	slices.Sort(k.Nations)
	slices.Sort(k.Modalities)
	k.Nations, k.Modalities = slices.Compact(k.Nations), slices.Compact(k.Modalities)
	k.Position, k.Cites = medianPlace(places), treaty.NewCites(refs)
}

// medianPlace returns the median of each coordinate. It reorders the list.
func medianPlace(places []treaty.Position) (median treaty.Position) {
	slices.SortFunc(places, func(a, b treaty.Position) int { return cmp.Compare(a.LatE7, b.LatE7) })
	median.LatE7 = places[len(places)/2].LatE7
	slices.SortFunc(places, func(a, b treaty.Position) int { return cmp.Compare(a.LonE7, b.LonE7) })
	median.LonE7 = places[len(places)/2].LonE7
	return median
}
