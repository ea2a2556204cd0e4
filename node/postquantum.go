package node

import (
	"context"
	"errors"
	"math"
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"truceline/node/internal/cosigner"
	"truceline/node/internal/notes"
	"truceline/node/peer"
	"truceline/treaty"
)

// noteStores returns the stores of post-quantum notes (checkpoints with ML-DSA-44 cosignatures): one for the ledger,
// and one for the public log if there is one.
func (o *observers) noteStores() []*notes.Store {
	return slices.Compact([]*notes.Store{o.observer.Views.Notes, o.public.Views.Notes})
}

func (n *Node) openCosigner() error {
	n.cosigner = cosigner.New(cosigner.Config{
		Logs: n.noteStores(), Nation: n.cfg.Nation, Key: n.cfg.Keys.PostQuantum, Log: n.log,
		TermEnded: func() bool {
			_, next := n.succession()
			return next.From != 0 && n.cfg.Clock.Now() >= next.From
		},
	})
	n.member.Mesh().Handle(peer.MethodPostQuantum, n.serveNotes)
	return n.cfg.Registry.Register(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "truceline_post_quantum_note_age_seconds",
		Help: "Time since the hourly count in the latest post-quantum note; NaN if there is no note.",
	}, n.noteAge))
}

func (n *Node) noteAge() float64 {
	var at treaty.Time
	n.proxiedRequests.whileOpen(func() { at = n.cosigner.Status(n.member.Mesh()).Latest })
	if at == 0 {
		return math.NaN()
	}
	return max(0, n.cfg.Clock.Now().Sub(at).Seconds())
}

// newArchiveCosigner returns the post-quantum cosigner of an ended accord. It has no key, and only fetches and serves
// checkpoints that are already cosigned.
func newArchiveCosigner(a *Archive) *cosigner.Cosigner {
	return cosigner.New(cosigner.Config{Logs: a.noteStores(), Log: a.cfg.Log, TermEnded: func() bool { return true }})
}

// earlierSiblings returns the machine's accords before this node's.
func (c *Config) earlierSiblings() []AccordNode {
	return slices.DeleteFunc(slices.Clone(c.siblings().Accords()), func(a AccordNode) bool {
		return a.Net == nil || a.Net.Accord.Epoch >= c.Net.Accord.Epoch
	})
}

// serveNotes answers a peer's request for post-quantum notes (checkpoints with ML-DSA-44 cosignatures) of this or an
// earlier accord. It never serves the notes of a later accord, of which the peer may not be a member.
func (n *Node) serveNotes(_ context.Context, _ treaty.Nation, request []byte) ([]byte, error) {
	reply, err := n.cosigner.Serve(request)
	for _, a := range n.cfg.earlierSiblings() {
		switch {
		case !errors.Is(err, peer.ErrNotFound):
		case a.Node != nil:
			a.Node.proxiedRequests.whileOpen(func() { reply, err = a.Node.cosigner.Serve(request) })
		case a.Archive != nil:
			a.Archive.whileOpen(func() { reply, err = a.Archive.cosigner.Serve(request) })
		}
	}
	return reply, err
}

func (n *Node) collectNotes(ctx context.Context) error { return n.cosigner.Step(ctx, n.member.Mesh()) }

// fetchEarlierNotes fetches the post-quantum notes that this machine's copies of earlier accords' ledgers lack.
func (n *Node) fetchEarlierNotes(ctx context.Context) (err error) {
	for _, a := range n.cfg.earlierSiblings() {
		if a.Archive != nil {
			a.Archive.whileOpen(func() { err = errors.Join(err, a.Archive.cosigner.Fetch(ctx, n.member.Mesh())) })
		}
	}
	return err
}
