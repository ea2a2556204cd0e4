package raftnet

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// Tamper makes this member hostile, to exercise the network's defences (node.OrderTamper). It intercepts whole frames
// between Raft and the wire, so it has no more power than a nation that modifies its node. Its methods are called
// concurrently, must not block, and must neither keep nor modify their arguments. Every frame includes its five-byte
// header. ReadMessage and Message.Frame decode and encode frames.
type Tamper interface {
	// Ask intercepts an outgoing request, and returns the frames to send instead. If the last frame has the same kind
	// as the request, Raft receives the reply to that frame. Otherwise the call fails.
	Ask(to string, frame []byte) [][]byte
	// Hear intercepts an incoming request. A non-nil result is used as the reply, and Raft never sees the request.
	Hear(from string, frame []byte) []byte
	// Answer intercepts an outgoing reply, and returns the frame to send instead. `asked` is the frame of the request
	// that is being answered.
	Answer(to string, asked, frame []byte) []byte
}

var errTampered = errors.New("this node's tampering dropped the call")

// tampered sends the frames with which the Tamper replaces a request. The caller holds l.mu.
func (l *link) tampered(c *call, frame []byte) error {
	frames := l.t.tamper.Ask(l.to.ID, frame)
	for i, f := range frames {
		this := injectedCall()
		if i == len(frames)-1 && f[4] == frame[4] {
			this = c
		}
		if err := l.write(this, f, 0); err != nil || this == c {
			return err
		}
	}
	return errTampered
}

// injectedCall returns a call that does not come from Raft, and whose reply is discarded.
func injectedCall() *call { return &call{done: func(any, error) {}} }

// Inject sends frames that do not come from Raft to the member `to`, on the stream for the first frame's type. If
// `pace` is positive, it waits that long before each byte. Inject fails unless Config.Tamper is set.
func (g *Group) Inject(ctx context.Context, to string, pace time.Duration, frames ...[]byte) error {
	f := g.t.followers[to]
	if g.cfg.Tamper == nil || f == nil || len(frames) == 0 {
		return fmt.Errorf("cannot inject a call for %q: it is empty or not permitted", to)
	}
	c := classAppend
	for k := class(0); k < classes; k++ {
		if k.carries(frameType(frames[0][4])) {
			// Two kinds of stream carry AppendEntries. Keep the last match, so that the frames use the stream for
			// entries and not the one for heartbeats.
			c = k
		}
	}
	l := f.links[c]
	if err := l.mu.lock(ctx); err != nil {
		return err
	}
	defer l.mu.unlock()
	if err := l.ensureStream(ctx, true); err != nil {
		return err
	}
	for _, b := range frames {
		if err := l.write(injectedCall(), b, pace); err != nil {
			return err
		}
	}
	return nil
}

// writeSlowly writes a frame one byte at a time, and sleeps for pace before each.
func (o *outStream) writeSlowly(b []byte, pace time.Duration) error {
	for i := range b {
		time.Sleep(pace)
		_ = o.s.SetWriteDeadline(time.Now().Add(o.l.t.timeout))
		if _, err := o.w.Write(b[i : i+1]); err != nil {
			return err
		}
	}
	return nil
}
