package judging

import (
	"slices"

	"truceline/consensus/tally"
	"truceline/node/judging/internal/cases"
	"truceline/treaty"
)

// caseView implements cases.View, which documents its methods.
type caseView struct {
	cfg         *Config
	batches     *batchCollector
	finder      *eventFinder
	predecessor *predecessor
	withdrawals *withdrawals
}

func (v *caseView) Tally(read func(*tally.State)) { v.cfg.Tally(read) }
func (v *caseView) FinalTime() treaty.Time        { return v.cfg.Ledger.FinalLedgerTime() }
func (v *caseView) Withdrawn() []*treaty.Verdict  { return v.withdrawals.findings() }
func (v *caseView) Searched() treaty.Time         { return v.finder.searchedTime() }
func (v *caseView) SearchSeq() uint64             { return v.finder.searches.seq }

func (v *caseView) Contested() treaty.Contests { return v.finder.incursions.contested() }

func (v *caseView) Behind() bool { return v.cfg.Behind != nil && v.cfg.Behind() }

func (v *caseView) Term() (t cases.Term) {
	v.cfg.Tally(func(s *tally.State) { t = v.cfg.term(s) })
	return t
}

func (v *caseView) Adjacent(accord treaty.Hash, change treaty.Time) *cases.Adjacent {
	b := v.predecessor.known.Load()
	if change != v.cfg.Net.Accord.Founded {
		b = v.cfg.ownNodeIn(accord, change)
	}
	if b == nil {
		return nil
	}
	return &cases.Adjacent{Accord: b.Accord, Notices: b.Notices}
}

func (v *caseView) WithdrawnUnder(accord treaty.Hash, change treaty.Time) []*treaty.Verdict {
	if b := v.cfg.ownNodeIn(accord, change); b != nil {
		return b.withdrawn
	}
	return nil
}

func (v *caseView) Seal(id treaty.Hash) (cases.Seal, bool) {
	s := v.batches.seals[id]
	if s == nil {
		return cases.Seal{}, false
	}
	seal := cases.Seal{Nation: s.nation, Window: s.window, Awaited: !s.arrived && !s.givenUp}
	if end := s.window.End(v.cfg.Net.Accord.Policy.Window()); s.arrived && s.earliest < end {
		seal.Backlog = end.Sub(max(s.earliest, end.Add(-treaty.MaxBehind)))
	}
	return seal, true
}

func (v *caseView) BacklogUntil(t treaty.Time) treaty.Time {
	recovered := min(v.batches.recoveredAt, v.cfg.Clock().Add(backlogSilence)) // the clock may have been set back
	open := v.cfg.Ledger.FinalClosed()
	mayHoldBacklog := func(s *orderedSeal) bool {
		if s.arrived {
			return s.earliest <= t
		}
		return !s.givenUp && s.window+1 < open // the batches of the newest closed window are normally still under way
	}
	for w := open; w > v.finder.searchedThrough; w-- {
		if slices.ContainsFunc(v.batches.windows[w], mayHoldBacklog) {
			return max(w.End(v.cfg.Net.Accord.Policy.Window()), recovered)
		}
	}
	return recovered
}

func (v *caseView) GivenUp(watch treaty.WatcherSet, from, until treaty.Time) (missing bool, seq uint64) {
	length := v.cfg.Net.Accord.Policy.Window()
	for w := treaty.WindowOf(from, length); w <= treaty.WindowOf(until, length); w++ {
		for _, s := range v.batches.windows[w] {
			if !s.givenUp || !watch.Counts(s.nation) {
				continue
			}
			if slices.Contains(v.batches.missing[s.digest], s) { // an invalid batch is given up, but not missing
				return true, 0
			}
			seq = max(seq, s.searchSeq)
		}
	}
	return false, seq
}

func (v *caseView) Covers(t treaty.Time, seq uint64) bool {
	_, covered := v.finder.searches.gaps(t, seq)
	return covered
}

func (v *caseView) AwaitsSecondSearch(t, due treaty.Time) bool { return v.finder.second.awaits(t, due) }

func (v *caseView) Signed(incident treaty.Hash) bool {
	_, err := v.cfg.Store.Attested(incident)
	return err == nil
}

func (v *caseView) Unspent(incident treaty.Hash, cites treaty.Cites) (treaty.Cites, error) {
	return v.cfg.Store.Unspent(incident, cites)
}
