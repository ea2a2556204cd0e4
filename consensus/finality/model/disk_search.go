package model

import (
	"fmt"
	"slices"
	"strings"
)

// DiskResult is the outcome of a search with lost disks.
type DiskResult struct {
	States, Steps int
	// Violation names the assertion that failed, or is empty. Trace is a shortest run that leads to the failure, with
	// one step per line.
	Violation, Trace string
	// Resumed counts the states in which a nation has voted at the last height after backup mode. If there is none, the
	// search has not tested the end of backup mode.
	Resumed int
	// Forgotten counts the states in which a nation may sign at a height where it has lost statements of its own. The
	// nation could then contradict those statements (rules R1 to R3 in docs/developers/finality.md), even if the search
	// is too small to reach a conflict.
	Forgotten int
}

// Search visits every state within the bound, breadth first, until an assertion fails.
func (m *DiskModel) Search() (res DiskResult) {
	var path []diskState
	path, res.States, res.Steps = m.graph().walk(func(s *diskState, _ int) bool {
		if slices.ContainsFunc(s.nations[:], func(n diskNation) bool { return n.mode == resumed && n.onDisk != 0 }) {
			res.Resumed++
		}
		if slices.ContainsFunc(s.nations[:], func(n diskNation) bool {
			return n.mode == resumed && n.onDisk != n.signed
		}) {
			res.Forgotten++
		}
		res.Violation = m.violation(s)
		return res.Violation == ""
	})
	res.Trace = m.trace(m.graph().replay(path))
	return res
}

func (m *DiskModel) graph() graph[diskState, diskStep] {
	return graph[diskState, diskStep]{steps: m.steps, take: m.take, canonical: m.canonical}
}

// violation names the assertion that a state violates, or returns "".
func (m *DiskModel) violation(s *diskState) string {
	signed, _ := s.statements()
	if m.votes.Conflict(&signed) != "" {
		return fmt.Sprintf("two certificates at height %d", m.Heights)
	}
	if int(s.lost) >= m.votes.quorum-m.votes.liars {
		// So many disks are lost that all honest signers of a prepare certificate may have lost the entries. The check
		// below, that some nation still holds them, does not apply.
		return ""
	}
	for _, v := range values {
		holds := func(n diskNation) bool { return n.entries&v != 0 }
		if m.preparedBelow(&signed, m.Rounds, v) && !slices.ContainsFunc(s.nations[:], holds) {
			return "no honest nation holds the entries of a prepared checkpoint"
		}
	}
	return ""
}

// trace describes a run in the notation of Model.Trace.
func (m *DiskModel) trace(run []diskStep) string {
	var b strings.Builder
	var s diskState
	for _, t := range run {
		b.WriteString(m.describe(&s, t) + "\n")
		s = m.take(s, t)
	}
	return b.String()
}

func (m *DiskModel) describe(s *diskState, t diskStep) string {
	name := fmt.Sprintf("h%d", t.nation+1)
	switch t.action {
	case signLast:
		signed, _ := s.statements()
		return fmt.Sprintf("height %d: %s", m.Heights, m.votes.describeStep(&signed, t.vote))
	case commitLower:
		return fmt.Sprintf("height %d: %s commits", s.certified+1, name)
	case store:
		return fmt.Sprintf("height %d: %s stores the certificate", t.height, name)
	case lose:
		return name + " loses its disk"
	case reply:
		peer, from := s.nations[t.peer], ""
		if peer.inBackupMode() {
			from = ", in backup mode,"
		}
		return fmt.Sprintf("h%d%s replies to %s with height %d", t.peer+1, from, name, peer.stored)
	case resume:
		return name + " leaves backup mode"
	}
	return name + " rolls its Raft log back"
}
