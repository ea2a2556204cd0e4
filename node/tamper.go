package node

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"time"

	"truceline/consensus/raftnet"
	"truceline/node/peer"
	"truceline/sensorio"
	"truceline/treaty"
)

// Tamper makes this node hostile: it stands between the real code and the wire. It exists for exercises of the
// network's defences (testnet/adversary); Validate refuses it under any accord that is not an exercise. A Tamper has no
// more power than a nation has that changed its node: it controls only its own keys and messages.
type Tamper interface {
	// Author sees what the pipeline is about to sign (seals, incidents, attestations) and returns what is signed
	// instead.
	Author(treaty.Body) treaty.Body
	// Out sees a frame that leaves for one nation and returns the frames that leave instead; they must be new or msg.
	Out(to treaty.Nation, c peer.Class, msg []byte) [][]byte
	// In sees a frame that arrives and says whether this node hears it.
	In(from treaty.Nation, c peer.Class, msg []byte) bool
	// Serve reports whether a nation that asks for a batch is answered.
	Serve(to treaty.Nation) bool
	// Run acts without being asked, until ctx ends.
	Run(context.Context, AdversaryAPI) error
}

// OrderTamper is a Tamper that stands between Raft and the wire as well.
type OrderTamper interface {
	Tamper
	raftnet.Tamper
}

// AdversaryAPI holds the actions that a Tamper can initiate.
type AdversaryAPI struct {
	// Send bypasses Out.
	Send   func(to treaty.Nation, c peer.Class, msg []byte) bool
	Submit func(context.Context, treaty.Body) (*treaty.Record, error)
	// Post submits NDJSON lines to the node's sensor intake.
	Post func(context.Context, []byte) error
	// Now is its sensor clock.
	Now    func() treaty.Time
	Status func() Status
	// Observer is its own public API.
	Observer http.Handler
	// Certified is the last certificate that it holds, nil at the start.
	Certified func() *treaty.Certificate
	// Order sends Raft frames that this node's Raft knows nothing of (raftnet.Group.Inject).
	Order func(ctx context.Context, to string, pace time.Duration, frames ...[]byte) error
}

// Hands is AdversaryAPI.
//
// Deprecated: use AdversaryAPI.
type Hands = AdversaryAPI

func (n *Node) adversaryAPI() AdversaryAPI {
	return AdversaryAPI{
		Send: n.member.Send, Submit: n.member.Submit, Post: n.post, Now: n.cfg.Clock.Now, Status: n.Status,
		Certified: n.member.Ledger().Certified, Order: n.member.Inject, Observer: n.Observer(),
	}
}

// post hands lines to the intake as POST /v1/detections does.
func (n *Node) post(ctx context.Context, lines []byte) error {
	h, err := n.intake.Handler(sensorio.PushID)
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
