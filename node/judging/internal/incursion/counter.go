package incursion

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

const (
	// Passes are counted together within frontM of one place, and within these periods.
	frontM                    = 2500
	vehicleSpan, infantrySpan = time.Hour, 72 * time.Hour
	// vehicleMemory is how long the passes of vehicles are kept, and so the longest column that is counted whole.
	vehicleMemory = 6 * time.Hour
	// After a pause of this length, further movement is a new incursion.
	longestPause = time.Hour
	// stragglers is how long after an incursion's return further objects can still belong to that return.
	stragglers = 30 * time.Minute
	// A backlog is counted in steps of countEvery, at places countApartM apart. Otherwise a group that has come and
	// gone would cancel out. A count includes the passes up to countAhead later, which may have arrived first.
	countEvery, countAhead = 20 * time.Second, 10 * time.Minute
	countApartM            = 1000
	// maxPasses bounds a nation's stored passes; the oldest are dropped. maxSensors bounds its sensors with open
	// tracks; further ones are ignored.
	maxPasses, maxSensors = 1 << 14, 512
	// trackerMemory is how long the tracks of a sensor without plots are kept.
	trackerMemory = 5 * time.Minute
)

// Counter finds and follows incursions. It is not safe for concurrent use.
type Counter struct {
	net      *treaty.Network
	gates    *gates
	trackers []map[sensorKey]*tracker // by roster index, as is `passes`
	passes   [][]*pass
	counts   []Count
}

// New returns a counter that continues the given counts.
func New(net *treaty.Network, counts []Count) *Counter {
	c := &Counter{
		net: net, gates: newGates(net.Accord.AroundChange()), passes: make([][]*pass, net.N),
		counts: slices.Clone(counts),
	}
	for range net.N {
		c.trackers = append(c.trackers, map[sensorKey]*tracker{})
	}
	return c
}

// Input is the new evidence for Counter.Update.
type Input struct {
	// Plots is the result of Queue.Take for the windows up to Now.
	Plots []Plot
	Now   treaty.Time
	// Facts holds the ledger's notices and contests.
	Facts *treaty.LedgerFacts
}

// Update counts new plots, and returns all incursions of the last week, oldest first. `evidence` must include the
// latest status of each sensor.
func (c *Counter) Update(in Input, evidence []attribution.Evidence) []Count {
	c.forget(in.Now)
	for i := range c.counts {
		k := &c.counts[i]
		if known := in.Facts.Contested.Same(&k.Contest); known != nil && known.ClosedAt != 0 {
			k.Invaded, k.Until, k.ClosedAt = known.Invaded, known.Until, known.ClosedAt
		}
	}
	for fresh := c.track(in); len(fresh) > 0; {
		n := 0
		for ; n < len(fresh) && fresh[n].time.Sub(fresh[0].time) < countEvery; n++ {
			own := &c.passes[c.net.Index(fresh[n].sensor.nation)]
			*own = append((*own)[max(0, len(*own)+1-maxPasses):], fresh[n])
		}
		var done []*pass
		for _, p := range slices.Backward(fresh[:n]) {
			near := func(o *pass) bool { return o.from == p.from && within(o.foot, p.foot, countApartM) }
			if !slices.ContainsFunc(done, near) {
				done = append(done, p)
				c.countAt(p, evidence)
			}
		}
		fresh = fresh[n:]
	}
	return slices.Clone(c.counts)
}

func within(a, b ground.Vec, metres float64) bool { return squaredDistance(a, b) <= num.Sq(metres) }

func (c *Counter) forget(now treaty.Time) {
	for i := range c.passes {
		maps.DeleteFunc(c.trackers[i], func(_ sensorKey, k *tracker) bool { return now.Sub(k.usedAt) > trackerMemory })
		c.passes[i] = slices.DeleteFunc(c.passes[i], func(p *pass) bool {
			return now.Sub(p.time) > max(vehicleMemory, p.span())
		})
	}
	c.counts = slices.DeleteFunc(c.counts, func(k Count) bool {
		return now.Sub(k.Incursion.CountedAt) > treaty.ContestLife+c.net.Accord.Policy.Horizon()
	})
}

// span returns the period over which objects of the pass's class are counted together.
func (p *pass) span() time.Duration {
	if p.class == treaty.ClassPerson {
		return infantrySpan
	}
	return vehicleSpan
}

// track runs the trackers, and returns the new passes in order of time.
func (c *Counter) track(in Input) (fresh []*pass) {
	for plots := in.Plots; len(plots) > 0; {
		key, n := plots[0].sensor, 1
		for n < len(plots) && plots[n].sensor == key {
			n++
		}
		own := c.trackers[c.net.Index(key.nation)]
		if own[key] == nil && len(own) < maxSensors {
			own[key] = &tracker{gates: c.gates}
		}
		if k := own[key]; k != nil {
			k.usedAt = in.Now
			k.follow(plots[:n], in.Now, func(t *track) {
				for _, p := range c.gates.passes(t, in.Facts) {
					fresh = append(fresh, &p)
				}
			})
		}
		plots = plots[n:]
	}
	slices.SortStableFunc(fresh, func(a, b *pass) int { return cmp.Compare(a.time, b.time) })
	return fresh
}

// openUntil returns the time after which passes no longer add to the incursion.
func (k *Count) openUntil() treaty.Time {
	in := k.Incursion
	return min(in.CountedAt.Add(longestPause), cmp.Or(in.ReturnedAt, never), cmp.Or(k.ClosedAt, never))
}

