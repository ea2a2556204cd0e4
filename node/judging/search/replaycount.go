package search

import (
	"iter"

	"truceline/node/judging/internal/incursion"
	"truceline/treaty"
)

// ReplayCount counts incursions as Replay does, but searches for no events, and is therefore much faster. After each
// count it yields the time and the contested ground. The batches must be ordered by window, and the accord must name
// watchers, because the count gets no statuses from which to estimate their number.
func ReplayCount(net *treaty.Network, batches iter.Seq[Batch]) iter.Seq2[treaty.Time, treaty.Contests] {
	return func(yield func(treaty.Time, treaty.Contests) bool) {
		counter, length := incursion.New(net, nil), net.Accord.Policy.Window()
		step := treaty.Window(max(1, Interval/length))
		var plots incursion.Queue
		var through treaty.Window
		count := func() bool {
			in := incursion.Input{Plots: plots.Take(through), Now: through.End(length), Facts: new(treaty.LedgerFacts)}
			return len(in.Plots) == 0 || yield(in.Now, incursion.Contested(counter.Update(in, nil), nil))
		}
		for b := range batches {
			if through == 0 {
				through = b.Window + step - 1
			}
			for ; through < b.Window; through += step {
				if !count() {
					return
				}
			}
			plots.Add(net.Accord, b.Seal, b.Batch)
		}
		count()
	}
}
