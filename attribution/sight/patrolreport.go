package sight

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// Patrols produce no tracks. A patrol reports a howitzer once, with a compass bearing and an estimated distance, and
// other nations' patrols pass later. Such a report shows a forbidden presence if a clause forbids the weapon throughout
// the report's error region. Several nations' reports within sameshot.ReportWindow form one event if their positions
// agree within their errors.

const (
	// minReportConfidence is the lowest confidence, in parts per million, at which a patrol's report counts.
	// reportProbability is the assumed probability that such a report names the right class of weapon.
	minReportConfidence, reportProbability = 800_000, 0.98
	// relativeRangeSigma is the relative error of a distance that a person estimates by eye.
	relativeRangeSigma = 0.2
	// reportGate bounds the squared Mahalanobis distance between two reports of one weapon: 99.7 % of true pairs pass.
	reportGate = 11.8
)

// Reported reports whether g is known from patrols' reports, and not from sensors' tracks.
func (g *JointAct) Reported() bool { return g.reported != 0 }

// reportedWeapons returns the weapons that several nations have reported where a clause forbids them.
func (j *Finder) reportedWeapons(ev []*event.Evidence) (out []*JointAct) {
	var acts []Act
	count := map[event.Watcher]int{}
	for _, e := range slices.Backward(ev) { // the newest first
		if !e.Detection.NotFiring {
			continue
		}
		by := event.WatcherOf(j.atlas.Watches, e.Nation, e.Detection)
		if count[by] == maxActs {
			continue
		}
		a, ok := j.reportedAct(e)
		if ok && !slices.ContainsFunc(acts, func(b Act) bool {
			return b.Nation == a.Nation && !a.surer(&b) && sameWeapon(&a, &b)
		}) {
			acts = append(acts, a)
			count[by]++
		}
	}
	around, groups := map[treaty.Ref]*JointAct{}, map[treaty.Area]int{} // `around` caches reportsAround
	for {
		best := &JointAct{}
		for i := range acts {
			if around[acts[i].ref] == nil {
				around[acts[i].ref] = reportsAround(&acts[i], acts)
			}
			if g := around[acts[i].ref]; len(g.Acts) > len(best.Acts) {
				best = g
			}
		}
		if len(best.Acts) < event.Backing {
			return out
		}
		best.findMiddleReport()
		acts = slices.DeleteFunc(acts, func(a Act) bool {
			return slices.ContainsFunc(best.Acts, func(b Act) bool { return a.ref == b.ref }) ||
				sameWeapon(&a, &best.middle)
		})
		for i := range acts { // the deleted reports lie within 2*earshotM of the middle
			if acts[i].distance(&best.middle) <= float64(3*earshotM) {
				delete(around, acts[i].ref)
			}
		}
		area := j.atlas.Watches.AreaOf(best.middle.position(), best.middle.t)
		if groups[area]++; groups[area] <= maxJointActs {
			out = append(out, best)
		}
	}
}

