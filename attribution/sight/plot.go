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

// Crossings, forbidden flights and parked weapons are detected by repeated sightings. A sensor's plots (measured
// positions) are associated into tracks. A track that violates a clause yields an Act, and the acts that several
// nations saw form an event:
//
//	plots ──one sensor──► tracks ──map and clauses──► acts ──several nations──► Event
//
// Each sensor must confirm an act from its own plots alone. A liar can therefore add acts, but cannot corrupt another
// nation's.

// plot is one measured position of a moving or stationary object.
type plot struct {
	ref        treaty.Ref
	t          treaty.Time
	at         ground.Vec // in the sensor's frame
	ee, en, nn float64    // covariance of the random error, m²
	biasM2     float64    // variance of the systematic error from the sensor's position and north alignment
	class      treaty.EventClass
	owner      treaty.Party // the party whose markings the sensor read, if any

	independent bool
	fast        bool // set for a shell, bomb, missile or aircraft
}

// sensor holds the plots of one device, sorted by time.
type sensor struct {
	nation   treaty.Nation
	modality treaty.Modality
	frame    ground.Frame
	plots    []plot
	tracks   []*track // tracks formed from the plots
}

// groundNorthSigmaRad is the error of a ground radar's north alignment: 0.2 degree, as surveyed with a compass and a
// landmark.
const groundNorthSigmaRad = 0.0035

// isPlot reports whether d is a measured position of a vehicle, tank, person or drone. An object's report of its own
// position does not count.
func isPlot(d *treaty.Detection) bool {
	switch d.MotionClass() {
	case treaty.ClassVehicle, treaty.ClassTank, treaty.ClassPerson, treaty.ClassUAV:
	default:
		return false
	}
	return (d.Location != nil || d.RangeBearing != nil) && !event.SelfReported(d)
}

// sensorKey identifies a sensor among those of all nations.
type sensorKey struct {
	nation treaty.Nation
	sensor treaty.SensorID
}

// plotsBySensor groups the plots in ev by sensor, ordered by nation. ev must be sorted by event.Sort.
func (j *Finder) plotsBySensor(ev []*event.Evidence) []*sensor {
	index := map[sensorKey]*sensor{}
	var out []*sensor
	for _, e := range ev {
		d := e.Detection
		if !event.Counts(j.accord, d) || !isPlot(d) {
			continue
		}
		k := sensorKey{e.Nation, d.Sensor}
		w := index[k]
		if w == nil {
			w = &sensor{nation: e.Nation, modality: d.Modality, frame: ground.NewFrame(d.Pose.Position)}
			index[k] = w
			out = append(out, w)
		}
		w.plots = append(w.plots, w.plotOf(e))
	}
	slices.SortStableFunc(out, func(a, b *sensor) int { return cmp.Compare(a.nation, b.nation) })
	return out
}

func (w *sensor) plotOf(e *event.Evidence) plot {
	d := e.Detection
	p := plot{ref: e.Ref, t: d.Time.Value, class: d.MotionClass(), owner: d.Owner, independent: e.Independent}
	if l := d.Location; l != nil {
		p.at = w.frame.Local(l.Position)
		p.ee, p.en, p.nn = float64(float64(l.Covariance.EE)/1e6), float64(float64(l.Covariance.EN)/1e6),
			float64(float64(l.Covariance.NN)/1e6)
		p.biasM2 = num.Sq(sharedSigmaM)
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
	p.biasM2 = num.Sq(num.Mul(dist, groundNorthSigmaRad)) + num.Sq(surveySigmaM) + num.Sq(float64(d.Pose.SigmaMm)/1000)
	return p
}

// actTimeMargin is three sigmas of an act's time (actTimeSigma). If a line, zone or clause changes within this margin
// of an act, it is unknown whether the act or the change came first.
const actTimeMargin = 22500 * time.Millisecond

// splitAtChanges splits a sensor's plots at each time when a line, zone or clause changes, so that no track spans a
// change. An object that is already beyond a line when the line takes effect has then not crossed it. Plots within
// actTimeMargin of a change are dropped, and so are all plots from before the last change of a line or zone.
func (j *Finder) splitAtChanges(w *sensor) (out []*sensor) {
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
	for _, t := range j.atlas.Changed.Between(rest[0].t.Add(-actTimeMargin), rest[len(rest)-1].t.Add(actTimeMargin)) {
		stretch(rest[:from(t.Add(-actTimeMargin))])
		if _, drawn := slices.BinarySearch(j.atlas.Redrawn, t); drawn {
			out = nil
		}
		rest = rest[from(t.Add(actTimeMargin)):]
	}
	stretch(rest)
	return out
}
