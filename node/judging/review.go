package judging

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"truceline/attribution"
	"truceline/consensus/tally"
	"truceline/internal/sameshot"
	"truceline/node/evidence"
	"truceline/treaty"
)

// Where a nation's duty officer reviews, its answers wait for him, and only he lets them go.
//
// One rule carries his decision over when a case is reopened with more evidence: it is signed again at once, unless
// this node finds something that it did not find when he decided; then he is asked again, and nothing is signed without
// him. What waits about the same case already is decided with it. So nobody is accused whom he has not accused
// himself. Nor is his earlier word signed at the last moment: a nation answers an incident once, and his answer counts
// when it comes after the deadline, too.

// reviewAgain is the real time before a full review queue is tried again.
const reviewAgain = 10 * time.Second

// Decision is what the duty officer decides about an incident that waits for him.
type Decision struct {
	// Action is "approve", "change" or "decline". Change attests Finding instead, which must be INCONCLUSIVE or
	// NO_BREACH: a person may doubt what the computation found, but not accuse where it does not. Decline attests
	// nothing.
	Action  string         `json:"action"`
	Finding treaty.Finding `json:"finding,omitzero"`
	Why     string         `json:"why,omitempty"`
	Officer string         `json:"officer,omitempty"`
	// Seen is the hash of the assessment that he had before him (SeenOf); another one is not decided by this. Zero:
	// whatever waits.
	Seen treaty.Hash `json:"seen,omitzero"`
}

// SeenOf names an assessment in a Decision.
func SeenOf(a *treaty.Assessment) treaty.Hash { return treaty.HashOf(treaty.Encode(a)) }

// officer carries out what the duty officer decides, one decision after the other.
type officer struct {
	mu  sync.Mutex
	cfg *Config
}

// decide signs what was decided, or takes the incident out of the queue unsigned, and then returns no record. The
// decision is written down first: if the node stops in between, the incident is answered anew and the decision carried
// out then. again is the incident on which it was made, if it was another. Errors: evidence.ErrNotFound.
func (o *officer) decide(
	ctx context.Context, incident treaty.Hash, d Decision, again treaty.Hash,
) (*treaty.Record, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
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
	case "change":
		if d.Finding != treaty.Inconclusive && d.Finding != treaty.NoBreach {
			return nil, errors.New("a duty officer may change a finding to INCONCLUSIVE or NO_BREACH only")
		}
		a.Assessment.Finding, a.Assessment.Party, a.Assessment.Clause = d.Finding, "", ""
		a.Assessment.Reasons = addReason(a.Assessment.Reasons, treaty.ReasonOperator)
	default:
		return nil, fmt.Errorf("action is %q, must be approve, change or decline", d.Action)
	}
	a.Reviewed = true
	signed := evidence.ClaimOf(&a.Assessment)
	kept.Signed = &signed
	if err := o.cfg.Store.Decide(kept); err != nil {
		return nil, err
	}
	r, err := o.cfg.Submit(ctx, &a)
	if err != nil {
		return nil, errors.Join(err, o.cfg.Store.Undecide(incident))
	}
	return r, nil
}

func addReason(rs []treaty.Reason, r treaty.Reason) []treaty.Reason {
	i, there := slices.BinarySearch(rs, r)
	if there {
		return rs
	}
	return slices.Insert(slices.Clone(rs), i, r)
}

// Decide carries out the duty officer's decision, on what else waits about the same case too. It returns the
// attestation's record, nil when he declined. Errors: evidence.ErrNotFound.
func (p *Pipeline) Decide(ctx context.Context, incident treaty.Hash, d Decision) (*treaty.Record, error) {
	if err := p.checkNotWithdrawn(incident, d); err != nil {
		return nil, err
	}
	o := p.cases.officer
	r, err := o.decide(ctx, incident, d, treaty.Hash{})
	if err == nil {
		o.decideRest(ctx, incident)
	}
	return r, err
}

// decideRest carries a decision out on the other incidents of its case that wait, where it holds: nobody is asked twice
// about the same. What cannot be done now waits for him.
func (o *officer) decideRest(ctx context.Context, incident treaty.Hash) {
	made, err := o.cfg.Store.Decision(incident)
	if err != nil {
		o.cfg.Log.Error("what the duty officer has decided cannot be read", slog.Any("error", err))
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
		d, holds := sameAgain(made, &p.Attestation.Assessment)
		if !holds {
			continue
		}
		d.Seen = SeenOf(&p.Attestation.Assessment)
		if _, err := o.decide(ctx, p.Attestation.Incident, d, madeOn(made, p.Attestation.Incident)); err != nil {
			o.cfg.Log.Warn("a decision is not carried over", slog.String("incident", p.Attestation.Incident.Short()),
				slog.Any("error", err))
		}
	}
}

// review has an answer wait for the duty officer, or lets it go as he has decided about the same finding.
func (b *caseBook) review(ctx context.Context, c *trackedIncident, a *treaty.Attestation) error {
	earlier, err := b.lastDecision(c)
	if err != nil {
		return err
	}
	// he has declined this one, and the node was started again
	if earlier != nil && earlier.Incident == c.id && earlier.Signed == nil {
		return nil
	}
	if err := b.queueForReview(c, a); err != nil || earlier == nil || !c.answered {
		return err
	}
	d, stands := sameAgain(earlier, &a.Assessment)
	if !stands {
		return nil
	}
	r, err := b.officer.decide(ctx, c.id, d, madeOn(earlier, c.id))
	switch {
	case errors.Is(err, evidence.ErrNotFound) || errors.Is(err, evidence.ErrAttested): // he was quicker, or it is signed already
		return nil
	case err != nil && ctx.Err() != nil:
		return nil
	case err != nil:
		return fmt.Errorf("sign again what the duty officer has decided on incident %s: %w", c.id.Short(), err)
	}
	b.cfg.Log.Info("the duty officer's decision holds for the reopened case", slog.String("incident", c.id.Short()),
		slog.String("decided_on", earlier.Incident.Short()),
		slog.String("action", d.Action), slog.String("officer", d.Officer), slog.Bool("signed", r != nil))
	return nil
}

