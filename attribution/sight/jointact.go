package sight

import (
	"cmp"
	"math"
	"slices"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

const (
	// sameActWindow is the greatest difference between two sensors' times for one act. The times differ because a
	// distant sensor has larger errors, and so confirms the act later. actTimeSigma is the error of the resulting
	// event's time.
	sameActWindow, actTimeSigma = settleTime / 2, 7500 * time.Millisecond
	// continuationWindow is the longest gap between a nation's sightings of one act. After a longer gap, a matching
	// sighting starts a new act.
	continuationWindow = 50 * time.Second
	// presenceWindow is the longest gap between a nation's sightings of one parked weapon, and replaces
	// continuationWindow for that act. After a longer gap a new event forms, which [Finder.StillThere] recognizes as
	// the same weapon.
	presenceWindow = time.Hour
	// settleTime is the time after an act by which every sensor that will confirm it has done so.
	settleTime = sameshot.SightingWindow
	// sameActRadiusM is how far apart two sightings of one act may be, in addition to the distance that the object
	// travelled between them.
	sameActRadiusM = sameshot.SightingRadius
	// maxActsCompared bounds the acts of one area that a search compares pairwise; every nation has an equal share.
	// maxJointActs bounds the events that the search forms from them in that area.
	maxActsCompared, maxJointActs = 512, 64
	// maxCluesPerNation bounds how many of one nation's sightings of an owner's markings are compared with one event.
	maxCluesPerNation = 512
)

// sighting is a track's state at one plot, with the forbidden act that it shows, if any.
type sighting struct {
	What   treaty.Act
	Nation treaty.Nation
	Sealed bool // set if the nation sealed the plot before it could have copied it from others

	sensor     *sensor
	track      *track
	class      treaty.EventClass
	owner      int
	t          treaty.Time
	place      ground.Vec // earth-centred
	varianceM2 float64    // sum of the position's east and north variances
	speedMps   float64    // m/s
	ref        treaty.Ref
	confirmed  bool // set once confirmPlots consecutive plots show the act
}

// mayBeSame reports whether two sightings may show the same object in the same act. They must be two vehicles, two
// drones or two people. The exact class may differ, because one sensor may see a tank where another sees a lorry. Their
// owners must not conflict. They may lie at most sameActRadiusM apart, plus about 1.5 times the distance that the
// object travels in the time between them.
func mayBeSame(a, b *sighting) bool {
	o := a.place.Sub(b.place)
	way := num.Mul(num.Mul(1.5, max(a.speedMps, b.speedMps))+2, seconds(a.t.Sub(b.t).Abs()))
	return a.What == b.What && speedOf(a.class) == speedOf(b.class) &&
		(a.owner < 0 || b.owner < 0 || a.owner == b.owner) && num.Norm3(o[0], o[1], o[2]) <= sameActRadiusM+way
}

// continuesIn reports whether the given act merely continues the act that the same nation saw in the earlier sighting
// m. It is false if the nation tracked the two objects at the same time in different places.
func (m *sighting) continuesIn(a *Act) bool {
	d := a.t.Sub(m.t)
	return m.confirmed && d > 0 && (d <= continuationWindow || a.What == treaty.ActPresence && d <= presenceWindow) &&
		mayBeSame(m, &a.sighting) && !m.awayFrom(&a.sighting) && !a.awayFrom(m)
}

// awayFrom reports whether, at the time of the sighting o, the track of the sighting m was somewhere other than o's
// position.
func (m *sighting) awayFrom(o *sighting) bool {
	on, followed := o.onTrack(m.sensor, m.track)
	return followed && !on
}

// newActs returns the forbidden acts that each sensor saw, grouped by nation. Within a nation, the acts whose beginning
// was seen come first. A sensor has not seen the beginning if another sensor of its nation was already tracking the
// act.
//
// ownerClues holds the sightings with markings. `dropped` lists the plots of the acts that exceed a size limit.
func (j *Finder) newActs(ev []*event.Evidence) (out []Act, ownerClues []sighting, dropped []treaty.Ref) {
	by := map[treaty.Nation][]*sensor{}
	var ws []*sensor
	if !slices.ContainsFunc(j.accord.Clauses, isOnSeenAct) {
		return nil, nil, nil
	}
	// Discard the plots of drones unless a clause concerns drones. Tracking them would take most of the search's time.
	if !j.bindsDrones() {
		ev = slices.DeleteFunc(slices.Clone(ev), func(e *event.Evidence) bool { return flies(e.Detection.Class) })
	}
	for _, w := range j.plotsBySensor(ev) {
		ws = append(ws, j.splitAtChanges(w)...)
	}
	for _, w := range ws {
		by[w.nation] = append(by[w.nation], w)
	}
	for i := 0; i < len(ws); i += len(by[ws[i].nation]) { // one iteration per nation
		var own []Act
		var marks []sighting
		for _, w := range by[ws[i].nation] {
			as, ms, over := j.acts(w)
			own, marks, dropped = append(own, as...), append(marks, ms...), append(dropped, over...)
		}
		for i := range own {
			a := &own[i]
			if !a.isEntry() && slices.ContainsFunc(marks, func(m sighting) bool { return m.continuesIn(a) }) {
				a.onset = seenBefore
			}
		}
		slices.SortStableFunc(own, func(a, b Act) int {
			return cmp.Or(cmp.Compare(a.onset, b.onset), cmp.Compare(a.t, b.t))
		})
		count := map[treaty.Area]int{}
		for _, a := range own {
			area := j.atlas.Watches.AreaWatchedBy(a.Nation, a.position(), a.t)
			if count[area]++; count[area] > maxActsCompared/len(by) {
				dropped = append(dropped, a.ref)
			} else {
				out = append(out, a)
			}
		}
		for _, m := range marks {
			if m.owner >= 0 {
				ownerClues = append(ownerClues, m)
			}
		}
	}
	return out, ownerClues, dropped
}

// bindsDrones reports whether a clause forbids drones to fly somewhere, or to be beyond the line.
func (j *Finder) bindsDrones() bool {
	return slices.ContainsFunc(j.accord.Clauses, func(c treaty.Clause) bool {
		return isOnSeenAct(c) && (len(c.Weapons) > 0 || slices.ContainsFunc(c.Classes, flies))
	})
}

// isOnSeenAct reports whether a clause forbids an act that this package finds.
func isOnSeenAct(c treaty.Clause) bool {
	return !c.Act.IsFlight() && !c.Act.NeedsInquiry() && c.Act != treaty.ActFire
}

// JointAct is one forbidden act as several nations saw it. The field Acts holds each nation's best track of the act.
type JointAct struct {
	Acts []Act

	middle Act
	// reported is the time of the latest report if the act is known from patrols' reports (patrolreport.go). It is 0 if
	// sensors tracked the act.
	reported treaty.Time
	clues    []ownerClue
}

// Middle returns one nation's view of the act, to represent all nations in g. Among the nations that saw the act begin,
// it takes the one with the median time, because liars have the least influence on a median.
func (g *JointAct) Middle() *Act { return &g.middle }

// groupActs groups different nations' sightings of the same act, and returns the groups with the most nations first. An
// act that only one nation saw makes no event: it could accuse no party, and a liar could flood the ledger with such
// acts. `dropped` lists the plots of the acts that are still ungrouped when their area reaches the limit of
// maxJointActs groups.
func (j *Finder) groupActs(as []Act, ownerClues []sighting) (out []*JointAct, dropped []treaty.Ref) {
	used, alike, groups := make([]bool, len(as)), alikeBeginnings(as), map[treaty.Area]int{}
	areas := make([]treaty.Area, len(as))
	for i := range as {
		areas[i] = j.atlas.Watches.AreaOf(as[i].position(), as[i].t)
	}
	for {
		var best []int
		seed, nations := 0, 1
		for i := range as {
			if used[i] || as[i].onset != seenToBegin {
				continue
			}
			alike[i] = slices.DeleteFunc(alike[i], func(k int) bool { return used[k] })
			if n := nationsOf(as, alike[i]); n > nations {
				best, seed, nations = alike[i], i, n
			}
		}
		if best == nil {
			return out, dropped
		}
		if groups[areas[seed]] == maxJointActs {
			for i := range as {
				if !used[i] && as[i].onset == seenToBegin && areas[i] == areas[seed] {
					used[i], dropped = true, append(dropped, as[i].ref)
				}
			}
			continue
		}
		w := j.atlas.Watches.At(as[seed].position(), as[seed].t)
		best = narrow(as, slices.Clone(best), as[seed].Nation, w.ResilienceOr(treaty.Resilience(nations)))
		g := &JointAct{}
		for _, k := range best {
			g.add(&as[k])
		}
		g.findMiddle()
		for _, k := range best {
			used[k] = mayBeSame(&g.middle.sighting, &as[k].sighting)
		}
		g.Acts = slices.DeleteFunc(g.Acts, func(a Act) bool { return !mayBeSame(&g.middle.sighting, &a.sighting) })
		if g.addWitnesses(as, used, w) {
			g.addOwnerClues(ownerClues)
			groups[areas[seed]]++
			out = append(out, g)
		}
	}
}

// alikeBeginnings returns, for each act that was seen to begin, the indices of those that may be the same act.
func alikeBeginnings(as []Act) [][]int {
	alike := make([][]int, len(as))
	for i := range as {
		for k := range as {
			if as[i].onset == seenToBegin && as[k].onset == seenToBegin &&
				as[i].t.Sub(as[k].t).Abs() <= sameActWindow && mayBeSame(&as[i].sighting, &as[k].sighting) {
				alike[i] = append(alike[i], k)
			}
		}
	}
	return alike
}

// findMiddle chooses the nation's act that represents the group g, and stores it in g.middle. It picks the act nearest
// to the median time, among those that match more than half of the group.
//
// The median alone is not enough, because the group may include acts of another object. That happens if the group was
// formed around an act with a late time. Such an act matches even distant acts, since the object had time to travel the
// distance.
func (g *JointAct) findMiddle() {
	slices.SortStableFunc(g.Acts, func(a, b Act) int { return cmp.Compare(a.t, b.t) })
	g.middle = g.Acts[(len(g.Acts)-1)/2]
	near := slices.Clone(g.Acts)
	slices.SortStableFunc(near, func(a, b Act) int {
		return cmp.Compare(a.t.Sub(g.middle.t).Abs(), b.t.Sub(g.middle.t).Abs())
	})
	for i := range near {
		same := 0
		for k := range near {
			if mayBeSame(&near[i].sighting, &near[k].sighting) {
				same++
			}
		}
		if same > len(near)/2 {
			g.middle = near[i]
			return
		}
	}
}

// add adds one sensor's act to g. It keeps only the best act of each nation, so that a nation with more sensors does
// not get more votes.
func (g *JointAct) add(a *Act) {
	i := slices.IndexFunc(g.Acts, func(b Act) bool { return b.Nation == a.Nation })
	switch {
	case i < 0:
		g.Acts = append(g.Acts, *a)
	case a.surer(&g.Acts[i]):
		g.Acts[i] = *a
	}
}

// addWitnesses adds to g the other nations' acts that lie on the tracks already in g. For an act that merely continues
// g, it sets the flag in `used`, so that the act makes no separate event. It reports whether g is a new act. g is not
// new if more than e nations had already seen the act earlier.
func (g *JointAct) addWitnesses(as []Act, used []bool, w treaty.WatcherSet) bool {
	began, before, m := slices.Clone(g.Acts), 0, g.Middle()
	for k := range as {
		a := &as[k]
		if used[k] || a.What != m.What || speedOf(a.class) != speedOf(m.class) {
			continue
		}
		yes, no := trackVotes(began, &a.sighting)
		soon := a.t.Sub(m.t).Abs() <= settleTime
		if a.onset == seenToBegin && a.isEntry() && !withinReach(began, &a.sighting) {
			continue
		}
		used[k] = yes > no && (soon || !a.isEntry()) ||
			yes == no && soon && mayBeSame(&m.sighting, &a.sighting)
		if !soon || yes <= no {
			continue
		}
		if a.onset == seenBefore && !slices.ContainsFunc(g.Acts, func(b Act) bool { return a.Nation == b.Nation }) {
			before++
		}
		g.add(a)
	}
	return before <= w.ResilienceOr(treaty.Resilience(len(began)+before))
}

// trackVotes compares the sighting m with the track of each act, at the time of m. It returns how many tracks were at
// m's position (`yes`), and how many were elsewhere (`no`).
func trackVotes(acts []Act, m *sighting) (yes, no int) {
	for i := range acts {
		switch on, there := m.onTrack(acts[i].sensor, acts[i].track); {
		case on:
			yes++
		case there:
			no++
		}
	}
	return yes, no
}

// addOwnerClues attaches to g the sightings of markings that show who owns the object. It keeps one sighting for each
// pair of a reporting nation and an alleged owner. It prefers the sighting that the fewest of g's tracks attribute to a
// different object.
func (g *JointAct) addOwnerClues(ownerClues []sighting) {
	m, read := g.Middle(), map[treaty.Nation]int{}
	for i := range ownerClues {
		t := &ownerClues[i]
		if t.Sealed && t.t.Sub(m.t) <= settleTime && speedOf(t.class) == speedOf(m.class) &&
			read[t.Nation] < maxCluesPerNation {
			had := slices.IndexFunc(g.clues, func(o ownerClue) bool {
				return o.Nation == t.Nation && o.owner == t.owner
			})
			if had >= 0 && g.clues[had].no == 0 {
				continue
			}
			read[t.Nation]++
			switch o := g.voteOn(t); {
			case o.yes <= o.no:
			case had < 0:
				g.clues = append(g.clues, o)
			case o.no < g.clues[had].no:
				g.clues[had] = o
			}
		}
	}
}

// Events returns an event for each forbidden act that several nations saw in ev.
func (j *Finder) Events(ev []*event.Evidence) (out []event.Event) {
	for _, g := range j.JointActs(ev) {
		out = append(out, g.Event())
	}
	return out
}

// JointActs returns the forbidden acts that several nations saw in ev.
func (j *Finder) JointActs(ev []*event.Evidence) []*JointAct {
	acts, _ := j.Join(j.ActsIn(ev), func(treaty.Nation) bool { return true })
	return acts
}

// Event returns g as an event, at the position of the act that [JointAct.Middle] returns.
func (g *JointAct) Event() event.Event {
	m := g.Middle()
	// For patrols' reports, use the time of the latest report, because a search ignores old events.
	t := max(m.t, g.reported)
	e := event.Event{
		Time: t, TimeSigma: int64(actTimeSigma), Act: m.What, ClassGuess: m.class, Position: m.position(),
		Covariance:    g.covariance(),
		LatestArrival: t.Add(settleTime), Score: float64(len(g.Acts)), Misfit: 1,
	}
	e.Mixture = []event.Component{{
		Weight: treaty.Certain, Time: e.Time, Position: e.Position,
		Covariance: e.Covariance,
	}}
	for i := range g.Acts {
		e.Members = append(e.Members, g.Acts[i].refs...)
		e.Nations = append(e.Nations, g.Acts[i].Nation)
	}
	for i := range g.clues {
		if i == 0 || g.clues[i-1].Nation != g.clues[i].Nation {
			e.Corroborating = append(e.Corroborating, g.clues[i].ref)
		}
	}
	slices.SortFunc(e.Corroborating, treaty.Ref.Compare)
	slices.SortFunc(e.Members, treaty.Ref.Compare)
	e.Members = event.Citable(slices.Compact(e.Members))
	slices.Sort(e.Nations)
	e.Nations = slices.Compact(e.Nations)
	return e
}

// StillThere reports whether the event e only repeats an earlier breach, whose assessment is `was`. That is so if e
// shows the same parked weapon at any later time. It is also so if e shows the same act so close in time that a search
// would merge the sightings.
func (j *Finder) StillThere(e *event.Event, was *treaty.Assessment) bool {
	i := slices.IndexFunc(j.accord.Clauses, func(c treaty.Clause) bool { return c.ID == was.Clause })
	if e.Act == 0 || i < 0 || j.accord.Clauses[i].Act != e.Act || speedOf(e.ClassGuess) != speedOf(was.Class) {
		return false
	}
	o := ground.ECEF(e.Position).Sub(ground.ECEF(was.Position))
	if e.Act == treaty.ActPresence && j.accord.Policy.JudgesSightings() {
		variance := float64(e.Covariance.EE+e.Covariance.NN+was.Covariance.EE+was.Covariance.NN) / 1e6
		return num.Norm3(o[0], o[1], o[2]) <= max(sameActRadiusM, num.Mul(marginSigmas, math.Sqrt(variance))) &&
			e.Time > was.Time.Add(-sameshot.ReportWindow)
	}
	return num.Norm3(o[0], o[1], o[2]) <= sameActRadiusM &&
		(event.Within(e.Time, was.Time, settleTime) || e.Act == treaty.ActPresence && e.Time > was.Time)
}

// covariance returns the error of g's position, but at most the median of the nations' errors. The error decides how
// far a later act must be from g to count as another, so a liar must not widen it.
func (g *JointAct) covariance() treaty.Covariance {
	byError := slices.Clone(g.Acts)
	slices.SortStableFunc(byError, func(a, b Act) int {
		return cmp.Compare(a.course.ee+a.course.nn, b.course.ee+b.course.nn)
	})
	median, own := byError[len(byError)/2].covariance(), g.middle.covariance()
	if own.EE+own.NN < median.EE+median.NN {
		return own
	}
	return median
}

func (a *Act) position() treaty.Position {
	return a.sensor.frame.Position(ground.Vec{a.course.x, a.course.y, 0})
}

func (a *Act) covariance() treaty.Covariance {
	return event.RoundCovariance([3][3]float64{{a.course.ee, a.course.en, 0}, {a.course.en, a.course.nn, 0}, {0, 0, 1}})
}

// Onlookers returns how many nations should have seen the act m. These are the nations that did see it, which `saw`
// lists, and those that report a radar, camera or direction finder in range. Nations that saw nothing must count too,
// because all nations that report the act could be liars.
func (j *Finder) Onlookers(ev []*event.Evidence, m *Act, saw []treaty.Nation) int {
	all := slices.Clone(saw)
	for _, e := range ev {
		d := e.Detection
		if s := d.Status; s == nil || !event.Counts(j.accord, d) ||
			d.Modality == treaty.ModalityAcoustic || d.Modality == treaty.ModalityInfrasound ||
			d.Modality == treaty.ModalitySeismic || d.Modality == treaty.ModalityHuman ||
			s.RangeM == 0 && len(s.Sectors) == 0 ||
			slices.Contains(all, e.Nation) {
			continue
		}
		reach := float64(d.Status.RangeM)
		for _, c := range d.Status.Sectors {
			reach = max(reach, float64(c.RangeM))
		}
		if o := m.place.Sub(ground.ECEF(d.Pose.Position)); num.Norm3(o[0], o[1], o[2]) <= reach {
			all = append(all, e.Nation)
		}
	}
	return len(all)
}
