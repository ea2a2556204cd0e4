package plot

import (
	"slices"
	"time"

	"truceline/testnet/scenario"
	"truceline/treaty"
)

// Attack is an attack on the ground. A column of unmarked tanks crosses the line, the sensors around it are destroyed,
// and both parties fire. In both tiers simulated radars see the column, and the nodes count it with their real code.
type Attack struct {
	// Act holds the attacker, and the time and place at which the first tank crosses. Its witnesses are the nations
	// with a radar that follows the whole column. Plot.Stage sets the place and the witnesses.
	*Act
	Vehicles int
	// From and Until bound the column's movement.
	From, Until treaty.Time
	// Blinded is when the sensors are destroyed.
	Blinded treaty.Time
}

const (
	// GroundRules are the first rules that know incursions.
	GroundRules = 5
	// IncursionClause is the packs' clause against incursions.
	IncursionClause treaty.ClauseID = "G1"
	// UrgentHearing is the hearing of the inquiry into a major incursion.
	UrgentHearing = 30 * time.Second

	// Each tank drives from startM before the line to endM beyond it. It crosses after crossesAfter, and stops after
	// driveFor. The count's inner gates begin 500 m before the line.
	startM, endM           = 1134, 630
	crossesAfter, driveFor = 63 * time.Second, 98 * time.Second
)

// Major reports whether the column is large enough to open an inquiry.
func (a *Attack) Major() bool { return a.Vehicles >= 12 }

// attacks reports whether the plot has an attack. The period of 7 meets every theme and every course in time.
func (d *drawer) attacks() bool {
	return (d.Seed%7 == 3 || d.Seed%7 == 5) && slices.Max(d.opts.Rules) >= GroundRules
}

// equipForAttack adds ground radars, and makes the sensors report so often that their loss is noticed within the plot.
func (d *drawer) equipForAttack() {
	d.land.Sensors.Radars, d.land.Sensors.StatusEvery = len(d.land.Sectors)*stretchKm, 55*time.Second
	if d.Modelled {
		d.land.Sensors.StatusEvery = 38 * time.Second
	}
}

// drawAttack draws a column that sets off at the given time, unless this part of the plot has no attack.
func (d *drawer) drawAttack(from treaty.Time) {
	const every, blindKm = 2 * time.Second, 11
	if !d.attackNow {
		return
	}
	a := &Attack{Act: d.addAct(Column, from.Add(crossesAfter)), Vehicles: pick(d.dice, 6, 18, 18, 18), From: from}
	a.Until = from.Add(driveFor + time.Duration(a.Vehicles)*every)
	d.Attack, a.Blinded = a, a.Until
	along, defender := d.locate(a.Act), Other(a.Party)
	d.land.Movers = []scenario.MoverSpec{{
		ID: a.ID, Kind: scenario.MoverTank, Side: string(a.Party), Unmarked: true, Count: a.Vehicles, Every: every,
		At: from.Sub(d.Start), SpeedMS: (startM + endM) / driveFor.Seconds(),
		Path: []scenario.Waypoint{
			{AlongKm: along, OffM: startM, SpreadM: 1200}, {AlongKm: along, OffM: -endM, SpreadM: 1200},
		},
	}}
	band := [2]float64{max(0, along-blindKm), min(along+blindKm, float64(len(d.land.Sectors)*stretchKm))}
	d.land.Destroyed = []scenario.Destruction{
		{At: a.Blinded.Sub(d.Start), AlongKm: band, Kinds: []treaty.Modality{treaty.ModalityRadar}},
		{At: a.Blinded.Sub(d.Start), AlongKm: band, Side: string(defender)},
	}
	// The defender's first round may be judged before the column is counted. The attacker's round remains a breach.
	d.fireAtColumn(defender, from.Add(d.between(0, 10*time.Second)))
	d.fireAtColumn(a.Party, a.At)
	d.fireAtColumn(defender, a.Until.Add(-d.between(15*time.Second, 20*time.Second)))
	d.busyUntil = max(d.busyUntil, a.Blinded)
}

// fireAtColumn adds a round of a gun that stands near the crossing.
func (d *drawer) fireAtColumn(party treaty.Party, at treaty.Time) {
	a := d.addAct(Round, at)
	a.Party = party
	gun := d.fire(a)
	gun.AlongKm = d.land.Movers[0].Path[0].AlongKm
	gun.ImpactAlongKm, a.Watchers, a.Witnesses = gun.AlongKm+1.5, d.Attack.Watchers, d.Attack.Watchers
}

// BlindWithin returns the time within which a node must notice lost sensors: three missed statuses in whole minutes,
// the minute of the last status, and the wait for the evidence to be complete.
func (p *Plot) BlindWithin() time.Duration {
	return (3 * p.land.Sensors.StatusEvery).Round(time.Minute) + 150*time.Second +
		time.Duration(len(p.Hostile))*HostileDelay
}

func isMovement(e scenario.Event) bool { return e.Kind == scenario.KindMovement }

// IsSighting reports whether a detection is a radar's report of a vehicle.
func IsSighting(d *treaty.Detection) bool {
	return d.RangeBearing != nil && (d.Class == treaty.ClassTank || d.Class == treaty.ClassVehicle)
}

// stageAttack sets the attack's place and witnesses. It removes the single tanks from the truth, since one verdict
// stands for them all.
func (p *Plot) stageAttack() {
	a := p.Attack
	a.Witnesses = slices.DeleteFunc(slices.Clone(a.Watchers), func(k treaty.Nation) bool {
		return !a.followedIn(p.Reports[k])
	})
	for _, e := range p.Truth {
		if isMovement(e) {
			a.Place.LatE7 += e.Position.LatE7 / int64(a.Vehicles)
			a.Place.LonE7 += e.Position.LonE7 / int64(a.Vehicles)
		}
	}
	p.Truth = slices.DeleteFunc(p.Truth, isMovement)
}

// followedIn reports whether one radar sees the tanks in three quarters of its scans. With a clear view it sees 82 %.
func (a *Attack) followedIn(reports []scenario.Timed) bool {
	seen := map[treaty.SensorID][]treaty.Time{}
	for i := range reports {
		if d := &reports[i].Detection; IsSighting(d) && d.Time.Value >= a.From && d.Time.Value <= a.Until {
			seen[d.Sensor] = append(seen[d.Sensor], d.Time.Value)
		}
	}
	for _, times := range seen {
		slices.Sort(times)
		period := 4 * time.Second // the slowest radar's
		for i := 1; i < len(times); i++ {
			if gap := times[i].Sub(times[i-1]); gap > time.Second {
				period = min(period, gap)
			}
		}
		if time.Duration(len(times))*period >= time.Duration(a.Vehicles)*driveFor*3/4 {
			return true
		}
	}
	return false
}
