package peer

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/libp2p/go-libp2p/core/network"

	"truceline/internal/postquantum"
	"truceline/treaty"
)

// Method is a kind of request.
type Method uint8

// The methods, each with a description of its reply. A method's number is its frame type on the wire, so add new
// methods only at the end.
const (
	MethodPing        Method = iota + 1 // the peer's time; also measures the round trip
	MethodBatch                         // a revealed batch by its digest
	MethodEntries                       // a range of ledger entries
	MethodCertificate                   // the last certificate up to a ledger size
	MethodMemory                        // the latest statements signed by the caller that the peer has seen
	_                                   // this number is retired
	MethodAddresses                     // the signed addresses of all nations
	MethodEarlier                       // a part of an earlier accord's ledger
	MethodExhibit                       // a part of an exhibit's file
	MethodSnapshot                      // the list of snapshots, or a chunk of one
	MethodPostQuantum                   // an ML-DSA-44 cosignature, or a checkpoint with a quorum of them
	MethodHistory                       // a ledger's entries without the prunable seals, or their digest
	MethodHolding                       // which entries of an accord's ledger the peer can serve
)

// methodRule holds the size limits and the deadline of one method. Caller and server both enforce them.
type methodRule struct {
	name           string
	request, reply int
	deadline       time.Duration
	// optional marks a method that a node advertises when it serves it. A call to any other node counts as a protocol
	// violation, so callers must first check Mesh.Serving.
	optional bool
}

var methods = map[Method]methodRule{
	MethodPing:        {name: "ping", reply: 8, deadline: 5 * time.Second},
	MethodBatch:       {name: "batch", request: 64, reply: treaty.MaxBatch, deadline: 30 * time.Second},
	MethodEntries:     {name: "entries", request: 64, reply: MaxReply, deadline: 30 * time.Second},
	MethodCertificate: {name: "certificate", request: 64, reply: treaty.MaxCertificate, deadline: 15 * time.Second},
	MethodMemory:      {name: "memory", request: 64, reply: MaxMemory, deadline: 5 * time.Second},
	MethodAddresses: {
		name: "addresses", request: 32, reply: maxAddressBook, deadline: 15 * time.Second, optional: true,
	},
	MethodSnapshot: {name: "snapshot", request: 16, reply: MaxReply, deadline: 30 * time.Second, optional: true},
	MethodEarlier: {
		name: "earlier", request: 64, reply: max(MaxReply, treaty.MaxFounding), deadline: 30 * time.Second,
		optional: true,
	},
	// The deadline of MethodHistory is only an upper bound. Its caller adapts the size of the reply to the connection's
	// speed, and sets a shorter deadline.
	MethodHistory: {name: "history", request: 128, reply: maxHistoryReply, deadline: 10 * time.Minute, optional: true},
	MethodExhibit: {name: "exhibit", request: 64, reply: MaxExhibitChunk, deadline: 30 * time.Second, optional: true},
	MethodPostQuantum: {
		name: "post-quantum", request: 64, reply: postquantum.MaxNote, deadline: 15 * time.Second, optional: true,
	},
	MethodHolding: {name: "holding", request: 32, reply: 4 << 10, deadline: 15 * time.Second, optional: true},
}

// MaxExhibitChunk bounds the reply to MethodExhibit.
const MaxExhibitChunk = 1 << 20

// maxHistoryReply bounds the reply to MethodHistory. It allows 8 MB of entries, followed by 256 entries of the largest
// size and their proofs.
const maxHistoryReply = 25 << 20

// MaxMemory bounds the reply to MethodMemory: two votes, a round change, a record and a certificate.
const MaxMemory = 3*treaty.MaxVote + treaty.MaxRecord + treaty.MaxCertificate + 1024

// MaxReply bounds a reply that carries a range of data, such as ledger entries. The server truncates the range, and the
// caller requests the rest.
const MaxReply = 2 << 20

