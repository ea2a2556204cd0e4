package sight

import (
	"cmp"
	"slices"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

// Who crosses a line, flies where nobody may, or leaves a tank in a zone is not heard but seen, again and again. A
// sensor's plots become tracks, a track becomes an act at the moment from which a clause forbids what it does, and what
// several nations saw so is an event:
//
//	plots ──one sensor──► tracks ──map and clauses──► acts ──several nations──► Event
//
// Every sensor is judged by itself and sure by itself, or it says nothing. So a liar adds its own word and spoils
// nobody's.

// plot is one look at something that moves or stands.
type plot struct {
	ref        treaty.Ref
	t          treaty.Time
	at         ground.Vec // in the watcher's frame
	ee, en, nn float64    // m², what differs from plot to plot
	common     float64    // m², what does not: a station's survey, a radar's north
	class      treaty.EventClass
	owner      treaty.Party // whose it is, where the sensor could tell

	independent bool
	fast        bool // a shell, a bomb or a missile
}

// watcher is one sensor, and what it saw, by time.
type watcher struct {
	nation   treaty.Nation
	modality treaty.Modality
	frame    ground.Frame
	plots    []plot
	tracks   []*track // what its plots were joined into
}

// northOff is how far a ground radar's north may be off, radians: 0.2 degree, as surveyed with a compass and a known
// mark.
const northOff = 0.0035

// watched reports whether a detection is a look at something that moves or stands, and no witness of a shot.
func watched(d *treaty.Detection) bool {
	switch d.MotionClass() {
	case treaty.ClassVehicle, treaty.ClassTank, treaty.ClassPerson, treaty.ClassUAV:
	default:
		return false
	}
	return (d.Location != nil || d.RangeBearing != nil) && !event.SelfReported(d)
}

// sensorKey names a sensor among those of all nations.
type sensorKey struct {
	nation treaty.Nation
	sensor treaty.SensorID
}

// watchers sorts out who saw what, in a fixed order; ev is in its order (event.Sort).
func (j *Finder) watchers(ev []*event.Evidence) []*watcher {
	index := map[sensorKey]*watcher{}
	var out []*watcher
	for _, e := range ev {
		d := e.Detection
		if !event.Counts(j.accord, d) || !watched(d) {
			continue
		}
		k := sensorKey{e.Nation, d.Sensor}
		w := index[k]
		if w == nil {
			w = &watcher{nation: e.Nation, modality: d.Modality, frame: ground.NewFrame(d.Pose.Position)}
			index[k] = w
			out = append(out, w)
		}
		w.plots = append(w.plots, w.plotOf(e))
	}
	slices.SortStableFunc(out, func(a, b *watcher) int { return cmp.Compare(a.nation, b.nation) })
	return out
}

func (w *watcher) plotOf(e *event.Evidence) plot {
	d := e.Detection
	p := plot{ref: e.Ref, t: d.Time.Value, class: d.MotionClass(), owner: d.Owner, independent: e.Independent}
	if l := d.Location; l != nil {
		p.at = w.frame.Local(l.Position)
		p.ee, p.en, p.nn = float64(float64(l.Covariance.EE)/1e6), float64(float64(l.Covariance.EN)/1e6),
			float64(float64(l.Covariance.NN)/1e6)
		p.common = num.Sq(commonPlace)
		return p
	}
	r := d.RangeBearing
	az, dist := float64(r.Azimuth.Urad)/1e6, float64(r.RangeMm)/1000
	if r.Elevation != nil {
		_, c := num.Sincos(float64(r.Elevation.Urad) / 1e6)
		dist = num.Mul(dist, c)
	}
	east, north := w.frame.Axes(d.Pose.Position)
	s, c := num.Sincos(az)
	p.at = w.frame.Local(d.Pose.Position)
	for i := range p.at {
		p.at[i] += num.Mul(dist, num.Mul(s, east[i])+num.Mul(c, north[i]))
	}
	along, across := num.Sq(float64(r.SigmaRangeMm)/1000), num.Sq(float64(dist*float64(r.Azimuth.SigmaUrad)/1e6))
	p.ee, p.nn = num.Mul(along, num.Sq(s))+num.Mul(across, num.Sq(c)),
		num.Mul(along, num.Sq(c))+num.Mul(across, num.Sq(s))
	p.en = num.Mul(along-across, num.Mul(s, c))
	p.common = num.Sq(num.Mul(dist, northOff)) + num.Sq(surveySigma) + num.Sq(float64(d.Pose.SigmaMm)/1000)
	return p
}

// actEdge is how near to a change of the accord nobody can say on which side of it an act was: three of atOnceSigma.
const actEdge = 22500 * time.Millisecond

// splitAtChanges splits a sensor's plots at each change of the accord. An act near such a change is not attributed,
// and an object that is beyond a line when the line takes effect has not crossed it. Plots from before the map was
// redrawn are dropped.
func (j *Finder) splitAtChanges(w *watcher) (out []*watcher) {
	rest := w.plots
	from := func(t treaty.Time) int {
		i, _ := slices.BinarySearchFunc(rest, t, func(p plot, t treaty.Time) int { return cmp.Compare(p.t, t) })
		return i
	}
	stretch := func(ps []plot) {
		part := *w
		part.plots = ps
		out = append(out, &part)
	}
	for _, t := range j.atlas.Changed.Between(rest[0].t.Add(-actEdge), rest[len(rest)-1].t.Add(actEdge)) {
		stretch(rest[:from(t.Add(-actEdge))])
		if _, drawn := slices.BinarySearch(j.atlas.Redrawn, t); drawn {
			out = nil
		}
		rest = rest[from(t.Add(actEdge)):]
	}
	stretch(rest)
	return out
}
