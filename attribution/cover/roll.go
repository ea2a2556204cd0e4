package cover

import (
	"cmp"
	"slices"
	"time"

	"truceline/attribution/event"
	"truceline/treaty"
)

// Quarter is the period over which a microphone counts as either working or not.
const Quarter = 15 * time.Minute

// Roll records which microphones worked throughout a quarter-hour, according to statuses that were sealed in time.
type Roll struct {
	accord   *treaty.Accord
	begin    treaty.Time
	reported map[Device]Microphone
	failed   map[Device]bool
}

// NewRoll returns an empty Roll for the quarter-hour that starts at begin.
func NewRoll(a *treaty.Accord, begin treaty.Time) *Roll {
	return &Roll{accord: a, begin: begin, reported: map[Device]Microphone{}, failed: map[Device]bool{}}
}

// Begin returns the start of the quarter-hour.
func (r *Roll) Begin() treaty.Time { return r.begin }

// Take notes a detection that reports a microphone's status, or a gap in its data. A status that was sealed late cannot
// add a microphone, because the nation may have seen others' evidence by then. The order of calls does not matter.
func (r *Roll) Take(nation int, d *treaty.Detection, late bool) {
	if d.Modality != treaty.ModalityAcoustic || !event.Counts(r.accord, d) {
		return
	}
	k, end := Device{nation, d.Sensor}, r.begin.Add(Quarter)
	switch s := d.Status; {
	case d.Gap != nil:
		if d.Gap.Begin < end && d.Gap.End > r.begin {
			r.failed[k] = true
		}
	case s == nil || d.Time.Value < r.begin || d.Time.Value >= end:
	case s.System == "ERROR" || s.System == "GOODBYE":
		r.failed[k] = true
	case s.RangeM > 0 && !late:
		m := Microphone{k, d.Pose.Position, s.RangeM}
		if old, ok := r.reported[k]; !ok || m.compare(old) < 0 {
			r.reported[k] = m // keep the shortest range that the sensor reported
		}
	}
}

func (m Microphone) compare(o Microphone) int {
	return cmp.Or(cmp.Compare(m.Nation, o.Nation), cmp.Compare(m.Sensor, o.Sensor), cmp.Compare(m.ReachM, o.ReachM),
		cmp.Compare(m.At.LatE7, o.At.LatE7), cmp.Compare(m.At.LonE7, o.At.LonE7), cmp.Compare(m.At.HAEmm, o.At.HAEmm))
}

// Microphones returns the microphones that worked, sorted by nation and sensor.
func (r *Roll) Microphones() (out []Microphone) {
	for k, m := range r.reported {
		if !r.failed[k] {
			out = append(out, m)
		}
	}
	slices.SortFunc(out, Microphone.compare)
	return out
}
