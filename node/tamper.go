package node

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"time"

	"truceline/consensus/raftnet"
	"truceline/node/member"
	"truceline/node/peer"
	"truceline/node/status"
	"truceline/sensorio"
	"truceline/treaty"
)

// Tamper makes this node hostile, by intercepting the messages that its unmodified code sends and receives. It exists
// for exercises of the network's defences (testnet/adversary), and Validate refuses it unless the accord is an
// exercise. A Tamper has the power of a nation that has modified its node: it controls only its own keys and messages.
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
	// Run initiates the Tamper's own actions, until ctx ends.
	Run(context.Context, AdversaryAPI) error
}

// OrderTamper is a Tamper that also intercepts Raft's frames.
type OrderTamper interface {
	Tamper
	raftnet.Tamper
}

// PackTamper is a Tamper that also chooses when its node, as the Raft leader, orders a record.
type PackTamper interface {
	Tamper
	member.PackTamper
}

// AdversaryAPI holds the actions that a Tamper can initiate.
type AdversaryAPI struct {
	// Send sends a frame to one nation, bypassing Tamper.Out.
	Send   func(to treaty.Nation, c peer.Class, msg []byte) bool
	Submit func(context.Context, treaty.Body) (*treaty.Record, error)
	// Post submits NDJSON lines to the node's sensor intake.
	Post func(context.Context, []byte) error
	// Now reads the node's sensor clock.
	Now    func() treaty.Time
	Status func() status.Status
	// Observer is the node's public API.
	Observer http.Handler
	// Certified returns the node's last certificate, or nil before the first.
	Certified func() *treaty.Certificate
	// Checkpoints returns the checkpoints after the last certificate that the node could propose, the oldest first.
	Checkpoints func() []treaty.Checkpoint
	// Order sends Raft frames that the node's own Raft did not produce.
	Order func(ctx context.Context, to string, pace time.Duration, frames ...[]byte) error
}

func (n *Node) adversaryAPI() AdversaryAPI {
	return AdversaryAPI{
		Send: n.member.Send, Submit: n.member.Submit, Now: n.cfg.Clock.Now, Status: n.Status,
		Certified: n.member.Ledger().Certified, Order: n.member.Inject, Observer: n.Observer(),
		Checkpoints: n.member.Ledger().Boundaries,
		Post:        func(ctx context.Context, lines []byte) error { return post(ctx, n.intake, lines) },
	}
}

// post passes NDJSON lines to the sensor intake, as POST /v1/detections does.
func post(ctx context.Context, intake *sensorio.Intake, lines []byte) error {
	h, err := intake.Handler(sensorio.PushID)
	if err != nil {
		return err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "/v1/detections", bytes.NewReader(lines))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", sensorio.MediaNDJSON)
	a := &handlerReply{header: http.Header{}, code: http.StatusOK}
	h.ServeHTTP(a, req)
	if a.code != http.StatusOK {
		return fmt.Errorf("the intake says %d: %s", a.code, bytes.TrimSpace(a.body.Bytes()))
	}
	return nil
}

// handlerReply records the response of a handler that is called directly.
type handlerReply struct {
	header http.Header
	code   int
	body   bytes.Buffer
}

func (a *handlerReply) Header() http.Header         { return a.header }
func (a *handlerReply) WriteHeader(code int)        { a.code = code }
func (a *handlerReply) Write(p []byte) (int, error) { return a.body.Write(p) }
