package sound

import (
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/treaty"
)

// Finder finds shots under one accord: what goes off, and is heard, or otherwise told of. It is immutable.
type Finder struct {
	accord *treaty.Accord
	p      Params
	atlas  *ground.Atlas
}

// New needs constants that Validate finds nothing wrong with.
func New(a *treaty.Accord, p Params) *Finder { return &Finder{a, p, ground.NewAtlas(a)} }

// Events finds the shots in some evidence.
func (j *Finder) Events(m *PreparedEvidence) []event.Event { return j.Again(m, nil, 0) }

func (j *Finder) eventsOf(s *scene) []event.Event {
	fs := s.searchAll(gridCells, j.p.MaxEvents)
	for i := range fs {
		if fs[i].before == nil {
			s.place(&fs[i])
		}
	}
	fs = append(fs, s.unheard(fs, j.p.MaxEvents-len(fs))...)
	fs = slices.DeleteFunc(fs, func(f found) bool { return f.fit.onlyFelt() && j.offTheLine(s, &f) })
	out := make([]event.Event, 0, len(fs))
	for i := range fs {
		if fs[i].before != nil {
			out = append(out, *fs[i].before)
		} else {
			e := s.event(&fs[i])
			e.OfOthers, e.Borrowed = s.ofOthers(fs, i), s.borrowed(fs, i)
			out = append(out, e)
		}
	}
	return out
}
