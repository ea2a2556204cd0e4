package sim

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"truceline/attribution"
	"truceline/consensus/tally"
	"truceline/internal/fullset"
	"truceline/node/judging/search"
	"truceline/publish/view"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// lateBy is the delay of the reports that correct a misleading first finding.
const lateBy = 100 * time.Second

// misled is the real judge, except that `mislead` alters its breaches until the late reports are due. From then on the
// detection that the liar has proposed fits no event.
type misled struct {
	*attribution.Prepared
	mislead func(*treaty.Assessment)
}

func (m misled) Search([]attribution.Event, treaty.Time) ([]attribution.Event, attribution.Unjudged) {
	return m.Prepared.Search(nil, 0)
}

func (m misled) Examine(e attribution.Event, d *treaty.LedgerFacts, c attribution.Context) (treaty.Assessment, bool) {
	a, awaitsLanding := m.Prepared.Examine(e, d, c)
	if a.Finding == treaty.Breach && m.mislead != nil {
		m.mislead(&a)
	}
	return a, awaitsLanding
}

// A liar proposes a shot first, on one detection that will not fit in the end. The first finding is wrong, and a quorum
// may withdraw it. Would catch a breach that late evidence proves but that does not become FINAL, and a withdrawn one
// that returns.
func TestJunkIsCorrected(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	otherParty := func(a *treaty.Assessment) { a.Party = map[treaty.Party]treaty.Party{"A": "B", "B": "A"}[a.Party] }
	acquittal := func(a *treaty.Assessment) { a.Finding, a.Party, a.Clause = treaty.NoBreach, "", "" }
	for name, c := range map[string]struct {
		mislead              func(*treaty.Assessment)
		withdrawn, wantFinal bool
	}{
		"wrong party":            {otherParty, false, true},
		"wrong party, withdrawn": {otherParty, true, true},
		"acquittal, withdrawn":   {acquittal, true, true},
		"same party, withdrawn":  {nil, true, false},
	} {
		t.Run(name, func(t *testing.T) {
			var junk atomic.Pointer[attribution.Evidence]
			model := func(j *attribution.Judge, ev []attribution.Evidence) search.Analysis {
				first := junk.Load()
				if first == nil || treaty.TimeOf(time.Now()) < first.Detection.Time.Value.Add(lateBy) {
					return misled{j.Prepare(ev), c.mislead}
				}
				isJunk := func(e attribution.Evidence) bool { return e.Ref == first.Ref }
				return misled{Prepared: j.Prepare(slices.DeleteFunc(slices.Clone(ev), isJunk))}
			}
			runClaimantWith(t, model, func(ctx context.Context, liar *claimant) {
				junk.Store(nil)
				if len(liar.wait(ctx, 1, heard(liar.shot))) > 0 {
					ev := liar.evidence()
					junk.Store(&ev[slices.IndexFunc(ev, heard(liar.shot))])
					liar.propose(ctx, treaty.Hash{}, junk.Load().Ref)
				}
			}, func(w *World, liar *claimant) { w.playJunk(liar.me, c.withdrawn, c.wantFinal) })
		})
	}
}

// playJunk plays a shot of which every second microphone reports late, and checks the verdicts.
func (w *World) playJunk(liar treaty.Nation, withdrawn, wantFinal bool) {
	w.filterReports = func(_ int, items []scenario.Timed) []scenario.Timed {
		items, isLate := slices.Clone(items), map[treaty.SensorID]bool{}
		for i := range items {
			x := &items[i]
			if _, known := isLate[x.Detection.Sensor]; !known {
				isLate[x.Detection.Sensor] = len(isLate)%2 == 1
			}
			if x.Detection.Arrival != nil && isLate[x.Detection.Sensor] {
				x.At = x.At.Add(lateBy)
			}
		}
		slices.SortStableFunc(items, func(a, b scenario.Timed) int { return cmp.Compare(a.At, b.At) })
		return items
	}
	night := w.playAs(func(s *scenario.Scenario) { s.Sensors.Acoustic *= 2 }, nil)
	findings := func() []view.Verdict {
		return slices.DeleteFunc(w.Verdicts(0), func(v view.Verdict) bool { return v.Verdict.Outcome == treaty.Inconclusive })
	}
	w.Wait("the first finding", 3*time.Minute, func() bool { return len(findings()) > 0 })
	first := findings()[0]
	w.seats[0].up().Member().Tally(func(s *tally.State) {
		if in, _ := s.Incident(first.Verdict.Incident); in.Proposer != liar {
			w.t.Errorf("%s has proposed first: this tests nothing", in.Proposer)
		}
	})
	for _, i := range w.honest() {
		if withdrawn {
			w.withdraw(i, &first)
		}
	}
	time.Sleep(lateBy)
	if wantFinal {
		w.expectVerdicts(night)
	} else {
		time.Sleep(2 * time.Minute)
	}
	if all := findings(); all[0].SupersededBy.IsZero() || len(all) != map[bool]int{true: 2, false: 1}[wantFinal] {
		w.t.Errorf("the findings are %+v", all)
	}
}