// maxCalls bounds the concurrent calls to one peer. A server allows twice as many, because the caller sees a call end
// before the server does.
const maxCalls = 8

// maxRefusal bounds the text of a refused call.
const maxRefusal = 1 << 10

const callName = "call"

// String returns the method's name in metrics and logs.
func (k Method) String() string {
	if r, ok := methods[k]; ok {
		return r.name
	}
	return "unknown"
}

// Serve answers one request. ctx ends at the method's deadline, or when the stream or the mesh closes. If Serve returns
// ErrNotFound, the caller gets ErrNotFound. Any other error reaches the caller as a RefusedError with the same text.
type Serve func(ctx context.Context, from treaty.Nation, req []byte) ([]byte, error)

// The errors of a call, apart from those of its context.
var (
	// ErrNotFound means that the peer lacks the requested data. Try another peer.
	ErrNotFound = errors.New("the peer does not have it")
	// ErrBusy means that the peer is serving too many calls. Try another peer, or retry later.
	ErrBusy = errors.New("the peer is busy")
	// ErrNotConnected means that there is no connection at present. The mesh keeps dialling.
	ErrNotConnected = errors.New("not connected")
)

// RefusedError carries the text of an error that the peer returned.
type RefusedError struct{ Text string }

func (e *RefusedError) Error() string { return "the peer refused: " + e.Text }

// The frame types of an answer.
const (
	answerOK uint8 = iota
	answerNotFound
	answerBusy
	answerRefused
)

// Call sends a request to one nation, and waits for the reply until the method's deadline.
func (m *Mesh) Call(ctx context.Context, to treaty.Nation, k Method, req []byte) ([]byte, error) {
	began := time.Now()
	reply, err := m.call(ctx, to, k, req)
	m.metrics.callSeconds.WithLabelValues(k.String()).Observe(time.Since(began).Seconds())
	result := "ok"
	if err != nil {
		result = "error"
		err = fmt.Errorf("call %s of %s: %w", k, to, err)
	}
	m.metrics.calls.WithLabelValues(k.String(), result).Inc()
	return reply, err
}

