package event

import (
	"cmp"
	"slices"

	"truceline/treaty"
)

// Evidence is one detection with its nation and its reference in the ledger.
type Evidence struct {
	Ref       treaty.Ref // the seal's record ID, and the detection's index in the sealed batch
	Nation    treaty.Nation
	Detection *treaty.Detection
	// Independent is true if the batch was sealed before its nation could have copied another nation's detections.
	Independent bool
}

// Watcher is one nation in one area. Each has its own limits on the evidence that is examined.
type Watcher struct {
	Nation treaty.Nation
	Area   treaty.Area
}

// WatcherOf returns the watcher whose limits apply to a detection of nation k. The sensor's place decides.
func WatcherOf(m *treaty.WatchMap, k treaty.Nation, d *treaty.Detection) Watcher {
	return Watcher{k, m.AreaWatchedBy(k, d.Pose.Position, d.Time.Value)}
}

// Sort returns pointers to the elements of ev, ordered by time, nation, sensor, content hash and reference. If a nation
// has identical detections, Sort keeps one: the first that is marked Independent, or else the first of all. Hashing is
// expensive, so it is done only where one sensor has several detections with the same time.
func Sort(ev []Evidence) []*Evidence {
	type dated struct {
		t  treaty.Time
		at int // index into ev
	}
	order := make([]dated, 0, len(ev))
	for i := range ev {
		if d := ev[i].Detection; d != nil {
			order = append(order, dated{d.Time.Value, i})
		}
	}
	byTimeAndSensor := func(a, b dated) int {
		if a.t != b.t {
			return cmp.Compare(a.t, b.t)
		}
		x, y := &ev[a.at], &ev[b.at]
		return cmp.Or(cmp.Compare(x.Nation, y.Nation), cmp.Compare(x.Detection.Sensor, y.Detection.Sensor))
	}
	slices.SortFunc(order, byTimeAndSensor)
	out := make([]*Evidence, 0, len(order))
	for i := 0; i < len(order); {
		had := len(out)
		out = append(out, &ev[order[i].at])
		for n := i + 1; n < len(order) && byTimeAndSensor(order[i], order[n]) == 0; n++ {
			out = append(out, &ev[order[n].at])
		}
		i += len(out) - had
		out = out[:had+sortAndDeduplicate(out[had:])]
	}
	return out
}

// sortAndDeduplicate sorts detections that have the same sensor and time, moves the distinct ones to the front, and
// returns their number.
func sortAndDeduplicate(ev []*Evidence) int {
	if len(ev) < 2 {
		return len(ev)
	}
	type keyed struct {
		id treaty.Hash
		e  *Evidence
	}
	ks := make([]keyed, len(ev))
	for i, e := range ev {
		ks[i] = keyed{e.Detection.ID(), e}
	}
	slices.SortFunc(ks, func(a, b keyed) int {
		ind := 0
		if a.e.Independent != b.e.Independent {
			ind = 1
			if a.e.Independent {
				ind = -1
			}
		}
		return cmp.Or(treaty.CompareHash(a.id, b.id), ind, a.e.Ref.Compare(b.e.Ref))
	})
	n := 0
	for i, k := range ks {
		if i == 0 || ks[i-1].id != k.id {
			ev[n] = k.e
			n++
		}
	}
	return n
}

// Heard reports whether a detection is an acoustic time of arrival of a blast, which package sound can fit.
func Heard(d *treaty.Detection) bool {
	if d.Arrival == nil || d.Modality != treaty.ModalityAcoustic {
		return false
	}
	p := d.Arrival.Phase
	return p == treaty.PhaseMuzzleBlast || p == treaty.PhaseUnknown || p == treaty.PhaseImpactBlast
}

// Counts reports whether a detection's mode, such as real or test, is admissible under the accord. Real detections
// always count. An accord for an exercise admits every mode except ModeTest.
func Counts(a *treaty.Accord, d *treaty.Detection) bool {
	return d.Mode == treaty.ModeReal || a.Exercise && d.Mode != treaty.ModeTest
}

// IsWitness reports whether a detection is admissible as evidence of a shot. The position of an aircraft, a vehicle or
// a person is not admissible, because it does not show that a weapon nearby fired. There is a second reason for drones:
// they broadcast their positions unsigned. If such a broadcast counted, anybody with a cheap transmitter could make one
// more nation and one more type of sensor seem to support a finding. Packages sight and flight judge such positions
// separately.
func IsWitness(a *treaty.Accord, d *treaty.Detection) bool {
	if d.NotFiring {
		return false
	}
	switch d.Class {
	case treaty.ClassVehicle, treaty.ClassTank, treaty.ClassPerson:
		if d.Location != nil || d.RangeBearing != nil {
			return false
		}
	case treaty.ClassUAV, treaty.ClassAircraft, treaty.ClassGlideBomb:
		if d.Location != nil || d.RangeBearing != nil || d.Trajectory != nil {
			return false
		}
	}
	return Counts(a, d)
}
