package incursion

import (
	"cmp"
	"slices"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/sensorio/groundradar"
	"truceline/treaty"
)

// sensorKey identifies a sensor among those of all nations.
type sensorKey struct {
	nation   treaty.Nation
	id       treaty.SensorID
	modality treaty.Modality
}

// Plot is one measured position of a vehicle or a person.
type Plot struct {
	sensor     sensorKey
	ref        treaty.Ref
	window     treaty.Window
	time       treaty.Time
	at         ground.Vec // earth-centred, on the ellipsoid
	origin     treaty.Position
	varianceM2 float64           // along the axis of the greatest error, roughly
	class      treaty.EventClass // UNDETERMINED unless the sensor itself has classified the object
	spot       groundradar.Spot
	airborne   bool
	track      string // the sensor's own name for the track, if any
}

const (
	// maxQueued bounds a nation's plots between two updates. Further plots are dropped.
	maxQueued = 1 << 16
	// maxAhead is how far beyond its window a plot may be dated, which allows for a sensor's wrong clock.
	maxAhead = time.Minute
	// A plot that is flyingM above the ground is dropped. A lower one is tracked, since its height may be in error.
	flyingM = 100
	// A plot with an error above vagueM is dropped, since it fits any track.
	vagueM = 250
)

// Queue holds plots until their window is complete. Batches arrive in any order, but a tracker needs its plots in order
// of time. The zero value is an empty queue.
type Queue struct{ waiting map[treaty.Nation][]Plot }

// Add queues the plots of a revealed batch.
func (q *Queue) Add(a *treaty.Accord, seal treaty.Hash, b *treaty.Batch) {
	if q.waiting == nil {
		q.waiting = map[treaty.Nation][]Plot{}
	}
	latest := b.Window.End(a.Policy.Window()).Add(maxAhead)
	for i := range b.Detections {
		d := &b.Detections[i]
		if !isPlot(d) || !event.Counts(a, d) || d.Time.Value > latest || len(q.waiting[b.Nation]) == maxQueued {
			continue
		}
		p := locate(d)
		p.sensor, p.window = sensorKey{b.Nation, d.Sensor, d.Modality}, b.Window
		p.ref = treaty.Ref{Seal: seal, Index: uint32(i)}
		q.waiting[b.Nation] = append(q.waiting[b.Nation], p)
	}
}

// Take removes and returns the plots of the windows up to `last`, sorted by sensor and time.
func (q *Queue) Take(last treaty.Window) (plots []Plot) {
	for nation, all := range q.waiting {
		var later []Plot
		for i := range all {
			if all[i].window <= last {
				plots = append(plots, all[i])
			} else {
				later = append(later, all[i])
			}
		}
		q.waiting[nation] = later
	}
	slices.SortFunc(plots, func(a, b Plot) int {
		return cmp.Or(cmp.Compare(a.sensor.nation, b.sensor.nation), cmp.Compare(a.sensor.id, b.sensor.id),
			cmp.Compare(a.time, b.time), a.ref.Compare(b.ref))
	})
	return plots
}

func isPlot(d *treaty.Detection) bool {
	return tracksGround(d.Modality) && (d.Location != nil || d.RangeBearing != nil) &&
		(event.OnGround(d) || groundradar.Unclassified(d)) && !event.SelfReported(d) &&
		groundradar.AboveGround(d) < flyingM && groundradar.ErrorM(d) <= vagueM
}

func tracksGround(m treaty.Modality) bool {
	return m == treaty.ModalityRadar || m == treaty.ModalityCamera || m == treaty.ModalityLidar
}

// locate converts a detection's measurement to a plot.
func locate(d *treaty.Detection) Plot {
	p := Plot{
		time: d.Time.Value, class: d.MotionClass(), track: d.Track(), spot: groundradar.SpotOf(d),
		varianceM2: num.Sq(groundradar.ErrorM(d)), airborne: groundradar.AboveGround(d) > 0,
	}
	if groundradar.Unclassified(d) {
		p.class = treaty.ClassUndetermined
	}
	if l := d.Location; l != nil {
		p.origin = level(l.Position)
		p.at = ground.ECEF(p.origin)
		return p
	}
	r := d.RangeBearing
	rangeM := float64(r.RangeMm) / 1000
	if e := r.Elevation; e != nil {
		_, cos := num.Sincos(float64(e.Urad) / 1e6)
		rangeM = num.Mul(rangeM, cos)
	}
	p.origin = level(d.Pose.Position)
	frame := ground.NewFrame(p.origin)
	east, north := num.Sincos(float64(r.Azimuth.Urad) / 1e6)
	p.at = frame.Surface(num.Mul(rangeM, east), num.Mul(rangeM, north), 0)
	return p
}

func level(p treaty.Position) treaty.Position { return treaty.Position{LatE7: p.LatE7, LonE7: p.LonE7} }

// advance returns the point `from`, displaced by k times the vector `by`.
func advance(from, by ground.Vec, k float64) ground.Vec {
	return ground.Vec{from[0] + num.Mul(k, by[0]), from[1] + num.Mul(k, by[1]), from[2] + num.Mul(k, by[2])}
}

func squaredDistance(a, b ground.Vec) float64 { return a.Sub(b).Dot(a.Sub(b)) }
