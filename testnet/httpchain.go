package testnet

import (
	"context"
	"errors"
	"fmt"
	"iter"

	"filippo.io/torchwood"

	"truceline/treaty"
)

// HTTPChain returns a Chain that reads a node's ledger through its observers' listener.
func HTTPChain(ctx context.Context, c *Client) (Chain, error) {
	note, err := c.Checkpoint(ctx)
	if err != nil {
		return Chain{}, err
	}
	text, _, ok := cutNote(note)
	cp, err := torchwood.ParseCheckpoint(text)
	if !ok || err != nil {
		return Chain{}, fmt.Errorf("%s: its checkpoint cannot be read: %w", c.Nation,
			errors.Join(treaty.ErrMalformed, err))
	}
	size := uint64(cp.N)
	return Chain{
		Nation: c.Nation, Size: size,
		Entries: func() iter.Seq2[[]byte, error] {
			return func(yield func([]byte, error) bool) {
				for from := uint64(0); from < size; from += bundleSize {
					es, err := c.Entries(ctx, from, min(from+bundleSize, size), size)
					if err != nil {
						yield(nil, err)
						return
					}
					for _, e := range es {
						if !yield(e, nil) {
							return
						}
					}
				}
			}
		},
		Notes: func() iter.Seq2[[]byte, error] {
			return func(yield func([]byte, error) bool) { yield(note, nil) }
		},
		Prove: func(_ uint64, id treaty.Hash) (entry, proof []byte, err error) { return c.Evidence(ctx, id) },
	}, nil
}

// noBytes returns an empty sequence, for a ledger without FINAL entries.
func noBytes() iter.Seq2[[]byte, error] { return func(func([]byte, error) bool) {} }
