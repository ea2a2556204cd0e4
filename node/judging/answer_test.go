package judging

import (
	"context"
	"math"
	"slices"
	"testing"
	"time"

	"truceline/attribution"
	"truceline/consensus/tally"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// A liar proposes an arrival of a shot as soon as it is revealed, and dates the incident back. Would catch a nation
// that says it cannot confirm the event before the sound has reached its own sensors.
func TestBackdatedIncidentWaits(t *testing.T) {
	play(t, func(t *testing.T, r *bench) {
		e := r.shot(2)
		in := r.make("DNK", e.Time, &treaty.Incident{
			Time: treatytest.Founded, Class: treaty.ClassOther,
			Cites: treaty.NewCites(e.Members[:1]),
		})
		r.order(in)
		heard := r.p.batches.seals[e.Members[0].Seal]
		heard.arrived = true
		for after, want := range map[treaty.Window]bool{0: false, 29: false, 30: true} { // of 2 s each
			r.p.finder.searchedThrough = heard.window + after
			if _, answered := r.p.cases.answer(r.p.cases.incidents[in.ID]); answered != want {
				t.Errorf("%d windows later: answered %v", after, answered)
			}
		}
	})
}

// As TestBackdatedIncidentWaits, but dated so far ahead that a minute more is before everything.
func TestFarAheadIncidentWaits(t *testing.T) {
	play(t, func(t *testing.T, r *bench) {
		e := r.shot(2)
		in := r.make("DNK", e.Time, &treaty.Incident{
			Time: math.MaxInt64 - treaty.Time(30*time.Second), Class: treaty.ClassOther,
			Cites: treaty.NewCites(e.Members[:1]),
		})
		r.order(in)
		heard := r.p.batches.seals[e.Members[0].Seal]
		heard.arrived = true
		r.p.finder.searchedThrough = heard.window
		if a, answered := r.p.cases.answer(r.p.cases.incidents[in.ID]); answered {
			t.Errorf("answered at once: %s", a.Finding)
		}
	})
}

// Nobody hears anything, so ledger time moves by a minute at once, and with it everything is revealed that an incident
// is about. Would catch a nation that says then that it has found nothing, before it has looked.
func TestLedgerTimeLeaps(t *testing.T) {
	play(t, func(t *testing.T, r *bench) {
		e := r.shot(6)
		say := func(after time.Duration) {
			for _, k := range r.fix.Net.Nations() {
				r.order(r.make(k, e.Time.Add(after), &treaty.Remark{Text: "here"}))
			}
		}
		say(0)
		c := r.p.cases.incidents[r.propose("DNK", treaty.Hash{}, e.Members...).ID]
		say(61 * time.Second)
		if _, answered := r.p.cases.answer(c); answered {
			t.Error("answered as soon as the time has leapt")
		}
		time.Sleep(10 * time.Second)
		if _, answered := r.p.cases.answer(c); !answered {
			t.Error("never answered")
		}
	})
}

// One nation's incidents about nothing, all to be answered at one moment, and each answer is a synced write. Would
// catch a nation that neither seals nor reveals meanwhile; and a shot that waits behind them.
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
			if err := r.p.cases.attest(t.Context()); err != nil {
				t.Fatal(err)
			}
			if r.p.finder.job != nil {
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
		if got := r.p.cases.incidents[shot.ID].ownFinding; got != treaty.Breach {
			t.Errorf("the shot is answered %q after %d others", got, len(r.sent))
		}
	})
}

