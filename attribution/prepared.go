package attribution

import (
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/judge"
	"truceline/treaty"
)

// Prepared is evidence that has been sorted, indexed and joined into tracks once, for any number of searches and
// assessments. It is immutable and safe for concurrent use, provided that the caller does not modify the evidence.
type Prepared struct {
	judge *Judge
	scene *judge.Scene
}

// Prepare preprocesses evidence for searches and assessments. The order of ev does not matter.
func (j *Judge) Prepare(ev []Evidence) *Prepared {
	return &Prepared{j, j.judge.Prepare(j.shots.Prepare(j.admitted(ev)))}
}

// Next returns the same result as Judge.Prepare, but is faster if ev overlaps the evidence of p.
func (p *Prepared) Next(ev []Evidence) *Prepared {
	j := p.judge
	return &Prepared{j, j.judge.Prepare(j.shots.PrepareAfter(p.scene.Sounds, j.admitted(ev)))}
}

// Associate is like Judge.Associate for the prepared evidence.
func (p *Prepared) Associate() []Event { return p.AssociateAgain(nil, 0) }

// AssociateAgain is an incremental Associate, which reuses the events that newer evidence cannot affect. `last` is the
// result of the previous search, and `since` is the time at which the newer evidence begins. The previous search must
// have had all evidence dated before that time.
func (p *Prepared) AssociateAgain(last []Event, since treaty.Time) []Event {
	events, _ := p.Search(last, since)
	return events
}

// Unjudged is the evidence that a search could not turn into events. Both lists are sorted by time.
type Unjudged struct {
	// Dropped lists the detections that were never examined, because the search reached one of its limits.
	Dropped []Evidence
	// Unexplained lists the acoustic arrivals that were examined and belong to no event, except likely echoes.
	Unexplained []Evidence
}

// Search is like AssociateAgain, and also returns the evidence that it could not judge.
func (p *Prepared) Search(last []Event, since treaty.Time) ([]Event, Unjudged) {
	var heard []event.Event
	for i := range last {
		if last[i].Act == 0 {
			heard = append(heard, last[i])
		}
	}
	found, left := p.judge.shots.Search(p.scene.Sounds, heard, since)
	found = p.judge.judge.EventsOf(p.scene, found)
	if len(found) == 0 {
		found = nil // Context.Events distinguishes nil from an empty list
	}
	return found, Unjudged{copyEvidence(p.scene.WithDropped(left.Dropped)), copyEvidence(left.Unexplained)}
}

func copyEvidence(ev []*event.Evidence) (out []Evidence) {
	for _, e := range ev {
		out = append(out, *e)
	}
	return out
}

// Assess is like Judge.AssessWith for the prepared evidence.
func (p *Prepared) Assess(e Event, facts *treaty.LedgerFacts) treaty.Assessment {
	return p.judge.judge.AssessIn(p.scene, &e, facts)
}

// Lookback, SightingLookback and LandingWait bound the evidence that an assessment depends on: flights up to Lookback
// before the event, sightings up to SightingLookback before it, and sounds up to LandingWait after it.
const Lookback, SightingLookback, LandingWait = event.StrikeLookback, event.SightingLookback, event.LandingWait

// Context holds further inputs to an assessment, which a caller supplies if the prepared evidence covers only a limited
// span of time.
type Context struct {
	// Events is the result of Search, and must not be modified later. If it is nil and the judge needs other events,
	// the evidence is searched again.
	Events []Event
	// Sightings are the sightings of people and vehicles near the event (see OnGround), including those older than the
	// prepared evidence.
	Sightings []Evidence
	// SightingsMissing is set if Sightings does not cover the whole SightingLookback.
	SightingsMissing bool
	// Omitted holds samples of the radar plots and sightings that were left out because their nation exceeded its quota
	// of detections. It has at least one sample per affected sensor every 20 s. The judge assumes that the omitted
	// detections would have shown that the event was no breach.
	Omitted []Evidence
	// Early is set if the evidence ends less than LandingWait after the event. A shot that is a breach only if it is
	// heard to land is then INCONCLUSIVE, and must be examined again.
	Early bool
	// Memo, unless nil, shares work between the assessments of the same prepared evidence.
	Memo *Memo
}

// Examine is like Assess, with the further inputs in c. awaitsLanding is true if the finding depends on whether
// microphones hear the projectile's impact. That sound can arrive up to LandingWait after the event.
func (p *Prepared) Examine(e Event, facts *treaty.LedgerFacts, c Context) (a treaty.Assessment, awaitsLanding bool) {
	r := p.examine(&e, facts, &c)
	return r.Assessment, r.AwaitsLanding
}

// ExplainRound says whether the round of the shot e was heard to land across the line, and whether it hit a protected
// zone. It returns "" if the assessment does not depend on that.
func (p *Prepared) ExplainRound(e Event, facts *treaty.LedgerFacts, c Context) string {
	return p.examine(&e, facts, &c).Round
}

func (p *Prepared) examine(e *Event, facts *treaty.LedgerFacts, c *Context) judge.Result {
	return p.judge.judge.Examine(p.scene, e, facts, p.admit(c))
}

// admit returns c with only the evidence of watchers.
func (p *Prepared) admit(c *Context) *judge.Context {
	return &judge.Context{
		Sightings: p.judge.admitted(c.Sightings), SightingsMissing: c.SightingsMissing,
		Omitted: p.judge.admitted(c.Omitted), Early: c.Early, Memo: c.Memo, Events: c.Events,
	}
}

// LocatesWithout reports whether the blast e can be located without the evidence of nation k. If not, Examine would
// not confirm it on the other nations' evidence. `events` is the result of Search.
func (p *Prepared) LocatesWithout(k treaty.Nation, e *Event, events []Event) bool {
	review := p.scene.Sounds.Review(e, k)
	review.Events = events
	return review.Locate() != nil
}

// SecondSearch holds the inputs of [Prepared.SearchAgain].
type SecondSearch = judge.SecondSearch

// SearchAgain returns the breaches that some watchers may have hidden from Search, in time order. Examine judges them
// without those watchers. c.Events must be the result of Search.
func (p *Prepared) SearchAgain(in SecondSearch, c Context) []Event {
	return p.judge.judge.SearchAgain(p.scene, in, p.admit(&c))
}

// SuspectedAreas returns the areas in which SearchAgain has anything to search.
func (p *Prepared) SuspectedAreas(in SecondSearch, c Context) []treaty.Area {
	return p.judge.judge.SuspectedAreas(p.scene, in, p.admit(&c))
}

// Around returns the part of the evidence on which the given events of a second search depend.
func Around(ev []Evidence, events []Event) (near []Evidence) {
	var tests []func(*Evidence) bool
	for _, e := range events {
		tests = append(tests, judge.Within(e.Absence.Around))
	}
	for i := range ev {
		if slices.ContainsFunc(tests, func(inside func(*Evidence) bool) bool { return inside(&ev[i]) }) {
			near = append(near, ev[i])
		}
	}
	return near
}

// Passages returns the confirmed flights over a line in the prepared evidence.
func (p *Prepared) Passages() treaty.Passages { return p.scene.Passages() }

// OnGround reports whether a detection is the sighting of a person or a vehicle.
func OnGround(d *treaty.Detection) bool { return event.OnGround(d) }

// Airborne reports whether a detection gives the position of an object that may be flying.
func Airborne(d *treaty.Detection) bool { return event.Airborne(d) }
