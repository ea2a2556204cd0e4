package cover

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"truceline/internal/fullset"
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

// play returns the kilometres that have been blind, and the coverage of the quarter-hour.
func (s *statusScene) play(told []claim) (blind []treaty.Position, h *Hearing) {
	var m Monitor
	roll := NewRoll(s.net.Accord, treatytest.Founded)
	for minute := range statusMinutes {
		now := treatytest.Founded.Add(time.Duration(minute) * time.Minute)
		for _, c := range slices.Concat(s.honest, told) {
			if c.Time.Value = now; c.from <= minute && minute < c.until {
				m.Take(s.net.Accord, s.net.Nations()[c.nation], now.Add(time.Minute), &c.Detection)
				roll.Take(c.nation, &c.Detection, false)
			}
		}
		m.EndMinute(s.net, now.Add(time.Minute), nil)
		if len(m.Sectors) == 0 {
			continue
		}
		for _, km := range slices.Concat(blindRuns(m.line.losses(m.Sensors))...) {
			if at := s.net.Accord.CoverageStops(treaty.DayOf(now))[km].At; !slices.Contains(blind, at) {
				blind = append(blind, at)
			}
		}
	}
	h = NewHearing(s.net, treatytest.Founded)
	return blind, h.With(roll.Microphones())
}

// Would catch false statuses that hide coverage which the other nations show, that blind a sector in
// which no honest nation has lost sensors, or that cover a cell which honest microphones do not.
func TestGeneratedStatuses(t *testing.T) {
	fullset.InCI(t)
	var blindScenes, coveredScenes int
	for seed := range uint64(28) {
		s := newStatusScene(seed)
		blind, honest := s.play(nil)
		blindScenes, coveredScenes = blindScenes+min(1, len(blind)), coveredScenes+min(1, sum(honest.Count()))
		for i := range 3 {
			got, h := s.play(s.lie())
			if s.hit == 0 && len(got) > 0 {
				t.Errorf("scene %d, lie %d: %d km are blind, and %d without the liars", seed, i, len(got), len(blind))
			}
			for cell := range h.Cells() {
				if honest.Covered(cell) && !h.Covered(cell) || h.Covered(cell) && !suffice(honest.Near(cell), s.e) {
					t.Errorf("scene %d, lie %d: cell %d is covered: %t", seed, i, cell, h.Covered(cell))
					break
				}
			}
		}
	}
	if t.Logf("%d blind, %d covered", blindScenes, coveredScenes); blindScenes < 2 || coveredScenes < 2 {
		t.Error("too few scenes have something to hide")
	}
}

// Would catch invented sensors that hide the loss of the honest nations' watch over a point.
func TestLiarsHideNoLoss(t *testing.T) {
	r, losses := rand.New(rand.NewPCG(1, 2)), 0
	for range 10_000 {
		var then, now [treaty.MaxNations]uint16
		e := 1 + r.IntN(3)
		for k := range 3*e + 1 + r.IntN(3) {
			then[k], now[k] = uint16(r.IntN(4)), uint16(r.IntN(2))
		}
		if owners(then[e:]) >= e+2 && owners(now[e:]) < e+2 {
			if losses++; !becameUnwatched(&then, &now, e) {
				t.Fatalf("the first %d nations hide the change from %v to %v", e, then, now)
			}
		}
	}
	if losses < 1000 {
		t.Errorf("only %d scenes have a loss", losses)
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
