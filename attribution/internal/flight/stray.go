package flight

import (
	"slices"

	"truceline/attribution/internal/motion"
)

// longestStrayS bounds the duration of a radar's stray tracks: birds, cars and noise. A real counter-drone radar
// produced 96 stray tracks an hour. One in 17 lasted over 20 s, and the longest lasted 62 s.
const longestStrayS = 120

// confirmedForS is how long another sensor must have shown a track's object.
const confirmedForS = 5

// mayBeStray reports whether tr is a slow, short, unclassified radar track that no other sensor of its nation confirms.
// Such a track may be a bird or noise, and must not count as an air-defence target just because a liar has copied it.
func (p *Picture) mayBeStray(tr *track) bool {
	if !isRadar(tr.sensor.modality) || tr.durationS() >= longestStrayS || commonClass(tr) != 0 {
		return false
	}
	if c := fit(tr.plots); c.Speed() >= birdSpeedMps {
		return false
	}
	return !slices.ContainsFunc(p.tracks, func(o *track) bool {
		common := motion.Elapsed(max(tr.first().t, o.first().t), min(tr.last().t, o.last().t))
		return common >= confirmedForS && o.nation() == tr.nation() && o.sensor != tr.sensor &&
			o.coincides(tr) && o.passesPlot(tr.around(o.first().t, 1)[0])
	})
}
