package judging

import (
	"slices"
	"testing"
	"time"

	"truceline/attribution"

	"truceline/consensus/tally"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// A liar has an incident about one arrival of a shot: one that fits an earlier event too, for which it was answered; or
// one that it has proposed anew, so that something is always undecided. Would catch a shot that cannot be proposed, or
// reopened, because of that.
func TestOneArrivalBarsNobody(t *testing.T) {
	play(t, func(t *testing.T, r *bench) {
		for _, k := range []treaty.Nation{"BEL", "CZE", "DNK"} { // ledger time begins
			r.order(r.make(k, treatytest.Founded.Add(time.Hour), &treaty.Remark{Text: "here"}))
		}
		e, earlier := r.shot(6), r.shot(6)
		r.found(e)
		taken := func(when string, in *treaty.Record) {
			t.Helper()
			r.p.cfg.Tally(func(s *tally.State) {
				if _, ok := s.Incident(in.ID); !ok {
					t.Errorf("%s: the tally refuses the shot", when)
				}
			})
		}
		old := r.propose("DNK", treaty.Hash{}, e.Members[0])
		c := r.p.cases.incidents[old.ID]
		r.p.cases.answerWith(c, treaty.NewCites(append(earlier.Members, e.Members[0])))
		c.ownFinding = treaty.NoBreach
		r.p.cfg.Stagger = 0
		if r.proposeFound(); r.last == nil {
			t.Fatal("the shot is not proposed")
		}
		shot := r.last
		r.order(shot)
		taken("another event's case", shot)
		r.answer(shot, nil, "BEL", "CZE", "DNK")
		r.p.cases.incidents[shot.ID].answered = true
		again := r.propose("DNK", treaty.Hash{}, e.Members[1])
		r.p.cases.incidents[again.ID].answered, r.p.cases.incidents[again.ID].ownFinding = true, treaty.Inconclusive
		if got := r.reopen(time.Minute); !slices.Equal(got, []treaty.Hash{shot.ID}) {
			t.Fatalf("reopened %v", got)
		}
		r.order(r.last)
		taken("an undecided scrap", r.last)
	})
}

// The tally refuses an incident because what it cites has not come again since the order was taken anew. Would catch an
// event that this nation never proposes again; and one that it proposes with every search.
func TestRefusedIsProposedAgain(t *testing.T) {
	play(t, func(t *testing.T, r *bench) {
		e := r.shot(6)
		r.found(e)
		r.p.cfg.Stagger = 0
		if err := r.l.Reset(); err != nil {
			t.Fatal(err)
		}
		proposals := 0
		for began := time.Now(); time.Since(began) < 150*time.Second; time.Sleep(time.Second) {
			r.proposeFound()
			if len(r.sent) > proposals {
				proposals++
				r.order(r.last)
			}
		}
		if proposals != 3 {
			t.Errorf("proposed %d times in two and a half minutes", proposals)
		}
	})
}

// The search of one minute finds a shot, and that of the next takes its last four arrivals for another event. An
// incident on these would be the shot's. Would catch a node that proposes it with every turn, since it never has one.
func TestPartOfAnotherEventIsNotProposed(t *testing.T) {
	play(t, func(t *testing.T, r *bench) {
		e := r.shot(10)
		tail := e
		tail.Time, tail.Members = e.Time.Add(8*time.Second), e.Members[6:]
		r.found(e, tail)
		r.p.cfg.Stagger = 0
		for range 5 {
			r.proposeFound()
		}
		if len(r.sent) != 1 || r.last.Incident.Time != e.Time {
			t.Errorf("%d proposals, the last for %s; want one, for %s", len(r.sent), r.last.Incident.Time, e.Time)
		}
	})
}

// A liar's amendment holds half of a shot's arrivals and as much else as a record may cite. Would catch a node that
// wants to reopen it by more than a record may cite, and ends because of that, again after each start; and one that
// then leaves the shot alone.
func TestCrammedIncidentStopsNobody(t *testing.T) {
	play(t, func(t *testing.T, r *bench) {
		e := r.shot(6)
		first := r.propose("DNK", treaty.Hash{}, e.Members[0])
		r.answer(first, nil, "BEL", "CZE", "DNK")
		crammed := slices.Clone(e.Members[:3])
		for i := range uint32(treaty.MaxCites - 3) {
			crammed = append(crammed, treaty.Ref{Seal: e.Members[0].Seal, Index: 10 + i})
		}
		r.answer(r.propose("DNK", first.ID, crammed...), nil, "BEL", "CZE", "DNK")
		for _, c := range r.p.cases.incidents {
			c.answered = true
		}
		r.found(e)
		if got := r.reopen(time.Minute); !slices.Equal(got, []treaty.Hash{first.ID}) {
			t.Errorf("reopened %v", got)
		}
		// Nor does anything else that cannot be said as a record end the node.
		long := &treaty.Incident{
			Time: e.Time, Class: treaty.ClassShot,
			Cites: treaty.NewCites(append(crammed, e.Members...)),
		}
		if got, err := r.p.cases.submitIfValid(t.Context(), long); got != nil || err != nil {
			t.Errorf("said %v, %v", got, err)
		}
	})
}

// Thunder is heard by all, and a shot near it. Would catch a node that asks the nations about thunder; one that keeps a
// shot to itself that nobody can prove; and one that does not look again when more is known.
func TestNothingToJudgeIsNotProposed(t *testing.T) {
	play(t, func(t *testing.T, r *bench) {
		thunder := r.shot(6)
		thunder.ClassGuess, thunder.Score = treaty.ClassUndetermined, 50
		thunder.Nations = []treaty.Nation{"BEL", "CZE"}
		words := notConfirmed(&treaty.Incident{Time: thunder.Time, Cites: treaty.NewCites(thunder.Members)})
		words.Reasons = []treaty.Reason{treaty.ReasonNotFire}
		r.p.finder.runJob = func(_ *attribution.Judge, q judgeJob) judgeResult {
			return judgeResult{
				judgeJob: q, assessment: words,
				nothingToJudge: q.event.ClassGuess == treaty.ClassUndetermined && len(q.event.Corroborating) == 0,
			}
		}
		propose := func(es ...attribution.Event) (proposed int) {
			before := len(r.sent)
			r.found(es...)
			r.proposeFound()
			return len(r.sent) - before
		}
		r.p.cfg.Stagger = 0
		if propose(thunder) != 0 {
			t.Error("thunder is proposed")
		}
		if propose(thunder); r.p.finder.assessed != 1 {
			t.Errorf("the same thunder was assessed %d times", r.p.finder.assessed)
		}
		thunder.Corroborating = refs(9, 1)
		if propose(thunder) != 1 {
			t.Error("more tells of it, and it is not looked at again")
		}
	})
}

// The first arrivals of a shot say already whose it is, but come from one direction and leave its time open by seconds,
// its place by a kilometre. Or with a stray sound they fit an earlier shot 5 km away as well, which nobody can hear any
// more. Would catch a verdict on these, while better ones are still on their way, whoever proposed it; and a shot that
// is never judged because no better ones came.
func TestVagueShotWaitsForMoreArrivals(t *testing.T) {
	const heardFor = 40 * time.Second
	for _, c := range []struct {
		name     string
		sigma    time.Duration
		assessed int64 // the sigma of the assessment's place, metres
		age      time.Duration
		judged   bool
	}{
		{"well dated", 20 * time.Millisecond, 20, 10 * time.Second, true},
		{"vague", 3 * time.Second, 20, 10 * time.Second, false},
		{"vague to the end", 3 * time.Second, 20, heardFor, true},
		{"two places", 20 * time.Millisecond, 2500, 10 * time.Second, false},
		{"two places, the first heard out", 20 * time.Millisecond, 2500, heardFor, false},
		{"two places to the end", 20 * time.Millisecond, 2500, lastLook, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			play(t, func(t *testing.T, r *bench) {
				e := r.shot(7)
				e.Nations, e.TimeSigma = []treaty.Nation{"BEL", "CZE", "DNK"}, int64(c.sigma)
				e.LatestArrival = e.Time.Add(heardFor)
				r.p.finder.runJob = func(_ *attribution.Judge, q judgeJob) judgeResult {
					a := called(e.Time, e.Members)
					a.Covariance = sigmaOf(c.assessed)
					return judgeResult{judgeJob: q, assessment: a}
				}
				r.p.finder.searchedThrough, r.p.cfg.Stagger = treaty.WindowOf(e.Time.Add(c.age), 2*time.Second), 0
				r.found(e)
				if r.proposeFound(); (r.last != nil) != c.judged {
					t.Errorf("proposed: %v, want %v", r.last != nil, c.judged)
				}
				others := r.propose("BEL", treaty.Hash{}, e.Members...)
				if _, answered := r.p.cases.answer(r.p.cases.incidents[others.ID]); answered != c.judged {
					t.Errorf("answered: %v, want %v", answered, c.judged)
				}
			})
		})
	}
}
