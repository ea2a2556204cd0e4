package judging

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/node/evidence"
	"truceline/node/judging/internal/cases"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// reviewedGun is a bench whose answers on the rounds of one gun pass through the review queue.
type reviewedGun struct {
	*bench
	now    treaty.Time
	rounds int
}

func newReviewedGun(t *testing.T) *reviewedGun {
	g := &reviewedGun{bench: newBench(t, true), now: treatytest.Founded.Add(time.Hour)}
	t.Cleanup(func() { _ = g.db.Close() })
	g.p.cfg.Clock = func() treaty.Time { return g.now }
	return g
}

// fire queues the answer on a round that is fired after a pause. change may be nil.
func (g *reviewedGun) fire(pause time.Duration, change func(*treaty.Assessment)) *treaty.Attestation {
	g.now, g.rounds = g.now.Add(pause), g.rounds+1
	a := &treaty.Attestation{
		Incident: treaty.HashOf(fmt.Append(nil, g.rounds)), Assessment: called(g.now, refs(byte(g.rounds), 0)),
	}
	a.Assessment.Class, a.Assessment.Position = treaty.ClassArtillery, treaty.Position{LatE7: 479e6, LonE7: 38e7}
	if change != nil {
		change(&a.Assessment)
	}
	if err := g.p.cases.review(g.t.Context(), cases.Attest{Attestation: a}); err != nil {
		g.t.Fatal(err)
	}
	return a
}

// signed returns the finding that was signed on an answer, or zero.
func (g *reviewedGun) signed(a *treaty.Attestation) treaty.Finding {
	for _, body := range g.sent {
		if s := body.(*treaty.Attestation); s.Incident == a.Incident && s.Reviewed {
			return s.Assessment.Finding
		}
	}
	return 0
}

func inconclusiveRound(a *treaty.Assessment) {
	a.Finding, a.Party, a.Clause = treaty.Inconclusive, "", ""
}

func revoke(name string) func(*reviewedGun) {
	return func(g *reviewedGun) {
		g.p.cfg.Revoked = func(officer string, _ treaty.Time) bool { return officer == name }
	}
}

