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
	// sameActWindow is the greatest difference between two sensors' times for one act: a distant sensor has larger
	// errors, and confirms the act later. actTimeSigma is the error of a joint act's time.
	sameActWindow, actTimeSigma = settleTime / 2, 7500 * time.Millisecond
	// continuationWindow is how long after a nation's last sighting of an act a matching sighting continues that act
	// instead of starting a new one.
	continuationWindow = 50 * time.Second
	// presenceWindow replaces continuationWindow for a parked weapon. StillThere covers longer gaps.
	presenceWindow = time.Hour
	// settleTime is the time after an act by which every sensor that will confirm it has done so.
	settleTime = sameshot.SightingWindow
	// sameActRadiusM is the gate between two sightings of one act, in addition to the distance travelled.
	sameActRadiusM = sameshot.SightingRadius
	// maxActsCompared bounds the acts that one search compares pairwise; every nation has an equal share. maxJointActs
	// bounds the events made of them.
	maxActsCompared, maxJointActs = 512, 64
	// maxCluesPerNation bounds one nation's readings of markings that are compared with one event.
	maxCluesPerNation = 512
)

// sighting is a track's state at one plot, with the forbidden act that it shows, if any.
type sighting struct {
	What   treaty.Act
	Nation treaty.Nation
	Sealed bool // set if the plot was sealed before it could have been copied

	sensor     *sensor
	track      *track
	class      treaty.EventClass
	owner      int
	t          treaty.Time
	place      ground.Vec // earth-centred
	varianceM2 float64    // sum of the east and north variances of place
	speedMps   float64    // m/s
	ref        treaty.Ref
	confirmed  bool // set once confirmPlots consecutive plots show the act
}

// mayBeSame reports whether two sightings gate as one object in one act. Both must be vehicles, drones or people; the
// exact class may differ, because one sensor's tank is another's lorry. Their owners must not conflict, and their
// distance must be within about 1.5 times the object's travel.
func mayBeSame(a, b *sighting) bool {
	o := a.place.Sub(b.place)
	way := num.Mul(num.Mul(1.5, max(a.speedMps, b.speedMps))+2, seconds(a.t.Sub(b.t).Abs()))
	return a.What == b.What && speedOf(a.class) == speedOf(b.class) &&
		(a.owner < 0 || b.owner < 0 || a.owner == b.owner) && num.Norm3(o[0], o[1], o[2]) <= sameActRadiusM+way
}

// continuesIn reports whether a continues the act that the same nation saw in m. It does not if the nation tracked both
// objects at once in different places.
func (m *sighting) continuesIn(a *Act) bool {
	d := a.t.Sub(m.t)
	return m.confirmed && d > 0 && (d <= continuationWindow || a.What == treaty.ActPresence && d <= presenceWindow) &&
		mayBeSame(m, &a.sighting) && !m.awayFrom(&a.sighting) && !a.awayFrom(m)
}

// awayFrom reports whether m's object was being tracked elsewhere at the time of the sighting o.
func (m *sighting) awayFrom(o *sighting) bool {
	on, followed := o.onTrack(m.sensor, m.track)
	return followed && !on
}

