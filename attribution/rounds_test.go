package attribution

import (
	"testing"
	"time"

	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// farRifle is a rifle on a still night.
var farRifle = worldtest.Source{Class: treaty.ClassSmallArms, Level: 158, Period: 0.0022, Reach: 3_000}

// callShots labels every arrival that sounds like a rifle as a shot.
func callShots(w *worldtest.World) {
	for _, e := range w.Evidence {
		if a := e.Detection.Arrival; a != nil && a.PeriodUs < 5000 {
			e.Detection.Class = treaty.ClassShot
		}
	}
}

// TestRounds catches a rifle that fires four times in a minute and stays unjudged. Two thirds of eleven sensors hear
// each round. With two nations left out, one round is too little evidence, but the four together suffice.
func TestRounds(t *testing.T) {
	inCIOrRoster(t)
	t.Parallel()
	j := newJudge(t, 7, nil)
	count := func(rounds int) (breaches int) {
		for seed := range uint64(30) {
			w := worldtest.New(seed+26_000, 7, 11, 3000, 1200)
			w.Weather(3000)
			for k := range rounds {
				w.Shoot(0, 600, 100+15*float64(k), farRifle, func(i int) bool { return (i+k)%3 > 0 })
			}
			callShots(w)
			w.Clutter(8, 200)
			p := j.Prepare(of(w.Evidence))
			for _, e := range p.Associate() {
				a := p.Assess(e, new(treaty.LedgerFacts))
				if check(t, a); a.Finding != treaty.Breach {
					continue
				}
				breaches++
				if a.Party != "A" {
					t.Errorf("scene %d: %v by %s", seed, a.Clause, a.Party)
				}
			}
		}
		return breaches
	}
	alone, four := count(1), count(4)
	t.Logf("breaches: %d of 30 rounds alone, %d of 120 in fours", alone, four)
	if four < 60 || alone > 3 {
		t.Errorf("breaches: %d of 30 rounds alone, %d of 120 in fours", alone, four)
	}
}

// TestRoundsNobodyFired catches invented rounds that two of seven nations add to a real rifle's, and that become
// breaches because its position is known.
func TestRoundsNobodyFired(t *testing.T) {
	inCIOrRoster(t)
	t.Parallel()
	j := newJudge(t, 7, nil)
	heard := 0
	for seed := range uint64(30) {
		w := worldtest.New(seed+27_000, 7, 21, 3000, 1200)
		w.Weather(3000)
		for k := range 8 {
			w.Shoot(0, 600, 100+8*float64(k), farRifle, func(i int) bool {
				return k%2 == 0 && (i+k)%3 > 0 || k%2 > 0 && i%7 < 2
			})
		}
		callShots(w)
		w.Clutter(200, 200)
		p := j.Prepare(of(w.Evidence))
		for _, e := range p.Associate() {
			for k := 1; k < 8; k += 2 {
				if d := e.Time.Sub(w.Start) - time.Duration(100+8*k)*time.Second; d.Abs() > time.Second {
					continue
				}
				heard++
				if a := p.Assess(e, new(treaty.LedgerFacts)); a.Finding == treaty.Breach {
					t.Errorf("scene %d: %v by %s of a round that nobody fired", seed, a.Clause, a.Party)
				}
			}
		}
	}
	if heard < 20 {
		t.Errorf("only %d of the rounds that nobody fired were looked at", heard)
	}
}
