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
	// atOnce is how far apart in time two sensors may be sure of one act: the farther off see less sharply, and are
	// sure later.
	atOnce, atOnceSigma = settled / 2, 7500 * time.Millisecond
	// goesOn is how long after it was last seen an act still goes on for a nation. Who is seen again sooner, and could
	// have come there, has begun nothing new.
	goesOn = 50 * time.Second
	// standsFor is the same for what stands somewhere, as far back as there is evidence; beyond that see StillThere.
	standsFor = time.Hour
	// settled is how long after an act everybody's sensors are sure of it, or will not be.
	settled = sameshot.SightingWindow
	// nearby is how far apart two places of one act may be beyond what its speed allows, metres.
	nearby = sameshot.SightingRadius
	// maxSeen bounds the acts of all that one look compares, each with each; every nation has the same share.
	// maxTogether bounds the events made of them.
	maxSeen, maxTogether = 512, 64
	// maxRead bounds the markings of one nation that are compared with one event.
	maxRead = 512
)

// sighting is where something forbidden was seen, and what.
type sighting struct {
	What   treaty.Act
	Nation treaty.Nation
	Sealed bool // before anybody could copy it

	by    *watcher
	track *track
	class treaty.EventClass
	owner int
	t     treaty.Time
	place ground.Vec // earth-centred
	off2  float64    // how far that is off, m²
	speed float64    // m/s
	ref   treaty.Ref
	firm  bool // as many plots on end say so as confirm it
}

// mayBeSame reports whether two sightings may be of one thing in one act: both drive, fly or walk, for one sensor's tank
// is another's lorry; they have no two owners; and they are no farther apart than it goes in that time, or half as far
// again.
func mayBeSame(a, b *sighting) bool {
	o := a.place.Sub(b.place)
	way := num.Mul(num.Mul(1.5, max(a.speed, b.speed))+2, seconds(a.t.Sub(b.t).Abs()))
	return a.What == b.What && speedOf(a.class) == speedOf(b.class) &&
		(a.owner < 0 || b.owner < 0 || a.owner == b.owner) && num.Norm3(o[0], o[1], o[2]) <= nearby+way
}

// goesOnIn reports whether an act is what the same nation had seen before: not where it follows both, and they are apart.
func (m *sighting) goesOnIn(a *Act) bool {
	d := a.t.Sub(m.t)
	return m.firm && d > 0 && (d <= goesOn || a.What == treaty.ActPresence && d <= standsFor) &&
		mayBeSame(m, &a.sighting) && !m.awayFrom(&a.sighting) && !a.awayFrom(m)
}

// awayFrom reports whether a thing was followed when another was seen, and was elsewhere.
func (m *sighting) awayFrom(o *sighting) bool {
	on, followed := o.readOn(m.by, m.track)
	return followed && !on
}

