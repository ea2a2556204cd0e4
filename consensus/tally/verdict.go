package tally

import (
	"slices"

	"truceline/consensus/tally/internal/verdicts"
	"truceline/treaty"
)

// decide counts the attestations to incident c, and derives a verdict if one follows. `expired` is true if the
// incident's deadline has passed.
//
// A case (an incident and its amendments) has one verdict in force. Each new verdict names the one that it supersedes:
//
//   - INCONCLUSIVE supersedes only INCONCLUSIVE, even with a quorum. Nations attest INCONCLUSIVE to every incident that
//     they cannot confirm. One nation could otherwise undo a BREACH with an amendment that nobody can confirm, for
//     example after the evidence has expired. The INCONCLUSIVE is still recorded, and its summary names the verdict in
//     force. From rules 6 on, it supersedes nothing.
//   - A BREACH or NO_BREACH on an undecided incident supersedes any verdict. That is safe because it has a quorum of
//     attestations that all cite the case's event (see takeAttestation).
//   - Attestations that arrive after an INCONCLUSIVE can still produce a BREACH or NO_BREACH that supersedes it, unless
//     an amendment has reached a finding by then.
//   - Only the verdict on an amendment supersedes a BREACH or NO_BREACH.
//   - From rules 2 on, no incident supersedes the withdrawal of a finding, or the verdict of an inquiry. Rules 6
//     except another party's BREACH (closedacts.go).
//   - From rules 5 on, only a higher count supersedes an incursion, and contested ground supersedes a BREACH by the
//     invaded party (incursions.go). From rules 6 on, that BREACH can be restored (keptbreaches.go).
func (s *State) decide(c *incident, now treaty.Time, expired bool, res *Result) {
	if c.isIncursion() && s.decideIncursion(c, now, res) {
		return
	}
	inCase, count := c.inCase, s.countVotes(c.Attestations)
	if count.finding == treaty.Breach {
		switch reservations := s.reservations(&count); {
		case reservations > s.net.F || s.isContested(&count):
			if s.decideContested(c, count, now, res) {
				return
			}
			count.finding = 0
			count.failed.add(int(treaty.ReasonContestedGround))
		case reservations > 0: // Byzantine nations alone must not make ground contested
			count = outcome{}
		}
	}
	if count.finding == treaty.Breach && s.strikeLacksPassage(inCase, &count) {
		count.finding = 0
		count.failed.add(int(treaty.ReasonOwnerUnknown))
	}
	closed := inCase.Closed && s.net.Accord.Inquiries != nil || inCase.bars(count.finding, count.party)
	if closed && count.finding != treaty.Inconclusive {
		count.finding = 0 // a withdrawal or an inquiry has since made the verdict final, so these votes are outdated
	}
	carried := count.finding != 0
	if c.decided() {
		late := count.finding == treaty.Breach || count.finding == treaty.NoBreach
		if c.Outcome != treaty.Inconclusive || inCase.Outcome != treaty.Inconclusive || !late {
			return
		}
	} else if !carried {
		if !expired && len(c.Attestations) < s.net.N {
			return
		}
		count.finding = treaty.Inconclusive
	}
	v := s.buildVerdict(c, count, now, carried, expired)
	replaceable := inCase.Outcome == treaty.Inconclusive && !s.net.Accord.Policy.KeepsUndecided() &&
		!inCase.Closed && s.contests.Index(inCase.Current) < 0
	stands := count.finding != treaty.Inconclusive || inCase.Outcome == 0 || replaceable
	if stands {
		v.Amends = inCase.Current
	}
	id := s.enterVerdict(c, v, stands, now, res)
	if v.Outcome == treaty.Breach && s.net.Accord.Policy.RestoresBreaches() {
		s.keepBreach(v, keptBreach{Current: id})
	}
}

