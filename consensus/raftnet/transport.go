package raftnet

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
)

var (
	errClosed    = errors.New("raft transport is closed")
	errLaterTerm = errors.New("peer claims a later term; terms increase only with views")
	errTransfer  = errors.New("a leader cannot choose its successor")
)

// Transport carries Raft's calls between members. It outlives a Group's Raft instances, each of which uses it through
// its own session.
type Transport struct {
	self          string
	host          host.Host
	log           *slog.Logger
	timeout       time.Duration // the timeout of one call
	redialDelay   time.Duration // the delay after a failed dial
	byPeer        map[peer.ID]string
	guard         *guard
	prefix        string // the common prefix of the libp2p protocol IDs
	tamper        Tamper // nil for an honest member
	followers     map[string]*follower
	session       atomic.Pointer[session]
	view          atomic.Pointer[View]
	leaderHeardNs atomic.Int64 // when a request last came from the view's leader, in Unix nanoseconds
	// otherView is called for a member that is in an earlier view.
	otherView func(member string)

	heartbeat time.Duration

	mu       sync.Mutex
	incoming map[inboundKey]network.Stream
	served   map[inboundKey]int
	closed   bool
	wg       sync.WaitGroup
	stop     chan struct{}
}

// newTransport returns a transport that has registered its stream handlers on c.Host, and started one goroutine for
// each follower.
func newTransport(c *Config) *Transport {
	t := &Transport{
		self: c.Self, host: c.Host, log: c.Log, timeout: c.Timing.callTimeout(),
		redialDelay: min(max(c.Timing.Heartbeat/6, 20*time.Millisecond), 500*time.Millisecond),
		byPeer:      map[peer.ID]string{},
		prefix:      "/truceline/" + hex.EncodeToString(c.Net.Digest[:8]) + "/raft/", tamper: c.Tamper,
		heartbeat: c.Timing.Heartbeat,
		guard:     newGuard(c), otherView: c.OtherView,
		followers: map[string]*follower{}, incoming: map[inboundKey]network.Stream{}, served: map[inboundKey]int{},
		stop: make(chan struct{}),
	}
	t.view.Store(&c.View)
	for _, m := range c.Members {
		t.byPeer[m.Peer] = m.ID
		if m.ID != c.Self {
			t.followers[m.ID] = newFollower(t, m)
		}
	}
	for _, f := range t.followers {
		t.spawn(f.run)
	}
	for k := class(0); k < classes; k++ {
		t.host.SetStreamHandler(t.protocol(k), t.accept(k))
	}
	return t
}

// spawn runs f in a goroutine that close waits for. It returns false, and does not run f, if the transport is closed.
func (t *Transport) spawn(f func()) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.closed {
		return false
	}
	t.wg.Go(f)
	return true
}

// dropLinks resets all outgoing streams, and fails their pending calls.
func (t *Transport) dropLinks() {
	for _, f := range t.followers {
		for _, l := range f.links {
			l.drop()
		}
	}
}

// close ends every stream and waits for their goroutines. A second close is harmless.
func (t *Transport) close() {
	t.mu.Lock()
	if t.closed {
		t.mu.Unlock()
		return
	}
	t.closed = true
	close(t.stop)
	streams := t.incoming
	t.incoming = map[inboundKey]network.Stream{}
	t.mu.Unlock()
	for k := class(0); k < classes; k++ {
		t.host.RemoveStreamHandler(t.protocol(k))
	}
	for _, s := range streams {
		_ = s.Reset()
	}
	t.dropLinks()
	t.wg.Wait()
}

// Refused returns the number of messages that were refused, delayed or hidden from Raft, by member (or peer identity)
// and reason.
func (t *Transport) Refused() map[string]map[string]uint64 {
	t.guard.mu.Lock()
	defer t.guard.mu.Unlock()
	out := map[string]map[string]uint64{}
	for who, whys := range t.guard.refusals {
		out[who] = map[string]uint64{}
		for why, n := range whys {
			out[who][string(why)] = n
		}
	}
	return out
}

// session is the raft.Transport of one Raft instance. Raft closes it on Shutdown. That fails the instance's calls, but
// leaves the stream handlers in place for the next instance.
type session struct {
	*Transport
	view   View
	rpcs   chan raft.RPC
	done   chan struct{}
	once   sync.Once
	ctx    context.Context
	cancel context.CancelFunc
	raft   atomic.Pointer[raft.Raft]
	fsm    atomic.Pointer[fsm]
}

var (
	_ raft.Transport   = (*session)(nil)
	_ raft.WithPreVote = (*session)(nil)
	_ raft.WithClose   = (*session)(nil)
)

func (t *Transport) newSession() *session {
	s := &session{Transport: t, view: *t.view.Load(), rpcs: make(chan raft.RPC), done: make(chan struct{})}
	s.ctx, s.cancel = context.WithCancel(context.Background())
	t.session.Store(s)
	return s
}

// Close ends the session. It is idempotent, because both Raft and the Group call it.
func (s *session) Close() error {
	s.once.Do(func() {
		s.session.CompareAndSwap(s, nil)
		close(s.done)
		s.cancel()
		s.dropLinks()
	})
	return nil
}

// applied returns the highest index that Raft has passed to the state machine. s may be nil.
func (s *session) applied() uint64 {
	if s == nil {
		return 0
	}
	if r := s.raft.Load(); r != nil {
		return r.AppliedIndex()
	}
	return 0
}

