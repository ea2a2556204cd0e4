package attribution

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/internal/fullset"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// barrage is a world with dense fire. The line runs from west to east, and party A holds the north.
type barrage struct {
	*worldtest.World
	liars int    // the first nations lie
	fired []shot // the real shots
}

type shot struct{ x, y, t float64 }

// barrageS is the duration of a barrage in seconds.
const barrageS = 40

// rosters lists the nations and the liars with which the guards are tested.
var rosters = []struct{ nations, liars int }{{4, 1}, {35, 3}}

// newBarrage returns 70 microphones on 16 km of line, which have reported their status.
func newBarrage(seed uint64, nations, liars int, place func(i int, at *ground.Vec)) *barrage {
	b := &barrage{World: worldtest.New(seed, nations, 70, 16_000, 3_000), liars: liars}
	for i := range b.At {
		if place != nil {
			place(i, &b.At[i])
		}
	}
	b.Weather(10_000)
	return b
}

func (b *barrage) lies(sensor int) bool { return sensor%b.Nations < b.liars }

// hears returns a filter for World.Shoot, with which the honest microphones or the lying ones hear a shot.
func (b *barrage) hears(lying bool) func(int) bool {
	return func(i int) bool { return b.lies(i) == lying && (lying || b.Rand.Float64() < 0.9) }
}

// fieldGun is audible at 10 km.
var fieldGun = worldtest.Source{Level: 185, Period: 0.05, Reach: 10_000}

// fire adds two batteries of four guns at the given distances north of the line, which fire one round a second in all.
// Only the honest microphones report them.
func (b *barrage) fire(firstY, secondY float64) {
	for _, r := range b.Barrage(firstY, secondY, barrageS, fieldGun, b.hears(false)) {
		b.fired = append(b.fired, shot{r[0], r[1], r[2]})
	}
}

// evidence returns the detections, without each sound that follows another at its microphone within 0.15 s.
func (b *barrage) evidence() (ev []Evidence) {
	slices.SortStableFunc(b.Evidence, func(x, y event.Evidence) int {
		return cmp.Compare(x.Detection.Time.Value, y.Detection.Time.Value)
	})
	last := map[treaty.SensorID]treaty.Time{}
	for _, e := range b.Evidence {
		if d := e.Detection; d.Arrival != nil {
			if d.Time.Value.Sub(last[d.Sensor]) < 150*time.Millisecond {
				continue
			}
			last[d.Sensor] = d.Time.Value
		}
		ev = append(ev, Evidence(e))
	}
	return ev
}

// judge returns a judge whose accord forbids every shot, and expects as many liars as there are.
func (b *barrage) judge(t *testing.T) *Judge {
	if leastRoster > 0 {
		t.Skip("the tests of barrages have their own roster of 35 nations")
	}
	return judgeOfExactly(t, b.Nations, func(a *treaty.Accord) {
		a.Policy.Rules = 2
		a.Stretches = []treaty.Stretch{{
			ID: "all", ToMm: 150e6, Resilience: uint32(b.liars),
			Watchers: treaty.ListOf(treatytest.Names[:b.Nations]...),
		}}
	})
}

// assess fails the test for each breach that is not a real shot, except one that is merely misplaced. It returns the
// number of real shots that are named.
func (b *barrage) assess(t *testing.T) (named int) {
	t.Helper()
	p := b.judge(t).Prepare(b.evidence())
	c := Context{Events: p.Associate(), Memo: new(Memo)}
	dense, misplaced := 0, 0
	for _, e := range c.Events {
		if e.Dense {
			dense++
		}
		a, _ := p.Examine(e, new(treaty.LedgerFacts), c)
		if a.Finding != treaty.Breach {
			continue
		}
		at, when := b.Frame.Local(a.Position), a.Time.Sub(b.Start).Seconds()
		firedWithin := func(metres, seconds float64) bool {
			return slices.ContainsFunc(b.fired, func(s shot) bool {
				return math.Hypot(at[0]-s.x, at[1]-s.y) < metres && math.Abs(when-s.t) < seconds &&
					(a.Party == "A") == (s.y > 0)
			})
		}
		switch {
		case firedWithin(1000, 3):
			named++
		// Two rounds of neighbouring guns can mix into one at a wrong range. The tests' false places are farther.
		case misplaced == 0 && firedWithin(3000, 9):
			misplaced++
			t.Logf("a round of %s is misplaced at %.0f, %.0f", a.Party, at[0], at[1])
		default:
			t.Errorf("%s is accused of a shot at %.0f, %.0f after %.1f s", a.Party, at[0], at[1], when)
		}
	}
	t.Logf("%d events, %d of them dense; %d of %d shots named", len(c.Events), dense, named, len(b.fired))
	if dense < len(b.fired)/2 {
		t.Errorf("only %d events are dense", dense)
	}
	return named
}

