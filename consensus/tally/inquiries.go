package tally

import (
	"truceline/consensus/tally/inquiry"
	"truceline/treaty"
)

// Rejection reasons for the records of an inquiry. Package inquiry describes them.
const (
	RejectedUnknownInquiry = inquiry.RejectedUnknownInquiry
	RejectedInquiryEnded   = inquiry.RejectedInquiryEnded
	RejectedNotInForce     = inquiry.RejectedNotInForce
	RejectedNotOpen        = inquiry.RejectedNotOpen
	RejectedUnknownExhibit = inquiry.RejectedUnknownExhibit
)

type (
	// InquiryView describes a requested or open inquiry.
	InquiryView = inquiry.View
	// Exhibit is the part of a filed exhibit that the tally stores.
	Exhibit = inquiry.Exhibit
	// Sources lists the independent origins of the evidence for a finding.
	Sources = inquiry.Sources
	// Discount is the reason why an exhibit does not count as an independent source of evidence.
	Discount = inquiry.Discount
)

// The reasons why an exhibit does not count as an independent source of evidence. Package inquiry describes them.
const (
	DiscountUnrelied   = inquiry.DiscountUnrelied
	DiscountDerived    = inquiry.DiscountDerived
	DiscountCopy       = inquiry.DiscountCopy
	DiscountDisputed   = inquiry.DiscountDisputed
	DiscountSubmission = inquiry.DiscountSubmission
	DiscountRetracted  = inquiry.DiscountRetracted
)

// WeighSources returns the independent sources of evidence behind a group of agreeing determinations. See
// inquiry.WeighSources.
func WeighSources(
	p treaty.Policy, f int, exhibits []Exhibit, subject *treaty.Verdict, group []*treaty.Determination,
) Sources {
	return inquiry.WeighSources(p, f, exhibits, subject, group)
}

// Inquiries returns the requested and open inquiries, oldest first.
func (s *State) Inquiries() []InquiryView { return s.inquiries.Views() }

// Inquiry returns the requested or open inquiry with the given id.
func (s *State) Inquiry(id treaty.Hash) (InquiryView, bool) { return s.inquiries.View(id) }

// RefusesInquiryRequest returns the reason why a member's request for an inquiry would be rejected now, or "".
func (s *State) RefusesInquiryRequest(nation treaty.Nation, b *treaty.InquiryRequest) string {
	return s.inquiries.RefusesRequest(inquiryTally{s}, s.LedgerTime(), nation, b)
}

// RefusesExhibit returns the reason why a member's exhibit would be rejected now, or "".
func (s *State) RefusesExhibit(nation treaty.Nation, b *treaty.InquiryExhibit) string {
	return s.inquiries.RefusesExhibit(nation, b)
}

// RefusesDetermination returns the reason why a member's determination would be rejected now, or "".
func (s *State) RefusesDetermination(nation treaty.Nation, d *treaty.Determination) string {
	return s.inquiries.RefusesDetermination(inquiryTally{s}, nation, d)
}

// ClosedVerdicts returns the ids of the verdicts on acts that no node may judge again. These are the withdrawn
// findings, the findings of recent inquiries, and the verdicts that those inquiries superseded.
func (s *State) ClosedVerdicts() []treaty.Hash {
	return append(s.Withdrawn(), s.inquiries.ClosedVerdicts()...)
}

// Overturned returns the ids of the breaches that recent inquiries have overturned or rebutted.
func (s *State) Overturned() []treaty.Hash { return s.inquiries.Overturned() }

func (s *State) takeInquiryRequest(r *treaty.Record, now treaty.Time, res *Result) {
	entries, rejected := s.inquiries.TakeRequest(inquiryTally{s}, now, r)
	res.Derived, res.Rejected = append(res.Derived, entries...), rejected
}

func (s *State) takeDetermination(r *treaty.Record, now treaty.Time, res *Result) {
	entries, rejected := s.inquiries.TakeDetermination(inquiryTally{s}, now, r)
	res.Derived, res.Rejected = append(res.Derived, entries...), rejected
}

// inquiryTally implements inquiry.Tally. It is a separate type so that State does not export these methods.
type inquiryTally struct{ *State }

// StandingVerdict implements inquiry.Tally.
func (t inquiryTally) StandingVerdict(incident treaty.Hash) (verdict treaty.Hash, ok bool) {
	if c := t.incidents[incident]; c != nil {
		return c.inCase.Current, true
	}
	return treaty.Hash{}, false
}

// CheckAccusation implements inquiry.Tally.
func (t inquiryTally) CheckAccusation(d *treaty.Determination) (rejected string) {
	return t.checkAccusation(&treaty.Assessment{Party: d.Party, Clause: d.Clause, Time: d.Time})
}

// CountsForTrigger implements inquiry.Tally.
func (t inquiryTally) CountsForTrigger(v *treaty.Verdict) bool {
	return v.Outcome == treaty.Breach && t.consult != nil && t.consult.Counts(v.Clause)
}

// Disregard implements inquiry.Tally.
func (t inquiryTally) Disregard(verdict treaty.Hash) {
	if t.consult != nil {
		t.consult.Disregard(verdict)
	}
}

// Adopt implements inquiry.Tally.
func (t inquiryTally) Adopt(now treaty.Time, id treaty.Hash, v, subject *treaty.Verdict, counted treaty.Hash) [][]byte {
	if c := t.incidents[v.Incident]; c != nil {
		c.inCase.Current, c.inCase.Outcome, c.inCase.Closed = id, v.Outcome, true
	}
	t.dropWithdrawal(v.Amends)
	t.noteStanding(id, v)
	if t.consult == nil {
		return nil
	}
	return t.consult.Determined(now, id, v, subject, counted)
}
