package tally

import (
	"errors"

	"truceline/treaty"
)

// Result is what became of one record.
type Result struct {
	// Taken says that the record is a leaf of the ledger, with or without effect.
	Taken bool
	// Duplicate says that its number was taken before: nothing to do, and no leaf.
	Duplicate bool
	// Refused says why it is not a leaf although it is not a duplicate. With RefusedGap it may come again later.
	Refused string
	// Rejected says why it is a leaf without effect (beyond its author's numbering, time and chain of seals). Empty: it
	// has effect.
	Rejected string
	// About is the incident that stands in the way of a rejected one: where RejectedSameEvent, the incident to attest
	// to instead; where RejectedOtherEvent, the first of the case; where RejectedSecondBreach, the one this nation has
	// attested to. For a repeated misbehaviour or notice, the record that had it first.
	About treaty.Hash
	// Derived are the ledger entries that follow from it, in order: bytes of treaty.Network.VerdictEntry,
	// ConsultationEntry, SuccessorEntry, AnchoredEntry, InquiryEntry, StatementEntry and HourlyCountEntry.
	Derived [][]byte
}

// Why a record is refused: it is not a leaf.
const (
	RefusedGap       = "GAP"        // its number is not the next of its author
	RefusedMalformed = "MALFORMED"  // not valid under the accord (treaty.Network.Admit)
	RefusedStranger  = "NOT_MEMBER" // another accord or epoch, or an author outside the roster
)

// Why a record is taken without effect.
const (
	RejectedSealOrder    = "SEAL_ORDER"    // not a later window than the author's last seal
	RejectedSealEarly    = "SEAL_EARLY"    // signed before the window's end
	RejectedSealChain    = "SEAL_CHAIN"    // does not name the author's last seal
	RejectedSealAhead    = "SEAL_AHEAD"    // its window ends too far beyond ledger time: look at the clock
	RejectedUnknownSeal  = "UNKNOWN_SEAL"  // cites a seal that is unknown, empty or beyond the horizon
	RejectedUnknownIndex = "UNKNOWN_INDEX" // cites a detection that its seal does not have
	// an incident on the same detections is there: attest to it, or amend it
	RejectedSameEvent = "SAME_EVENT"
	// attests to, or amends, an incident that is unknown or beyond the horizon
	RejectedUnknownIncident = "UNKNOWN_INCIDENT"
	RejectedNotDecided      = "NOT_DECIDED" // amends an incident without a verdict
	RejectedOtherEvent      = "OTHER_EVENT" // is not about the event of the case that it amends
	RejectedQuota           = "QUOTA"       // the author has too much in memory, or too many remarks
	// the same attestation or notice, or a misbehaviour that is proven, again
	RejectedRepeated      = "REPEATED"
	RejectedContradiction = "CONTRADICTION"  // a second, different attestation to the same incident
	RejectedSecondBreach  = "SECOND_BREACH"  // its detections carry this nation's BREACH in another case
	RejectedUnproven      = "UNPROVEN"       // its statements do not convict the accused
	RejectedUnknownParty  = "UNKNOWN_PARTY"  // a BREACH by nobody of the accord
	RejectedUnknownClause = "UNKNOWN_CLAUSE" // a BREACH of a clause that is not in force at that time
	// a notice for a time beyond the horizon: no act of then is judged any more
	RejectedNoticeOver = "NOTICE_OVER"
)

// Apply takes the next record of the order. The caller has verified its signature for this network. A record that is
// not taken changes nothing.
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
	n.lastSeq = r.Seq
	before := s.LedgerTime()
	s.advanceTime(i, r.Time)
	now := s.LedgerTime()
	if before == 0 && now > 0 {
		s.startLedgerTime(now)
	}
	res := Result{Taken: true}
	inTime := s.net.Accord.Policy.RoundsBind() // what comes with a deadline's end comes after it
	if inTime {
		s.letConsult(before, now, &res)
	}
	s.advanceInquiries(before, now, &res)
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
			s.takeRetraction(r)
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
		s.takeInquiryRequest(i, r.InquiryRequest, now, &res)
	case r.InquiryExhibit != nil:
		res.Rejected = s.takeExhibit(r)
	case r.Determination != nil:
		s.takeDetermination(r, now, &res)
	}
	s.deriveStatement(i, r, &res)
	s.closeWindows(now)
	if now > before {
		s.decideExpired(now, &res)
		if !inTime {
			s.letConsult(before, now, &res)
		}
		s.prune(now)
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

// prune forgets what lies beyond the horizon: seals by their window's end, notices by theirs, cases by their last
// verdict, passages by how long they may fly.
func (s *State) prune(now treaty.Time) {
	p := &s.net.Accord.Policy
	for i := range s.nations {
		n, k := &s.nations[i], 0
		for k < len(n.seals) && n.seals[k].window.End(p.Window()).Add(p.Horizon()) < now {
			k++
		}
		if k > 0 {
			s.dropSeals(n, k)
		}
		n.dropNotices(s.oldestNoticeEnd(now))
	}
	s.dropPassages(now)
	for len(s.closing) > 0 && s.closing[0].at.Add(p.Horizon()) < now {
		c := s.closing[0]
		s.closing[0] = decidedCase{}
		s.closing = s.closing[1:]
		// Else a later entry follows, or an equal one came before.
		if c.eventCase.LastAt == c.at && c.eventCase.pending() == 0 && s.incidents[c.eventCase.Incidents[0].ID] != nil {
			s.dropCase(c.eventCase)
		}
	}
}
