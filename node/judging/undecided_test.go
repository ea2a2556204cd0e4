package judging

import (
	"slices"
	"testing"
	"time"

	"truceline/attribution"
	"truceline/node/judging/internal/cases"
	"truceline/node/judging/search"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// A third nation's arrivals come half a minute late. By then two nations have answered INCONCLUSIVE and one BREACH. The
// third is down, so the incident stays open until its deadline. Would catch a shot that is never reassessed, because it
// left the live search while undecided, or because no evidence has arrived since the verdict.
func TestUndecidedUntilTheDeadline(t *testing.T) {
	for _, x := range []struct {
		name           string
		decided, quiet bool          // decided: the third nation answers too; quiet: no more evidence arrives
		heard          time.Duration // the time until the sound reaches the farthest sensor in range
	}{
		{"INCONCLUSIVE at once", true, false, 40 * time.Second},
		{"INCONCLUSIVE at once, and then silence", true, true, 40 * time.Second},
		{"at the deadline, sensors near", false, false, 10 * time.Second},
		{"at the deadline, sensors 13 km away", false, false, 40 * time.Second},
	} {
		t.Run(x.name, func(t *testing.T) {
			// By this deadline the shot has left the live search.
			deadline := func(a *treaty.Accord) { a.Policy.DeadlineNs = int64(search.LiveDepth) }
			playWith(t, deadline, func(t *testing.T, r *bench) {
				const long = 2 * time.Second
				at := treatytest.Founded.Add(time.Hour)
				first := treaty.WindowOf(at, long)
				late := first + treaty.Window(x.heard/long) + 10
				e := attribution.Event{
					Time: at, Position: treaty.Position{LatE7: 48e7, LonE7: 38e7}, ClassGuess: treaty.ClassShot,
					LatestArrival: at.Add(x.heard), Covariance: treaty.Covariance{EE: 1, NN: 1},
				}
				var members []treaty.Ref
				// Two arrivals make an event, and three a breach.
				r.p.finder.runJob = func(q judgeJob) judgeResult {
					f, e := judgeResult{judgeJob: q}, e
					for _, v := range q.Evidence {
						if slices.Contains(members, v.Ref) {
							e.Members = append(e.Members, v.Ref)
						}
					}
					slices.SortFunc(e.Members, treaty.Ref.Compare)
					switch {
					case q.Event == nil && len(e.Members) > 1 && at >= q.From && (!q.backfill || at < q.Until):
						f.Events = []attribution.Event{e}
					case q.Event != nil && len(e.Members) > 2:
						f.assessment.Assessment = called(at, e.Members)
					case q.Event != nil:
						f.assessment.Assessment = cases.NotConfirmed(&treaty.Incident{Time: at, Cites: treaty.NewCites(e.Members)})
					}
					return f
				}
				r.setStagger(0)
				var in *treaty.Record
				reopened := false
				for w := first - 20; w < first+300; w++ {
					// This remark advances AUT's signed time too.
					r.order(r.make("AUT", w.End(long), &treaty.Remark{Text: "here"}))
					for i, k := range []treaty.Nation{"BEL", "CZE", "DNK"} {
						over := w > late+1
						if k == "DNK" && !x.decided && over {
							continue // this nation is down
						}
						shot := w == first && i < 2 || w == late && k == "DNK"
						if noise := k == "BEL" && w%5 == 0 && !(x.quiet && over); !noise && !shot {
							s := r.make(k, w.End(long), &treaty.Seal{Window: w, Prev: r.prev[k]})
							r.prev[k] = s.ID
							r.order(s)
							continue
						}
						raw := treaty.Encode(r.batch(k, w))
						s := r.sealOf(k, w, treaty.HashOf(raw), 1)
						r.order(s)
						if err := r.p.batches.take(arrivedBatch{from: k, raw: raw}); err != nil {
							t.Fatal(err)
						}
						if shot {
							members = append(members, treaty.Ref{Seal: s.ID})
						}
					}
					if w%3 == 0 {
						r.certify()
					}
					sent := len(r.sent)
					r.turn()
					for _, b := range r.sent[sent:] {
						if b, ok := b.(*treaty.Incident); ok && in == nil {
							in = r.last
						} else if ok {
							reopened = reopened || b.Amends == in.ID
						}
						r.order(r.last)
					}
					if w == late+1 {
						r.answer(in, nil, "CZE")
						r.answer(in, members, "BEL")
						if x.decided {
							r.answer(in, nil, "DNK")
						}
					}
				}
				if !reopened {
					t.Error("the shot is never reopened, though this nation would call a breach")
				}
			})
		})
	}
}

// A node restarts while an incident is open, after one nation has filled the ledger with remarks. Would catch an
// incident that this nation never answers, and one whose evidence it no longer knows.
func TestRestartBehindManyEntries(t *testing.T) {
	play(t, func(t *testing.T, r *bench) {
		e := r.shot(6)
		in := r.propose("CZE", treaty.Hash{}, e.Members...)
		r.answer(in, e.Members, "BEL", "CZE") // one vote short of a quorum
		for range 9000 {
			r.order(r.make("DNK", e.Time, &treaty.Remark{Text: "x"}))
		}
		r.certify()
		r.setStagger(time.Hour)
		r.p.batches.seals, r.p.batches.windows = map[treaty.Hash]*orderedSeal{}, map[treaty.Window][]*orderedSeal{}
		leaves, err := past(r.p.cfg, pastSeals, nil)
		if err != nil {
			t.Fatal(err)
		}
		for _, leaf := range leaves {
			r.p.ordered(leaf)
		}
		r.found(e)
		r.p.finder.searchedThrough = treaty.WindowOf(e.Time, 2*time.Second) + 100
		r.judge()
		if got := r.finding(in); got != treaty.Breach || len(r.p.batches.seals) != 3 {
			t.Errorf("after the restart the incident is answered %q, with %d seals of 3", got, len(r.p.batches.seals))
		}
	})
}
