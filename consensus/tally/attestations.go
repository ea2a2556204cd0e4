package tally

import (
	"slices"

	"truceline/consensus/tally/internal/verdicts"
	"truceline/treaty"
)

// attestation is the part of a nation's attestation that the tally counts. It is immutable: to withdraw the vote, the
// tally replaces it with a changed copy.
type attestation struct {
	Nation   treaty.Nation `cbor:"1,keyasint"`
	Record   treaty.Hash   `cbor:"2,keyasint"`
	Content  treaty.Hash   `cbor:"3,keyasint"` // hash of the assessment, to detect a contradiction
	At       treaty.Time   `cbor:"4,keyasint"` // ledger time when it entered the ledger
	Reviewed bool          `cbor:"5,keyasint,omitempty"`

	Finding    treaty.Finding    `cbor:"6,keyasint"`
	Party      treaty.Party      `cbor:"7,keyasint,omitempty"`
	Clause     treaty.ClauseID   `cbor:"8,keyasint,omitempty"`
	Class      treaty.EventClass `cbor:"9,keyasint"`
	Time       treaty.Time       `cbor:"10,keyasint"`
	Position   treaty.Position   `cbor:"11,keyasint"`
	Likelihood treaty.PPM        `cbor:"12,keyasint"`
	Confidence treaty.Confidence `cbor:"13,keyasint"`
	Resilience uint32            `cbor:"14,keyasint"`
	Modalities set               `cbor:"15,keyasint"`
	Reasons    set               `cbor:"16,keyasint"`
	// Sealed is the set of nations whose detections the attestation cites, counting only detections that were sealed
	// before their window could be revealed. Such evidence cannot have been copied. The set is stored because the seals
	// are pruned before the incident.
	Sealed set `cbor:"17,keyasint"`
	// Cited is the number of cited detections. The list itself is in the attestation's record, and for a BREACH also in
	// seal.citations.
	Cited uint32 `cbor:"18,keyasint"`
	// Withdrawn is true if this BREACH vote no longer counts, because the nation has moved it to a separate incident on
	// the same detections.
	Withdrawn bool `cbor:"19,keyasint,omitempty"`
	// Flight describes a passage or strike. It is absent before rules 2.
	Flight *treaty.Flight `cbor:"20,keyasint,omitempty"`
	// RadiusM is the radius of the position's 95 % confidence region. It is absent without a public log.
	RadiusM uint32 `cbor:"21,keyasint,omitempty"`
	// Ground is the party that certainly controls the position. It is absent before rules 3.
	Ground treaty.Party `cbor:"22,keyasint,omitempty"`
	// Incursion is absent before rules 5.
	Incursion *treaty.Incursion `cbor:"23,keyasint,omitempty"`
	// Area is set for a BREACH under rules 6.
	Area area `cbor:"24,keyasint,omitempty"`
}

// storedCitations returns the number of cited detections that the tally stores for the attestation. It
// is zero unless the attestation is a BREACH. The tally does not store the citations of other attestations, and their
// authors should not be charged for detections that the incident's proposer chose.
func (a *attestation) storedCitations() int {
	if a.Finding != treaty.Breach {
		return 0
	}
	return int(a.Cited)
}

// takeAttestation counts nation i's attestation, and derives a verdict if one follows. If the incident is an amendment,
// a BREACH or NO_BREACH must cite the event of the original incident. Otherwise an amendment that also cites a second
// event could replace the first event's verdict with the second's.
func (s *State) takeAttestation(i int, r *treaty.Record, now treaty.Time, res *Result) {
	n, b := &s.nations[i], r.Attestation
	a := &b.Assessment
	c := s.incidents[b.Incident]
	if c == nil {
		res.Rejected, res.About = RejectedUnknownIncident, b.Incident
		return
	}
	content := treaty.HashOf(treaty.Encode(a))
	at, found := slices.BinarySearchFunc(c.Attestations, r.Nation, func(o *attestation, k treaty.Nation) int {
		return s.net.Index(o.Nation) - s.net.Index(k)
	})
	if found {
		first := c.Attestations[at]
		res.Rejected, res.About = RejectedRepeated, c.ID
		if first.Content != content {
			res.Rejected = RejectedContradiction
			n.contradictions++
			n.lastContradiction = Contradiction{Incident: c.ID, First: first.Record, Second: r.ID}
		}
		return
	}
	if !c.fits(a) {
		res.Rejected, res.About = RejectedOtherEvent, c.inCase.Incidents[0].ID
		return
	}
	if a.Finding != treaty.Inconclusive && s.concernsClosedAct(c, a) {
		res.Rejected, res.About = RejectedWithdrawn, c.ID
		return
	}
	if a.Finding == treaty.Breach {
		if res.Rejected = s.checkAccusation(a); res.Rejected != "" {
			return
		}
		if verdicts.FindClause(s.net, a.Clause).Act.NeedsInquiry() {
			res.Rejected = RejectedUnknownClause
			return
		}
	}
	if res.Rejected = s.checkCites(a.Cites); res.Rejected != "" {
		return
	}
	if a.Finding != treaty.Inconclusive && c.amends != nil && !s.aboutSameEvent(c.inCase, a.Cites, a.Time, a.Position) {
		res.Rejected, res.About = RejectedOtherEvent, c.inCase.Incidents[0].ID
		return
	}
	e := &attestation{
		Nation: r.Nation, Record: r.ID, Content: content, At: now, Reviewed: b.Reviewed,
		Finding: a.Finding, Party: a.Party, Clause: a.Clause, Class: a.Class, Time: a.Time, Position: a.Position,
		Likelihood: a.Likelihood, Confidence: a.Confidence, Resilience: a.Resilience,
		Modalities: setOf(a.Modalities), Reasons: setOf(a.Reasons), Cited: uint32(a.Cites.Len()),
		Flight: a.Flight, Incursion: a.Incursion,
	}
	if a.Finding == treaty.Breach {
		e.Area = s.areaOf(a.Position, a.Time)
		if !s.hasRoomForVote(c, e) {
			res.Rejected = RejectedQuota
			return
		}
		if o := s.findBindingBreach(i, c, a.Cites); o != nil {
			res.Rejected, res.About = RejectedSecondBreach, o.ID
			return
		}
		s.withdrawOtherBreaches(i, c, a.Cites)
	}
	if s.public != nil {
		e.RadiusM = radius95(a.Covariance)
	}
	if s.net.Accord.Policy.NamesGround() {
		e.Ground = s.net.Accord.Holder(a.Control)
	}
	for _, x := range a.Cites {
		l := s.seals[x.Seal]
		if !l.late {
			e.Sealed.add(l.nation)
		}
		for _, d := range x.Indexes {
			if a.Finding == treaty.Breach {
				l.citationBy(d, c).breachBy.add(i)
			}
		}
	}
	s.charge(c, -1) // a new vote can lower the charges for the earlier ones
	c.Attestations = slices.Insert(c.Attestations, at, e)
	s.charge(c, 1)
	s.decide(c, now, false, res)
}

// checkAccusation returns a rejection reason unless a BREACH names a party of the accord and a clause in force.
func (s *State) checkAccusation(a *treaty.Assessment) (rejected string) {
	if !slices.ContainsFunc(s.net.Accord.Parties, func(p treaty.PartyInfo) bool { return p.Code == a.Party }) {
		return RejectedUnknownParty
	}
	k := verdicts.FindClause(s.net, a.Clause)
	if k == nil || a.Time < k.From || k.Until != 0 && a.Time >= k.Until {
		return RejectedUnknownClause
	}
	return ""
}
