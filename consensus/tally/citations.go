package tally

import (
	"cmp"
	"maps"
	"slices"

	"truceline/internal/sameshot"
	"truceline/treaty"
)

// seal is an accepted seal with at least one detection. An empty seal only serves as the predecessor of its author's
// next seal. It is not stored, because it cannot be cited.
type seal struct {
	id, digest treaty.Hash
	nation     int
	window     treaty.Window
	count      uint32
	late       bool
	at         treaty.Time // ledger time just before the seal was applied
	// citations maps the index of a detection to its citations, in ledger order. They are pruned with the seal.
	citations map[uint32][]citation
}

// citation records how one incident, and the BREACH attestations to it, cite one detection.
type citation struct {
	incident *incident
	proposed bool // the incident itself cites the detection
	breachBy set  // the nations whose BREACH attestation to the incident cites the detection and still counts
}

// citationBy returns incident c's citation of the detection at the given index, and creates the citation if necessary.
// When it creates one, it also removes the citations of pruned incidents, so that the list stays bounded.
func (e *seal) citationBy(index uint32, c *incident) *citation {
	if e.citations == nil {
		e.citations = map[uint32][]citation{}
	}
	cits := e.citations[index]
	find := func() (int, bool) {
		return slices.BinarySearchFunc(cits, c.Order, func(cit citation, o uint64) int {
			return cmp.Compare(cit.incident.Order, o)
		})
	}
	i, found := find()
	if !found {
		cits = slices.DeleteFunc(cits, func(cit citation) bool { return cit.incident.pruned })
		i, _ = find()
		cits = slices.Insert(cits, i, citation{incident: c})
		e.citations[index] = cits
	}
	return &cits[i]
}

// citedIndexes returns the indexes of the cited detections, in ascending order.
func (e *seal) citedIndexes() []uint32 {
	return slices.Sorted(maps.Keys(e.citations))
}

// citedTooOften reports whether a new proposal by the nation `by` would exceed one of two limits. At most MaxUses of
// the nation's incidents may cite the same detection. And at most MaxUses of its incidents may belong to one case (an
// original incident and its amendments).
func (s *State) citedTooOften(by treaty.Nation, cites treaty.Cites, amends *incident) bool {
	for r := range cites.All() {
		k := 0
		for _, cit := range s.seals[r.Seal].citations[r.Index] {
			if cit.proposed && !cit.incident.pruned && cit.incident.Proposer == by {
				k++
			}
		}
		if k >= MaxUses {
			return true
		}
	}
	if amends == nil || amends.isIncursion() { // an incursion is amended for as long as it grows
		return false
	}
	k := 0
	for _, c := range amends.inCase.Incidents {
		if c.Proposer == by {
			k++
		}
	}
	return k >= MaxUses
}

// sameEvent returns the earliest incident that blocks a new proposal because its event would be judged twice, or nil.
// `cites` holds the detections of the proposal. A case is an incident together with its amendments. An incident of
// another case blocks the proposal if all of these conditions hold:
//
//   - The incident is the first of its case. The first incident defines the event, whereas an amendment may also cite
//     unrelated detections.
//   - The proposal cites more than half of the incident's detections. So an incident blocks at most one event, and a
//     Byzantine nation cannot block many events with one incident that cites detections of each.
//   - If the case's current verdict is a BREACH, the proposal shares that BREACH's evidence. So a proposal that is too
//     different to amend the case can open a new case.
//   - If the proposal is an amendment, the blocking case has a finding. So when the votes on one event were split over
//     two cases, either case can be amended, and a new incident cannot prevent that.
func (s *State) sameEvent(cites treaty.Cites, amends *incident) (found *incident) {
	shared := map[*incident]int{}
	for r := range cites.All() {
		e := s.seals[r.Seal]
		if e == nil {
			continue
		}
		for _, cit := range e.citations[r.Index] {
			c := cit.incident
			if !cit.proposed || c.pruned || c.amends != nil || c.isIncursion() ||
				amends != nil && (c.inCase == amends.inCase || !c.binds()) {
				continue
			}
			shared[c]++
			// The loop keeps the earliest of all blocking incidents, so the order of iteration does not matter.
			if shared[c] == sameshot.Majority(c.Body.Cites.Len()) && (found == nil || c.Order < found.Order) &&
				s.sharesGrounds(c.inCase, cites) {
				found = c
			}
		}
	}
	return found
}

