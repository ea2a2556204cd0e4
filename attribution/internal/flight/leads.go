package flight

import (
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/internal/motion"
	"truceline/treaty"
)

// FastCrossings returns the crossings of the line that may be a munition's. It omits those of the passages for which
// `judged` is true.
func (p *Picture) FastCrossings(judged func(members []treaty.Ref) bool) (leads []event.Lead) {
	for _, tr := range p.tracks {
		for _, c := range tr.crossings {
			g := p.passageOf[c]
			if course := fit(tr.measured(c.t)); p.passageOf == nil || course.Speed() < fastSpeedMps || tr.hasShellClass() ||
				g != nil && slices.Contains(g.crossings, c) && judged(g.Event().Members) {
				continue
			}
			leads = append(leads, event.Lead{Ref: c.after.source.Ref, Nation: c.nation(), Time: c.t, At: c.position()})
		}
	}
	return leads
}

// Approach is a track's crossing of the line, with its speed there in m/s.
type Approach struct {
	event.Lead
	SpeedMps float64
}

// Approaches returns the crossings of the line that may be no shell's. A passage needs those of at least two nations:
// it has two more nations than may lie, and is a shell's if an honest nation says so (see measurement.kind).
func (p *Picture) Approaches() (all []Approach) {
	for _, tr := range p.tracks {
		for _, c := range tr.crossings {
			if course := fit(tr.measured(c.t)); !tr.hasShellClass() || course.Speed() >= shellSpeedMps {
				all = append(all, Approach{event.Lead{Nation: c.nation(), Time: c.t, At: c.position()}, course.Speed()})
			}
		}
	}
	return all
}

// Dives returns, for each track that may have ended in a strike within the given period, the places and times at which
// that strike may have happened, one for each second.
func (p *Picture) Dives(from, until treaty.Time) (dives [][]event.Lead) {
	for _, tr := range p.tracks {
		last := tr.last()
		if p.passageOf == nil || last.t > motion.Later(until, diveAfterS) || motion.Later(last.t, diveBeforeS) < from ||
			len(tr.plots) < 3 || !tr.flies() {
			continue
		}
		var ends []event.Lead
		frame := ground.NewFrame(last.source.Detection.Pose.Position)
		for s := -diveAfterS; s <= diveBeforeS; s++ {
			if t := motion.Later(last.t, float64(s)); t >= from && t < until && tr.mayBeDownAfter(float64(max(0, s))) {
				at := frame.Position(frame.FromECEF(tr.course.At(t)))
				ends = append(ends, event.Lead{Ref: last.source.Ref, Nation: tr.nation(), Time: t, At: at})
			}
		}
		if len(ends) > 0 {
			dives = append(dives, ends)
		}
	}
	return dives
}
