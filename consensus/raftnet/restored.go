package raftnet

import "github.com/hashicorp/raft"

// This file handles a follower that was restored from a certificate, so that its Raft log lacks the certified entries.
// A leader may not know that, and send some of those entries. The follower's Raft would reject each such request, and
// the leader would retry with ever earlier entries, all the way back to entry 1. The follower therefore acknowledges
// the certified entries without passing them to Raft.

// restored returns the certified Raft entry to which this Raft instance was last restored, or the zero value.
func (s *session) restored() position {
	if m := s.fsm.Load(); m != nil {
		return m.restored()
	}
	return position{}
}

// skipCertified removes from a request the entries that are covered by the certificate from which this follower was
// restored. The follower acknowledges those entries without having them in its log. The request is refused if it
// disagrees with the certificate about the term of the last certified entry.
func (s *session) skipCertified(a *raft.AppendEntriesRequest) refusal {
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
