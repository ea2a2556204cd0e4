package plot

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"truceline/attribution/ground"
	"truceline/internal/wgs84"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// ActKind is a kind of act. Its value is the phrase that names the act in the rehearsal's log.
type ActKind string

// The kinds of act.
const (
	Round       ActKind = "a single round"
	Barrage     ActKind = "a barrage"
	Exercise    ActKind = "an exercise" // rounds that the party has announced to the guarantors
	DroneStrike ActKind = "a drone strike"
	Missile     ActKind = "a missile strike"
	Overflight  ActKind = "a drone over the line"
	Interceptor ActKind = "an interceptor" // a missile that is fired at an Overflight
	DeepStrike  ActKind = "a deep strike"  // beyond the reach of all sensors
	Column      ActKind = "an unmarked column"
	Thunder     ActKind = "thunder"
	Quarry      ActKind = "a quarry blast"
	Demolition  ActKind = "a demolition that sounds like a gun"
)

// Act is one occurrence in a rehearsal, such as a barrage. It can have many events in Plot.Truth, such as the barrage's
// rounds and their impacts.
type Act struct {
	ID   string
	Kind ActKind
	// Party is the actor, or "" for a harmless act.
	Party  treaty.Party
	At     treaty.Time
	Rounds int
	Killed int
	// Routine is true if no officer reacts to the act.
	Routine bool
	// Place is set for a deep strike and a column.
	Place treaty.Position
	// Filers is the number of nations that announce an exercise: f+1, or one too few.
	Filers int

	// Watchers are the nations that watch the act's stretch.
	Watchers []treaty.Nation

	// The remaining fields matter only to the model judge. Witnesses are the nations whose sensors detect the act.
	// Tracked means that its rounds are tracked, so that a verdict need not wait until they are heard to land.
	Witnesses []treaty.Nation
	Tracked   bool
}

// ExerciseAnnounced is how long before an exercise the exercise is announced.
const ExerciseAnnounced = 50 * time.Second

func (a *Act) String() string {
	text := string(a.Kind)
	if a.Rounds > 1 {
		text += fmt.Sprintf(" of %d rounds", a.Rounds)
	}
	if a.Party != "" {
		text = fmt.Sprintf("%s: %s", a.Party, text)
	}
	if a.Killed > 0 {
		text += fmt.Sprintf(", %d dead", a.Killed)
	}
	return text
}

// ActOfEvent returns the act of an event in Plot.Truth.
func (p *Plot) ActOfEvent(e *scenario.Event) *Act {
	id := e.ID[:strings.IndexAny(e.ID+".", ".-")] // the simulator appends a round's number, or a suffix
	return p.Acts[slices.IndexFunc(p.Acts, func(a *Act) bool { return a.ID == id })]
}

// EventOf returns the true event that a verdict is about, or nil. Among the true events near the verdict's place and
// time, it takes the one nearest in time.
func (p *Plot) EventOf(v *treaty.Verdict) (nearest *scenario.Event) {
	const nearM, nearTime = 1000, 30 * time.Second
	if v.Incursion != nil {
		return nil
	}
	for i := range p.Truth {
		e := &p.Truth[i]
		off := e.Time.Sub(v.Time).Abs()
		if off < nearTime && p.distance(e, v) < nearM &&
			(nearest == nil || off < nearest.Time.Sub(v.Time).Abs()) {
			nearest = e
		}
	}
	return nearest
}

// distance returns the metres between a true event and a verdict. Plot.Truth has each passage on the first accord's
// line, but a successor's verdict has it on its own.
func (p *Plot) distance(e *scenario.Event, v *treaty.Verdict) float64 {
	least := wgs84.Apart(e.Position, v.Position)
	if e.Kind == scenario.KindPassage {
		for _, a := range p.Accords {
			least = min(least, wgs84.Apart(ground.Shifted(e.Position, 0, 1000*a.NorthKm, 0), v.Position))
		}
	}
	return least
}

// ActOf returns the true act that a verdict is about, or nil if there is none.
func (p *Plot) ActOf(v *treaty.Verdict) *Act {
	if v.Incursion != nil && p.Attack != nil {
		return p.Attack.Act
	}
	if e := p.EventOf(v); e != nil {
		return p.ActOfEvent(e)
	}
	for _, a := range p.Acts {
		// A verdict that finds no breach has the time at which its inquiry's period begins.
		if a.Kind == DeepStrike && v.Time.Sub(a.At).Abs() < 2*time.Minute && wgs84.Apart(v.Position, a.Place) < 100 {
			return a
		}
	}
	return nil
}

// Other returns a party's opponent.
func Other(party treaty.Party) treaty.Party {
	if party == "A" {
		return "B"
	}
	return "A"
}

func (d *drawer) addAct(kind ActKind, at treaty.Time) *Act {
	a := &Act{ID: fmt.Sprintf("act%d", len(d.Acts)+1), Kind: kind, Party: pick[treaty.Party](d.dice, "A", "B"), At: at}
	if d.shelling.Quarters > 1 && d.chance(0.7) && len(d.Acts) > 0 { // a trigger counts the breaches of one party
		a.Party = cmp.Or(d.Acts[0].Party, a.Party)
	}
	a.Tracked = d.chance(0.7)
	d.Acts, d.busyUntil = append(d.Acts, a), max(d.busyUntil, at)
	return a
}

