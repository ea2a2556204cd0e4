package judging

import (
	"context"
	"testing"
	"time"

	"truceline/consensus/tally"
	"truceline/node/judging/internal/cases"
	"truceline/node/judging/search"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// One nation proposes many invented incidents, and each answer is a synced write. Would catch a node that neither seals
// nor reveals while it answers them, and a real shot that waits behind them.
func TestAnswersHoldUpNoSeal(t *testing.T) {
	play(t, func(t *testing.T, r *bench) {
		r.p.cfg.Clock = func() treaty.Time { return treaty.TimeOf(time.Now()) }
		e := r.shot(6)
		s := r.sealOf("DNK", treaty.WindowOf(e.Time, 2*time.Second), treaty.Hash{9}, treaty.MaxDetections)
		r.order(s)
		r.p.batches.seals[s.ID].givenUp = true
		for i := range uint32(tally.MaxProposals) {
			r.propose("DNK", treaty.Hash{}, treaty.Ref{Seal: s.ID, Index: i})
		}
		shot := r.propose("CZE", treaty.Hash{}, e.Members...)
		submit := r.p.cfg.Submit
		r.p.cfg.Submit = func(ctx context.Context, b treaty.Body) (*treaty.Record, error) {
			time.Sleep(2 * time.Millisecond)
			return submit(ctx, b)
		}
		r.found(e)
		r.p.finder.searchedThrough = s.Seal.Window + 1000
		r.p.own.sealer.Unrevealed(true) // so that every window is due
		r.p.own.sealer.Close(r.p.cfg.Clock(), treaty.Hash{}, treaty.Hash{})
		began := time.Now()
		for range 2 {
			r.work()
			if len(r.p.finder.jobs) > 0 {
				r.doJob()
			}
			if long := time.Since(began); long > 3*time.Second {
				t.Fatalf("%d answers in one turn, %s", len(r.sent), long)
			}
			r.p.own.sealer.Close(r.p.cfg.Clock(), treaty.Hash{}, treaty.Hash{})
			began = time.Now()
		}
		if len(r.sent) == tally.MaxProposals {
			t.Error("all were answered in one window: this tests nothing")
		}
		if got := r.finding(shot); got != treaty.Breach {
			t.Errorf("the shot is answered %q after %d others", got, len(r.sent))
		}
	})
}

// Other nations' incidents influence this node's records. Would catch a node that stops when one is too large to sign.
func TestInvalidRecordStopsNobody(t *testing.T) {
	play(t, func(t *testing.T, r *bench) {
		r.setStagger(0)
		e := r.shot(2)
		for i := range uint32(treaty.MaxCites) {
			e.Members = append(e.Members, treaty.Ref{Seal: e.Members[0].Seal, Index: 10 + i})
		}
		tries, submit := 0, r.p.cfg.Submit
		r.p.cfg.Submit = func(ctx context.Context, b treaty.Body) (*treaty.Record, error) {
			tries++
			return submit(ctx, b)
		}
		r.found(e)
		r.p.finder.searchedThrough = treaty.WindowOf(e.Time, 2*time.Second) + 100
		r.judge()
		r.judge()
		if tries != 1 || len(r.sent) != 0 {
			t.Errorf("%d attempts and %d records, want 1 and 0", tries, len(r.sent))
		}
	})
}

// A hostile leader shows this nation a log in which an honest incident comes first, and the others a log with only its
// own incident. Would catch a nation whose BREACH in the discarded log bars it from attesting the surviving incident.
func TestVoiceOutlivesAnOrder(t *testing.T) {
	play(t, func(t *testing.T, r *bench) {
		r.p.cfg.Submit = func(_ context.Context, b treaty.Body) (*treaty.Record, error) {
			signed, err := r.p.cfg.Store.NextRecord(func(seq uint64) (*treaty.Record, error) {
				return r.fix.Signers["AUT"].SignRecord(seq, treatytest.Founded, b)
			})
			if err == nil {
				r.sent = append(r.sent, b)
			}
			return signed, err
		}
		w := treaty.WindowOf(treatytest.Founded.Add(time.Hour), 2*time.Second)
		s := r.sealOf("BEL", w, treaty.Hash{7}, 9)
		e := r.shot(0)
		for i := range uint32(6) {
			e.Members = append(e.Members, treaty.Ref{Seal: s.ID, Index: i})
		}
		r.p.finder.runJob = func(q judgeJob) judgeResult {
			return judgeResult{judgeJob: q, assessment: search.Assessment{Assessment: called(e.Time, e.Members)}}
		}
		honest := r.make("CZE", e.Time,
			&treaty.Incident{Time: e.Time, Class: treaty.ClassOther, Cites: treaty.NewCites(e.Members)})
		liars := r.make("DNK", e.Time,
			&treaty.Incident{Time: e.Time, Class: treaty.ClassOther, Cites: treaty.NewCites(e.Members[:1])})
		for _, order := range [][]*treaty.Record{{s, honest}, {s, liars, honest}} {
			if err := r.l.Reset(); err != nil { // roll back to the last certificate
				t.Fatal(err)
			}
			r.order(order...)
			r.found(e)
			r.p.finder.searchedThrough = w + 1000
			r.judge()
			if got := r.finding(order[1]); got != treaty.Breach {
				t.Errorf("a breach is called %s on the only incident there is", got)
			}
		}
	})
}

// A nation proposes an incident with the most citations. Would catch an answer NOT_CONFIRMED that repeats them, with or
// without the duty officer, and one that the tally does not count.
func TestNotConfirmedCitesOneDetection(t *testing.T) {
	for _, review := range []bool{false, true} {
		r := newBench(t, review)
		defer func() { _ = r.db.Close() }()
		w := treaty.WindowOf(treatytest.Founded.Add(time.Hour), 2*time.Second)
		s := r.sealOf("DNK", w, treaty.Hash{9}, treaty.MaxDetections)
		r.order(s)
		r.p.batches.seals[s.ID].givenUp = true
		var invented []treaty.Ref
		for i := range uint32(treaty.MaxCites) {
			invented = append(invented, treaty.Ref{Seal: s.ID, Index: i})
		}
		in := r.propose("DNK", treaty.Hash{}, invented...)
		r.p.finder.searchedThrough = w + 1000
		r.judge()
		if review {
			if _, err := r.p.Decide(t.Context(), in.ID, Decision{Action: "approve"}); err != nil {
				t.Fatal(err)
			}
		}
		r.order(r.last)
		var counted bool
		r.p.cfg.Tally(func(s *tally.State) { counted = s.Attested(in.ID, "AUT") })
		if n := r.last.Attestation.Assessment.Cites.Len(); n != 1 || !counted {
			t.Errorf("review %v: the answer cites %d detections, and counts: %v", review, n, counted)
		}
	}
}

// Would catch a node that stops when its allowance is too low, that asks its key for a signature again and again, or
// that never signs the proposal, the finding or the correction afterwards.
func TestFindingWaitsForAllowance(t *testing.T) {
	play(t, func(t *testing.T, r *bench) {
		r.setStagger(0)
		spent, refused, submit := true, 0, r.p.cfg.Submit
		r.p.cfg.Submit = func(ctx context.Context, b treaty.Body) (*treaty.Record, error) {
			if spent {
				refused++
				return nil, tally.ErrAllowance
			}
			return submit(ctx, b)
		}
		judge := func() {
			for range 3 {
				time.Sleep(reconsiderEvery)
				r.judge()
			}
		}
		signLater := func(what string) *treaty.Record {
			before := len(r.sent)
			spent, refused = true, 0
			judge()
			if refused != 1 {
				t.Fatalf("the %s is refused %d times", what, refused)
			}
			spent = false
			time.Sleep(61 * time.Second)
			r.p.cases.notify(cases.EventsFound{Events: r.p.finder.events})
			if judge(); len(r.sent) != before+1 {
				t.Fatalf("%d records are signed for the %s once the allowance is restored", len(r.sent)-before, what)
			}
			r.order(r.last)
			return r.last
		}
		e := r.uneven()
		incident := signLater("proposal")
		signLater("finding")
		r.answer(incident, e.Members, "BEL", "CZE")
		e.Members = append(e.Members, treaty.Ref{Seal: e.Members[0].Seal, Index: 19})
		r.p.finder.runJob = func(q judgeJob) judgeResult {
			a := called(e.Time, e.Members)
			a.Party = "A"
			return judgeResult{judgeJob: q, assessment: search.Assessment{Assessment: a}}
		}
		r.found(e)
		if got := signLater("correction").Incident; got == nil || got.Amends != incident.ID {
			t.Errorf("the correction is %+v", got)
		}
	})
}

// Would catch an officer's doubt about a false incident that repeats all the citations which its proposer chose.
func TestUnconfirmedAnswerKeepsOneCitation(t *testing.T) {
	cites := treaty.NewCites([]treaty.Ref{{Seal: treaty.Hash{1}}, {Seal: treaty.Hash{1}, Index: 1}, {Seal: treaty.Hash{2}}})
	for _, finding := range []treaty.Finding{treaty.Inconclusive, treaty.NoBreach} {
		a := treaty.Attestation{Assessment: cases.NotConfirmed(&treaty.Incident{Cites: cites})}
		a.Assessment.Finding = finding
		if got := forLedger(a).Assessment.Cites.Len(); got != 1 {
			t.Errorf("%s keeps %d citations", finding, got)
		}
	}
}
