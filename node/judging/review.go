package judging

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"

	"golang.org/x/sync/semaphore"

	"truceline/attribution"
	"truceline/consensus/tally"
	"truceline/node/evidence"
	"truceline/node/judging/internal/cases"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// If a nation has review enabled, its attestations wait unsigned in a queue until the duty officer decides on them.
//
// A case is an incident with its amendments (revised versions). When a case is reopened with more evidence, the
// officer's decision carries over and the new attestation is signed at once, unless this node's finding has changed. If
// it has changed, the officer is asked again, so the nation never makes an accusation that the officer has not
// approved. A decision also applies to the other queued attestations of its case. The deadline does not force a
// signature, because a nation attests to each incident only once, and a late attestation still counts. ReviewService
// extends a decision to the other cases of an event.

// Decision is the duty officer's decision about a queued incident.
type Decision struct {
	// Action is "approve", "change" or "decline". With "approve" the nation attests the computed finding. With "change"
	// it attests Decision.Finding instead, which must be INCONCLUSIVE or NO_BREACH: an officer may doubt the computed
	// finding, but may not add an accusation. With "decline" it attests nothing.
	Action  string         `json:"action"`
	Finding treaty.Finding `json:"finding,omitzero"`
	Why     string         `json:"why,omitempty"`
	Officer string         `json:"officer,omitempty"`
	// Seen is the digest (see SeenOf) of the assessment that the officer saw. The decision applies only to that
	// assessment. If Seen is zero, it applies to any assessment.
	Seen treaty.Hash `json:"seen,omitzero"`
	// OnlyWaiting limits a decision on an event to the findings that are queued now. Findings that join the event later
	// need a new decision.
	OnlyWaiting bool `json:"only_waiting,omitempty"`
}

// errContested refuses the approval of a BREACH that was queued before its ground became contested.
var errContested = errors.New("an incursion has since made this place contested ground, " +
	"so the party may be the defender: change the finding to INCONCLUSIVE, or decline it")

// SeenOf returns the digest that identifies an assessment in Decision.Seen.
func SeenOf(a *treaty.Assessment) treaty.Hash { return treaty.HashOf(treaty.Encode(a)) }

// officer carries out the duty officer's decisions, one at a time.
type officer struct {
	// turn is not a mutex, because its holder may wait for a locked key, and an officer's request must still time out.
	turn      *semaphore.Weighted
	cfg       *Config
	contested func() treaty.Contests
}

// revoked reports whether a decision has lost its force for further attestations, because its officer is revoked.
func (o *officer) revoked(name string, decided treaty.Time) bool {
	return o.cfg.Revoked != nil && o.cfg.Revoked(name, decided)
}

// decide executes a decision on an attestation in the review queue. It signs the attestation or, for "decline", removes
// it and returns no record. The decision is stored first, so that after a crash it is executed when the incident is
// assessed again. `again` is the incident from which the decision was carried over, or zero. decide returns
// evidence.ErrNotFound if no attestation is queued.
func (o *officer) decide(
	ctx context.Context, incident treaty.Hash, d Decision, again treaty.Hash,
) (*treaty.Record, error) {
	if err := o.turn.Acquire(ctx, 1); err != nil {
		return nil, fmt.Errorf("the decision is not executed, because an earlier decision awaits its signature; "+
			"check truceline node status for the alarm keys-away, and decide again: %w", err)
	}
	defer o.turn.Release(1)
	p, err := o.cfg.Store.Review(incident)
	if err != nil {
		return nil, err
	}
	a := p.Attestation
	if !d.Seen.IsZero() && d.Seen != SeenOf(&a.Assessment) {
		return nil, errors.New("the finding has changed since it was shown: look at it again, then decide")
	}
	kept := &evidence.Decision{
		Incident: incident, At: o.cfg.Clock(), Officer: d.Officer, Why: d.Why,
		Found: evidence.ClaimOf(&a.Assessment), Again: again,
	}
	switch d.Action {
	case "decline":
		return nil, o.cfg.Store.Decide(kept)
	case "approve":
		switch b, ground := &a.Assessment, o.contested(); {
		case attribution.IsContested(ground.Irreversible(), b):
			return nil, errContested
		case attribution.IsContested(ground, b):
			b.Reasons = search.WithReason(b.Reasons, treaty.ReasonContestedGround)
		}
	case "change":
		if d.Finding != treaty.Inconclusive && d.Finding != treaty.NoBreach {
			return nil, errors.New("a duty officer may change a finding to INCONCLUSIVE or NO_BREACH only")
		}
		if a.Assessment.Incursion != nil && d.Finding == treaty.NoBreach {
			return nil, errors.New("only an inquiry can clear an incursion: approve or decline its count")
		}
		a.Assessment.Finding, a.Assessment.Party, a.Assessment.Clause = d.Finding, "", ""
		a.Assessment.Reasons = search.WithReason(a.Assessment.Reasons, treaty.ReasonOperator)
	default:
		return nil, fmt.Errorf("action is %q, must be approve, change or decline", d.Action)
	}
	a.Reviewed = true
	signed := evidence.ClaimOf(&a.Assessment)
	kept.Signed = &signed
	if err := o.cfg.Store.Decide(kept); err != nil {
		return nil, err
	}
	r, err := o.cfg.Submit(ctx, forLedger(a))
	if err != nil {
		return nil, errors.Join(err, o.cfg.Store.Undecide(incident))
	}
	return r, nil
}

