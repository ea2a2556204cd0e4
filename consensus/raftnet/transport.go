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
	"github.com/libp2p/go-libp2p/core/protocol"
)

var (
	errClosed   = errors.New("raft transport is closed")
	errMasked   = errors.New("peer claims a later term; terms increase only with views")
	errTransfer = errors.New("a leader cannot choose its successor")
)

// Transport carries raft's calls. It outlives the raft instances of a Group: each gets a session on it.
type Transport struct {
	self    string
	host    host.Host
	log     *slog.Logger
	timeout time.Duration // of one call
	pause   time.Duration // between dials
	byPeer  map[peer.ID]string
	guard   *guard
	prefix  string // of the protocols' names
	tamper  Tamper // nil for an honest member
	to      map[string]*follower
	session atomic.Pointer[session]
	view    atomic.Pointer[View]
	heard   atomic.Int64 // when the view's leader was heard last, in Unix nanoseconds
	// otherView is told of a member that works in an earlier view.
	otherView func(member string)

	heartbeat time.Duration

	mu     sync.Mutex
	in     map[inbound]network.Stream
	served map[inbound]int
	closed bool
	wg     sync.WaitGroup
	stop   chan struct{}
}

// newTransport takes the host's raft protocols.
func newTransport(c *Config) *Transport {
	t := &Transport{
		self: c.Self, host: c.Host, log: c.Log, timeout: c.Timing.call(),
		pause:  min(max(c.Timing.Heartbeat/6, 20*time.Millisecond), 500*time.Millisecond),
		byPeer: map[peer.ID]string{},
		prefix: "/truceline/" + hex.EncodeToString(c.Net.Digest[:8]) + "/raft/", tamper: c.Tamper,
		heartbeat: c.Timing.Heartbeat,
		guard:     newGuard(c), otherView: c.OtherView,
		to: map[string]*follower{}, in: map[inbound]network.Stream{}, served: map[inbound]int{},
		stop: make(chan struct{}),
	}
	t.view.Store(&c.View)
	for _, m := range c.Members {
		t.byPeer[m.Peer] = m.ID
		if m.ID != c.Self {
			t.to[m.ID] = newFollower(t, m)
		}
	}
	for _, f := range t.to {
		t.track(f.run)
	}
	for k := class(0); k < classes; k++ {
		t.host.SetStreamHandler(t.protocol(k), t.accept(k))
	}
	return t
}

// protocol names a class's streams, the accord and the version of the frames.
func (t *Transport) protocol(c class) protocol.ID { return protocol.ID(t.prefix + c.String() + "/3") }

// track runs f and makes Close wait for it; false after Close.
func (t *Transport) track(f func()) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.closed {
		return false
	}
	t.wg.Go(f)
	return true
}

