package judge

import (
	"fmt"
	"slices"
	"testing"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// In the scenes of TestFireRules, B fires from gunPlace at second firedAt. Four nations watch, so e is 1.
var gunPlace = ground.Vec{0, -1500, 0}

const firedAt = 600

var mortar = worldtest.Source{Class: treaty.ClassMortar, Level: 166, Period: 0.015, Reach: 9000}

// addBlast adds a blast that every microphone hears, and reports with the given phase.
func addBlast(w *worldtest.World, at ground.Vec, second float64, k worldtest.Source, phase treaty.Phase) {
	first := len(w.Evidence)
	w.Shoot(at[0], at[1], second, k, func(int) bool { return true })
	for _, e := range w.Evidence[first:] {
		if e.Detection.Class, e.Detection.Arrival.Phase = k.Class, phase; phase == treaty.PhaseImpactBlast {
			e.Detection.Class = treaty.ClassImpact
		}
	}
}

// addPlots adds the radar plots, one a second, that the first nations have of an object on a straight course.
func addPlots(w *worldtest.World, nations int, class treaty.EventClass, from, to ground.Vec, begin, end float64) {
	for n := range nations {
		for t := begin; t <= end; t++ {
			at := from
			for i := range at {
				at[i] += (to[i] - from[i]) * (t - begin) / (end - begin)
			}
			d := w.Base(n, t)
			d.Sensor, d.Modality, d.Class, d.Location = "radar", treaty.ModalityRadar, class, w.Location(at, 4)
			w.Add(w.Nation(n), d)
		}
	}
}

func exceptAirDefence(a *treaty.Accord) {
	a.Policy.Rules, a.Clauses[0].Exceptions = 2, []treaty.Exception{{Kind: treaty.ExceptAirDefence}}
}

func (r *ruling) String() string {
	if r == nil {
		return "does not apply"
	}
	words := []any{treaty.Inconclusive}
	if c := r.outcome; c != nil {
		if words[0] = c.finding; c.clause != nil {
			words = append(words, "of", c.clause.ID)
		}
	}
	if r.reason != 0 {
		words = append(words, r.reason)
	}
	if r.awaitsLanding {
		words = append(words, "for now")
	}
	line := fmt.Sprintln(words...)
	return line[:len(line)-1]
}

// Would catch a rule that applies without its evidence or on that of e nations alone, or gives another finding.
func TestFireRules(t *testing.T) {
	type scene = func(*worldtest.World)
	tracked := func(nations int) scene {
		return func(w *worldtest.World) {
			for n := range nations {
				w.Radar(n, ground.Vec{500 * float64(n), 4000, 0}, gunPlace, firedAt, 220, 1, 0, 10)
			}
		}
	}
	intruder := func(nations int) scene {
		return func(w *worldtest.World) {
			addPlots(w, nations, treaty.ClassPerson, ground.Vec{0, 100, 0}, ground.Vec{0, -1300, 0}, 0, 500)
		}
	}
	impacts := func(at ground.Vec, seconds ...float64) scene {
		return func(w *worldtest.World) {
			for _, s := range seconds {
				addBlast(w, at, firedAt+s, mortar, treaty.PhaseImpactBlast)
			}
		}
	}
	drone := func(nations int) scene {
		return func(w *worldtest.World) {
			from, to := ground.Vec{0, 2000, 400}, ground.Vec{0, 0, 400}
			addPlots(w, nations, treaty.ClassUAV, from, to, firedAt-72, firedAt+8)
		}
	}
	interception := func(nations int) scene {
		return func(w *worldtest.World) {
			drone(4)(w)
			addPlots(w, nations, treaty.ClassMissile, gunPlace, ground.Vec{0, 0, 400}, firedAt, firedAt+8)
		}
	}
	both := func(a, b scene) scene { return func(w *worldtest.World) { a(w); b(w) } }
	nothing, landing := func(*worldtest.World) {}, impacts(ground.Vec{300, 1500, 0}, 22)

	excepting := exceptAirDefence
	withLesserBan := func(a *treaty.Accord) {
		ban := a.Clauses[0]
		excepting(a)
		ban.ID, ban.Severity, a.Clauses[0].Severity = "7", 1, 5
		a.Clauses = append(a.Clauses, ban)
	}
	const none = "does not apply"
	for _, c := range []struct {
		name   string
		rule   fireRule
		accord func(*treaty.Accord) // nil forbids every shot
		scene  scene
		early  bool
		want   string
	}{
		{"tracked by two honest nations", roundWasTracked, excepting, tracked(3), false, "BREACH of 1.2"},
		{"tracked by one", roundWasTracked, excepting, tracked(2), false, none},
		{"an intruder", intruderWasNear, nil, intruder(2), false, "INCONCLUSIVE CONTESTED_GROUND"},
		{"an intruder, and an exception", intruderWasNear, excepting, intruder(4), false, none},
		{"a liar's intruder", intruderWasNear, nil, intruder(1), false, none},
		{"shelled", placeIsShelled, nil, impacts(gunPlace, -40, -20), false, "INCONCLUSIVE CLASS_AMBIGUOUS for now"},
		{"shelled elsewhere", placeIsShelled, nil, impacts(ground.Vec{1500, -1500, 0}, -40, -20), false, none},
		{"a liar's target", cannotBeDefence, nil, drone(1), false, "BREACH of 1.2"},
		{"a target", cannotBeDefence, nil, drone(2), false, none},
		{"no target, but an exception", cannotBeDefence, excepting, nothing, false, none},
		{"no target, and another clause", cannotBeDefence, withLesserBan, nothing, false, none},
		{"a landing", roundWasHeardToLand, excepting, landing, false, "BREACH of 1.2 for now"},
		{"a landing, too early", roundWasHeardToLand, excepting, landing, true, none},
		{"a landing and a target", roundWasHeardToLand, excepting, both(landing, drone(2)), false, none},
		{"no landing", roundWasHeardToLand, excepting, nothing, false, none},
		{"a lesser ban", breaksOtherClause, withLesserBan, nothing, false, "BREACH of 7 for now"},
		{"a lesser ban and a target", breaksOtherClause, withLesserBan, drone(2), false, none},
		{"a hit", targetWasHit, excepting, interception(3), false, "NO_BREACH AIR_DEFENCE"},
		{"a hit that one honest nation saw", targetWasHit, excepting, interception(2), false, none},
		{"a hit without an exception", targetWasHit, nil, interception(3), false, none},
		{"anything else", mayBeDefence, excepting, nothing, false, "INCONCLUSIVE AIR_DEFENCE for now"},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := worldtest.New(5, 4, 20, 6000, 3000)
			w.Weather(15_000)
			addBlast(w, gunPlace, firedAt, mortar, treaty.PhaseMuzzleBlast)
			c.scene(w)
			j := testAssessor(4, c.accord)
			s := j.Prepare(j.shots.Prepare(event.Sort(w.Evidence)))
			events := j.shots.Events(s.Sounds)
			shot := &events[slices.IndexFunc(events, func(e event.Event) bool { return !e.Impact })]
			q := j.newExamination(s, shot, new(treaty.LedgerFacts), &Context{Events: events, Early: c.early})
			base := q.judgeShot(q.locate(), premise{})
			if base.party != "B" {
				t.Fatalf("the shot is no apparent breach by B: %v, %v", base.finding, base.reasons)
			}
			q.prepareLeaveOut(base.shot)
			if got := c.rule(q.suspect(&base, shot)).String(); got != c.want {
				t.Errorf("%s, want %s", got, c.want)
			}
		})
	}
}
