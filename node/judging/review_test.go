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
	"truceline/node/judging/search"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// A hostile nation fills the duty officer's queue with false incidents.
func TestFullReviewQueue(t *testing.T) {
	r := newBench(t, true)
	w := treaty.WindowOf(treatytest.Founded.Add(time.Hour), 2*time.Second)
	s := r.sealOf("BEL", w, treaty.Hash{7}, 9)
	r.order(s)
	r.p.batches.seals[s.ID].givenUp = true
	in := &treaty.Incident{
		Time: treatytest.Founded.Add(time.Hour), Class: treaty.ClassOther,
		Cites: treaty.NewCites([]treaty.Ref{{Seal: s.ID}}),
	}
	a := cases.NotConfirmed(in)
	for i := range evidence.MaxPending / 2 { // the other half is for findings
		if err := r.p.cfg.Store.PutReview(&treaty.Attestation{Incident: treaty.HashOf(fmt.Append(nil, i)), Assessment: a}, 1); err != nil {
			t.Fatal(err)
		}
	}
	proposed := r.make("DNK", treatytest.Founded.Add(time.Hour), in)
	r.order(proposed)
	r.p.finder.searchedThrough = w + 1000
	r.judge()
	if state := r.p.cases.machine.State(proposed.ID); state != cases.Open {
		t.Errorf("the incident that found no room is %s, want it Open", state)
	}
}

// A review stays undecided until its incident has passed the horizon. Would catch a queue that silently fills with
// expired reviews, and one that drops a review that can still count.
func TestReviewsExpire(t *testing.T) {
	r := newBench(t, true)
	defer func() { _ = r.db.Close() }()
	policy := r.fix.Net.Accord.Policy
	start := treatytest.Founded.Add(time.Hour)
	w := treaty.WindowOf(start, policy.Window())
	for _, k := range []treaty.Nation{"AUT", "BEL", "CZE"} {
		r.order(r.sealOf(k, w, treaty.Hash{}, 0))
	}
	s := r.sealOf("DNK", w, treaty.Hash{7}, 9)
	in := &treaty.Incident{Time: start, Class: treaty.ClassOther, Cites: treaty.NewCites([]treaty.Ref{{Seal: s.ID}})}
	known := r.make("DNK", start, in)
	r.order(s, known)
	old, young := treaty.Hash{1, 1}, treaty.Hash{2, 1}
	now := start.Add(10 * policy.Horizon())
	for id, at := range map[treaty.Hash]treaty.Time{known.ID: start, old: start, young: now.Add(-time.Minute)} {
		if err := r.p.cfg.Store.PutReview(&treaty.Attestation{Incident: id, Assessment: cases.NotConfirmed(in)}, at); err != nil {
			t.Fatal(err)
		}
	}
	r.p.cfg.Clock = func() treaty.Time { return now }
	r.p.prune(now)
	var left []treaty.Hash
	for x, err := range r.p.cfg.Store.Reviews() {
		if err != nil {
			t.Fatal(err)
		}
		left = append(left, x.Attestation.Incident)
	}
	if len(left) != 2 || slices.Contains(left, old) {
		t.Errorf("left in the queue: %v", left)
	}
	var notes []*evidence.Note
	for n, err := range r.p.cfg.Store.Notes() {
		if err != nil {
			t.Fatal(err)
		}
		notes = append(notes, n)
	}
	if len(notes) != 1 || notes[0].About != old || !strings.HasPrefix(notes[0].Text, "expired: ") {
		t.Errorf("notes: %+v", notes)
	}
}

// A BREACH awaits review when this nation's vote moves to another incident with more accusers. Would catch a queue that
// keeps both: approving them in the wrong order would move the vote back.
func TestOneBreachWaitsForReview(t *testing.T) {
	play(t, func(t *testing.T, _ *bench) {
		r := newBenchOf(t, true, treatytest.New(5))
		defer func() { _ = r.db.Close() }()
		e, ks := r.uneven(), r.fix.Net.Nations()
		r.propose(ks[4], treaty.Hash{}, e.Members[5:]...)
		r.judge()
		theirs := r.propose(ks[2], treaty.Hash{}, e.Members[:10]...)
		r.answer(theirs, e.Members, ks[2], ks[3])
		r.judge()
		var waits []treaty.Hash
		for p, err := range r.p.cfg.Store.Reviews() {
			if err != nil {
				t.Fatal(err)
			}
			waits = append(waits, p.Attestation.Incident)
		}
		if !slices.Equal(waits, []treaty.Hash{theirs.ID}) {
			t.Errorf("the duty officer is asked about %v, want %s, where the others are", waits, theirs.ID)
		}
	})
}

