package cover

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// claim is a sensor that reports every minute, from the minute `from` and before the minute `until`.
type claim struct {
	nation, from, until int
	treaty.Detection
}

// statusMinutes is the length of a scene. A sensor that fails in its first half is lost by its end.
const statusMinutes = 10

// statusScene is 12 km of line with honest watchers' sensors, of which some fail. Its first e nations lie.
type statusScene struct {
	*rand.Rand
	net    *treaty.Network
	stops  []treaty.Stop
	e      int
	honest []claim
	// `hit` counts the honest nations that may have lost sensors. The others only replace some.
	hit int
}

func newStatusScene(seed uint64) *statusScene {
	s, watchers := &statusScene{Rand: rand.New(rand.NewPCG(seed, 1))}, []int{4, 4, 5, 7}[seed%4]
	s.e = treaty.Resilience(watchers)
	s.net = treatytest.NewWith(watchers, func(a *treaty.Accord) {
		a.Policy.Rules = 2
		a.Stretches = []treaty.Stretch{
			{ID: "all", ToMm: 150e6, Watchers: treaty.ListOf(treatytest.Names[:watchers]...), Resilience: uint32(s.e)},
		}
	}).Net
	s.stops, s.hit = s.net.Accord.CoverageStops(treatytest.Founded), min(s.IntN(watchers+2), watchers-s.e)
	for nation := s.e; nation < watchers; nation++ {
		failing := min(1, 2*s.Float64())
		for range 3 + s.IntN(12) {
			c := s.sensor(nation, int64(s.size(3000, 15_000)))
			switch {
			case nation-s.e < s.hit && s.Float64() < failing:
				c.until = 2 + s.IntN(3)
			case s.IntN(5) == 0:
				next := c
				c.until, next.from, next.Sensor = 3, 3, c.Sensor+"new"
				s.honest = append(s.honest, next)
			}
			s.honest = append(s.honest, c)
		}
	}
	return s
}

// size draws a number whose logarithm is uniform.
func (s *statusScene) size(least, most float64) int {
	return int(least * math.Pow(most/least, s.Float64()))
}

func (s *statusScene) sensor(nation int, rangeM int64) claim {
	c := claim{nation: nation, until: statusMinutes}
	c.Sensor, c.Mode = treaty.SensorID(fmt.Sprint(s.Uint32())), treaty.ModeReal
	c.Modality = []treaty.Modality{treaty.ModalityAcoustic, treaty.ModalityAcoustic, treaty.ModalityRadar}[s.IntN(3)]
	c.Pose.Position = s.stops[60+s.IntN(12)].Beside(s.Int64N(4e6) - 2e6)
	c.Status = &treaty.SensorStatus{System: "OK", RangeM: rangeM}
	return c
}

// lie returns the liars' statuses: invented sensors and copies of honest ones, which work, fail, appear late or report
// errors.
func (s *statusScene) lie() (told []claim) {
	for liar := range s.e {
		for range 1 + s.IntN(3) {
			copies, rangeM, fate := s.IntN(3) == 0, int64(s.size(1000, 60_000)), s.IntN(5)
			for range s.size(1, 40) {
				c := s.sensor(liar, rangeM)
				if o := s.honest[s.IntN(len(s.honest))]; copies {
					c.Modality, c.Pose, c.until = o.Modality, o.Pose, o.until
				}
				switch fate {
				case 0, 1:
					c.until = 2 + s.IntN(3)
				case 2:
					c.from = s.IntN(statusMinutes)
					c.Status.System = []string{"OK", "OK", "ERROR"}[s.IntN(3)]
				}
				told = append(told, c)
			}
		}
	}
	return told
}

// play returns the coverage of the quarter-hour.
func (s *statusScene) play(told []claim) *Hearing {
	roll := NewRoll(s.net.Accord, treatytest.Founded)
	for minute := range statusMinutes {
		for _, c := range slices.Concat(s.honest, told) {
			if c.from <= minute && minute < c.until {
				c.Time.Value = treatytest.Founded.Add(time.Duration(minute) * time.Minute)
				roll.Take(c.nation, &c.Detection, false)
			}
		}
	}
	return NewHearing(s.net, treatytest.Founded).With(roll.Microphones())
}

// Would catch false statuses that hide coverage which the other nations show, or that cover a cell which honest
// microphones do not.
func TestGeneratedStatuses(t *testing.T) {
	coveredScenes := 0
	for seed := range uint64(28) {
		s := newStatusScene(seed)
		honest := s.play(nil)
		coveredScenes += min(1, sum(honest.Count()))
		for i := range 3 {
			h := s.play(s.lie())
			for cell := range h.Cells() {
				if honest.Covered(cell) && !h.Covered(cell) || h.Covered(cell) && !suffice(honest.Near(cell), s.e) {
					t.Errorf("scene %d, lie %d: cell %d is covered: %t", seed, i, cell, h.Covered(cell))
					break
				}
			}
		}
	}
	if coveredScenes < 2 {
		t.Error("too few scenes have coverage to hide")
	}
}

// suffice reports whether enough microphones reach both edges of a cell, without any e nations.
func suffice(edges [placesOfCell][]uint16, e int) bool {
	for _, counts := range edges {
		if rest := slices.Sorted(slices.Values(counts)); lacking(rest[:len(rest)-e], 0) > 0 {
			return false
		}
	}
	return true
}
