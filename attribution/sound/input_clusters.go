package sound

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/ground"
	"truceline/attribution/num"
)

// cluster is a set of sensors of one spacing, which one grid covers.
type cluster struct {
	sensors []int
	reach   float64 // how far off events are looked for: the longest reach of its sensors in a search
	part    *area   // where events are looked for, of a cluster that is searched in parts; nil: everywhere
	air     *air    // the weather near it, once a search has asked for it
	shared  float64 // how much of that, at its end, belongs to the next part, metres
}

// clusters groups sensors by their own spacing (the distance to the third neighbour: spacing.go), so that a dense
// city array and a thin line of stations in one window each get a grid of their own scale. A handful that stand
// together are not an array: they hear the same guns as the next handful, if they say that they hear so far, and are then
// grouped by the distance to the sixth.
func (s *scene) clusters() []cluster {
	if s.grouped != nil {
		return s.grouped
	}
	order, at := s.fromWest()
	near := make([]float64, len(s.sensors))
	for i := range near {
		near[i] = s.spacing(&s.sensors[i], 3)
	}
	out := s.group(order, near, at)
	regroup := false
	for _, c := range out {
		for _, i := range c.sensors {
			if len(c.sensors) >= handful || s.sensors[i].stated <= 0 {
				continue
			}
			near[i], regroup = max(near[i], s.spacing(&s.sensors[i], mostNeighbours)), true
		}
	}
	if regroup {
		out = s.group(order, near, at)
	}
	for i := range out {
		s.setReach(&out[i], near)
	}
	s.grouped = out
	return out
}

// handful is how many sensors are an array, and can tell of a shot alone.
const handful = int(2 * MinArrivals)

// fromWest are the sensors from west to east, and where each stands.
func (s *scene) fromWest() (order []int, at []ground.Vec) {
	order, at = make([]int, len(s.sensors)), make([]ground.Vec, len(s.sensors))
	for i := range at {
		at[i], order[i] = s.sensors[i].at, i
	}
	slices.SortFunc(order, func(a, b int) int { return cmp.Compare(at[a][0], at[b][0]) })
	return order, at
}

// group puts sensors together that stand within five of their spacings.
func (s *scene) group(order []int, near []float64, at []ground.Vec) []cluster {
	place := make([]int, len(s.sensors)) // in the order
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
			// joins reports whether the sensor at x is no further east or west than another of the group may be.
			joins := func(x int) bool {
				b := order[x]
				if math.Abs(at[a][0]-at[b][0]) > float64(5*near[a]) {
					return false
				}
				if distance(at[a], at[b]) <= float64(5*min(near[a], near[b])) {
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

// ungrouped is the places, from west to east, of the sensors that are in no group yet: most soon are in one, and are
// not looked at again.
type ungrouped struct{ next, last []int } // by place and one more: itself, or one nearer to those that are left

func newUngrouped(n int) ungrouped {
	l := ungrouped{make([]int, n+2), make([]int, n+2)}
	for x := range l.next {
		l.next[x], l.last[x] = x, x
	}
	return l
}

func (l *ungrouped) has(x int) bool { return l.next[x+1] == x+1 }

func (l *ungrouped) remove(x int) { l.next[x+1], l.last[x+1] = x+2, x }

// after is the first place beyond x; as many as there are for none.
func (l *ungrouped) after(x int) int { return follow(l.next, x+2) - 1 }

// before is the last place short of x; -1 for none.
func (l *ungrouped) before(x int) int { return follow(l.last, x) - 1 }

// follow goes on to one that leads to itself, and shortens the way for the next.
func follow(to []int, x int) int {
	for to[x] != x {
		to[x] = to[to[x]]
		x = to[x]
	}
	return x
}

// setReach works out how far a cluster's sensors hear, and how often they hear nothing in particular.
func (s *scene) setReach(c *cluster, spacing []float64) {
	byNation := make([][]float64, len(s.nations))
	for _, i := range c.sensors {
		n := s.sensors[i].nation
		byNation[n] = append(byNation[n], spacing[i])
	}
	near := max(1000, float64(4*medianOfNations(byNation)))
	far := near
	if s.assessing() { // everybody who may have heard it has a say, however many stand nearer
		far = max(far, s.p.HearingRange)
	}
	for _, i := range c.sensors {
		sn := &s.sensors[i]
		hears := s.p.HearingRange
		if sn.stated > 0 {
			hears = sn.stated
		}
		sn.reach = min(hears, far)
		first := float64(sn.count - sn.heels)
		sn.lambda = min(20, float64(float64(1+s.rounds)*max(leastRate, (first+0.5)/s.span)))
		sn.echoes = min(float64(mostEchoes*sn.lambda),
			max(sn.lambda, (float64(sn.heels)+0.5)/float64((first+1)*soonest)))
		c.reach = max(c.reach, min(hears, near))
	}
}

// medianOfNations returns the median of the nations' medians, so that each has one voice however much it reports.
func medianOfNations(byNation [][]float64) float64 {
	medians := make([]float64, 0, len(byNation))
	for _, own := range byNation {
		if len(own) > 0 {
			medians = append(medians, num.Median(own))
		}
	}
	return num.Median(medians)
}

// leastRate is how many false arrivals a second a sensor has at least, whatever it reported: one in ten minutes.
const leastRate = 1.0 / 600

// mostEchoes is how many times more false arrivals may come on the heels of another than else: one that walls throw
// back is mostly no shot's own sound, yet a dog may bark before a shot. Six random sensors of the live-fire tests place
// most shots well with 4 to 8.
const mostEchoes = 4

func distance(a, b ground.Vec) float64 {
	v := a.Sub(b)
	return num.Norm3(v[0], v[1], v[2])
}