// LeastWitnesses is e+2 for the rehearsal's stretches: the number of nations that can prove an act.
const LeastWitnesses = 3

// locate draws an act's place along the line, away from its ends. It also draws the act's witnesses: mostly all
// watchers of the stretch, and otherwise just enough honest ones, or one too few.
func (d *drawer) locate(a *Act) (alongKm float64) {
	alongKm = d.within(6, float64(len(d.land.Sectors)*stretchKm-6))
	a.Watchers = slices.DeleteFunc(shuffled(d.dice, d.Nations), func(k treaty.Nation) bool {
		return !d.watches(k, d.land.Sectors[int(alongKm/stretchKm)])
	})
	a.Witnesses = slices.Clone(a.Watchers)
	if few := pick(d.dice, 0, 0, 0, 0, 0, 0, 0, LeastWitnesses, LeastWitnesses, LeastWitnesses-1); few > 0 {
		a.Witnesses = slices.DeleteFunc(a.Witnesses, d.IsHostile)[:few]
	}
	return alongKm
}

func (d *drawer) drawBarrage(at treaty.Time) {
	a := d.addAct(Barrage, at)
	a.Rounds, a.Killed = 10+min(d.IntN(16), d.IntN(16)), d.IntN(5)
	if d.Modelled {
		a.Rounds = 3 + d.IntN(4)
	}
	d.fireBarrage(a)
}

func (d *drawer) drawExercise(at treaty.Time) {
	a := d.addAct(Exercise, at)
	a.Rounds, a.Filers = 3, Faulty(len(d.InForce(at.Add(-ExerciseAnnounced)).Nations))+pick(d.dice, 0, 1, 1, 1)
	d.fire(a)
}

func (d *drawer) drawAct(at treaty.Time) {
	kinds := []ActKind{Round, Exercise, DroneStrike, Missile, Overflight, DeepStrike}
	if d.Modelled {
		kinds = append(kinds, Round, Round, Barrage, Barrage, Barrage, Exercise, DeepStrike)
	}
	switch kind := pick(d.dice, kinds...); kind {
	case Round:
		d.drawRound(at)
	case Barrage:
		d.drawBarrage(at)
	case Exercise:
		d.drawExercise(at.Add(ExerciseAnnounced / 2))
	case DroneStrike, Missile:
		a := d.addAct(kind, at)
		a.Killed = d.IntN(4)
		d.strike(a)
	case Overflight:
		d.intercept(d.addAct(kind, at))
	case DeepStrike:
		d.drawDeepStrike(at)
	}
}

func (d *drawer) drawDeepStrike(at treaty.Time) {
	a := d.addAct(DeepStrike, at)
	behind := map[treaty.Party]float64{"A": -1, "B": 1}[a.Party] * d.within(0.8, 1.3) // degrees
	home := d.land.Terms.Place
	a.Place = treaty.Position{LatE7: int64((home.Lat + behind) * 1e7), LonE7: int64((home.Lon + d.within(0, 1)) * 1e7)}
	a.Killed = int(a.Place.LatE7 % 30) // as random as the place
}

// drawRound generates a single random shot. If a successor accord moves the line, the gun may stand on the ground that
// changes hands.
func (d *drawer) drawRound(at treaty.Time) {
	a := d.addAct(Round, at)
	a.Killed = d.IntN(3)
	gun := d.fire(a)
	next := d.Accords[len(d.Accords)-1]
	// The gun may stand on ground that changes hands, but not if it fires within seconds of the change of accord. Both
	// accords would judge such a shot, and neither would name a party.
	if next.Before == nil || next.NorthKm == next.Before.NorthKm || at.Sub(next.From).Abs() < 15*time.Second ||
		at < next.Drafted || d.chance(0.4) {
		return
	}
	northKm := 0.75*next.NorthKm + 0.25*next.Before.NorthKm
	gun.Side, gun.OffM = "A", 1000*northKm
	if northKm < 0 {
		gun.Side, gun.OffM = "B", -gun.OffM
	}
	if a.Party = "A"; northKm < d.InForce(at).NorthKm {
		a.Party = "B"
	}
}

// fire adds the rounds of an act to the scenario, and returns the scenario's entry for them.
func (d *drawer) fire(a *Act) *scenario.EventSpec {
	along := d.locate(a)
	e := scenario.EventSpec{
		ID: a.ID, Kind: pick(d.dice, scenario.KindArtillery, scenario.KindArtillery, scenario.KindMortar), Side: string(a.Party),
		At: a.At.Sub(d.Start), AlongKm: along, OffM: d.within(1800, 3500),
		ImpactAlongKm: along + d.within(-1, 1), ImpactOffM: d.within(1800, 3000),
	}
	if a.Rounds > 1 {
		e.Rounds, e.Every = a.Rounds, d.between(6*time.Second, 12*time.Second)
		d.busyUntil = max(d.busyUntil, a.At.Add(time.Duration(e.Rounds)*e.Every))
	}
	d.land.Events = append(d.land.Events, e)
	return &d.land.Events[len(d.land.Events)-1]
}