// restoreReview takes up again, after a restart, what waits for the duty officer: the finding before him stays as it
// is, whatever evidence is gone since. Where he has decided and nothing was signed yet, the incident is answered anew,
// and his decision carried out.
func (b *caseBook) restoreReview(incident treaty.Hash) {
	p, err := b.cfg.Store.Review(incident)
	if _, undecided := b.cfg.Store.Decision(incident); err == nil && errors.Is(undecided, evidence.ErrNotFound) {
		b.restoreAnswer(&p.Attestation)
	}
}

// madeOn is the incident on which a decision was made first, zero if that is the one it is carried out on.
func madeOn(d *evidence.Decision, on treaty.Hash) treaty.Hash {
	switch {
	case !d.Again.IsZero():
		return d.Again
	case d.Incident != on:
		return d.Incident
	}
	return treaty.Hash{}
}

// lastDecision is the duty officer's latest about the case of an incident; nil: there is none.
func (b *caseBook) lastDecision(c *trackedIncident) (last *evidence.Decision, err error) {
	for id, other := range b.incidents { // any of them: the latest is one
		if other != c && (other.firstOfCase != c.firstOfCase || c.firstOfCase.IsZero()) {
			continue
		}
		d, err := b.cfg.Store.Decision(id)
		switch {
		case errors.Is(err, evidence.ErrNotFound):
		case err != nil:
			return nil, fmt.Errorf("what the duty officer has decided: %w", err)
		case last == nil || d.At > last.At:
			last = d
		}
	}
	return last, nil
}

// sameAgain is an earlier decision for what is found now, if it holds. An accusation that this node cannot confirm any
// more is not repeated: its own doubt is signed.
func sameAgain(earlier *evidence.Decision, a *treaty.Assessment) (d Decision, holds bool) {
	d = Decision{Action: "approve", Officer: earlier.Officer, Why: earlier.Why}
	found, nothing := evidence.ClaimOf(a), slices.Contains(a.Reasons, treaty.ReasonNotConfirmed)
	switch {
	case earlier.Signed != nil && *earlier.Signed == found:
	case earlier.Found != found && !nothing:
		return d, false
	case earlier.Signed == nil:
		d.Action = "decline"
	case earlier.Signed.Finding != treaty.Breach:
		d.Action, d.Finding = "change", earlier.Signed.Finding
	}
	return d, true
}

// queueForReview queues an answer for the duty officer. A full queue holds up this incident and nothing else. A breach
// that waits on another incident goes, if it is about the same event: our voice is with the others here, and approved
// there it would be taken back.
func (b *caseBook) queueForReview(c *trackedIncident, a *treaty.Attestation) error {
	for id, other := range b.incidents { // any of them: the order does not matter
		if a.Assessment.Finding != treaty.Breach || other == c || other.ownFinding != treaty.Breach ||
			other.firstOfCase == c.firstOfCase ||
			b.cfg.Judge.Match(attribution.Event{Members: slices.Collect(c.ownCites.All())},
				other.ownCites) < sameshot.MinOverlap {
			continue
		}
		why := "this nation says the same on incident " + c.id.Short() + " now, as others do"
		if err := b.cfg.Store.Expire(id, why, b.cfg.Clock()); err != nil && !errors.Is(err, evidence.ErrNotFound) {
			return fmt.Errorf("take a breach back that nobody has approved: %w", err)
		}
	}
	err := b.cfg.Store.PutReview(a, b.cfg.Clock())
	switch {
	case errors.Is(err, evidence.ErrAttested): // before a restart, or for another incident of the same event
		return nil
	case errors.Is(err, evidence.ErrFull):
		b.waitAgain(c)
		c.retryAt = time.Now().Add(reviewAgain)
		b.cfg.Log.Error("the review queue is full: an incident waits outside; decide what is in it",
			slog.String("incident", a.Incident.Short()))
		return nil
	case err != nil:
		return fmt.Errorf("queue incident %s for review: %w", a.Incident.Short(), err)
	}
	return nil
}

// expireReviews takes reviews out of the queue whose incident the tally has forgotten: no attestation to it counts any
// more.
func (b *caseBook) expireReviews() {
	now := b.cfg.Clock()
	var gone []treaty.Hash
	for r, err := range b.cfg.Store.Reviews() {
		if err != nil {
			b.cfg.Log.Error("the review queue cannot be read", slog.Any("error", err))
			return
		}
		id, known := r.Attestation.Incident, false
		b.cfg.Tally(func(s *tally.State) { _, known = s.Incident(id) })
		// The tally may be behind, just after a rebuild: young reviews wait.
		if !known && r.At < now.Add(-b.cfg.Net.Accord.Policy.Horizon()) {
			gone = append(gone, id)
		}
	}
	for _, id := range gone {
		err := b.cfg.Store.Expire(id, "its incident is beyond the accord's horizon, so no attestation to it counts any more", now)
		switch {
		case errors.Is(err, evidence.ErrNotFound): // decided meanwhile
		case err != nil:
			b.cfg.Log.Error("an expired review stays in the queue", slog.Any("error", err))
		default:
			b.cfg.Log.Warn("a review expired: nobody decided it", slog.String("incident", id.Short()))
		}
	}
}
