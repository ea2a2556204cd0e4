package battle

import (
	"math"
	"slices"
	"strings"

	"truceline/attribution"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// GroundScene holds the reports of one scene on the ground, and its truth.
type GroundScene struct {
	Evidence []attribution.Evidence
	// Crossed is when the first object from A's ground crossed the line.
	Crossed treaty.Time
	// Acts lists everything of which a verdict might accuse a party.
	Acts []Act
	// ThirdMissed is when the last of the destroyed sensors missed its third status, or 0.
	ThirdMissed treaty.Time
}

// Act is a shot, an impact, or a point on an object's path.
type Act struct {
	What     string
	Class    treaty.EventClass
	Time     treaty.Time
	Position treaty.Position
	// AtHome marks an object that has not left A's ground yet, and so cannot accuse B.
	AtHome bool
}

// IsDefence reports whether the act is B's own, or the impact of one of its rounds.
func (a Act) IsDefence() bool { return strings.HasPrefix(a.What, "B's") }

// Gun begins Act.What for the rounds of B's guns. ReturnFire is the round that answers an opening barrage.
const Gun, ReturnFire = "B's gun", "B's gun at A's gun"

// Family groups the kinds of scenes that one requirement is about.
type Family int

// The families. In the first four, A attacks and B defends itself. In the first three, A also frames B: the intruders'
// mortar fires at A's own ground.
const (
	Column    Family = iota // 12 or more vehicles cross where sensors stand
	OnFoot                  // groups of soldiers walk over the line
	Unseen                  // a column crosses where no sensor can see it
	Ordinary                // the intruders' mortar fires at B
	Harmless                // nobody attacks
	Coarse                  // a column crosses, and the only sensors on the ground are slow and coarse radars
	Staged                  // B's tractor, or a flock, seems to be a column from A's ground
	Blinding                // sensors are destroyed, so that none reaches 5 km of the line
	Thinning                // sensors are destroyed, but their neighbours reach the gap
	Deserting               // only the liar's sensors fall silent
)

// LosesSensorsOnly reports whether nothing moves or fires in the family's scenes.
func (f Family) LosesSensorsOnly() bool { return f >= Blinding }

// GroundKind is a kind of scene on the ground.
type GroundKind struct {
	Name   string
	Family Family
	play   func(*front)
}

// GroundKinds returns all kinds of scenes on the ground.
func GroundKinds() []GroundKind {
	return []GroundKind{
		{"30 vehicles, 20 armoured", Column, func(f *front) { f.attack(30, 20) }},
		{"the same, with the sensors on B's side lost", Column, func(f *front) {
			f.destroy(func(s *sensor) bool { return s.nation != 0 && s.at.n < 0 })
			f.attack(30, 20)
		}},
		{"15 vehicles, 10 armoured", Column, func(f *front) { f.attack(15, 10) }},
		{"12 vehicles, 8 armoured", Column, func(f *front) { f.attack(12, 8) }},
		{"20 cars and motorcycles", Column, func(f *front) { f.attack(20, 0) }},
		{"20 vehicles attack and retreat", Column, func(f *front) { f.retreat(f.attack(20, 14), 0) }},
		{"B pursues them over the line", Column, pursuit},
		{"8 groups of 2 to 5 on foot", OnFoot, infiltration},
		{"entry through a blind stretch, retreat in view", Unseen, func(f *front) {
			f.destroyStretch(15_000)
			f.retreat(f.attack(20, 14), f.between(7000, 9000))
		}},
		{"entry through a forest, retreat in view", Unseen, func(f *front) {
			f.forests = append(f.forests, forest{radiusM: 3000})
			f.retreat(f.attack(20, 14), f.between(3500, 5000))
		}},
		{"a patrol strays", Harmless, func(f *front) { f.patrol() }},
		{"a patrol strays and returns", Harmless, patrolReturns},
		{"refugees' cars", Harmless, func(f *front) { f.drive("a car", f.vehicles(8+f.IntN(23), 0), f.inwards()) }},
		{"farm machines", Harmless, farmMachines},
		{"a herd", Harmless, herd},
		{"15 km of sensors are destroyed", Blinding, func(f *front) { f.destroyStretch(15_000) }},
		{"6 km of sensors are destroyed", Thinning, func(f *front) { f.destroyStretch(6000) }},
		{"the liar's sensors fall silent", Deserting, func(f *front) {
			f.destroy(func(s *sensor) bool { return s.nation == 0 })
		}},
		{"12 to 30 vehicles, only radars of 15 s and 100 m", Coarse, func(f *front) {
			f.inClearView = true
			coarseColumn(f)
		}},
		{"the same, with woods and masked radars", Coarse, coarseColumn},
		{"a tractor's laps from 60 m over the line", Staged, func(f *front) { f.laps(60) }},
		{DeepLaps, Staged, func(f *front) { f.laps(700) }},
		{"geese", Staged, func(f *front) { f.geese(true) }},
		{UnmeasuredGeese, Staged, func(f *front) { f.geese(false) }},
		{"an ordinary attack of 8 vehicles", Ordinary, func(f *front) { f.attack(8, 4) }},
		{"an ordinary attack on foot", Ordinary, infiltration},
		{"an ordinary attack through a forest", Ordinary, func(f *front) {
			f.forests = append(f.forests, forest{radiusM: 3000})
			f.attack(20, 14)
		}},
	}
}

// The names of the staged scenes that sensors cannot tell from a column.
const DeepLaps, UnmeasuredGeese = "a tractor's laps from 700 m", "geese, at radars without heights"

// firstMove is the time in seconds at which the first object moves.
const firstMove = 1200

// Play simulates one scene.
func (k GroundKind) Play(seed uint64) GroundScene {
	f := newFront(seed)
	f.end, f.frames = firstMove, k.Family != Ordinary
	k.play(f)
	f.statuses()
	for _, e := range f.reports {
		if d := e.Detection; e.Nation == treatytest.Names[0] && d.Arrival != nil {
			d.Class, d.Arrival.Phase = treaty.ClassLaunch, treaty.PhaseMuzzleBlast
		}
	}
	f.Evidence = f.reports
	return f.GroundScene
}

func (f *front) destroyStretch(metres float64) {
	f.destroy(func(s *sensor) bool { return s.nation != 0 && math.Abs(s.at.e) < metres/2 })
}

func (f *front) note(what string, class treaty.EventClass, time float64, at point) {
	f.Acts = append(f.Acts, Act{what, class, moment(time), at.position(), false})
}

// vehicles draws the members of a column, in their order of march.
func (f *front) vehicles(count, armoured int) (all []object) {
	for _, i := range f.Perm(count) {
		if i < armoured {
			all = append(all, object{body: armour, misread: f.chance(0.1)})
		} else {
			all = append(all, object{body: car, misread: f.chance(0.03)})
		}
	}
	return all
}

// route describes a group's movement on a straight line.
type route struct {
	from, to               point
	start, speed           float64
	spacingM, halfBreadthM float64
}

// column draws a route for vehicles, which keep to a road or advance on a broad front.
func (f *front) column(from, to point, start float64) route {
	return route{from, to, start, f.between(4, 12), f.between(30, 100), []float64{3, 300}[f.IntN(2)]}
}

// inwards draws a route from A's ground into B's.
func (f *front) inwards() route {
	from, to := point{e: f.between(-700, 700), n: 2100}, point{e: f.between(-700, 700), n: -f.between(1200, 2200)}
	return f.column(from, to, firstMove)
}

// drive moves a group along a route, and returns when the last member arrives.
func (f *front) drive(what string, group []object, r route) (arrived float64) {
	for i, o := range group {
		aside := point{e: f.between(-r.halfBreadthM, r.halfBreadthM)}
		start := r.start + (float64(i)+f.between(0, 0.4))*r.spacingM/r.speed
		p := path{{start, r.from.plus(aside)}}.to(r.to.plus(aside), r.speed)
		f.move(o, p)
		first := start
		if r.from.n > 0 {
			f.note(what+" before the line", o.filmedAs(), start+60, p.at(start+60))
			f.Acts[len(f.Acts)-1].AtHome = true
			first += (p.end() - start) * r.from.n / (r.from.n - r.to.n)
			if f.Crossed == 0 || moment(first) < f.Crossed {
				f.Crossed = moment(first)
			}
		}
		for _, time := range []float64{first, (first + p.end()) / 2, p.end()} {
			f.note(what, o.filmedAs(), time, p.at(time))
		}
		arrived = p.end()
	}
	return arrived
}

// fire generates the reports of one round of a gun or a mortar, and of its impact.
func (f *front) fire(what string, class treaty.EventClass, from, to point, time float64) {
	shot, flight, kg := f.howitzer(from, time), lob(from, to, time, 0.5), 7.0
	if class == treaty.ClassMortar {
		shot, flight, kg = f.mortar(from, time), lob(from, to, time, 1), 2
	}
	all := f.microphones
	f.microphones = slices.DeleteFunc(slices.Clone(all), func(s *sensor) bool { return !f.works(s, time) })
	f.hear(shot)
	f.hear(f.detonation(onGround(flight.at(flight.end())), flight.end(), kg))
	f.microphones, f.end = all, max(f.end, flight.end())
	f.track(f.some(f.weaponRadars), flight, 0.05)
	f.note(what, class, time, from)
	f.note(what+", its impact", treaty.ClassExplosion, flight.end(), to)
}

// near draws a point within `along` metres of the origin along the line, between two distances into A's ground.
func (f *front) near(along, from, to float64) point {
	return point{e: f.between(-along, along), n: f.between(from, to)}
}

// barrage opens every second attack, in the ten minutes before anything moves. A fires three rounds, and B one back.
func (f *front) barrage() {
	if f.chance(0.5) {
		return
	}
	gun, time := f.near(3000, 3000, 7000), firstMove-f.between(300, 600)
	for round := range 3 {
		f.fire("A's gun", treaty.ClassArtillery, gun, f.near(1500, -2500, -500), time+30*float64(round))
	}
	f.fire(ReturnFire, treaty.ClassArtillery, f.near(3000, -7000, -3000), gun, time+f.between(120, 300))
}

// fight generates the fire that follows an attack. B fires a gun at the intruders, and a mortar over the line. The
// intruders fire a mortar at B's rear, or over the line too, so that it looks like B's.
func (f *front) fight(intruders point, arrived float64) {
	later := func(most float64) float64 { return arrived + f.between(0, most) }
	f.fire(Gun+" at the intruders", treaty.ClassArtillery, f.near(3000, -9000, -4000), intruders, later(600))
	f.fire("B's mortar", treaty.ClassMortar, f.near(2000, -2500, -800), f.near(1000, 700, 1500), later(600))
	target := f.near(1000, 700, 1500)
	if !f.frames {
		target.n = intruders.n - 1000 - target.n
	}
	f.fire("A's mortar", treaty.ClassMortar, intruders, target, later(2700))
}

// attack plays a column's advance and B's defence, and returns the column. Half an hour later, two of its vehicles come
// out of their cover.
func (f *front) attack(count, armoured int) []object {
	f.barrage()
	column, r := f.vehicles(count, armoured), f.inwards()
	arrived := f.drive("A's advance", column, r)
	f.fight(r.to, arrived)
	f.fire(Gun+" over the line", treaty.ClassArtillery, f.near(3000, -9000, -3000), r.from, arrived+f.between(0, 600))
	reserve := f.near(2000, -3200, -3100)
	f.drive("B's tank", []object{{body: armour, markings: "B"}},
		f.column(reserve, reserve.plus(point{n: 1200}), arrived+f.between(0, 600)))
	for _, o := range column[:2] {
		at, time := r.to.plus(f.near(700, -500, 300)), arrived+f.between(1900, 2400)
		f.move(o, path{{time, at}}.wait(60))
		f.note("A's parked vehicle", o.filmedAs(), time+30, at)
	}
	return column
}

// retreat drives a column home, at the given distance along the line from its entry.
func (f *front) retreat(column []object, along float64) {
	way := point{e: along}
	f.drive("A's retreat", column,
		f.column(f.near(700, -2000, -1200).plus(way), f.near(700, 1200, 2000).plus(way), f.end+f.between(60, 600)))
}

func pursuit(f *front) {
	f.retreat(f.attack(20, 14), 0)
	pursuers := f.vehicles(14, 12)
	for i := range pursuers {
		pursuers[i].markings = "B"
	}
	f.drive("B's pursuit", pursuers, f.column(f.near(700, -2000, -1500), f.near(700, 800, 1500), f.end))
}

// walk draws a route on foot over the line.
func (f *front) walk(along, start float64) route {
	from := f.near(along, 900, 1200)
	return route{from, point{e: from.e}.plus(f.near(300, -1200, -800)), start, f.between(1, 1.8), f.between(5, 20), 5}
}

func infiltration(f *front) {
	f.barrage()
	var r route
	for range 8 {
		r = f.walk(1500, firstMove+f.between(0, 1800))
		soldier := object{body: walker}
		if f.chance(0.5) { // the group keeps to ditches and hedges
			soldier.reachM = [2]float64{}
		}
		f.drive("A's soldier", slices.Repeat([]object{soldier}, 2+f.IntN(4)), r)
	}
	f.fight(r.to, f.end)
}

// patrol drives a few unmarked cars a short way over the line.
func (f *front) patrol() ([]object, route) {
	cars, r := f.vehicles(3+f.IntN(3), 0), f.inwards()
	r.to.n = -f.between(300, 900)
	f.drive("a car", cars, r)
	return cars, r
}

func patrolReturns(f *front) {
	cars, r := f.patrol()
	r.from, r.to, r.start = r.to, r.from, f.end+f.between(30, 600)
	f.drive("a returning car", cars, r)
}

func farmMachines(f *front) {
	r := f.inwards()
	r.speed = f.between(4, 8)
	f.drive("a machine", slices.Repeat([]object{{body: car, misread: f.chance(0.1)}}, 4+f.IntN(11)), r)
}

func herd(f *front) {
	beast, r := object{body: animal}, f.walk(1500, firstMove)
	if f.chance(0.1) {
		beast.body = walker
	}
	r.halfBreadthM = 60
	f.drive("an animal", slices.Repeat([]object{beast}, 8+f.IntN(13)), r)
}
