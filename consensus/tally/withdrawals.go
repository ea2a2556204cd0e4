package tally

import (
	"errors"
	"fmt"
	"math/bits"
	"slices"

	"truceline/consensus/tally/internal/verdicts"
	"truceline/treaty"
)

// A wrong finding can be withdrawn at any later time, if a quorum of nations sign a withdrawal. Each withdrawal is a
// treaty.Remark that contains the whole verdict, because the tally forgets verdicts after the horizon. The tally can
// trust that copy: a quorum includes an honest nation, which has checked that the verdict is in the ledger.

// MaxWithdrawals limits how many votes to withdraw a finding one nation may have pending, that is, without a quorum.
// Under rules 5 the limit is maxEventWithdrawals, since a barrage takes one vote for each round.
const (
	MaxWithdrawals      = 256
	maxEventWithdrawals = 2048
)

// WithdrawalsLeft returns how many more votes to withdraw a finding a member may have pending.
func (s *State) WithdrawalsLeft(nation treaty.Nation) int {
	limit := MaxWithdrawals
	if s.net.Accord.Policy.CorrectsEvents() {
		limit = maxEventWithdrawals
	}
	return limit - s.nations[s.net.Index(nation)].pendingWithdrawals
}

// withdrawal records which nations have voted to withdraw a finding. Once they are a quorum it is kept for ever, so
// that no finding is withdrawn twice.
type withdrawal struct {
	Verdict treaty.Hash `cbor:"1,keyasint"`
	By      set         `cbor:"2,keyasint"`
	// Act is the time and place of the finding. It is set under rules 2, once a quorum has withdrawn the finding.
	Act *verdicts.ClosedAct `cbor:"3,keyasint,omitempty"`
}

func (w withdrawal) nations() int { return bits.OnesCount64(uint64(w.By)) }

// Rejection reasons for a withdrawal.
const (
	RejectedOtherVerdict = "OTHER_VERDICT" // the enclosed verdict does not have the id that the withdrawal names
	RejectedSuperseded   = "SUPERSEDED"    // another verdict has already superseded the finding
)

// takeWithdrawal counts nation i's vote to withdraw a finding. At q votes it derives the verdict that supersedes the
// finding.
func (s *State) takeWithdrawal(i int, r *treaty.Record, now treaty.Time, res *Result) {
	old, id := r.Remark.Withdraws, r.Remark.About
	if s.net.WithdrawnID(r.Remark) != id {
		res.Rejected = RejectedOtherVerdict
		return
	}
	if by := s.inquiries.SupersededBy(id); !by.IsZero() {
		res.Rejected, res.About = RejectedSuperseded, by
		return
	}
	var k *eventCase // nil if the incident has expired, or belongs to an earlier accord
	if c := s.incidents[old.Incident]; c != nil {
		if k = c.inCase; k.Current != id {
			res.Rejected, res.About = RejectedSuperseded, k.Current
			return
		}
	}
	at, found := s.findWithdrawal(id)
	switch {
	case found && s.withdrawals[at].By.has(i):
		res.Rejected = RejectedRepeated
		return
	case s.WithdrawalsLeft(r.Nation) <= 0:
		res.Rejected = RejectedQuota
		return
	case !found:
		s.withdrawals = slices.Insert(s.withdrawals, at, withdrawal{Verdict: id})
	}
	w := &s.withdrawals[at]
	s.countPending(*w, -1)
	w.By.add(i)
	s.countPending(*w, 1)
	if w.nations() == s.net.Q {
		s.withdrawFinding(k, r.Remark, w, now, res)
	}
}

// findWithdrawal returns the index in s.withdrawals at which a verdict belongs, and reports whether it is there.
func (s *State) findWithdrawal(verdict treaty.Hash) (int, bool) {
	return slices.BinarySearchFunc(s.withdrawals, verdict, func(w withdrawal, id treaty.Hash) int {
		return treaty.CompareHash(w.Verdict, id)
	})
}

// countPending adds `change` to the count of pending withdrawals of each nation in w, unless they are a quorum.
func (s *State) countPending(w withdrawal, change int) {
	if w.nations() < s.net.Q {
		for _, i := range w.By.members() {
			s.nations[i].pendingWithdrawals += change
		}
	}
}

// indexWithdrawals derives the counts of pending withdrawals and the list of withdrawn acts for a decoded state.
func (s *State) indexWithdrawals() {
	acts := make([]*verdicts.ClosedAct, len(s.withdrawals))
	for k, w := range s.withdrawals {
		acts[k] = w.Act
		s.countPending(w, 1)
	}
	s.withdrawnActs = verdicts.SortActs(acts)
}

