package tally

import (
	"cmp"
	"math/bits"
	"slices"

	"truceline/internal/sameshot"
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

	inCase *eventCase
	amends *incident // nil when Body.Amends is zero
	pruned bool      // the case is beyond the horizon, so its citations no longer count
}

func (c *incident) decided() bool { return c.Outcome != 0 }

// eventCase is a case: the first incident about an event, the incidents that amend it, and the standing verdict.
type eventCase struct {
	Incidents []*incident `cbor:"1,keyasint"` // in ledger order
	// Current and Outcome are the id and outcome of the case's standing verdict.
	Current treaty.Hash    `cbor:"2,keyasint,omitzero"`
	Outcome treaty.Finding `cbor:"3,keyasint,omitempty"`
	// LastAt is the ledger time of the case's last verdict.
	LastAt treaty.Time `cbor:"4,keyasint,omitempty"`
	// Closed is true if Current is a withdrawal or an inquiry's verdict, which no incident can supersede. It is never
	// set before rules 2.
	Closed bool `cbor:"5,keyasint,omitempty"`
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

// aboutSameEvent reports whether cites describe the event of case k. They must contain more than half of the detections
// of its first incident, so that a chain of amendments cannot drift to another event. Once a BREACH stands they must
// also share its evidence, because one nation chose the first detections, and may have chosen a vague report that fits
// any event within minutes.
func (s *State) aboutSameEvent(k *eventCase, cites treaty.Cites) bool {
	return k.sharesFirstCites(cites) && s.sharesGrounds(k, cites)
}

// sharesGrounds reports whether cites share the evidence of the BREACH that stands in case k. It is true if no BREACH
// stands. cites must contain detections of more than half of the BREACH's independent nations, each cited by f+1
// accusers. Counting nations rather than detections defeats Byzantine nations with many reports that fit two events:
// they are a minority, because a finding holds without any e nations.
func (s *State) sharesGrounds(k *eventCase, cites treaty.Cites) bool {
	if k.Outcome != treaty.Breach {
		return true
	}
	i := slices.IndexFunc(k.Incidents, func(c *incident) bool { return c.Verdict == k.Current })
	if i < 0 {
		return false
	}
	grounds, shared := s.countVotes(k.Incidents[i].Attestations).independent, set(0)
	for r := range cites.All() {
		e := s.seals[r.Seal]
		if e == nil || !grounds.has(e.nation) || shared.has(e.nation) {
			continue
		}
		for _, cit := range e.citations[r.Index] {
			if cit.incident == k.Incidents[i] && bits.OnesCount64(uint64(cit.breachBy)) > s.net.F {
				shared.add(e.nation)
			}
		}
	}
	return 2*bits.OnesCount64(uint64(shared)) > bits.OnesCount64(uint64(grounds))
}

// sharesFirstCites reports whether cites contain more than half of the detections of the case's first incident.
func (k *eventCase) sharesFirstCites(cites treaty.Cites) bool {
	first := k.Incidents[0].Body.Cites
	shared := 0
	for _, x := range first {
		i, found := slices.BinarySearchFunc(cites, x.Seal, func(c treaty.SealCite, id treaty.Hash) int {
			return treaty.CompareHash(c.Seal, id)
		})
		if !found {
			continue
		}
		for _, d := range x.Indexes {
			if _, found := slices.BinarySearch(cites[i].Indexes, d); found {
				shared++
			}
		}
	}
	return shared >= sameshot.Majority(first.Len())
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
	if amends != nil && !s.aboutSameEvent(amends.inCase, b.Cites) {
		return RejectedOtherEvent, amends.inCase.Incidents[0].ID
	}
	if n.proposals >= MaxProposals || n.cited+b.Cites.Len() > MaxCited || s.citedTooOften(r.Nation, b.Cites, amends) {
		return RejectedQuota, treaty.Hash{}
	}
	if o := s.sameEvent(b.Cites, amends); o != nil {
		return RejectedSameEvent, o.ID
	}
	s.incidentsTaken++
	c := &incident{
		ID: r.ID, Proposer: r.Nation, Order: s.incidentsTaken, Body: *b, At: now,
		Deadline: now.Add(s.net.Accord.Policy.Deadline()), amends: amends,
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
	return "", treaty.Hash{}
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
