package attribution

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/internal/fullset"
	"truceline/treaty"
)

// hostileScene is a gun on A's side of a line of microphones, of which the first nations may lie.
type hostileScene struct {
	*worldtest.World
	liars, microphones int
	gun                ground.Vec
}

const firedAt = 60 // seconds after the start of a hostileScene

// newHostileScene returns a scene in which only the honest nations have reported the gun.
func newHostileScene(seed uint64, nations, liars int) *hostileScene {
	w := worldtest.New(seed+31_000, nations, 36, 20_000, 3_000)
	s := &hostileScene{w, liars, len(w.At), ground.Vec{8_000 * (w.Rand.Float64() - 0.5), 2_600, 0}}
	w.Weather(10_000)
	gun := worldtest.Howitzer
	gun.Reach = 9_000
	w.Shoot(s.gun[0], s.gun[1], firedAt, gun, func(i int) bool { return !s.lies(i) && w.Rand.Float64() < 0.9 })
	w.Clutter(15, 120)
	return s
}

func (s *hostileScene) lies(sensor int) bool { return sensor%s.Nations < s.liars }

// ghost adds a liar's fictitious microphone at a random distance from a place, and returns its index.
func (s *hostileScene) ghost(liar int, near ground.Vec, nearest, farthest float64) int {
	for len(s.At)%s.Nations != liar {
		s.At = append(s.At, ground.Vec{})
	}
	r, angle := nearest*math.Pow(farthest/nearest, s.Rand.Float64()), 2*math.Pi*s.Rand.Float64()
	s.At = append(s.At, ground.Vec{near[0] + r*math.Cos(angle), near[1] + r*math.Sin(angle), near[2]})
	i := len(s.At) - 1
	d := s.Base(i, 0)
	d.Status = &treaty.SensorStatus{System: "OK", RangeM: 10_000}
	s.Add(s.Nation(i), d)
	return i
}

// hear adds a gun's arrival at a sensor, at the given seconds after the start.
func (s *hostileScene) hear(sensor int, at float64) {
	s.Arrival(sensor, at, treaty.ClassUndetermined, 110, worldtest.Howitzer.Period)
}

func travel(from, to ground.Vec) float64 { return math.Hypot(from[0]-to[0], from[1]-to[1]) / 338.5 }

// attacksOnTheSearch are ways in which one liar tries to hide the gun.
var attacksOnTheSearch = map[string]func(s *hostileScene, liar int){
	"ghosts around one place": func(s *hostileScene, liar int) {
		for range 150 {
			s.ghost(liar, ground.Vec{-2_000, 500, 0}, 20, 4_000)
		}
	},
	"ghosts beside each microphone": func(s *hostileScene, liar int) {
		for i := range s.microphones {
			for range 8 {
				s.ghost(liar, s.At[i], 10, 60)
			}
		}
	},
	"noise": func(s *hostileScene, liar int) {
		for range 20 {
			i := s.ghost(liar, s.gun, 500, 8_000)
			for range 8 {
				s.hear(i, firedAt+30*s.Rand.Float64())
			}
		}
	},
	"vague arrivals": func(s *hostileScene, liar int) {
		s.Sigma = 4
		for range 60 {
			s.hear(s.ghost(liar, s.gun, 500, 8_000), firedAt+30*s.Rand.Float64())
		}
	},
	"arrivals that nearly fit": func(s *hostileScene, liar int) {
		for k := range 40 {
			i := s.ghost(liar, s.gun, 500, 4_000)
			s.hear(i, firedAt+travel(s.gun, s.At[i])+0.11*float64(k%2*2-1))
		}
	},
	// Each invented shot fits two real arrivals and many of the liar's own.
	"shots that take the true arrivals": func(s *hostileScene, liar int) {
		var heard []*treaty.Detection
		for _, e := range s.Evidence {
			at := s.Frame.Local(e.Detection.Pose.Position)
			if e.Detection.Arrival != nil && math.Abs(s.secondsOf(e.Detection)-firedAt-travel(s.gun, at)) < 0.5 {
				heard = append(heard, e.Detection)
			}
		}
		for pair := range slices.Chunk(heard[:len(heard)&^1], 2) {
			s.takeArrivals(liar, pair[0], pair[1])
		}
	},
}