// dropLinks fails every call under way.
func (t *Transport) dropLinks() {
	for _, f := range t.to {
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
	streams := t.in
	t.in = map[inbound]network.Stream{}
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

// Refused counts what peers sent and was refused (or corrected), by member (or peer identity) and reason.
func (t *Transport) Refused() map[string]map[string]uint64 {
	t.guard.mu.Lock()
	defer t.guard.mu.Unlock()
	out := map[string]map[string]uint64{}
	for who, whys := range t.guard.counted {
		out[who] = map[string]uint64{}
		for why, n := range whys {
			out[who][string(why)] = n
		}
	}
	return out
}

// session is the transport as one raft instance sees it: closing it, which raft does on Shutdown, ends the instance's
// calls and leaves the streams' handlers to the next one.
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

func (t *Transport) attach() *session {
	s := &session{Transport: t, view: *t.view.Load(), rpcs: make(chan raft.RPC), done: make(chan struct{})}
	s.ctx, s.cancel = context.WithCancel(context.Background())
	t.session.Store(s)
	return s
}

// Close ends the session; raft and the Group both call it.
func (s *session) Close() error {
	s.once.Do(func() {
		s.session.CompareAndSwap(s, nil)
		close(s.done)
		s.cancel()
		s.dropLinks()
	})
	return nil
}

// applied is the highest index that raft has handed to the state machine.
func (s *session) applied() uint64 {
	if s == nil {
		return 0
	}
	if r := s.raft.Load(); r != nil {
		return r.AppliedIndex()
	}
	return 0
}

// Consumer gives raft the requests that passed the guard.
func (s *session) Consumer() <-chan raft.RPC { return s.rpcs }

// LocalAddr is the member's ID: libp2p finds the way to it.
func (s *session) LocalAddr() raft.ServerAddress { return raft.ServerAddress(s.self) }

// EncodePeer is the address.
func (s *session) EncodePeer(_ raft.ServerID, a raft.ServerAddress) []byte { return []byte(a) }

// DecodePeer is the address.
func (s *session) DecodePeer(b []byte) raft.ServerAddress { return raft.ServerAddress(b) }

// SetHeartbeatHandler does nothing: raft would run the handler beside its main loop, where it changes term and state
// without a lock (hashicorp/raft #695). Heartbeats go through the main loop like every other request.
func (s *session) SetHeartbeatHandler(func(raft.RPC)) {}

// roundTrip sends one call and waits for its answer.
func (s *session) roundTrip(id raft.ServerID, c class, req any, data []byte) (any, error) {
	f := s.to[string(id)]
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

// claims reports whether an answer claims a later term than this leader's. No honest member does: terms rise by views
// alone.
func (t *Transport) claims(id raft.ServerID, ours, claimed uint64) bool {
	if claimed <= ours {
		return false
	}
	t.guard.note(string(id), maskedTerm)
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
	for rest, room := a, firstPart; rest != nil; {
		var part *raft.AppendEntriesRequest
		part, rest = cut(rest, room)
		sent := time.Now()
		r, err := s.roundTrip(id, c, part, nil)
		if err != nil {
			return err
		}
		*resp = *r.(*raft.AppendEntriesResponse)
		if s.claims(id, a.Term, resp.Term) {
			return errMasked
		}
		if !resp.Success {
			return s.to[string(id)].wentBack(a, resp)
		}
		s.to[string(id)].wrote(part, sent)
		s.to[string(id)].acknowledged(part)
		if time.Since(sent) < s.timeout/4 {
			room = min(2*room, maxAppendFrame-appendRoom)
		}
	}
	return nil
}

// InstallSnapshot sends a certificate, whole, in one frame.
func (s *session) InstallSnapshot(
	id raft.ServerID, _ raft.ServerAddress, a *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader,
) error {
	b, err := io.ReadAll(io.LimitReader(data, MaxSnapshot+1))
	if err != nil || len(b) > MaxSnapshot || int64(len(b)) != a.Size {
		return fmt.Errorf("raft snapshot of %d bytes (says %d) cannot be sent: %w", len(b), a.Size,
			errors.Join(err, errFrame))
	}
	r, err := s.roundTrip(id, classSnapshot, a, b)
	if err != nil {
		return err
	}
	*resp = *r.(*raft.InstallSnapshotResponse)
	if s.claims(id, a.Term, resp.Term) {
		return errMasked
	}
	if resp.Success { // it has that entry, as if it had been sent
		s.to[string(id)].acknowledged(&raft.AppendEntriesRequest{
			Term: a.Term, PrevLogEntry: a.LastLogIndex,
			PrevLogTerm: a.LastLogTerm,
		})
	}
	return nil
}

// TimeoutNow has no frame: nobody here asks a peer to stand for election.
func (s *session) TimeoutNow(
	raft.ServerID, raft.ServerAddress, *raft.TimeoutNowRequest, *raft.TimeoutNowResponse,
) error {
	return errTransfer
}

// firstPart is the size in bytes of the first part of a long AppendEntries. A frame that misses its deadline is sent
// again from its start, so on a slow link a large one would never arrive. The parts grow while they are answered fast.
const firstPart = 64 << 10

// cut splits a request into a head of at most room bytes of entries, but at least one entry, and the rest. The rest is
// nil if the head is the whole request.
func cut(a *raft.AppendEntriesRequest, room int) (head, rest *raft.AppendEntriesRequest) {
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
