package judging

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"math"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/consensus/tally"
	"truceline/treaty"
)

// maxReturns is how often a nation proposes to amend what it has called a breach in vain. The first time all may have
// the evidence that only some had; liars can hold back more once or twice, and each time costs everybody an answer.
const maxReturns = 2

// reopen proposes to amend what came to nothing and is a breach for this node now: a deadline may put evidence off, and
// never shuts it out, or whoever can jam a nation could suppress a breach. It goes by events and not by incidents, so
// that nothing anybody has proposed about something else stands in the way.
//
// Who has not called the breach yet assesses the event again when more of it comes, and once when it is lastLook old:
// amid other guns a finding depends on what is heard of those, too. Who has called it amends where q nations have, but
// not on one incident, or not on the same evidence. Liars can bring that about by showing a batch to some only.
//
// A finding that stands is amended as well, where late evidence leads this node to another one. One that was
// withdrawn is not.
func (b *caseBook) reopen(ctx context.Context) error {
	events := b.finder.found()
	recent := b.recent(events)
	b.cfg.Tally(func(s *tally.State) {
		for _, c := range recent {
			// it went with an order that was thrown away, and perhaps comes again
			if c.index != 0 && !c.refused && !s.Knows(c.id) {
				c.refused, c.seenAt = true, time.Now()
			}
		}
	})
	about := map[*attribution.Event][]*trackedIncident{}
	for _, c := range recent {
		switch e := b.eventOf(c); {
		case e != nil:
			if about[e] = append(about[e], c); c.verdict == nil {
				c.eventTime = e.Time
			}
		case c.inconclusive() && c.eventTime != 0: // while its event was in sight, it was not decided
			b.finder.requestSearch(c.eventTime, b.cfg.Nation)
			c.eventTime = 0
		}
	}
	for i := range events {
		e := &events[i]
		waits, err := b.reconsider(ctx, e, about[e])
		if err != nil {
			return err
		}
		for _, c := range about[e] {
			if c.verdict != nil && !waits {
				c.eventTime, c.amendableSince = 0, time.Time{}
			}
		}
	}
	return nil
}

// recent are the incidents that may be about an event of the live search, or may have been decided since theirs went
// out of its sight; and those about the older events that are known.
func (b *caseBook) recent(events []attribution.Event) []*trackedIncident {
	from := b.cfg.Ledger.FinalLedgerTime().Add(-keepEvidence)
	cs := slices.Clip(b.since(from.Add(-2 * b.cfg.Net.Accord.Policy.Deadline())))
	first := treaty.Time(math.MaxInt64)
	if len(cs) > 0 {
		first = cs[0].latest
	}
	for i := range events {
		if events[i].Time >= from {
			break
		}
		for _, c := range b.about(&events[i]) {
			if c.latest < first {
				cs = append(cs, c)
			}
		}
	}
	return cs
}

// reconsider proposes to amend what there is about one event, if there is reason to. It may have to be asked again.
func (b *caseBook) reconsider(
	ctx context.Context, e *attribution.Event, cs []*trackedIncident,
) (again bool, err error) {
	c := b.incidentToReopen(e, cs)
	if c == nil || b.hasFinding(e) {
		if c = b.findingToAmend(e, cs); c == nil {
			return false, nil
		}
	}
	if b.hasWithdrawnIncident(e) { // also while this node waits for its turn to amend
		return false, nil
	}
	if c.amendableSince.IsZero() {
		found, ok := b.assess(e)
		if found.failed {
			return false, nil
		}
		if !ok {
			b.reopenDue = true
			return true, nil
		}
		a := found.Assessment
		if a.Finding == treaty.Breach { // which we could call here
			if left, err := b.unspentCites(c, e, a); err != nil || left == nil {
				a.Finding = treaty.Inconclusive
			}
		}
		if !worthAmending(&a, c.verdict) {
			b.noteTried(c, e)
			c.nothingNew = true
			return false, nil
		}
		c.amendableSince = time.Now()
	}
	if time.Since(c.amendableSince) < time.Duration(b.proposerRank(*e))*b.cfg.Stagger {
		b.retrySoon, b.reopenDue = true, true // our turn may come
		return true, nil
	}
	c.amendableSince = time.Time{}
	in := &treaty.Incident{
		Time: e.Time, Position: e.Position, Class: e.ClassGuess, Amends: c.id, Cites: b.citesFor(e, c.id),
	}
	r, err := b.submitIfValid(ctx, in)
	if err != nil {
		return false, fmt.Errorf("reopen incident %s: %w", c.id.Short(), err)
	}
	b.noteTried(c, e)
	if r != nil {
		b.cfg.Log.Info("incident reopened", slog.String("incident", r.ID.Short()), slog.String("amends", c.id.Short()),
			slog.String("time", e.Time.String()), slog.String("place", e.Position.String()),
			slog.Int("arrivals", len(e.Members)))
		b.track(&trackedIncident{
			id: r.ID, incident: in, proposer: b.cfg.Nation, firstOfCase: c.firstOfCase, triedMembers: c.triedMembers,
			seenAt: time.Now(), orderedAt: b.cfg.Ledger.FinalLedgerTime(),
		})
	}
	return false, nil
}

