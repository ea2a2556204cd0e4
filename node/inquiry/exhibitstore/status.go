package exhibitstore

import (
	"truceline/treaty"
)

// The states of a file.
const (
	Held     = "held"
	Fetching = "fetching"
	Absent   = "absent"
)

// Status is the state of one file on this node.
type Status struct {
	State    string `json:"state"`
	Received int64  `json:"received"`
	Size     int64  `json:"size"`
	// Problem says why a transfer is waiting, or why Mirror has not started it.
	Problem string `json:"problem,omitempty"`
}

// Status returns the state of a file without reading its content. An upload that is not filed yet counts as absent.
func (s *Store) Status(hash treaty.Hash) Status {
	// Read the HASH.wanted file first. A finishing transfer removes it after installing the content, so the opposite
	// order could miss both.
	f, err := s.own.readLabel(hash, wanted)
	if d, held := s.holder(hash); held {
		size := d.size(hash, content)
		return Status{State: Held, Received: size, Size: size}
	}
	received := max(0, s.own.size(hash, partial))
	s.mu.Lock()
	defer s.mu.Unlock()
	if err != nil {
		return Status{State: Absent, Problem: s.problems[hash]}
	}
	return Status{Fetching, received, f.Size, s.problems[hash]}
}

func (s *Store) setProblem(hash treaty.Hash, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err == nil {
		delete(s.problems, hash)
	} else {
		s.problems[hash] = err.Error()
	}
}

// Health lists the faults that need the operator.
type Health struct {
	// Damaged names the files that this node has lost and not yet fetched again.
	Damaged     []string `json:"damaged,omitempty"`
	CopyProblem string   `json:"copy_problem,omitempty"`
}

// Health returns the store's faults.
func (s *Store) Health() (h Health) {
	for _, f := range s.own.damaged() {
		h.Damaged = append(h.Damaged, f.String()+": "+f.Damage)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	h.CopyProblem = s.copyProblem
	return h
}
