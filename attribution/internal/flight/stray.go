package flight

import (
	"slices"

	"truceline/attribution/internal/motion"
)

// longestStray bounds a radar's tracks of birds, cars and nothing at all, in seconds. A real counter-drone radar had 96
// an hour. One in 17 lasted over 20 s, and the longest 62 s.
const longestStray = 120

// mayBeStray reports whether a track is slow, of one radar alone among its nation's sensors, and has no class that
// flies. A liar that copies it must not make a target of it.
func (p *Picture) mayBeStray(tr *track) bool {
	if !isRadar(tr.sensor.modality) || tr.length() >= longestStray || commonClass(tr) != 0 {
		return false
	}
	if c := fit(tr.plots); c.Speed() >= birdSpeed {
		return false
	}
	return !slices.ContainsFunc(p.tracks, func(o *track) bool {
		common := motion.Elapsed(max(tr.first().t, o.first().t), min(tr.last().t, o.last().t))
		return common >= resolvedFor && o.nation() == tr.nation() && o.sensor != tr.sensor &&
			o.coincides(tr) && o.passesPlot(tr.around(o.first().t, 1)[0])
	})
}
