package scenario

import (
	"slices"
	"time"

	"truceline/internal/wgs84"
	"truceline/treaty"
)

// A verdict can stand for a round that was fired within misplacedTime and misplacedM of it: a gun's longest flight and
// its range.
const misplacedTime, misplacedM = 110 * time.Second, 25_000

// markMisplaced finds the wrong breaches that name the right party at another of its launches. Each needs a round of
// its own that crossed the line and has no breach, so a surplus breach stays wrong. The rows must be sorted by time.
func (t *Table) markMisplaced() {
	var unnamed []*Event
	for _, r := range t.Rows {
		if e := r.Event; e != nil && e.crosses && e.Expect != ExpectNoBreach &&
			(r.Verdict == nil || r.Verdict.Outcome != treaty.Breach) {
			unnamed = append(unnamed, e)
		}
	}
	for i := range t.Rows {
		r := &t.Rows[i]
		if r.Result != ResultWrong || r.Event == nil || r.Event.launchedBy != r.Verdict.Party {
			continue
		}
		k := slices.IndexFunc(unnamed, func(round *Event) bool {
			return round.Party == r.Verdict.Party && round.Time.Sub(r.Event.Time).Abs() <= misplacedTime &&
				wgs84.Apart(round.Position, r.Event.Position) <= misplacedM
		})
		if k >= 0 {
			r.Result, r.StandsFor = ResultMisplaced, unnamed[k]
			t.Count[ResultWrong]--
			t.Count[ResultMisplaced]++
			unnamed = slices.Delete(unnamed, k, k+1)
		}
	}
}
