package events

import (
	"slices"
	"time"

	"truceline/internal/wgs84"
	"truceline/treaty"
)

// linkBatteries gives the guns of a dispersed battery one toll. They form several barrages, because a barrage's rounds
// must all be near its centre. Here each gun need only be near another that fires with it.
func (g *groups) linkBatteries() {
	const spacingM, together = 700, time.Minute
	if !slices.ContainsFunc(g.members, func(m *Member) bool { return m.Reports != nil }) {
		return
	}
	var recent []int
	for i, m := range g.members {
		if !m.isConfirmed() || !m.isShot() || !treaty.ClassLaunch.Covers(m.sensed.Class) {
			continue
		}
		recent = slices.DeleteFunc(recent, func(j int) bool {
			return m.Verdict.Time.Sub(g.members[j].Verdict.Time) > together
		})
		for _, j := range recent {
			if g.occurrences.leadOf(i) != g.occurrences.leadOf(j) &&
				wgs84.Apart(m.sensed.Position, g.members[j].sensed.Position) <= spacingM {
				g.occurrences.merge(j, i)
			}
		}
		recent = append(recent, i)
	}
}