// countAt counts the movement around a new pass, in its direction. The result amends an incursion, is the return of
// one, or is a new one.
func (c *Counter) countAt(p *pass, evidence []attribution.Evidence) {
	origin := c.net.Accord.Parties[p.from].Code
	i := slices.IndexFunc(c.counts, func(k Count) bool {
		return k.Incursion.CameFrom == origin && p.time <= k.openUntil() &&
			within(ground.ECEF(k.Position), p.foot, frontM)
	})
	place, since, earlier := p.place, p.time, c.counts
	if i >= 0 {
		place, since, earlier = c.counts[i].Position, c.counts[i].Found, c.counts[:i]
	}
	driven, walked := c.passesNear(place, since, p, earlier)
	vehicles, people := newCensus(driven, p.from), newCensus(walked, p.from)
	if len(vehicles.lanes)+len(people.lanes) == 0 {
		return
	}
	vehicles.watch = c.watchAt(place, p.time, evidence)
	people.watch = vehicles.watch
	found, onFoot := vehicles.describe(false), people.describe(true)
	if found = cmp.Or(found, onFoot); found == nil {
		return
	}
	if onFoot != nil {
		found.Incursion = found.Incursion.Merge(onFoot.Incursion)
	}
	found.Incursion.CameFrom, found.Incursion.CountedAt, found.Found = origin, max(p.time, found.Time), since
	if i >= 0 {
		c.amend(&c.counts[i], found)
	} else if k := c.returning(found); k != nil {
		c.noteReturn(k, found, vehicles, people)
	} else {
		found.Contest = c.net.Accord.ContestOf(found.Incursion, found.Time, found.Position)
		c.counts = append(c.counts, *found)
	}
}

func (c *Counter) amend(k, found *Count) {
	if merged := k.Incursion.Merge(found.Incursion); merged != k.Incursion && k.ClosedAt == 0 {
		found.Contest = c.net.Accord.ContestOf(merged, min(k.Time, found.Time), found.Position)
		*k = *found
	}
}

// returning returns the incursion whose return explains the movement that was found, or nil. Sensors miss some objects
// on the way in, so half as many again may come back. A larger or graver movement is an incursion of its own, or else a
// few strays would cover an attack in the other direction.
func (c *Counter) returning(found *Count) *Count {
	back := found.Incursion
	for i := range c.counts {
		k := &c.counts[i]
		in := k.Incursion
		if k.Invaded == back.CameFrom && in.CameFrom != back.CameFrom && k.InForce(back.CountedAt) &&
			!k.returnIsOver(back.CountedAt) && within(ground.ECEF(k.Position), ground.ECEF(found.Position), 2*frontM) &&
			2*back.Vehicles <= 3*in.Vehicles && 2*back.People <= 3*in.People && !Escalates(in, back) {
			return k
		}
	}
	return nil
}

func (k *Count) returnIsOver(t treaty.Time) bool {
	return k.Incursion.ReturnedAt != 0 && t > k.Incursion.ReturnedAt.Add(stragglers)
}

// noteReturn records the return of k, once two honest nations have counted as many objects going back.
func (c *Counter) noteReturn(k, found *Count, vehicles, people *census) {
	driven, _ := vehicles.size(event.Backing)
	walked, _ := people.size(event.Backing)
	if in := k.Incursion; driven >= int(in.Vehicles) && walked >= int(in.People) {
		in.ReturnedAt = found.Incursion.CountedAt
		found.Incursion, found.Time, found.Position, found.Found = in, k.Time, k.Position, k.Found
		c.amend(k, found)
	}
}

// passesNear returns the passes of vehicles and of people that count around a place, in the direction and up to about
// the time of the pass `latest`. Their periods reach back from `since`. It omits the passes of earlier incursions.
func (c *Counter) passesNear(
	place treaty.Position, since treaty.Time, latest *pass, earlier []Count,
) (driven, walked []*pass) {
	centre := ground.ECEF(place)
	var near []*pass
	for _, own := range c.passes {
		for _, p := range own {
			if within(p.foot, centre, frontM) && since.Sub(p.time) <= p.span() &&
				p.time.Sub(latest.time) <= countAhead {
				near = append(near, p)
			}
		}
	}
	for i := range earlier {
		k, at := &earlier[i], ground.ECEF(earlier[i].Position)
		origin := c.net.Accord.Party(k.Incursion.CameFrom)
		near = slices.DeleteFunc(near, func(p *pass) bool {
			// The way in must not cancel the way back. Its last objects pass the deeper gates after the count has grown.
			until := k.Incursion.CountedAt
			if origin == latest.from || p.from == origin && p.gate > 0 {
				until = k.openUntil()
			}
			if k.returnIsOver(since) {
				until = k.Incursion.ReturnedAt.Add(stragglers)
			}
			return p.time <= until && within(p.foot, at, frontM)
		})
	}
	for _, p := range near {
		if p.class == treaty.ClassPerson {
			walked = append(walked, p)
		} else {
			driven = append(driven, p)
		}
	}
	return driven, walked
}

// watchAt returns whose counts are believed at a place. Where the accord names no watchers, the number of possible
// liars follows from the nations whose sensors reach the place.
func (c *Counter) watchAt(place treaty.Position, t treaty.Time, evidence []attribution.Evidence) treaty.WatcherSet {
	w := c.gates.atlas.Watches.At(place, t)
	if w.Named() {
		return w
	}
	onlookers, centre := map[treaty.Nation]bool{}, ground.ECEF(place)
	for _, e := range evidence {
		d := e.Detection
		if d.Status == nil || !tracksGround(d.Modality) || onlookers[e.Nation] {
			continue
		}
		reach := d.Status.RangeM
		for _, s := range d.Status.Sectors {
			reach = max(reach, s.RangeM)
		}
		if within(ground.ECEF(level(d.Pose.Position)), centre, float64(reach)) {
			onlookers[e.Nation] = true
		}
	}
	w.Resilience = event.Resilience(c.net.Accord, len(onlookers))
	return w
}
