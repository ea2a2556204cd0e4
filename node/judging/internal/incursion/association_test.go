package incursion

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"truceline/attribution/ground"
	"truceline/internal/fullset"
	"truceline/treaty"
)

// radar sees viewM to each side of the line, and misses the given share of the vehicles.
type radar struct {
	errorM, scanSeconds, viewM, misses float64
	// A turning radar stands 1 km beside the road, and dates each plot when its beam passes.
	turns, numbered bool
	class           treaty.EventClass
}

var coarse = radar{errorM: 20, scanSeconds: 4, viewM: 1130, misses: 0.2, class: treaty.ClassVehicle}

// formation is a group of evenly spaced vehicles that drives north. Distances are in metres from `road`.
type formation struct {
	n int
	// The first vehicle starts at `head`. Each other is `spacing` behind the one before, and `stagger` further east.
	head, spacing, stagger float64
	// `speed` is the velocity to the north in m/s, and `slant` the metres to the east for each metre to the north.
	speed, slant float64
	// `seconds` is the length of the scene, or 0 for a quarter of an hour.
	seconds float64
}

// count returns how many vehicles a radar counts on both sides of the line, northwards and southwards.
func (f formation) count(s *scene, r radar) (north, south int) {
	frame, variance := ground.NewFrame(road), int64(1e6*r.errorM*r.errorM)
	b := &treaty.Batch{Nation: s.net.Nations()[0], Window: treaty.WindowOf(start.Add(time.Hour), 2*time.Second)}
	for second := 0.0; second < cmp.Or(f.seconds, 900); second += r.scanSeconds {
		for _, i := range s.rng.Perm(f.n) {
			y := f.head + f.speed*second - float64(i)*f.spacing
			x, late := float64(i)*f.stagger+f.slant*y, 0.0
			if math.Abs(y) > r.viewM || s.rng.Float64() < r.misses {
				continue
			}
			if r.turns {
				late = r.scanSeconds * math.Atan2(x+1000, y) / (2 * math.Pi)
			}
			at := ground.Vec{x + r.errorM*s.rng.NormFloat64(), y + f.speed*late + r.errorM*s.rng.NormFloat64()}
			d := treaty.Detection{
				Sensor: "mast", Modality: treaty.ModalityRadar, Mode: treaty.ModeReal, Class: r.class,
				Time: treaty.TimeQuantity{Value: start.Add(time.Duration((second + late) * 1e9))},
				Location: &treaty.Location{
					Position: frame.Position(at), Covariance: treaty.Covariance{EE: variance, NN: variance},
				},
			}
			if r.numbered {
				d.SetTrack(strconv.Itoa(i))
			}
			b.Detections = append(b.Detections, d)
		}
	}
	var q Queue
	q.Add(s.net.Accord, treaty.Hash{1}, b)
	passes := New(s.net, nil).track(Input{Plots: q.Take(b.Window), Now: start.Add(time.Hour), Facts: &s.facts})
	from := func(party int) int {
		best := map[bool]int{}
		for _, l := range newCensus(passes, party).lanes {
			best[l.inner] = max(best[l.inner], l.net)
		}
		return min(best[true], best[false])
	}
	return from(1), from(0)
}

// The logs of these three tests show how far dense formations are undercounted.
const draws = 40

// Would catch tracks that hop between vehicles, so that a column opens no inquiry.
func TestCoarseRadarCountsColumns(t *testing.T) {
	fullset.InCI(t)
	for _, c := range []struct {
		name string
		formation
		least, mean int // the least count in any draw, and on average
	}{
		{"open file", formation{spacing: 150, speed: 10}, 17, 17},
		{"wide echelon", formation{spacing: 36, stagger: 70, speed: 18}, minColumn, 16},
		{"close echelon", formation{spacing: 36, stagger: 40, speed: 18}, minColumn, 14},
		{"crawling file", formation{spacing: 40, speed: 3}, minColumn, 16},
		{"dense file", formation{spacing: 50, speed: 18}, minGroup, 12},
		{"oblique file", formation{spacing: 50, speed: 8, slant: 1.2}, minGroup, 12},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, sum := newScene(nil), 0
			c.n, c.head = 18, -coarse.viewM
			for range draws {
				north, south := c.count(s, coarse)
				if north < c.least || north > c.n+2 || south > 0 {
					t.Errorf("counted %d northwards and %d southwards, want %d to %d", north, south, c.least, c.n+2)
				}
				sum += north
			}
			t.Logf("mean count: %.1f of %d", float64(sum)/draws, c.n)
			if sum < c.mean*draws {
				t.Errorf("want a mean of at least %d", c.mean)
			}
		})
	}
}

