package member

import (
	"context"
	"time"

	"truceline/node/peer"
	"truceline/treaty"
)

// Tamper makes a member hostile, for exercises of the network's defences. It intercepts the messages that the member's
// unmodified code sends and receives. If it also implements raftnet.Tamper, it intercepts Raft's frames too.
type Tamper interface {
	// Author receives each seal, incident or attestation before it is signed, and returns the body to sign instead.
	Author(treaty.Body) treaty.Body
	// Out receives each outgoing frame, and returns the frames to send instead. Each returned frame must be msg itself
	// or a newly allocated slice.
	Out(to treaty.Nation, c peer.Class, msg []byte) [][]byte
	// In reports whether to deliver an incoming frame.
	In(from treaty.Nation, c peer.Class, msg []byte) bool
	// Serve reports whether to answer a nation's request for a batch.
	Serve(to treaty.Nation) bool
}

// PackTamper is a Tamper that also chooses when its member, as the Raft leader, orders a record.
type PackTamper interface {
	// Postpone reports whether the leader should hold a record back, and with it all later records of its author. It
	// must not block.
	Postpone(*treaty.Record) bool
}

// Send lets a Tamper send a frame to one nation, bypassing [Tamper.Out].
func (n *Member) Send(to treaty.Nation, c peer.Class, msg []byte) bool {
	return n.mesh.Send(to, c, msg)
}

// Inject lets a Tamper send Raft frames that the member's own Raft did not produce.
func (n *Member) Inject(ctx context.Context, to string, pace time.Duration, frames ...[]byte) error {
	return n.group.Inject(ctx, to, pace, frames...)
}
