package sensor

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"truceline/attribution/sight"
	"truceline/sensorio"
	"truceline/sensorio/thinning"
	"truceline/treaty"
)

const roundsAdvice = "send plots with a track number and a height, or each origin with its predicted impact"

// roundFormats are the formats that can carry the trajectory of a shell or rocket that a weapon radar has tracked.
var roundFormats = []string{"asterix", "sapient", "cot", "ndjson", "cbor", "signed"}

// weaponRadarWarnings returns a warning for each weapon radar of a source, if the source's format cannot carry the
// trajectory of a projectile.
func weaponRadarWarnings(s *sensorio.SourceConfig) (warnings []string) {
	name := s.Decoder.Name()
	if slices.ContainsFunc(roundFormats, func(f string) bool { return strings.Contains(name, f+"/") }) {
		return nil
	}
	for _, st := range s.Stations {
		if st.Modality == treaty.ModalityWeaponRadar {
			warnings = append(warnings, fmt.Sprintf(
				"source %s: weapon radar %s will locate no gun, as its format (%s) has no rounds: use one of %s",
				s.ID, st.Sensor, name, strings.Join(roundFormats, ", ")))
		}
	}
	return warnings
}

// roundCheck finds weapon radars whose reports never yield a complete trajectory. It joins their reports as a node
// would.
type roundCheck struct {
	stream *thinning.Stream
	now    treaty.Time
	// for each weapon radar that has reported: whether it yielded a complete trajectory
	hasRound map[treaty.SensorID]bool
}

func newRoundCheck() *roundCheck {
	c := &roundCheck{hasRound: map[treaty.SensorID]bool{}}
	cfg := thinning.Config{Extrapolate: sight.Extrapolate}
	c.stream = thinning.NewStream(cfg, func(_ treaty.Time, d *treaty.Detection) {
		if t := d.Trajectory; t != nil && !c.hasRound[d.Sensor] {
			c.hasRound[d.Sensor] = t.Launch != nil && t.Impact != nil ||
				sight.MayBeBallistic(d) && sight.FlightOf(d) != nil
		}
	})
	return c
}

func (c *roundCheck) add(d treaty.Detection) {
	if d.Modality != treaty.ModalityWeaponRadar || d.Status != nil || d.Gap != nil || c.hasRound[d.Sensor] ||
		len(c.hasRound) >= maxProblems {
		return
	}
	c.hasRound[d.Sensor], c.now = false, max(c.now, d.Time.Value)
	c.stream.Add(c.now, &d)
}

// warnings returns a warning for each weapon radar whose reports yield no complete trajectory.
func (c *roundCheck) warnings() (warnings []string) {
	c.stream.Close()
	for _, id := range slices.Sorted(maps.Keys(c.hasRound)) {
		if !c.hasRound[id] {
			warnings = append(warnings, fmt.Sprintf(
				"the reports of weapon radar %s show no round from its origin to its impact: %s", id, roundsAdvice))
		}
	}
	return warnings
}
