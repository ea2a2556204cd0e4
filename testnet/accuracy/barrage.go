package accuracy

import (
	"context"
	"time"

	"truceline/testnet/scenario"
	"truceline/testnet/trial"
)

const barrageGroup = "barrage"

// barrageCase is one kind of sustained fire.
type barrageCase struct {
	name string
	// `scenes` is the number of scenes at the default sample size. A scene has 28 rounds on average.
	scenes               int
	duel, radars, strict bool // `strict` selects an accord that forbids every shot
	// `shared` has two batteries fire at one target. `decoy` adds blank shots of the firing party.
	shared, decoy bool
	// `weapon`, unless nil, replaces the draw of guns or mortars.
	weapon *trial.Weapon
}

var barrageCases = []barrageCase{
	{name: "batteries without weapon radars", scenes: 80},
	{name: "duels without weapon radars", scenes: 48, duel: true},
	{name: "batteries with weapon radars", scenes: 32, radars: true},
	{name: "duels with weapon radars", scenes: 24, duel: true, radars: true},
	{name: "two batteries on one target, without weapon radars", scenes: 24, shared: true},
	{name: "batteries beside a decoy, without weapon radars", scenes: 16, decoy: true},
}

// strictBarrages are played under an accord that forbids every shot, where the sound of one shot can name a party.
var strictBarrages = barrageCase{scenes: 12, strict: true}

// barrage measures sustained fire by two to six guns or mortars, whose impacts are heard.
func barrage(ctx context.Context, r *run) (rows []Row, err error) {
	play := func(i int, c barrageCase) (nightCounts, error) {
		r.progress(i, len(barrageCases)+1)
		return playNights(ctx, r.silent(), r.scaled(c.scenes), func(seed uint64) (*scenario.Scenario, error) {
			return peaceScene(seed+uint64(i)<<20, c.draw)
		})
	}
	var all nightCounts
	for i, c := range barrageCases {
		scenes, err := play(i, c)
		if err != nil {
			return nil, err
		}
		for _, kind := range []int{gunKind, mortarKind} {
			row := scenes.attributed(c.name+": rounds of "+kindNames[kind], kind).reported()
			if kind == gunKind && !c.duel && !c.shared && !c.decoy {
				row = row.atLeast(85)
			}
			if row.N > 0 {
				rows = append(rows, row)
			}
		}
		all = append(all, scenes...)
	}
	strict, err := play(len(barrageCases), strictBarrages)
	if err != nil {
		return nil, err
	}
	wrong, onNothing, dropped := all.errors()
	ifStrict := with(strict.accusations(), "accusations of the victim if every shot is forbidden")
	return append(rows, all.missions().reported(), all.accusations().atMost(0), wrong.reported(), all.misplaced(),
		onNothing.reported(), dropped.reported(), ifStrict.reported()), nil
}

// draw adds the fire of one scene, on the first stretch of the reference layout. The scene has no flights. Classifiers
// err anew for each blast in one scene, and once for each place in the next.
func (c barrageCase) draw(s *airScene) {
	radars, owners := s.onlyMicrophones()
	if c.radars {
		s.Sensors.WeaponRadars, s.Sensors.WeaponRadarOwners = radars, owners
	}
	s.Terms.NoPassage = !c.strict
	b := battery{
		weapon: trial.Guns, side: s.anySide(), at: 10 * time.Second, km: s.between(6, s.km-6),
		weapons: 2 + s.IntN(5), rounds: 4 + s.IntN(7),
	}
	if c.weapon != nil {
		b.weapon = *c.weapon
	} else if s.IntN(3) == 0 {
		b.weapon = trial.Mortars
	}
	switch {
	case c.duel:
		b.weapons = 1 + s.IntN(3)
		s.addDuel(b)
	case c.shared:
		b.weapons = 1 + s.IntN(3)
		s.addTwoBatteries(b)
	case c.decoy:
		b.weapons = 1 + s.IntN(3)
		s.addBattery(b)
		s.addDecoy(b.side, b.km, 1+s.IntN(6))
	default:
		s.addBattery(b)
	}
	s.endAfterEvents()
	if s.Seed%2 == 1 {
		s.mishearByPlace()
	}
}

// onlyMicrophones keeps the first stretch of the reference layout, without radars and cameras. It returns the number of
// weapon radars that each owner had there, and the owners.
func (s *airScene) onlyMicrophones() (weaponRadars int, owners []int) {
	s.firstStretch()
	y := &s.Sensors
	weaponRadars, owners = y.WeaponRadars, y.WeaponRadarOwners
	y.AirRadars, y.DroneReceivers, y.Radars, y.Cameras, y.WeaponRadars, y.WeaponRadarOwners = 0, 0, 0, 0, 0, nil
	return weaponRadars, owners
}

// endAfterEvents ends the scene two minutes after its last shot.
func (s *airScene) endAfterEvents() {
	s.Duration = 0
	for _, e := range s.Events {
		s.Duration = max(s.Duration, e.At+2*time.Minute)
	}
}

// mishearByPlace draws the classifiers' common errors once for each weapon and each party's target, as terrain would
// cause them.
func (s *airScene) mishearByPlace() {
	type place struct {
		side          string
		alongKm, offM float64
	}
	shares := map[place]float64{}
	share := func(p place) float64 {
		if _, drawn := shares[p]; !drawn {
			if shares[p] = 0; s.Float64() < s.Noise.Misheard {
				shares[p] = s.between(0.3, 0.9)
			}
		}
		return shares[p]
	}
	for i := range s.Events {
		e := &s.Events[i]
		e.Misheard, e.ImpactMisheard = share(place{e.Side, e.AlongKm, e.OffM}), share(place{side: e.Side})
	}
	s.Noise.Misheard = 0
}

// accusations returns the row that counts the BREACH verdicts against a party that was only fired at. Its samples are
// the rounds.
func (nights nightCounts) accusations() Row {
	row := Row{What: "accusations of the victim"}
	for i := range nights {
		c := &nights[i]
		row.Value += float64(c.accused)
		row.N += c.kinds[gunKind].All() + c.kinds[mortarKind].All() + c.kinds[rocketKind].All()
	}
	return row
}
