package judge

import (
	"math"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

// The accord's lists of watchers filter the evidence in two steps. Before the search, [Judge.Admitted] drops a nation's
// detections about places that the nation does not watch. An assessment then uses only the nations whose evidence
// counts at the event's place.

// Admitted removes from ev, in place, each detection about a place that the detection's nation does not watch.
func (j *Judge) Admitted(ev []*event.Evidence) []*event.Evidence {
	m := j.atlas.Watches
	if !m.Any() {
		return ev
	}
	type site struct {
		nation  treaty.Nation
		at      treaty.Position
		redrawn int
	}
	known := map[site]bool{} // a cache, because most evidence comes from a few sites
	atHome := func(e *event.Evidence) bool {
		d := e.Detection
		k := site{e.Nation, d.Pose.Position, len(j.atlas.Redrawn.Between(math.MinInt64, d.Time.Value))}
		ok, asked := known[k]
		if !asked {
			ok = m.MicrophonesAt(k.at, d.Time.Value).Counts(k.nation)
			known[k] = ok
		}
		return ok
	}
	return slices.DeleteFunc(ev, func(e *event.Evidence) bool {
		d := e.Detection
		switch {
		case d.Modality == treaty.ModalityAcoustic && (d.Arrival != nil || d.Status != nil):
			return !atHome(e)
		// Plots of flying objects are too numerous to test one by one, so they are kept if the nation watches the
		// sensor's place. The code that uses them checks the watchers again at the object's place.
		case flies(d.Class) && atHome(e):
			return false
		}
		return !admits(m, e.Nation, d)
	})
}

func flies(c treaty.EventClass) bool {
	return c == treaty.ClassUAV || c == treaty.ClassAircraft || c == treaty.ClassGlideBomb
}

// admits reports whether the evidence of nation k counts at the position that d reports. If d reports no position, the
// sensor's position is used.
func admits(m *treaty.WatchMap, k treaty.Nation, d *treaty.Detection) bool {
	counts := func(p treaty.Position) bool { return m.At(p, d.Time.Value).Counts(k) }
	switch {
	// A report of an outage has no place of its own. It only tells when the sensor's other detections are missing.
	case d.Gap != nil:
		return true
	case d.Location != nil:
		return counts(d.Location.Position)
	case d.Thermal != nil:
		return counts(d.Thermal.Position)
	case d.RangeBearing != nil:
		return counts(plotPosition(d))
	case d.Trajectory != nil:
		t := d.Trajectory
		return t.Launch != nil && counts(t.Launch.Position) || t.Impact != nil && counts(t.Impact.Position) ||
			len(t.Points) > 0 && (counts(t.Points[0].Position) || counts(t.Points[len(t.Points)-1].Position))
	case d.Status == nil && (d.Modality == treaty.ModalitySeismic || d.Modality == treaty.ModalityInfrasound):
		// Seismic and infrasound stations may be hundreds of kilometres from the source. [Judge.witnessed] checks the
		// event's place instead, after the search.
		return true
	}
	return counts(d.Pose.Position)
}

// plotPosition returns the position that a detection's range and bearing point to.
func plotPosition(d *treaty.Detection) treaty.Position {
	r := d.RangeBearing
	east, north := num.Sincos(float64(r.Azimuth.Urad) / 1e6)
	metres := float64(r.RangeMm) / 1000
	return ground.Shifted(d.Pose.Position, num.Mul(metres, east), num.Mul(metres, north), 0)
}

// witnessed reports whether enough of the nations that detected the event e are watchers of its place. Either all of
// them must be watchers, or at least two (event.Backing).
func (j *Judge) witnessed(e *event.Event) bool {
	w, n := j.atlas.Watches.At(e.Position, e.Time), 0
	for _, k := range e.Nations {
		if w.Counts(k) {
			n++
		}
	}
	return n >= min(len(e.Nations), event.Backing)
}

// countedEvidence returns the evidence of the nations that w accepts as watchers. If the accord names no watchers, that
// is all evidence. It does not change ev.
func countedEvidence(ev []*event.Evidence, w treaty.WatcherSet) []*event.Evidence {
	if !w.Named() {
		return ev
	}
	var out []*event.Evidence
	for _, e := range ev {
		if w.Counts(e.Nation) {
			out = append(out, e)
		}
	}
	return out
}

// satisfiesWatch reports whether an assessment meets the accord's requirements at the event's final position. Every
// nation whose evidence was used must count as a watcher there. In addition e, the number of liars that the assessment
// allowed for, must be at least the number that the accord requires there.
//
// The check is needed because the nations and e were chosen for the position that the search first estimated. That
// position may lie in a neighbouring area with other watchers.
func (j *Judge) satisfiesWatch(a *treaty.Assessment, used []treaty.Nation, e int) bool {
	w := j.atlas.Watches.At(a.Position, a.Time)
	return e >= w.Resilience && !slices.ContainsFunc(used, func(k treaty.Nation) bool { return !w.Counts(k) })
}
