package raftnet

import "github.com/hashicorp/raft"

// behind.go is for a node that was restored to a certified point, whose log begins behind it. A leader may take it to
// be further back, and step back itself with every answer that raft gives then, down to the founding entry; what the
// node has is certified, so it says so.

// restored is the certified point that this run of raft was restored to last; zero for none.
func (s *session) restored() place {
	if m := s.fsm.Load(); m != nil {
		return m.restored()
	}
	return place{}
}

// skip leaves out of a request what lies at or below that point: to that part the answer is yes, whoever asks. Only a
// leader that has the certified entry may go on from there.
func (s *session) skip(a *raft.AppendEntriesRequest) refusal {
	at := s.restored()
	if a.PrevLogEntry >= at.index || len(a.Entries) == 0 {
		return allowed
	}
	known := at.index - a.PrevLogEntry
	if known <= uint64(len(a.Entries)) && a.Entries[known-1].Term != at.term {
		return refusedOrder
	}
	a.Entries = a.Entries[min(known, uint64(len(a.Entries))):]
	a.PrevLogEntry, a.PrevLogTerm = at.index, at.term
	return allowed
}
