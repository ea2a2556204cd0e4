package cases

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"time"

	"truceline/consensus/tally"
	"truceline/internal/sameshot"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// This file determines the subject of an incident: the event that it is about (rules P3 and P6 in doc.go). Proposing
// and attesting use the same relation, so each event is either judged under an existing incident or proposed as a new
// one.

// citedAhead bounds how much later an event can be dated than the last window that its incident cites.
const citedAhead = search.MaxAhead + search.SoundTravel + 10*time.Second

// subject returns the event that an incident is about, or nil.
func (m *Machine) subject(c *incident) *event {
	e, cached := m.subjects[c]
	if cached || c.isIncursion() {
		return e
	}
	// Once a quorum has judged an event, this node's own answer identifies it better than the proposer's citations.
	if c.hadFinding() {
		if e = m.events.match(c.answerCites()); e == nil || !m.keepsWitnesses(c, e) {
			e = cmp.Or(m.eventOfWitnesses(c), e)
		}
	}
	if e == nil {
		e = m.events.match(c.Cites)
	}
	if e != nil && !m.canDecide(c, e) {
		e = nil
	}
	m.subjects[c] = e
	return e
}

// match returns the event to which the cited detections refer, or nil. The candidate is the event that contains the
// most of them. It matches if it contains a majority of the cited detections, as in the tally's rule for duplicates
// (SAME_EVENT). It also matches if a majority of its own detections are cited, and no other event contains more than
// half as many cited detections as it does.
//
// Citations that are scattered over several events match no event. Otherwise one incident could keep all those events
// from being proposed.
func (es *events) match(cites treaty.Cites) *event {
	counts := make([]int, len(es.list))
	for _, i := range es.containing(cites) {
		counts[i]++
	}
	var best *event
	most, second := 0, 0
	for i, shared := range counts {
		switch {
		case shared > most:
			best, most, second = &es.list[i], shared, most
		case shared > second:
			second = shared
		}
	}
	if best == nil || most >= sameshot.Majority(cites.Len()) ||
		most >= sameshot.Majority(len(best.Members)) && second < sameshot.Majority(most) {
		return best
	}
	return nil
}

// containing returns the index of each event once for each cited detection that the event contains.
func (es *events) containing(cites treaty.Cites) (indexes []int) {
	for r := range cites.All() {
		indexes = es.byMember.Append(indexes, r)
	}
	return indexes
}

// eventOfWitnesses returns the event that satisfies keepsWitnesses for c, or nil.
func (m *Machine) eventOfWitnesses(c *incident) *event {
	for _, i := range slices.Compact(slices.Sorted(slices.Values(m.events.containing(c.answerCites())))) {
		if e := &m.events.list[i]; m.keepsWitnesses(c, e) {
			return e
		}
	}
	return nil
}

// keepsWitnesses reports whether e is the event of c's finding, judged by nations instead of detections: most
// detections of that event may have been a liar's, which late evidence has since refuted. Most nations of this node's
// answer, and more than may lie, must have most of their detections in e. The tally must also count an amendment on e,
// or else e needs an incident of its own.
func (m *Machine) keepsWitnesses(c *incident, e *event) bool {
	if !c.hadFinding() {
		return false
	}
	inEvent := func(r treaty.Ref) bool { return slices.Contains(e.Members, r) }
	kept, all := m.nationsWithMost(c.answerCites().All(), inEvent)
	return len(kept) >= sameshot.Majority(all) && len(kept) > int(c.verdict.Resilience) && m.concernsCase(c.id, e)
}

// canDecide reports whether incident c can still lead to a finding on event e. It cannot if this node has attested to c
// with the assessment of another event, or has a finding on another event in the case that c amends. It also cannot if
// the finding would need an amendment to c that the tally would reject. The tally then accepts a new incident on e
// instead.
func (m *Machine) canDecide(c *incident, e *event) bool {
	switch {
	case c.answerCites().Len() > 0 && !search.Overlaps(e, c.answerCites()) && !m.keepsWitnesses(c, e):
		return false
	case c.isAmendment():
		return m.concernsCase(c.Amends, e) && m.tallyAcceptsBreach(c, e) && !m.foundOtherEvent(c, e)
	case c.leavesRoomForBreach():
		return m.concernsCase(c.id, e) && m.tallyAcceptsBreach(c, e)
	}
	return true
}

