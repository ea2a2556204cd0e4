package tally

import (
	"cmp"
	"slices"

	"truceline/consensus/tally/internal/verdicts"
	"truceline/treaty"
)

// incident is a proposed incident within the horizon. Its exported fields are stored.
type incident struct {
	ID       treaty.Hash     `cbor:"1,keyasint"`
	Proposer treaty.Nation   `cbor:"2,keyasint"`
	Order    uint64          `cbor:"3,keyasint"` // position among all accepted incidents, from 1
	Body     treaty.Incident `cbor:"4,keyasint"`
	At       treaty.Time     `cbor:"5,keyasint"` // ledger time when it was ordered
	Deadline treaty.Time     `cbor:"6,keyasint"`
	// Attestations holds the counted attestations, at most one per nation, in roster order.
	Attestations []*attestation `cbor:"7,keyasint"`
	// Verdict and Outcome are the id and outcome of the incident's latest verdict, or zero while it is undecided.
	Verdict treaty.Hash    `cbor:"8,keyasint,omitzero"`
	Outcome treaty.Finding `cbor:"9,keyasint,omitempty"`
	// Area is absent before rules 6.
	Area area `cbor:"10,keyasint,omitempty"`

	inCase *eventCase
	amends *incident // nil when Body.Amends is zero
	pruned bool      // the incident and its amendments have expired, so their citations no longer count
}

func (c *incident) decided() bool { return c.Outcome != 0 }

// eventCase is a case: the first incident about an event, the incidents that amend it, and their current verdict.
type eventCase struct {
	Incidents []*incident `cbor:"1,keyasint"` // in ledger order
	// Current and Outcome are the id and outcome of the verdict that is now in force for these incidents.
	Current treaty.Hash    `cbor:"2,keyasint,omitzero"`
	Outcome treaty.Finding `cbor:"3,keyasint,omitempty"`
	// LastAt is the ledger time of the latest verdict on any of these incidents.
	LastAt treaty.Time `cbor:"4,keyasint,omitempty"`
	// Closed is true if no incident can supersede the verdict in force, because it withdraws a finding or comes from an
	// inquiry. Closed is never set before rules 2.
	Closed bool `cbor:"5,keyasint,omitempty"`
	// Withdrawn, under rules 6, holds the withdrawn findings that leave the case open to another party's BREACH.
	Withdrawn []verdicts.ClosedAct `cbor:"6,keyasint,omitempty"`
	// SetAside, under rules 6, is true if the verdict in force sets a breach aside.
	SetAside bool `cbor:"7,keyasint,omitempty"`
}

// pending returns the number of undecided incidents in the case.
func (k *eventCase) pending() (n int) {
	for _, c := range k.Incidents {
		if !c.decided() {
			n++
		}
	}
	return n
}

func (k *eventCase) clone() *eventCase {
	d := *k
	d.Incidents = nil
	for _, c := range k.Incidents {
		e := *c
		e.Attestations = slices.Clone(c.Attestations) // attestations are immutable, so they can be shared
		d.Incidents = append(d.Incidents, &e)
	}
	return &d
}

// decidedCase is an entry of State.pruneQueue: a case, and the ledger time of one of its verdicts.
type decidedCase struct {
	*eventCase
	at treaty.Time
}

func sortIncidents(cs []*incident) {
	slices.SortFunc(cs, func(a, b *incident) int { return cmp.Compare(a.Order, b.Order) })
}

func sortByVerdictTime(cs []decidedCase) {
	slices.SortStableFunc(cs, func(a, b decidedCase) int { return cmp.Compare(a.at, b.at) })
}

// takeIncident opens the incident that nation i proposes, or returns the values for Result.Rejected and Result.About.
func (s *State) takeIncident(i int, r *treaty.Record, now treaty.Time) (rejected string, about treaty.Hash) {
	n, b := &s.nations[i], r.Incident
	var amends *incident
	if !b.Amends.IsZero() {
		if amends = s.incidents[b.Amends]; amends == nil {
			return RejectedUnknownIncident, b.Amends
		}
		if !amends.decided() {
			return RejectedNotDecided, b.Amends
		}
	}
	if amends != nil && amends.inCase.Closed || s.actClosed(b.Time, b.Position) {
		return RejectedWithdrawn, b.Amends
	}
	if why := s.checkCites(b.Cites); why != "" {
		return why, treaty.Hash{}
	}
	if amends != nil && (b.IncursionFrom != amends.Body.IncursionFrom ||
		!amends.isIncursion() && !s.aboutSameEvent(amends.inCase, b.Cites, b.Time, b.Position)) {
		return RejectedOtherEvent, amends.inCase.Incidents[0].ID
	}
	place := s.areaOf(b.Position, b.Time)
	if !s.hasRoom(i, place, usageOf(b)) || s.citedTooOften(r.Nation, b.Cites, amends) {
		return RejectedQuota, treaty.Hash{}
	}
	if b.IncursionFrom != "" && s.net.Accord.Party(b.IncursionFrom) < 0 {
		return RejectedUnknownParty, treaty.Hash{}
	}
	if o := s.duplicateOf(b, amends); o != nil {
		return RejectedSameEvent, o.ID
	}
	s.incidentsTaken++
	c := &incident{
		ID: r.ID, Proposer: r.Nation, Order: s.incidentsTaken, Body: *b, At: now,
		Deadline: now.Add(s.net.Accord.Policy.Deadline()), Area: place, amends: amends,
	}
	if amends == nil {
		c.inCase = &eventCase{}
		n.cases = append(n.cases, c.inCase)
	} else {
		c.inCase = amends.inCase
	}
	c.inCase.Incidents = append(c.inCase.Incidents, c)
	s.incidents[c.ID] = c
	s.open = append(s.open, c)
	s.addCitations(c)
	s.charge(c, 1)
	return "", treaty.Hash{}
}

// duplicateOf returns the incident that makes a proposal redundant, or nil. For an incursion, that is an undecided
// incident which asks the same question.
func (s *State) duplicateOf(b *treaty.Incident, amends *incident) *incident {
	if b.IncursionFrom == "" {
		return s.sameEvent(b.Cites, amends)
	}
	for _, c := range s.open {
		o := &c.Body
		if !c.decided() && o.IncursionFrom == b.IncursionFrom && o.Amends == b.Amends && o.Time == b.Time &&
			o.Position == b.Position {
			return c
		}
	}
	return nil
}

// checkCites returns a rejection reason unless every cited detection is in a stored seal.
func (s *State) checkCites(cites treaty.Cites) (rejected string) {
	for _, c := range cites {
		e := s.seals[c.Seal]
		if e == nil {
			return RejectedUnknownSeal
		}
		if c.Indexes[len(c.Indexes)-1] >= e.count {
			return RejectedUnknownIndex
		}
	}
	return ""
}
