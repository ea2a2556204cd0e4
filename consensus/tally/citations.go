package tally

import (
	"cmp"
	"maps"
	"slices"

	"truceline/internal/sameshot"
	"truceline/treaty"
)

// seal is an accepted seal with at least one detection. An empty seal only extends its author's chain, and is not
// stored because it cannot be cited.
type seal struct {
	id, digest treaty.Hash
	nation     int
	window     treaty.Window
	count      uint32
	late       bool
	at         treaty.Time // ledger time before it was applied
	// citations maps the index of a detection to its citations, in ledger order. They are pruned with the seal.
	citations map[uint32][]citation
}

// citation records how one incident, and the BREACH attestations to it, cite one detection.
type citation struct {
	incident *incident
	proposed bool // the incident itself cites the detection
	breachBy set  // the nations whose counted BREACH on the incident cites the detection
}

// citationBy returns the citation of a detection by incident c, and creates it if necessary. Creating one also removes
// the citations of pruned incidents, which bounds the list.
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

// citedTooOften reports whether a nation already has MaxUses incidents that cite one of the detections, or MaxUses
// incidents in the amended case.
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
	if amends == nil {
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

// sameEvent returns the earliest incident that blocks a proposal of cites because the event would be judged twice, or
// nil. An incident of another case blocks it under these conditions:
//
//   - It is the first of its case. The first incident defines the event, whereas an amendment may cite anything else.
//   - cites contains more than half of its detections. So an incident blocks at most one event, and a Byzantine nation
//     cannot block many events with one incident that cites detections of each.
//   - If a BREACH stands in its case, cites shares that BREACH's evidence. So a proposal that is too different to amend
//     a case can open a new one.
//   - If the proposal is an amendment, the blocking case has a finding. So either of two cases with split votes can be
//     reopened, and a new incident cannot pre-empt that.
func (s *State) sameEvent(cites treaty.Cites, amends *incident) (found *incident) {
	shared := map[*incident]int{}
	for r := range cites.All() {
		e := s.seals[r.Seal]
		if e == nil {
			continue
		}
		for _, cit := range e.citations[r.Index] {
			c := cit.incident
			if !cit.proposed || c.pruned || c.amends != nil ||
				amends != nil && (c.inCase == amends.inCase || !c.binds()) {
				continue
			}
			shared[c]++
			// found is the minimum of all candidates, so the order of iteration does not matter.
			if shared[c] == sameshot.Majority(c.Body.Cites.Len()) && (found == nil || c.Order < found.Order) &&
				s.sharesGrounds(c.inCase, cites) {
				found = c
			}
		}
	}
	return found
}

// binds reports whether a BREACH attested to c bars its author from attesting one on the same detections in another
// case. That is so once c's case has a finding, and under rules 2 also after the finding's withdrawal. Until then a
// nation may move its vote. Otherwise Byzantine nations could suppress an event by splitting the votes over two cases.
func (c *incident) binds() bool {
	k := c.inCase
	return !c.pruned && (k.Outcome == treaty.Breach || k.Outcome == treaty.NoBreach || k.Closed)
}

// findBindingBreach returns an incident of another case on which the nation has a binding BREACH that cites one of the
// detections, or nil. Within c's own case the nation may repeat its BREACH, because only one verdict stands there.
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

// withdrawOtherBreaches withdraws the nation's BREACH on these detections from all cases but c's. The caller has
// checked that none of them is binding. A BREACH thus counts in one case at a time, and two cases both reach a quorum
// only if an honest nation found two events. Unused citations are deleted, so moving a vote repeatedly costs no memory.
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

// addCitations indexes the detections that incident c cites, and charges them to its proposer's quota.
func (s *State) addCitations(c *incident) {
	n := &s.nations[s.net.Index(c.Proposer)]
	n.proposals++
	n.cited += c.Body.Cites.Len()
	for _, x := range c.Body.Cites {
		if e := s.seals[x.Seal]; e != nil {
			for _, i := range x.Indexes {
				e.citationBy(i, c).proposed = true
			}
		}
	}
}

// dropCase removes a case and releases its quotas. Its incidents are marked as pruned, and their citations remain until
// the detection is cited again or its seal is dropped.
func (s *State) dropCase(k *eventCase) {
	for _, c := range k.Incidents {
		n := &s.nations[s.net.Index(c.Proposer)]
		n.proposals--
		n.cited -= c.Body.Cites.Len()
		for _, a := range c.Attestations {
			s.nations[s.net.Index(a.Nation)].cited -= a.storedCitations()
		}
		c.pruned = true
		delete(s.incidents, c.ID)
	}
	if s.consult != nil {
		s.consult.Settled(k.Current)
	}
	n := &s.nations[s.net.Index(k.Incidents[0].Proposer)]
	n.cases = slices.DeleteFunc(n.cases, func(o *eventCase) bool { return o == k })
}