// withdrawFinding derives the INCONCLUSIVE verdict that supersedes a finding which a quorum has withdrawn. k holds the
// finding's incident and its amendments. It is nil if the tally no longer stores them.
func (s *State) withdrawFinding(k *eventCase, r *treaty.Remark, w *withdrawal, now treaty.Time, res *Result) {
	old, by, final := r.Withdraws, s.nationsOf(w.By), s.net.Accord.Policy.WithdrawalsAreFinal()
	v := &treaty.Verdict{
		Incident: old.Incident, Amends: w.Verdict, Outcome: treaty.Inconclusive, Class: old.Class, Time: old.Time,
		Position:   old.Position,
		Confidence: treaty.ConfidenceLow, Attesters: by, Dissents: []treaty.Dissent{}, Missing: s.net.Missing(by),
		Independent: []treaty.Nation{}, Modalities: []treaty.Modality{}, Reasons: []treaty.Reason{},
		LedgerTime: s.net.Accord.Policy.EntryTime(now), Exercise: s.net.Accord.Exercise, Withdrawn: true,
		Case: old.Case, Inquiry: old.Inquiry,
	}
	if r.Earlier != nil {
		v.EarlierAccord = r.Earlier.Digest
	}
	if final {
		w.Act = s.closeWithdrawn(k, old)
	}
	v.Summary = s.withdrawnSummary(v, old)
	entry := s.net.VerdictEntry(v)
	id := treaty.HashOf(entry)
	if k != nil {
		k.Current, k.Outcome = id, v.Outcome
	}
	s.noteStanding(id, v)
	res.Derived = append(res.Derived, entry)
	res.Derived = append(res.Derived, s.inquiries.ReplaceSubject(now, v.Amends, entry)...)
	if s.consult != nil {
		res.Derived = append(res.Derived, s.consult.Withdrawn(now, id, v, old)...)
	}
}

// withdrawnSummary returns the signed English summary of verdict v, which withdraws old.
func (s *State) withdrawnSummary(v, old *treaty.Verdict) string {
	exercise, what := "", "that it was no breach"
	if v.Exercise {
		exercise = "EXERCISE. "
	}
	if old.Outcome == treaty.Inconclusive {
		what = "that there was an incursion"
	}
	if old.Outcome == treaty.Breach {
		what = fmt.Sprintf("that %s broke clause %s", verdicts.PartyText(s.net, old.Party), old.Clause)
	}
	when := verdicts.TimeText(old.LedgerTime)
	if !v.EarlierAccord.IsZero() {
		when += " under accord " + v.EarlierAccord.Short()
	}
	return fmt.Sprintf("%sWithdrawn: %d of %d nations no longer stand by the finding of %s %s, by %s at %s, %s.",
		exercise,
		len(v.Attesters), s.net.N, when, what, verdicts.CodeText(old.Class.String()),
		verdicts.PositionText(old.Position), verdicts.TimeText(old.Time))
}

// dropWithdrawal discards the votes to withdraw a verdict that has been superseded, unless they have a quorum.
func (s *State) dropWithdrawal(verdict treaty.Hash) {
	if k, ok := s.findWithdrawal(verdict); ok && s.withdrawals[k].nations() < s.net.Q {
		s.countPending(s.withdrawals[k], -1)
		s.withdrawals = slices.Delete(s.withdrawals, k, k+1)
	}
}

// Withdrawal lists the nations that have voted to withdraw a finding. The finding stays in force until these nations
// form a quorum.
type Withdrawal struct {
	Verdict treaty.Hash     `json:"verdict"`
	By      []treaty.Nation `json:"by"`
}

// Withdrawing returns the findings that some nations, but fewer than a quorum, have withdrawn.
func (s *State) Withdrawing() (out []Withdrawal) {
	for _, w := range s.withdrawals {
		if w.nations() < s.net.Q {
			out = append(out, Withdrawal{w.Verdict, s.nationsOf(w.By)})
		}
	}
	return out
}

// Withdrawn returns the ids of the findings that a quorum has withdrawn, however long ago.
func (s *State) Withdrawn() (ids []treaty.Hash) {
	for _, w := range s.withdrawals {
		if w.nations() >= s.net.Q {
			ids = append(ids, w.Verdict)
		}
	}
	return ids
}

// IsWithdrawn reports whether a quorum has withdrawn a finding, however long ago.
func (s *State) IsWithdrawn(verdict treaty.Hash) bool {
	k, ok := s.findWithdrawal(verdict)
	return ok && s.withdrawals[k].nations() >= s.net.Q
}

// CaseWithdrawn reports whether a finding on the given incident, or on its original or another amendment, was withdrawn
// and has not been replaced by another finding.
func (s *State) CaseWithdrawn(id treaty.Hash) bool {
	c := s.incidents[id]
	if c == nil || c.inCase.Outcome == treaty.Breach || c.inCase.Outcome == treaty.NoBreach {
		return false
	}
	return slices.ContainsFunc(c.inCase.Incidents, func(o *incident) bool { return s.IsWithdrawn(o.Verdict) })
}

// checkWithdrawals validates the withdrawals of a decoded state.
func (s *State) checkWithdrawals(list []withdrawal) error {
	for i, w := range list {
		final := w.nations() >= s.net.Q && s.net.Accord.Policy.WithdrawalsAreFinal()
		switch {
		case !s.net.Accord.Policy.WithdrawsVerdicts():
			return errors.New("it has withdrawals, but the accord's rules have none")
		case w.Verdict.IsZero():
			return fmt.Errorf("withdrawal %d names no verdict", i)
		case w.By == 0 || w.By>>uint(s.net.N) != 0:
			return fmt.Errorf("withdrawal %d: nations %#x are empty or outside the roster", i, w.By)
		case final && w.Act == nil:
			return fmt.Errorf("withdrawal %d is final, but closes no act", i)
		case !final && w.Act != nil:
			return fmt.Errorf("withdrawal %d closes an act, but is not final", i)
		case i > 0 && treaty.CompareHash(list[i-1].Verdict, w.Verdict) >= 0:
			return fmt.Errorf("withdrawal %d is repeated or out of order", i)
		}
	}
	return nil
}
