package member

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"truceline/node/peer"
	"truceline/treaty"
)

// Peers requests data from the other nations of a member's network: evidence, seals, and earlier accords' ledgers. It
// is safe for concurrent use.
type Peers struct {
	net  *treaty.Network
	mesh *peer.Mesh
	lags func() bool // reports whether the member is catching up with its own ledger
}

// batchTimeout bounds one request for a batch of at most 2 MiB. It is short because the batch's author is asked first
// and may want to withhold it, and time must remain to ask the other peers.
const batchTimeout = 1500 * time.Millisecond

// fetchBatch requests a batch from its author, and then from the other peers.
func (p *Peers) fetchBatch(ctx context.Context, author treaty.Nation, digest treaty.Hash) ([]byte, error) {
	return batchFrom(ctx, p.mesh.Connected(), author, digest, p.mesh.Call)
}

// fetchByDigest requests from one nation the batch with the given digest. If the digest is that of the preceding
// accord, the reply is that accord with its notices instead. Older releases reply "not found" to such a request.
func (p *Peers) fetchByDigest(ctx context.Context, from treaty.Nation, digest treaty.Hash) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, batchTimeout)
	defer cancel()
	return p.mesh.Call(ctx, from, peer.MethodBatch, digest[:])
}

// batchFrom implements fetchBatch. It checks each reply against the digest.
func batchFrom(ctx context.Context, peers []treaty.Nation, author treaty.Nation, digest treaty.Hash,
	call func(context.Context, treaty.Nation, peer.Method, []byte) ([]byte, error),
) ([]byte, error) {
	err := errors.New("no connected peers")
	for _, k := range firstThenShuffled(peers, author) {
		ask, cancel := context.WithTimeout(ctx, batchTimeout)
		var raw []byte
		raw, err = call(ask, k, peer.MethodBatch, digest[:])
		cancel()
		if err != nil {
			continue
		}
		if treaty.HashOf(raw) == digest {
			return raw, nil
		}
		err = fmt.Errorf("%s sent a batch with another digest", k)
	}
	return nil, fmt.Errorf("fetch batch %s of %s: %w", digest.Short(), author, err)
}

// firstThenShuffled returns the given first nation, followed by the other peers in random order. With a fixed order,
// silent hostile peers early in the roster could exhaust the caller's deadline every time.
func firstThenShuffled(peers []treaty.Nation, first treaty.Nation) []treaty.Nation {
	ks := slices.Clone(peers)
	rand.Shuffle(len(ks), func(i, j int) { ks[i], ks[j] = ks[j], ks[i] })
	if i := slices.Index(ks, first); i > 0 {
		ks[0], ks[i] = ks[i], ks[0]
	}
	return ks
}

// askHistory sends peer k a request of package history about an accord's ledger.
func (p *Peers) askHistory(ctx context.Context, k treaty.Nation, accord treaty.Hash, req []byte) ([]byte, error) {
	return p.mesh.Call(ctx, k, peer.MethodHistory, append(accord[:], req...))
}

// servingHistory returns the connected nations that answer askHistory.
func (p *Peers) servingHistory() []treaty.Nation { return p.mesh.Serving(peer.MethodHistory) }

// askEarlier requests one part of an earlier accord's data from peer k.
func (p *Peers) askEarlier(
	ctx context.Context, k treaty.Nation, accord treaty.Hash, part byte, args []byte,
) ([]byte, error) {
	return p.mesh.Call(ctx, k, peer.MethodEarlier, append(append(accord[:], part), args...))
}

// askEachPeer calls `try` with the peers that serve earlier accords, in random order, until one succeeds.
func (p *Peers) askEachPeer(try func(treaty.Nation) error) error {
	peers, err := p.mesh.Serving(peer.MethodEarlier), errors.New("no connected nation serves earlier ledgers")
	for _, i := range rand.Perm(len(peers)) {
		err = try(peers[i])
		if err == nil {
			break
		}
	}
	return err
}

// FetchFounding returns the founding document of an earlier accord, verified.
func (p *Peers) FetchFounding(ctx context.Context, accord treaty.Hash) (founding []byte, err error) {
	err = p.askEachPeer(func(k treaty.Nation) error {
		founding, err = p.askEarlier(ctx, k, accord, earlierFounding, nil)
		if err != nil {
			return err
		}
		net, err := treaty.VerifyFounding(founding)
		if err == nil && net.Digest != accord {
			err = fmt.Errorf("%w: %s sent another founding document", treaty.ErrWrongAccord, k)
		}
		return err
	})
	return founding, err
}
