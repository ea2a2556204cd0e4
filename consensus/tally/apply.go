package tally

import (
	"errors"

	"truceline/treaty"
)

// Result is the outcome of applying one record.
type Result struct {
	// Taken is true if the record becomes a leaf of the ledger, with or without effect.
	Taken bool
	// Duplicate is true if the record's sequence number was already used. The record is ignored.
	Duplicate bool
	// Refused is the reason why the record does not enter the ledger. It is empty for a duplicate. After RefusedGap or
	// RefusedPaused the record may be applied again later.
	Refused string
	// Rejected is the reason why a record that enters the ledger has no effect, or "". A rejected record still advances
	// its author's sequence number, time and chain of seals.
	Rejected string
	// About identifies the cause of a rejection:
	//  - for RejectedSameEvent, the incident to attest to instead;
	//  - for RejectedOtherEvent, the original incident to which the amendment belongs;
	//  - for RejectedSecondBreach, the incident on which the nation has already attested a BREACH;
	//  - for a repeated misbehaviour or notice, the first record that reported it.
	About treaty.Hash
	// Derived lists the ledger entries that the record causes, in order. They are encoded by treaty.Network's
	// VerdictEntry, ConsultationEntry, SuccessorEntry, AnchoredEntry, InquiryEntry, StatementEntry and
	// HourlyCountEntry.
	Derived [][]byte
}

// Values of Result.Refused. A refused record does not enter the ledger.
const (
	RefusedGap       = "GAP"        // the sequence number is not the author's next
	RefusedMalformed = "MALFORMED"  // the record is invalid under the accord (treaty.Network.Admit)
	RefusedStranger  = "NOT_MEMBER" // wrong accord or epoch, or the author is not in the roster
	RefusedPaused    = "PAUSED"     // the author has exceeded its Allowance
)

// Values of Result.Rejected. A rejected record enters the ledger, but has no effect.
const (
	RejectedSealOrder    = "SEAL_ORDER"    // the window is not later than that of the author's last seal
	RejectedSealEarly    = "SEAL_EARLY"    // the seal was signed before its window ended
	RejectedSealChain    = "SEAL_CHAIN"    // Seal.Prev does not name the author's last seal
	RejectedSealAhead    = "SEAL_AHEAD"    // the window ends too far beyond ledger time: check the clock
	RejectedUnknownSeal  = "UNKNOWN_SEAL"  // a cited seal is unknown, empty or beyond the horizon
	RejectedUnknownIndex = "UNKNOWN_INDEX" // a cited detection is not in its seal
	// RejectedSameEvent means that an incident on the same detections exists. Attest to it, or amend it.
	RejectedSameEvent = "SAME_EVENT"
	// RejectedUnknownIncident means that the attested or amended incident is unknown or beyond the horizon.
	RejectedUnknownIncident = "UNKNOWN_INCIDENT"
	RejectedNotDecided      = "NOT_DECIDED" // the amended incident has no verdict yet
	RejectedOtherEvent      = "OTHER_EVENT" // the amendment is about another event than the original
	RejectedQuota           = "QUOTA"       // the author has used up its quota of memory or of remarks
	// RejectedRepeated means that the record repeats an earlier one, such as an attestation, notice or misbehaviour.
	RejectedRepeated      = "REPEATED"
	RejectedContradiction = "CONTRADICTION" // a second, different attestation to the same incident
	// RejectedSecondBreach means that the nation has already attested a BREACH on these detections in another case,
	// which has a finding. A case is an incident together with its amendments.
	RejectedSecondBreach  = "SECOND_BREACH"
	RejectedUnproven      = "UNPROVEN"       // the statements do not prove the misbehaviour
	RejectedUnknownParty  = "UNKNOWN_PARTY"  // the accused is not a party to the accord
	RejectedUnknownClause = "UNKNOWN_CLAUSE" // the clause is not in force at the time of the act
	// RejectedNoticeOver means that the notice's period ended longer ago than the horizon, so it covers no act that can
	// still be judged.
	RejectedNoticeOver = "NOTICE_OVER"
	RejectedNotFiled   = "NOT_FILED" // the author ends a notice that it has not filed
)

