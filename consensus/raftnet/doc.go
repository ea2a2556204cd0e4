// Package raftnet runs hashicorp/raft over libp2p streams, and binds every remote call to the peer's identity.
//
// An Applier receives each committed entry once and in order, between two calls of Restore. Only the leader of the
// current view can append. Every frame, queue and wait is bounded. Forbidden messages are refused before Raft sees
// them, and counted by peer and reason; guard.go lists the attacks.
//
// Package view chooses the leader, and package finality protects against a Byzantine one. An entry that Raft has
// committed is only ORDERED.
//
// The roster is the fixed Raft configuration, which is entry 1 of every log. A certified point is the Raft entry with
// which a certificate ends; a snapshot is such a certificate. A nudge is an empty AppendEntries that announces a commit
// at once.
//
// Group (group.go) runs Raft, which calls Transport (transport.go). A link (link.go) keeps one stream for each peer and
// class, and serve.go answers calls. frame.go, codec.go and compress.go define the bytes, follower.go sends nudges,
// and view.go makes Raft follow a view.
package raftnet
