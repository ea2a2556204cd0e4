package adversary

import (
	"context"
	"crypto"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"truceline/node"
	"truceline/node/peer"
	"truceline/treaty"
)

// Self is the identity of the attacking nation: its accord, code and keys.
type Self struct {
	Net    *treaty.Network
	Nation treaty.Nation
	Key    crypto.Signer
	// Government is the nation's government key, or nil if the adversary does not have it.
	Government crypto.Signer
	Seed       uint64
	// Dir is a folder for state that must survive a restart of the process. It is empty if the adversary stays in
	// memory while its node restarts.
	Dir string
}

// base implements node.Tamper and node.OrderTamper without changing any message. Each adversary embeds it, and
// overrides the methods that its attack needs.
type base struct {
	Self
	mu  sync.Mutex
	rng *rand.Rand // guarded by mu
}

func newBase(s Self) base { return base{Self: s, rng: rand.New(rand.NewPCG(s.Seed, 21))} }

func (b *base) Author(body treaty.Body) treaty.Body                    { return body }
func (b *base) Out(_ treaty.Nation, _ peer.Class, msg []byte) [][]byte { return [][]byte{msg} }
func (b *base) In(treaty.Nation, peer.Class, []byte) bool              { return true }
func (b *base) Serve(treaty.Nation) bool                               { return true }
func (b *base) Run(context.Context, node.AdversaryAPI) error           { return nil }
func (b *base) Ask(_ string, frame []byte) [][]byte                    { return [][]byte{frame} }
func (b *base) Hear(string, []byte) []byte                             { return nil }
func (b *base) Answer(_ string, _, frame []byte) []byte                { return frame }

// intN returns a random number in [0, n).
func (b *base) intN(n int) int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.rng.IntN(n)
}

func (b *base) signer() (*treaty.Signer, error) { return treaty.NewSigner(b.Net, b.Nation, b.Key) }

// others returns all other nations in ascending order.
func (b *base) others() (ks []treaty.Nation) {
	for _, k := range b.Net.Nations() {
		if k != b.Nation {
			ks = append(ks, k)
		}
	}
	return ks
}

// noise returns n random bytes.
func (b *base) noise(n int) []byte {
	b.mu.Lock()
	defer b.mu.Unlock()
	out := make([]byte, n)
	for i := range out {
		out[i] = byte(b.rng.Uint32())
	}
	return out
}

// every calls `act` at intervals of about d until ctx ends.
func (b *base) every(ctx context.Context, d time.Duration, act func()) error {
	t := time.NewTicker(d)
	defer t.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-t.C:
			act()
		}
	}
}

// All combines several hostile behaviours in one node. The output of each behaviour is the input of the next.
type All []node.Tamper

// Author passes the body of a record that the node is about to sign through each behaviour in turn.
func (a All) Author(body treaty.Body) treaty.Body {
	for _, t := range a {
		body = t.Author(body)
	}
	return body
}

// Out passes every outgoing frame through each behaviour in turn.
func (a All) Out(to treaty.Nation, c peer.Class, msg []byte) [][]byte {
	frames := [][]byte{msg}
	for _, t := range a {
		var next [][]byte
		for _, f := range frames {
			next = append(next, t.Out(to, c, f)...)
		}
		frames = next
	}
	return frames
}

// In shows an incoming frame to every behaviour, and reports whether all of them let the node receive it.
func (a All) In(from treaty.Nation, c peer.Class, msg []byte) bool {
	heard := true
	for _, t := range a {
		heard = t.In(from, c, msg) && heard
	}
	return heard
}

// Serve reports whether all behaviours let the node answer a nation's request.
func (a All) Serve(to treaty.Nation) bool {
	answered := true
	for _, t := range a {
		answered = t.Serve(to) && answered
	}
	return answered
}

// Ask passes every outgoing Raft request through each behaviour in turn.
func (a All) Ask(to string, frame []byte) [][]byte {
	frames := [][]byte{frame}
	for _, t := range a.orderTampers() {
		var next [][]byte
		for _, f := range frames {
			next = append(next, t.Ask(to, f)...)
		}
		frames = next
	}
	return frames
}

// Hear offers an incoming Raft request to each behaviour in turn, and returns the first response, or nil.
func (a All) Hear(from string, frame []byte) []byte {
	for _, t := range a.orderTampers() {
		if answer := t.Hear(from, frame); answer != nil {
			return answer
		}
	}
	return nil
}

// Answer passes an outgoing Raft response through each behaviour in turn.
func (a All) Answer(to string, asked, frame []byte) []byte {
	for _, t := range a.orderTampers() {
		frame = t.Answer(to, asked, frame)
	}
	return frame
}

// Postpone reports whether any behaviour, as Raft leader, wants to delay ordering the record.
func (a All) Postpone(r *treaty.Record) bool {
	return slices.ContainsFunc(a, func(t node.Tamper) bool {
		p, ok := t.(node.PackTamper)
		return ok && p.Postpone(r)
	})
}

// orderTampers returns the behaviours that tamper with Raft.
func (a All) orderTampers() (ts []node.OrderTamper) {
	for _, t := range a {
		if o, ok := t.(node.OrderTamper); ok {
			ts = append(ts, o)
		}
	}
	return ts
}

// Run runs all behaviours concurrently, and returns the first error.
func (a All) Run(ctx context.Context, h node.AdversaryAPI) error {
	g, ctx := errgroup.WithContext(ctx)
	for _, t := range a {
		g.Go(func() error { return t.Run(ctx, h) })
	}
	return g.Wait()
}