// A case is reopened with more evidence after the duty officer has decided. Would catch an accusation that the officer
// has not approved, a decision that is not carried over, and a changed finding that is not queued again.
func TestReopenedAfterReview(t *testing.T) {
	inconclusive := func(a treaty.Assessment) treaty.Assessment {
		a.Finding, a.Party, a.Clause, a.Reasons = treaty.Inconclusive, "", "",
			[]treaty.Reason{treaty.ReasonNotConfirmed}
		return a
	}
	by := func(p treaty.Party) func(treaty.Assessment) treaty.Assessment {
		return func(a treaty.Assessment) treaty.Assessment { a.Party = p; return a }
	}
	noBreach := func(a treaty.Assessment) treaty.Assessment {
		a.Finding, a.Party, a.Clause = treaty.NoBreach, "", ""
		return a
	}
	for _, x := range []struct {
		name       string
		decided    Decision
		then, now  func(treaty.Assessment) treaty.Assessment
		want       treaty.Finding // 0: nothing is signed
		asked, own bool
	}{
		{"he approved the same", Decision{Action: "approve"}, by("B"), by("B"), treaty.Breach, false, false},
		{
			"he changed the same",
			Decision{Action: "change", Finding: treaty.NoBreach},
			by("B"), by("B"), treaty.NoBreach,
			false, false,
		},
		{"he declined the same", Decision{Action: "decline"}, by("B"), by("B"), 0, false, false},
		{"he declined, and the node starts again", Decision{Action: "decline"}, by("B"), by("A"), 0, false, true},
		{"another party now", Decision{Action: "approve"}, by("B"), by("A"), 0, true, false},
		{
			"another party now than the one he doubted",
			Decision{Action: "change", Finding: treaty.Inconclusive},
			by("B"),
			by("A"), 0, true, false,
		},
		{"a breach where there was none", Decision{Action: "approve"}, inconclusive, by("B"), 0, true, false},
		{
			"the node comes to his view",
			Decision{Action: "change", Finding: treaty.NoBreach},
			by("B"), noBreach,
			treaty.NoBreach, false, false,
		},
		{
			"the node cannot confirm his accusation",
			Decision{Action: "approve"},
			by("B"), inconclusive,
			treaty.Inconclusive, false, false,
		},
		{
			"the node cannot confirm what he doubted",
			Decision{Action: "change", Finding: treaty.NoBreach},
			by("B"),
			inconclusive, treaty.NoBreach, false, false,
		},
	} {
		t.Run(x.name, func(t *testing.T) {
			play(t, func(t *testing.T, _ *bench) {
				r := newBench(t, true)
				defer func() { _ = r.db.Close() }()
				e := r.shot(0)
				for _, k := range r.fix.Net.Nations() {
					s := r.sealOf(k, treaty.WindowOf(e.Time, 2*time.Second), treaty.HashOf([]byte(k)), 4)
					r.order(s)
					e.Members = append(e.Members, treaty.Ref{Seal: s.ID}, treaty.Ref{Seal: s.ID, Index: 1})
				}
				finds := x.then
				r.p.finder.runJob = func(q judgeJob) judgeResult {
					return judgeResult{judgeJob: q, assessment: search.Assessment{Assessment: finds(called(e.Time, e.Members))}}
				}
				r.found(e)
				r.p.finder.searchedThrough = treaty.WindowOf(e.Time, 2*time.Second) + 100
				first := r.propose("CZE", treaty.Hash{}, e.Members...)
				r.judge()
				x.decided.Officer, x.decided.Why = "Maj. Nowak", "heard it"
				if _, err := r.p.cases.officer.decide(t.Context(), first.ID, x.decided, treaty.Hash{}); err != nil {
					t.Fatal(err)
				}
				r.sent = nil
				finds = x.now
				r.found(e) // the same event, with more evidence
				second := first
				if x.own {
					r.setStagger(time.Hour)
					r.p.cases.takeIncident(first, 1)
					r.found(e)
				} else {
					r.answer(first, nil, "BEL", "CZE", "DNK")
					second = r.propose("CZE", first.ID, e.Members...)
				}
				r.judge()
				_, err := r.p.cfg.Store.Review(second.ID)
				d, none := r.p.cfg.Store.Decision(second.ID)
				switch {
				case x.want == 0 && len(r.sent) > 0:
					t.Errorf("signed: %+v", r.sent)
				case x.asked != (err == nil && none != nil):
					t.Errorf("is he asked? %v; %+v", err, d)
				case !x.asked && !x.own && (d == nil || d.Again != first.ID || d.Officer != "Maj. Nowak" ||
					d.Why != "heard it"):
					t.Errorf("what is kept of his decision: %+v", d)
				case x.want == 0:
				case len(r.sent) != 1:
					t.Errorf("%d records, want an attestation", len(r.sent))
				default:
					a := r.sent[0].(*treaty.Attestation)
					if a.Incident != second.ID || a.Assessment.Finding != x.want || !a.Reviewed || a.Check() != nil {
						t.Errorf("signed: %+v, %v", a, a.Check())
					}
				}
			})
		})
	}
}

