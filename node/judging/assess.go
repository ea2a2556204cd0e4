package judging

import (
	"slices"
	"time"

	"truceline/attribution"
	"truceline/consensus/tally"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// assess is this nation's assessment of one of its events, on the evidence that the event was found in.
// The first call only starts the job: who gets none calls again. An assessment that panicked yields none.
func (b *caseBook) assess(e *attribution.Event) (eventAssessment, bool) {
	if a, ok := b.finder.assessment(e); ok {
		if a.failed {
			return a, false
		}
		if b.isWithdrawn(e, &a.Assessment) {
			return a.dismissed(e), true
		}
		return b.cfg.currentTerm().restrict(a, e), true
	}
	if b.finder.canAssess() {
		if g, ok := b.grounds(e.Time); ok {
			b.finder.startAssessment(e, g)
		}
	}
	return eventAssessment{}, false
}

// dismissed returns the assessment of an event on which this node makes no finding.
func (a eventAssessment) dismissed(e *attribution.Event) eventAssessment {
	a.Assessment = notConfirmed(&treaty.Incident{Time: e.Time, Position: e.Position, Cites: a.Cites})
	a.nothingToJudge = true
	return a
}

// settled says whether it is settled what an event is. Mostly that is when nobody can hear it any more. But a BREACH
// that stands already without as many nations as any finding must do without, no more arrivals will change. And one
// whose place is vague waits for the last look: with a stray sound or a liar's, the first arrivals of a shot may fit an
// earlier one kilometres away, which is heard out while the true one is still under way.
func (b *caseBook) settled(e *attribution.Event, a *eventAssessment) bool {
	p := b.finder.phaseOf(e)
	switch {
	case e.Act != 0 || a.Finding != treaty.Breach:
		return p != growing
	case max(a.Covariance.EE, a.Covariance.NN) > vaguePlace:
		return p == leaving
	}
	return p != growing || int(a.Resilience) >= treaty.Resilience(b.cfg.Net.N)
}

// vaguePlace is the variance above which a place is vague: (500 m)² in mm².
const vaguePlace = 500_000 * 500_000

// maxEarlySigma is the largest uncertainty of its time with which an event is settled before all arrivals are in: about
// 170 m of sound's travel. A verdict keeps its time and place, so a vaguer event waits for arrivals that narrow them.
const maxEarlySigma = sameshot.SplinterWindow

// maySettle says whether an event may be settled before it is complete. If not, it is not assessed yet.
func (b *caseBook) maySettle(e *attribution.Event) bool {
	return e.Act == 0 && soundsLikeWeapon(e) && len(e.Nations) > 2*treaty.Resilience(b.cfg.Net.N) &&
		time.Duration(e.TimeSigma) <= maxEarlySigma
}

// docket is what the nations have filed about an act at t, once none that counts for it can follow: what is filed from
// now on is filed after FINAL ledger time, and what was filed before that is final. So all nations judge the act with
// the same notices.
func (b *caseBook) docket(t treaty.Time) (d *treaty.Docket, ok bool) {
	through, asked := b.cfg.Net.Accord.NoticesUntil(t)
	if !asked {
		return new(treaty.Docket), true
	}
	if b.cfg.Ledger.FinalLedgerTime() <= through {
		b.awaitingTime = true
		return nil, false
	}
	b.cfg.Tally(func(s *tally.State) { d = s.Docket(through) })
	by := map[treaty.Notice]int{}
	for _, f := range d.Filings {
		by[f.Notice]++
	}
	// These never count: so what f liars file costs the leave-out runs nothing.
	d.Filings = slices.DeleteFunc(d.Filings, func(f treaty.Filing) bool { return by[f.Notice] <= b.cfg.Net.F })
	return d, true
}
