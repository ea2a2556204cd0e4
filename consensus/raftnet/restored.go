package raftnet

import "github.com/hashicorp/raft"

// This file handles a follower that was restored from a certificate, and whose Raft log begins after the certified
// entries. A leader may believe that the follower is further behind. Raft would reject each request, and the leader
// would back off all the way to entry 1. The follower therefore acknowledges the certified entries without passing them
// to Raft.

// restored returns the certified Raft entry to which this Raft instance was last restored, or the zero value.
func (s *session) restored() position {
	if m := s.fsm.Load(); m != nil {
		return m.restored()
	}
	return position{}
}

// skipCertified removes from a request the entries that the restored certificate already covers. The follower
// acknowledges those entries without having them in its log. skipCertified refuses the request if it gives the last
// certified entry another term than the certificate does.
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
