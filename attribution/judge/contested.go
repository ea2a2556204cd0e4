package judge

import (
	"slices"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/treaty"
)

// An impact may be a shot's if it follows within longestRoundFlight, and within longestRoundRangeM.
const longestRoundFlight, longestRoundRangeM = time.Minute, 30_000

// spareDefender makes a BREACH INCONCLUSIVE if it accuses an invaded party of an act on contested ground, or of fire
// into it.
func (j *Judge) spareDefender(r Result, e *event.Event, docket *treaty.Docket, c *Context) Result {
	a := &r.Assessment
	if a.Finding != treaty.Breach || len(docket.Contested) == 0 {
		return r
	}
	if !docket.Contested.Protect(a.Party, a.Class, a.Time, a.Position) && !j.firesInto(docket.Contested, a, e, c) {
		return r
	}
	a.Finding, a.Party, a.Clause, a.Confidence = treaty.Inconclusive, "", "", treaty.ConfidenceLow
	a.Reasons = append(a.Reasons, j.accord.Policy.NearestReason(treaty.ReasonContestedGround))
	slices.Sort(a.Reasons)
	a.Reasons, a.Likelihood, r.AwaitsLanding = slices.Compact(a.Reasons), 0, false
	return r
}

// firesInto reports whether the accused party's shot e may have landed on its own contested ground.
func (j *Judge) firesInto(contests treaty.Contests, a *treaty.Assessment, e *event.Event, c *Context) bool {
	hits := func(t treaty.Time, p treaty.Position) bool {
		if !contests.Protect(a.Party, treaty.ClassExplosion, t, p) {
			return false
		}
		frame := ground.NewFrame(p)
		return j.atlas.At(&frame, t).Here().Odds[1-j.accord.Party(a.Party)] < j.accord.Policy.MinFactor.Float()
	}
	switch {
	case e.Act != 0 || a.Flight != nil:
		return false
	case e.Landing != nil:
		return hits(e.Landing.Time, e.Landing.Position)
	}
	events := c.Events
	if c.whole != nil {
		events = slices.Concat(events, c.whole.Events)
	}
	return slices.ContainsFunc(events, func(o event.Event) bool {
		return o.Impact && o.Time > a.Time && o.Time.Sub(a.Time) <= longestRoundFlight &&
			groundDistanceM(a.Position, o.Position) <= longestRoundRangeM && hits(o.Time, o.Position)
	})
}
