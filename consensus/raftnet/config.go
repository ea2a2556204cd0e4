package raftnet

import (
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/hashicorp/raft"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/peer"

	"truceline/treaty"
)

const (
	// MaxEntry bounds the data of one entry. It equals raft.SuggestedMaxDataSize, which Raft does not enforce.
	MaxEntry = 512 << 10
	// maxAppendEntries bounds the entries of one AppendEntries. It is also Raft's own limit.
	maxAppendEntries = 1024
	// maxMembers bounds the members of the Raft configuration.
	maxMembers = 64
	// maxName bounds a member's ID on the wire.
	maxName = 32
)

// Member is one nation's node. ID is the nation's code, which also serves as Raft's server ID and address.
type Member struct {
	ID   string
	Peer peer.ID
}

// Applier is the state machine. It is called from one goroutine, in order, and must not call Reopen or Close.
type Applier interface {
	// Apply applies one committed entry. It cannot fail: the state machine must handle invalid data itself.
	Apply(index, term uint64, data []byte)
	// Restore discards the current state, and moves back or forward to the certificate in data.
	Restore(data []byte) error
}

// LogStore is a raft log without gaps.
type LogStore interface {
	raft.LogStore
	raft.MonotonicLogStore
}

// Timing holds Raft's timeouts.
type Timing struct {
	// Heartbeat is Raft's heartbeat timeout, within which a leader sends ten heartbeats. If a view's leader steps down
	// because Lease has expired, it leads again after one or two heartbeat timeouts.
	Heartbeat time.Duration
	// Election is Raft's election timeout. It is also the period of the rate limits on each member.
	Election time.Duration
	// Lease is how long a leader may fail to reach a majority before it steps down.
	Lease time.Duration
	// Commit is the interval at which an idle leader repeats its commit index. Commits are also announced at once
	// (follower.go), so the repetition only makes up for lost messages. It causes most of an idle network's traffic.
	Commit time.Duration
}

// DefaultTiming returns timeouts that suit a wide-area network and a slow disk.
func DefaultTiming() Timing {
	return Timing{
		Heartbeat: 3 * time.Second, Election: 3 * time.Second, Lease: 2 * time.Second,
		Commit: 500 * time.Millisecond,
	}
}

// callTimeout returns the timeout of one remote call. It is long enough that a slow disk is not mistaken for a dead
// peer.
func (t Timing) callTimeout() time.Duration {
	return min(max(2*t.Heartbeat, 2*time.Second), 10*time.Second)
}

// Config holds the dependencies and settings of a Group.
type Config struct {
	Self    string
	Members []Member
	// Net is the accord's network. Members must list exactly its nations.
	Net *treaty.Network
	// View is the view in which the group starts.
	View View
	// OtherView is called when a member turns out to be in an earlier view than this node. That member needs to be sent
	// the proof of the current view. OtherView must not block.
	OtherView func(member string)
	// Host carries the streams. Its peerstore must hold the members' addresses.
	Host      host.Host
	Logs      LogStore
	Stable    raft.StableStore
	Snapshots raft.SnapshotStore
	Applier   Applier
	Log       *slog.Logger
	Timing    Timing
	// MaxAppendEntries is the most entries in one AppendEntries; 0 means 512.
	MaxAppendEntries int
	// Certified returns the index and term of the Raft entry with which the last certificate ends.
	Certified func() (index, term uint64)
	// Accept verifies a leader's snapshot before Raft sees it: data must be a certificate that ends with exactly the
	// given entry. Accept must not store the certificate.
	Accept func(index, term uint64, data []byte) error
	// Tamper makes this member hostile. It must be nil unless the accord is an exercise.
	Tamper Tamper
	// OnFatal is called once if Raft cannot continue because its store has failed. The node must then stop. OnFatal
	// runs on Raft's main goroutine, so it must not block.
	OnFatal func(error)
}

// Validate returns an error that lists every invalid field.
func (c *Config) Validate() error {
	var errs []error
	need := func(ok bool, what string) {
		if !ok {
			errs = append(errs, errors.New(what))
		}
	}
	need(c.Host != nil, "Host is missing")
	need(c.Logs != nil && c.Stable != nil && c.Snapshots != nil, "a store is missing (Logs, Stable, Snapshots)")
	need(c.Logs == nil || c.Logs.IsMonotonic(), "Logs must be monotonic")
	need(c.Applier != nil, "Applier is missing")
	need(c.Certified != nil && c.Accept != nil, "Certified or Accept is missing")
	need(c.Net != nil && c.OtherView != nil, "Net or OtherView is missing")
	if c.Net != nil {
		need(c.Net.N == len(c.Members), fmt.Sprintf("%d members, the accord has %d", len(c.Members), c.Net.N))
		for _, m := range c.Members {
			need(c.Net.Index(treaty.Nation(m.ID)) >= 0, fmt.Sprintf("member %s is not in the accord", m.ID))
		}
	}
	need(c.Log != nil, "Log is missing")
	need(c.Tamper == nil || c.Net != nil && c.Net.Accord.Exercise,
		"a member may be made hostile in an exercise only: remove Tamper")
	need(c.OnFatal != nil, "OnFatal is missing")
	need(c.MaxAppendEntries >= 0 && c.MaxAppendEntries <= maxAppendEntries,
		fmt.Sprintf("MaxAppendEntries is %d, want 0 to %d", c.MaxAppendEntries, maxAppendEntries))
	need(len(c.Members) > 0 && len(c.Members) <= maxMembers,
		fmt.Sprintf("%d members, want 1 to %d", len(c.Members), maxMembers))
	ids, peers := map[string]bool{}, map[peer.ID]bool{}
	for _, m := range c.Members {
		need(m.ID != "" && len(m.ID) <= maxName, fmt.Sprintf("member ID %q must have 1 to %d bytes", m.ID, maxName))
		need(m.Peer != "", fmt.Sprintf("member %s has no peer identity", m.ID))
		need(!ids[m.ID] && !peers[m.Peer], fmt.Sprintf("member %s or its key is listed twice", m.ID))
		ids[m.ID], peers[m.Peer] = true, true
		if m.ID == c.Self && c.Host != nil {
			need(m.Peer == c.Host.ID(), fmt.Sprintf("the host's identity is not that of member %s: wrong node key",
				m.ID))
		}
	}
	need(ids[c.Self], fmt.Sprintf("self %q is not a member", c.Self))
	t := c.Timing
	need(t.Commit >= time.Millisecond && t.Lease >= 5*time.Millisecond && t.Lease <= t.Heartbeat &&
		t.Heartbeat <= t.Election,
		fmt.Sprintf("timing %+v: want Commit >= 1 ms, 5 ms <= Lease <= Heartbeat <= Election", t))
	if len(errs) > 0 {
		return fmt.Errorf("raft group: %w", errors.Join(errs...))
	}
	return nil
}

// roster returns the only Raft configuration that the group ever has: all members as voters, in the accord's order. Its
// encoding is the same on every node.
func (c *Config) roster() raft.Configuration {
	var r raft.Configuration
	for _, m := range c.Members {
		r.Servers = append(r.Servers, raft.Server{
			Suffrage: raft.Voter, ID: raft.ServerID(m.ID), Address: raft.ServerAddress(m.ID),
		})
	}
	return r
}

// Roster returns the Raft configuration of the given members, which a snapshot store must report.
func Roster(members []Member) raft.Configuration { return (&Config{Members: members}).roster() }
