package judging

import (
	"cmp"
	"log/slog"
	"maps"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/consensus/tally"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// answer.go is what this nation says to an incident: one answer to one event, whoever chose what is cited.

// answer is this nation's assessment of an incident, once it can be given.
func (b *caseBook) answer(c *trackedIncident) (treaty.Assessment, bool) {
	best := b.eventOf(c)
	outOfTime := b.outOfTime(c)
	if best == nil {
		// Evidence may still be coming: sound needs 45 s for 15 km.
		if !outOfTime && (b.finder.searchedTime() < b.citedUntil(c).Add(time.Minute) || !b.searchedFor(c)) {
			return treaty.Assessment{}, false
		}
		return notConfirmed(c.incident), true
	}
	if !outOfTime && b.finder.phaseOf(best) == growing {
		b.awaitingTime = true
		if !b.maySettle(best) {
			return treaty.Assessment{}, false
		}
		if a, ok := b.assess(best); !ok || !b.settled(best, &a) {
			return treaty.Assessment{}, false
		}
	}
	if b.answeredElsewhere(c, *best) {
		// One event is judged once; but while nothing is decided, we may yet join the others here.
		return notConfirmed(c.incident), outOfTime || !b.accusesElsewhere(c, best)
	}
	found, ok := b.assess(best)
	if !ok {
		return treaty.Assessment{}, false
	}
	if !outOfTime && !b.settled(best, &found) {
		b.awaitingTime = true
		return treaty.Assessment{}, false
	}
	a := found.Assessment
	switch said, decided := b.saidAlready(c, &a); {
	case decided: // it would only replace the verdict, and anybody may ask for it again
		return notConfirmed(c.incident), true
	case said && !outOfTime: // the verdict may come of that
		return treaty.Assessment{}, false
	}
	if a.Finding == treaty.Breach {
		left, err := b.unspentCites(c, best, a)
		switch {
		case err != nil:
			return treaty.Assessment{}, false
		case left == nil:
			return notConfirmed(c.incident), true
		}
		a.Cites = left
	}
	if err := a.Check(); err != nil {
		b.cfg.Log.Error("an assessment breaks its own rules and is not signed", slog.Any("error", err))
		return notConfirmed(c.incident), true
	}
	b.answerWith(c, treaty.NewCites(best.Members))
	c.ownMembers = len(best.Members)
	if a.Finding == treaty.Breach {
		b.callBreach(c, &a)
	}
	return a, true
}

// outOfTime says whether an incident must be answered with what there is. Where nobody hears anything ledger time moves
// by a minute at once, and only then is revealed, and searched, what the incident is about: so there is a moment for
// that.
func (b *caseBook) outOfTime(c *trackedIncident) bool {
	deadline := b.cfg.Net.Accord.Policy.Deadline()
	if b.cfg.Ledger.TentativeLedgerTime() <= c.orderedAt.Add(deadline/2) {
		return false
	}
	if c.halfTimeAt.IsZero() {
		c.halfTimeAt = time.Now()
	}
	return time.Since(c.halfTimeAt) >= b.cfg.Until(b.cfg.Clock().Add(deadline/24))
}

// citedUntil is the end of the last window that an incident cites: its proposer may date it back, to have it answered
// before anybody can have found the event, or so far ahead that nobody can reckon with it.
func (b *caseBook) citedUntil(c *trackedIncident) (t treaty.Time) {
	if last, known := b.batches.lastWindow(c.incident.Cites); known {
		t = last.End(b.cfg.Net.Accord.Policy.Window())
	}
	return cmp.Or(t, min(c.incident.Time, c.orderedAt)) // after a restart it may cite what is too old to be known
}

// searchedFor says whether events were searched for where an incident is, in all that it cites and that can be had.
func (b *caseBook) searchedFor(c *trackedIncident) bool {
	if b.batches.awaits(c.incident.Cites) {
		c.searchSeq = 0
		return false
	}
	if c.searchSeq == 0 {
		c.searchSeq = max(1, b.finder.seq())
	}
	return b.finder.covers(b.plausibleTime(c), c.proposer, c.searchSeq)
}

// plausibleTime is about when an incident can have been: its proposer may say 1970, and nobody keeps what is to be
// found there.
func (b *caseBook) plausibleTime(c *trackedIncident) treaty.Time {
	until := b.citedUntil(c)
	return min(max(c.incident.Time, until.Add(-maxBehindWindow-soundTravel)), until)
}

// saidAlready says whether we have said the same on an earlier incident of the case, of which nothing has come yet; and
// whether it is what stands there.
func (b *caseBook) saidAlready(c *trackedIncident, a *treaty.Assessment) (said, decided bool) {
	if a.Finding == treaty.Inconclusive || c.incident.Amends.IsZero() {
		return false, false
	}
	for _, other := range b.cases[c.firstOfCase] {
		switch {
		case other.refused || other == c:
		case other.verdict == nil:
			said = said || other.answered && other.index < c.index && other.ownFinding == a.Finding
		case b.verdictStands(other):
			decided = other.verdict.Outcome == a.Finding && other.verdict.Party == a.Party
		}
	}
	return said, decided
}

// unspentCites is what a breach on an event may cite for an incident: none if it is mostly what another breach of ours
// rests on already, or a splinter of that. A report of artillery may fit two shots; it counts for the first, signed or
// not and whatever comes of it, or one vote would take the other back. But only arrivals say whether an event is spent:
// a barrage has more and more reports that fit all of it.
func (b *caseBook) unspentCites(c *trackedIncident, e *attribution.Event, a treaty.Assessment) (treaty.Cites, error) {
	left, err := b.cfg.Store.Unspent(c.id, a.Cites)
	if err != nil {
		b.cfg.Log.Error("what this nation has attested cannot be read", slog.Any("error", err))
		return nil, err
	}
	free, same := map[treaty.Ref]bool{}, b.answeredWith(e)
	for r := range left.All() {
		free[r] = true
	}
	for _, other := range b.perhapsAbout(e) {
		if other == c || other.refused || other.ownBreach == nil || other.firstOfCase == c.firstOfCase || same[other] {
			continue
		}
		if other.breachStands() && splinterOf(e, &a, other.ownBreach) {
			return nil, nil
		}
		for r := range other.ownBreach.Cites.All() {
			delete(free, r)
		}
	}
	left = treaty.NewCites(slices.Collect(maps.Keys(free)))
	cited := sharedCites(a.Cites, e)
	if cited > 0 && sharedCites(left, e) < sameshot.Majority(cited) || len(free) == 0 {
		return nil, nil
	}
	return left, nil
}

// answeredElsewhere says whether this node has judged an event, be it with fewer or more arrivals, for another incident
// that this one does not amend; or another event for the case that it does amend: one case is about one event, whoever
// chose what it cites.
//
// Until there is a finding our voice may still go to an incident that cites the evidence of more than f more nations
// well (countWellCitedOnlyBy), for f may have shown theirs to us alone; or where more have called the breach than here,
// one honest nation among them. So f nations cannot keep us apart from the rest. Where neither has more it goes to the
// earlier, or two halves might change places.
func (b *caseBook) answeredElsewhere(c *trackedIncident, e attribution.Event) bool {
	amends, same := !c.incident.Amends.IsZero(), b.answeredWith(&e)
	if amends {
		for _, other := range b.cases[c.firstOfCase] {
			if other != c && !other.refused && !same[other] &&
				(other.ownFinding == treaty.Breach || other.ownFinding == treaty.NoBreach) {
				return true
			}
		}
	}
	for other := range same { // any of them: the order does not matter
		switch {
		case other == c || other.refused || amends && other.firstOfCase == c.firstOfCase:
		case other.inconclusive():
			if !amends && b.canDecide(other, &e) { // it is to be amended
				return true
			}
		case other.verdict == nil:
			more := func(there, here int) bool {
				return there > b.cfg.Net.F && (there > here || there == here && c.index < other.index)
			}
			joins := other.ownFinding == treaty.Breach && more(b.accusers(c), b.accusers(other)+1)
			if !joins && !more(b.countWellCitedOnlyBy(c, other, &e), b.countWellCitedOnlyBy(other, c, &e)) {
				return true
			}
		default: // there is a finding
			return true
		}
	}
	return false
}

// accusesElsewhere says whether we have called a breach on an event in another case, and nothing is decided there.
func (b *caseBook) accusesElsewhere(c *trackedIncident, e *attribution.Event) bool {
	for _, other := range b.perhapsAbout(e) {
		if other != c && !other.refused && other.firstOfCase != c.firstOfCase && other.verdict == nil &&
			other.ownFinding == treaty.Breach &&
			b.cfg.Judge.Match(*e, other.ownCites) >= sameshot.MinOverlap {
			return true
		}
	}
	return false
}

// accusers is how many other nations' BREACH counts on an incident.
func (b *caseBook) accusers(c *trackedIncident) (n int) {
	b.cfg.Tally(func(s *tally.State) {
		v, _ := s.Incident(c.id)
		for _, a := range v.Attestations {
			if a.Nation != b.cfg.Nation && a.Finding == treaty.Breach && !a.Withdrawn {
				n++
			}
		}
	})
	return n
}

// notConfirmed is what a nation says whose own computation finds no such event.
func notConfirmed(in *treaty.Incident) treaty.Assessment {
	const wide = 1_000_000_000_000 // (1 km)^2 in mm^2: nothing is known
	return treaty.Assessment{
		Finding: treaty.Inconclusive, Class: treaty.ClassUndetermined, Time: in.Time, Position: in.Position,
		Covariance: treaty.Covariance{EE: wide, NN: wide}, Likelihood: 0, Confidence: treaty.ConfidenceLow,
		Control: treaty.PartyOdds{Neither: treaty.Certain}, Reasons: []treaty.Reason{treaty.ReasonNotConfirmed},
		Cites: in.Cites, Method: attribution.Method,
	}
}