func (s *hostileScene) secondsOf(d *treaty.Detection) float64 {
	return d.Time.Value.Sub(s.Start).Seconds()
}

// takeArrivals invents a shot on B's side that explains the two arrivals a and b.
func (s *hostileScene) takeArrivals(liar int, a, b *treaty.Detection) {
	p, q := s.Frame.Local(a.Pose.Position), s.Frame.Local(b.Pose.Position)
	for range 100_000 {
		at := ground.Vec{p[0] + 12_000*(s.Rand.Float64()-0.5), -5_000 * s.Rand.Float64(), 0}
		fired := s.secondsOf(a) - travel(at, p)
		if math.Abs(fired+travel(at, q)-s.secondsOf(b)) > 0.01 || max(travel(at, p), travel(at, q)) > 22 {
			continue
		}
		for range 25 {
			i := s.ghost(liar, at, 300, 2_000)
			s.hear(i, fired+travel(at, s.At[i]))
		}
		return
	}
}

// TestLiarsHideNoShot catches a search in which one nation can hide a gun that the others heard, or split it into two
// events. Fictitious microphones must not prevent the verdict either, even if two nations claim them.
func TestLiarsHideNoShot(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	for name, attack := range attacksOnTheSearch {
		for _, c := range []struct{ nations, liars int }{{4, 1}, {7, 2}} {
			silent := strings.HasPrefix(name, "ghosts")
			if c.liars > 1 && !silent {
				continue
			}
			j := newJudge(t, c.nations, nil)
			for seed := range uint64(3) {
				s := newHostileScene(seed, c.nations, c.liars)
				for liar := range c.liars {
					attack(s, liar)
				}
				found, p := 0, j.Prepare(of(s.Evidence))
				for _, e := range p.Associate() {
					a, right := p.Assess(e, new(treaty.LedgerFacts)), false
					if s.isGun(&e) {
						found++
						right = a.Finding == treaty.Breach && a.Party == "A"
					}
					if !right && (silent || a.Finding != treaty.Inconclusive) {
						t.Errorf("%s, %d liars, scene %d: %v by %q %v", name, c.liars, seed, a.Finding, a.Party, a.Reasons)
					}
				}
				if found != 1 {
					t.Errorf("%s, %d liars, scene %d: the gun is found %d times", name, c.liars, seed, found)
				}
			}
		}
	}
}

func (s *hostileScene) isGun(e *Event) bool {
	at := s.Frame.Local(e.Position)
	return math.Hypot(at[0]-s.gun[0], at[1]-s.gun[1]) < 1_000 &&
		event.Within(e.Time, s.Start.Add(firedAt*time.Second), 3*time.Second)
}

// Would catch claimed microphones whose silence makes a blast pass for noise, so that it gets no verdict.
func TestSilentGhostsHideNoBlast(t *testing.T) {
	t.Parallel()
	for seed := range uint64(12) {
		nations := []int{4, 4, 7}[seed%3]
		s, j := newHostileScene(seed, nations, treaty.Resilience(nations)), newJudge(t, nations, nil)
		blast := func() (found Event) {
			for _, e := range j.Prepare(of(s.Evidence)).Associate() {
				if s.isGun(&e) && !e.MayBeNoise {
					found = e
				}
			}
			return found
		}
		absent := blast()
		for liar := range s.liars {
			farthest := 300 * math.Pow(20, s.Rand.Float64())
			for range int(20 * math.Pow(10, s.Rand.Float64())) {
				s.ghost(liar, s.gun, 20, farthest)
			}
		}
		if e := blast(); absent.Time == 0 || e.Time == 0 || e.Quiet > len(e.Members) {
			t.Errorf("scene %d: the blast has %d arrivals; beside the ghosts it has %d, and %d microphones count as quiet",
				seed, len(absent.Members), len(e.Members), e.Quiet)
		}
	}
}
