package judge

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// shelling is a scene in which B's mortar at gunPlace fires north. Four nations watch, so e is 1.
type shelling struct {
	*worldtest.World
	// `target` is where a tracked round falls, about 4 km from the mortar.
	target ground.Vec
}

const shellingFlightS = 34

func newShelling() *shelling {
	s := &shelling{World: worldtest.New(5, 4, 28, 6000, 3500)}
	s.Weather(15_000)
	_, s.target = worldtest.New(5, 4, 1, 1, 1).Radar(0, ground.Vec{}, gunPlace, 0, 210, 0.9, 0, 10)
	return s
}

// fire adds a launch that the given number of nations track to the target.
func (s *shelling) fire(second float64, trackers int) {
	addBlast(s.World, gunPlace, firedAt+second, mortar, treaty.PhaseMuzzleBlast)
	s.track(second, trackers)
}

func (s *shelling) track(second float64, trackers int) {
	for n := range trackers {
		s.Radar(n, ground.Vec{500 * float64(n), 4000, 0}, gunPlace, firedAt+second, 210, 0.9, 0, 20)
	}
}

// land adds the impact of the round of the given second, east of the target.
func (s *shelling) land(second, eastM float64) {
	at := ground.Vec{s.target[0] + eastM, s.target[1]}
	addBlast(s.World, at, firedAt+second+shellingFlightS, mortar, treaty.PhaseImpactBlast)
}

// site returns a protected square of 2 km whose eastern edge lies eastM east of a place.
func (s *shelling) site(a *treaty.Accord, at ground.Vec, eastM float64) []treaty.Zone {
	z := treaty.Zone{ID: "works", Name: "Waterworks", Kind: treaty.ZoneProtected, From: a.Founded}
	for _, corner := range [][2]float64{{0, -1000}, {0, 1000}, {-2000, 1000}, {-2000, -1000}, {0, -1000}} {
		z.Ring = append(z.Ring, s.Frame.Position(ground.Vec{at[0] + eastM + corner[0], at[1] + corner[1]}))
	}
	return []treaty.Zone{z}
}

// announce returns a set of ledger facts with B's notice of an exercise around gunPlace.
func (s *shelling) announce(span time.Duration) *treaty.LedgerFacts {
	facts := &treaty.LedgerFacts{Through: s.Start.Add(time.Hour)}
	for n := range 2 {
		facts.Filings = append(facts.Filings, treaty.Filing{Nation: s.Nation(n), At: s.Start, Notice: treaty.Notice{
			Kind: treaty.ExceptExercise, Party: "B", From: s.Start, Until: s.Start.Add(span),
			Area: treaty.Circle{Centre: s.Frame.Position(gunPlace), RadiusM: 1000},
		}})
	}
	return facts
}

func exceptExercises(a *treaty.Accord) {
	announced := treaty.Exception{Kind: treaty.ExceptExercise, AheadNs: int64(time.Minute)}
	a.Clauses[0].Exceptions = append([]treaty.Exception{announced}, a.Clauses[0].Exceptions...)
}

// judge returns the results of the launches in words, and the last result.
func (s *shelling) judge(t *testing.T, j *Judge, facts *treaty.LedgerFacts, early bool) (string, Result) {
	scene := j.Prepare(j.shots.Prepare(event.Sort(s.Evidence)))
	c := &Context{Events: j.shots.Events(scene.Sounds), Early: early, Memo: new(Memo)}
	var words []string
	var r Result
	for _, e := range c.Events {
		if v := s.Frame.Local(e.Position).Sub(gunPlace); e.Act != 0 || math.Hypot(v[0], v[1]) > 200 {
			continue
		}
		r = j.Examine(scene, &e, facts, c)
		if err := r.Check(); err != nil {
			t.Error(err)
		}
		word := strings.TrimSpace(fmt.Sprint(r.Finding, " ", r.Clause))
		if early && r.AwaitsLanding {
			word += " for now"
		}
		words = append(words, word)
		if slices.ContainsFunc(c.Events, func(o event.Event) bool {
			return o.Impact && event.Match(o.Members, r.Cites) >= sameshot.MinOverlap
		}) {
			t.Error("the finding passes for one on an impact")
		}
	}
	return strings.Join(words, ", "), r
}

