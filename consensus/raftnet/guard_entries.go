package raftnet

import (
	"bytes"

	"github.com/hashicorp/raft"
)

// checkSnapshot refuses a leader's snapshot unless it is a valid certificate above the applied index. If a member sends
// a second snapshot within one election timeout, the member is told to retry later.
func (g *guard) checkSnapshot(from string, r *snapshotCall, applied uint64) refusal {
	switch {
	case !bytes.Equal(r.Configuration, g.config) || r.ConfigurationIndex != 1:
		return refusedConfig
	case r.SnapshotVersion != 1 || r.LastLogIndex == 0 || r.LastLogTerm == 0 || r.LastLogTerm > r.Term:
		return refusedSnapshot
	case r.LastLogIndex <= applied:
		return refusedSnapshot // restoring this snapshot would roll the state machine back
	case g.accept(r.LastLogIndex, r.LastLogTerm, r.data) != nil:
		return refusedSnapshot
	case !g.consume(g.snaps, from, 1):
		return delayedSnapshot
	}
	return allowed
}

// checkEntries refuses entries that Raft must not store, or that would make it panic.
func (g *guard) checkEntries(a *raft.AppendEntriesRequest) refusal {
	if len(a.Entries) > maxAppendEntries {
		return refusedSize
	}
	if a.PrevLogTerm > a.Term || (a.PrevLogEntry == 0) != (a.PrevLogTerm == 0) || a.PrevLogEntry >= 1<<62 {
		return refusedOrder
	}
	term := a.PrevLogTerm
	for i, e := range a.Entries {
		switch {
		case e.Index != a.PrevLogEntry+1+uint64(i) || e.Term == 0 || e.Term < term || e.Term > a.Term:
			return refusedOrder
		case len(e.Data) > MaxEntry || len(e.Extensions) > 0 || !e.AppendedAt.IsZero():
			return refusedSize
		}
		switch e.Type {
		case raft.LogCommand, raft.LogNoop:
			if e.Index == 1 {
				return refusedConfig // entry 1 must be the configuration
			}
			if noop := e.Type == raft.LogNoop; noop != (len(e.Data) == 0) || noop != (e.Term > term) {
				return refusedSize // each term begins with one Noop, and only a Noop is empty
			}
		case raft.LogConfiguration:
			if e.Index != 1 || e.Term != 1 || !bytes.Equal(e.Data, g.config) {
				return refusedConfig
			}
		default:
			return refusedEntry
		}
		term = e.Term
	}
	return allowed
}
