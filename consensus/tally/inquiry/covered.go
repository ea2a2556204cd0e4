package inquiry

import (
	"slices"

	"truceline/treaty"
)

// An inquiry can cover further breaches of its subject's event. It can only clear them: the officers determine one act,
// with one time and place, so their finding must not multiply into many accusations.

// FollowAmendment returns the breach that an inquiry covers in place of b, which the verdict in `entry` supersedes. It
// reports false if the act leaves the inquiry, because the accusation has changed or another inquiry has decided it.
func FollowAmendment(b treaty.CoveredBreach, entry []byte) (treaty.CoveredBreach, bool) {
	next, ok := treaty.CoveredBreachOf(entry)
	return next, ok && next.Party == b.Party && next.Basis != treaty.BasisInquiry
}

// replaceCovered updates q.Covered when the verdict in `entry` supersedes another. The determinations remain valid.
func (q *Pending) replaceCovered(superseded treaty.Hash, entry []byte) {
	i := slices.IndexFunc(q.Covered, func(b treaty.CoveredBreach) bool { return b.Verdict == superseded })
	if i < 0 {
		return
	}
	if next, ok := FollowAmendment(q.Covered[i], entry); ok {
		q.Covered[i] = next
	} else {
		q.Covered = slices.Delete(q.Covered, i, i+1)
	}
}

// anySuperseded reports whether one of the breaches is known to stand no longer.
func (s *State) anySuperseded(t Tally, breaches []treaty.CoveredBreach) bool {
	return slices.ContainsFunc(breaches, func(b treaty.CoveredBreach) bool {
		return s.superseded(t, b.Verdict, b.Incident)
	})
}

// overturnCovered supersedes each breach in q.Covered, and returns the resulting entries. If the inquiry has named the
// other party, those acts become INCONCLUSIVE.
func (s *State) overturnCovered(t Tally, q *Pending, decision *treaty.Verdict, now treaty.Time) (entries [][]byte) {
	for _, b := range q.Covered {
		old := &treaty.Verdict{Outcome: treaty.Breach, Party: b.Party, Basis: b.Basis, Time: b.Time, Position: b.Position}
		v := &treaty.Verdict{
			Amends: b.Verdict, Incident: b.Incident, Case: b.Case, Class: b.Class, Time: b.Time, Position: b.Position,
			Inquiry: q.id, Basis: treaty.BasisInquiry, Outcome: decision.Outcome, Confidence: decision.Confidence,
			Attesters: decision.Attesters, Dissents: decision.Dissents, Missing: decision.Missing,
			Independent: decision.Independent, Witnesses: decision.Witnesses,
			LedgerTime: decision.LedgerTime, Exercise: decision.Exercise,
		}
		if v.Outcome == treaty.Breach {
			v.Outcome = treaty.Inconclusive
		}
		if b.Accord != s.net.Digest {
			v.EarlierAccord = b.Accord
		}
		v.Summary = s.verdictSummary(v, old)
		entry := s.net.VerdictEntry(v)
		e := endedBy(t, treaty.HashOf(entry), v, old)
		e.ID, e.At = q.id, now
		s.addEnded(e)
		entries = append(append(entries, entry), s.ReplaceSubject(now, v.Amends, entry)...)
		entries = append(entries, t.Adopt(now, e.Verdict, v, old, treaty.Hash{})...)
	}
	return entries
}
