package sound

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/ground"
	"truceline/attribution/num"
)

// cluster is a group of neighbouring sensors that stand about equally far apart. Each cluster is searched on one grid.
type cluster struct {
	sensors  []int
	reachM   float64 // search radius: the longest detection range of its sensors
	part     *area   // the area to search, if a large cluster was split into parts; otherwise nil
	air      *air    // the local atmospheric prior; computed on first use
	overlapM float64 // if the cluster was split into parts: the width by which this part overlaps the next
	// atFullRange replaces scene.sensors for the events that the search of dense fire finds; otherwise it is nil.
	atFullRange []sensor
}

// clusters groups the sensors by their spacing, the distance to the third nearest neighbour. A dense urban array and a
// sparse line of stations thus each get a search grid of suitable scale.
//
// A group of fewer than minArraySize sensors cannot locate shots reliably, and should join the neighbouring group,
// which hears the same guns. So the grouping is repeated with a larger spacing, the distance to the sixth nearest
// neighbour, for those sensors of a small group that report a detection range.
func (s *scene) clusters() []cluster {
	if s.clusterCache != nil {
		return s.clusterCache
	}
	order, at := s.westToEast()
	spacingM := make([]float64, len(s.sensors))
	for i := range spacingM {
		spacingM[i] = s.spacing(&s.sensors[i], 3)
	}
	out := s.group(order, spacingM, at)
	regroup := false
	for _, c := range out {
		for _, i := range c.sensors {
			if len(c.sensors) >= minArraySize || s.sensors[i].statedRangeM <= 0 {
				continue
			}
			spacingM[i], regroup = max(spacingM[i], s.spacing(&s.sensors[i], maxNeighbours)), true
		}
	}
	if regroup {
		out = s.group(order, spacingM, at)
	}
	for i := range out {
		s.setReach(&out[i], spacingM)
	}
	s.clusterCache = out
	return out
}

// minArraySize is the number of sensors that can locate a shot reliably without help from others.
const minArraySize = int(2 * MinArrivals)

// westToEast returns the sensors' indices sorted from west to east, and their positions by index.
func (s *scene) westToEast() (order []int, at []ground.Vec) {
	order, at = make([]int, len(s.sensors)), make([]ground.Vec, len(s.sensors))
	for i := range at {
		at[i], order[i] = s.sensors[i].at, i
	}
	slices.SortFunc(order, func(a, b int) int { return cmp.Compare(at[a][0], at[b][0]) })
	return order, at
}

// group returns the single-linkage clusters of the sensors. Two sensors are linked if their distance is at most five
// times the smaller of their spacings. spacingM holds each sensor's spacing: the distance to one of its nearest
// neighbours.
func (s *scene) group(order []int, spacingM []float64, at []ground.Vec) []cluster {
	place := make([]int, len(s.sensors)) // by sensor: its index in the west-to-east list `order`
	for x, i := range order {
		place[i] = x
	}
	free := newUngrouped(len(order))
	var out []cluster
	for i := range s.sensors {
		if !free.has(place[i]) {
			continue
		}
		c := cluster{sensors: []int{i}}
		free.remove(place[i])
		for q := 0; q < len(c.sensors); q++ {
			a := c.sensors[q]
			// joins adds the sensor order[x] to the cluster if it is close enough to sensor a. It returns false, to end
			// the scan, once the east-west distance between the two is too large by itself.
			joins := func(x int) bool {
				b := order[x]
				if math.Abs(at[a][0]-at[b][0]) > float64(5*spacingM[a]) {
					return false
				}
				if distance(at[a], at[b]) <= float64(5*min(spacingM[a], spacingM[b])) {
					free.remove(x)
					c.sensors = append(c.sensors, b)
				}
				return true
			}
			for x := free.after(place[a]); x < len(order) && joins(x); x = free.after(x) {
			}
			for x := free.before(place[a]); x >= 0 && joins(x); x = free.before(x) {
			}
		}
		slices.Sort(c.sensors)
		out = append(out, c)
	}
	return out
}