// reportedAct converts a patrol's report to an Act that says that a weapon is present. ok is false unless the report
// clearly shows a forbidden weapon.
func (j *Finder) reportedAct(e *event.Evidence) (a Act, ok bool) {
	d := e.Detection
	if !d.Class.IsHeavyWeapon() || d.Confidence < minReportConfidence || !event.Counts(j.accord, d) ||
		d.Time.SigmaNs > int64(sameshot.ReportWindow/2) {
		return a, false
	}
	placed := *d
	if h := d.Human; h != nil && h.Azimuth != nil && h.DistanceMaxMm > 0 {
		mm := (h.DistanceMinMm + h.DistanceMaxMm) / 2
		variance := num.Sq(num.Mul(relativeRangeSigma, float64(mm))) +
			num.Sq(float64(h.DistanceMaxMm-h.DistanceMinMm))/12
		placed.RangeBearing = &treaty.RangeBearing{
			Azimuth: *h.Azimuth, RangeMm: mm, SigmaRangeMm: num.Round(math.Sqrt(variance)),
		}
	}
	if placed.Location == nil && placed.RangeBearing == nil {
		return a, false
	}
	w := &sensor{nation: e.Nation, modality: d.Modality, frame: ground.NewFrame(d.Pose.Position)}
	p := w.plotOf(&event.Evidence{Ref: e.Ref, Detection: &placed})
	c := fitLine([]plot{p}, p.t)
	spots := j.atlas.At(&w.frame, p.t).Around(c.x, c.y, c.ee, c.en, c.nn, marginSigmas)
	a = Act{course: c, Holds: leastControl(spots), refs: []treaty.Ref{e.Ref}}
	a.sighting = sighting{
		What: treaty.ActPresence, Nation: e.Nation, Sealed: e.Independent, sensor: w, class: d.Class, owner: -1, t: p.t,
		place: w.frame.Earth(c.x, c.y), ref: e.Ref,
	}
	a.Conduct = treaty.Conduct{
		Act: treaty.ActPresence, Time: p.t,
		Weapons: []treaty.Hypothesis{{Class: d.Class, Odds: num.PPB(reportProbability)}},
	}
	for i := range spots {
		a.Conduct.Places = append(a.Conduct.Places, spots[i].Treaty())
	}
	a.probability = clauseProbability(j.rules.Weigh(&a.Conduct, new(treaty.LedgerFacts)))
	return a, a.probability > 0 && max(a.Holds[0], a.Holds[1]) >= minProbability
}

// reportsAround returns a JointAct that holds each nation's best report of one weapon. The report `seed` identifies
// that weapon.
func reportsAround(seed *Act, acts []Act) *JointAct {
	g := &JointAct{}
	for i := range acts {
		if sameWeapon(seed, &acts[i]) {
			g.add(&acts[i])
		}
	}
	return g
}

// sameWeapon reports whether two reports are close enough in time and place to describe one weapon. They may name
// different classes of weapon, because both classes are forbidden at that place.
func sameWeapon(a, b *Act) bool {
	if !event.Within(a.t, b.t, sameshot.ReportWindow) || a.distance(b) > earshotM {
		return false
	}
	at := a.sensor.frame.Local(b.position())
	x, y := at[0]-a.course.x, at[1]-a.course.y
	battery := num.Sq(sameActRadiusM) / reportGate
	ee, en, nn := a.course.ee+b.course.ee+battery, a.course.en+b.course.en, a.course.nn+b.course.nn+battery
	squared := num.Mul(nn, num.Sq(x)) - num.Mul(en+en, num.Mul(x, y)) + num.Mul(ee, num.Sq(y))
	return squared <= num.Mul(reportGate, num.Mul(ee, nn)-num.Sq(en))
}

func (a *Act) distance(b *Act) float64 {
	o := a.place.Sub(b.place)
	return num.Norm3(o[0], o[1], o[2])
}

// findMiddleReport sets g.middle to one act that represents all the patrols' reports in g. That act has the position of
// the report nearest to all others, the median time, and the most frequent class. A liar cannot change any of these
// three much.
func (g *JointAct) findMiddleReport() {
	slices.SortStableFunc(g.Acts, func(a, b Act) int { return cmp.Compare(a.t, b.t) })
	least, most, class := math.Inf(1), 0, g.Acts[0].class
	for i := range g.Acts {
		sum, alike := 0.0, 0
		for k := range g.Acts {
			sum += g.Acts[i].distance(&g.Acts[k])
			if g.Acts[k].class == g.Acts[i].class {
				alike++
			}
		}
		if sum < least {
			least, g.middle = sum, g.Acts[i]
		}
		if alike > most {
			most, class = alike, g.Acts[i].class
		}
	}
	g.middle.t, g.middle.class, g.reported = g.Acts[(len(g.Acts)-1)/2].t, class, g.Acts[len(g.Acts)-1].t
}
