package testnet

import "truceline/treaty"

// determinations holds each nation's latest accepted determination, by inquiry.
type determinations map[treaty.Hash]map[treaty.Nation]*treaty.Determination

func (all determinations) add(r *treaty.Record) {
	d := r.Determination
	if all[d.Inquiry] == nil {
		all[d.Inquiry] = map[treaty.Nation]*treaty.Determination{}
	}
	all[d.Inquiry][r.Nation] = d
}

// checkInquiryQuorum counts the nations and sources that support an inquiry's verdict, independently of the tally.
func (c *checker) checkInquiryQuorum(i uint64, v *treaty.Verdict, all determinations) {
	agreeing, sources := 0, v.IndependentNations()
	for _, d := range all[v.Inquiry] {
		if d.Finding == v.Outcome && d.Party == v.Party && d.Clause == v.Clause {
			agreeing++
		}
	}
	if !v.Amends.IsZero() {
		sources++
	}
	if agreeing < c.Net.Q || v.Outcome == treaty.Breach && sources < int(c.Net.Accord.Inquiries.Sources) {
		c.fail("entry %d: %s by inquiry rests on %d nations and %d sources", i, v.Outcome, agreeing, sources)
	}
}