// Would catch a count that needs a fast or precise radar, or a class. Such radars must neither inflate a small group
// into a column, nor count a herd.
func TestSlowRadarsCountColumns(t *testing.T) {
	const draws = 8
	for name, r := range map[string]radar{
		"slow":     {errorM: 15, scanSeconds: 25},
		"coarse":   {errorM: 100, scanSeconds: 15},
		"turning":  {errorM: 100, scanSeconds: 15, turns: true},
		"numbered": {errorM: 100, scanSeconds: 15, turns: true, numbered: true},
	} {
		r.viewM, r.misses, r.class = 1500, 0.1, treaty.ClassUndetermined
		for _, c := range []struct {
			formation
			least, most int
		}{
			{formation{n: 18, head: -1500, spacing: 100, speed: 8}, minColumn, 20},
			{formation{n: 8, head: -1500, spacing: 100, speed: 8}, 6, 10},
			{formation{n: 9, head: -1500, spacing: 40, speed: 3}, 6, 11},
			{formation{n: 14, head: -900, spacing: 15, speed: 1.5}, 0, 0},
		} {
			s, sum := newScene(nil), 0
			for range draws {
				north, south := c.count(s, r)
				if sum += north; north < c.least || north > c.most || south > 0 {
					t.Errorf("%s, %+v: counted %d northwards and %d southwards", name, c, north, south)
				}
			}
			t.Logf("%s: mean count %.1f of %d at %g m/s", name, float64(sum)/draws, c.n, c.speed)
		}
	}
}

// Would catch tracks that travel along a standing queue, which invents an incursion.
func TestCoarseRadarSeesQueueStand(t *testing.T) {
	fullset.InCI(t)
	s := newScene(nil)
	var invented []int
	for range draws {
		if north, south := (formation{n: 25, head: 330, spacing: 40, seconds: 600}).count(s, coarse); north+south > 0 {
			invented = append(invented, max(north, south))
		}
	}
	t.Logf("invented counts in %d draws: %v", draws, invented)
	if len(invented) > draws/10 || slices.ContainsFunc(invented, func(n int) bool { return n >= minColumn }) {
		t.Error("want movement in at most a tenth of the draws, and never a column")
	}
}

// sumOfAssignments returns the total odds of all sets of pairs that use no track or plot twice. The bit sets `tracks`
// and `plots` are used already.
func sumOfAssignments(pairs []pair, tracks, plots uint) float64 {
	if len(pairs) == 0 {
		return 1
	}
	p, sum := pairs[0], sumOfAssignments(pairs[1:], tracks, plots)
	if tracks&(1<<p.track) == 0 && plots&(1<<p.plot) == 0 {
		sum += p.odds * sumOfAssignments(pairs[1:], tracks|1<<p.track, plots|1<<p.plot)
	}
	return sum
}

// Would catch a probability that ignores competing pairs. Belief propagation is exact if the pairs form a tree.
func TestProbabilitiesMatchEnumeration(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 4))
	for range 200 {
		var pairs []pair
		tracks, plots := 1, 0
		for range 12 {
			p := pair{odds: math.Exp(12*rng.Float64() - 4)}
			if plots == 0 || rng.IntN(2) == 0 {
				p.track, p.plot, plots = rng.IntN(tracks), plots, plots+1
			} else {
				p.track, p.plot, tracks = tracks, rng.IntN(plots), tracks+1
			}
			pairs = append(pairs, p)
		}
		setProbabilities(pairs, tracks, plots)
		for _, p := range pairs {
			want := p.odds * sumOfAssignments(pairs, 1<<p.track, 1<<p.plot) / sumOfAssignments(pairs, 0, 0)
			if !(math.Abs(p.probability-want) < 1e-9) {
				t.Fatalf("pair %+v of %+v: want the probability %g", p, pairs, want)
			}
		}
	}
}
