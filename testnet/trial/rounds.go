package trial

import (
	"cmp"
	"slices"

	"truceline/attribution"
	"truceline/attribution/sight"
	"truceline/sensorio/thinning"
	"truceline/treaty"
)

// joinRounds joins the weapon radars' single measurements into trajectories, as each nation's node does before sealing.
// It does not change ev.
func joinRounds(ev []attribution.Evidence) []attribution.Evidence {
	isPlot := func(e attribution.Evidence) bool {
		d := e.Detection
		return d.Modality == treaty.ModalityWeaponRadar && (d.Location != nil || d.RangeBearing != nil)
	}
	if !slices.ContainsFunc(ev, isPlot) {
		return ev
	}
	var plots, out []attribution.Evidence
	for _, e := range ev {
		if isPlot(e) {
			plots = append(plots, e)
		} else {
			out = append(out, e)
		}
	}
	slices.SortStableFunc(plots, func(a, b attribution.Evidence) int {
		return cmp.Or(cmp.Compare(a.Nation, b.Nation), cmp.Compare(a.Detection.Time.Value, b.Detection.Time.Value))
	})
	var e attribution.Evidence
	cfg := thinning.Config{Extrapolate: sight.Extrapolate}
	stream := thinning.NewStream(cfg, func(_ treaty.Time, d *treaty.Detection) {
		out = append(out, attribution.Evidence{Nation: e.Nation, Independent: e.Independent, Detection: d})
	})
	for _, next := range plots {
		if next.Nation != e.Nation {
			stream.Close()
		}
		e = next
		stream.Add(e.Detection.Time.Value, e.Detection)
	}
	stream.Close()
	return out
}
