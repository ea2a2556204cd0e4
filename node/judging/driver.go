package judging

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"golang.org/x/sync/semaphore"

	"truceline/consensus/ledger"
	"truceline/consensus/tally"
	"truceline/node/evidence"
	"truceline/node/judging/internal/cases"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// caseDriver feeds the state machine of package cases, which decides what to propose and attest, and carries out its
// effects. Only the pipeline's goroutine uses it.
type caseDriver struct {
	*caseView
	machine  *cases.Machine
	officer  *officer
	desk     *ReviewService
	mustSeal func() bool // reports whether a window must be sealed before anything else is signed

	unusedResults bool  // an assessment has ended since the last call of decide
	reconsidering pause // the pause between two cases.Reconsider inputs
	postponed     bool  // a Reconsider is due as soon as that pause ends
}

// reconsiderEvery is the minimum real time between two checks whether an incident needs an amendment (a revised version
// of the incident). Amendments are less urgent than attestations.
const reconsiderEvery = 250 * time.Millisecond

func newCaseDriver(view *caseView, mustSeal func() bool) *caseDriver {
	cfg := view.cfg
	o := &officer{turn: semaphore.NewWeighted(1), cfg: cfg, contested: view.Contested}
	return &caseDriver{
		caseView: view, officer: o, desk: &ReviewService{officer: o, withdrawals: view.withdrawals}, mustSeal: mustSeal,
		machine: cases.New(cases.Config{
			Net: cfg.Net, Nation: cfg.Nation, Judge: cfg.Judge, View: view, Stagger: cfg.Stagger,
		}),
	}
}

// work acts on the results so far, and starts the assessments that are missing. If none is left, it continues with the
// result of the next search.
func (d *caseDriver) work(ctx context.Context) error {
	for {
		if err := d.decide(ctx); err != nil {
			return err
		}
		d.unusedResults = false
		d.finder.startSecondSearches(d.machine.SecondGrounds)
		if d.startAssessments(); !d.adoptSearch() {
			return nil
		}
	}
}

// decide proposes, attests and amends the incidents for which that is due.
func (d *caseDriver) decide(ctx context.Context) error {
	if d.predecessor.justArrived.Swap(false) {
		d.notify(cases.PredecessorKnown{})
	}
	grace := d.cfg.Until(d.cfg.Clock().Add(cases.Grace(d.cfg.Net.Accord.Policy)))
	if err := d.step(ctx, cases.Tick{Grace: grace}); err != nil {
		return err
	}
	for d.machine.Waits().NextAnswer && !d.mustSeal() {
		if err := d.step(ctx, cases.NextAnswer{}); err != nil {
			return err
		}
	}
	due := d.machine.Waits().Reconsider
	d.postponed = due && d.reconsidering.left() > 0
	if !due || d.postponed {
		return nil
	}
	d.reconsidering.start(reconsiderEvery)
	defer d.reconsidering.end(longestPause)
	return d.step(ctx, cases.Reconsider{})
}

// waits reports whether work is due again shortly, even without new input.
func (d *caseDriver) waits() bool {
	w := d.machine.Waits()
	return w.Soon || w.NextAnswer || d.postponed
}

