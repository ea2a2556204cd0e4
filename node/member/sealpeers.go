package member

import (
	"context"
	"encoding/binary"
	"errors"
	"slices"

	"truceline/node/peer"
	"truceline/treaty"
)

// SealPeers asks a member's peers for the old seals of its own accord, or of an earlier one. Replies are unverified.
type SealPeers struct {
	peers  *Peers
	accord treaty.Hash
}

// Seals returns the peers as a source of an accord's seals.
func (p *Peers) Seals(accord treaty.Hash) SealPeers { return SealPeers{p, accord} }

// Net returns the network to which the peers belong.
func (p SealPeers) Net() *treaty.Network { return p.peers.net }

// Lags reports whether the member is catching up, in which case other downloads should wait.
func (p SealPeers) Lags() bool { return p.peers.lags() }

// Sources returns the connected nations that can be asked for entries.
func (p SealPeers) Sources() []treaty.Nation {
	if p.accord == p.peers.net.Digest {
		return p.peers.mesh.Connected()
	}
	return p.peers.mesh.Serving(peer.MethodEarlier)
}

// Entries fetches the range [from, to) from peer k, which must be one that Sources returns. It returns fewer entries if
// that nation has no more.
func (p SealPeers) Entries(ctx context.Context, k treaty.Nation, from, to uint64) (entries [][]byte, err error) {
	for full := true; full && from < to; {
		var reply []byte
		req := binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, from), to)
		if p.accord == p.peers.net.Digest {
			reply, err = p.peers.mesh.Call(ctx, k, peer.MethodEntries, req)
		} else {
			reply, err = p.peers.askEarlier(ctx, k, p.accord, earlierEntries, req)
		}
		if err != nil {
			return nil, err
		}
		more, err := splitEntries(reply, to-from)
		if err != nil {
			return nil, err
		}
		entries, from, full = append(entries, more...), from+uint64(len(more)), len(reply) >= minFullReply
	}
	return entries, nil
}

// Holding asks a nation which entries of the accord's ledger it can serve (peer.MethodHolding). The reply is empty if
// the nation lacks that ledger. A nation whose release predates this request is not asked.
func (p SealPeers) Holding(ctx context.Context, k treaty.Nation) ([]byte, error) {
	if !slices.Contains(p.peers.mesh.Serving(peer.MethodHolding), k) {
		return nil, errors.ErrUnsupported
	}
	reply, err := p.peers.mesh.Call(ctx, k, peer.MethodHolding, p.accord[:])
	if errors.Is(err, peer.ErrNotFound) {
		return nil, nil
	}
	return reply, err
}
