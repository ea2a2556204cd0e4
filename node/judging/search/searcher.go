package search

import (
	"slices"

	"truceline/attribution"
	"truceline/treaty"
)

// Searcher finds and assesses the events of snapshots. Its results depend on their arguments alone. It keeps the last
// snapshot prepared, as events are mostly assessed right after their search, so it is not safe for concurrent use.
type Searcher struct {
	Judge *attribution.Judge
	// Sightings returns the sightings before an event, such as Sightings.Before. Nil means that there are none.
	Sightings func(*attribution.Event) attribution.Context
	// Cache, unless nil, shares results with other searchers under the same accord.
	Cache Cache

	evidence []attribution.Evidence
	prepared *attribution.Prepared // of evidence, or of earlier evidence while it is stale
	stale    bool
	hash     treaty.Hash // of evidence; zero until it is needed
}

// Result is what a search has found.
type Result struct {
	// Events are those of the snapshot's period, by time. All also has those before and after it.
	Events, All []attribution.Event
	Unjudged    attribution.Unjudged
}

// Assessment is a finding with what is needed to tell whether it is settled.
type Assessment struct {
	treaty.Assessment
	// NothingToJudge marks an event, such as thunder, that the nations need not be asked about.
	NothingToJudge bool
	// AwaitsLanding marks a finding that depends on whether the round is heard to land.
	AwaitsLanding bool
	// Phase is that in which the event was assessed.
	Phase Phase
	// Failed is set by a caller that has caught an internal error. The other fields are then meaningless.
	Failed bool
}

// AwaitsPassage reports whether the assessment is of a strike whose passage has no verdict yet.
func (a *Assessment) AwaitsPassage() bool {
	f := a.Flight
	return f != nil && f.Act == treaty.ActStrike && f.Towards != "" && f.Passage.IsZero()
}

// Find searches a snapshot for events. previous are the Events of the last live search, which only save time; a backfill
// has none.
func (s *Searcher) Find(in *Snapshot, previous []attribution.Event) Result {
	s.use(in)
	r := cached(s, nil, func() (r Result) {
		r.All, r.Unjudged = s.prepare().Search(previous, in.NewSince)
		return r
	})
	r.Events = slices.DeleteFunc(slices.Clone(r.All), func(e attribution.Event) bool {
		return e.Time < in.From || e.Time >= in.Until
	})
	return r
}

// Assess judges an event. all are the events that Find has found in the same snapshot.
func (s *Searcher) Assess(in *Snapshot, all []attribution.Event, e *attribution.Event, g Grounds, phase Phase) Assessment {
	s.use(in)
	examine := func(c attribution.Context) (treaty.Assessment, bool) {
		c.Events, c.Omitted = all, slices.Concat(c.Omitted, in.Omitted)
		return s.prepare().Examine(*e, g.Docket, c)
	}
	a := cached(s, &question{e, g.Docket, phase, in.Omitted}, func() Assessment {
		a := Assessment{Phase: phase}
		a.Assessment, a.AwaitsLanding = examine(attribution.Context{})
		a.NothingToJudge = s.nothingToJudge(e, &a, g.Docket)
		return a
	})
	// Reading the sightings may take seconds, so only a breach that an intruder could have committed gets them.
	if s.Sightings != nil && a.Finding == treaty.Breach && a.Flight == nil && (e.Act == 0 || e.Act == treaty.ActPresence) {
		if c := s.Sightings(e); len(c.Sightings) > 0 || len(c.Omitted) > 0 || c.SightingsMissing {
			a.Assessment, a.AwaitsLanding = examine(c)
		}
	}
	a.Assessment = g.Confirm(a.Assessment, in.Evidence, e)
	return a
}

// use switches to a snapshot's evidence, and keeps what was computed if it is the last one's.
func (s *Searcher) use(in *Snapshot) {
	if n := len(in.Evidence); n != len(s.evidence) || n > 0 && &in.Evidence[0] != &s.evidence[0] {
		s.evidence, s.stale, s.hash = in.Evidence, true, treaty.Hash{}
	}
}

func (s *Searcher) prepare() *attribution.Prepared {
	switch {
	case s.prepared == nil:
		s.prepared = s.Judge.Prepare(s.evidence)
	case s.stale:
		last := s.prepared
		s.prepared = nil // so that the old air picture can be freed while the new one is built
		s.prepared = last.Next(s.evidence)
	}
	s.stale = false
	return s.prepared
}
