package promise

import (
	"slices"

	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// checkConsent checks each verdict that replaces another: a quorum of its signers must have known the replaced verdict.
// An attestation proves that knowledge by naming the verdict that it amends. A hostile nation is assumed to know every
// verdict. Only the reversal of a breach on ground that has become contested needs no new statements.
func (c *Checker) checkConsent(all ledgers) {
	byID, overturned := map[treaty.Hash]treaty.Verdict{}, map[treaty.Hash]bool{}
	c.figures.Withdrawn = 0
	for _, l := range all {
		c.checkWithdrawals(l)
		c.expectNotJudgedAgain(l)
		c.expectDetermined(l)
		c.checkDeterminations(l, all)
		for i, v := range l.verdicts {
			byID[v.ID] = *v.Verdict
			if !v.Amends.IsZero() {
				again := slices.ContainsFunc(l.verdicts[:i], func(earlier verdict) bool { return earlier.Amends == v.Amends })
				c.expect(Consent, !again, v.LedgerTime, "verdict %s replaces %s, which no longer stood", v, v.Amends.Short())
			}
			byOfficers := v.Withdrawn || v.Basis == treaty.BasisInquiry
			stillUndecided := !byOfficers && v.Outcome == treaty.Inconclusive &&
				byID[v.Amends].Outcome == treaty.Inconclusive && (byID[v.Amends].Incursion == nil || v.Incursion != nil)
			if v.Amends.IsZero() || stillUndecided {
				continue
			}
			if old := byID[v.Amends]; !byOfficers && v.Outcome == treaty.Inconclusive && l.contests(&old, v.Index) {
				overturned[v.Amends] = true
				continue
			}
			// Nodes attest INCONCLUSIVE to whatever they cannot confirm, so that is no consent. Nor can they overrule
			// officers.
			if old := byID[v.Amends]; !byOfficers && v.Incursion == nil {
				retracted := byID[old.Amends]
				otherBreach := l.accord.Net.Accord.Policy.CorrectsJunk() && v.Outcome == treaty.Breach &&
					v.Party != retracted.Party && retracted.Basis != treaty.BasisInquiry
				closed := old.Withdrawn && l.accord.Net.Accord.Inquiries != nil && !otherBreach ||
					old.Basis == treaty.BasisInquiry && old.Outcome != treaty.Inconclusive
				c.expect(Consent, v.Outcome != treaty.Inconclusive && !closed, v.LedgerTime,
					"the sensors' verdict %s replaces %s %s", v, v.Amends.Short(), old.Word())
			}
			knew := slices.DeleteFunc(slices.Clone(v.Attesters), func(k treaty.Nation) bool {
				return byOfficers && !c.plot.IsHostile(k) && !c.hasRead(k, all.versionsOf(v.Amends))
			})
			if l.isCovered(v, byID) { // every signer's determination names the request that lists the breach
				knew = v.Attesters
			}
			// A strike's verdict rests on its passage's, and the nodes withdraw it by themselves once that has fallen.
			if f := byID[v.Amends].Flight; v.Withdrawn && f != nil && overturned[f.Passage] {
				knew = v.Attesters
			}
			overturned[v.Amends] = v.Outcome != treaty.Breach || v.Party != byID[v.Amends].Party
			excused := !v.Withdrawn && byOfficers && !l.accord.Net.Accord.Policy.BindsDeterminations() &&
				len(v.Attesters) >= l.q && staleVotesAllowed(v.Verdict, byID[v.Amends])
			c.expect(Consent, excused || len(knew) >= l.q, v.LedgerTime,
				"verdict %s (%s) replaces %s, which of its signers %v only %v knew; the quorum is %d",
				v.ID.Short(), v.Word(), v.Amends.Short(), v.Attesters, knew, l.q)
		}
	}
}

// isCovered reports whether v clears a further breach that its inquiry's request lists, or the sensors' amendment of
// one. A list shows consent only if the inquiry's subject is a breach by the same party, and more than f nations had
// asked for the inquiry when it opened.
func (l *ledger) isCovered(v verdict, byID map[treaty.Hash]treaty.Verdict) bool {
	i := slices.IndexFunc(l.entries, func(e entry) bool {
		return e.inquiry != nil && e.inquiry.Request.ID() == v.Inquiry
	})
	if i < 0 || v.Withdrawn || v.Outcome == treaty.Breach {
		return false
	}
	opened := l.entries[i].inquiry
	subject, _ := opened.Request.Subject()
	if subject == nil || subject.Outcome != treaty.Breach || subject.Party != byID[v.Amends].Party ||
		len(opened.Joined) <= l.f {
		return false
	}
	for id := v.Amends; byID[id].Outcome == treaty.Breach; id = byID[id].Amends {
		isListed := func(b treaty.CoveredBreach) bool { return b.Verdict == id }
		if slices.ContainsFunc(opened.Request.Covers, isListed) {
			return true
		}
		if byID[id].Basis == treaty.BasisInquiry {
			break
		}
	}
	return false
}

// versionsOf returns a verdict's id. For the count of an incursion it returns the ids of all counts, since an officer's
// consent does not depend on the numbers.
func (ls ledgers) versionsOf(id treaty.Hash) []treaty.Hash {
	for _, l := range ls {
		if counts := idsOf(l.counts()); slices.Contains(counts, id) {
			return counts
		}
	}
	return []treaty.Hash{id}
}

// hasRead reports whether a nation's officer has read one of the given verdicts before signing.
func (c *Checker) hasRead(k treaty.Nation, ids []treaty.Hash) bool {
	return slices.ContainsFunc(c.statements, func(s statement) bool {
		return s.nation == k && slices.Contains(ids, s.saw)
	})
}

// expectDetermined checks that honest nodes sign only the determinations of their own officers, also under a successor.
// Under rules 3 a node replaces its officer's stale vote with one that cites no exhibit, and so can accuse nobody.
func (c *Checker) expectDetermined(l *ledger) {
	binds := l.accord.Net.Accord.Policy.BindsDeterminations()
	for _, e := range l.entries {
		r := e.record
		if r != nil && r.Determination != nil && !c.plot.IsHostile(r.Nation) &&
			(binds || r.Determination.Party != "" && len(r.Determination.Exhibits) > 0) {
			signed := finding{r.Nation, r.Determination.Inquiry.String(), r.Determination.Finding, r.Determination.Party}
			c.expect(Consent, slices.Contains(c.findings, signed), e.time, "no officer has made the determination %v", signed)
		}
	}
}

// checkDeterminations checks what rules 4 add: a determination names the verdict that has superseded its inquiry's
// subject, if any. An honest officer must have read that verdict, and the determination counts for no other.
func (c *Checker) checkDeterminations(l *ledger, all ledgers) {
	if !l.accord.Net.Accord.Policy.BindsDeterminations() {
		return
	}
	type voter struct {
		inquiry treaty.Hash
		nation  treaty.Nation
	}
	saw := map[voter][]treaty.Hash{}
	for _, e := range l.entries {
		if r := e.record; r != nil && r.Determination != nil {
			d := r.Determination
			saw[voter{d.Inquiry, r.Nation}] = append(saw[voter{d.Inquiry, r.Nation}], d.Successor)
			if !d.Successor.IsZero() && !c.plot.IsHostile(r.Nation) {
				c.expect(Consent, c.hasRead(r.Nation, all.versionsOf(d.Successor)), e.time,
					"%s signs a determination on verdict %s, which its officer has not read", r.Nation, d.Successor.Short())
			}
		}
		v := e.verdict
		if v == nil || v.Basis != treaty.BasisInquiry || v.Withdrawn || v.Amends.IsZero() ||
			len(all.versionsOf(v.Amends)) > 1 {
			continue
		}
		named := slices.DeleteFunc(slices.Clone(v.Attesters), func(k treaty.Nation) bool {
			return !slices.Contains(saw[voter{v.Inquiry, k}], v.Amends)
		})
		c.expect(Consent, len(named) == 0 || len(named) == len(v.Attesters), e.time,
			"verdict %s replaces %s, on which only %v of its signers %v have determined", e.id.Short(), v.Amends.Short(),
			named, v.Attesters)
	}
}

// checkWithdrawals checks that a finding is withdrawn exactly if a quorum has signed withdrawals while it stood.
func (c *Checker) checkWithdrawals(l *ledger) {
	seen := map[treaty.Hash]bool{}
	for _, e := range l.entries {
		var id treaty.Hash
		if e.verdict != nil && e.verdict.Withdrawn {
			id = e.verdict.Amends
		} else if e.record != nil && e.record.Remark != nil && e.record.Remark.Withdraws != nil {
			id = e.record.Remark.About
		}
		if id.IsZero() || seen[id] || e.record != nil && c.plot.IsHostile(e.record.Nation) {
			continue
		}
		seen[id] = true
		stoodUntil, withdrawn := uint64(len(l.entries)), false
		if i := slices.IndexFunc(l.verdicts, func(v verdict) bool { return v.Amends == id }); i >= 0 {
			stoodUntil, withdrawn = l.takesEffectAt(l.verdicts[i]), l.verdicts[i].Withdrawn
		}
		signers := l.signers(stoodUntil, func(r *treaty.Record) bool {
			return r.Remark != nil && r.Remark.Withdraws != nil && r.Remark.About == id
		})
		// A hostile nation's withdrawal may be rejected, for example because it has exceeded its quota.
		honest := slices.DeleteFunc(slices.Clone(signers), c.plot.IsHostile)
		c.expect(Consent, withdrawn && len(signers) >= l.q || !withdrawn && len(honest) < l.q, e.time,
			"%v have withdrawn verdict %s, and the quorum is %d, but withdrawn is %t", signers, id.Short(), l.q, withdrawn)
	}
}

// expectNotJudgedAgain checks that the sensors' verdict on a single round does not return after its withdrawal. In a
// barrage, a later verdict at the same time and place may be about the next round. Before rules 3, a withdrawn case can
// be reopened.
func (c *Checker) expectNotJudgedAgain(l *ledger) {
	for i, v := range l.verdicts {
		if !v.Withdrawn {
			continue
		}
		c.figures.Withdrawn++
		// A successor also withdraws its predecessor's verdicts, and may judge the same act itself.
		ownAct := slices.ContainsFunc(l.verdicts[:i], func(old verdict) bool { return old.ID == v.Amends })
		act := c.plot.ActOf(v.Verdict)
		if !ownAct || act == nil || act.Kind != plot.Round || !l.accord.Net.Accord.Policy.AllowsInquiries() {
			continue
		}
		again := slices.ContainsFunc(l.verdicts[i+1:], func(later verdict) bool {
			return later.Outcome != treaty.Inconclusive && later.Basis != treaty.BasisInquiry && later.SameAct(v.Verdict)
		})
		c.expect(Consent, !again, v.LedgerTime, "the withdrawn verdict %s is found again", v.Amends.Short())
	}
}

// takesEffectAt returns the index of the first entry that a verdict precedes in effect. A record that advances ledger
// time can end an inquiry's hearing, and the inquiry is then decided before that record counts.
func (l *ledger) takesEffectAt(v verdict) uint64 {
	cause := v.Index
	for cause > 0 && l.entries[cause].record == nil {
		cause--
	}
	if v.Basis == treaty.BasisInquiry && !v.Withdrawn && cause > 0 && l.entries[cause].time > l.entries[cause-1].time {
		return cause
	}
	return v.Index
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