// ungrouped is the set of sensors that are not yet in a cluster, each identified by its position in west-to-east order.
// It is a union-find structure, so a scan skips the removed positions in nearly constant time.
type ungrouped struct {
	// `next` and `last` hold the union-find links, indexed by position + 1. A position that is still in the set links
	// to itself. A removed position links eastwards in `next`, and westwards in `last`.
	next, last []int
}

func newUngrouped(n int) ungrouped {
	l := ungrouped{make([]int, n+2), make([]int, n+2)}
	for x := range l.next {
		l.next[x], l.last[x] = x, x
	}
	return l
}

func (l *ungrouped) has(x int) bool { return l.next[x+1] == x+1 }

func (l *ungrouped) remove(x int) { l.next[x+1], l.last[x+1] = x+2, x }

// after returns the first position in the set that is greater than x, or the number of sensors if there is none.
func (l *ungrouped) after(x int) int { return findRoot(l.next, x+2) - 1 }

// before returns the last position in the set that is less than x, or -1 if there is none.
func (l *ungrouped) before(x int) int { return findRoot(l.last, x) - 1 }

// findRoot follows the links from x to an entry that links to itself, and halves the path for later calls.
func findRoot(to []int, x int) int {
	for to[x] != x {
		to[x] = to[to[x]]
		x = to[x]
	}
	return x
}

// setReach sets the detection range and the false-alarm rates of each sensor of c, and the search radius of c.
func (s *scene) setReach(c *cluster, spacing []float64) {
	byNation := make([][]float64, len(s.nations))
	for _, i := range c.sensors {
		n := s.sensors[i].nation
		byNation[n] = append(byNation[n], spacing[i])
	}
	near := max(1000, float64(4*medianOfNations(byNation)))
	far := near
	// When a known event is located again, every sensor within hearing range is used, however densely the sensors
	// stand.
	if s.reviewing() {
		far = max(far, s.p.HearingRange)
	}
	for _, i := range c.sensors {
		sn := &s.sensors[i]
		rangeM := sn.hearingRangeM(s.p)
		sn.reachM = min(rangeM, far)
		direct := float64(sn.arrivalCount - sn.echoCount)
		sn.falseAlarmRate = min(20, float64(float64(1+s.overlaidRounds)*max(minFalseAlarmRate, (direct+0.5)/s.spanS)))
		sn.echoRate = min(float64(maxEchoFactor*sn.falseAlarmRate),
			max(sn.falseAlarmRate, (float64(sn.echoCount)+0.5)/float64((direct+1)*minIntervalS)))
		c.reachM = max(c.reachM, min(rangeM, near))
	}
}

// hearingRangeM returns the range that the sensor states, or else the default.
func (sn *sensor) hearingRangeM(p *Params) float64 { return cmp.Or(sn.statedRangeM, p.HearingRange) }

// medianOfNations returns the median of the nations' medians, so that all nations have equal weight.
func medianOfNations(byNation [][]float64) float64 {
	medians := make([]float64, 0, len(byNation))
	for _, own := range byNation {
		if len(own) > 0 {
			medians = append(medians, num.Median(own))
		}
	}
	return num.Median(medians)
}

// minFalseAlarmRate is the lowest false-alarm rate assumed for any sensor, per second: one in ten minutes.
const minFalseAlarmRate = 1.0 / 600

// maxEchoFactor limits the factor by which a sensor's false-alarm rate is raised just after an arrival. A second
// arrival so soon is usually an echo. But it may be a real shot that happens to follow a noise, so it must still count
// for something. Values from 4 to 8 locate most shots of the live-fire tests well from six randomly chosen sensors.
const maxEchoFactor = 4

func distance(a, b ground.Vec) float64 {
	v := a.Sub(b)
	return num.Norm3(v[0], v[1], v[2])
}
