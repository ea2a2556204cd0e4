package search

import (
	"slices"

	"truceline/attribution"
	"truceline/internal/memo"
	"truceline/treaty"
)

// Searcher finds and assesses the events in snapshots. Its results depend only on the arguments of each call. Once its
// fields are set, it is safe for concurrent use, if the functions in them are.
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

	// Two snapshots are in use at a time: one is searched while the events of the other are assessed.
	prepared memo.Recent[memo.SliceID[attribution.Evidence], *prepared]
	hashes   memo.Recent[memo.SliceID[attribution.Evidence], treaty.Hash] // caches evidenceHash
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
	// Evidence is the evidence of the assessment, sorted by time.
	Evidence []attribution.Evidence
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
	expired := func(e attribution.Event) bool { return e.Time < in.From.Add(-Lead) }
	previous = slices.DeleteFunc(slices.Clone(previous), expired)
	r := cached(s, in, history{previous, in.NewSince}, nil, func() (r Result) {
		r.All, r.Unjudged = s.prepare(in).Search(previous, in.NewSince)
		return r
	})
	r.Events = slices.DeleteFunc(slices.Clone(r.All), func(e attribution.Event) bool {
		return e.Time < in.From || e.Time >= in.Until
	})
	return r
}

// Assess judges the event e. The argument `all` must be the Result.All that Find returned for the same snapshot.
func (s *Searcher) Assess(in *Snapshot, all []attribution.Event, e *attribution.Event, g Grounds, phase Phase) Assessment {
	examine := func(c attribution.Context) (treaty.Assessment, bool) {
		p := s.prepare(in)
		c.Events, c.Omitted = all, slices.Concat(c.Omitted, in.Omitted)
		c.Early, c.Memo = phase != LastLook, &p.memo
		return p.Examine(*e, g.Facts, c)
	}
	a := cached(s, in, history{events: all}, &assessmentInputs{e, g.Facts, phase, in.Omitted, nil}, func() Assessment {
		a := Assessment{Phase: phase}
		a.Assessment, a.AwaitsLanding = examine(attribution.Context{})
		a.NothingToJudge = s.nothingToJudge(in, e, &a, all, g.Facts)
		return a
	})
	// Loading the sightings of people and vehicles can take seconds. They are needed only for a BREACH that an intruder
	// from the other side could have committed.
	if s.Sightings != nil && a.Finding == treaty.Breach && a.Flight == nil && (e.Act == 0 || e.Act == treaty.ActPresence) {
		if c := s.Sightings(e); len(c.Sightings) > 0 || len(c.Omitted) > 0 || c.SightingsMissing {
			a.Assessment, a.AwaitsLanding = examine(c)
		}
	}
	a.Evidence = in.Evidence
	a.Assessment = s.confirm(in, a.Assessment, &g, all, e)
	a.NothingToJudge = a.NothingToJudge || belongsToIncursion(e, &a, g.Facts)
	return a
}

// ExplainRound is like Assess at the last look, but returns the sentence of [attribution.Prepared.ExplainRound].
func (s *Searcher) ExplainRound(in *Snapshot, all []attribution.Event, e *attribution.Event, g Grounds) string {
	p := s.prepare(in)
	judged, ok := p.Analysis.(*attribution.Prepared)
	if !ok {
		return ""
	}
	return judged.ExplainRound(*e, g.Facts, attribution.Context{Events: all, Omitted: in.Omitted, Memo: &p.memo})
}
