package raftnet

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// Tamper makes this member hostile, in exercises of the network's defences (node.OrderTamper): it stands between raft
// and the wire, behind all framing, with no more power than a nation has that changed its node. It is called from
// many goroutines, must not block, and may keep or change no frame that it is shown. A frame has its head at least,
// five bytes; message.go reads and makes them.
type Tamper interface {
	// Ask sees a request that leaves for a member and returns the frames that leave instead. Raft is told the answer to
	// the last one, which must be of the same kind; with none the call fails.
	Ask(to string, frame []byte) [][]byte
	// Hear sees a request that came. What it returns is the answer, and raft never hears of the request; nil lets raft
	// answer.
	Hear(from string, frame []byte) []byte
	// Answer sees raft's answer to a request and returns the frame that is sent instead.
	Answer(to string, asked, frame []byte) []byte
}

var errTampered = errors.New("this node's tampering dropped the call")

// tampered sends what the Tamper makes of a request. l.turn is held.
func (l *link) tampered(c *call, frame []byte) error {
	frames := l.t.tamper.Ask(l.to.ID, frame)
	for i, f := range frames {
		this := ownCall()
		if i == len(frames)-1 && f[4] == frame[4] {
			this = c
		}
		if err := l.write(this, f, 0); err != nil || this == c {
			return err
		}
	}
	return errTampered
}

// ownCall is a call that raft knows nothing of.
func ownCall() *call { return &call{done: func(any, error) {}} }

// Inject sends frames that raft knows nothing of, on the stream where the first belongs. With a pace, each byte is sent
// so long after the one before. It is for a Tamper only.
func (g *Group) Inject(ctx context.Context, to string, pace time.Duration, frames ...[]byte) error {
	f := g.t.to[to]
	if g.cfg.Tamper == nil || f == nil || len(frames) == 0 {
		return fmt.Errorf("cannot inject a call for %q: it is empty or not permitted", to)
	}
	c := classAppend
	for k := class(0); k < classes; k++ {
		if k.carries(frameType(frames[0][4])) {
			c = k // where two do, the later: entries and not heartbeats
		}
	}
	l := f.links[c]
	if err := l.turn.take(ctx); err != nil {
		return err
	}
	defer l.turn.give()
	if err := l.ready(ctx, true); err != nil {
		return err
	}
	for _, b := range frames {
		if err := l.write(ownCall(), b, pace); err != nil {
			return err
		}
	}
	return nil
}

// drip writes a frame byte by byte.
func (o *outStream) drip(b []byte, pace time.Duration) error {
	for i := range b {
		time.Sleep(pace)
		_ = o.s.SetWriteDeadline(time.Now().Add(o.l.t.timeout))
		if _, err := o.s.Write(b[i : i+1]); err != nil {
			return err
		}
	}
	return nil
}