// noteTried notes that an incident was reopened by an event as it stands, or that there was no reason to.
func (b *caseBook) noteTried(c *trackedIncident, e *attribution.Event) {
	c.triedMembers, c.hadLastLook = len(e.Members), b.finder.phaseOf(e) == leaving
}

// incidentToReopen is the incident to amend by an event, of all those about it; nil while one of them may still lead to
// a finding, or has, and where nothing is new. Of several first incidents it is the one that cites the evidence of most
// nations well.
func (b *caseBook) incidentToReopen(e *attribution.Event, cs []*trackedIncident) (best *trackedIncident) {
	most, called, returns := 0, false, 0
	for _, c := range cs {
		own := c.proposer == b.cfg.Nation && !c.incident.Amends.IsZero()
		if c.refused {
			if own && time.Since(c.seenAt) < proposeAgain {
				return nil
			}
			continue
		}
		if own {
			returns++
		}
		most = max(most, c.triedMembers)
		var found, decided, counted bool
		b.cfg.Tally(func(s *tally.State) {
			_, _, decided = s.Verdict(c.id)
			found, counted = s.Binds(c.id), s.Attested(c.id, b.cfg.Nation)
		})
		if !c.answered || c.index == 0 || found || !decided && c.ownFinding != treaty.Inconclusive {
			return nil
		}
		if !decided { // and nothing that we expect anything of
			continue
		}
		// What we have signed and the ledger has not taken went with an order that was thrown away: we have yet to say
		// it.
		if counted || !b.signedAnswer(c.id) {
			most, called = max(most, c.ownMembers), called || c.ownFinding == treaty.Breach
		}
		if c.incident.Amends.IsZero() &&
			(best == nil || cmp.Or(cmp.Compare(b.countWellCited(best, e), b.countWellCited(c, e)),
				cmp.Compare(c.index, best.index)) < 0) {
			best = c
		}
	}
	if best == nil {
		return nil
	}
	moreArrivals, lastLookDue := len(e.Members) > most, !best.hadLastLook && b.finder.phaseOf(e) == leaving
	if !moreArrivals && !lastLookDue && (!called || best.nothingNew) {
		return nil
	}
	if called {
		accusers := 0
		b.cfg.Tally(func(s *tally.State) { accusers = s.Accusers(treaty.NewCites(e.Members)) })
		if accusers < b.cfg.Net.Q || returns >= maxReturns {
			return nil
		}
	}
	return best
}

// signedAnswer says whether the disk holds an answer of this nation to an incident.
func (b *caseBook) signedAnswer(incident treaty.Hash) bool {
	_, err := b.cfg.Store.Attested(incident)
	return err == nil
}

// findingToAmend is the incident on whose finding an event stands, if we know more of the event than when we last said
// what it was; nil while its case is open.
func (b *caseBook) findingToAmend(e *attribution.Event, cs []*trackedIncident) *trackedIncident {
	most, returns := 0, 0
	var decided []*trackedIncident
	for _, c := range cs {
		own := c.proposer == b.cfg.Nation && !c.incident.Amends.IsZero()
		if c.refused {
			if own && time.Since(c.seenAt) < proposeAgain {
				return nil
			}
			continue
		}
		if !c.answered || c.index == 0 || c.verdict == nil {
			return nil
		}
		if own {
			returns++
		}
		most, decided = max(most, c.ownMembers, c.triedMembers), append(decided, c)
	}
	if len(e.Members) <= most || returns >= maxReturns { // mostly so, and the rest takes longer
		return nil
	}
	var found *trackedIncident
	for _, c := range decided {
		if len(e.Members) <= sharedCites(c.ownCites, e) {
			return nil
		}
		if b.verdictStands(c) {
			found = c
		}
	}
	if found == nil {
		return nil
	}
	taken := false
	b.cfg.Tally(func(s *tally.State) { taken = s.Concerns(found.id, treaty.NewCites(e.Members)) })
	if !taken { // who proposed it first may have cited more beside
		return nil
	}
	return found
}

// verdictStands says whether a case goes by the finding on an incident: by that of one at most.
func (b *caseBook) verdictStands(c *trackedIncident) (yes bool) {
	if c.verdict == nil || c.inconclusive() {
		return false
	}
	b.cfg.Tally(func(s *tally.State) {
		v, ok := s.Incident(c.id)
		yes = ok && v.Verdict == v.Current
	})
	return yes
}

// worthAmending says whether an assessment is reason to amend a verdict: a breach where nothing was found, and another
// finding where one was. That we are no longer sure is none. A finding stands without any e nations and so is honest,
// whatever liars send (attribution/judge/leaveout.go); doubt is not, and whoever has seen all evidence can sow it.
func worthAmending(a *treaty.Assessment, v *treaty.Verdict) bool {
	if v == nil || v.Outcome == treaty.Inconclusive {
		return a.Finding == treaty.Breach
	}
	return a.Finding != treaty.Inconclusive && (a.Finding != v.Outcome || a.Party != v.Party)
}
