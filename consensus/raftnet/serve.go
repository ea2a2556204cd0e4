package raftnet

import (
	"bytes"
	"context"
	"errors"
	"io"
	"log/slog"
	"time"

	"github.com/hashicorp/raft"
	"github.com/libp2p/go-libp2p/core/network"
)

// idleStream is the idle timeout of an incoming stream. A leader writes many times a second.
const idleStream = 2 * time.Minute

// inboundKey identifies an incoming stream. A member has one stream each for heartbeats, entries and snapshots. A new
// stream replaces the member's old stream of the same kind.
type inboundKey struct {
	from  string
	class class
}

// maxServed bounds the handlers that run at once for one member and one kind of stream (heartbeats, entries or
// snapshots). The current stream has one handler, and a replaced stream keeps its handler while Raft processes its last
// request. An honest member needs one handler, and briefly more after a reconnection.
const maxServed = 4

// accept returns the handler for incoming streams of one kind: heartbeats, entries or snapshots.
func (t *Transport) accept(c class) network.StreamHandler {
	return func(s network.Stream) {
		from, ok := t.byPeer[s.Conn().RemotePeer()]
		if !ok || from == t.self {
			t.guard.countRefusal(s.Conn().RemotePeer().String(), refusedStranger)
			_ = s.Reset()
			return
		}
		if t.guard.tooManyFaults(from) {
			_ = s.Reset()
			return
		}
		key := inboundKey{from, c}
		t.mu.Lock()
		if t.closed || t.served[key] >= maxServed {
			t.mu.Unlock()
			_ = s.Reset()
			return
		}
		old := t.incoming[key]
		t.incoming[key] = s
		t.served[key]++
		t.wg.Add(1)
		t.mu.Unlock()
		defer t.wg.Done()
		if old != nil {
			_ = old.Reset()
		}
		err := t.serve(s, from, c)
		_ = s.Reset()
		t.mu.Lock()
		t.served[key]--
		if t.incoming[key] == s {
			delete(t.incoming, key)
		}
		t.mu.Unlock()
		if err != nil && !errors.Is(err, io.EOF) {
			t.log.Debug("raft stream ended", slog.String("peer", from), slog.String("class", c.String()),
				slog.Any("error", err))
		}
	}
}

// errRefused ends a stream whose peer broke a rule.
var errRefused = errors.New("refused")

func (t *Transport) refuse(from string, c class, why refusal) error {
	t.guard.countRefusal(from, why)
	t.guard.countFault(from)
	t.log.Warn("raft frame refused", slog.String("peer", from), slog.String("class", c.String()),
		slog.String("reason", string(why)))
	return errRefused
}

// serve answers a stream's requests one at a time, in order.
func (t *Transport) serve(s network.Stream, from string, c class) error {
	in, err := requestReader(s, c)
	if err != nil {
		return err
	}
	var out []byte
	for {
		_ = s.SetReadDeadline(time.Now().Add(idleStream))
		ft, n, err := readHead(in)
		if err != nil {
			if errors.Is(err, errFrame) {
				return t.refuse(from, c, refusedFrame)
			}
			return err
		}
		if !c.carries(ft) {
			return t.refuse(from, c, refusedClass)
		}
		// Read the whole request within the timeout before Raft sees it, so that a slow sender cannot block Raft.
		_ = s.SetReadDeadline(time.Now().Add(t.timeout))
		body := make([]byte, n) // not reused, because the decoded entries alias it
		if _, err := io.ReadFull(in, body); err != nil {
			return err
		}
		var asked []byte // the whole request frame, for a Tamper
		if t.tamper != nil {
			if asked, err = endFrame(append(startFrame(nil), body...), ft); err != nil {
				return err
			}
			out = t.tamper.Hear(from, asked)
		}
		if t.tamper == nil || out == nil {
			req, err := decodeRequest(ft, body)
			if err != nil {
				return t.refuse(from, c, refusedFrame)
			}
			reply := t.answer(from, req)
			if why, ok := reply.(refusal); ok {
				return t.refuse(from, c, why)
			}
			if _, failed := reply.(failure); failed {
				// A few compressed bytes can stand for a frame of megabytes. The token bucket limits only the requests that
				// reach Raft, so the others are held to its rate here.
				time.Sleep(time.Duration(n) * time.Second / budgetRate)
			}
			if out, err = encodeReply(out, reply); err != nil {
				return err
			}
		}
		if t.tamper != nil {
			out = t.tamper.Answer(from, asked, out)
		}
		_ = s.SetWriteDeadline(time.Now().Add(t.timeout))
		if _, err := s.Write(out); err != nil {
			return err
		}
	}
}

// answer passes a request to Raft if the guard allows it. It returns Raft's response, a failure or a refusal.
func (t *Transport) answer(from string, req any) any {
	v, ses := *t.view.Load(), t.session.Load()
	why := t.guard.checkRequest(from, req, v, ses.applied())
	if why != otherView && v.Leader == from {
		t.leaderHeardNs.Store(time.Now().UnixNano())
	}
	if why == otherView {
		t.guard.countRefusal(from, why)
		if termOf(req) < v.Number*termsPerView {
			t.otherView(from)
		}
		return failView
	}
	if ses == nil || ses.view != v {
		return failBusy // Raft has not been reopened in this view yet
	}
	switch r := req.(type) {
	case *raft.AppendEntriesRequest:
		// PrevLogEntry is 0 in heartbeats, which must always pass
		if why == allowed && r.PrevLogEntry > 0 && t.guard.exhausted(t.guard.rejections, from) {
			why = delayedRejected
		}
		if why == allowed {
			why = ses.skipCertified(r)
		}
	case *snapshotCall:
		if at := ses.restored(); why == refusedSnapshot && r.LastLogIndex > 0 && r.LastLogIndex <= at.index {
			// This node is already restored to the snapshot's entry or a later one.
			return &raft.InstallSnapshotResponse{Term: r.Term, Success: true}
		}
	}
	switch why {
	case allowed:
	case delayedSnapshot, delayedBudget, delayedRejected:
		t.guard.countRefusal(from, why)
		return failBusy
	default:
		return why
	}
	switch r := req.(type) {
	case *snapshotCall: // Raft blocks while it reads a snapshot, so pass the copy in memory
		return ses.dispatch(&r.InstallSnapshotRequest, bytes.NewReader(r.data))
	case *raft.AppendEntriesRequest:
		reply := ses.dispatch(r, nil)
		if a, ok := reply.(*raft.AppendEntriesResponse); ok && !a.Success {
			t.guard.consume(t.guard.rejections, from, maxRejections)
		}
		return reply
	default:
		return refusedFrame
	}
}

func termOf(req any) uint64 {
	switch r := req.(type) {
	case *raft.AppendEntriesRequest:
		return r.Term
	case *snapshotCall:
		return r.Term
	}
	return 0
}

// dispatch passes a request to Raft's main loop, and returns the response or a failure.
func (s *session) dispatch(req any, data io.Reader) any {
	ctx, cancel := context.WithTimeout(s.ctx, s.timeout)
	defer cancel()
	answered := make(chan raft.RPCResponse, 1)
	select {
	case s.rpcs <- raft.RPC{Command: req, Reader: data, RespChan: answered}:
	case <-ctx.Done():
		return failBusy
	}
	select {
	case r := <-answered:
		if r.Error != nil {
			return failRaft
		}
		return r.Response
	case <-ctx.Done():
		return failBusy
	}
}