// tallyAcceptsBreach reports whether the tally would count this node's BREACH on event e in an amendment in c's case.
// It returns true if e is not assessed as a BREACH. The tally requires the BREACH to share enough detections with c.
// The BREACH can fail that test even if the whole event passes, because it cites only the detections that the
// assessment kept and that no other BREACH has used. If c has a verdict, the tally must accept that amendment too.
func (m *Machine) tallyAcceptsBreach(c *incident, e *event) bool {
	a := m.events.assessments[e]
	if a.Failed || a.Finding != treaty.Breach {
		return true
	}
	takes := true
	if cites, _ := m.unspentCites(c, e, &a); cites != nil {
		m.view.Tally(func(s *tally.State) { takes = s.Concerns(cmp.Or(c.Amends, c.id), cites, a.Time, a.Position) })
		takes = takes && (c.verdict == nil || m.tallyAcceptsAmendment(c.id, e, m.citations(e, c.id)))
	}
	return takes
}

// tallyAcceptsAmendment reports whether the tally would accept a proposal of e with the given citations, as an
// amendment to the incident with the given id.
func (m *Machine) tallyAcceptsAmendment(id treaty.Hash, e *event, cites treaty.Cites) (yes bool) {
	m.view.Tally(func(s *tally.State) {
		_, blocked := s.SameEvent(cites, id)
		yes = !blocked && s.Concerns(id, cites, e.Time, e.Position)
	})
	return yes
}

// concernsCase reports whether the tally would count a finding on e in an amendment to the incident with the given id.
func (m *Machine) concernsCase(id treaty.Hash, e *event) (yes bool) {
	m.view.Tally(func(s *tally.State) { yes = s.Concerns(id, treaty.NewCites(e.Members), e.Time, e.Position) })
	return yes
}

// incidentsAbout returns the incidents that are about event e, according to Machine.subject.
func (m *Machine) incidentsAbout(e *event) (found []*incident) {
	for _, r := range e.Members {
		for _, list := range [...][]*incident{m.incidents.byCite[r], m.incidents.byAnswer[r]} {
			for _, c := range list {
				if !slices.Contains(found, c) && m.subject(c) == e {
					found = append(found, c)
				}
			}
		}
	}
	return found
}

// nearInTime returns the incidents that are close enough in time to be about event e, and possibly others. For a
// lasting act, such as a weapon's presence, it returns all incidents, because the weapon may have been reported long
// ago.
func (m *Machine) nearInTime(e *event) []*incident {
	if e.Act != 0 && e.Act != treaty.ActPassage {
		return m.incidents.byTime
	}
	return m.incidents.since(e.Time.Add(-citedAhead))
}

// answeredWith returns the incidents in which this node has already voted on event e. Such a vote is either an
// assessment of e itself, or an earlier BREACH for an act that e only continues, such as the presence of a weapon that
// has not moved.
func (m *Machine) answeredWith(e *event) []*incident {
	var found []*incident
	shared := map[*incident]int{}
	for _, r := range e.Members {
		for _, c := range m.incidents.byAnswer[r] {
			if shared[c] == 0 {
				found = append(found, c)
			}
			shared[c]++
		}
	}
	found = slices.DeleteFunc(found, func(c *incident) bool {
		return !sameshot.Overlaps(shared[c], len(e.Members), c.answerCites().Len()) && !m.keepsWitnesses(c, e)
	})
	for _, c := range m.continuedBy(e) {
		if !slices.Contains(found, c) {
			found = append(found, c)
		}
	}
	return found
}

// continuedBy returns the incidents in which this node has attested a BREACH for the same act as e (see
// search.Continues). It omits those whose verdict is not a BREACH.
func (m *Machine) continuedBy(e *event) (found []*incident) {
	candidates := m.incidents.breaches
	switch e.Act {
	case treaty.ActPassage:
		return nil
	case 0:
		candidates = m.incidents.breachesAround(e.Time, sameshot.ShotWindow)
	}
	for _, c := range candidates {
		if c.breachStands() && search.Continues(m.cfg.Judge, e, c.breach()) {
			found = append(found, c)
		}
	}
	return found
}

// wellCited returns the nations whose evidence of event e is well represented in incident c. A nation is included if c
// cites a majority of that nation's detections of e. Callers count nations instead of detections, because one nation
// can seal any number of detections.
func (m *Machine) wellCited(c *incident, e *event) []treaty.Nation {
	nations, _ := m.nationsWithMost(slices.Values(e.Members), c.Cites.Has)
	return nations
}

// nationsWithMost returns the nations most of whose given detections match, and the number of nations that have any.
func (m *Machine) nationsWithMost(refs iter.Seq[treaty.Ref], matches func(treaty.Ref) bool) ([]treaty.Nation, int) {
	matching, all := map[treaty.Nation]int{}, map[treaty.Nation]int{}
	for r := range refs {
		seal, known := m.view.Seal(r.Seal)
		if !known {
			continue
		}
		all[seal.Nation]++
		if matches(r) {
			matching[seal.Nation]++
		}
	}
	fallsShort := func(k treaty.Nation) bool { return matching[k] < sameshot.Majority(all[k]) }
	return slices.DeleteFunc(slices.Sorted(maps.Keys(all)), fallsShort), len(all)
}
