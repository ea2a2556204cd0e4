package attribution

import (
	"maps"
	"math"
	"slices"
	"testing"
	"time"

	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/internal/fullset"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// allBreaches returns the breaches of both searches, and how many of them only the second has found.
func allBreaches(j *Judge, ev []Evidence) (breaches []*treaty.Assessment, again int) {
	p := j.Prepare(ev)
	c := Context{Events: p.Associate(), Memo: new(Memo)}
	ev = slices.SortedFunc(slices.Values(ev), func(a, b Evidence) int {
		return int(a.Detection.Time.Value - b.Detection.Time.Value)
	})
	count := func(events []Event) {
		for _, e := range events {
			if a, _ := p.Examine(e, new(treaty.LedgerFacts), c); a.Finding == treaty.Breach && !j.Repeats(ev, &e, &a, breaches) {
				breaches = append(breaches, &a)
			}
		}
	}
	count(c.Events)
	hidden := p.SearchAgain(SecondSearch{
		From: ev[0].Detection.Time.Value.Add(-time.Minute), Until: ev[len(ev)-1].Detection.Time.Value,
		Breaches: breaches, Facts: new(treaty.LedgerFacts),
	}, c)
	count(hidden)
	return breaches, len(hidden)
}

// Would catch any attack on the search or on the fit that costs a shot which the other nations prove, or counts it twice.
func TestLiarsHaveNoVeto(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	attacks := maps.Clone(attacksOnTheSearch)
	attacks["misdated arrivals"] = func(s *hostileScene, liar int) {
		s.Sigma = 0.15
		for i := liar; i < s.microphones; i += s.Nations {
			s.hear(i, firedAt+travel(s.gun, s.At[i])-0.6)
		}
	}
	for _, c := range []struct{ nations, liars int }{{4, 1}, {7, 2}} {
		j, needed := newJudge(t, c.nations, nil), 0
		calm := newHostileScene(101, c.nations, c.liars)
		absent, _ := allBreaches(j, slices.DeleteFunc(of(calm.Evidence), func(e Evidence) bool {
			return e.Nation == calm.Nation(0) || e.Nation == calm.Nation(c.liars-1)
		}))
		for _, name := range slices.Sorted(maps.Keys(attacks)) {
			s := newHostileScene(101, c.nations, c.liars)
			for liar := range c.liars {
				attacks[name](s, liar)
			}
			got, again := allBreaches(j, of(s.Evidence))
			if needed += again; len(absent) != 1 || len(got) != 1 || got[0].Party != "A" || int(got[0].Resilience) < c.liars {
				t.Errorf("%s, %d liars: %d breaches, and %d in their absence", name, c.liars, len(got), len(absent))
			}
		}
		if needed == 0 {
			t.Errorf("%d liars: no attack needs the second search", c.liars)
		}
	}
}

// A cliff behind the line reflects A's gun. The liars flood the seconds in which the echo's source is sought, and leave
// the echo's own arrivals alone. Would catch an excuse that they can remove, so that B is accused of the echo. Near the
// end of a stretch, a watcher of the next one can be a further liar.
func TestFloodHidesNoSourceOfAnEcho(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	const cliffY = -800
	gun, image := ground.Vec{500, 700}, ground.Vec{500, 2*cliffY - 700}
	for _, c := range []struct {
		nations, liars, ghosts int
		neighbour              bool
	}{{4, 1, 80, false}, {7, 2, 80, false}, {4, 1, 160, true}} {
		w := worldtest.New(3, c.nations, 28, 10_000, 3_000)
		s := &hostileScene{w, c.liars, len(w.At), gun}
		for i := range w.At {
			w.At[i][1] = math.Abs(w.At[i][1]-cliffY) + cliffY + 50
		}
		w.Weather(15_000)
		w.Shoot(gun[0], gun[1], firedAt, worldtest.Howitzer, func(i int) bool { return !s.lies(i) })
		w.Shoot(image[0], image[1], firedAt, worldtest.Howitzer, func(int) bool { return true })
		j := newJudge(t, c.nations, nil)
		if c.neighbour {
			j = newJudge(t, 8, func(a *treaty.Accord) {
				a.Policy.Rules, a.Stretches = 2, []treaty.Stretch{ // the gun is at km 75
					{ID: "west", ToMm: 78e6, Watchers: treaty.ListOf(treatytest.Names[:4]...)},
					{ID: "east", FromMm: 78e6, ToMm: 140e6, Watchers: treaty.ListOf(treatytest.Names[4:8]...)},
				}
			})
		}
		events := j.Associate(of(w.Evidence))
		echo := slices.IndexFunc(events, func(e Event) bool { return w.Frame.Local(e.Position)[1] < 0 })
		flood := func(liar int, around ground.Vec) {
			for range c.ghosts {
				i := s.ghost(liar, around, 300, 1_500)
				for range 6 {
					s.hear(i, firedAt+0.7*travel(image, s.At[i])*s.Rand.Float64())
				}
			}
		}
		for liar := range c.liars {
			flood(liar, ground.Vec{500, 4_000})
		}
		if c.neighbour {
			w.Nations = 8
			flood(4, ground.Vec{3_500, 4_000})
		}
		a, _ := j.Prepare(of(w.Evidence)).Examine(events[echo], new(treaty.LedgerFacts), Context{Events: events})
		if a.Finding != treaty.Inconclusive || !slices.Equal(a.Reasons, []treaty.Reason{treaty.ReasonMirrorSolution}) {
			t.Errorf("%+v: the echo gives %s %s %v", c, a.Finding, a.Party, a.Reasons)
		}
	}
}

// A liar earns most of the citations in a barrage's first rounds, and then spoils the fits of the others. Would catch a
// second search that omits only the watcher who has contributed least.
func TestHelpfulLiarHidesNoBarrage(t *testing.T) {
	fullset.Only(t, "it searches a barrage many times")
	t.Parallel()
	b := newBarrage(1, 4, 1, nil)
	b.At, b.Evidence = b.At[:48], b.Evidence[:48]
	b.fire(2_500, 3_500)
	j := b.judge(t)
	absent, _ := allBreaches(j, b.evidence())
	s := &hostileScene{World: b.World, liars: 1}
	for range 28 {
		i := s.ghost(0, ground.Vec{0, 2_500}, 500, 4_000)
		for _, r := range b.fired {
			delay, early := travel(ground.Vec{r.x, r.y}, b.At[i]), 0.0
			if b.Sigma = 0.03; r.t > 16 {
				b.Sigma, early = 0.1, 0.3
			}
			level := fieldGun.Level - 20*math.Log10(338.5*delay)
			b.Arrival(i, r.t+delay-early, treaty.ClassUndetermined, level, fieldGun.Period)
		}
	}
	if got, _ := allBreaches(j, b.evidence()); len(got) < len(absent) || len(got) > len(b.fired) {
		t.Errorf("%d of %d rounds are named, and %d in the liar's absence", len(got), len(b.fired), len(absent))
	}
}