// step passes an input to the state machine and carries out the effects, which may include signing records.
func (d *caseDriver) step(ctx context.Context, in cases.Input) error {
	for _, effect := range d.machine.Step(time.Now(), in) {
		var err error
		switch e := effect.(type) {
		case cases.Propose:
			err = d.propose(ctx, e)
		case cases.Attest:
			if d.cfg.Review {
				err = d.review(ctx, e)
			} else {
				err = d.attest(ctx, e.Attestation)
			}
		default:
			d.apply(e)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// notify is like caseDriver.step, for an input that cannot lead to a signed record.
func (d *caseDriver) notify(in cases.Input) {
	for _, effect := range d.machine.Step(time.Now(), in) {
		d.apply(effect)
	}
}

// apply carries out an effect that signs nothing.
func (d *caseDriver) apply(effect cases.Effect) {
	switch e := effect.(type) {
	case cases.Assess:
		d.finder.startAssessment(e)
	case cases.Search:
		if e.Seq == 0 {
			d.finder.searches.request(spanOf(e.Time), e.For)
		} else {
			d.finder.searches.requestGaps(e.Time, e.For, e.Seq)
		}
	case cases.Dismiss:
		d.cfg.metrics.dismissed.Inc()
		d.cfg.Log.Debug("event not proposed: there is nothing to judge", slog.String("time", e.Event.Time.String()),
			slog.String("place", e.Event.Position.String()), slog.String("class", e.Class.String()),
			slog.Int("arrivals", len(e.Event.Members)))
	case cases.Fault:
		d.cfg.Log.Error("judging has skipped a step", slog.Any("error", e.Err))
	default:
		panic(fmt.Sprintf("judging: unexpected effect %T", effect))
	}
}

func (d *caseDriver) propose(ctx context.Context, p cases.Propose) error {
	// A rejected proposal would use this nation's allowance. The next nation in turn proposes the event instead.
	in, room := p.Incident, false
	d.cfg.Tally(func(s *tally.State) {
		room = s.HasRoomFor(d.cfg.Nation, in) && (p.Proven || !s.Allowance(d.cfg.Nation).Low())
	})
	if !room {
		d.cfg.Log.Warn("not proposed: this nation's quota of incidents or its allowance is used up",
			slog.String("place", in.Position.String()))
		d.notify(cases.ProposalSigned{Incident: in})
		return nil
	}
	r, err := d.submitIfValid(ctx, in)
	if errors.Is(err, tally.ErrAllowance) {
		d.notify(cases.ProposalPostponed{Incident: in})
		return nil
	}
	if err != nil {
		return fmt.Errorf("propose an incident: %w", err)
	}
	if r == nil {
		d.notify(cases.ProposalSigned{Incident: in})
		return nil
	}
	d.notify(cases.ProposalSigned{Incident: in, ID: r.ID})
	log := d.cfg.Log.With(slog.String("incident", r.ID.Short()), slog.String("time", in.Time.String()),
		slog.String("place", in.Position.String()), slog.Int("arrivals", in.Cites.Len()))
	if in.Amends.IsZero() {
		log.Info("incident proposed")
	} else {
		log.Info("incident reopened", slog.String("amends", in.Amends.Short()))
	}
	return nil
}

// attest signs an attestation. The store refuses a second attestation to the same incident, even after a restart.
func (d *caseDriver) attest(ctx context.Context, a *treaty.Attestation) error {
	r, err := d.submitIfValid(ctx, forLedger(*a))
	switch {
	case errors.Is(err, evidence.ErrAttested):
		d.cfg.Log.Info("not attested", slog.String("incident", a.Incident.Short()), slog.Any("why", err))
	case errors.Is(err, tally.ErrAllowance):
		// Without an INCONCLUSIVE answer the incident ends at its deadline. A finding or a count must not be lost.
		if a.Assessment.Finding != treaty.Inconclusive || a.Assessment.Incursion != nil {
			d.notify(cases.AnswerPostponed{Incident: a.Incident})
		}
		d.cfg.Log.Debug("not attested", slog.String("incident", a.Incident.Short()), slog.Any("why", err))
	case err != nil:
		return fmt.Errorf("attest incident %s: %w", a.Incident.Short(), err)
	case r != nil:
		finding := a.Assessment.Finding.String()
		d.cfg.metrics.attested.WithLabelValues(finding).Inc()
		d.cfg.Log.Info("attested", slog.String("incident", a.Incident.Short()), slog.String("record", r.ID.Short()),
			slog.String("finding", finding), slog.String("party", string(a.Assessment.Party)),
			slog.String("reasons", fmt.Sprint(a.Assessment.Reasons)))
	}
	return nil
}

// forLedger returns an attestation as it is signed. One that does not confirm its incident keeps a single citation,
// which the tally requires. Otherwise every nation would repeat up to 37 kB of a false incident, and the leader would
// send all those copies to all nations.
func forLedger(a treaty.Attestation) *treaty.Attestation {
	if b := &a.Assessment; slices.Contains(b.Reasons, treaty.ReasonNotConfirmed) && len(b.Cites) > 0 {
		b.Cites = treaty.Cites{{Seal: b.Cites[0].Seal, Indexes: b.Cites[0].Indexes[:1]}}
	}
	return &a
}

// submitIfValid submits a record body. For an invalid body it logs the error and returns nil, nil. The reason is that
// other nations' incidents influence this node's records, and a crafted incident must not stop the node.
func (d *caseDriver) submitIfValid(ctx context.Context, body treaty.Body) (*treaty.Record, error) {
	r, err := d.cfg.Submit(ctx, body)
	switch {
	case err == nil:
		return r, nil
	case ctx.Err() != nil:
		return nil, nil
	case errors.Is(err, treaty.ErrTooLarge) || errors.Is(err, treaty.ErrMalformed):
		d.cfg.Log.Error("an invalid record was not submitted", slog.Any("error", err))
		return nil, nil
	}
	return nil, err
}

// takeIncident passes an ordered incident to the state machine, and keeps the batches that it cites for as long as it
// may be attested or amended.
func (d *caseDriver) takeIncident(r *treaty.Record, index uint64) {
	var view tally.IncidentView
	var accepted bool
	d.cfg.Tally(func(s *tally.State) { view, accepted = s.Incident(r.ID) })
	if accepted {
		policy := d.cfg.Net.Accord.Policy
		d.batches.retainCited(r.Incident.Cites, treaty.WindowOf(view.OrderedAt.Add(policy.Deadline()), policy.Window()))
	}
	d.notify(cases.IncidentOrdered{Record: r, Index: index})
	if d.cfg.Review {
		d.restoreReview(r.ID)
	}
}

// takeDerived handles a ledger entry that the tally has derived. If it is a verdict, it goes to the state machine.
func (d *caseDriver) takeDerived(l ledger.Leaf) {
	if v, err := d.cfg.Net.ParseVerdict(l.Entry); err == nil {
		d.notify(cases.VerdictOrdered{Verdict: v})
	}
}

// finishJob takes the result of a search or an assessment. It reports whether work is due at once. While assessments
// are outstanding it is not, because work visits every event.
func (d *caseDriver) finishJob(r judgeResult) (workDue bool) {
	if d.finder.finish(r); r.Event == nil {
		if d.adoptSearch(); r.second != nil {
			d.finder.startSecondSearches(d.machine.SecondGrounds)
		}
	} else {
		r.assessment.Phase, r.assessment.Failed = r.Phase, r.failure != nil
		d.notify(cases.EventAssessed{Event: r.Event, Result: r.assessment})
		d.unusedResults = true
		d.startAssessments()
	}
	return d.finder.assessing == 0
}

func (d *caseDriver) startAssessments() {
	d.notify(cases.WorkersFree{Assessments: d.finder.freeWorkers()})
}

// adoptSearch passes the result of a search to the machine, unless there is none, or the machine has yet to use an
// assessment of its present events. It reports whether it did.
func (d *caseDriver) adoptSearch() bool {
	f := d.finder
	if f.held == nil && f.second.held == nil || f.assessing > 0 || d.unusedResults {
		return false
	}
	changed := f.adoptSecondSearches()
	if f.held != nil && f.adoptSearch() || changed {
		d.notify(cases.EventsFound{
			Events: search.Merge(f.events, f.second.events()), LiveFrom: f.searches.liveFrom,
			Counts: f.incursions.state.Load().Counts,
		})
	}
	return true
}
