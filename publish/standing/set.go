package standing

import (
	"cmp"
	"slices"

	"truceline/treaty"
)

// A Set holds verdicts in memory. The zero value is an empty set.
type Set struct {
	verdicts  map[treaty.Hash]*treaty.Verdict
	successor map[treaty.Hash]treaty.Hash // maps an amended verdict to the verdict that amends it
	first     map[treaty.Hash]treaty.Hash // the first verdict that was added for each incident
	amends    map[treaty.Hash]treaty.Hash // the incident that each incident amends
	unsourced map[treaty.Hash]bool
	announced map[treaty.Hash]bool
}

func put[V any](m *map[treaty.Hash]V, key treaty.Hash, value V) {
	if *m == nil {
		*m = map[treaty.Hash]V{}
	}
	(*m)[key] = value
}

// Add adds a verdict. The set need not contain the verdict that it amends.
func (s *Set) Add(id treaty.Hash, v *treaty.Verdict) {
	put(&s.verdicts, id, v)
	if !v.Amends.IsZero() {
		put(&s.successor, v.Amends, id)
	}
	if s.first[v.Incident].IsZero() {
		put(&s.first, v.Incident, id)
	}
}

// AddIncident records which earlier incident the given incident amends (reopens with late evidence), if any.
// [Set.Status] follows these references to an event's first incident when a verdict does not name that incident in
// Verdict.Case.
func (s *Set) AddIncident(id treaty.Hash, incident *treaty.Incident) {
	if !incident.Amends.IsZero() {
		put(&s.amends, id, incident.Amends)
	}
}

// Verdict returns the verdict with an id, or nil.
func (s *Set) Verdict(id treaty.Hash) *treaty.Verdict { return s.verdicts[id] }

// Superseded reports whether a verdict of the set amends the given one.
func (s *Set) Superseded(id treaty.Hash) bool { return !s.successor[id].IsZero() }

// Successor returns the verdict of the set that amends the given one, or the zero value.
func (s *Set) Successor(id treaty.Hash) Entry {
	return Entry{s.successor[id], s.verdicts[s.successor[id]]}
}

// Status returns how a verdict of the set relates to the other verdicts on its event, as [StatusOf] does.
func (s *Set) Status(id treaty.Hash) Status {
	status, _ := StatusOf(setHistory{s}, id, s.verdicts[id])
	return status
}

// MarkUnsourced records that a breach has lost its sources.
func (s *Set) MarkUnsourced(id treaty.Hash) { put(&s.unsourced, id, true) }

// Announce records that a verdict was withdrawn. The set need not contain the withdrawal.
func (s *Set) Announce(id treaty.Hash) { put(&s.announced, id, true) }

// Of returns what has become of a verdict of the set, as the function [Of] does.
func (s *Set) Of(id treaty.Hash) Result { return s.Continue(Result{Entry: Entry{id, s.verdicts[id]}}) }

// Continue is like [Result.Continue].
func (s *Set) Continue(r Result) Result {
	r, _ = r.Continue(setHistory{s})
	return r
}

// Chain returns a verdict of the set with all its predecessors and successors, oldest first.
func (s *Set) Chain(id treaty.Hash) (chain []Entry) {
	later, _ := Successors(setHistory{s}, id)
	for ; s.verdicts[id] != nil; id = s.verdicts[id].Amends {
		chain = append(chain, Entry{id, s.verdicts[id]})
	}
	slices.Reverse(chain)
	return append(chain, later...)
}

// setHistory implements History, and never fails.
type setHistory struct{ *Set }

func (s setHistory) Successor(verdict treaty.Hash) (Entry, error) {
	return s.Set.Successor(verdict), nil
}

func (s setHistory) FirstOfCase(v *treaty.Verdict) (incident, verdict treaty.Hash, err error) {
	incident = cmp.Or(v.Case, v.Incident)
	for !s.amends[incident].IsZero() {
		incident = s.amends[incident]
	}
	return incident, s.first[incident], nil
}

func (s setHistory) Unsourced(verdict treaty.Hash) (bool, error) { return s.unsourced[verdict], nil }

func (s setHistory) Announced(verdict treaty.Hash) bool { return s.announced[verdict] }