// newActs returns the acts in the evidence by nation, each nation's newly begun acts first. An act that one of a
// nation's sensors already tracks is not new for its other sensors.
//
// ownerClues are the sightings that indicate an owner: readings of markings, from any sensor, and confirmed crossings.
// dropped are the plots of the acts that exceed a limit.
func (j *Finder) newActs(ev []*event.Evidence) (out []Act, ownerClues []sighting, dropped []treaty.Ref) {
	by := map[treaty.Nation][]*sensor{}
	var ws []*sensor
	if !slices.ContainsFunc(j.accord.Clauses, isOnSeenAct) {
		return nil, nil, nil
	}
	if !j.bindsDrones() { // tracking drones would otherwise take most of the search's time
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
		kept := min(len(own), maxActsCompared/len(by))
		out = append(out, own[:kept]...)
		for _, a := range own[kept:] {
			dropped = append(dropped, a.ref)
		}
		for _, m := range marks {
			if m.owner >= 0 || m.confirmed && m.What == treaty.ActCrossing {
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
func isOnSeenAct(c treaty.Clause) bool { return !c.Act.IsFlight() && c.Act != treaty.ActFire }

// JointAct is one act as several nations saw it. Acts holds each nation's best track of it. For a parked weapon, Over
// lists the nations that saw an object cross the line that may be this weapon.
type JointAct struct {
	Acts []Act
	Over []treaty.Nation

	middle Act
	// reported is the time of the latest report if the acts are single reports (patrolreport.go), and 0 for tracks.
	reported treaty.Time
	clues    []ownerClue
}

// Middle returns the median of the acts that were seen to begin. Liars have the least influence on it.
func (g *JointAct) Middle() *Act { return &g.middle }

// groupActs associates the acts of different nations into joint acts, those with the most nations first. An act that
// only one nation saw makes no event: it could accuse no party, and a liar could flood the ledger with such acts.
// dropped are the plots of the acts that remain when maxJointActs is reached.
func (j *Finder) groupActs(as []Act, ownerClues []sighting) (out []*JointAct, dropped []treaty.Ref) {
	used := make([]bool, len(as))
	for {
		var best []int
		seed, nations := 0, 1
		for i := range as {
			if used[i] || as[i].onset != seenToBegin {
				continue
			}
			var group []int
			for k := range as {
				if used[k] || as[k].onset != seenToBegin || as[i].t.Sub(as[k].t).Abs() > sameActWindow ||
					!mayBeSame(&as[i].sighting, &as[k].sighting) {
					continue
				}
				group = append(group, k)
			}
			if n := nationsOf(as, group); n > nations {
				best, seed, nations = group, i, n
			}
		}
		if best == nil {
			return out, nil
		}
		if len(out) == maxJointActs {
			for i := range as {
				if !used[i] && as[i].onset == seenToBegin {
					dropped = append(dropped, as[i].ref)
				}
			}
			return out, dropped
		}
		w := j.atlas.Watches.At(as[seed].position(), as[seed].t)
		best = narrow(as, best, as[seed].Nation, w.ResilienceOr(treaty.Resilience(nations)))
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
			out = append(out, g)
		}
	}
}

// findMiddle sets g.middle to the act nearest the median time that gates with more than half of the acts. The gate is
// needed because a late act is compatible with distant places, and may have drawn in another object's acts.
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

// add adds a to the joint act, keeping only the best act of each nation, so that more sensors give a nation no more
// votes.
func (g *JointAct) add(a *Act) {
	i := slices.IndexFunc(g.Acts, func(b Act) bool { return b.Nation == a.Nation })
	switch {
	case i < 0:
		g.Acts = append(g.Acts, *a)
	case a.surer(&g.Acts[i]):
		g.Acts[i] = *a
	}
}

// addWitnesses adds the nations whose acts lie on the tracks of the first witnesses, and marks such continuations as
// used, so that they make no separate event. It reports whether the joint act is new, which it is unless more than e
// nations had seen it before.
func (g *JointAct) addWitnesses(as []Act, used []bool, w treaty.Watch) bool {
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

// trackVotes counts the acts whose tracks were at the sighting m at its time (yes), and those that were elsewhere (no).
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

// addOwnerClues attaches the evidence of ownership to g. For each nation and owner, it keeps the reading of markings
// that the fewest tracks contradict. It also fills g.Over.
func (g *JointAct) addOwnerClues(ownerClues []sighting) {
	m, read := g.Middle(), map[treaty.Nation]int{}
	for i := range ownerClues {
		t := &ownerClues[i]
		if t.owner >= 0 && t.Sealed && t.t.Sub(m.t) <= settleTime && speedOf(t.class) == speedOf(m.class) &&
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
		if m.What != treaty.ActPresence || t.What != treaty.ActCrossing || t.t > m.t.Add(settleTime) ||
			slices.Contains(g.Over, t.Nation) {
			continue
		}
		over := *t
		if over.What = m.What; mayBeSame(&over, &m.sighting) {
			g.Over = append(g.Over, t.Nation)
		}
	}
}

// Events returns the joint acts in a window of evidence as events.
func (j *Finder) Events(ev []*event.Evidence) (out []event.Event) {
	for _, g := range j.JointActs(ev) {
		out = append(out, g.Event())
	}
	return out
}

// JointActs returns the acts that several nations saw in a window of evidence.
func (j *Finder) JointActs(ev []*event.Evidence) []*JointAct {
	acts, _ := j.Search(ev)
	return acts
}

// Search is like JointActs, and also returns plots of the acts that a limit has dropped.
func (j *Finder) Search(ev []*event.Evidence) (acts []*JointAct, dropped []treaty.Ref) {
	seen, ownerClues, dropped := j.newActs(ev)
	acts, left := j.groupActs(seen, ownerClues)
	return append(acts, j.reportedWeapons(ev)...), append(dropped, left...)
}

// Event returns the joint act as an event, at the position of its middle act.
func (g *JointAct) Event() event.Event {
	m := g.Middle()
	t := max(m.t, g.reported) // use the latest report's time, because a search ignores old events
	e := event.Event{
		Time: t, TimeSigma: int64(actTimeSigma), Act: m.What, ClassGuess: m.class, Position: m.position(),
		Covariance:    m.covariance(),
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

// StillThere reports whether e is a repeated sighting of a breach, given that breach's assessment: the same parked
// weapon at any later time, or the same act within the window in which a search merges sightings.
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

func (a *Act) position() treaty.Position {
	return a.sensor.frame.Position(ground.Vec{a.course.x, a.course.y, 0})
}

func (a *Act) covariance() treaty.Covariance {
	return event.RoundCovariance([3][3]float64{{a.course.ee, a.course.en, 0}, {a.course.en, a.course.nn, 0}, {0, 0, 1}})
}

// Onlookers returns how many nations should have seen the act m: those in saw, and those that report a radar, camera or
// direction finder in range. Silent nations must count, because the reporting nations could all be liars.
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
