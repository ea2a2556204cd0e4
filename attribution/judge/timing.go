package judge

import (
	"slices"

	"truceline/attribution/ground"
	"truceline/treaty"
)

// Clauses, lines and notices change at exact times, but an event's time is uncertain: clocks have errors, and craters
// are dated only to hours. A shot that may have preceded the ceasefire must not count as a breach.

// maxChanges bounds the work of judging an event whose time is uncertain. If the lines, zones, clauses and notices
// change this many times within the event's possible period, the event is INCONCLUSIVE.
const maxChanges = 16

// changeTimes returns the sorted times at which a finding could change. They are the times at which a line, zone or
// clause changes, and the start and end of each valid notice. A notice is valid if f+1 nations have filed it, or if it
// was carried over from the previous accord.
func (j *Judge) changeTimes(d *treaty.LedgerFacts) ground.Times {
	if len(d.Filings) == 0 && len(d.Carried) == 0 {
		return j.atlas.Changed
	}
	out := slices.Clone(j.atlas.Changed)
	for _, n := range d.Counted(treaty.Faulty(len(j.accord.Members)) + 1) {
		out = append(out, n.Notice.From, n.Notice.Until)
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// checkTiming makes the outcome c INCONCLUSIVE if the finding varies within the uncertainty of the shot's time. The
// callback judges the shot as if it had happened at a given time.
func (q *examination) checkTiming(c *outcome, at func(t treaty.Time) outcome) {
	from, until := c.shot.When()
	same := func(t treaty.Time) bool {
		o := at(t)
		return o.finding == c.finding && o.party == c.party && o.clause == c.clause
	}
	if variesWithin(q.changes, from, until, same) {
		c.finding, c.party, c.clause = treaty.Inconclusive, "", nil
		c.reasons[treaty.ReasonNearThreshold] = true
	}
}

// variesWithin reports whether a finding may depend on the event's exact time within a period. `same` reports whether
// the finding holds at a given time.
func variesWithin(changes ground.Times, from, until treaty.Time, same func(treaty.Time) bool) bool {
	if changes = changes.Between(from, until); len(changes) == 0 {
		return false
	}
	differs := func(t treaty.Time) bool { return !same(t) }
	return len(changes) >= maxChanges || differs(from) || slices.ContainsFunc(changes, differs)
}
