// Package history transfers the retained entries of a ledger between peers, newest first. These are all entries except
// the seals that may be pruned.
//
// One peer sends an excerpt: a range of entries with Merkle proofs that show them to be genuine. f other nations must
// confirm the digest of its contents. One of these f+1 nations is honest, so no verdict or other record can be omitted.
package history

import (
	"context"
	"errors"
	"fmt"

	"truceline/consensus/ledger"
	"truceline/node/member/internal/snapshot"
	"truceline/node/peer"
	"truceline/treaty"
)

// The first byte of a request selects what is requested, and the arguments follow.
const (
	partExcerpt  byte = iota // request: ledger.ExcerptRequest; reply: ledger.Excerpt
	partDigest               // request: a span of entries; reply: their ledger.Ledger.ContentsDigest
	partSealers              // request: a span with a start time and a ledger size; reply: sealedDays
	partSnapshot             // a request and a reply of package snapshot
)

type span struct {
	From uint64 `cbor:"1,keyasint"`
	To   uint64 `cbor:"2,keyasint"`
}

type sealedDays struct {
	Days []ledger.SealedDay `cbor:"1,keyasint,omitempty"`
}

func request(part byte, args any) []byte { return append([]byte{part}, treaty.Encode(args)...) }

// SnapshotRequest wraps a request of package snapshot.
func SnapshotRequest(req []byte) []byte { return append([]byte{partSnapshot}, req...) }

// Serve answers a peer's request for a part of l's history.
func Serve(ctx context.Context, l *ledger.Ledger, req []byte) ([]byte, error) {
	if len(req) == 0 {
		return nil, fmt.Errorf("%w: an empty request for history", treaty.ErrMalformed)
	}
	reply, err := servePart(ctx, l, req[0], req[1:])
	switch {
	case errors.Is(err, ledger.ErrArchived):
		return nil, ledger.ErrArchived // do not reveal local paths to the peer
	case errors.Is(err, ledger.ErrNotFound):
		return nil, peer.ErrNotFound
	}
	return reply, err
}

func servePart(ctx context.Context, l *ledger.Ledger, part byte, args []byte) ([]byte, error) {
	var s span
	switch part {
	case partExcerpt:
		var req ledger.ExcerptRequest
		if err := treaty.Decode(args, len(args), &req); err != nil {
			return nil, err
		}
		x, err := l.Excerpt(ctx, req)
		return treaty.Encode(x), err
	case partDigest:
		if err := treaty.Decode(args, len(args), &s); err != nil {
			return nil, err
		}
		digest, err := l.ContentsDigest(ctx, ledger.Range(s))
		return digest[:], err
	case partSealers:
		if err := treaty.Decode(args, len(args), &s); err != nil {
			return nil, err
		}
		days, err := l.SealedDays(s.To, treaty.Time(s.From))
		return treaty.Encode(sealedDays{days}), err
	case partSnapshot:
		return snapshot.Serve(l, args)
	}
	return nil, peer.ErrNotFound
}
