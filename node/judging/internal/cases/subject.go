package cases

import (
	"slices"
	"time"

	"truceline/consensus/tally"
	"truceline/internal/sameshot"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// This file relates incidents to events (rules P3 and P6). Proposals and answers use the same relation, so an event
// is either judged under an incident or proposed as one.

// citedAhead is how much later than the last cited window the event of an incident or of its answer can be.
const citedAhead = search.MaxAhead + search.SoundTravel + 10*time.Second

// subject returns the event that an incident is about, or nil.
func (m *Machine) subject(c *incident) *event {
	e, cached := m.subjects[c]
	if cached {
		return e
	}
	e = m.events.match(c.Cites)
	if e != nil && !m.canDecide(c, e) {
		e = nil
	}
	m.subjects[c] = e
	return e
}

// match returns the event that holds a majority of cites, as the tally's SAME_EVENT rule would. If cites include
// unknown detections, it returns the event of which a majority is cited, provided that no other comes near. Scraps of
// several events match none: otherwise one incident could keep them all from being proposed.
func (es *events) match(cites treaty.Cites) *event {
	counts := make([]int, len(es.list))
	for r := range cites.All() {
		for _, i := range es.byMember[r] {
			counts[i]++
		}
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

// canDecide reports whether a finding on e can still come of an incident. It cannot if this node has answered with
// another event, or if it needs an amendment that the tally would refuse. The tally then accepts e as a new incident.
func (m *Machine) canDecide(c *incident, e *event) bool {
	switch {
	case c.answerCites().Len() > 0 && !search.Overlaps(e, c.answerCites()):
		return false
	case c.isAmendment():
		return m.concerns(c.Amends, e)
	case c.inconclusive():
		return m.concerns(c.id, e) && m.takesBreach(c, e)
	}
	return true
}

// takesBreach returns false if e is assessed as a BREACH that the tally would reject in the case of c. A BREACH cites
// only the arrivals that the judge has kept and that no other BREACH has used, so they can miss the case although the
// event's arrivals concern it.
func (m *Machine) takesBreach(c *incident, e *event) bool {
	a := m.events.assessments[e]
	if a.Failed || a.Finding != treaty.Breach {
		return true
	}
	takes := true
	if cites, _ := m.unspent(c, e, &a.Assessment); cites != nil {
		m.view.Tally(func(s *tally.State) { takes = s.Concerns(c.id, cites) })
	}
	return takes
}

// concerns reports whether the tally would count a finding on e in the case of an incident.
func (m *Machine) concerns(id treaty.Hash, e *event) (yes bool) {
	m.view.Tally(func(s *tally.State) { yes = s.Concerns(id, treaty.NewCites(e.Members)) })
	return yes
}

// about returns the incidents whose subject is e.
func (m *Machine) about(e *event) (found []*incident) {
	for _, r := range e.Members {
		for _, c := range m.incidents.byCite[r] {
			if !slices.Contains(found, c) && m.subject(c) == e {
				found = append(found, c)
			}
		}
	}
	return found
}

// nearInTime returns a superset of the incidents that can be about e. A weapon may stand where it was seen long ago.
func (m *Machine) nearInTime(e *event) []*incident {
	if e.Act != 0 && e.Act != treaty.ActPassage {
		return m.incidents.byTime
	}
	return m.incidents.since(e.Time.Add(-citedAhead))
}

// answeredWith returns the incidents that this node has answered with e, or with a breach that e continues.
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
		return !sameshot.Overlaps(shared[c], len(e.Members), c.answerCites().Len())
	})
	for _, c := range m.continuedBy(e) {
		if !slices.Contains(found, c) {
			found = append(found, c)
		}
	}
	return found
}

// continuedBy returns the incidents whose breach e shows again.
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

// wellCited returns the nations of whose arrivals in e an incident cites a majority. It counts nations, because one
// nation can seal any number of arrivals.
func (m *Machine) wellCited(c *incident, e *event) (nations []treaty.Nation) {
	cited, all := map[treaty.Nation]int{}, map[treaty.Nation]int{}
	for _, r := range e.Members {
		seal, known := m.view.Seal(r.Seal)
		if !known {
			continue
		}
		all[seal.Nation]++
		if c.Cites.Has(r) {
			cited[seal.Nation]++
		}
	}
	for _, k := range m.cfg.Net.Nations() {
		if cited[k] >= sameshot.Majority(all[k]) {
			nations = append(nations, k)
		}
	}
	return nations
}
