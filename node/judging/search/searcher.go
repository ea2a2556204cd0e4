package search

import (
	"slices"

	"truceline/attribution"
	"truceline/treaty"
)

// Searcher finds and assesses the events in snapshots. Its results depend only on the arguments of each call. It caches
// the preprocessed evidence of the last snapshot, because events are mostly assessed right after their search. It is
// not safe for concurrent use.
type Searcher struct {
	// Judge may be cancelled (attribution.Judge.WithCancel). The results of Find and Assess must then be discarded.
	Judge *attribution.Judge
	// Sightings returns the sightings of people and vehicles that precede an event, as the method Sightings.Before
	// does. If the field is nil, there are no sightings.
	Sightings func(*attribution.Event) attribution.Context
	// Cache, unless nil, shares results with other searchers under the same accord.
	Cache Cache
	// Model, unless nil, replaces the search and the assessments of the judge.
	Model Model

	evidence []attribution.Evidence
	prepared Analysis // the preprocessed evidence; outdated while s.stale is true
	stale    bool
	memo     attribution.Memo
	hash     treaty.Hash // caches evidenceHash(s.evidence); zero until first needed
}

// Result is the outcome of a search.
type Result struct {
	// Events lists the events within the snapshot's period, in time order. `All` lists every event that was found,
	// including those outside that period.
	Events, All []attribution.Event
	Unjudged    attribution.Unjudged
}

// Assessment is a treaty.Assessment with the details that decide when it may be signed.
type Assessment struct {
	treaty.Assessment
	// NothingToJudge marks an event that needs no verdict, such as thunder.
	NothingToJudge bool
	// AwaitsLanding marks a finding that depends on whether the projectile's impact is detected.
	AwaitsLanding bool
	// Phase is the event's phase at the time of the assessment.
	Phase Phase
	// Failed is set by a caller that has caught an internal error. The other fields are then meaningless.
	Failed bool
}

// AwaitsPassage reports whether the assessment is of a strike whose passage has no verdict yet.
func (a *Assessment) AwaitsPassage() bool {
	f := a.Flight
	return f != nil && f.Act == treaty.ActStrike && f.Towards != "" && f.Passage.IsZero()
}

// DependsOnPassage reports whether a new verdict on a passage may change the assessment. That is also so for an
// undecided strike whose passage has a verdict, because that verdict may be amended.
func (a *Assessment) DependsOnPassage() bool {
	f := a.Flight
	return a.AwaitsPassage() || f != nil && !f.Passage.IsZero() && a.Finding == treaty.Inconclusive
}

// Find searches a snapshot for events. `previous` is the Result.All of the preceding search of recent evidence, or nil
// when a past period is searched again. The search does not look for older events than the new evidence may hold, so
// the list must include those before the snapshot's period: assessments depend on them.
func (s *Searcher) Find(in *Snapshot, previous []attribution.Event) Result {
	s.use(in)
	expired := func(e attribution.Event) bool { return e.Time < in.From.Add(-Lead) }
	previous = slices.DeleteFunc(slices.Clone(previous), expired)
	r := cached(s, history{previous, in.NewSince}, nil, func() (r Result) {
		r.All, r.Unjudged = s.prepare().Search(previous, in.NewSince)
		return r
	})
	r.Events = slices.DeleteFunc(slices.Clone(r.All), func(e attribution.Event) bool {
		return e.Time < in.From || e.Time >= in.Until
	})
	return r
}

// Assess judges the event e. The argument `all` must be the Result.All that Find returned for the same snapshot.
func (s *Searcher) Assess(in *Snapshot, all []attribution.Event, e *attribution.Event, g Grounds, phase Phase) Assessment {
	s.use(in)
	examine := func(c attribution.Context) (treaty.Assessment, bool) {
		c.Events, c.Omitted = all, slices.Concat(c.Omitted, in.Omitted)
		c.Early, c.Memo = phase != LastLook, &s.memo
		return s.prepare().Examine(*e, g.Docket, c)
	}
	a := cached(s, history{events: all}, &assessmentInputs{e, g.Docket, phase, in.Omitted}, func() Assessment {
		a := Assessment{Phase: phase}
		a.Assessment, a.AwaitsLanding = examine(attribution.Context{})
		a.NothingToJudge = s.nothingToJudge(e, &a, all, g.Docket)
		return a
	})
	// Loading the sightings of people and vehicles can take seconds. They are needed only for a BREACH that an intruder
	// from the other side could have committed.
	if s.Sightings != nil && a.Finding == treaty.Breach && a.Flight == nil && (e.Act == 0 || e.Act == treaty.ActPresence) {
		if c := s.Sightings(e); len(c.Sightings) > 0 || len(c.Omitted) > 0 || c.SightingsMissing {
			a.Assessment, a.AwaitsLanding = examine(c)
		}
	}
	a.Assessment = s.confirm(a.Assessment, &g, all, e)
	a.NothingToJudge = a.NothingToJudge || belongsToIncursion(e, &a, g.Docket)
	return a
}

// use makes a snapshot's evidence the searcher's current evidence. It invalidates the cached preprocessing, unless the
// snapshot has the same slice of evidence as before.
func (s *Searcher) use(in *Snapshot) {
	if n := len(in.Evidence); n != len(s.evidence) || n > 0 && &in.Evidence[0] != &s.evidence[0] {
		s.evidence, s.stale, s.hash = in.Evidence, true, treaty.Hash{}
	}
}

func (s *Searcher) prepare() Analysis {
	if last := s.prepared; last == nil || s.stale {
		s.prepared, s.memo = nil, attribution.Memo{} // lets the old radar tracks be freed while the new ones are built
		s.prepared = s.analyse(s.Judge, s.evidence, last)
	}
	s.stale = false
	return s.prepared
}
