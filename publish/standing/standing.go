// Package standing decides which verdict on an event is valid. It is the readers' counterpart of consensus/tally:
//
//   - A verdict supersedes the verdict that it amends.
//   - If an event already has a verdict, a later INCONCLUSIVE that amends no verdict leaves the current verdict valid.
//   - A withdrawal annuls a finding for good, and so does an inquiry that overturns a breach. The tally may accept a
//     later verdict on the same event: by inquiry, or under rules 1. That verdict stands as a new finding, and does not
//     revive the annulled one.
//
// [Of] says what has become of a finding, and every reader switches on its [Change]. The functions read any History,
// such as a node's index. A Set is a History in memory.
package standing

import (
	"truceline/treaty"
)

// Entry is a verdict with its id. The zero value means that there is no verdict.
type Entry struct {
	ID      treaty.Hash
	Verdict *treaty.Verdict
}

// IsWithdrawal reports whether e withdraws an earlier verdict.
func (e Entry) IsWithdrawal() bool { return e.Verdict != nil && e.Verdict.Withdrawn }

// History looks up the verdicts of a ledger. Its methods return the zero value if they find nothing.
type History interface {
	// Successor returns the verdict that amends the given one.
	Successor(verdict treaty.Hash) (Entry, error)
	// FirstOfCase returns the first incident that was proposed for v's event, and the first verdict on that incident.
	FirstOfCase(v *treaty.Verdict) (incident, verdict treaty.Hash, err error)
	// Unsourced reports whether retracted exhibits have left a breach by inquiry with too few sources.
	Unsourced(verdict treaty.Hash) (bool, error)
	// Announced reports whether a consultation's entry announces the verdict's withdrawal. A history that has all
	// verdicts need not say so.
	Announced(verdict treaty.Hash) bool
}

// Status relates a verdict to the other verdicts on its event.
type Status struct {
	// Successor is the verdict that directly supersedes this verdict.
	Successor Entry
	// YieldsTo is set if this verdict is an INCONCLUSIVE that leaves an earlier verdict on the same event valid. It is
	// the id of that earlier verdict.
	YieldsTo treaty.Hash
}

// Superseded reports whether a later verdict amends the verdict.
func (s Status) Superseded() bool { return !s.Successor.ID.IsZero() }

// Stands reports whether this is the currently valid verdict on its event. A withdrawal can be the valid verdict too.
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
	current, err := Current(h, Entry{ID: first})
	s.YieldsTo = current.ID
	return s, err
}

// Current returns the currently valid verdict on e's event: the last in the chain of verdicts that supersede e, or e
// itself.
func Current(h History, e Entry) (Entry, error) {
	later, err := Successors(h, e.ID)
	if len(later) == 0 {
		return e, err
	}
	return later[len(later)-1], err
}

// IsSuperseded reports whether a later verdict takes the place of the given one. Its finding may still stand (see [Of]).
func IsSuperseded(h History, id treaty.Hash) (bool, error) {
	next, err := h.Successor(id)
	return !next.ID.IsZero(), err
}

// Successors returns the chain of verdicts that supersede the given verdict, oldest first. The chain has no cycle,
// since each verdict contains the hash of the verdict that it supersedes.
func Successors(h History, id treaty.Hash) (chain []Entry, err error) {
	for {
		next, err := h.Successor(id)
		if err != nil || next.ID.IsZero() {
			return chain, err
		}
		chain, id = append(chain, next), next.ID
	}
}
