package sim

import (
	"slices"
	"time"

	"truceline/internal/wgs84"
	"truceline/node/observe/view"
	"truceline/testnet/feed"
	"truceline/treaty"
)

// sameAct is the maximum difference between a verdict's time and the true time of its shot.
const sameAct = 2500 * time.Millisecond

// checkDuplicates fails the run if the ledger of seat i has an INCONCLUSIVE verdict that stays FINAL beside a BREACH on
// the same shot: readers would count two events, one of them unsolved. A verdict belongs to a shot by the true time
// and place, so the nodes' own tests of sameness take no part. The shots must be more than twice sameAct apart.
//
// The tally gives every accepted incident a verdict, so the check exempts cases that honest nodes cannot prevent:
//
//   - An incident of a hostile nation, which chooses time and citations as it likes.
//   - A proposal that crossed the BREACH: it was signed before the BREACH was decided, but ordered after the BREACH's
//     incident. A signed record cannot be taken back. Within one case the order does not matter, because the verdict
//     is shown with the BREACH that stands.
//   - An amendment of the BREACH itself, and a withdrawal. Both dispute the BREACH on purpose.
func (w *World) checkDuplicates(i int, shots []feed.Event) {
	w.t.Helper()
	verdicts := w.Verdicts(i)
	for _, shot := range shots {
		about := slices.DeleteFunc(slices.Clone(verdicts), func(v view.Verdict) bool {
			return !v.SupersededBy.IsZero() || v.Verdict.Withdrawn || v.Verdict.Time.Sub(shot.Time).Abs() >= sameAct ||
				wgs84.Apart(v.Verdict.Position, shot.Position) > sameSiteM
		})
		at := slices.IndexFunc(about, func(v view.Verdict) bool { return v.Verdict.Outcome == treaty.Breach })
		if at < 0 {
			continue
		}
		for _, v := range about {
			if v.Verdict.Outcome == treaty.Inconclusive && !w.unpreventable(i, &v, &about[at]) {
				w.t.Errorf("VIOLATION: the shot at %s is a BREACH, and incident %s on it stays INCONCLUSIVE: %v",
					shot.Time, v.Verdict.Incident.Short(), v.Verdict.Reasons)
			}
		}
	}
}

// sameSiteM is the maximum distance between a verdict and its shot. Stray sounds create false events kilometres away.
const sameSiteM = 1500

// crossingTime allows for the clock offset between two honest nations, and for a verdict's delay at a slow node.
const crossingTime = 5 * time.Second

// unpreventable reports whether an INCONCLUSIVE verdict beside a BREACH is exempt from checkDuplicates.
func (w *World) unpreventable(i int, v, breach *view.Verdict) bool {
	proposal := w.incident(i, v.Verdict.Incident).Records[0]
	records := w.incident(i, breach.Verdict.Incident).Records
	var decidedAt treaty.Time // not the ledger time, which lags after an outage
	for _, r := range records {
		if r.Index < breach.Index && !w.isHostile(r.Nation) {
			decidedAt = max(decidedAt, r.Time)
		}
	}
	crossed := proposal.Time <= decidedAt.Add(crossingTime) &&
		(proposal.Index > records[0].Index || v.Standing == breach.ID)
	return w.isHostile(proposal.Nation) || crossed || proposal.Incident.Amends == breach.Verdict.Incident
}

// crashWhileJudging cuts the power of an honest nation while a shot is being detected or judged, and restarts it later.
func (r *Run) crashWhileJudging(w *World, shot treaty.Time) {
	honest := w.honest()
	i := honest[r.rng.IntN(len(honest))]
	time.Sleep(max(0, w.until(shot)) + time.Duration(r.rng.Int64N(int64(25*time.Second))))
	w.PowerCut(i)
	time.Sleep(time.Duration(r.rng.Int64N(int64(30 * time.Second))))
	w.Start(i)
	r.figures.Faults++
}
