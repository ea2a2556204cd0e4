package plan

import (
	"fmt"
	"slices"
	"strings"

	"truceline/testnet/scenario"
	"truceline/treaty"
	"truceline/treaty/lint"
)

// farMm is the distance from the line beyond which a microphone hears none of the shots.
const farMm = 25_000_000

// countMicrophones counts each nation's microphones in each stretch, and fills in each stretch's `Trust` field. It
// warns of sensors that attribution will ignore, and fails if no microphone is near the line.
func (r *Report) countMicrophones() error {
	f, a := r.field, r.field.net.Accord
	var far, foreign []treaty.SensorID
	swapped := 0
	for _, m := range f.microphones {
		if mm, _ := a.FromLine(m.At, f.At); mm > farMm {
			far = append(far, m.ID)
			other := treaty.Position{LatE7: m.At.LonE7, LonE7: m.At.LatE7}
			if mm, _ := a.FromLine(other, f.At); other.Check() == nil && mm <= farMm {
				swapped++
			}
			continue
		}
		if !a.MicrophonesAt(m.At, f.At).Counts(m.Nation) {
			foreign = append(foreign, m.ID)
			continue
		}
		along, _ := a.Along(m.At, f.At)
		r.stretchAt(float64(along) / 1e6).Microphones[m.Nation]++
	}
	remedy := "check lat and lon"
	if 2*swapped > len(far) {
		remedy = "lat and lon seem to be swapped"
	}
	if len(far) == len(f.microphones) {
		return fmt.Errorf("no microphone stands within %d km of the line: %s", farMm/1_000_000, remedy)
	}
	r.warnOfRows(far, fmt.Sprintf("Microphones over %d km from the line hear nothing; %s", farMm/1_000_000, remedy))
	r.warnOfRows(foreign, "The judge ignores microphones in a stretch that their nation does not watch")
	if n := f.Sensors.Others; n > 0 {
		r.warn("Only microphones, arrays, weapon radars and air radars are played. Rows of other sensors: %d.", n)
	}
	if !slices.ContainsFunc(f.microphones, func(m scenario.Microphone) bool { return !m.Recorder }) {
		r.warn("No microphone has a classifier. Recorders alone never give a breach: they cannot tell a launch from an impact.")
	}
	var unused []treaty.SensorID
	for _, radar := range f.radars {
		if !a.WatchAt(radar.Faces, f.At).Counts(radar.Nation) {
			unused = append(unused, radar.ID)
		}
	}
	r.warnOfRows(unused, "The judge ignores weapon radars at a stretch that their nation does not watch")
	r.warnOfRadars()
	for i := range r.Stretches {
		r.assessTrust(&r.Stretches[i])
		r.warnOfFewRadars(&r.Stretches[i])
	}
	if slices.ContainsFunc(r.Stretches, func(s Stretch) bool { return !s.watch.Named() }) {
		r.warn("Where the accord names no watchers, any member can claim sensors, and so raise e or invent shots. " +
			"No number of nations is given there. Name watchers for each stretch.")
	}
	return nil
}

// assessTrust fills in s.Trust: how many nations can invent or hide a breach in the stretch. Watchers without a
// microphone there are left out, because they contribute no evidence.
func (r *Report) assessTrust(s *Stretch) {
	if !s.watch.Named() {
		return
	}
	var present, absent []treaty.Nation
	for _, k := range s.Watchers {
		if s.Microphones[k] > 0 {
			present = append(present, k)
		} else {
			absent = append(absent, k)
		}
	}
	if len(absent) > 0 {
		r.warn("Stretch %s has watchers without a microphone there: %s.", s.ID, join(absent))
	}
	if len(present) == 0 {
		present = s.Watchers[:1] // keep one watcher: an empty list would mean that every nation counts
	}
	deployed := treaty.Stretch{Watchers: treaty.ListOf(present...), Resilience: uint32(s.watch.Resilience)}
	x := lint.Exposures(&treaty.Accord{Policy: r.field.Accord.Policy, Stretches: []treaty.Stretch{deployed}})[0]
	s.Trust = &Trust{Resilience: x.Resilience, Invent: x.Invent, Hide: x.Hide}
}

func (r *Report) warn(format string, args ...any) {
	r.Warnings = append(r.Warnings, fmt.Sprintf(format, args...))
}

// warnOfRows names the first few microphones to which a warning applies.
func (r *Report) warnOfRows(rows []treaty.SensorID, text string) {
	const listed = 5
	switch {
	case len(rows) > listed:
		r.warn("%s: %s and %d more.", text, join(rows[:listed]), len(rows)-listed)
	case len(rows) > 0:
		r.warn("%s: %s.", text, join(rows))
	}
}

func join[T ~string](items []T) string {
	texts := make([]string, len(items))
	for i, item := range items {
		texts[i] = string(item)
	}
	return strings.Join(texts, ", ")
}