// binds reports whether the BREACH votes on incident c can no longer be moved. A nation that cast such a vote may then
// not attest a BREACH on the same detections in another case (another incident and its amendments). This bar applies
// once c's case has a finding. From rules 2 on it remains after that finding is withdrawn. Under rules 6 a
// breach that is set aside counts as a finding, because it may be restored.
//
// Before there is a finding, a nation may move its vote. If it could not, Byzantine nations could suppress an event by
// splitting the votes over two cases.
func (c *incident) binds() bool {
	k := c.inCase
	found := k.Outcome == treaty.Breach || k.Outcome == treaty.NoBreach || k.SetAside
	return !c.pruned && (found || k.Closed || len(k.Withdrawn) > 0)
}

// findBindingBreach returns an incident on which the nation has cast a BREACH vote that bars it from attesting a BREACH
// to c, or nil. Such a vote cites one of the given detections, and belongs to another case that has reached a finding
// (see incident.binds). A case is an original incident with its amendments. Within c's own case the nation may repeat
// its BREACH, because a case has only one current verdict.
func (s *State) findBindingBreach(nation int, c *incident, cites treaty.Cites) *incident {
	for r := range cites.All() {
		for _, cit := range s.seals[r.Seal].citations[r.Index] {
			if cit.breachBy.has(nation) && cit.incident.inCase != c.inCase && cit.incident.binds() {
				return cit.incident
			}
		}
	}
	return nil
}

// withdrawOtherBreaches cancels the nation's BREACH votes on the given detections, except in c's own case (the original
// incident and its amendments). The caller has checked with findBindingBreach that these votes may still move.
//
// A nation's BREACH thus counts in one case at a time. Any two quorums share an honest nation, so two cases can both
// reach a quorum only if an honest nation found two separate events. Citations that no vote or incident uses any more
// are deleted, so moving a vote repeatedly costs no memory.
func (s *State) withdrawOtherBreaches(nation int, c *incident, cites treaty.Cites) {
	for r := range cites.All() {
		e := s.seals[r.Seal]
		for i := range e.citations[r.Index] {
			cit := &e.citations[r.Index][i]
			if !cit.breachBy.has(nation) || cit.incident.inCase == c.inCase {
				continue
			}
			cit.breachBy.remove(nation)
			for k, a := range cit.incident.Attestations {
				if s.net.Index(a.Nation) == nation && !a.Withdrawn {
					b := *a
					b.Withdrawn = true
					cit.incident.Attestations[k] = &b
				}
			}
		}
		if len(e.citations[r.Index]) > 0 {
			e.citations[r.Index] = slices.DeleteFunc(e.citations[r.Index], func(cit citation) bool {
				return !cit.proposed && cit.breachBy == 0
			})
		}
	}
}

// addCitations indexes the detections that incident c cites.
func (s *State) addCitations(c *incident) {
	for _, x := range c.Body.Cites {
		if e := s.seals[x.Seal]; e != nil {
			for _, i := range x.Indexes {
				e.citationBy(i, c).proposed = true
			}
		}
	}
}

// dropCase removes an incident and its amendments, and releases the quotas that they used. The incidents are only
// marked as pruned in the seals' lists of citations. Each such citation is deleted when its detection is cited again or
// its seal is dropped.
func (s *State) dropCase(k *eventCase) {
	for _, c := range k.Incidents {
		s.charge(c, -1)
		c.pruned = true
		delete(s.incidents, c.ID)
	}
	if s.consult != nil {
		s.consult.Settled(k.Current)
	}
	n := &s.nations[s.net.Index(k.Incidents[0].Proposer)]
	n.cases = slices.DeleteFunc(n.cases, func(o *eventCase) bool { return o == k })
}
