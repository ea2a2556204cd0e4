package sim

import (
	"slices"
	"time"

	"truceline/internal/wgs84"
	"truceline/publish/view"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// sameAct is the maximum difference between a verdict's time and the true time of its shot.
const sameAct = 2500 * time.Millisecond

// checkDuplicates fails the run if nation i's ledger has both a BREACH and an INCONCLUSIVE verdict on the same shot,
// and neither is superseded. Readers would count two events, one of them unsolved. The check matches verdicts to shots
// by the true time and place, so it does not depend on how the nodes decide that two events are the same. The shots
// must be more than twice sameAct apart.
//
// The tally gives every accepted incident a verdict, so the check exempts duplicates that honest nodes cannot prevent:
//
//   - An incident of a hostile nation, which chooses time and citations as it likes.
//   - An incident that was already on its way: it was signed before the BREACH was decided, but ordered after the
//     BREACH's incident. A signed record cannot be taken back. The order does not matter if the API shows the
//     INCONCLUSIVE verdict as belonging to the BREACH (in view.Verdict.Standing).
//   - An amendment of the BREACH itself, and a withdrawal. Both dispute the BREACH on purpose.
func (w *World) checkDuplicates(i int, shots []scenario.Event) {
	w.t.Helper()
	verdicts := w.Verdicts(i)
	for _, shot := range shots {
		about := slices.DeleteFunc(slices.Clone(verdicts), func(v view.Verdict) bool {
			return v.IsSuperseded() || v.Verdict.Withdrawn || v.Verdict.Time.Sub(shot.Time).Abs() >= sameAct ||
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

// crossingTime is how long after a BREACH was decided an honest nation may still sign a second incident on the same
// shot. It allows for the clock offset between two honest nations, and for the verdict's delay at a slow node.
const crossingTime = 5 * time.Second

// unpreventable reports whether an INCONCLUSIVE verdict beside a BREACH is exempt from checkDuplicates.
func (w *World) unpreventable(i int, v, breach *view.Verdict) bool {
	proposal := w.incident(i, v.Verdict.Incident).Records[0]
	records := w.incident(i, breach.Verdict.Incident).Records
	// Take the time at which the BREACH was decided from the honest nations' records. Ledger time is unsuitable,
	// because it lags after an outage.
	var decidedAt treaty.Time
	for _, r := range records {
		if r.Index < breach.Index && !w.isHostile(r.Nation) {
			decidedAt = max(decidedAt, r.Time)
		}
	}
	crossed := proposal.Time <= decidedAt.Add(crossingTime) &&
		(proposal.Index > records[0].Index || v.YieldsTo == breach.ID)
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
