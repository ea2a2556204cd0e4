package promise

import (
	"slices"

	"truceline/treaty"
)

// checkConsent checks each verdict that replaces another: a quorum of its signers must have known the replaced verdict.
// An attestation proves that knowledge by naming the verdict that it amends. A hostile nation is assumed to know every
// verdict.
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

// staleVotesAllowed reports whether, under rules 3, an inquiry's verdict v may replace another verdict although
// officers cast their votes before they saw that other verdict. Honest nodes cannot keep such votes out in two
// situations:
//
//   - v names the same party as the replaced verdict.
//   - The replaced verdict is an INCONCLUSIVE from the sensors. When one such verdict supersedes another, the
//     officers' earlier votes remain valid.
func staleVotesAllowed(v *treaty.Verdict, replaced treaty.Verdict) bool {
	undecided := replaced.Outcome == treaty.Inconclusive && replaced.Basis != treaty.BasisInquiry && !replaced.Withdrawn
	return v.Party == replaced.Party || undecided
}