// Consumer returns the channel of incoming requests that have passed the guard.
func (s *session) Consumer() <-chan raft.RPC { return s.rpcs }

// LocalAddr returns this member's ID, which serves as its address because libp2p does the routing.
func (s *session) LocalAddr() raft.ServerAddress { return raft.ServerAddress(s.self) }

// EncodePeer returns the address as bytes.
func (s *session) EncodePeer(_ raft.ServerID, a raft.ServerAddress) []byte { return []byte(a) }

// DecodePeer returns the bytes as an address.
func (s *session) DecodePeer(b []byte) raft.ServerAddress { return raft.ServerAddress(b) }

// SetHeartbeatHandler ignores the handler, so that heartbeats go through Raft's main loop like other requests. Raft's
// heartbeat handler would run concurrently with that loop, and change the term and state without a lock (hashicorp/raft
// #695).
func (s *session) SetHeartbeatHandler(func(raft.RPC)) {}

// roundTrip sends one call and waits for its answer.
func (s *session) roundTrip(id raft.ServerID, c class, req any, data []byte) (any, error) {
	f := s.followers[string(id)]
	if f == nil {
		return nil, fmt.Errorf("%s is not a member", id)
	}
	type result struct {
		reply any
		err   error
	}
	ch := make(chan result, 1)
	err := f.links[c].send(s.ctx, &call{req: req, data: data, done: func(r any, err error) {
		ch <- result{r, err}
	}}, true)
	if err != nil {
		return nil, err
	}
	select {
	case r := <-ch:
		return r.reply, r.err
	case <-s.done:
		return nil, errClosed
	}
}

// claimsLaterTerm reports whether a reply claims a later term than the request's, and if so counts a refusal. An honest
// member never makes that claim, because only a view's leader starts terms.
func (t *Transport) claimsLaterTerm(id raft.ServerID, ours, claimed uint64) bool {
	if claimed <= ours {
		return false
	}
	t.guard.countRefusal(string(id), maskedTerm)
	return true
}

// AppendEntries sends entries, or a heartbeat on a stream of its own.
func (s *session) AppendEntries(
	id raft.ServerID, _ raft.ServerAddress, a *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse,
) error {
	c := classAppend
	if a.PrevLogEntry == 0 && a.PrevLogTerm == 0 && len(a.Entries) == 0 && a.LeaderCommitIndex == 0 {
		c = classHeartbeat
	}
	for rest, room := a, firstPartBytes; rest != nil; {
		var part *raft.AppendEntriesRequest
		part, rest = splitRequest(rest, room)
		sent := time.Now()
		r, err := s.roundTrip(id, c, part, nil)
		if err != nil {
			return err
		}
		*resp = *r.(*raft.AppendEntriesResponse)
		if s.claimsLaterTerm(id, a.Term, resp.Term) {
			return errLaterTerm
		}
		if !resp.Success {
			return s.followers[string(id)].checkRejection(a, resp)
		}
		s.followers[string(id)].recordLatency(part, sent)
		s.followers[string(id)].recordAck(part)
		if time.Since(sent) < s.timeout/4 {
			room = min(2*room, maxAppendFrame-appendHeaderRoom)
		}
	}
	return nil
}

// InstallSnapshot sends a snapshot, which is one certificate, in a single frame.
func (s *session) InstallSnapshot(
	id raft.ServerID, _ raft.ServerAddress, a *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader,
) error {
	b, err := io.ReadAll(io.LimitReader(data, MaxSnapshot+1))
	if err != nil || len(b) > MaxSnapshot || int64(len(b)) != a.Size {
		return fmt.Errorf("raft snapshot of %d bytes (declared as %d) cannot be sent: %w", len(b), a.Size,
			errors.Join(err, errFrame))
	}
	r, err := s.roundTrip(id, classSnapshot, a, b)
	if err != nil {
		return err
	}
	*resp = *r.(*raft.InstallSnapshotResponse)
	if s.claimsLaterTerm(id, a.Term, resp.Term) {
		return errLaterTerm
	}
	if resp.Success { // a successful install acknowledges the snapshot's last entry
		s.followers[string(id)].recordAck(&raft.AppendEntriesRequest{
			Term: a.Term, PrevLogEntry: a.LastLogIndex,
			PrevLogTerm: a.LastLogTerm,
		})
	}
	return nil
}

// TimeoutNow always fails. Leadership cannot be transferred, because the view determines the leader.
func (s *session) TimeoutNow(
	raft.ServerID, raft.ServerAddress, *raft.TimeoutNowRequest, *raft.TimeoutNowResponse,
) error {
	return errTransfer
}

// firstPartBytes is the size of the first part of a long AppendEntries. A frame that misses its deadline is sent again
// from its start, so on a slow connection a large frame would never arrive. The parts double in size while replies are
// fast.
const firstPartBytes = 64 << 10

// splitRequest splits a request in two. `head` has as many entries as fit into `room` bytes, but at least one. `rest`
// has the remaining entries, and is nil if there are none.
func splitRequest(a *raft.AppendEntriesRequest, room int) (head, rest *raft.AppendEntriesRequest) {
	for n, e := range a.Entries {
		room -= len(e.Data) + entryHead
		if room >= 0 || n == 0 {
			continue
		}
		first, second := *a, *a
		first.Entries, second.Entries = a.Entries[:n], a.Entries[n:]
		second.PrevLogEntry, second.PrevLogTerm = a.Entries[n-1].Index, a.Entries[n-1].Term
		return &first, &second
	}
	return a, nil
}
