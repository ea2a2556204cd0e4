package author

import (
	"fmt"
	"slices"
	"sort"

	"truceline/consensus/tally"
	"truceline/treaty"
)

// A pause ends in ledger time, and ledger time stops if f nations fall silent while an honest one is paused. An honest
// nation must therefore never be paused. Other nations can cause the rejection of its records, for example by delaying
// them until their citations have expired, so the Author assumes that every record that is not FINAL will be rejected.

// checkAllowance returns tally.ErrAllowance unless the nation can afford the rejection of r, its next record.
func (a *Author) checkAllowance(r *treaty.Record) error {
	if a.cfg.Tally == nil || !a.cfg.Net.Accord.Policy.LimitsRejectedRecords() || a.isTimelySeal(r) {
		return nil
	}
	var worst tally.Allowance
	var addsToCount bool
	a.cfg.Tally(func(s *tally.State) {
		worst.Left = s.Allowance(r.Nation).Left - a.atRisk.bytes(s.LastSeq(r.Nation), r.Seq) - len(r.Raw())
		addsToCount = r.Attestation != nil && isNewCount(s, &r.Attestation.Assessment)
	})
	// Hostile nations can provoke some records at will. Those stop early, so that they cannot crowd out a finding.
	enough := worst.Left >= 0
	switch vote := r.Attestation; {
	case vote != nil && slices.Contains(vote.Assessment.Reasons, treaty.ReasonNotConfirmed):
		enough = worst.Left >= tally.MaxAllowance/2 // its proposer chose the citation
	case vote != nil && vote.Assessment.Finding == treaty.Inconclusive && !addsToCount, r.Misbehaviour != nil:
		enough = !worst.Low()
	}
	if !enough {
		return fmt.Errorf("%w, so nothing was signed; each seal restores some of it, so try again later",
			tally.ErrAllowance)
	}
	return nil
}

// isTimelySeal reports whether r is a seal whose window has ended, and lies within reach of FINAL ledger time. No other
// nation can cause its rejection, and it restores the allowance, so it is never held back.
func (a *Author) isTimelySeal(r *treaty.Record) bool {
	if r.Seal == nil {
		return false
	}
	policy := &a.cfg.Net.Accord.Policy
	return r.Seal.Window.End(policy.Window()) <= min(r.Time, a.cfg.FinalTime().Add(policy.SealAhead()))
}

// isNewCount reports whether an assessment counts an incursion that the ledger lacks or understates.
func isNewCount(s *tally.State, a *treaty.Assessment) bool {
	if a.Incursion == nil {
		return false
	}
	known := s.Contests().Same(&treaty.Contest{Time: a.Time, Position: a.Position, Incursion: *a.Incursion})
	return known == nil || known.ClosedAt == 0 && known.Incursion.Merge(*a.Incursion) != known.Incursion
}

// recordsAtRisk holds the sizes of the nation's signed records that are not FINAL, in ascending order of their numbers.
type recordsAtRisk []sizedRecord

// sizedRecord is a record's place in the concatenation of the records at risk.
type sizedRecord struct {
	seq        uint64
	begin, end int
}

// add appends r. It replaces an earlier record with r's number, which the store has refused.
func (l *recordsAtRisk) add(r *treaty.Record) {
	earlier, begin := (*l)[:l.after(r.Seq-1)], 0
	if len(earlier) > 0 {
		begin = earlier[len(earlier)-1].end
	}
	*l = append(earlier, sizedRecord{r.Seq, begin, begin + len(r.Raw())})
}

// dropThrough removes the records up to the given number, which have become FINAL.
func (l *recordsAtRisk) dropThrough(seq uint64) { *l = (*l)[l.after(seq):] }

// after returns the index of the first record whose number exceeds seq.
func (l recordsAtRisk) after(seq uint64) int {
	return sort.Search(len(l), func(i int) bool { return l[i].seq > seq })
}

// bytes returns how much the records before number `next` can still take from the allowance of a tally whose last
// record of this nation has the number `ordered`.
func (l recordsAtRisk) bytes(ordered, next uint64) int {
	all := l[:l.after(next-1)]
	tentative := all[:all.after(ordered)]
	// If the ledger lags behind this store, the sizes of the records in between are unknown.
	unknown := int(max(next-1, ordered)-ordered) - (len(all) - len(tentative))
	// A rollback can take back what a tentative record has restored, and then reject it, so it counts twice.
	return all.size() + tentative.size() + unknown*treaty.MaxRecord
}

func (l recordsAtRisk) size() int {
	if len(l) == 0 {
		return 0
	}
	return l[len(l)-1].end - l[0].begin
}
