package raftnet

import "github.com/hashicorp/raft"

// This file handles a follower that was restored to a certified point, and whose log begins after that point. A leader
// may believe that the follower is further behind. Raft would reject each request, and the leader would back off all
// the way to entry 1. The follower therefore acknowledges the certified entries without passing them to Raft.

// restored returns the certified point to which this Raft instance was last restored, or the zero value.
func (s *session) restored() position {
	if m := s.fsm.Load(); m != nil {
		return m.restored()
	}
	return position{}
}

// skipCertified removes from a request the entries at or below the restored point, which the follower acknowledges
// without having them in its log. It refuses a request whose entry at that point has another term than the certified
// one.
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
