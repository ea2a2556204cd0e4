package flight

import (
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/internal/motion"
	"truceline/treaty"
)

// originOf returns the passage by which the object of the tracks `dives` came to a blast, and the object's tracks. It
// returns nil if the origin is in doubt (rule F5 in doc.go).
func (p *Picture) originOf(dives []*track, blast treaty.Time, w treaty.WatcherSet) (*Passage, []*track) {
	oldest := blast.Add(-event.StrikeLookback)
	recent := func(tracks []*track, counts func(*track) bool) []*track {
		return slices.DeleteFunc(slices.Clone(tracks), func(tr *track) bool {
			return tr.last().t < oldest || tr.first().t > blast || len(tr.plots) < 3 || !counts(tr)
		})
	}
	proof := traceBack(dives, recent(p.witnesses, func(tr *track) bool { return tr.countsIn(w) }), blast, w,
		(*track).isUnbrokenAt)
	g := p.passageOn(proof, w)
	if g == nil || g.Kind == 0 || p.isFlock(g, proof.legs) {
		return nil, nil
	}
	// A doubt needs less than a proof: its tracks may have gaps, be late, or be those of an omitted nation.
	all := traceBack(dives, recent(p.tracks, func(tr *track) bool { return w.Counts(tr.nation()) }), blast, w,
		(*track).mayShowAt)
	// A party can stage a drone's strike by a round trip, and a long wait beyond the line must not conceal that. A
	// munition is judged by its passage, wherever it was before.
	arrived, seen := all.firstOn[g.middle.to]
	mayHaveReturned := all.since <= oldest || seen && arrived < motion.Later(g.Time, -overhangS)
	if mayHaveReturned && !g.Kind.IsMunition() || p.meetsAnother(all, g.Time, w) {
		return nil, nil
	}
	return g, proof.legs
}

// passageOn returns the passage that an honest nation's legs have made in the steady part of a trace, or nil.
// If the object has crossed repeatedly, that is its first passage to the side on which it ended.
func (p *Picture) passageOn(f *trace, w treaty.WatcherSet) *Passage {
	by := map[*Passage][]*track{}
	for _, tr := range f.legs {
		for _, c := range tr.crossings {
			// A track that has parted from the object crosses the line with another one.
			if g := p.passageOf[c]; g != nil && g.Time >= f.steadySince && c.t <= f.until[tr] {
				by[g] = append(by[g], tr)
			}
		}
	}
	made := slices.DeleteFunc(slices.Clone(p.followed), func(g *Passage) bool { return honest(w, by[g]) == 0 })
	if len(made) == 0 {
		return nil
	}
	return made[slices.IndexFunc(made, func(g *Passage) bool { return g.Towards == made[len(made)-1].Towards })]
}

// meetsAnother reports whether the object has met a second one since the given time, so that tracks may have jumped
// between them. That is so if one sensor of an honest nation resolved two of the legs. If one of the two may be a false
// track, which a liar can copy, it takes two honest nations.
func (p *Picture) meetsAnother(f *trace, since treaty.Time, w treaty.WatcherSet) bool {
	mayBeFalse := func(tr *track) bool { return tr.mayBeClutter() || p.mayBeStray(tr) }
	var second, solid []*track
	for i, tr := range f.legs {
		if f.until[tr] < since {
			break
		}
		if k := slices.IndexFunc(f.legs[:i], tr.isResolvedFrom); k >= 0 {
			if second = append(second, tr); !mayBeFalse(tr) && !mayBeFalse(f.legs[k]) {
				solid = append(solid, tr)
			}
		}
	}
	return honest(w, solid) > 0 || honest(w, second) >= event.Backing
}

// isResolvedFrom reports whether one sensor has plotted both tracks in the same scans, and once side by side. In a
// turn, two tracks of one object can overlap in time, but they then alternate. And a track can begin with the plots of
// a distant object.
func (tr *track) isResolvedFrom(o *track) bool {
	const scans, besideM = 3, 400
	if tr.sensor != o.sensor {
		return false
	}
	both, beside, halfScanS := 0, false, min(tr.scanS(), o.scanS())/2
	for _, p := range tr.plots {
		if qs := o.between(motion.Later(p.t, -halfScanS), motion.Later(p.t, halfScanS)); len(qs) > 0 {
			both, beside = both+1, beside || isWithin(p, qs[0], besideM+p.noise)
		}
	}
	return both >= scans && beside
}