// Apply applies the next ordered record, whose signature the caller has verified for this network. A record that does
// not enter the ledger leaves the state unchanged.
func (s *State) Apply(r *treaty.Record) Result {
	switch err := s.net.Admit(r); {
	case errors.Is(err, treaty.ErrWrongAccord), errors.Is(err, treaty.ErrUnknownNation):
		return Result{Refused: RefusedStranger}
	case err != nil:
		return Result{Refused: RefusedMalformed}
	}
	i := s.net.Index(r.Nation)
	n := &s.nations[i]
	if r.Seq <= n.lastSeq {
		return Result{Duplicate: true}
	}
	if r.Seq != n.lastSeq+1 {
		return Result{Refused: RefusedGap}
	}
	before := s.LedgerTime()
	if n.isPaused(before) {
		return Result{Refused: RefusedPaused}
	}
	n.lastSeq = r.Seq
	s.advanceTime(i, r.Time)
	now := s.LedgerTime()
	if before == 0 && now > 0 {
		s.startLedgerTime(now)
	}
	if now > before {
		s.holdHorizon(before, now)
	}
	res := Result{Taken: true}
	// From rules 1 on, the deadlines of consultations are applied before the record. So a government's answer is late
	// if its own record moves ledger time past the deadline.
	deadlinesFirst := s.net.Accord.Policy.RoundsBind()
	if deadlinesFirst {
		s.advanceConsultations(before, now, &res)
	}
	res.Derived = append(res.Derived, s.inquiries.Advance(inquiryTally{s}, before, now)...)
	switch {
	case r.Seal != nil:
		res.Rejected = s.takeSeal(i, r, before, now)
	case r.Incident != nil:
		res.Rejected, res.About = s.takeIncident(i, r, now)
	case r.Attestation != nil:
		s.takeAttestation(i, r, now, &res)
	case r.Remark != nil && r.Remark.Withdraws != nil:
		s.takeWithdrawal(i, r, now, &res)
	case r.Remark != nil:
		if res.Rejected = s.takeRemark(i); res.Rejected == "" {
			res.Derived = append(res.Derived, s.inquiries.TakeRetraction(now, r)...)
		}
	case r.Misbehaviour != nil:
		res.Rejected, res.About = s.takeMisbehaviour(r, now)
	case r.Notice != nil:
		res.Rejected, res.About = s.takeNotice(i, r, now)
	case r.Request != nil:
		s.takeRequest(i, r, now, &res)
	case r.Delivery != nil:
		s.takeDelivery(r, now, &res)
	case r.Support != nil:
		s.takeSupport(i, r, now, &res)
	case r.Anchor != nil:
		s.takeAnchor(i, r.Anchor, now, &res)
	case r.InquiryRequest != nil:
		s.takeInquiryRequest(r, now, &res)
	case r.InquiryExhibit != nil:
		res.Rejected = s.inquiries.TakeExhibit(r)
	case r.Determination != nil:
		s.takeDetermination(r, now, &res)
	}
	s.spendAllowance(i, r, res.Rejected != "", now)
	s.deriveStatement(i, r, &res)
	s.closeWindows(now)
	if now > before {
		s.decideExpired(now, &res)
		if !deadlinesFirst {
			s.advanceConsultations(before, now, &res)
		}
		s.advanceContests(before, now)
		s.prune(now)
	}
	if s.groundChanged {
		s.groundChanged = false
		s.reviewKept(now, &res)
		s.reverseContested(now, &res)
	}
	s.countDerived(now, &res)
	s.publish(before, now, &res)
	return res
}

// decideExpired decides, in ledger order, the incidents whose deadline has passed.
func (s *State) decideExpired(now treaty.Time, res *Result) {
	for len(s.open) > 0 {
		c := s.open[0]
		if !c.decided() {
			if now <= c.Deadline {
				return
			}
			s.decide(c, now, true, res)
		}
		s.open[0] = nil
		s.open = s.open[1:]
	}
}

// prune drops the state that is older than the horizon. A seal or notice ages from the end of the period that it
// covers. An incident and its amendments age from their last verdict. A passage ages from the latest time at which the
// object could still be flying.
func (s *State) prune(now treaty.Time) {
	window, horizon := s.net.Accord.Policy.Window(), s.Horizon(now)
	for i := range s.nations {
		n, k := &s.nations[i], 0
		for k < len(n.seals) && n.seals[k].window.End(window) < horizon {
			k++
		}
		if k > 0 {
			s.dropSeals(n, k)
		}
		n.dropNotices(s.oldestNoticeEnd(now))
	}
	s.dropPassages(now)
	s.pruneKept(now)
	for len(s.pruneQueue) > 0 && s.pruneQueue[0].at < horizon {
		c := s.pruneQueue[0]
		s.pruneQueue[0] = decidedCase{}
		s.pruneQueue = s.pruneQueue[1:]
		// Skip this queue entry if the incident or one of its amendments has a later verdict, is undecided, or was
		// already dropped.
		if c.eventCase.LastAt == c.at && c.eventCase.pending() == 0 && s.incidents[c.eventCase.Incidents[0].ID] != nil {
			s.dropCase(c.eventCase)
		}
	}
}
