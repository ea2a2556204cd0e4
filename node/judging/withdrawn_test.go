package judging

import (
	"testing"
	"time"

	"truceline/attribution"
	"truceline/consensus/tally"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// withdrawnShot returns a shot whose BREACH a quorum has withdrawn, its incident, and arrivals of it that came late.
func (r *bench) withdrawnShot() (e attribution.Event, in *treaty.Record, late []treaty.Ref) {
	e = r.shot(0)
	w := treaty.WindowOf(e.Time, 2*time.Second)
	for _, k := range r.fix.Net.Nations() {
		s := r.sealOf(k, w, treaty.HashOf([]byte(k)), 8)
		r.order(s)
		e.Members = append(e.Members, treaty.Ref{Seal: s.ID}, treaty.Ref{Seal: s.ID, Index: 1})
		late = append(late, treaty.Ref{Seal: s.ID, Index: 2})
	}
	r.p.finder.searchedThrough = w + 100
	r.findBreach(e)
	in = r.propose("CZE", treaty.Hash{}, e.Members...)
	r.answer(in, e.Members, r.fix.Net.Nations()...)
	var id treaty.Hash
	r.p.cfg.Tally(func(s *tally.State) { id, _, _ = s.Verdict(in.ID) })
	r.certify()
	v := r.p.cfg.finalVerdict(id)
	if v == nil || v.Outcome != treaty.Breach {
		r.t.Fatalf("the verdict is %+v", v)
	}
	for _, k := range r.fix.Net.Nations()[1:] {
		r.order(r.make(k, e.Time, &treaty.Remark{About: id, Text: "It was a quarry.", Withdraws: v}))
	}
	return e, in, late
}

// findBreach makes an event the only one known, and a breach when it is assessed.
func (r *bench) findBreach(e attribution.Event) {
	r.p.finder.runJob = func(q judgeJob) judgeResult {
		return judgeResult{judgeJob: q, assessment: search.Assessment{Assessment: called(e.Time, e.Members)}}
	}
	r.found(e)
}

// playFromRules3 runs a test under rules 3 and under each later version.
func playFromRules3(t *testing.T, test func(t *testing.T, r *bench)) {
	for rules := uint32(3); rules <= treaty.NewestRules; rules++ {
		t.Logf("rules %d", rules)
		playWith(t, func(a *treaty.Accord) { a.Policy.Rules = rules }, test)
	}
}

// New detections reveal the withdrawn act again. Would catch a new incident on that act, and a withdrawal that also
// suppresses the next shot of the same gun.
func TestWithdrawnActIsNotProposedAgain(t *testing.T) {
	for after, want := range map[time.Duration]int{300 * time.Millisecond: 0, 5 * time.Second: 1} {
		playFromRules3(t, func(t *testing.T, r *bench) {
			r.setStagger(0)
			e, _, late := r.withdrawnShot()
			r.certify()
			e.Members, e.Time = late, e.Time.Add(after)
			r.findBreach(e)
			if r.judge(); len(r.sent) != want {
				t.Errorf("a shot %s later: %d incidents, want %d", after, len(r.sent), want)
			}
		})
	}
}

// Both accords judge an act at the change. Would catch a successor that proposes an act withdrawn under its
// predecessor.
func TestActWithdrawnUnderTheAccordBefore(t *testing.T) {
	var told *AdjacentAccord
	var act treaty.Time
	playFromRules3(t, func(t *testing.T, r *bench) {
		e, _, _ := r.withdrawnShot()
		r.certify()
		act, told = e.Time, r.p.ExchangeWithAdjacent(e.Time.Add(-time.Minute))
	})
	successor := func(a *treaty.Accord) { a.Follows, a.Epoch, a.Founded = told.Accord.Digest(), a.Epoch+1, act }
	for beside, want := range map[*AdjacentAccord]int{told: 0, {Accord: told.Accord}: 1} {
		playWith(t, successor, func(t *testing.T, r *bench) {
			r.setStagger(0)
			r.p.cfg.Adjacent = func(treaty.Hash, treaty.Time) *AdjacentAccord { return beside }
			r.p.predecessor.known.Store(&AdjacentAccord{Accord: told.Accord})
			r.uneven()
			if r.judge(); len(r.sent) != want {
				t.Errorf("%d withdrawn before: %d incidents, want %d", len(beside.withdrawn), len(r.sent), want)
			}
		})
	}
}

// A BREACH awaits review while the other nations withdraw the verdict. Would catch an approval that signs it again.
func TestWithdrawnBreachCannotBeApproved(t *testing.T) {
	playFromRules3(t, func(t *testing.T, r *bench) {
		e, in, _ := r.withdrawnShot()
		r.certify()
		again := r.propose("BEL", in.ID, e.Members...)
		waiting := &treaty.Attestation{Incident: again.ID, Assessment: called(e.Time, e.Members)}
		if err := r.p.cfg.Store.PutReview(waiting, e.Time); err != nil {
			t.Fatal(err)
		}
		if _, err := r.p.Decide(t.Context(), again.ID, Decision{Action: "approve"}); err == nil || len(r.sent) > 0 {
			t.Errorf("the approval signs %d records: %v", len(r.sent), err)
		}
		if _, err := r.p.Decide(t.Context(), again.ID, Decision{Action: "decline"}); err != nil {
			t.Error(err)
		}
	})
}
