package node

import (
	"context"
	"errors"
	"math"
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"truceline/node/internal/cosigner"
	"truceline/node/peer"
	"truceline/publish/pqcheckpoint"
	"truceline/treaty"
)

// noteStores returns the stores of post-quantum notes (checkpoints with ML-DSA-44 cosignatures): one for the ledger,
// and one for the public log if there is one.
func (o *observers) noteStores() []*pqcheckpoint.Store {
	return slices.Compact([]*pqcheckpoint.Store{o.observer.Views.Notes, o.public.Views.Notes})
}

// postQuantumNotes collects and serves the notes of this accord, and fetches and serves those of earlier ones.
type postQuantumNotes struct {
	cfg       *Config
	cosigner  *cosigner.Cosigner
	mesh      *peer.Mesh
	whileOpen func(read func()) bool
}

func (n *Node) openCosigner() error {
	n.notes = postQuantumNotes{
		cfg: &n.cfg, mesh: n.member.Mesh(), whileOpen: n.proxiedRequests.whileOpen,
		cosigner: cosigner.New(cosigner.Config{
			Logs: n.noteStores(), Nation: n.cfg.Nation, Key: n.cfg.Keys.PostQuantum, Log: n.log,
			TermEnded: func() bool {
				_, next := n.others.succession()
				return next.From != 0 && n.cfg.Clock.Now() >= next.From
			},
		}),
	}
	n.member.Mesh().Handle(peer.MethodPostQuantum, n.notes.serve)
	return n.cfg.Registry.Register(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "truceline_post_quantum_note_age_seconds",
		Help: "Time since the hourly count in the latest post-quantum note; NaN if there is no note.",
	}, n.notes.age))
}

func (p *postQuantumNotes) status() cosigner.Status { return p.cosigner.Status(p.mesh) }

func (p *postQuantumNotes) age() float64 {
	var at treaty.Time
	p.whileOpen(func() { at = p.status().Latest })
	if at == 0 {
		return math.NaN()
	}
	return max(0, p.cfg.Clock.Now().Sub(at).Seconds())
}

// newArchiveCosigner returns the post-quantum cosigner of an ended accord. It has no key, and only fetches and serves
// checkpoints that are already cosigned.
func newArchiveCosigner(a *Archive) *cosigner.Cosigner {
	return cosigner.New(cosigner.Config{Logs: a.noteStores(), Log: a.cfg.Log, TermEnded: func() bool { return true }})
}

// serve answers a peer's request for post-quantum notes (checkpoints with ML-DSA-44 cosignatures) of this or an
// earlier accord. It never serves the notes of a later accord, of which the peer may not be a member.
func (p *postQuantumNotes) serve(_ context.Context, _ treaty.Nation, request []byte) ([]byte, error) {
	reply, err := p.cosigner.Serve(request)
	for _, a := range p.cfg.earlierSiblings() {
		switch {
		case !errors.Is(err, peer.ErrNotFound):
		case a.Node != nil:
			a.Node.proxiedRequests.whileOpen(func() { reply, err = a.Node.notes.cosigner.Serve(request) })
		case a.Archive != nil:
			a.Archive.whileOpen(func() { reply, err = a.Archive.cosigner.Serve(request) })
		}
	}
	return reply, err
}

func (p *postQuantumNotes) collect(ctx context.Context) error { return p.cosigner.Step(ctx, p.mesh) }

// fetchEarlier fetches the post-quantum notes that this machine's copies of earlier accords' ledgers lack.
func (p *postQuantumNotes) fetchEarlier(ctx context.Context) (err error) {
	for _, a := range p.cfg.earlierSiblings() {
		if a.Archive != nil {
			a.Archive.whileOpen(func() { err = errors.Join(err, a.Archive.cosigner.Fetch(ctx, p.mesh)) })
		}
	}
	return err
}
