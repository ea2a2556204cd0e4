package cosigner

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"sync"
	"time"

	"truceline/internal/postquantum"
	"truceline/node/peer"
	"truceline/publish/pqcheckpoint"
	"truceline/treaty"
)

// A request of peer.MethodPostQuantum has fixed fields in this order. Numbers are big-endian.
type request struct {
	Log  treaty.Hash // the SHA-256 of the accord's digest and the log's origin
	Kind byte
	// The reply must be about a checkpoint whose log size is in (Above, UpTo].
	Above, UpTo uint64
}

const (
	wantCosignature byte = iota // the reply is the peer's treaty.Cosignature of the checkpoint at size UpTo
	wantNote                    // the reply is the peer's latest quorum-signed checkpoint in the range
)

func (l *logState) id() treaty.Hash {
	net := l.Index.Net()
	return treaty.HashOf([]byte(net.Digest.String() + net.Origin()))
}

func (r request) call(ctx context.Context, peers Peers, k treaty.Nation) ([]byte, error) {
	raw, _ := binary.Append(nil, binary.BigEndian, r) // cannot fail
	return peers.Call(ctx, k, peer.MethodPostQuantum, raw)
}

// Serve answers a peer's request. It returns peer.ErrNotFound if the request is about another accord.
func (c *Cosigner) Serve(raw []byte) ([]byte, error) {
	var r request
	if _, err := binary.Decode(raw, binary.BigEndian, &r); err != nil {
		return nil, fmt.Errorf("%w: the request is too short", treaty.ErrMalformed)
	}
	for _, l := range c.logs {
		switch {
		case l.id() != r.Log:
		case r.Kind == wantCosignature:
			if own := c.signed(l, r.UpTo); own != nil {
				return treaty.Encode(own), nil
			}
		case r.Kind == wantNote:
			if note, err := l.UpTo(r.UpTo); err != nil || note.Size > r.Above {
				return note.Text, err
			}
		}
	}
	return nil, peer.ErrNotFound
}

// cosignatureTimeout bounds the wait for a peer's cosignature, so that a silent peer cannot delay the collection.
const cosignatureTimeout = 5 * time.Second

// askForCosignatures concurrently asks all peers whose cosignature is still missing. The results are unverified, and
// are nil for a peer that sent none.
func askForCosignatures(ctx context.Context, peers Peers, l *logState, size uint64) []*treaty.Cosignature {
	ctx, cancel := context.WithTimeout(ctx, cosignatureTimeout)
	defer cancel()
	nations, r := peers.Serving(peer.MethodPostQuantum), request{l.id(), wantCosignature, size - 1, size}
	replies := make([]*treaty.Cosignature, len(nations))
	var wg sync.WaitGroup
	for i, k := range nations {
		if l.collected[k] != nil {
			continue
		}
		wg.Go(func() {
			raw, err := r.call(ctx, peers, k)
			cosig := new(treaty.Cosignature)
			if err == nil && treaty.Decode(raw, postquantum.MaxCosignature, cosig) == nil {
				replies[i] = cosig
			}
		})
	}
	wg.Wait()
	return replies
}

// fetchBudget is the time after which fetchNote asks no further peer, so that silent peers cannot hold up a Step.
const fetchBudget = 5 * time.Second

// fetchNote asks the peers in random order for a newer note (a checkpoint with a quorum's cosignatures), until the
// latest stored note reaches the target size.
func (c *Cosigner) fetchNote(ctx context.Context, peers Peers, l *logState, target uint64) error {
	nations, began := peers.Serving(peer.MethodPostQuantum), time.Now()
	for _, i := range rand.Perm(len(nations)) {
		have := l.Latest().Size
		if have >= target || time.Since(began) >= fetchBudget {
			break
		}
		note, err := request{l.id(), wantNote, have, l.Index.Indexed()}.call(ctx, peers, nations[i])
		if err != nil {
			continue
		}
		if err := l.Add(note); errors.Is(err, pqcheckpoint.ErrRefused) {
			c.cfg.Log.Debug("a peer's note is refused", slog.String("from", string(nations[i])), slog.Any("error", err))
		} else if err != nil {
			return err
		}
	}
	return nil
}
