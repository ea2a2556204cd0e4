package client

import (
	"context"
	"errors"
	"fmt"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/internal/nodehttp"
	"truceline/internal/postquantum"
	"truceline/publish/archive"
	"truceline/publish/offline"
	"truceline/treaty"
	"truceline/treaty/accordfile"
)

// Exported files are valid without a post-quantum proof, so the methods below return no error. If a method returns no
// proof, the offline.Protection that it returns gives the reason.

const entryProofPath = "/v1/post-quantum/proof/"

// ProtectEntry fetches and verifies the post-quantum proof of an entry. If net is nil, the node's accord is used.
func (c *Client) ProtectEntry(ctx context.Context, net *treaty.Network, entry []byte) ([]byte, *offline.Protection) {
	proof, err := c.GetWithRetry(ctx, entryProofPath+treaty.EntryID(entry).String(), postquantum.MaxProof)
	if err == nil && !postquantum.IsAbout(entry, proof) {
		err = errors.New("it is not about this entry")
	}
	if err == nil && net == nil {
		net, err = c.network(ctx)
	}
	var p *offline.Protection
	if err == nil {
		p, err = offline.ProtectEntry(net, entry, proof)
	}
	if err != nil {
		return nil, c.unprotected(ctx, err)
	}
	return proof, p
}

func (c *Client) network(ctx context.Context) (*treaty.Network, error) {
	b, err := c.GetWithRetry(ctx, "/v1/accord", treaty.MaxAccordFile)
	if err != nil {
		return nil, err
	}
	a, err := accordfile.Parse(b, nil)
	if err != nil {
		return nil, err
	}
	return treaty.NewNetwork(a)
}

// ProveTree returns a verified consistency proof between an ordinary checkpoint and the node's latest post-quantum
// checkpoint. Either checkpoint may be the earlier one. If there is no proof, the Protection gives the reason;
// otherwise the Protection is nil.
func (c *Client) ProveTree(ctx context.Context, net *treaty.Network, checkpoint []byte) ([]byte, *offline.Protection) {
	proof, err := c.proveTree(ctx, checkpoint)
	if err == nil {
		_, err = offline.ProtectTree(net, checkpoint, 0, proof)
	}
	if err != nil {
		return nil, c.unprotected(ctx, err)
	}
	return proof, nil
}

func (c *Client) proveTree(ctx context.Context, checkpoint []byte) ([]byte, error) {
	note, err := c.File(ctx, archive.PostQuantumPath, postquantum.MaxNote)
	if err != nil {
		return nil, err
	}
	tree, errTree := postquantum.PeekTree(checkpoint)
	large, errNote := postquantum.PeekTree(note)
	if err := errors.Join(errTree, errNote); err != nil {
		return nil, err
	}
	small := tree
	if small.N > large.N {
		small, large = large, small
	}
	hashes, err := tlog.ProveTree(large.N, small.N, torchwood.TileHashReaderWithContext(ctx, large, Tiles{c}))
	if err != nil {
		return nil, fmt.Errorf("its tiles: %v", err) // %v, so that a tile's 404 is not taken for a missing checkpoint
	}
	return postquantum.FormatTreeProof(uint64(tree.N), hashes, note), nil
}

// Under returns a client of the given accord's log, which a node serves under /accords/DIGEST. It returns c itself if
// nothing is served there.
func (c *Client) Under(ctx context.Context, accord treaty.Hash) *Client {
	under := c.At(accord)
	if _, err := under.File(ctx, archive.CheckpointPath, treaty.MaxCheckpointNote); err != nil {
		return c // the node serves only one accord, or c reads a saved ledger
	}
	return under
}

// unprotected explains why a node gave no post-quantum proof.
func (c *Client) unprotected(ctx context.Context, err error) *offline.Protection {
	if !nodehttp.IsNotFound(err) {
		return offline.Unprotected("the node's proof is unusable; ask another node: %v", err)
	}
	if _, err := c.File(ctx, archive.PostQuantumPolicyPath, postquantum.MaxPolicy); nodehttp.IsNotFound(err) {
		return offline.Unprotected("the accord has too few ML-DSA-44 keys")
	}
	return offline.Unprotected("it does not exist yet; export again after the next hourly count")
}
