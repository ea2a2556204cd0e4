package event

import (
	"cmp"
	"slices"

	"truceline/treaty"
)

// Evidence is one detection with its place in the ledger.
type Evidence struct {
	Ref       treaty.Ref // the record id of the seal, and the index in its batch
	Nation    treaty.Nation
	Detection *treaty.Detection
	// Independent says that the batch was sealed before anybody could have copied it.
	Independent bool
}

// Sort orders evidence by time, nation, sensor, content and ref, and drops repeats: of one content of one nation, the
// first independent one counts. The content's hash, which costs more than all the rest, is asked for only where one
// sensor reports two things of one moment.
func Sort(ev []Evidence) []*Evidence {
	type dated struct {
		t  treaty.Time
		at int // into ev
	}
	order := make([]dated, 0, len(ev))
	for i := range ev {
		if d := ev[i].Detection; d != nil {
			order = append(order, dated{d.Time.Value, i})
		}
	}
	moment := func(a, b dated) int {
		if a.t != b.t {
			return cmp.Compare(a.t, b.t)
		}
		x, y := &ev[a.at], &ev[b.at]
		return cmp.Or(cmp.Compare(x.Nation, y.Nation), cmp.Compare(x.Detection.Sensor, y.Detection.Sensor))
	}
	slices.SortFunc(order, moment)
	out := make([]*Evidence, 0, len(order))
	for i := 0; i < len(order); {
		had := len(out)
		out = append(out, &ev[order[i].at])
		for n := i + 1; n < len(order) && moment(order[i], order[n]) == 0; n++ {
			out = append(out, &ev[order[n].at])
		}
		i += len(out) - had
		out = out[:had+unrepeated(out[had:])]
	}
	return out
}

// unrepeated orders what one sensor reports of one moment, drops repeats, and says how many are left.
func unrepeated(ev []*Evidence) int {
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

// Heard reports whether a detection is an arrival that the fit understands.
func Heard(d *treaty.Detection) bool {
	if d.Arrival == nil || d.Modality != treaty.ModalityAcoustic {
		return false
	}
	p := d.Arrival.Phase
	return p == treaty.PhaseMuzzleBlast || p == treaty.PhaseUnknown || p == treaty.PhaseImpactBlast
}

// Counts reports whether a detection may count under this accord: only the real world, except in an exercise.
func Counts(a *treaty.Accord, d *treaty.Detection) bool {
	return d.Mode == treaty.ModeReal || a.Exercise && d.Mode != treaty.ModeTest
}

// IsWitness reports whether a detection that counts may tell of a shot. Where an aircraft, a vehicle or a person is says
// nothing of one beside it, and drones say it themselves, unsigned (sensorio/remoteid): taken for a witness, a
// transmitter for a few euros would be one more nation and one more way of sensing. What they do is judged apart
// (packages sight and flight).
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