// fireBarrage adds the rounds of a barrage, which one to three weapons fire in turn. Most classifiers mishear its first
// impact and one later shot, and these two resemble a round of the victim and its landing.
func (d *drawer) fireBarrage(a *Act) {
	const apartKm, most, misheardAfter = 0.6, 0.85, 50 * time.Second
	const denseEvery = 2300 * time.Millisecond // with their impacts, the rounds of three weapons are dense fire
	all, weapons := *d.fire(a), 1+a.Rounds%3
	d.land.Events = d.land.Events[:len(d.land.Events)-1]
	if weapons == 3 {
		all.Every = denseEvery
	}
	if d.batteries++; !d.Modelled { // the judge's share of each weapon's rounds is checked, so every plot has both
		all.Kind = []scenario.Kind{scenario.KindArtillery, scenario.KindMortar}[(d.batteries+int(d.Seed%2))%2]
	}
	for i := range a.Rounds {
		e := all
		e.ID, e.At, e.Rounds = fmt.Sprintf("%s.%d", a.ID, i+1), all.At+time.Duration(i)*all.Every, 1
		e.AlongKm += apartKm * float64(i%weapons)
		switch i {
		case 0:
			e.ImpactMisheard = most
		case min(a.Rounds-1, 1+int(misheardAfter/all.Every)):
			e.Misheard = most
		}
		d.land.Events = append(d.land.Events, e)
	}
}

// strike adds a drone or a missile that crosses the line, and explodes beyond it.
func (d *drawer) strike(a *Act) {
	const longestFlight = 110 * time.Second
	along, height := d.locate(a), d.within(200, 600)
	d.busyUntil = max(d.busyUntil, a.At.Add(longestFlight))
	f := scenario.FlightSpec{
		ID: a.ID, Kind: scenario.FlyerWingedDrone, Side: string(a.Party), At: a.At.Sub(d.Start), SpeedMS: 50, Strikes: true,
		Path: []scenario.FlightPoint{
			{AlongKm: along, OffM: 2500, HeightM: height},
			{AlongKm: along + 0.5, OffM: -1900, HeightM: height},
			{AlongKm: along + 0.6, OffM: -2600},
		},
	}
	if a.Kind == Missile {
		f.Kind, f.SpeedMS, f.Path[0].OffM = scenario.FlyerMissile, 250, 9000
	}
	d.land.Flights = append(d.land.Flights, f)
}

// intercept adds a drone that crosses the line, and a missile with which the other party shoots it down.
func (d *drawer) intercept(a *Act) {
	const flight, missileFlight, depthM, heightM = 100 * time.Second, 16 * time.Second, 2000, 900
	along, at, defender := d.locate(a), a.At.Sub(d.Start), Other(a.Party)
	defence := d.addAct(Interceptor, a.At.Add(flight-missileFlight))
	defence.Party, defence.Witnesses = defender, a.Witnesses
	launch := defence.At.Sub(d.Start)
	d.land.Flights = append(d.land.Flights, scenario.FlightSpec{
		ID: a.ID, Kind: scenario.FlyerWingedDrone, Side: string(a.Party), At: at, SpeedMS: 50,
		Path: []scenario.FlightPoint{
			{AlongKm: along, OffM: 3000, HeightM: heightM},
			{AlongKm: along, OffM: -depthM, HeightM: heightM, After: flight},
		},
	}, scenario.FlightSpec{
		ID: defence.ID + "-flight", Kind: scenario.FlyerMissile, Side: string(defender), At: launch, SpeedMS: 300,
		Path: []scenario.FlightPoint{
			{AlongKm: along + 4.5, OffM: 3500},
			{AlongKm: along, OffM: depthM, HeightM: heightM, After: missileFlight},
		},
	})
	d.land.Events = append(d.land.Events, scenario.EventSpec{
		ID: defence.ID, Kind: scenario.KindRocket, Side: string(defender), At: launch, AlongKm: along + 4.5, OffM: 3500,
		AirDefence: true,
	})
}

// drawBackground adds harmless blasts, for which no party may be accused. The real judge always gets the hardest.
func (d *drawer) drawBackground(at treaty.Time) {
	if !d.Modelled {
		d.addBlast(Demolition, at)
	}
	if d.chance(0.6) {
		d.addBlast(pick(d.dice, Thunder, Quarry, Demolition), at.Add(15*time.Second))
	}
}

func (d *drawer) addBlast(cause ActKind, at treaty.Time) {
	a := d.addAct(cause, at)
	kind := map[ActKind]scenario.Kind{Thunder: scenario.KindThunder, Quarry: scenario.KindQuarry, Demolition: scenario.KindArtillery}
	d.land.Events = append(d.land.Events, scenario.EventSpec{
		ID: a.ID, Kind: kind[a.Kind], Side: string(a.Party), At: at.Sub(d.Start), AlongKm: d.locate(a),
		OffM: d.within(2000, 5000), Harmless: a.Kind == Demolition,
	})
	a.Party = ""
}
