package accuracy

import (
	"fmt"
	"time"

	"truceline/testnet/scenario"
	"truceline/testnet/trial"
)

// battery is a group of weapons that fire at one target.
type battery struct {
	weapon          trial.Weapon
	side            string
	at              time.Duration // when it opens fire
	km              float64
	weapons, rounds int // `rounds` counts for each weapon
	// target, unless nil, is the weapon at which the battery fires.
	target *scenario.EventSpec
	// joins, unless nil, is a round of another battery, at whose target this one fires too.
	joins *scenario.EventSpec
}

// Neighbouring weapons of a battery stand between these distances apart: the first in a classic position, and the
// second when they disperse against drones.
const closestWeaponsM, widestWeaponsM = 60, 900

// addBattery adds a battery's rounds, and returns the first. Their ids are equal up to a full stop. Each weapon fires
// every 15 to 40 s. Half of the batteries fire in salvoes, with the weapons a few seconds apart; in the others each
// crew keeps its own pace.
func (s *airScene) addBattery(b battery) scenario.EventSpec {
	apartKm, offM := s.logBetween(closestWeaponsM, widestWeaponsM)/1000, b.weapon.Distance(s.Rand)
	targetKm, targetOffM := b.km+s.NormFloat64(), trial.LandingDepth(s.Rand)
	if b.target != nil {
		targetKm, targetOffM = b.target.AlongKm, b.target.OffM
	}
	if b.joins != nil {
		targetKm, targetOffM = b.joins.ImpactAlongKm, b.joins.ImpactOffM
	}
	every, salvoes := s.between(15e9, 40e9), s.IntN(2) == 0
	first := len(s.Events)
	for i := range b.weapons {
		e := scenario.EventSpec{
			Kind: b.weapon.Kind, Side: b.side, At: b.at + time.Duration(s.between(0, every)),
			AlongKm:       s.onLine(b.km + (float64(i)-float64(b.weapons-1)/2)*apartKm),
			OffM:          offM + s.between(0, 400*apartKm),
			ImpactAlongKm: s.onLine(targetKm + s.between(-0.15, 0.15)), ImpactOffM: targetOffM + s.between(0, 200),
		}
		jitter := 0.3
		if salvoes {
			e.At, jitter = b.at+time.Duration(float64(i)*s.between(1.5e9, 2.5e9)), 0.03
		}
		for range b.rounds {
			e.ID = fmt.Sprintf("s%d.%d", first, len(s.Events))
			s.Events = append(s.Events, e)
			e.At += time.Duration(every * s.between(1-jitter, 1+jitter))
		}
	}
	s.varyFlights(s.Events[first:], b.rounds)
	return s.Events[first]
}

// onLine limits a distance along the line to the line's length.
func (s *airScene) onLine(km float64) float64 { return min(s.km, max(0, km)) }

// addDuel adds a battery, and one of the other party that answers within a minute. If the first is within earshot of
// the line, half of the answers aim at one of its weapons.
func (s *airScene) addDuel(b battery) {
	aim := s.addBattery(b)
	b.side, b.at = s.otherSide(b.side), b.at+time.Duration(s.between(10e9, 60e9))
	b.km = s.onLine(b.km + s.between(-3, 3))
	if s.IntN(2) == 0 && aim.OffM <= counterBatteryM {
		b.target = &aim
	}
	s.addBattery(b)
}

// addTwoBatteries adds a battery, and a second one 2 to 5 km beside it that joins in at the same target.
func (s *airScene) addTwoBatteries(b battery) {
	first := s.addBattery(b)
	b.joins, b.at = &first, b.at+time.Duration(s.between(0, 60e9))
	b.km = s.onLine(b.km + s.between(2, 5)*float64(2*s.IntN(2)-1))
	s.addBattery(b)
}

// counterBatteryM is the greatest distance from the line at which a weapon is fired at, so that the impacts are heard.
const counterBatteryM = 4000

func (s *airScene) otherSide(side string) string {
	if side == s.Terms.Parties[0].Code {
		return s.Terms.Parties[1].Code
	}
	return s.Terms.Parties[0].Code
}

// addSalvo adds the rockets of one launcher, which leave a second apart and spread over 600 m.
func (s *airScene) addSalvo(side string, at time.Duration, km float64, rockets int) {
	first := s.shoot(trial.Rockets, side, at, km)
	e := *first
	first.ID += ".0"
	for i := 1; i < rockets; i++ {
		next := e
		next.ID, next.At = fmt.Sprintf("%s.%d", e.ID, i), at+time.Duration(i)*time.Second
		next.ImpactAlongKm = s.onLine(e.ImpactAlongKm + s.between(-0.3, 0.3))
		next.ImpactOffM = e.ImpactOffM + s.between(0, 600)
		s.Events = append(s.Events, next)
	}
}