// A node restarts while a finding awaits review. Would catch a queued finding that changes because its evidence is
// gone, and a decision that is lost if the node stops before signing it.
func TestReviewOverRestart(t *testing.T) {
	for _, decided := range []bool{false, true} {
		r := newBench(t, true)
		e := r.shot(8)
		in := r.make("CZE", e.Time, &treaty.Incident{
			Time: e.Time, Class: treaty.ClassOther,
			Cites: treaty.NewCites(e.Members),
		})
		found := called(e.Time, e.Members)
		if err := r.p.cfg.Store.PutReview(&treaty.Attestation{Incident: in.ID, Assessment: found}, 1); err != nil {
			t.Fatal(err)
		}
		if claim := evidence.ClaimOf(&found); decided {
			if err := r.p.cfg.Store.Decide(&evidence.Decision{Incident: in.ID, Found: claim, Signed: &claim}); err != nil {
				t.Fatal(err)
			}
			r.found(e)
		}
		r.order(in)
		r.p.finder.searchedThrough = treaty.WindowOf(e.Time, 2*time.Second) + 1000
		r.judge()
		p, err := r.p.cfg.Store.Review(in.ID)
		if err != nil || p.Attestation.Assessment.Finding != treaty.Breach || !decided && p.At != 1 ||
			decided != (len(r.sent) == 1) {
			t.Errorf("decided %v: %+v waits, %v, and %d are signed", decided, p, err, len(r.sent))
		}
		_ = r.db.Close()
	}
}

// A case is reopened before the officer has decided. Would catch an officer who is asked twice about one case, and a
// decision on one case that settles another.
func TestOneDecisionForACase(t *testing.T) {
	r := newBench(t, true)
	defer func() { _ = r.db.Close() }()
	e := r.shot(8)
	other := r.shot(2)
	first := r.propose("CZE", treaty.Hash{}, e.Members...)
	r.answer(first, nil, "BEL", "CZE", "DNK")
	again, apart := r.propose("CZE", first.ID, e.Members...), r.propose("CZE", treaty.Hash{}, other.Members...)
	for _, in := range []*treaty.Record{first, again, apart} {
		if err := r.p.cfg.Store.PutReview(&treaty.Attestation{Incident: in.ID, Assessment: called(e.Time, e.Members)}, 1); err != nil {
			t.Fatal(err)
		}
	}
	o := r.p.cases.officer
	if _, err := o.decide(t.Context(), again.ID, Decision{Action: "decline", Officer: "Maj. Nowak"}, treaty.Hash{}); err != nil {
		t.Fatal(err)
	}
	o.decideRest(t.Context(), again.ID)
	if d, err := r.p.cfg.Store.Decision(first.ID); err != nil || d.Signed != nil || d.Again != again.ID || d.Officer != "Maj. Nowak" {
		t.Errorf("on the first incident: %+v, %v", d, err)
	}
	if _, err := r.p.cfg.Store.Decision(apart.ID); !errors.Is(err, evidence.ErrNotFound) {
		t.Errorf("on another case: %v", err)
	}
}

// Would catch a decision on a finding that the officer has not seen, an accusation that the node did not compute, and a
// decision that is kept although it could not be signed.
func TestOfficerDecides(t *testing.T) {
	r := newBench(t, true)
	defer func() { _ = r.db.Close() }()
	in := treaty.Hash{1}
	a := cases.NotConfirmed(&treaty.Incident{Time: treatytest.Founded, Cites: treaty.NewCites(refs(1, 0))})
	if err := r.p.cfg.Store.PutReview(&treaty.Attestation{Incident: in, Assessment: a}, 1); err != nil {
		t.Fatal(err)
	}
	o, submit := r.p.cases.officer, r.p.cfg.Submit
	stalled := errors.New("nothing is signed")
	r.p.cfg.Submit = func(context.Context, treaty.Body) (*treaty.Record, error) { return nil, stalled }
	for want, d := range map[string]Decision{
		"has changed":                    {Action: "approve", Seen: treaty.Hash{1}},
		"INCONCLUSIVE or NO_BREACH only": {Action: "change", Finding: treaty.Breach},
		"must be approve":                {Action: "accuse"}, stalled.Error(): {Action: "approve", Seen: SeenOf(&a)},
	} {
		if _, err := o.decide(t.Context(), in, d, treaty.Hash{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: %v", d, err)
		}
		if d, err := r.p.cfg.Store.Decision(in); err == nil {
			t.Errorf("kept: %+v", d)
		}
	}
	r.p.cfg.Submit = submit
	if rec, err := o.decide(t.Context(), in, Decision{Action: "change", Finding: treaty.NoBreach}, treaty.Hash{}); err != nil || rec == nil {
		t.Fatal(err)
	}
	if got := r.sent[0].(*treaty.Attestation).Assessment.Reasons; !slices.Equal(got, []treaty.Reason{treaty.ReasonNotConfirmed, treaty.ReasonOperator}) {
		t.Errorf("reasons %v", got)
	}
}
