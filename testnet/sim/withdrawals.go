package sim

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"truceline/publish/view"
	"truceline/treaty"
)

// withdrawAtRandom waits for the first breach that becomes FINAL before the given time. At a random moment between that
// verdict and the given time, it has the honest nations withdraw the breach. In half of the runs one of these nations
// then loses power and restarts.
func (w *World) withdrawAtRandom(rng *rand.Rand, before treaty.Time) {
	honest := w.honest()
	for ; w.now() < before; time.Sleep(2 * time.Second) {
		verdicts := w.Verdicts(honest[0])
		at := slices.IndexFunc(verdicts, func(v view.Verdict) bool {
			return v.Verdict.Outcome == treaty.Breach && !v.IsSuperseded()
		})
		if at < 0 {
			continue
		}
		// The product of two random numbers makes short delays more likely.
		time.Sleep(time.Duration(rng.Float64() * rng.Float64() * float64(w.until(before))))
		for _, k := range rng.Perm(len(honest)) {
			w.withdraw(honest[k], &verdicts[at])
			time.Sleep(time.Duration(rng.Int64N(int64(2 * time.Second))))
		}
		if rng.IntN(2) == 0 {
			i := honest[rng.IntN(len(honest))]
			w.PowerCut(i)
			w.Start(i)
		}
		return
	}
}

// withdraw has a running nation sign the withdrawal of its support for a verdict.
func (w *World) withdraw(i int, v *view.Verdict) {
	s := w.seats[i]
	w.note("%s withdraws verdict %s", s.nation, v.ID.Short())
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	n := s.up()
	r, err := n.Member().Submit(ctx, &treaty.Remark{About: v.ID, Text: "It was a quarry.", Withdraws: v.Verdict})
	if err != nil {
		w.t.Errorf("%s withdraws verdict %s: %v", s.nation, v.ID.Short(), err)
		return
	}
	w.acknowledge(s, n, r.ID)
}

// checkWithdrawals fails the run if a nation's ledger has a new finding on an act whose verdict was withdrawn. It
// returns the number of withdrawals.
func (w *World) checkWithdrawals(i int) (withdrawals int) {
	verdicts := w.Verdicts(i)
	for at, v := range verdicts {
		if !v.Verdict.Withdrawn {
			continue
		}
		withdrawals++
		for _, later := range verdicts[at+1:] {
			if later.Verdict.Outcome != treaty.Inconclusive && later.Verdict.SameAct(v.Verdict) {
				w.t.Errorf("VIOLATION: verdict %s was withdrawn, and its act is judged again: %s",
					v.Verdict.Amends.Short(), later.Verdict.Summary)
			}
		}
	}
	return withdrawals
}