// enterVerdict derives the ledger entry of a verdict on incident c, and the entries that it causes. It returns the
// verdict's id. If `stands` is true, the verdict supersedes v.Amends, and c is nil if the incident has expired.
func (s *State) enterVerdict(c *incident, v *treaty.Verdict, stands bool, now treaty.Time, res *Result) treaty.Hash {
	other := treaty.Hash{} // the earlier verdict, if v does not supersede it
	if stands {
		s.dropWithdrawal(v.Amends)
	} else {
		other = c.inCase.Current
	}
	v.Summary = s.summary(v, other)
	entry := s.net.VerdictEntry(v)
	id := treaty.HashOf(entry)
	if c != nil {
		inCase := c.inCase
		c.Verdict, c.Outcome, inCase.LastAt = id, v.Outcome, now
		if stands {
			inCase.Current, inCase.Outcome, inCase.SetAside = id, v.Outcome, false
		}
		s.pruneQueue = append(s.pruneQueue, decidedCase{inCase, now})
	}
	if stands {
		s.noteStanding(id, v)
	}
	res.Derived = append(res.Derived, entry)
	res.Derived = append(res.Derived, s.inquiries.ReplaceSubject(now, v.Amends, entry)...)
	if stands && s.consult != nil {
		res.Derived = append(res.Derived, s.consult.Judged(now, id, v)...)
	}
	return id
}

// buildVerdict returns the verdict for a count of attestations, without the fields Amends and Summary. `carried` is
// true if a quorum decided the verdict, and `expired` is true if the deadline has passed.
func (s *State) buildVerdict(c *incident, count outcome, now treaty.Time, carried, expired bool) *treaty.Verdict {
	all := c.Attestations
	v := &treaty.Verdict{
		Incident: c.ID, Outcome: count.finding, LedgerTime: s.net.Accord.Policy.EntryTime(now),
		Exercise: s.net.Accord.Exercise, Dissents: []treaty.Dissent{},
		Missing: s.net.Missing(nationsOfAttestations(all)),
	}
	group := count.agreeing // the attestations whose medians the verdict reports
	reasons := count.failed
	if carried {
		v.Attesters = nationsOfAttestations(group)
		v.Party, v.Clause = count.party, count.clause
		reasons |= s.reasonsOf(group)
		if count.finding == treaty.Breach && s.net.Accord.Policy.RestoresBreaches() {
			reasons.remove(int(treaty.ReasonContestedGround))
		}
	} else {
		v.Attesters = nationsOfAttestations(withFinding(all, treaty.Inconclusive, ""))
		group = all
		if !count.quorum {
			count.support = s.supportOf(all)
		}
		reasons |= s.reasonsOf(all)
		switch {
		case expired:
			reasons.add(int(treaty.ReasonDeadline))
		case !count.quorum:
			reasons.add(int(treaty.ReasonNoQuorum))
		}
	}
	for _, a := range all {
		if !slices.Contains(v.Attesters, a.Nation) {
			v.Dissents = append(v.Dissents, treaty.Dissent{Nation: a.Nation, Finding: a.Finding, Party: a.Party})
		}
	}
	v.Independent, v.Resilience = s.nationsOf(count.independent), uint32(count.resilience)
	v.Modalities, v.Reasons = listOfSet[treaty.Modality](count.modalities), listOfSet[treaty.Reason](reasons)
	s.anonymize(v, c, group)
	if len(group) == 0 { // without attestations, use the proposer's estimate
		v.Class, v.Time, v.Position, v.Confidence = c.Body.Class, c.Body.Time, c.Body.Position, treaty.ConfidenceLow
		return v
	}
	v.Class = verdicts.Mode(group, func(a *attestation) treaty.EventClass { return a.Class })
	v.Time = medianTime(group)
	v.Position, v.Flight = medianPosition(group), s.flightOf(group)
	v.Basis, v.Ground = s.net.Accord.Policy.BasisOf(v.Outcome, v.Flight), s.groundOf(group)
	v.Likelihood = verdicts.Median(group, func(a *attestation) treaty.PPM { return a.Likelihood })
	v.Confidence = verdicts.Median(group, func(a *attestation) treaty.Confidence { return a.Confidence })
	return v
}

// groundOf returns the party that controls the place, if more than f attestations name it and at most f name the other
// party. Otherwise it returns "".
func (s *State) groundOf(group []*attestation) treaty.Party {
	votes := map[treaty.Party]int{}
	for _, a := range group {
		votes[a.Ground]++
	}
	parties := s.net.Accord.Parties
	for i, p := range parties {
		if votes[p.Code] > s.net.F && votes[parties[1-i].Code] <= s.net.F {
			return p.Code
		}
	}
	return ""
}
