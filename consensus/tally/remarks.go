package tally

import "truceline/treaty"

// takeRemark counts a remark (a free-text record) against nation i's quota. Remarks that withdraw a finding are exempt.
// Once an hour the tally writes an entry with running counts to the ledger, and the quota resets at that entry. So a
// reader of the ledger can tell which remarks exceeded the quota, without running a tally.
func (s *State) takeRemark(i int) (rejected string) {
	if !s.net.Accord.Policy.LimitsRemarks() {
		return ""
	}
	if s.nations[i].remarks == treaty.MaxRemarks {
		return RejectedQuota
	}
	s.nations[i].remarks++
	return ""
}

// MayRemark reports whether a nation's hourly quota allows another remark (a free-text record).
func (s *State) MayRemark(k treaty.Nation) bool {
	i := s.net.Index(k)
	return i >= 0 && s.nations[i].remarks < treaty.MaxRemarks
}
