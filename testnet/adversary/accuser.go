package adversary

import (
	"bytes"
	"context"
	"slices"
	"time"

	"truceline/node"
	"truceline/node/peer"
	"truceline/treaty"
)

// The first byte of a view-change frame (see node/finalize/finalizer.go). wireViewChange carries the sender's own
// request, and wireViewProof the proof of its current view.
const wireViewChange, wireViewProof = 4, 5

// Accuser constantly demands a new Raft leader, without cause. It signs view changes for the next view and for views
// far ahead, and replays those of other nations.
type Accuser struct {
	base
	seen [][]byte // view changes received from other nations; guarded by mu
}

// NewAccuser returns an Accuser.
func NewAccuser(s Self) *Accuser { return &Accuser{base: newBase(s)} }

// In stores received view changes, so that Run can replay them.
func (a *Accuser) In(_ treaty.Nation, c peer.Class, msg []byte) bool {
	if c == peer.Votes && len(msg) > 0 && (msg[0] == wireViewChange || msg[0] == wireViewProof) {
		a.mu.Lock()
		defer a.mu.Unlock()
		if len(a.seen) < maxKept {
			a.seen = append(a.seen, bytes.Clone(msg))
		}
	}
	return true
}

// Run sends a new view change and the stored ones to all other nations every 300 ms.
func (a *Accuser) Run(ctx context.Context, h node.AdversaryAPI) error {
	signer, err := a.signer()
	if err != nil {
		return err
	}
	return a.every(ctx, 300*time.Millisecond, func() {
		ahead := []uint64{1, 1, 1, 2, 64, 1 << 20, 1 << 33}[a.intN(7)]
		raw, err := signer.SignViewChange(h.Status().Term/64 + ahead)
		if err != nil {
			return
		}
		own := append([]byte{wireViewChange}, treaty.Encode(&treaty.ViewProof{Changes: [][]byte{raw}})...)
		// A node reads only the first view change of a burst, so the new one must not always come last.
		place := a.intN(2)
		a.mu.Lock()
		frames := slices.Insert(a.seen, place*len(a.seen), own)
		a.seen = nil
		a.mu.Unlock()
		for _, to := range a.others() {
			for _, f := range frames {
				h.Send(to, peer.Votes, f)
			}
		}
	})
}
