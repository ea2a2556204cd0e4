package incursion

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"truceline/attribution/ground"
	"truceline/treaty"
)

// The coarse radar sees viewM to each side of the line, and misses a fifth of the vehicles.
const errorM, scanSeconds, viewM = 20, 4, 630

// formation is a group of evenly spaced vehicles that drives north. Distances are in metres from `road`.
type formation struct {
	n int
	// The first vehicle starts at `head`. Each other is `spacing` behind the one before, and `stagger` further east.
	head, spacing, stagger float64
	// `speed` is the velocity to the north in m/s, and `slant` the metres to the east for each metre to the north.
	speed, slant float64
}

// count returns how many vehicles the coarse radar counts on both sides of the line, northwards and southwards.
func (f formation) count(s *scene) (north, south int) {
	frame, radar := ground.NewFrame(road), sensorKey{s.net.Nations()[0], "mast", treaty.ModalityRadar}
	var plots []Plot
	for second := 0; second < 600; second += scanSeconds {
		for _, i := range s.rng.Perm(f.n) {
			y := f.head + f.speed*float64(second) - float64(i)*f.spacing
			if x := float64(i)*f.stagger + f.slant*y; math.Abs(y) <= viewM && s.rng.IntN(5) > 0 {
				plots = append(plots, Plot{
					sensor: radar, time: start.Add(time.Duration(second) * time.Second), class: treaty.ClassVehicle,
					at:     frame.Surface(x+errorM*s.rng.NormFloat64(), y+errorM*s.rng.NormFloat64(), 0),
					origin: road, varianceM2: errorM * errorM,
				})
			}
		}
	}
	passes := New(s.net, nil).track(Input{Plots: plots, Docket: &s.docket})
	from := func(party int) int {
		best := map[bool]int{}
		for _, l := range newCensus(passes, party).lanes {
			best[l.inner] = max(best[l.inner], l.net)
		}
		return min(best[true], best[false])
	}
	return from(1), from(0)
}

// The logs of these two tests give the figures in testnet/accuracy/RESULTS.md.
const draws = 40

// Would catch tracks that hop between vehicles, so that a column opens no inquiry.
func TestCoarseRadarCountsColumns(t *testing.T) {
	for _, c := range []struct {
		name string
		formation
		least int // in every draw
	}{
		{"open file", formation{spacing: 150, speed: 10}, 17},
		{"wide echelon", formation{spacing: 36, stagger: 70, speed: 18}, minColumn},
		{"close echelon", formation{spacing: 36, stagger: 40, speed: 18}, minColumn},
		{"crawling file", formation{spacing: 40, speed: 3}, minColumn},
		{"dense file", formation{spacing: 50, speed: 18}, minGroup},
		{"oblique file", formation{spacing: 50, speed: 8, slant: 1.2}, minGroup},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, sum := newScene(nil), 0
			c.n, c.head = 18, -viewM
			for range draws {
				north, south := c.count(s)
				if north < c.least || north > c.n+2 || south > 0 {
					t.Errorf("counted %d northwards and %d southwards, want %d to %d", north, south, c.least, c.n+2)
				}
				sum += north
			}
			t.Logf("mean count: %.1f of %d", float64(sum)/draws, c.n)
		})
	}
}

// Would catch tracks that travel along a standing queue, which invents an incursion.
func TestCoarseRadarSeesQueueStand(t *testing.T) {
	s := newScene(nil)
	var invented []int
	for range draws {
		if north, south := (formation{n: 25, head: 480, spacing: 40}).count(s); north+south > 0 {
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