func (m *Mesh) call(ctx context.Context, to treaty.Nation, k Method, req []byte) ([]byte, error) {
	rule, ok := methods[k]
	l := m.links[to]
	switch {
	case !ok:
		return nil, fmt.Errorf("no method %d", k)
	case l == nil:
		return nil, treaty.ErrUnknownNation
	case len(req) > rule.request:
		return nil, fmt.Errorf("%w: request of %d bytes, at most %d", treaty.ErrTooLarge, len(req), rule.request)
	case !m.enter():
		return nil, fmt.Errorf("%w: the mesh is not running", ErrNotConnected)
	}
	defer m.wg.Done()
	ctx, cancel := context.WithTimeout(ctx, rule.deadline)
	defer cancel()
	defer context.AfterFunc(m.ctx, cancel)()
	select {
	case l.calls <- struct{}{}:
		defer func() { <-l.calls }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if up, _ := l.state(); !up {
		l.mu.Lock()
		defer l.mu.Unlock()
		return nil, fmt.Errorf("%w; last error: %s", ErrNotConnected, l.status.LastError)
	}
	s, err := m.cfg.Host.NewStream(network.WithNoDial(ctx, "one dialler"), l.id, m.protocol(callName))
	if err != nil {
		return nil, err
	}
	defer func() { _ = s.Reset() }()                         // harmless after a complete reply
	defer context.AfterFunc(ctx, func() { _ = s.Reset() })() // cancellation interrupts a blocked read
	if d, ok := ctx.Deadline(); ok {
		_ = s.SetDeadline(d) // if this fails, the AfterFunc still resets the stream
	}
	reply, err := exchange(s, k, rule, req)
	if errors.Is(err, errFrame) {
		m.Violation(to, "answer to "+rule.name+": "+err.Error())
	}
	switch {
	case err != nil && ctx.Err() != nil:
		err = ctx.Err()
	case errors.Is(err, os.ErrDeadlineExceeded): // the stream's deadline races with the context's
		err = context.DeadlineExceeded
	}
	return reply, err
}

// exchange writes the request and reads the answer.
func exchange(s network.Stream, k Method, rule methodRule, req []byte) ([]byte, error) {
	if _, err := s.Write(appendFrame(nil, uint8(k), req)); err != nil {
		return nil, err
	}
	if err := s.CloseWrite(); err != nil {
		return nil, err
	}
	r := bufio.NewReader(s)
	kind, size, err := readHeader(r, func(kind uint8) int {
		switch kind {
		case answerOK:
			return rule.reply
		case answerNotFound, answerBusy:
			return 0
		case answerRefused:
			return maxRefusal
		}
		return -1
	})
	if err != nil {
		return nil, err
	}
	body, err := readBody(r, size)
	if err != nil {
		return nil, err
	}
	switch kind {
	case answerNotFound:
		return nil, ErrNotFound
	case answerBusy:
		return nil, ErrBusy
	case answerRefused:
		return nil, &RefusedError{Text: fmt.Sprintf("%q", body)} // quoted, to keep control characters out of terminals
	}
	return body, nil
}

// answer serves one call of a peer.
func (m *Mesh) answer(s network.Stream) {
	l := m.links[m.roster.nation[s.Conn().RemotePeer()]]
	if l == nil || !m.enter() {
		_ = s.Reset()
		return
	}
	defer m.wg.Done()
	ctx, cancel := context.WithCancel(m.ctx)
	defer cancel()
	defer context.AfterFunc(ctx, func() { _ = s.Reset() })()

	_ = s.SetDeadline(time.Now().Add(methods[MethodPing].deadline)) // a short deadline: a request is one small frame
	select {
	case l.served <- struct{}{}:
		defer func() { <-l.served }()
	default:
		_, _ = s.Write(appendFrame(nil, answerBusy, nil)) // best effort
		_ = s.Close()
		return
	}
	r := bufio.NewReaderSize(s, 1<<10)
	kind, size, err := readHeader(r, func(kind uint8) int {
		if rule, ok := methods[Method(kind)]; ok {
			return rule.request
		}
		return -1
	})
	// A barred peer's pings are answered. Otherwise it would reconnect, and resend its backlog.
	if l.barredFor() > 0 && (err != nil || Method(kind) != MethodPing) {
		_ = s.Reset()
		return
	}
	if err == nil {
		var req []byte
		if req, err = readBody(r, size); err == nil {
			err = m.respond(ctx, l, s, Method(kind), req)
		}
	}
	if errors.Is(err, errFrame) {
		m.Violation(l.nation, "call: "+err.Error())
	}
	if err != nil {
		_ = s.Reset()
		return
	}
	_ = s.Close()
}

// respond runs the handler and writes its answer.
func (m *Mesh) respond(ctx context.Context, l *link, s network.Stream, k Method, req []byte) error {
	rule := methods[k]
	until := time.Now().Add(rule.deadline)
	ctx, cancel := context.WithDeadline(ctx, until)
	defer cancel()
	_ = s.SetDeadline(until)
	kind, body := answerOK, []byte(nil)
	err := errors.New("not served by this node")
	if serve := m.serve[k]; serve != nil {
		body, err = serve(ctx, l.nation, req)
	}
	if err == nil && len(body) > rule.reply {
		m.cfg.Log.Error("our answer is over its limit; this is a bug", "method", k.String(), "bytes", len(body),
			"limit", rule.reply)
		err = errors.New("answer over its limit")
	}
	switch {
	case errors.Is(err, ErrNotFound):
		kind, body = answerNotFound, nil
	case err != nil:
		text := err.Error()
		kind, body = answerRefused, []byte(text[:min(len(text), maxRefusal)])
	}
	_, err = s.Write(appendFrame(nil, kind, body))
	return err
}
