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
	out := make([]event.Event, 0, len(fs))
	var sure []found // noise must not claim the sights of a shot that nobody heard
	for i := range fs {
		if f := &fs[i]; f.before != nil {
			out = append(out, *f.before)
		} else {
			s.place(f)
			out = append(out, s.event(f))
			out[i].MayBeNoise = out[i].MayBeNoise || s.isPartOfLightning(f, fs)
		}
		if !out[i].MayBeNoise {
			sure = append(sure, fs[i])
		}
	}
	heard := fs
	for _, f := range s.unheard(sure, j.p.MaxEvents-len(fs)) {
		// Other sensors confirm sounds that seemed to be noise. As two events, the shot would be two breaches.
		if i := slices.IndexFunc(heard, f.coincides); i >= 0 {
			out[i].MayBeNoise = false
		} else if !f.fit.onlyFelt() || !j.offTheLine(s, &f) {
			fs, out = append(fs, f), append(out, s.event(&f))
		}
	}
	for i := range fs {
		if fs[i].before == nil {
			out[i].OfOthers, out[i].Borrowed = s.ofOthers(fs, i), s.borrowed(fs, i)
		}
	}
	return out
}
