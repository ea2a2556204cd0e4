package judge

import (
	"slices"

	"truceline/attribution/ground"
	"truceline/treaty"
)

// What is forbidden changes at a moment, and nobody knows an event's to the instant: clocks are off, craters are dated
// to hours. Who fired the last shot before a ceasefire broke none.

// maxChanges is at how many moments one event is judged. What may have been among more is not judged at all.
const maxChanges = 16

// withNotices are the changes, and when notices that enough nations have filed begin and end.
func (j *Judge) withNotices(d *treaty.Docket) ground.Times {
	if len(d.Filings) == 0 && len(d.Carried) == 0 {
		return j.atlas.Changed
	}
	who := map[treaty.Notice]map[treaty.Nation]bool{}
	out := slices.Clone(j.atlas.Changed)
	for _, f := range d.Filings {
		if who[f.Notice] == nil {
			who[f.Notice] = map[treaty.Nation]bool{}
		}
		if who[f.Notice][f.Nation] = true; len(who[f.Notice]) == treaty.Faulty(len(j.accord.Members))+1 {
			out = append(out, f.Notice.From, f.Notice.Until)
		}
	}
	for i := range d.Carried {
		out = append(out, d.Carried[i].Notice.From, d.Carried[i].Notice.Until)
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// checkTiming takes a finding back that would be another one had the event been a little sooner or later.
func (q *inquiry) checkTiming(c *outcome, at func(t treaty.Time) outcome) {
	from, until := c.shot.When()
	changes := q.changes.Between(from, until)
	if len(changes) == 0 {
		return
	}
	same := len(changes) < maxChanges
	for i := 0; same && i <= len(changes); i++ {
		t := from
		if i > 0 {
			t = changes[i-1]
		}
		o := at(t)
		same = o.finding == c.finding && o.party == c.party && o.clause == c.clause
	}
	if !same {
		c.finding, c.party, c.clause = treaty.Inconclusive, "", nil
		c.reasons[treaty.ReasonNearThreshold] = true
	}
}