// Would catch a site's clause for a round that may have landed outside, for fire from the site, or on one nation's word;
// the general clause for a proven hit, or while the landing is open; and a moratorium that clears an unseen round.
func TestProtectedSite(t *testing.T) {
	tracked := func(nations int) func(*shelling) { return func(s *shelling) { s.fire(0, nations) } }
	heard := func(trackers int, eastM ...float64) func(*shelling) {
		return func(s *shelling) {
			for i, m := range eastM {
				s.fire(13*float64(i), trackers)
				s.land(13*float64(i), m)
			}
		}
	}
	invented := func(s *shelling) {
		heard(0, 0)(s)
		s.Shoot(s.target[0]+1800, s.target[1], firedAt+30, mortar, func(i int) bool { return i%4 == 0 })
	}
	const hit, general, open = "BREACH 1.2.1", "BREACH 1.2", "INCONCLUSIVE for now"
	for _, c := range []struct {
		name                     string
		play                     func(*shelling)
		edgeM                    float64 // from the target to the site's eastern edge
		atGun, moratorium, early bool
		want, explained          string
	}{
		{name: "tracked", play: tracked(3), edgeM: 1000, early: true, want: hit, explained: `tracked the round into`},
		{name: "tracked near the edge", play: tracked(4), edgeM: 180, want: general, explained: "not proven"},
		{name: "and heard there", play: heard(2, 0), edgeM: 180, want: hit, explained: `heard to land in`},
		{name: "not yet heard there", play: tracked(4), edgeM: 180, early: true, want: open},
		{name: "tracked in, and heard outside", play: heard(4, 170), edgeM: 100, want: general},
		{name: "tracked outside, and heard inside", play: heard(3, -170), edgeM: -60, want: hit},
		{name: "tracked past it", play: tracked(3), edgeM: -1500, early: true, want: general},
		{name: "fired from it", play: tracked(3), edgeM: 1000, atGun: true, early: true, want: general},
		{name: "heard", play: heard(0, 0), edgeM: 500, want: hit, explained: `"Waterworks", at 48.0`},
		{name: "heard on the edge", play: heard(0, 0), edgeM: 5, want: general},
		{name: "heard, and a liar's blast outside", play: invented, edgeM: 500, want: hit},
		{name: "a liar's track", play: heard(1, 1200), edgeM: 1000, want: general},
		{name: "a salvo", play: heard(0, 0, 150, -150), edgeM: 600, want: hit + ", " + hit + ", " + hit},
		{name: "a tracked salvo", play: heard(2, 0, 50), edgeM: 200, want: hit + ", " + hit},
		{name: "a salvo across the edge", play: heard(0, -200, 200), edgeM: 0, want: general + ", " + general},
		{name: "moratorium, tracked", play: tracked(3), edgeM: 1000, moratorium: true, want: "BREACH 1"},
		{name: "moratorium, tracked past", play: tracked(3), edgeM: -1500, moratorium: true, want: "NO_BREACH"},
		{name: "moratorium, a liar's track past", play: tracked(1), edgeM: -1500, moratorium: true, want: "INCONCLUSIVE"},
		{name: "moratorium, tracked outside", play: heard(3, -170), edgeM: -60, moratorium: true, want: "INCONCLUSIVE"},
		{name: "moratorium, heard", play: heard(0, 0), edgeM: 1000, moratorium: true, want: "INCONCLUSIVE"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newShelling()
			c.play(s)
			j := testAssessor(4, func(a *treaty.Accord) {
				exceptAirDefence(a)
				if a.Zones = s.site(a, s.target, c.edgeM); c.atGun {
					a.Zones = s.site(a, gunPlace, c.edgeM)
				}
				site := a.Clauses[2]
				site.ID, site.Zones, site.WithinMm = "1.2.1", []string{"works"}, 0
				if a.Clauses = append(a.Clauses, site); c.moratorium {
					site.ID, site.Exceptions = "1", a.Clauses[0].Exceptions
					a.Clauses = []treaty.Clause{site}
				}
			})
			got, r := s.judge(t, j, new(treaty.LedgerFacts), c.early)
			if got != c.want || !strings.Contains(r.Round, c.explained) {
				t.Errorf("%s %v %q, want %s", got, r.Reasons, r.Round, c.want)
			}
			citesImpact := slices.ContainsFunc(s.Evidence, func(x event.Evidence) bool {
				return x.Detection.Class == treaty.ClassImpact && r.Cites.Has(x.Ref)
			})
			if strings.Contains(r.Round, "heard to land in") != citesImpact {
				t.Errorf("cites the impact: %t, but %q", citesImpact, r.Round)
			}
		})
	}
}