// Would catch an officer who is asked about every round, and an accusation that no officer has seen.
func TestDecisionCoversABarrage(t *testing.T) {
	approve, acquit := Decision{Action: "approve"}, Decision{Action: "change", Finding: treaty.NoBreach}
	for name, x := range map[string]struct {
		decision Decision
		before   func(*reviewedGun)
		pause    time.Duration
		further  func(*treaty.Assessment)
		want     treaty.Finding // the finding signed for the next round
	}{
		"the same finding":     {decision: approve, want: treaty.Breach},
		"a changed finding":    {decision: acquit, want: treaty.NoBreach},
		"an undecided round":   {decision: approve, further: inconclusiveRound, want: treaty.Inconclusive},
		"a revoked officer":    {decision: approve, before: revoke("Maj. Nowak")},
		"another's revocation": {decision: approve, before: revoke("ines"), want: treaty.Breach},
		"another party":        {decision: approve, further: func(a *treaty.Assessment) { a.Party = "A" }},
		"another clause":       {decision: approve, further: func(a *treaty.Assessment) { a.Clause = "1.2" }},
		"another gun":          {decision: approve, further: func(a *treaty.Assessment) { a.Position.LonE7 += 5e5 }},
		"the next barrage":     {decision: approve, pause: 6 * time.Minute},
		"only waiting":         {decision: Decision{Action: "approve", OnlyWaiting: true}},
		"stopped":              {decision: approve, before: func(g *reviewedGun) { g.p.ReviewService().Stop() }},
		"after an hour": {decision: approve, pause: 4 * time.Minute, before: func(g *reviewedGun) {
			for range 14 {
				if g.signed(g.fire(4*time.Minute, nil)) == 0 {
					g.t.Errorf("round %d waits", g.rounds)
				}
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			g := newReviewedGun(t)
			shown := []*treaty.Attestation{g.fire(0, nil), g.fire(time.Minute, nil)}
			if len(g.sent) > 0 {
				t.Fatal("signed without a decision")
			}
			x.decision.Officer = "Maj. Nowak"
			records, err := g.p.ReviewService().Decide(t.Context(), shown, x.decision)
			if err != nil || len(records) != 2 {
				t.Fatalf("%d records, %v", len(records), err)
			}
			if x.before != nil {
				x.before(g)
			}
			further := g.fire(x.pause+40*time.Second, x.further)
			if got := g.signed(further); got != x.want {
				t.Errorf("signed %v on the further round, want %v", got, x.want)
			}
			d, err := g.p.cfg.Store.Decision(further.Incident)
			if x.want == 0 && !errors.Is(err, evidence.ErrNotFound) ||
				x.want != 0 && (err != nil || d.Again != shown[0].Incident || d.Officer != "Maj. Nowak") {
				t.Errorf("stored decision: %+v, %v", d, err)
			}
		})
	}
}

// Would catch a finding that is signed although it changed after it was shown, and a failure that is not reported.
func TestEventWithAChangedFinding(t *testing.T) {
	g := newReviewedGun(t)
	shown := []*treaty.Attestation{g.fire(0, nil), g.fire(time.Minute, inconclusiveRound), g.fire(time.Minute, nil)}
	changed := *shown[1]
	changed.Assessment = shown[0].Assessment
	changed.Assessment.Party = "A"
	if err := g.p.cfg.Store.PutReview(&changed, g.now); err != nil {
		t.Fatal(err)
	}
	_, err := g.p.ReviewService().Decide(t.Context(), shown, Decision{Action: "approve"})
	got := []treaty.Finding{g.signed(shown[0]), g.signed(shown[1]), g.signed(shown[2])}
	if err == nil || !strings.Contains(err.Error(), "2 of the event's 3 findings") ||
		!slices.Equal(got, []treaty.Finding{treaty.Breach, 0, treaty.Breach}) {
		t.Errorf("signed %v; %v", got, err)
	}
}

// While the key is locked, a decision that continues waits for its signature without a limit. Would catch an officer's
// request that waits behind it beyond its own deadline, and is executed after the officer has given up.
func TestDecisionGivesUpWhileKeyIsLocked(t *testing.T) {
	g := newReviewedGun(t)
	first, second := g.fire(0, nil), g.fire(time.Minute, nil)
	submit, signing, unlocked := g.p.cfg.Submit, make(chan struct{}), make(chan struct{})
	g.p.cfg.Submit = func(ctx context.Context, b treaty.Body) (*treaty.Record, error) {
		close(signing)
		<-unlocked
		return submit(ctx, b)
	}
	approved := make(chan error)
	go func() {
		_, err := g.p.Decide(t.Context(), first.Incident, Decision{Action: "approve"})
		approved <- err
	}()
	<-signing
	unlock := time.AfterFunc(20*time.Second, func() { close(unlocked) }) // ends the test if the request hangs
	ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
	defer cancel()
	_, err := g.p.Decide(ctx, second.Incident, Decision{Action: "decline"})
	if !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("the second decision returns %v, want its deadline", err)
	}
	if unlock.Stop() {
		close(unlocked)
	}
	if err := <-approved; err != nil || g.signed(first) != treaty.Breach {
		t.Errorf("the first decision signs %v: %v", g.signed(first), err)
	}
	if _, err := g.p.cfg.Store.Review(second.Incident); err != nil {
		t.Errorf("the second finding no longer awaits review: %v", err)
	}
}

// Would catch the approval of a small count that also signs a later, major one, as a further finding of its event or as
// the same finding in a reopened case.
func TestDecisionCoversNoOtherCount(t *testing.T) {
	g := newReviewedGun(t)
	count := func(vehicles uint32) func(*treaty.Assessment) {
		return func(a *treaty.Assessment) {
			inconclusiveRound(a)
			a.Class, a.Time = treaty.ClassVehicle, treatytest.Founded.Add(time.Hour)
			a.Incursion = &treaty.Incursion{CameFrom: "B", Vehicles: vehicles, CountedAt: g.now}
		}
	}
	small := g.fire(0, count(5))
	if _, err := g.p.ReviewService().Decide(t.Context(), []*treaty.Attestation{small},
		Decision{Action: "approve"}); err != nil {
		t.Fatal(err)
	}
	major := g.fire(time.Minute, count(20))
	made, err := g.p.cfg.Store.Decision(small.Incident)
	if err != nil {
		t.Fatal(err)
	}
	if _, holds := carryOver(made, &major.Assessment); holds || g.signed(major) != 0 {
		t.Errorf("the decision holds for the case: %v; signed: %v", holds, g.signed(major))
	}
}
