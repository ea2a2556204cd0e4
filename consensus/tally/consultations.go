package tally

import (
	"truceline/consensus/tally/consult"
	"truceline/treaty"
)

// Rejection reasons for the records of a consultation.
const (
	RejectedUnknownConsultation = consult.RejectedUnknownConsultation
	RejectedOldAnswer           = consult.RejectedOldAnswer
	RejectedNumberAhead         = consult.RejectedNumberAhead
	RejectedVoidKey             = consult.RejectedVoidKey
	// RejectedNotGovernment means that an answer is not signed with a government's key, or is for another accord.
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

// advanceConsultations applies the progress of ledger time to the consultations.
func (s *State) advanceConsultations(before, now treaty.Time, res *Result) {
	if s.consult != nil && now > before {
		listening := func() int { return s.countListening(now) }
		res.Derived = append(res.Derived, s.consult.Advance(before, now, listening)...)
	}
}

// countListening returns the number of nations that have sealed recently (see isListening).
func (s *State) countListening(now treaty.Time) (n int) {
	for i := range s.nations {
		if s.isListening(i, now) {
			n++
		}
	}
	return n
}

// Consultation returns the id of the entry that opened the current consultation about a party, if there is one.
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

// RefusesAnswer returns the reason why a government's answer would be rejected now, or "". `spare` is true if the
// answer is signed with the government's spare key.
func (s *State) RefusesAnswer(nation treaty.Nation, a *treaty.Answer, spare bool) (why string) {
	if i := s.net.Index(nation); s.consult != nil && i >= 0 {
		_, why = s.consult.Refuses(s.LedgerTime(), i, a, spare)
		return why
	}
	return RejectedUnknownConsultation
}

// LastAnswer returns the sequence number of a government's latest answer in a consultation, or 0. The second result is
// false if the consultation is closed or unknown.
func (s *State) LastAnswer(consultation treaty.Hash, nation treaty.Nation) (number uint64, stands bool) {
	if i := s.net.Index(nation); s.consult != nil && i >= 0 {
		return s.consult.LastAnswer(consultation, i)
	}
	return 0, false
}

// Foresee returns the consultation entries that would follow if v were the next verdict. It does not change the state.
func (s *State) Foresee(v *treaty.Verdict) (entries [][]byte) {
	if s.consult == nil {
		return nil
	}
	return s.consult.Clone().Judged(s.LedgerTime(), treaty.HashOf(s.net.VerdictEntry(v)), v)
}