// A report of a person fits two shots, one soon after the other, and every nation cites it for both. Would catch the
// vote on the second taking back that on the first, or being refused for good because the first is decided by then.
func TestReportOfTwoShots(t *testing.T) {
	play(t, func(t *testing.T, r *bench) {
		sign := func(_ context.Context, b treaty.Body) (*treaty.Record, error) {
			return r.p.cfg.Store.NextRecord(func(seq uint64) (*treaty.Record, error) {
				return r.fix.Signers["AUT"].SignRecord(seq, treatytest.Founded, b)
			})
		}
		r.p.cfg.Submit = sign
		one, two := r.shot(4), r.shot(4)
		two.Time = one.Time.Add(time.Second)
		report := treaty.Ref{Seal: one.Members[0].Seal, Index: 9}
		a, b := r.p.cases.incidents[r.propose("DNK", treaty.Hash{}, one.Members...).ID],
			r.p.cases.incidents[r.propose("DNK", treaty.Hash{}, two.Members...).ID]
		first, second := called(one.Time, append(slices.Clone(one.Members), report)),
			called(two.Time, append(slices.Clone(two.Members), report))
		first.Position, second.Position = one.Position, two.Position
		if left, err := r.p.cases.unspentCites(a, &one, first); err != nil || left.Len() != 5 {
			t.Fatalf("of the first shot's 5 citations %d are left, %v", left.Len(), err)
		}
		if err := r.p.cases.submitAttestation(t.Context(), &treaty.Attestation{Incident: a.id, Assessment: first}); err != nil {
			t.Fatal(err)
		}
		r.p.cases.answerWith(a, treaty.NewCites(one.Members))
		a.ownFinding = treaty.Breach
		r.p.cases.callBreach(a, &first)
		if left, err := r.p.cases.unspentCites(b, &two, second); err != nil || !slices.Equal(slices.Collect(left.All()), slices.Collect(treaty.NewCites(two.Members).All())) {
			t.Errorf("for the second shot %d are left, %v; want its own 4", left.Len(), err)
		}
		for i := range uint32(20) { // a barrage
			second.Cites = treaty.NewCites(append(slices.Collect(second.Cites.All()),
				treaty.Ref{Seal: report.Seal, Index: 10 + i}))
			first.Cites = treaty.NewCites(append(slices.Collect(first.Cites.All()),
				treaty.Ref{Seal: report.Seal, Index: 10 + i}))
		}
		if left, err := r.p.cases.unspentCites(b, &two, second); err != nil || left.Len() != 4 {
			t.Errorf("of a shot with 21 reports of others beside its own arrivals %d are left, %v; want 4", left.Len(),
				err)
		}
		if left, err := r.p.cases.unspentCites(b, &one, first); err != nil || left.Len() != 25 {
			t.Errorf("where the first shot's vote goes to another case %d of 25 are left, %v", left.Len(), err)
		}
	})
}

// A leader shows a nation an order in which an honest incident comes first, and the others one in which a liar's does,
// which is then the only one. Would catch a nation whose breach went with the order that was thrown away, and that has
// no other to say.
func TestVoiceOutlivesAnOrder(t *testing.T) {
	play(t, func(t *testing.T, r *bench) {
		r.p.cfg.Submit = func(_ context.Context, b treaty.Body) (*treaty.Record, error) {
			return r.p.cfg.Store.NextRecord(func(seq uint64) (*treaty.Record, error) {
				return r.fix.Signers["AUT"].SignRecord(seq, treatytest.Founded, b)
			})
		}
		w := treaty.WindowOf(treatytest.Founded.Add(time.Hour), 2*time.Second)
		s := r.sealOf("BEL", w, treaty.Hash{7}, 9)
		e := r.shot(0)
		for i := range uint32(6) {
			e.Members = append(e.Members, treaty.Ref{Seal: s.ID, Index: i})
		}
		r.p.finder.runJob = func(_ *attribution.Judge, q judgeJob) judgeResult {
			return judgeResult{judgeJob: q, assessment: called(e.Time, e.Members)}
		}
		honest := r.make("CZE", e.Time,
			&treaty.Incident{Time: e.Time, Class: treaty.ClassOther, Cites: treaty.NewCites(e.Members)})
		liars := r.make("DNK", e.Time,
			&treaty.Incident{Time: e.Time, Class: treaty.ClassOther, Cites: treaty.NewCites(e.Members[:1])})
		for _, order := range [][]*treaty.Record{{s, honest}, {s, liars, honest}} {
			if err := r.l.Reset(); err != nil { // the order is taken anew from the certified point on (Member.goBack)
				t.Fatal(err)
			}
			r.order(order...)
			r.found(e)
			r.p.finder.searchedThrough = w + 1000
			r.judge()
			if c := r.p.cases.incidents[order[1].ID]; c.ownFinding != treaty.Breach {
				t.Errorf("a breach is called %s on the only incident there is", c.ownFinding)
			}
		}
	})
}
