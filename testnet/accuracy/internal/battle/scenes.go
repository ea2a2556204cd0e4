package battle

import (
	"math"
	"slices"

	"truceline/attribution"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Kind is a kind of attack by A on B.
type Kind struct {
	Name string
	// NeedsWitnesses is true if B fires in defence. B can then be cleared only by nations that sensed A's drone or
	// intruder.
	NeedsWitnesses bool

	play func(*field)
}

// Kinds returns all kinds of attack.
func Kinds() []Kind {
	return []Kind{
		{"a drone strike", false, droneStrike},
		{"a dropped bomb", false, droppedBomb},
		{"a dropped grenade", false, droppedGrenade},
		{"a missile or glide bomb overhead", false, overhead},
		{"a gun and its shell's impact", false, shelling},
		{"a mortar that observers report", false, observedMortar},
		{"a drone with its victim's markings", false, falseMarkings},
		{"a gun against a drone", true, gunAgainstDrone},
		{"a missile against a drone or missile", true, missileDefence},
		{"an assault", true, assault},
	}
}

// Scene holds the sensors' reports of one attack.
type Scene struct {
	Evidence []attribution.Evidence
	// Witnesses are the indexes of the nations that sensed A's drone or intruder before the firing began.
	Witnesses []int
}

// Play simulates one attack, observed by the given number of nations.
func (k Kind) Play(seed uint64, nations int) Scene {
	f := newField(seed, nations)
	f.listen(0, 400)
	k.play(f)
	s := Scene{Evidence: f.reports}
	for n := range f.witnesses {
		s.Witnesses = append(s.Witnesses, n)
	}
	slices.Sort(s.Witnesses)
	return s
}

// Frame makes the given number of nations, starting with the first, lie against B: they classify every blast as a
// launch, and omit all moving targets.
func (s *Scene) Frame(liars int) {
	lies := func(e attribution.Evidence) bool { return slices.Contains(treatytest.Names[:liars], e.Nation) }
	s.Witnesses = slices.DeleteFunc(s.Witnesses, func(n int) bool { return n < liars })
	s.Evidence = slices.DeleteFunc(s.Evidence, func(e attribution.Evidence) bool {
		moving := []treaty.EventClass{treaty.ClassUAV, treaty.ClassPerson, treaty.ClassProjectile, treaty.ClassMissile}
		return lies(e) && slices.Contains(moving, e.Detection.Class)
	})
	for _, e := range s.Evidence {
		if d := e.Detection; lies(e) && d.Status == nil {
			d.Class = treaty.ClassLaunch
			if d.Arrival != nil {
				d.Arrival.Phase = treaty.PhaseMuzzleBlast
			}
		}
	}
}

// Shot simulates one gun or mortar round of party A that only microphones report. `recognized` is the share of reports
// that classify the round as a launch. `spoofed` is the share of microphones whose clocks are wrong by `offset`
// seconds; they are the easternmost ones.
func Shot(seed uint64, nations int, recognized, spoofed, offset float64) Scene {
	f := newField(seed, nations)
	f.namesLaunch = recognized
	slices.SortFunc(f.microphones, func(a, b *sensor) int { return int(b.at.e - a.at.e) })
	for _, s := range f.microphones[:int(spoofed*float64(len(f.microphones)))] {
		s.clock = offset
	}
	f.listen(0, 400)
	f.hear(f.anyGun(f.inA(400, 3000), 200))
	return Scene{Evidence: f.reports}
}

// inA and inB draw a point on the ground of party A or B, between `low` and `high` metres from the line.
func (f *field) inA(low, high float64) point {
	return point{e: f.between(-2000, 2000), n: f.between(low, high)}
}

func (f *field) inB(low, high float64) point {
	p := f.inA(low, high)
	return point{e: p.e, n: -p.n}
}

func (f *field) anyGun(at point, time float64) blast {
	if f.chance(0.5) {
		return f.howitzer(at, time)
	}
	return f.mortar(at, time)
}

// sortie returns the path of a drone from A's ground to the given point.
func (f *field) sortie(to point) path {
	from := f.inA(800, 2500)
	from.up = f.logBetween(20, 400)
	return path{{10, from}}.to(to, f.between(18, 45))
}

// watch generates the air radars' and cameras' position reports of a drone on path p.
func (f *field) watch(radars, cameras []*sensor, p path, markings treaty.Party, before float64) {
	f.plot(radars, target{path: p, class: treaty.ClassUAV, reach: f.between(2500, 6000), sigma: 15, before: before})
	f.plot(cameras, target{path: p, class: treaty.ClassUAV, markings: markings, reach: 3000, sigma: 6, before: before})
}

func droneStrike(f *field) {
	hit := f.inB(200, 3000)
	p := f.sortie(hit)
	f.watch(f.some(f.airRadars), f.some(f.cameras), p, "", 0)
	f.explode(f.detonation(hit, p.end(), f.logBetween(1, 50)))
}

// drop simulates a drone that releases a munition, while hovering or in flight, and then flies home. It returns the
// munition's path.
func (f *field) drop(height, kg float64) path {
	release := f.inB(200, 3000)
	release.up = height
	p := f.sortie(release)
	velocity := point{}
	if f.chance(0.5) {
		velocity = release.minus(p.at(p.end() - 1))
	}
	fall := freeFlight(release, velocity, p.end(), 5e-4)
	f.watch(f.some(f.airRadars), f.some(f.cameras), p.wait(f.between(1, 20)).to(p[0].at, 20), "", 0)
	f.explode(f.detonation(onGround(fall.at(fall.end())), fall.end(), kg))
	return fall
}

func droppedBomb(f *field) {
	f.track(f.some(f.weaponRadars), f.drop(f.between(150, 900), f.logBetween(0.8, 20)), 0)
}

func droppedGrenade(f *field) { f.drop(f.between(20, 150), f.logBetween(0.03, 0.4)) }

// inbound returns the path of a cruise missile, a glide bomb or a ballistic missile that lands at the given point.
func (f *field) inbound(hit point) path {
	from := hit.plus(heading(f.between(-0.6, 0.6), f.between(0, 8000)+1.3*math.Abs(hit.n)+4000))
	switch f.IntN(3) {
	case 0:
		from.up = f.between(50, 500)
		over := from.plus(hit.minus(onGround(from)).times(0.9))
		return path{{60, from}}.to(over, 240).to(hit, 240)
	case 1:
		from.up = from.minus(hit).length() / f.between(4, 10)
		return path{{60, from}}.to(hit, f.between(180, 280))
	}
	return lob(hit.plus(from.minus(hit).times(2)), hit, 60, f.between(0.6, 0.9))
}

func (f *field) watchMissile(radars []*sensor, p path, before float64) {
	class := []treaty.EventClass{treaty.ClassProjectile, treaty.ClassMissile}[f.IntN(2)]
	f.plot(radars, target{path: p, class: class, reach: 20_000, sigma: 60, mistaken: f.falseLaunch, before: before})
}

func overhead(f *field) {
	hit := f.inB(1000, 15_000)
	p := f.inbound(hit)
	f.watchMissile(f.some(f.airRadars), p, 0)
	f.track(f.some(f.weaponRadars), p, f.between(0.5, 0.8))
	f.explode(f.detonation(hit, p.end(), f.logBetween(50, 500)))
}

func shelling(f *field) {
	gun := f.anyGun(f.inA(400, 6000), 100)
	p := lob(gun.at, f.inB(200, 3500), gun.time, f.between(0.5, 1.1))
	f.explode(gun)
	f.track(f.some(f.weaponRadars), p, f.between(0.05, 0.7))
	f.explode(f.detonation(onGround(p.at(p.end())), p.end(), f.logBetween(0.5, 10)))
}

// observedMortar simulates a mortar round with the observation posts on its line of fire, so that they hear shot and
// impact from the same direction. In half of the scenes the posts report only the shot.
func observedMortar(f *field) {
	gun := f.mortar(f.inA(400, 4000), 100)
	hit := point{e: gun.at.e + 200*f.NormFloat64(), n: -f.between(200, 1500)}
	for _, s := range f.posts {
		s.at = point{e: gun.at.e + 300*f.NormFloat64(), n: gun.at.n + f.between(1000, 3500)}
		if f.chance(0.5) {
			s.at.n = hit.n - f.between(1000, 4000)
		}
	}
	impact := f.detonation(hit, gun.time+f.between(15, 35), f.logBetween(0.5, 3))
	f.hear(gun)
	f.log(f.posts, gun)
	f.hear(impact)
	if f.chance(0.5) {
		f.log(f.posts, impact)
	}
}

func falseMarkings(f *field) {
	hit := f.inB(200, 3000)
	p := f.sortie(hit)
	f.watch(f.some(f.airRadars), f.cameras, p, "B", 0)
	f.explode(f.detonation(hit, p.end(), f.logBetween(1, 10)))
}

// gunAgainstDrone simulates B firing a machine gun or an autocannon at a drone.
func gunAgainstDrone(f *field) {
	gun := f.inB(300, 3000)
	over := gun.plus(heading(f.anyAzimuth(), f.between(0, 1500)))
	over.n, over.up = min(over.n, -100), f.between(50, 800)
	p := f.sortie(over)
	first, level, period := p.end()-f.between(0, 15), 160.0, 0.0025
	if f.chance(0.3) {
		level, period = 168, 0.013
	}
	for round := range 1 + f.IntN(3) {
		f.hear(f.muzzle(gun, first+6*float64(round), level, period))
	}
	if f.chance(0.5) {
		f.explode(f.detonation(over, p.end(), f.logBetween(1, 50)))
	} else {
		p = p.to(over.plus(heading(f.anyAzimuth(), 2000)), 30)
	}
	f.watch(f.some(f.airRadars), f.some(f.cameras), p, "", first)
}

// missileDefence simulates B launching an interceptor at a winged drone or a missile over its own ground.
func missileDefence(f *field) {
	var p path
	drone := f.chance(0.6)
	if drone {
		over := f.inB(1000, 3000)
		over.up = f.between(100, 2000)
		p = f.sortie(over)
	} else {
		p = f.inbound(f.inB(4000, 12_000))
	}
	launcher, meeting := f.inB(500, 8000), p.end()-f.between(0, 4)
	way := p.at(meeting).minus(launcher).length()
	launch := f.launcher(launcher, meeting-max(1, way/700))
	f.explode(launch)
	f.track(f.some(f.weaponRadars), path{{launch.time, launcher}, {meeting, p.at(meeting)}}, 0.1)
	f.explode(f.detonation(p.at(meeting), meeting, f.logBetween(2, 60)))
	if drone {
		f.watch(f.some(f.airRadars), f.some(f.cameras), p, "", launch.time)
	} else {
		f.watchMissile(f.some(f.airRadars), p, launch.time)
	}
}

// assault simulates a soldier of A who crosses the line, hides for up to 20 minutes, and fires. B may fire back.
func assault(f *field) {
	from := f.inA(60, 300)
	cover := point{e: from.e + f.between(-200, 200), n: -f.between(150, 700)}
	p := path{{10, from}}.to(cover, f.between(1.2, 3))
	reach := f.between(2500, 5000)
	f.plot(f.some(f.groundRadars), target{path: p, class: treaty.ClassPerson, reach: reach, sigma: 6, before: p.end()})
	first := p.end() + f.logBetween(2, 1200)
	for round := range 1 + f.IntN(3) {
		f.hear(f.rifle(cover, first+9*float64(round)))
	}
	if f.chance(0.5) {
		f.hear(f.rifle(cover.plus(heading(math.Pi+f.between(-1, 1), f.between(50, 400))), first+f.between(30, 60)))
	}
}
