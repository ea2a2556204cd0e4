package promise

import (
	"slices"

	"truceline/treaty"
)

// checkConsent counts, for each verdict that replaces another, the nations that knew the replaced one. An attestation
// names the verdict that it amends, and a hostile nation knows everything.
func (c *Checker) checkConsent(all ledgers) {
	byID := map[treaty.Hash]treaty.Verdict{}
	for _, l := range all {
		for _, v := range l.verdicts {
			byID[v.ID] = *v.Verdict
			byOfficers := v.Withdrawn || v.Basis == treaty.BasisInquiry
			stillUndecided := !byOfficers && v.Outcome == treaty.Inconclusive &&
				byID[v.Amends].Outcome == treaty.Inconclusive
			if v.Amends.IsZero() || stillUndecided {
				continue
			}
			knew := slices.DeleteFunc(slices.Clone(v.Attesters), func(k treaty.Nation) bool {
				return byOfficers && !c.plot.IsHostile(k) && !slices.Contains(c.statements, statement{k, v.Amends})
			})
			excused := !v.Withdrawn && byOfficers && !l.accord.Net.Accord.Policy.BindsDeterminations() &&
				len(v.Attesters) >= l.accord.Net.Q && staleVotesAllowed(v.Verdict, byID[v.Amends])
			c.expect(Consent, excused || len(knew) >= l.accord.Net.Q, v.LedgerTime,
				"verdict %s (%s) replaces %s, which of its signers %v only %v knew; the quorum is %d",
				v.ID.Short(), v.Word(), v.Amends.Short(), v.Attesters, knew, l.accord.Net.Q)
		}
	}
}

// staleVotesAllowed reports whether rules 3 leave honest nodes no way to keep stale votes out of an inquiry's verdict.
// A placeholder must count for something, and votes stay when one undecided count of the sensors follows another.
func staleVotesAllowed(v *treaty.Verdict, replaced treaty.Verdict) bool {
	undecided := replaced.Outcome == treaty.Inconclusive && replaced.Basis != treaty.BasisInquiry && !replaced.Withdrawn
	return v.Party == replaced.Party || undecided
}