// Decide executes the duty officer's decision on an incident, and on the other queued attestations of the same case (an
// incident with its amendments). It returns the attestation's record, or nil if the officer declined. It returns
// evidence.ErrNotFound if no attestation to the incident is queued.
func (p *Pipeline) Decide(ctx context.Context, incident treaty.Hash, d Decision) (*treaty.Record, error) {
	if err := p.cases.withdrawals.checkDecision(incident, d); err != nil {
		return nil, err
	}
	o := p.cases.officer
	r, err := o.decide(ctx, incident, d, treaty.Hash{})
	if err == nil {
		o.decideRest(ctx, incident)
	}
	return r, err
}

// decideRest applies the decision on an incident to the other queued attestations of the same case (an incident with
// its amendments). Attestations with a different finding stay queued.
func (o *officer) decideRest(ctx context.Context, incident treaty.Hash) {
	made, err := o.cfg.Store.Decision(incident)
	if err != nil {
		o.cfg.Log.Error("the duty officer's decision cannot be read", slog.Any("error", err))
		return
	}
	var waiting []*evidence.Pending
	for p, err := range o.cfg.Store.Reviews() {
		if err != nil {
			o.cfg.Log.Error("the review queue cannot be read", slog.Any("error", err))
			return
		}
		waiting = append(waiting, p)
	}
	o.cfg.Tally(func(s *tally.State) {
		about, known := s.Incident(incident)
		waiting = slices.DeleteFunc(waiting, func(p *evidence.Pending) bool {
			other, _ := s.Incident(p.Attestation.Incident)
			return !known || p.Attestation.Incident == incident || other.First != about.First
		})
	})
	for _, p := range waiting {
		d, holds := carryOver(made, &p.Attestation.Assessment)
		if !holds {
			continue
		}
		d.Seen = SeenOf(&p.Attestation.Assessment)
		_, err := o.decide(ctx, p.Attestation.Incident, d, originalIncident(made, p.Attestation.Incident))
		if err != nil {
			o.cfg.Log.Warn("a decision is not carried over", slog.String("incident", p.Attestation.Incident.Short()),
				slog.Any("error", err))
		}
	}
}

// review queues an attestation for the duty officer. If the officer has already decided on the same finding for this
// incident or another version of it, review applies that decision instead of asking again.
func (d *caseDriver) review(ctx context.Context, e cases.Attest) error {
	id := e.Attestation.Incident
	earlier, err := d.lastDecision(id)
	if err != nil {
		return err
	}
	if earlier != nil && earlier.Incident == id && earlier.Signed == nil { // declined before a restart
		return nil
	}
	if err := d.queueForReview(e); err != nil {
		return err
	}
	if earlier == nil {
		d.desk.remember(nil, e.Attestation)
		d.desk.continueDecisions(ctx)
		return nil
	}
	decision, holds := carryOver(earlier, &e.Attestation.Assessment)
	if !holds || d.officer.revoked(earlier.Officer, earlier.At) {
		return nil
	}
	r, err := d.officer.decide(ctx, id, decision, originalIncident(earlier, id))
	switch {
	case errors.Is(err, evidence.ErrNotFound) || errors.Is(err, evidence.ErrAttested): // not queued, or decided already
		return nil
	case err != nil && ctx.Err() != nil, errors.Is(err, errContested), errors.Is(err, tally.ErrAllowance):
		return nil
	case err != nil:
		return fmt.Errorf("carry the duty officer's decision over to incident %s: %w", id.Short(), err)
	}
	d.cfg.Log.Info("the duty officer's decision applies to the reopened case", slog.String("incident", id.Short()),
		slog.String("decided_on", earlier.Incident.Short()), slog.String("action", decision.Action),
		slog.String("officer", decision.Officer), slog.Bool("signed", r != nil))
	return nil
}