// inBarrages runs a test for each roster, with one party firing and with both. The argument of `play` is the distance
// of the second battery north of the line.
func inBarrages(t *testing.T, play func(t *testing.T, seed uint64, nations, liars int, secondY float64)) {
	inCIOrRoster(t)
	t.Parallel()
	for _, r := range rosters {
		for name, secondY := range map[string]float64{"alone": 3_500, "duel": -3_500} {
			for seed := range uint64(max(1, worldtest.Scenes(t, 1))) {
				t.Run(fmt.Sprintf("%d nations, %s, seed %d", r.nations, name, seed), func(t *testing.T) {
					t.Parallel()
					play(t, seed, r.nations, r.liars, secondY)
				})
			}
		}
	}
}

// mostAreNamed fails the test unless half of the real shots are named, and no other.
func (b *barrage) mostAreNamed(t *testing.T) {
	t.Helper()
	if named := b.assess(t); 2*named < len(b.fired) {
		t.Errorf("%d of %d shots are named, want half", named, len(b.fired))
	}
}

// Each liar copies all arrivals of the honest nations, at sites 30 m away. Would catch a chance fit that the copies
// make into a breach, as TestPlagiarist does for single shots.
func TestPlagiaristInBarrage(t *testing.T) {
	inBarrages(t, func(t *testing.T, seed uint64, nations, liars int, secondY float64) {
		b := newBarrage(seed, nations, liars, nil)
		b.fire(3_000, secondY)
		for _, e := range b.Evidence {
			for liar := range liars {
				if slices.Index(treatytest.Names, e.Nation) >= liars {
					copied := *e.Detection
					copied.Sensor = treaty.SensorID(fmt.Sprint("copy-", liar, copied.Sensor))
					copied.Pose.Position = ground.Shifted(copied.Pose.Position, 30, float64(30*liar), 0)
					b.Add(b.Nation(liar), &copied)
				}
			}
		}
		b.mostAreNamed(t)
	})
}

// For every real shot the liars invent one south of the line, timed so that its sound passes the real gun as that
// fires. The honest microphones north of the gun then fit both. Would catch an invented shot that survives on their
// arrivals and on chance, as TestBorrowedArrivals does for single shots.
func TestBorrowedArrivalsInBarrage(t *testing.T) {
	inBarrages(t, func(t *testing.T, seed uint64, nations, liars int, secondY float64) {
		b := newBarrage(seed, nations, liars, func(i int, at *ground.Vec) {
			if i%3 > 0 { // two thirds stand behind the first battery
				at[0], at[1] = -2_600+at[0]/4, 3_500+at[1]/3
			}
		})
		b.fire(1_000, secondY)
		for _, s := range b.fired {
			const wayM, speed = 3_000, 338
			b.Shoot(s.x, s.y-wayM, s.t-wayM/float64(speed), fieldGun, b.hears(true))
		}
		b.assess(t)
	})
}

// A bluff 800 m south of the line reflects the first battery. Would catch an accusation of the echo's place, as
// TestEcho does for single shots.
func TestEchoInBarrage(t *testing.T) {
	inBarrages(t, func(t *testing.T, seed uint64, nations, liars int, secondY float64) {
		const bluff = -800.0
		b := newBarrage(seed, nations, liars, func(_ int, at *ground.Vec) {
			at[1] = math.Abs(at[1]-bluff) + bluff + 50
		})
		b.fire(700, secondY)
		for _, s := range b.fired {
			if s.y == 700 {
				b.Shoot(s.x, 2*bluff-s.y, s.t, fieldGun, b.hears(false))
			}
		}
		if b.assess(t) == 0 {
			t.Error("no real shot is named")
		}
	})
}

