// Package raftlog stores the log, term and vote of hashicorp/raft in Pebble, and presents the latest certified
// checkpoint to Raft as a snapshot.
//
// A write is synced when StoreLogs, Set or DeleteRange returns nil. Indexes have no gaps. Certified entries are never
// truncated, whatever term a leader claims. After one failure the store stays failed, and calls Config.OnFatal.
//
// hashicorp/raft never rolls back a state machine, so Config.OnTruncate tells the node to rebuild its tentative layer.
// RestoreCommittedLogs must stay off: with it, hashicorp/raft v1.8.0 loses its configuration on restart and can
// deadlock.
//
// The keys are:
//
//	'r' 'l' index (8 bytes, big-endian)   one log entry, see encode.go
//	'r' 's' name                          one stable value: term, vote, or this nation's signed vote
package raftlog
