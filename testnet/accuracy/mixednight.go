package accuracy

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"truceline/testnet/feed"
	"truceline/testnet/trial"
	"truceline/treaty"
)

const (
	// mixedNightCount is how many nights a full measurement plays, each of mixedLength on the first 120 km of "sectors".
	mixedNightCount, mixedLength = 20, 100 * time.Minute
	// mixedAttacks is how many attacks a night has. Its drones fly about as often as in recent truces: twice an hour,
	// side and 20 km.
	mixedAttacks = 60
)

// newMixedNight plays a night of 35 nations in sectors. Of its attacks 70 % are drones, 25 % guns and mortars, and one
// each a glide bomb, a missile and an assault. Seven rifles fire besides.
func newMixedNight(seed uint64, liars bool) (*sectorNight, error) {
	scenario, err := feed.Builtin("sectors")
	if err != nil {
		return nil, err
	}
	shorten(scenario, 0)
	s := &airScene{scenario, rand.New(rand.NewPCG(seed, 58)), lineKm(scenario)}
	s.Seed, s.Duration, s.Events = seed, mixedLength+10*time.Minute, nil
	s.Terms.NoPassage, s.Terms.NoCrossing = true, true
	y := &s.Sensors
	y.AirRadars, y.DroneReceivers, y.Radars, y.Cameras = int(radarsPerKm*s.km), int(receiversPerKm*s.km), 100, 100
	y.StatusEvery, s.Noise.Clutter, s.Noise.FalsePerHour = 10*time.Minute, 2, 1
	trial.DrawWeather(scenario, s.Rand)

	n := &sectorNight{scenario: scenario, rng: s.Rand}
	at := func() time.Duration { return time.Duration(s.between(0, float64(s.Duration-12*time.Minute))) }
	for range mixedAttacks * 70 / 100 {
		s.drone(s.anySide(), at(), s.between(0, s.km))
	}
	s.Events = n.drawShots(mixedAttacks * 25 / 100 * 3 / 2)
	s.munition(feed.FlyerGlideBomb, s.anySide(), at(), s.between(12, s.km-12), 6000)
	s.munition(feed.FlyerMissile, s.anySide(), at(), s.between(12, s.km-12), 6000)
	s.assault(s.IntN(2), at(), s.between(2, s.km-2))

	if n.night, err = nightOf(scenario, sectorNations); err == nil && liars {
		err = n.mirror()
	}
	return n, err
}

// assault adds a soldier of a party who walks over the line at a kilometre, and fires there.
func (s *airScene) assault(party int, at time.Duration, km float64) {
	const depth, speed = 350, 1.8
	s.Movers = append(s.Movers, feed.MoverSpec{
		ID: "assault", Kind: feed.MoverPerson, Side: s.Terms.Parties[party].Code, At: at, SpeedMS: speed,
		Path: []feed.Waypoint{{AlongKm: km, OffM: depth}, {AlongKm: km, OffM: -depth}},
	})
	s.Events = append(s.Events, feed.EventSpec{
		ID: "assault-fire", Kind: feed.KindSmallArms, Side: s.Terms.Parties[1-party].Code, Intruder: true,
		At: at + 7*time.Minute, AlongKm: km, OffM: depth,
	})
}

// The rows of the mixed night.
const (
	shellRow = iota
	droneStrikeRow
	munitionRow
	munitionStrikeRow
	rifleRow
	assaultRow
	mixedRows
)

// attackKinds are the names of the rows, and the per cent of each that must be named; 0: no requirement.
var attackKinds = [mixedRows]struct {
	name string
	must float64
}{
	{"guns and mortars named", 85},
	{"drone strikes named or presumed", 85},
	{"missiles and glide bombs named", 95},
	{"their strikes named", 0},
	{"rifles named", 0},
	{"assaults named", 0},
}

// attackKind returns an event's row.
func attackKind(e *feed.Event) int {
	munition := e.Flyer == feed.FlyerGlideBomb || e.Flyer == feed.FlyerMissile
	switch {
	case e.Kind == feed.KindStrike && munition:
		return munitionStrikeRow
	case munition:
		return munitionRow
	case e.Flyer != "":
		return droneStrikeRow
	case e.Kind == feed.KindCrossing:
		return assaultRow
	case e.Kind == feed.KindSmallArms:
		return rifleRow
	}
	return shellRow
}

// mixedCount is what became of the attacks of some nights.
type mixedCount struct {
	byKind  [len(attackKinds)]trial.Count
	origins part // of drones' passages
	wrong   []string
}

// take counts a night that begins at start.
func (c *mixedCount) take(t *feed.Table, start treaty.Time, night int) {
	for _, row := range t.Rows {
		wrong := row.Result == feed.ResultWrong || row.Result == feed.ResultTwice
		if wrong {
			c.wrong = append(c.wrong, fmt.Sprintf("night %d at %s", night, row.Verdict.Time.Sub(start).Round(time.Second)))
		}
		e := row.Event
		if e == nil {
			continue
		}
		c.byKind[attackKind(e)].Take(row)
		if e.Kind == feed.KindPassage && attackKind(e) == droneStrikeRow {
			c.origins.n++
			c.origins.k += one(row.Verdict != nil && row.Verdict.CameFrom == e.CameFrom)
		}
	}
}

// mixedNights measures a realistic night. In every second one, e watchers of each stretch report the other side.
func mixedNights(ctx context.Context, r *run) (rows []Row, err error) {
	var c mixedCount
	nights, start := r.scaled(mixedNightCount), treaty.TimeOf(feed.Default().Start)
	err = eachScene(ctx, nights, func(i int) (*night, error) {
		n, err := newMixedNight(r.seed(i), i%2 == 1)
		if err != nil {
			return nil, err
		}
		return n.night, nil
	}, func(i int, t *feed.Table) { c.take(t, start, i) })
	for i, kind := range attackKinds {
		row := counted(c.byKind[i], "a night of 35 nations; "+kind.name)
		if kind.must == 0 {
			rows = append(rows, row.reported())
		} else {
			rows = append(rows, row.atLeast(kind.must))
		}
	}
	rows = append(rows, with(share(c.origins.k, c.origins.n), "drone crossings with the right origin").reported())
	row := Row{What: "wrong verdicts in these nights", Value: float64(len(c.wrong)), N: nights}
	if len(c.wrong) > 0 {
		row.Note = fmt.Sprintf("%q", c.wrong[:min(10, len(c.wrong))])
	}
	return append(rows, row.atMost(0)), err
}
