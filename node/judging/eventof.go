package judging

import (
	"truceline/attribution"
	"truceline/consensus/tally"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// Which event an incident is about, as this nation sees it.

// eventOf is the event that an incident is about, nil when we have none. Answers and proposals ask the same question,
// so an event is either judged under an incident or proposed as one.
func (b *caseBook) eventOf(c *trackedIncident) *attribution.Event {
	if !c.matched {
		c.event, c.matched = b.finder.match(c.incident.Cites), true
		if c.event != nil && !b.canDecide(c, c.event) {
			c.event = nil
		}
	}
	return c.event
}

// canDecide says whether a finding on an event can still come of an incident. Not if we have answered it with another
// event; and where it takes an amendment, only if the tally takes one on this event there. Else the event is proposed
// as an incident of its own: the tally refuses that only where it takes the amendment.
func (b *caseBook) canDecide(c *trackedIncident, e *attribution.Event) (yes bool) {
	if c.ownCites.Len() > 0 && b.cfg.Judge.Match(*e, c.ownCites) < sameshot.MinOverlap {
		return false
	}
	amended := c.incident.Amends
	if amended.IsZero() {
		if !c.inconclusive() {
			return true
		}
		amended = c.id
	}
	b.cfg.Tally(func(s *tally.State) { yes = s.Concerns(amended, treaty.NewCites(e.Members)) })
	return yes
}

// continuesBreach says whether an event is what a case found a breach, seen again.
func (b *caseBook) continuesBreach(c *trackedIncident, e *attribution.Event) bool {
	return c.breachStands() && (b.cfg.Judge.StillThere(e, c.ownBreach) || sameShot(e, c.ownBreach))
}

// breachStands says whether we have called a breach on an incident and the nations have not decided otherwise. Where
// they did not agree on one, its event may still become one.
func (c *trackedIncident) breachStands() bool {
	return c.ownBreach != nil && (c.verdict == nil || c.verdict.Outcome == treaty.Breach)
}

// sameShot says whether an event is the shot that we called a breach. Of a few early arrivals most may turn out to be
// of something else, and then its evidence does not show that it is the same. Two guns that fire as near and as close
// together count as one.
func sameShot(e *attribution.Event, was *treaty.Assessment) bool {
	return e.Act == 0 && sameshot.Shot(origin(e.Time, e.Position), origin(was.Time, was.Position))
}

// splinterOf says whether an event's assessment has left it for the shot that we called a breach. A search may split a
// few arrivals off a shot and place them badly; the assessment, with more arrivals, then finds that shot again. It may
// date it otherwise by as much as an early call may be off.
func splinterOf(e *attribution.Event, a, was *treaty.Assessment) bool {
	return e.Act == 0 &&
		sameshot.Splinter(origin(e.Time, e.Position), origin(a.Time, a.Position), origin(was.Time, was.Position))
}

func origin(t treaty.Time, p treaty.Position) sameshot.Origin {
	return sameshot.Origin{TimeNs: int64(t), LatE7: p.LatE7, LonE7: p.LonE7}
}

// hasFinding says whether there is a finding on an event already, on whatever incident.
func (b *caseBook) hasFinding(e *attribution.Event) bool {
	for c := range b.answeredWith(e) { // any of them: the order does not matter
		if !c.refused && c.verdict != nil && !c.inconclusive() {
			return true
		}
	}
	return false
}

// countWellCited is how many nations' evidence of an event an incident cites well (wellCitedNations), and
// countWellCitedOnlyBy how many of these another incident does not cite so.
func (b *caseBook) countWellCited(c *trackedIncident, e *attribution.Event) int {
	return len(b.wellCitedNations(c, e))
}

func (b *caseBook) countWellCitedOnlyBy(c, other *trackedIncident, e *attribution.Event) (n int) {
	has := b.wellCitedNations(other, e)
	for k := range b.wellCitedNations(c, e) {
		if !has[k] {
			n++
		}
	}
	return n
}

// wellCitedNations are the nations of which an incident cites more than half of what they have heard of an event: how
// much each has sealed does not matter.
func (b *caseBook) wellCitedNations(c *trackedIncident, e *attribution.Event) map[treaty.Nation]bool {
	cited := make(map[treaty.Ref]bool, c.incident.Cites.Len())
	for r := range c.incident.Cites.All() {
		cited[r] = true
	}
	balance := map[treaty.Nation]int{}
	for _, r := range e.Members {
		n, known := b.batches.nation(r.Seal)
		switch {
		case known && cited[r]:
			balance[n]++
		case known:
			balance[n]--
		}
	}
	ks := map[treaty.Nation]bool{}
	for k, b := range balance {
		if b > 0 {
			ks[k] = true
		}
	}
	return ks
}
