package promise

import (
	"slices"

	"truceline/treaty"
)

// checkConsent counts, for each verdict that replaces another, the nations that knew the replaced one. An attestation
// names the verdict that it amends, and a hostile nation knows everything.
func (c *Checker) checkConsent(all ledgers) {
	outcomes := map[treaty.Hash]treaty.Finding{}
	for _, l := range all {
		for _, v := range l.verdicts {
			outcomes[v.ID] = v.Outcome
			byOfficers := v.Withdrawn || v.Basis == treaty.BasisInquiry
			stillUndecided := !byOfficers && v.Outcome == treaty.Inconclusive &&
				outcomes[v.Amends] == treaty.Inconclusive
			if v.Amends.IsZero() || stillUndecided {
				continue
			}
			knew := slices.DeleteFunc(slices.Clone(v.Attesters), func(k treaty.Nation) bool {
				return byOfficers && !c.plot.IsHostile(k) && !slices.Contains(c.statements, statement{k, v.Amends})
			})
			stale := symptomIf(!v.Withdrawn && byOfficers && len(v.Attesters) >= l.accord.Net.Q, staleVotes)
			c.expectOr(Consent, stale, len(knew) >= l.accord.Net.Q, v.LedgerTime,
				"verdict %s (%s) replaces %s, which of its signers %v only %v knew; the quorum is %d",
				v.ID.Short(), v.Word(), v.Amends.Short(), v.Attesters, knew, l.accord.Net.Q)
		}
	}
}
