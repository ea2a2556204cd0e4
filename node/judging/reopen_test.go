package judging

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"truceline/attribution"
	"truceline/treaty"
)

// We have called a breach on an event, and there is a finding already. Would catch a proposal to amend by it an
// incident that nobody confirmed: everybody would answer as before, and the next nation propose the same (campaign seed
// 30065, seven times).
func TestReopensOnlyWhatItWouldCall(t *testing.T) {
	for _, stands := range []bool{false, true} {
		play(t, func(t *testing.T, r *bench) {
			e := r.shot(6)
			first := r.propose("DNK", treaty.Hash{}, e.Members[:2]...)
			r.answer(first, nil, "BEL", "CZE", "DNK")
			r.p.cases.incidents[first.ID].answered = true
			if stands {
				other := r.propose("BEL", treaty.Hash{}, e.Members[2:]...)
				a := &treaty.Attestation{Incident: other.ID, Assessment: called(e.Time, e.Members)}
				own, err := r.p.cfg.Store.NextRecord(func(seq uint64) (*treaty.Record, error) {
					return r.fix.Signers["AUT"].SignRecord(seq, e.Time, a)
				})
				if err != nil {
					t.Fatal(err)
				}
				r.seq["AUT"]++
				r.order(own)
				a.Assessment.Finding, a.Assessment.Party, a.Assessment.Clause = treaty.NoBreach, "", ""
				for _, k := range []treaty.Nation{"BEL", "CZE", "DNK"} {
					r.order(r.make(k, e.Time, a))
				}
				// of which this node knows no more than what it has signed
				r.p.cases.drop(func(c *trackedIncident) bool { return c.id == other.ID })
			}
			r.found(e)
			if got := r.reopen(time.Minute); len(got) > 0 == stands {
				t.Errorf("a finding stands %v: reopened %v", stands, got)
			}
		})
	}
}

// One nation's arrivals are shown to some only, so that the votes on one breach are split over two incidents, or rest
// on different evidence. Would catch a breach that is left alone because everybody has called it; and one that is
// proposed again and again where too few have.
func TestSplitVotesAreJoined(t *testing.T) {
	for accusers := 2; accusers <= 4; accusers++ {
		play(t, func(t *testing.T, r *bench) {
			e := r.shot(6)
			liars, honest := r.propose("DNK", treaty.Hash{}, e.Members[0]),
				r.propose("CZE", treaty.Hash{}, e.Members[1:]...)
			ks := r.fix.Net.Nations()
			for i, k := range ks {
				here, there := liars, honest
				if i%2 == 0 {
					here, there = honest, liars
				}
				if i < accusers {
					r.answer(here, e.Members, k)
				} else {
					r.answer(here, nil, k)
				}
				r.answer(there, nil, k)
			}
			for _, c := range r.p.cases.incidents {
				c.answered = true
			}
			r.p.cases.incidents[honest.ID].ownFinding, r.p.cases.incidents[honest.ID].ownMembers = treaty.Breach, 6
			r.found(e)
			for round := range 4 {
				var want []treaty.Hash // the incident that most nations have the evidence for
				if accusers >= r.fix.Net.Q && round < maxReturns {
					want = append(want, honest.ID)
				}
				if got := r.reopen(time.Minute); !slices.Equal(got, want) {
					t.Errorf("%d accusers, round %d: reopened %v, want %v", accusers, round, got, want)
				}
				if len(want) > 0 && !t.Failed() { // it comes to nothing again
					r.order(r.last)
					r.answer(r.last, nil, ks...)
					r.p.cases.incidents[r.last.ID].answered = true
				}
			}
		})
	}
}

// Three nations have called a breach that came to nothing, and with what is known now it is none for us. Would catch it
// being assessed anew with every search for events.
func TestNoBreachAnyMoreIsAssessedOnce(t *testing.T) {
	play(t, func(t *testing.T, r *bench) {
		e := r.shot(6)
		in := r.propose("CZE", treaty.Hash{}, e.Members...)
		r.answer(in, e.Members, "BEL", "CZE", "DNK", "AUT")
		r.p.cases.incidents[in.ID].answered, r.p.cases.incidents[in.ID].ownFinding,
			r.p.cases.incidents[in.ID].ownMembers = true, treaty.Breach, 6
		r.found(e)
		assessed := 0
		r.p.finder.runJob = func(_ *attribution.Judge, q judgeJob) judgeResult {
			assessed++
			return judgeResult{judgeJob: q, assessment: notConfirmed(in.Incident)}
		}
		for range 20 {
			r.found(e)
			r.reopen(time.Second)
		}
		if assessed != 1 {
			t.Errorf("assessed %d times", assessed)
		}
	})
}