// restoreReview restores a queued attestation after a restart, so that the officer sees the same finding even if its
// evidence is gone. An attestation that was decided but not signed is not restored. It is computed again, and the
// stored decision is then executed.
func (d *caseDriver) restoreReview(incident treaty.Hash) {
	p, err := d.cfg.Store.Review(incident)
	if _, undecided := d.cfg.Store.Decision(incident); err == nil && errors.Is(undecided, evidence.ErrNotFound) {
		d.notify(cases.AnswerRestored{Attestation: &p.Attestation})
	}
}

// originalIncident returns the incident for which the officer first made the decision d. It returns zero if that is the
// incident `on`.
func originalIncident(d *evidence.Decision, on treaty.Hash) treaty.Hash {
	switch {
	case !d.Again.IsZero():
		return d.Again
	case d.Incident != on:
		return d.Incident
	}
	return treaty.Hash{}
}

// lastDecision returns the duty officer's latest decision on any incident of the same case (an incident with its
// amendments), or nil.
func (d *caseDriver) lastDecision(incident treaty.Hash) (last *evidence.Decision, err error) {
	for _, id := range d.machine.Case(incident) {
		decision, err := d.cfg.Store.Decision(id)
		switch {
		case errors.Is(err, evidence.ErrNotFound):
		case err != nil:
			return nil, fmt.Errorf("read the duty officer's decisions: %w", err)
		case last == nil || decision.At > last.At:
			last = decision
		}
	}
	return last, nil
}

// carryOver returns the decision that an earlier decision implies for a new assessment. `holds` is false if the officer
// must be asked again. If the officer approved an accusation that this node can no longer confirm, the returned
// decision approves the node's new INCONCLUSIVE assessment instead.
func carryOver(earlier *evidence.Decision, a *treaty.Assessment) (d Decision, holds bool) {
	d = Decision{Action: "approve", Officer: earlier.Officer, Why: earlier.Why}
	found, unconfirmed := evidence.ClaimOf(a), slices.Contains(a.Reasons, treaty.ReasonNotConfirmed)
	switch {
	case a.Incursion != nil: // a decision states no numbers, so it cannot vouch for another count
		return d, false
	case earlier.Signed != nil && *earlier.Signed == found:
	case earlier.Found != found && !unconfirmed:
		return d, false
	case earlier.Signed == nil:
		d.Action = "decline"
	case earlier.Signed.Finding != treaty.Breach:
		d.Action, d.Finding = "change", earlier.Signed.Finding
	}
	return d, true
}

// queueForReview adds an attestation to the review queue, and removes the queued ones that it replaces. A full queue
// delays only this incident.
func (d *caseDriver) queueForReview(e cases.Attest) error {
	a := e.Attestation
	for _, id := range e.Replaces {
		why := "this nation says the same on incident " + a.Incident.Short() + " now, as others do"
		if err := d.cfg.Store.Expire(id, why, d.cfg.Clock()); err != nil && !errors.Is(err, evidence.ErrNotFound) {
			return fmt.Errorf("remove an unapproved breach from the review queue: %w", err)
		}
	}
	err := d.cfg.Store.PutReview(a, d.cfg.Clock())
	switch {
	case errors.Is(err, evidence.ErrAttested): // attested before a restart, or in another incident of the same event
	case errors.Is(err, evidence.ErrFull):
		d.notify(cases.AnswerPostponed{Incident: a.Incident})
		d.cfg.Log.Error("the review queue is full, so an incident must wait: decide the queued ones",
			slog.String("incident", a.Incident.Short()))
	case err != nil:
		return fmt.Errorf("queue incident %s for review: %w", a.Incident.Short(), err)
	}
	return nil
}

// expireReviews removes the queued attestations to incidents that the tally has forgotten, since they can no longer
// count.
func (d *caseDriver) expireReviews() {
	now := d.cfg.Clock()
	var gone []treaty.Hash
	for r, err := range d.cfg.Store.Reviews() {
		if err != nil {
			d.cfg.Log.Error("the review queue cannot be read", slog.Any("error", err))
			return
		}
		id, known := r.Attestation.Incident, false
		d.cfg.Tally(func(s *tally.State) { _, known = s.Incident(id) })
		// Keep recent reviews of unknown incidents, because the tally may lag just after a rebuild.
		if !known && r.At < now.Add(-d.cfg.Net.Accord.Policy.Horizon()) {
			gone = append(gone, id)
		}
	}
	for _, id := range gone {
		const why = "its incident is beyond the accord's horizon, so no attestation to it counts any more"
		err := d.cfg.Store.Expire(id, why, now)
		switch {
		case errors.Is(err, evidence.ErrNotFound): // decided meanwhile
		case err != nil:
			d.cfg.Log.Error("an expired review stays in the queue", slog.Any("error", err))
		default:
			d.cfg.Log.Warn("a review expired: nobody decided it", slog.String("incident", id.Short()))
		}
	}
}
