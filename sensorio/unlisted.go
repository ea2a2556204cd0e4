package sensorio

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"sync"
	"time"

	"truceline/sensorio/inventory"
	"truceline/treaty"
)

// A fixed sensor without a surveyed position can be spoofed from its first message on. A microphone without a range
// gives no coverage, so its destruction raises no alarm. Neither causes an error, so the intake lists such sensors.

const (
	// unlistedFor is how long such a sensor stays on the list after its last message.
	unlistedFor = 24 * time.Hour
	// maxUnlisted bounds Stats.Unlisted.
	maxUnlisted = 2000
)

// Unlisted is a fixed sensor that lacks a surveyed position, or a microphone that lacks a range.
type Unlisted struct {
	Sensor treaty.SensorID `json:"sensor"`
	// Entry is the sensor's line for the inventory, with the position that it has reported. It is empty if the
	// inventory is complete, but the microphone's statuses describe only its clock.
	Entry string `json:"entry,omitempty"`
}

// report is what a sensor has said about itself.
type report struct {
	modality treaty.Modality
	pose     treaty.Pose
	heard    treaty.Time
	// rangeM is the range in the latest status that had one, and sectored means that it held only in some directions.
	rangeM                            int64
	sectored                          bool
	needsPlace, needsRange, clockOnly bool
}

func (r report) lacksRange() bool { return r.rangeM == 0 && (r.needsRange || r.clockOnly) }

// unlistedSensors holds the sensors that may be Unlisted. Beyond maxAnchors it ignores new ones.
type unlistedSensors struct {
	mu      sync.Mutex
	reports map[treaty.SensorID]report
}

// addRange puts the inventory's range into a microphone's status that has none. It leaves a status about the clock
// alone, which does not show that the microphone hears anything. A sensor need not repeat a limit in every status, so
// the last range or sectors that it stated still hold.
func (u *unlistedSensors) addRange(d *treaty.Detection, inv *inventory.Inventory) {
	s := d.Status
	if s == nil || d.Modality != treaty.ModalityAcoustic || s.RangeM > 0 || len(s.Sectors) > 0 || s.Clock != "" {
		return
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	if last := u.reports[d.Sensor]; !last.sectored {
		ranged, listed := *s, inv.Reach(d.Sensor, d.Time.Value)
		ranged.RangeM = min(listed, cmp.Or(last.rangeM, listed))
		d.Status = &ranged
	}
}

// note takes an accepted detection. `unsurveyed` means that its sensor is fixed, and needs the inventory for its
// position.
func (u *unlistedSensors) note(d *treaty.Detection, recv treaty.Time, inv *inventory.Inventory, unsurveyed bool) {
	entry, listed := inv.At(d.Sensor, d.Time.Value)
	microphone, needsPlace := d.Modality == treaty.ModalityAcoustic, unsurveyed && !listed
	if d.Mode != treaty.ModeReal || d.Gap != nil || listed && entry.Mobile || !microphone && !needsPlace {
		return
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	r, known := u.reports[d.Sensor]
	if !known && len(u.reports) >= maxAnchors {
		return
	}
	r.modality, r.pose, r.heard = d.Modality, d.Pose, max(r.heard, recv)
	r.needsPlace, r.needsRange = needsPlace, microphone && (!listed || entry.HearsM == 0)
	if s := d.Status; s != nil && microphone {
		stated := s.RangeM
		for _, c := range s.Sectors {
			stated = max(stated, c.RangeM)
		}
		if r.clockOnly = s.Clock != ""; stated > 0 {
			r.rangeM, r.sectored = stated, len(s.Sectors) > 0
		}
	}
	if u.reports == nil {
		u.reports = map[treaty.SensorID]report{}
	}
	u.reports[d.Sensor] = r
}

// list returns the unlisted sensors, sorted by name.
func (u *unlistedSensors) list(now treaty.Time) (all []Unlisted) {
	u.mu.Lock()
	defer u.mu.Unlock()
	maps.DeleteFunc(u.reports, func(_ treaty.SensorID, r report) bool { return now.Sub(r.heard) > unlistedFor })
	for id, r := range u.reports {
		if r.needsPlace || r.lacksRange() {
			all = append(all, Unlisted{Sensor: id})
		}
	}
	slices.SortFunc(all, func(a, b Unlisted) int { return cmp.Compare(a.Sensor, b.Sensor) })
	all = all[:min(len(all), maxUnlisted)]
	for i := range all {
		if r := u.reports[all[i].Sensor]; r.needsPlace || r.needsRange {
			all[i].Entry = r.entry(all[i].Sensor)
		}
	}
	return all
}

// entry returns a line for the inventory. An unknown range is a placeholder that the inventory refuses, because a guess
// would claim coverage.
func (r report) entry(id treaty.SensorID) string {
	number := func(v int64, unit float64) string { return strconv.FormatFloat(float64(v)/unit, 'f', -1, 64) }
	name, _ := json.Marshal(id) // a JSON string is valid YAML
	p, hears := r.pose.Position, ""
	if r.lacksRange() {
		hears = ", hears: RANGE"
	}
	return fmt.Sprintf("- {sensor: %s, modality: %s, lat: %s, lon: %s, height_m: %s, pose_sigma_m: %s%s}",
		name, r.modality, number(p.LatE7, 1e7), number(p.LonE7, 1e7), number(p.HAEmm, 1000),
		number(r.pose.SigmaMm, 1000), hears)
}
