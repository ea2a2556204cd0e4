package tally

import "truceline/treaty"

// takeRemark charges a remark other than a withdrawal to nation i's quota. The quota resets at each hourly count, so
// that a reader of the ledger can identify the excess remarks without running a tally.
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

// MayRemark reports whether a nation's next remark is within its quota.
func (s *State) MayRemark(k treaty.Nation) bool {
	i := s.net.Index(k)
	return i >= 0 && s.nations[i].remarks < treaty.MaxRemarks
}
