package client

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"truceline/internal/exit"
	"truceline/publish/archive"
	"truceline/publish/offline"
	"truceline/treaty"
)

// maxAccords bounds a chain of accords, which a lying node could make endless.
const maxAccords = 256

// Accord fetches the founding document of the accord whose log c reads, and verifies its signatures.
func (c *Client) Accord(ctx context.Context) (net *treaty.Network, founding []byte, err error) {
	if founding, err = c.File(ctx, archive.FoundingPath, treaty.MaxFounding); err != nil {
		return nil, nil, err
	}
	if net, err = treaty.VerifyFounding(founding); err != nil {
		return nil, nil, exit.Unreachable(fmt.Errorf("the node's founding document is invalid: ask another node: %w", err))
	}
	return net, founding, nil
}

// At returns a client of the given accord's log at the same node, or of the accord in force if the digest is zero.
func (c *Client) At(accord treaty.Hash) *Client {
	at := *c
	at.Base = new(*c.Base)
	at.Base.Path, _, _ = strings.Cut(c.Base.Path, "/accords/")
	if at.Base.RawPath = ""; !accord.IsZero() {
		at.Base.Path += "/accords/" + accord.String()
	}
	return &at
}

// Lineage fetches the accord whose log c reads, with the predecessors and successors that the node has, and returns
// them as a packed offline.Lineage. If that exceeds `limit` bytes, the most distant accords are left out.
func (c *Client) Lineage(ctx context.Context, limit int) (own *treaty.Network, packed []byte, err error) {
	own, founding, err := c.Accord(ctx)
	if err != nil {
		return nil, nil, err
	}
	chain, at := c.At(treaty.Hash{}).chain(ctx, own.Digest)
	if at < 0 { // the accord is not in force yet, or the server has only this one
		chain, at = c.chain(ctx, own.Digest)
	}
	if at < 0 {
		chain, at = []*treaty.Link{{Founding: founding}}, 0
	}
	for packed = offline.PackLineage(chain); len(packed) > limit; packed = offline.PackLineage(chain) {
		if 2*at >= len(chain) {
			if chain, at = chain[1:], at-1; len(chain) > 0 {
				chain[0] = &treaty.Link{Founding: chain[0].Founding}
			}
		} else {
			chain = chain[:len(chain)-1]
		}
	}
	return own, packed, ctx.Err()
}

// chain returns the accord whose log c reads and its predecessors, oldest first, and the index of `own` among them or
// -1. It ends at the first accord that the node lacks. A link that does not verify keeps only its founding document.
func (c *Client) chain(ctx context.Context, own treaty.Hash) (chain []*treaty.Link, at int) {
	var digests []treaty.Hash
	net, founding, err := c.Accord(ctx)
	for err == nil && len(chain) < maxAccords {
		link, follows := &treaty.Link{Founding: founding}, net.Accord.Follows
		chain, digests = append(chain, link), append(digests, net.Digest)
		if follows.IsZero() {
			break
		}
		before, full := c.At(follows), *link
		if net, founding, err = before.Accord(ctx); err != nil || net.Digest != follows {
			break
		}
		full.Entry, _ = before.File(ctx, "v1/successor/entry", treaty.MaxRecord)
		full.Proof, _ = before.File(ctx, "v1/successor/proof", treaty.MaxProof)
		if _, _, unproven := net.Follow(&full); unproven == nil {
			*link = full
		}
	}
	slices.Reverse(chain)
	slices.Reverse(digests)
	return chain, slices.Index(digests, own)
}
