package sound

import (
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/treaty"
)

// Finder detects and locates shots and other blasts under one accord. It is immutable.
type Finder struct {
	accord *treaty.Accord
	p      Params
	atlas  *ground.Atlas
	ctx    interface{ Err() error } // nil unless set by WithCancel
}

// New returns a Finder for an accord. p must have passed Validate.
func New(a *treaty.Accord, p Params) *Finder {
	return &Finder{accord: a, p: p, atlas: ground.NewAtlas(a)}
}

// WithCancel returns a copy of j whose searches and reviews end early once ctx.Err returns an error. Their results are
// then incomplete, and must be discarded.
func (j *Finder) WithCancel(ctx interface{ Err() error }) *Finder {
	c := *j
	c.ctx = ctx
	return &c
}

// Under returns a copy of j for an accord that differs from j's only in its policy.
func (j *Finder) Under(a *treaty.Accord) *Finder {
	c := *j
	c.accord = a
	return &c
}

// Cancelled reports whether the context that was passed to WithCancel has ended.
func (j *Finder) Cancelled() bool { return j.ctx != nil && j.ctx.Err() != nil }

func (b *bundle) cancelled() bool { return b.Budget.IsSpent() || b.finder.Cancelled() }

func (s *scene) cancelled() bool { return s.bundle.cancelled() }

// Events returns the events in m, by a full search.
func (j *Finder) Events(m *PreparedEvidence) []event.Event { return j.Again(m, nil, 0) }

// eventsOf searches a scene for acoustic events, and then for events that only sight lines (bearings, radar tracks and
// the like) show.
func (j *Finder) eventsOf(s *scene) []event.Event {
	fs := s.searchAll(gridCells, j.p.MaxEvents)
	if s.cancelled() {
		return []event.Event{}
	}
	out := make([]event.Event, 0, len(fs))
	// `sure` collects the events that are not suspected of being noise. Only those may claim bearings or radar tracks.
	// Otherwise noise could take the measurements of a real shot that no microphone heard.
	var sure []found
	for i := range fs {
		if f := &fs[i]; f.previous != nil {
			out = append(out, *f.previous)
		} else {
			s.locate(f)
			out = append(out, s.eventIn(f))
			out[i].MayBeNoise = out[i].MayBeNoise || s.isPartOfLightning(f, fs)
		}
		if !out[i].MayBeNoise {
			sure = append(sure, fs[i])
		}
	}
	heard := fs
	for _, f := range s.unheard(sure) {
		// If f coincides with an acoustic event that may be noise, f confirms that event and is not added. If both were
		// kept, one shot would count as two breaches.
		if i := slices.IndexFunc(heard, f.coincides); i >= 0 {
			out[i].MayBeNoise = false
		} else if !f.fit.onlyFelt() || !j.beyondGunRange(s, &f) {
			f.dense = s.isAmidDenseFire(&f, heard)
			fs, out = append(fs, f), append(out, s.event(&f))
		}
	}
	for i := range fs {
		if fs[i].previous == nil && !s.cancelled() {
			out[i].OfOthers, out[i].Borrowed = s.ofOthers(fs, i), s.borrowed(fs, i)
		}
	}
	return out
}
