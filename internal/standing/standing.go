// Package standing decides which verdict on an event stands. It is the readers' counterpart of consensus/tally:
//
//   - A verdict supersedes the verdict that it amends.
//   - An INCONCLUSIVE that amends nothing, in a case that already has a verdict, yields to the case's current verdict.
//   - A withdrawal ends a finding for good. Under rules 1 the tally accepts a later verdict on the same event. That
//     verdict stands as a new finding, and does not revive the withdrawn one.
//
// The functions read any History, such as a node's index. A Set is a History in memory.
package standing

import (
	"slices"

	"truceline/treaty"
)

// Entry is a verdict with its id. The zero value means that there is no verdict.
type Entry struct {
	ID      treaty.Hash
	Verdict *treaty.Verdict
}

// IsWithdrawal reports whether e withdraws the verdict that it amends.
func (e Entry) IsWithdrawal() bool { return e.Verdict != nil && e.Verdict.Withdrawn }

// History looks up the verdicts of a ledger. Both methods return the zero value if they find nothing.
type History interface {
	// Successor returns the verdict that amends the given one.
	Successor(verdict treaty.Hash) (Entry, error)
	// FirstOfCase returns the incident that opened v's case, and the first verdict on that incident.
	FirstOfCase(v *treaty.Verdict) (incident, verdict treaty.Hash, err error)
}

// Status relates a verdict to the other verdicts on its event.
type Status struct {
	// Successor is the verdict that directly supersedes it.
	Successor Entry
	// YieldsTo is the verdict that stands although this INCONCLUSIVE came later.
	YieldsTo treaty.Hash
}

// Superseded reports whether a later verdict amends the verdict.
func (s Status) Superseded() bool { return !s.Successor.ID.IsZero() }

// Stands reports whether the verdict is the current one on its event. A withdrawal can stand too.
func (s Status) Stands() bool { return !s.Superseded() && s.YieldsTo.IsZero() }

// StatusOf returns the status of the verdict v with the given id.
func StatusOf(h History, id treaty.Hash, v *treaty.Verdict) (s Status, err error) {
	s.Successor, err = h.Successor(id)
	if err != nil || v.Outcome != treaty.Inconclusive || !v.Amends.IsZero() {
		return s, err
	}
	incident, first, err := h.FirstOfCase(v)
	if err != nil || first.IsZero() || incident == v.Incident {
		return s, err
	}
	later, err := successors(h, first)
	s.YieldsTo = first
	if len(later) > 0 {
		s.YieldsTo = later[len(later)-1].ID
	}
	return s, err
}

// Fate returns the verdict that now takes the place of a finding: its withdrawal, or else its last amendment. It
// returns the zero value if nothing supersedes the finding.
func Fate(h History, finding treaty.Hash) (Entry, error) {
	later, err := successors(h, finding)
	if err != nil || len(later) == 0 {
		return Entry{}, err
	}
	if i := slices.IndexFunc(later, Entry.IsWithdrawal); i >= 0 {
		return later[i], nil
	}
	return later[len(later)-1], nil
}

// successors returns the chain of amendments after a verdict. It has no cycle, since each contains the previous hash.
func successors(h History, id treaty.Hash) (chain []Entry, err error) {
	for {
		next, err := h.Successor(id)
		if err != nil || next.ID.IsZero() {
			return chain, err
		}
		chain, id = append(chain, next), next.ID
	}
}

// Upholds reports whether an amendment repeats the outcome and party of the verdict that it supersedes.
func Upholds(amendment *treaty.Verdict, outcome treaty.Finding, party treaty.Party) bool {
	return amendment.Outcome == outcome && amendment.Party == party
}