// Would catch a notice that excuses a round across the line, or clears a shot before its round could land, and an
// announced demolition that a blast across the line turns into a breach of any clause.
func TestAnnouncedFire(t *testing.T) {
	for _, c := range []struct {
		name         string
		trackers     int
		lands, early bool
		presence     uint32  // the severity of a ban on the weapon's presence, or 0
		soonerS      float64 // than a mortar's round can land
		span         time.Duration
		want         string
	}{
		{name: "nothing crosses", span: time.Hour, want: "NO_BREACH"},
		{name: "nothing has crossed yet", early: true, span: time.Hour, want: "INCONCLUSIVE for now"},
		{name: "tracked", trackers: 3, early: true, span: time.Hour, want: "BREACH 1.2"},
		{name: "tracked by one nation", trackers: 1, span: time.Hour, want: "INCONCLUSIVE"},
		{name: "a liar tracks a coincidence", trackers: 1, lands: true, span: time.Hour, want: "INCONCLUSIVE"},
		{name: "heard", lands: true, span: time.Hour, want: "INCONCLUSIVE"},
		{name: "heard, if it was a gun", lands: true, soonerS: 24, span: time.Hour, want: "INCONCLUSIVE"},
		{name: "heard where weapons are banned", lands: true, presence: 1, span: time.Hour, want: "INCONCLUSIVE"},
		{name: "heard under a graver ban", lands: true, presence: 5, span: time.Hour, want: "INCONCLUSIVE"},
		{name: "tracked under a graver ban", trackers: 3, presence: 5, span: time.Hour, want: "BREACH 2.1"},
		{name: "heard under a wide notice", lands: true, span: 7 * time.Hour, want: "BREACH 1.2"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newShelling()
			if s.fire(0, c.trackers); c.lands {
				s.land(-c.soonerS, 0)
			}
			j := testAssessor(4, func(a *treaty.Accord) {
				exceptAirDefence(a)
				if ban := a.Clauses[0]; c.presence > 0 {
					ban.ID, ban.Act = "2", treaty.ActPresence
					a.Clauses = append(a.Clauses, ban)
					ban.ID, ban.Severity, ban.Exceptions = "2.1", c.presence, nil
					a.Clauses = append(a.Clauses, ban)
				}
				exceptExercises(a)
			})
			if got, r := s.judge(t, j, s.announce(c.span), c.early); got != c.want {
				t.Errorf("%s %v %q, want %s", got, r.Reasons, r.Round, c.want)
			}
		})
	}
}

// Would catch a notice that clears a tracked round because its launch sounds like small arms.
func TestAnnouncedFireOfLightWeapon(t *testing.T) {
	j := testAssessor(4, func(a *treaty.Accord) { exceptAirDefence(a); exceptExercises(a) })
	for period, want := range map[float64]string{0.003: "BREACH 1.1", 0.005: "INCONCLUSIVE"} {
		s := newShelling()
		sharp := worldtest.Source{Class: treaty.ClassLaunch, Level: 163, Period: period, Reach: 9000}
		addBlast(s.World, gunPlace, firedAt, sharp, treaty.PhaseMuzzleBlast)
		s.track(0, 3)
		if got, r := s.judge(t, j, s.announce(time.Hour), false); got != want {
			t.Errorf("period %g s: %s %s %v, want %s", period, r.Class, got, r.Reasons, want)
		}
	}
}

// Would catch a wide notice that costs the defender its protection against an intruder, where every shot is forbidden.
func TestIntruderUnderWideNotice(t *testing.T) {
	s := newShelling()
	s.fire(0, 0)
	s.land(0, 0)
	addPlots(s.World, 4, treaty.ClassPerson, ground.Vec{0, 100, 0}, ground.Vec{0, -1300, 0}, 0, 500)
	j := testAssessor(4, func(a *treaty.Accord) { a.Policy.Rules = 2; exceptExercises(a) })
	got, r := s.judge(t, j, s.announce(7*time.Hour), false)
	if got != "INCONCLUSIVE" || !slices.Contains(r.Reasons, j.accord.Policy.NearestReason(treaty.ReasonContestedGround)) {
		t.Errorf("%s %v", got, r.Reasons)
	}
}
