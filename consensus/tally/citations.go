package tally

import (
	"cmp"
	"maps"
	"slices"

	"truceline/internal/sameshot"
	"truceline/treaty"
)

// seal is a taken seal with detections. Empty seals have their effect on the author's chain and are not kept: nothing
// in them can be cited.
type seal struct {
	id, digest treaty.Hash
	nation     int
	window     treaty.Window
	count      uint32
	late       bool
	at         treaty.Time // ledger time before it was applied
	// citations are those of each of its detections, in ledger order. They go when the seal goes: what can no longer be
	// cited need not be remembered.
	citations map[uint32][]citation
}

// citation is what one incident, and the BREACH attestations to it, say about one detection.
type citation struct {
	incident *incident
	proposed bool // the incident cites it
	breachBy set  // the nations whose counted BREACH on that incident cites it
}

// citationBy finds or makes the citation of a detection by an incident. Making one sweeps out those of forgotten
// incidents, so that the list is never longer than what is kept.
func (e *seal) citationBy(index uint32, c *incident) *citation {
	if e.citations == nil {
		e.citations = map[uint32][]citation{}
	}
	us := e.citations[index]
	find := func() (int, bool) {
		return slices.BinarySearchFunc(us, c.Order, func(u citation, o uint64) int {
			return cmp.Compare(u.incident.Order, o)
		})
	}
	i, found := find()
	if !found {
		us = slices.DeleteFunc(us, func(u citation) bool { return u.incident.forgotten })
		i, _ = find()
		us = slices.Insert(us, i, citation{incident: c})
		e.citations[index] = us
	}
	return &us[i]
}

// citedIndexes lists the detections that are cited, rising.
func (e *seal) citedIndexes() []uint32 {
	return slices.Sorted(maps.Keys(e.citations))
}

// citedTooOften reports whether a nation has proposed one of these detections, or amended this case, too often.
func (s *State) citedTooOften(by treaty.Nation, cites treaty.Cites, amends *incident) bool {
	for r := range cites.All() {
		k := 0
		for _, u := range s.seals[r.Seal].citations[r.Index] {
			if u.proposed && !u.incident.forgotten && u.incident.Proposer == by {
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

// sameEvent finds the earliest kept first incident of another case whose detections are, more than half of them, in
// cites: proposing them again would have one event judged twice. The share is of the earlier incident's detections, and
// more than half of them, so that an incident stands in the way of one event at most: a liar cannot block the proposals
// of many events by an incident that cites something of each, or all of each. Only a case's first incident stands in
// the way: it says what the case is about, and what amends it may lump in anything besides. Where a BREACH stands that
// rests on something else, it does not: what may not amend a case may be proposed as one. An amendment is barred by a
// finding alone: of two cases over which the votes were split, either may be taken up again, and nobody can put an
// incident before it.
func (s *State) sameEvent(cites treaty.Cites, amends *incident) (found *incident) {
	shared := map[*incident]int{}
	for r := range cites.All() {
		e := s.seals[r.Seal]
		if e == nil {
			continue
		}
		for _, u := range e.citations[r.Index] {
			c := u.incident
			if !u.proposed || c.forgotten || c.amends != nil ||
				amends != nil && (c.inCase == amends.inCase || !c.binds()) {
				continue
			}
			shared[c]++
			// found is the lowest of a set, so the order of the walk does not matter.
			if shared[c] == sameshot.Majority(c.Body.Cites.Len()) && (found == nil || c.Order < found.Order) &&
				s.sharesGrounds(c.inCase, cites) {
				found = c
			}
		}
	}
	return found
}

// binds reports whether a BREACH on an incident keeps its author from calling one on the same detections in another case:
// once there is a finding. Until then it may go elsewhere (withdraw), or liars who split the votes on one event over
// two cases, neither of which then has enough, would have suppressed it for good. Under rules 2 a finding binds
// after its withdrawal too.
func (c *incident) binds() bool {
	k := c.inCase
	return !c.forgotten && (k.Outcome == treaty.Breach || k.Outcome == treaty.NoBreach || k.Closed)
}

// secondBreach finds an incident of another case on which this nation's BREACH cites one of these detections, and binds
// it. Within a case only one verdict stands, so there a nation may say again what it said.
func (s *State) secondBreach(nation int, c *incident, cites treaty.Cites) *incident {
	for r := range cites.All() {
		for _, u := range s.seals[r.Seal].citations[r.Index] {
			if u.breachBy.has(nation) && u.incident.inCase != c.inCase && u.incident.binds() {
				return u.incident
			}
		}
	}
	return nil
}

// withdraw takes a nation's BREACH on these detections back in all other cases, where none binds it: it counts for one
// case at a time, so two that each have q nations share an honest one that found two events. The detections forget it,
// so that what is remembered of each does not grow with every time that a nation changes its mind.
func (s *State) withdraw(nation int, c *incident, cites treaty.Cites) {
	for r := range cites.All() {
		e := s.seals[r.Seal]
		for i := range e.citations[r.Index] {
			u := &e.citations[r.Index][i]
			if !u.breachBy.has(nation) || u.incident.inCase == c.inCase {
				continue
			}
			u.breachBy.remove(nation)
			for k, a := range u.incident.Attestations {
				if s.net.Index(a.Nation) == nation && !a.Withdrawn {
					b := *a
					b.Withdrawn = true
					u.incident.Attestations[k] = &b
				}
			}
		}
		if len(e.citations[r.Index]) > 0 {
			e.citations[r.Index] = slices.DeleteFunc(e.citations[r.Index], func(u citation) bool {
				return !u.proposed && u.breachBy == 0
			})
		}
	}
}

// addCitations notes what a kept incident cites.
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

// dropCase drops a case. Its citations stay behind, marked as forgotten, until the detection is cited again or its seal
// dropped.
func (s *State) dropCase(k *eventCase) {
	for _, c := range k.Incidents {
		n := &s.nations[s.net.Index(c.Proposer)]
		n.proposals--
		n.cited -= c.Body.Cites.Len()
		for _, a := range c.Attestations {
			s.nations[s.net.Index(a.Nation)].cited -= a.keptCites()
		}
		c.forgotten = true
		delete(s.incidents, c.ID)
	}
	if s.consult != nil {
		s.consult.Settled(k.Current)
	}
	n := &s.nations[s.net.Index(k.Incidents[0].Proposer)]
	n.cases = slices.DeleteFunc(n.cases, func(o *eventCase) bool { return o == k })
}
