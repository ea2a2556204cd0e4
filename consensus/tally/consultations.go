package tally

import (
	"truceline/consensus/tally/consult"
	"truceline/treaty"
)

// Why a record about a consultation is taken without effect.
const (
	RejectedUnknownConsultation = consult.RejectedUnknownConsultation
	RejectedOldAnswer           = consult.RejectedOldAnswer
	RejectedNumberAhead         = consult.RejectedNumberAhead
	RejectedVoidKey             = consult.RejectedVoidKey
	// not signed with a government key of the accord, or not for this accord
	RejectedNotGovernment = "NOT_GOVERNMENT"
)

func (s *State) takeRequest(i int, r *treaty.Record, now treaty.Time, res *Result) {
	if s.net.Accord.Party(r.Request.Party) < 0 {
		res.Rejected = RejectedUnknownParty
		return
	}
	res.Derived = append(res.Derived, s.consult.Ask(now, i, r.Request.Party)...)
}

func (s *State) takeDelivery(r *treaty.Record, now treaty.Time, res *Result) {
	a, nation, err := s.net.OpenAnswer(r.Delivery.Answer)
	if err != nil {
		res.Rejected = RejectedNotGovernment
		return
	}
	entries, rejected := s.consult.Answer(now, s.net.Index(nation), a, r.ID, s.net.BySpareKey(r.Delivery.Answer))
	res.Derived, res.Rejected = append(res.Derived, entries...), rejected
}

// letConsult tells consultations that ledger time has gone on.
func (s *State) letConsult(before, now treaty.Time, res *Result) {
	if s.consult != nil && now > before {
		res.Derived = append(res.Derived, s.consult.Advance(before, now, func() int { return s.listening(now) })...)
	}
}

// listening is how many nations listen.
func (s *State) listening(now treaty.Time) (n int) {
	for i := range s.nations {
		if s.listens(i, now) {
			n++
		}
	}
	return n
}

// Consultation is the one that stands about a party, if there is one: the id of the entry that began it.
func (s *State) Consultation(party treaty.Party) (opened treaty.Hash, ok bool) {
	if s.consult == nil {
		return treaty.Hash{}, false
	}
	return s.consult.Standing(party)
}

// AnswerDeadline returns the ledger time of the next deadline for answers in any consultation, or zero.
func (s *State) AnswerDeadline() treaty.Time {
	if s.consult == nil {
		return 0
	}
	left, ok := s.consult.UntilDeadline()
	if !ok {
		return 0
	}
	return s.LedgerTime().Add(left)
}

// RefusesAnswer says why a government's answer would have no effect now; empty: it would. spare: it is signed with the
// spare key.
func (s *State) RefusesAnswer(nation treaty.Nation, a *treaty.Answer, spare bool) (why string) {
	if i := s.net.Index(nation); s.consult != nil && i >= 0 {
		_, why = s.consult.Refuses(s.LedgerTime(), i, a, spare)
		return why
	}
	return RejectedUnknownConsultation
}

// LastAnswer is the number of a government's latest answer in a consultation, 0 if there is none, and whether that
// consultation stands.
func (s *State) LastAnswer(consultation treaty.Hash, nation treaty.Nation) (number uint64, stands bool) {
	if i := s.net.Index(nation); s.consult != nil && i >= 0 {
		return s.consult.LastAnswer(consultation, i)
	}
	return 0, false
}

// Foresee are the consultation entries that would follow if a verdict were the next one. It changes nothing.
func (s *State) Foresee(v *treaty.Verdict) (entries [][]byte) {
	if s.consult == nil {
		return nil
	}
	return s.consult.Clone().Judged(s.LedgerTime(), treaty.HashOf(s.net.VerdictEntry(v)), v)
}
