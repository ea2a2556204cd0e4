package cases

import (
	"slices"
	"time"

	"truceline/consensus/tally"
	"truceline/node/judging/internal/incursion"
	"truceline/treaty"
)

// This file brings this node's counts of incursions into the ledger (rules G1 to G4 in doc.go).

const (
	// recountPause is the least time between two amendments that change only numbers.
	recountPause = time.Minute
	// incursionRetry is the real time after which a refused proposal of an incursion is repeated.
	incursionRetry = 10 * time.Second
	// handoverMargin is the time before a change of accord in which a count may be too late for its inquiry.
	handoverMargin = time.Minute
)

// countKey identifies a count across updates. Two counts with one key only share their turn to be proposed.
type countKey struct {
	from  treaty.Party
	found treaty.Time
}

func (c *incident) isIncursion() bool { return c.IncursionFrom != "" }

// proposeIncursions proposes the counts that the ledger lacks or understates.
func (m *Machine) proposeIncursions() {
	if len(m.counts) == 0 || !m.cfg.Net.Accord.Forbids(treaty.ActIncursion) {
		return
	}
	var ledger treaty.Contests
	m.view.Tally(func(s *tally.State) { ledger = s.Contests() })
	due := map[countKey]time.Time{}
	for i := range m.counts {
		k := &m.counts[i]
		in := m.incursionProposal(k, ledger)
		if in == nil {
			continue
		}
		key := countKey{k.Incursion.CameFrom, k.Found}
		if due[key] = m.countsDue[key]; due[key].IsZero() {
			due[key] = m.now
		}
		if m.isOwnTurn(&event{Time: k.Time}, due[key]) {
			m.emit(Propose{in, true})
		} else {
			m.waits.Soon = true
		}
	}
	m.countsDue = due
}

// incursionProposal returns the incident that this node should propose for a count, or nil.
func (m *Machine) incursionProposal(k *incursion.Count, ledger treaty.Contests) *treaty.Incident {
	known := ledger.Same(&k.Contest)
	if max(k.Incursion.CountedAt, k.Incursion.ReturnedAt) < m.horizon || !m.isNews(k, known) {
		return nil
	}
	in := &treaty.Incident{
		Time: k.Time, Position: k.Position, Class: k.Incursion.Class(), IncursionFrom: k.Incursion.CameFrom,
	}
	amendsKnown := false
	if known != nil {
		m.view.Tally(func(s *tally.State) { amendsKnown = s.Knows(known.Incident) })
	}
	if amendsKnown {
		in.Amends = known.Incident
	}
	for _, c := range m.incidents.since(k.Time) {
		if m.countOf(c) != k {
			continue
		}
		var view tally.IncidentView
		m.view.Tally(func(s *tally.State) { view, _ = s.Incident(c.id) })
		switch {
		case view.ID.IsZero(): // not ordered yet, or refused
			if c.proposer == m.cfg.Nation && (c.state == Proposed || m.now.Sub(c.seenAt) < incursionRetry) {
				return nil
			}
		case amendsKnown && view.Current != known.Verdict, !amendsKnown && ledger.Index(view.Current) >= 0:
			// The tally does not count this incursion in c's case, so a hostile proposer must not bind this node to it.
		case view.Open() || c.state == Open || c.answer.covers(k):
			return nil
		case !amendsKnown && view.Verdict == view.Current:
			in.Amends = c.id
		}
	}
	if in.Cites = m.citable(k.Cites, !in.Amends.IsZero()); len(in.Cites) == 0 {
		return nil
	}
	return in
}

// covers reports whether the answer already states everything that a count shows.
func (a *answer) covers(k *incursion.Count) bool {
	return a != nil && a.incursion != nil && a.incursion.Merge(k.Incursion) == *a.incursion
}

// isNews reports whether a count is due for the ledger. `known` is the ledger's state of the same incursion, or nil.
func (m *Machine) isNews(k *incursion.Count, known *treaty.Contest) bool {
	begin := m.view.Term().Begin.Time
	switch {
	case k.ClosedAt != 0:
		return false
	case known == nil:
		return m.view.FinalTime() >= begin && k.Incursion.CountedAt >= begin.Add(-handoverMargin)
	}
	was := known.Incursion
	// The pause grows with the incursion's age, so that a column of hours does not get hundreds of verdicts.
	pause := min(max(recountPause, was.CountedAt.Sub(known.Time)/4), 15*recountPause)
	return known.ClosedAt == 0 && was.Merge(k.Incursion) != was &&
		(incursion.Escalates(was, k.Incursion) || m.view.Searched() >= was.CountedAt.Add(pause))
}

// citable returns the detections that the tally still accepts. If newestOnly is set, it returns only those of the
// latest seal, because a nation may cite one detection in only tally.MaxUses incidents.
func (m *Machine) citable(all treaty.Cites, newestOnly bool) (cites treaty.Cites) {
	var newest treaty.Window
	m.view.Tally(func(s *tally.State) {
		for _, cite := range all {
			switch seal, known := s.Seal(cite.Seal); {
			case !known:
			case !newestOnly:
				cites = append(cites, cite)
			case seal.Window >= newest:
				cites, newest = treaty.Cites{cite}, seal.Window
			}
		}
	})
	return cites
}

// countOf returns this node's count of the incursion that an incident proposes, or nil.
func (m *Machine) countOf(c *incident) *incursion.Count {
	if !c.isIncursion() {
		return nil
	}
	claim := treaty.Contests{{
		Time: c.Time, Position: c.Position,
		Incursion: treaty.Incursion{CameFrom: c.IncursionFrom, CountedAt: c.sortTime},
	}}
	i := slices.IndexFunc(m.counts, func(k incursion.Count) bool { return claim.Same(&k.Contest) != nil })
	if i < 0 {
		return nil
	}
	return &m.counts[i]
}

// answerIncursion returns this node's attestation to the proposal of an incursion, and whether it is ready.
func (m *Machine) answerIncursion(c *incident) (a treaty.Assessment, ready bool) {
	k := m.countOf(c)
	if k == nil || !m.cfg.Net.Accord.Forbids(treaty.ActIncursion) {
		return NotConfirmed(c.Incident), m.overdue(c) || m.searchedFor(c)
	}
	a = k.Assessment()
	if a.Cites = m.citable(a.Cites, false); len(a.Cites) == 0 {
		return NotConfirmed(c.Incident), true
	}
	// Wait for all evidence that the proposer can have counted.
	ready = m.overdue(c) || m.view.Searched() >= c.sortTime
	m.waits.LedgerTime = m.waits.LedgerTime || !ready
	return a, ready
}