// A shot amid other guns was judged while theirs were still being heard, and came to nothing. It gets no more arrivals,
// and no search follows. Would catch a breach that is missed although every nation would find it by now; and a last
// look that comes early, again and again, or not at all because the verdict came after its time.
func TestInconclusiveGetsLastLook(t *testing.T) {
	for _, x := range []struct{ breach, decidedLate bool }{{true, false}, {false, false}, {true, true}} {
		play(t, func(t *testing.T, r *bench) {
			e := r.shot(6)
			in := r.propose("CZE", treaty.Hash{}, e.Members...)
			if !x.decidedLate {
				r.answer(in, nil, r.fix.Net.Nations()...)
			}
			c := r.p.cases.incidents[in.ID]
			c.answered, c.ownFinding, c.ownMembers = true, treaty.Inconclusive, 6
			assessed := 0
			r.p.finder.runJob = func(_ *attribution.Judge, q judgeJob) judgeResult {
				if assessed++; x.breach {
					return judgeResult{judgeJob: q, assessment: called(e.Time, e.Members)}
				}
				return judgeResult{judgeJob: q, assessment: notConfirmed(in.Incident)}
			}
			workAt := func(age time.Duration) {
				r.p.finder.markSearched(treaty.WindowOf(e.Time.Add(age), 2*time.Second))
				for range 10 {
					time.Sleep(reopenEvery) // in virtual time: reopen pauses so long between two runs
					if err := r.p.cases.work(t.Context()); err != nil {
						t.Fatal(err)
					}
					if r.p.finder.job != nil {
						r.doJob()
					}
				}
			}
			r.p.cfg.Stagger = 0
			r.found(e)
			if workAt(time.Minute); assessed != 0 {
				t.Errorf("assessed %d times after a minute", assessed)
			}
			if workAt(lastLook); x.decidedLate {
				r.answer(in, nil, r.fix.Net.Nations()...)
				workAt(lastLook)
			}
			if amended := r.last != nil && r.last.Incident.Amends == in.ID; amended != x.breach {
				t.Errorf("%+v: amended: %v", x, amended)
			}
			r.found(e)
			if workAt(lastLook + 10*time.Second); assessed != 1 {
				t.Errorf("%+v: assessed %d times", x, assessed)
			}
		})
	}
}

// All have found one thing, and more of the event has come since. Would catch an accusation, or an acquittal, that
// stands although every nation knows better; one that is taken back because of mere doubt, which liars can sow; and one
// that is put to everybody again and again.
func TestLateEvidenceAmendsAFinding(t *testing.T) {
	for _, c := range []struct {
		name    string
		stands  treaty.Finding
		now     treaty.Finding
		party   treaty.Party
		more    int // arrivals since
		amended int
	}{
		{"somebody else did it", treaty.Breach, treaty.Breach, "A", 2, maxReturns},
		{"it was none", treaty.Breach, treaty.NoBreach, "", 2, maxReturns},
		{"it was one", treaty.NoBreach, treaty.Breach, "B", 2, maxReturns},
		{"the same", treaty.Breach, treaty.Breach, "B", 2, 0},
		{"doubt", treaty.Breach, treaty.Inconclusive, "", 2, 0},
		{"doubt of an acquittal", treaty.NoBreach, treaty.Inconclusive, "", 2, 0},
		{"nothing new", treaty.Breach, treaty.Breach, "A", 0, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			play(t, func(t *testing.T, r *bench) {
				e, whole := r.shot(0), []treaty.Ref{}
				for _, k := range r.fix.Net.Nations() {
					s := r.sealOf(k, treaty.WindowOf(e.Time, 2*time.Second), treaty.HashOf([]byte(k)), 4)
					r.order(s)
					for i := range uint32(4) {
						whole = append(whole, treaty.Ref{Seal: s.ID, Index: i})
					}
				}
				slices.SortStableFunc(whole, func(a, b treaty.Ref) int { return cmp.Compare(a.Index, b.Index) })
				e.Members = whole[:4]
				say := func(f treaty.Finding, p treaty.Party) treaty.Assessment {
					a := called(e.Time, e.Members)
					if a.Finding, a.Party = f, p; f != treaty.Breach {
						a.Clause = ""
					}
					return a
				}
				in := r.propose("CZE", treaty.Hash{}, e.Members...)
				party := treaty.Party("B")
				if c.stands != treaty.Breach {
					party = ""
				}
				for _, k := range r.fix.Net.Nations() {
					r.order(r.make(k, e.Time, &treaty.Attestation{Incident: in.ID, Assessment: say(c.stands, party)}))
				}
				if v := r.p.cases.incidents[in.ID].verdict; v == nil || v.Outcome != c.stands {
					t.Fatalf("the verdict is %+v", v)
				}
				r.p.finder.runJob = func(_ *attribution.Judge, q judgeJob) judgeResult {
					return judgeResult{judgeJob: q, assessment: say(c.now, c.party)}
				}
				amended := 0
				for range maxReturns + 2 {
					e.Members = whole[:min(len(whole), len(e.Members)+c.more)]
					r.found(e)
					got := r.reopen(time.Minute)
					if amended += len(got); len(got) > 1 || len(got) == 1 && got[0] != in.ID {
						t.Fatalf("amended %v, want %s", got, in.ID)
					}
					if len(got) == 0 {
						continue
					}
					r.order(r.last)
					if len(r.reopen(time.Minute)) > 0 {
						t.Error("amended while it is being decided")
					}
					r.answer(r.last, nil, r.fix.Net.Nations()...) // the others see it otherwise
				}
				if amended != c.amended {
					t.Errorf("amended %d times, want %d", amended, c.amended)
				}
			})
		})
	}
}