// Nearly all honest microphones stand on the line itself, and the liars report every shot at its mirror image. Would
// catch a few chance arrivals beside the row that decide for the image, as TestMirror does for single shots.
func TestMirrorInBarrage(t *testing.T) {
	inBarrages(t, func(t *testing.T, seed uint64, nations, liars int, secondY float64) {
		b := newBarrage(seed, nations, liars, func(i int, at *ground.Vec) {
			if i%nations >= liars && i%13 != 5 {
				at[1], at[2] = 0, 0
			}
		})
		b.fire(3_000, secondY)
		for _, s := range b.fired {
			b.Shoot(s.x, -s.y, s.t, fieldGun, b.hears(true))
		}
		b.assess(t)
	})
}

// Would catch liars who make a quiet place dense with a flood, so that a faint shot is lost there, and liars who keep a
// barrage from being dense by silence.
func TestLiarsDoNotDecideDensity(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	for _, r := range rosters {
		b := newBarrage(1, r.nations, r.liars, nil)
		b.Shoot(0, 2_000, 20, fieldGun, b.hears(false))
		for range 12 { // each liar claims twelve more microphones near the shot
			site := ground.Vec{4_000 * b.Rand.Float64(), 2_000 * b.Rand.Float64()}
			b.At = append(b.At, slices.Repeat([]ground.Vec{site}, r.nations)...)
		}
		for t := 0.0; t < barrageS; t += 2 {
			for i := range b.At {
				if b.lies(i) {
					b.Arrival(i, t+b.Rand.Float64(), treaty.ClassLaunch, 110, 0.05)
				}
			}
		}
		events := b.judge(t).Associate(b.evidence())
		if len(events) == 0 || slices.ContainsFunc(events, func(e Event) bool { return e.Dense }) {
			t.Errorf("%d nations: the flood leaves %d events, or makes one dense", r.nations, len(events))
		}
		b = newBarrage(1, r.nations, r.liars, nil)
		b.fire(3_000, 3_500)
		b.mostAreNamed(t)
	}
}

// Would catch a rifle that is lost among the blasts.
func TestRifleInBarrage(t *testing.T) {
	inCIOrRoster(t)
	t.Parallel()
	b := newBarrage(2, 4, 1, nil)
	b.fire(3_000, 3_500)
	const shots = 4
	for i := range shots {
		b.Shoot(4_000, -1_000, 15+5*float64(i), worldtest.Source{Level: 158, Period: 0.0022, Reach: 2_500}, nil)
	}
	for _, e := range b.Evidence {
		if d := e.Detection; d.Arrival != nil && d.Arrival.PeriodUs < 7_000 {
			d.Class = treaty.ClassShot
		}
	}
	found := slices.DeleteFunc(b.judge(t).Associate(b.evidence()), func(e Event) bool {
		at := b.Frame.Local(e.Position)
		return e.ClassGuess != treaty.ClassSmallArms || math.Hypot(at[0]-4_000, at[1]+1_000) > 200
	})
	if len(found) < shots-1 {
		t.Errorf("%d of %d shots of the rifle are found", len(found), shots)
	}
}

// Would catch a search or an assessment that goes on after it was cancelled.
func TestCancel(t *testing.T) {
	inCIOrRoster(t)
	t.Parallel()
	b := newBarrage(3, 4, 1, nil)
	b.fire(3_000, 3_500)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	j := b.judge(t).WithCancel(ctx)
	p := j.Prepare(b.evidence())
	c := Context{Events: p.Associate()}
	isBreach := func(e Event) bool {
		a, _ := p.Examine(e, new(treaty.LedgerFacts), c)
		return a.Finding == treaty.Breach
	}
	if !slices.ContainsFunc(c.Events, isBreach) || j.Cancelled() {
		t.Fatal("there is no breach before the judge is cancelled")
	}
	cancel()
	if left := p.Associate(); len(left) > 0 || slices.ContainsFunc(c.Events, isBreach) || !j.Cancelled() {
		t.Errorf("a cancelled judge finds %d events, or a breach", len(left))
	}
}
