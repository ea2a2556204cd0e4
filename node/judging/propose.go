package judging

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/consensus/tally"
	"truceline/treaty"
)

// proposeAgain is the real time that an incident stands for its event although the tally refused it.
const proposeAgain = time.Minute

// propose puts settled events that nobody has proposed yet to the nations, if there is anything to judge. Proposers are
// staggered by a keyed rank, so usually one incident appears, and nobody can prevent it. The surest events come first:
// no noise holds up a shot.
func (b *caseBook) propose(ctx context.Context) error {
	events := b.finder.found()
	var due []*attribution.Event
	for i := range events {
		e := &events[i]
		passed, waits := b.finder.passedOver(e)
		b.awaitingTime = b.awaitingTime || waits
		if !passed && !b.proposed(e) {
			due = append(due, e)
		}
	}
	slices.SortStableFunc(due, func(a, b *attribution.Event) int { return cmp.Compare(b.Score, a.Score) })
	for _, e := range due {
		p := b.finder.phaseOf(e)
		// thunder gets one look, the last
		if early := p == growing && !b.maySettle(e); early || p == complete && e.ClassGuess == treaty.ClassOther {
			b.finder.passOver(e, early)
			b.awaitingTime = b.awaitingTime || early
			continue
		}
		a, ok := b.assess(e)
		switch {
		case a.failed:
			continue
		case !ok:
			b.retrySoon = true
			continue
		case !b.settled(e, &a):
			b.finder.passOver(e, !a.nothingToJudge)
			b.awaitingTime = b.awaitingTime || !a.nothingToJudge
			continue
		case a.nothingToJudge:
			b.finder.passOver(e, false)
			b.cfg.metrics.dismissed.Inc()
			b.cfg.Log.Debug("event not proposed: there is nothing to judge", slog.String("time", e.Time.String()),
				slog.String("place", e.Position.String()),
				slog.String("class", a.Class.String()), slog.Int("arrivals", len(e.Members)))
			continue
		}
		if time.Since(b.finder.settledSince(e)) < time.Duration(b.proposerRank(*e))*b.cfg.Stagger {
			b.retrySoon = true
			continue
		}
		in := &treaty.Incident{
			Time: e.Time, Position: e.Position, Class: e.ClassGuess,
			Cites: b.citesFor(e, treaty.Hash{}),
		}
		// The searches of two spans may take the same arrivals. An incident on them is then the earlier event's.
		if b.finder.match(in.Cites) != e {
			b.finder.passOver(e, false)
			continue
		}
		r, err := b.submitIfValid(ctx, in)
		if err != nil {
			return fmt.Errorf("propose an incident: %w", err)
		}
		if r == nil {
			b.finder.passOver(e, false)
			continue
		}
		b.cfg.Log.Info("incident proposed", slog.String("incident", r.ID.Short()), slog.String("time", e.Time.String()),
			slog.String("place", e.Position.String()), slog.Int("arrivals", len(e.Members)),
			slog.String("finding", a.Finding.String()), slog.String("reasons", fmt.Sprint(a.Reasons)))
		b.track(&trackedIncident{
			id: r.ID, incident: in, proposer: b.cfg.Nation, seenAt: time.Now(),
			orderedAt: b.cfg.Ledger.FinalLedgerTime(),
		})
	}
	return nil
}

// proposed says whether an event has an incident. Our own that the tally refused is none after a while: the order
// may have been taken anew, and what it cites have come later.
func (b *caseBook) proposed(e *attribution.Event) bool {
	stands := func(c *trackedIncident) bool { return !c.refused || time.Since(c.seenAt) <= proposeAgain }
	if c := b.proposedAs[e]; c != nil && stands(c) && b.eventOf(c) == e {
		return true
	}
	for _, c := range b.about(e) {
		if stands(c) {
			b.proposedAs[e] = c
			return true
		}
	}
	return slices.ContainsFunc(b.continuedBy(e), stands)
}

// proposerRank is this nation's turn to propose an event: a permutation of the roster keyed by the event's second.
func (b *caseBook) proposerRank(e attribution.Event) int {
	second := int64(e.Time) / int64(10*time.Second)
	score := func(n treaty.Nation) treaty.Hash {
		return treaty.HashOf(fmt.Appendf(b.cfg.Net.Digest[:], "incident %d %s", second, n))
	}
	own := score(b.cfg.Nation)
	rank := 0
	for _, n := range b.cfg.Net.Nations() {
		if s := score(n); bytes.Compare(s[:], own[:]) < 0 {
			rank++
		}
	}
	return rank
}

// citesFor is what of an event an incident on it cites: not that with which a case began that is about something else,
// or has come to nothing yet, and would bar it. An arrival may fit two events, and liars may propose each one by
// itself.
func (b *caseBook) citesFor(e *attribution.Event, amends treaty.Hash) treaty.Cites {
	all := treaty.NewCites(e.Members)
	for left := slices.Clone(e.Members); 2*len(left) > len(e.Members); {
		cites, bars, barred := treaty.NewCites(left), map[treaty.Ref]bool{}, treaty.Hash{}
		b.cfg.Tally(func(s *tally.State) {
			id, ok := s.SameEvent(cites, amends)
			if !ok {
				return
			}
			v, _ := s.Incident(id)
			for r := range v.Incident.Cites.All() {
				bars[r] = true
			}
			barred = id
		})
		if barred.IsZero() {
			return cites
		}
		if c := b.incidents[barred]; amends.IsZero() && (c == nil || b.eventOf(c) == e) {
			break // it is the event's own
		}
		left = slices.DeleteFunc(left, func(r treaty.Ref) bool { return bars[r] })
	}
	return all
}

// submitIfValid submits what the evidence and the others' incidents have led this nation to. What cannot be said as a
// record is left unsaid: nobody can make up an incident that stops a node.
func (b *caseBook) submitIfValid(ctx context.Context, body treaty.Body) (*treaty.Record, error) {
	r, err := b.cfg.Submit(ctx, body)
	switch {
	case err == nil:
		return r, nil
	case ctx.Err() != nil:
		return nil, nil
	case errors.Is(err, treaty.ErrTooLarge) || errors.Is(err, treaty.ErrMalformed):
		b.cfg.Log.Error("this cannot be said as a record", slog.Any("error", err))
		return nil, nil
	}
	return nil, err
}
