package node

import (
	"context"
	"fmt"
	"log/slog"

	"truceline/consensus/ledger"
	"truceline/internal/kv"
	"truceline/node/archiver"
	"truceline/node/citedevidence"
	"truceline/node/peer"
	"truceline/treaty"
)

// This file connects each accord's archiver to the peers and to the machine's other accords.

func (n *Node) openArchiver() {
	peers := n.member.Peers().Seals(n.cfg.Net.Digest)
	n.archiver = n.cfg.newArchiver(n.member.DB(), n.member.Ledger(), nil, func() archiver.Peers { return peers })
	n.member.Mesh().Handle(peer.MethodHolding, n.serveHolding)
}

// newArchiver returns the archiver of a ledger in db. `now` returns the time against which the age of seals is
// measured. `now` is nil for a ledger that this node still extends.
func (c *Config) newArchiver(
	db kv.DB, l *ledger.Ledger, now func() treaty.Time, peers func() archiver.Peers,
) *archiver.Archiver {
	return archiver.New(archiver.Config{
		Ledger: l, Nation: c.Nation, FS: c.FS, Dir: c.Dir, Keep: c.KeepSeals, SkipOld: c.SkipOldSeals, Now: now,
		Peers: peers, Log: c.Log.With(slog.String("nation", string(c.Nation))),
		Checkpoints: func(from, to uint64) ([]uint64, error) {
			sizes, err := citedevidence.Open(db).CheckpointSizes(from, to)
			if c.HandedOver != nil {
				sizes = append(sizes, c.HandedOver.Size)
			}
			return sizes, err
		},
		Siblings: func() (all []*archiver.Archiver) {
			for _, a := range c.siblings().Accords() {
				all = append(all, a.archiver())
			}
			return all
		},
	})
}

// archiver returns the accord's archiver, or nil while its ledger is not open.
func (a *AccordNode) archiver() *archiver.Archiver {
	switch {
	case a.Node != nil:
		return a.Node.archiver
	case a.Archive != nil:
		return a.Archive.archiver
	}
	return nil
}

// laterPeers returns the peers from which this ended accord can fetch seals. They are the peers of the nation's node
// under a later accord, preferably the active node. It returns nil if no such node is running.
func (a *Archive) laterPeers() (peers archiver.Peers) {
	for _, later := range a.cfg.siblings().Accords() {
		n := later.Node
		if n != nil && n.cfg.Net.Accord.Epoch > a.cfg.Net.Accord.Epoch && (peers == nil || later.Front) {
			peers = n.member.Peers().Seals(a.cfg.Net.Digest)
		}
	}
	return peers
}

// serveHolding tells a peer which ledger entries this node can serve (peer.MethodHolding). The request is the digest of
// this accord or of an earlier one.
func (n *Node) serveHolding(_ context.Context, _ treaty.Nation, req []byte) ([]byte, error) {
	if len(req) != len(treaty.Hash{}) {
		return nil, fmt.Errorf("%w: the request names no accord", treaty.ErrMalformed)
	}
	if treaty.Hash(req) == n.cfg.Net.Digest {
		return n.archiver.Holding()
	}
	for _, a := range n.cfg.earlierSiblings() {
		if a.Accord == treaty.Hash(req) && a.archiver() != nil {
			return a.archiver().Holding()
		}
	}
	return nil, peer.ErrNotFound
}
