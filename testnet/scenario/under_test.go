package scenario

import (
	"slices"
	"testing"

	"truceline/treaty"
)

// Would catch true events that demand a BREACH which the running network's accord cannot prove.
func TestExpectationsFollowTheAccord(t *testing.T) {
	defended := []treaty.Clause{{Act: treaty.ActFire, Exceptions: []treaty.Exception{{Kind: treaty.ExceptAirDefence}}}}
	gun := func(e Event) bool { return e.Kind == KindArtillery }
	drone := func(e Event) bool {
		return e.Kind == KindStrike && e.Flyer != FlyerMissile && e.Flyer != FlyerGlideBomb
	}
	for _, c := range []struct {
		scenario string
		event    func(Event) bool
		accord   treaty.Accord
		breach   bool
	}{
		{"breach", gun, treaty.Accord{}, true},
		{"breach", gun, treaty.Accord{Clauses: defended}, false},
		{"raid", drone, treaty.Accord{Policy: treaty.Policy{Rules: 3}}, true},
		{"raid", drone, treaty.Accord{Policy: treaty.Policy{Rules: 2}}, false},
	} {
		s, err := Builtin(c.scenario)
		if err != nil {
			t.Fatal(err)
		}
		demands := func(e Event) bool { return c.event(e) && e.Expect == ExpectBreach }
		if got := slices.ContainsFunc(play(t, s.Under(&c.accord), 4).Truth, demands); got != c.breach {
			t.Errorf("%s under rules %d: a BREACH is demanded: %t", c.scenario, c.accord.Policy.Rules, got)
		}
	}
}
