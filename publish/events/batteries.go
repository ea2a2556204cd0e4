package events

import (
	"slices"
	"time"

	"truceline/internal/wgs84"
	"truceline/publish/barrage"
	"truceline/treaty"
)

// joinWeapons joins neighbouring barrages that share a weapon. A round goes to the barrage with the nearest centre, so
// a weapon that stands between two centres can have rounds in both.
func (g *groups) joinWeapons(reading *barrage.Reading) {
	const reachM = 1400 // measured from the first barrage, so that a line of weapons does not become one event
	var open []*barrage.Barrage
	for _, b := range slices.Backward(reading.Barrages) {
		if isImpacts(&b) {
			continue
		}
		open = slices.DeleteFunc(open, func(o *barrage.Barrage) bool { return b.First.Sub(o.Last) > barrage.Pause })
		i := slices.IndexFunc(open, func(o *barrage.Barrage) bool {
			return o.Class == b.Class && o.Party == b.Party && wgs84.Apart(o.Position, b.Position) <= reachM &&
				shareWeapon(g.membersOf(o.Verdicts), g.membersOf(b.Verdicts))
		})
		if i < 0 {
			open = append(open, &b)
			continue
		}
		open[i].Verdicts, open[i].Last = slices.Concat(open[i].Verdicts, b.Verdicts), max(open[i].Last, b.Last)
		g.joinRounds(open[i])
	}
}

// shareWeapon reports whether a round of each list was fired from the same position without a long pause.
func shareWeapon(a, b []*Member) bool {
	const samePositionM = 300
	return slices.ContainsFunc(a, func(x *Member) bool {
		return slices.ContainsFunc(b, func(y *Member) bool {
			return x.sensed.Time.Sub(y.sensed.Time).Abs() <= barrage.Pause &&
				wgs84.Apart(x.sensed.Position, y.sensed.Position) <= samePositionM
		})
	})
}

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
