// Package raftlog stores the log, term and vote of hashicorp/raft in Pebble, and presents the latest certificate to
// Raft as a snapshot. The certified point is the Raft entry with which that certificate's checkpoint ends.
//
// A write is synced when StoreLogs, Set or DeleteRange returns nil. Indexes have no gaps. Certified entries are never
// truncated, whatever term a leader claims. After a failed write the store calls Config.OnFatal, and refuses all
// further writes.
//
// hashicorp/raft never rolls back a state machine, so Config.OnTruncate notifies the node, which rebuilds its tentative
// layer. RestoreCommittedLogs must stay off: with it, hashicorp/raft v1.8.0 loses its configuration on restart and can
// deadlock.
//
// The keys are:
//
//	'r' 'l' index (8 bytes, big-endian)   one log entry, see encode.go
//	'r' 's' name                          one value of the stable store, such as the term or the vote
package raftlog
