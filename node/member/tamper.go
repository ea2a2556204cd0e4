package member

import (
	"context"
	"time"

	"truceline/node/peer"
	"truceline/treaty"
)

// Tamper makes this member hostile: it stands between the real code and the wire, for exercises of the network's
// defences. One that is a raftnet.Tamper too stands between Raft and the wire as well.
type Tamper interface {
	// Author sees what the pipeline is about to sign (seals, incidents, attestations) and returns what is signed
	// instead.
	Author(treaty.Body) treaty.Body
	// Out sees a frame that leaves for one nation and returns the frames that leave instead; they must be new or msg.
	Out(to treaty.Nation, c peer.Class, msg []byte) [][]byte
	// In sees a frame that arrives and says whether this member hears it.
	In(from treaty.Nation, c peer.Class, msg []byte) bool
	// Serve reports whether a nation that asks for a batch is answered.
	Serve(to treaty.Nation) bool
}

// Send sends one frame to one nation as it is, for a Tamper.
func (n *Member) Send(to treaty.Nation, c peer.Class, msg []byte) bool {
	return n.mesh.Send(to, c, msg)
}

// Inject sends Raft frames that this member's Raft knows nothing of, for a Tamper (raftnet.Group.Inject).
func (n *Member) Inject(ctx context.Context, to string, pace time.Duration, frames ...[]byte) error {
	return n.group.Inject(ctx, to, pace, frames...)
}