// newActs are the acts of a window of evidence, of each nation first those that it saw begin: what one of its sensors
// sees to go on is not a new act for another.
// ownerClues are the sightings that say whose a thing may be: by its markings, also from who did not see the act begin,
// or because it came over the line. dropped are plots of the acts that exceed a limit.
func (j *Finder) newActs(ev []*event.Evidence) (out []Act, ownerClues []sighting, dropped []treaty.Ref) {
	by := map[treaty.Nation][]*watcher{}
	var ws []*watcher
	if !slices.ContainsFunc(j.accord.Clauses, isOnSeenAct) {
		return nil, nil, nil
	}
	if !j.bindsDrones() { // following their plots would cost most of a search
		ev = slices.DeleteFunc(slices.Clone(ev), func(e *event.Evidence) bool { return flies(e.Detection.Class) })
	}
	for _, w := range j.watchers(ev) {
		ws = append(ws, j.splitAtChanges(w)...)
	}
	for _, w := range ws {
		by[w.nation] = append(by[w.nation], w)
	}
	for i := 0; i < len(ws); i += len(by[ws[i].nation]) { // by nation
		var own []Act
		var marks []sighting
		for _, w := range by[ws[i].nation] {
			as, ms, over := j.acts(w)
			own, marks, dropped = append(own, as...), append(marks, ms...), append(dropped, over...)
		}
		for i := range own {
			a := &own[i]
			if !a.came() && slices.ContainsFunc(marks, func(m sighting) bool { return m.goesOnIn(a) }) {
				a.begun = seenBefore
			}
		}
		slices.SortStableFunc(own, func(a, b Act) int {
			return cmp.Or(cmp.Compare(a.begun, b.begun), cmp.Compare(a.t, b.t))
		})
		kept := min(len(own), maxSeen/len(by))
		out = append(out, own[:kept]...)
		for _, a := range own[kept:] {
			dropped = append(dropped, a.ref)
		}
		for _, m := range marks {
			if m.owner >= 0 || m.firm && m.What == treaty.ActCrossing {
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

// JointAct are the acts of several nations that are one, the surest of each, and the marks that tell whose it was. Over
// are the nations that saw something come over the line that may be what now stands there.
type JointAct struct {
	Acts []Act
	Over []treaty.Nation

	middle Act
	// reported is the time of the latest report, if the acts are single reports and not tracks (reported.go).
	reported treaty.Time
	owned    []ownerClue
}

// Middle is the act that liars can push least, of those that saw it begin.
func (g *JointAct) Middle() *Act { return &g.middle }

// groupActs puts the acts that several nations saw into groups, best seen first. What one nation alone saw is nothing:
// it could not be held against anybody, and whoever wants could fill the ledger with it. dropped are plots of the acts that are
// left at maxTogether.
func (j *Finder) groupActs(as []Act, ownerClues []sighting) (out []*JointAct, dropped []treaty.Ref) {
	used := make([]bool, len(as))
	for {
		var best []int
		seed, nations := 0, 1
		for i := range as {
			if used[i] || as[i].begun != seenToBegin {
				continue
			}
			var group []int
			for k := range as {
				if used[k] || as[k].begun != seenToBegin || as[i].t.Sub(as[k].t).Abs() > atOnce ||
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
		if len(out) == maxTogether {
			for i := range as {
				if !used[i] && as[i].begun == seenToBegin {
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

// findMiddle finds the act that liars can push least: the nearest to the median by time that more than half of the
// nations may have seen too. Who saw it late may have seen it anywhere, so some may tell of what was elsewhere.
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

// add takes in what a nation saw. Each speaks once, or the one with most cameras decides.
func (g *JointAct) add(a *Act) {
	i := slices.IndexFunc(g.Acts, func(b Act) bool { return b.Nation == a.Nation })
	switch {
	case i < 0:
		g.Acts = append(g.Acts, *a)
	case a.surer(&g.Acts[i]):
		g.Acts[i] = *a
	}
}

// addWitnesses adds the nations that saw the act continue along the track of its first witnesses. A continuation is
// not a separate event, whenever it is seen. It reports whether the act is new, which it is not if more nations than
// may lie had seen it before.
func (g *JointAct) addWitnesses(as []Act, used []bool, w treaty.Watch) bool {
	began, before, m := slices.Clone(g.Acts), 0, g.Middle()
	for k := range as {
		a := &as[k]
		if used[k] || a.What != m.What || speedOf(a.class) != speedOf(m.class) {
			continue
		}
		yes, no := followed(began, &a.sighting)
		soon := a.t.Sub(m.t).Abs() <= settled
		if a.begun == seenToBegin && a.came() && !withinReach(began, &a.sighting) {
			continue
		}
		used[k] = yes > no && (soon || !a.came()) ||
			yes == no && soon && mayBeSame(&m.sighting, &a.sighting)
		if !soon || yes <= no {
			continue
		}
		if a.begun == seenBefore && !slices.ContainsFunc(g.Acts, func(b Act) bool { return a.Nation == b.Nation }) {
			before++
		}
		g.add(a)
	}
	return before <= w.ResilienceOr(treaty.Resilience(len(began)+before))
}

// followed is how many of those who followed something say that it was where somebody saw something, and how many that
// it was not.
func followed(acts []Act, m *sighting) (yes, no int) {
	for i := range acts {
		switch on, there := m.readOn(acts[i].by, acts[i].track); {
		case on:
			yes++
		case there:
			no++
		}
	}
	return yes, no
}

// addOwnerClues takes in what tells whose it was, of each nation the one reading that fewest deny.
func (g *JointAct) addOwnerClues(ownerClues []sighting) {
	m, read := g.Middle(), map[treaty.Nation]int{}
	for i := range ownerClues {
		t := &ownerClues[i]
		if t.owner >= 0 && t.Sealed && t.t.Sub(m.t) <= settled && speedOf(t.class) == speedOf(m.class) &&
			read[t.Nation] < maxRead {
			had := slices.IndexFunc(g.owned, func(o ownerClue) bool {
				return o.Nation == t.Nation && o.owner == t.owner
			})
			if had >= 0 && g.owned[had].no == 0 {
				continue
			}
			read[t.Nation]++
			switch o := g.read(t); {
			case o.yes <= o.no:
			case had < 0:
				g.owned = append(g.owned, o)
			case o.no < g.owned[had].no:
				g.owned[had] = o
			}
		}
		if m.What != treaty.ActPresence || t.What != treaty.ActCrossing || t.t > m.t.Add(settled) ||
			slices.Contains(g.Over, t.Nation) {
			continue
		}
		over := *t
		if over.What = m.What; mayBeSame(&over, &m.sighting) {
			g.Over = append(g.Over, t.Nation)
		}
	}
}

// Events are what was seen done in a window of evidence.
func (j *Finder) Events(ev []*event.Evidence) (out []event.Event) {
	for _, g := range j.JointActs(ev) {
		out = append(out, g.Event())
	}
	return out
}

// JointActs are the acts that several nations saw in a window of evidence.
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

// Event is their public form.
func (g *JointAct) Event() event.Event {
	m := g.Middle()
	t := max(m.t, g.reported) // a search looks only for recent events
	e := event.Event{
		Time: t, TimeSigma: int64(atOnceSigma), Act: m.What, ClassGuess: m.class, Position: m.position(),
		Covariance:    m.covariance(),
		LatestArrival: t.Add(settled), Score: float64(len(g.Acts)), Misfit: 1,
	}
	e.Mixture = []event.Component{{
		Weight: treaty.Certain, Time: e.Time, Position: e.Position,
		Covariance: e.Covariance,
	}}
	for i := range g.Acts {
		e.Members = append(e.Members, g.Acts[i].refs...)
		e.Nations = append(e.Nations, g.Acts[i].Nation)
	}
	for i := range g.owned {
		if i == 0 || g.owned[i-1].Nation != g.owned[i].Nation {
			e.Corroborating = append(e.Corroborating, g.owned[i].ref)
		}
	}
	slices.SortFunc(e.Corroborating, treaty.Ref.Compare)
	slices.SortFunc(e.Members, treaty.Ref.Compare)
	e.Members = event.Citable(slices.Compact(e.Members))
	slices.Sort(e.Nations)
	e.Nations = slices.Compact(e.Nations)
	return e
}

// StillThere reports whether an event is what an earlier assessment found a breach, seen again: a weapon that stands
// there, however much later, or the same act within the time in which one look would have taken both for one.
func (j *Finder) StillThere(e *event.Event, was *treaty.Assessment) bool {
	i := slices.IndexFunc(j.accord.Clauses, func(c treaty.Clause) bool { return c.ID == was.Clause })
	if e.Act == 0 || i < 0 || j.accord.Clauses[i].Act != e.Act || speedOf(e.ClassGuess) != speedOf(was.Class) {
		return false
	}
	o := ground.ECEF(e.Position).Sub(ground.ECEF(was.Position))
	if e.Act == treaty.ActPresence && j.accord.Policy.JudgesSightings() {
		variance := float64(e.Covariance.EE+e.Covariance.NN+was.Covariance.EE+was.Covariance.NN) / 1e6
		return num.Norm3(o[0], o[1], o[2]) <= max(nearby, num.Mul(wholeWay, math.Sqrt(variance))) &&
			e.Time > was.Time.Add(-sameshot.ReportWindow)
	}
	return num.Norm3(o[0], o[1], o[2]) <= nearby &&
		(event.Within(e.Time, was.Time, settled) || e.Act == treaty.ActPresence && e.Time > was.Time)
}

func (a *Act) position() treaty.Position {
	return a.by.frame.Position(ground.Vec{a.course.x, a.course.y, 0})
}

func (a *Act) covariance() treaty.Covariance {
	return event.RoundCovariance([3][3]float64{{a.course.ee, a.course.en, 0}, {a.course.en, a.course.nn, 0}, {0, 0, 1}})
}

// Onlookers is how many nations ought to have seen an act: who did, and who says that a radar, a camera or a direction
// finder of its own reaches there. The silence of the others counts, or those who speak could be all liars.
func (j *Finder) Onlookers(ev []*event.Evidence, m *Act, saw []treaty.Nation) int {
	all := slices.Clone(saw)
	for _, e := range ev {
		d := e.Detection
		if s := d.Status; s == nil || !event.Counts(j.accord, d) || d.Modality == treaty.ModalityAcoustic || d.Modality == treaty.ModalityInfrasound ||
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
