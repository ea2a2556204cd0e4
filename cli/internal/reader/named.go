package reader

import (
	"errors"
	"fmt"

	"truceline/cli/internal/client"
	"truceline/cli/internal/term"
	"truceline/cli/internal/verify"
	"truceline/internal/exit"
	"truceline/internal/postquantum"
	"truceline/publish/archive"
	"truceline/publish/mirror"
	"truceline/treaty"
)

// Config finds the accord that the user has named at the place that --from names, and returns the arguments for a
// mirror of it.
func (r *Reader) Config() (mirror.Config, error) {
	if r.node != nil {
		return r.cfg, nil
	}
	trust, err := verify.OneTrust(r.c)
	if err != nil {
		return mirror.Config{}, err
	}
	node, cfg, err := client.Source(r.c.String("from"))
	if err != nil {
		return cfg, err
	}
	cfg.CheckpointFile, cfg.Notes = r.c.String("checkpoint"), r.c.App.ErrWriter
	cfg.Progress = term.EntryProgress(cfg.Notes)
	if trust.Net != nil {
		cfg.Named, err = r.locate(cfg.Node, trust)
	} else {
		cfg.Named, err = r.search(cfg.Node, trust)
	}
	if err == nil {
		r.node, r.cfg = node, cfg
	}
	return cfg, err
}

// locate returns an accord whose terms the user has given.
func (r *Reader) locate(node archive.Source, trust *verify.Trust) (mirror.Accord, error) {
	a, err := mirror.Locate(r.c.Context, node, trust.Net.Digest)
	if !errors.Is(err, mirror.ErrNotServed) {
		return a, err
	}
	if _, err := mirror.Fetch(r.c.Context, node); err == nil {
		return a, fmt.Errorf("NOT VERIFIED: the node belongs to another accord, and lacks the ledger of yours, %s: "+
			"check the address, or ask another node", trust.Net.Digest.Short())
	}
	// A web server may have only the checkpoint and the tiles.
	checkpoint, _ := node(r.c.Context, archive.CheckpointPath, treaty.MaxCheckpointNote)
	if _, err := postquantum.PeekTree(checkpoint); err != nil {
		return a, r.noNode()
	}
	return mirror.Accord{Net: trust.Net, Founding: trust.Founding, From: node}, nil
}

// maxPredecessors bounds the search for the user's accord, which a lying node could make endless.
const maxPredecessors = 256

// search looks for the accord of a fingerprint or a policy: the node's accord in force, or an earlier one.
func (r *Reader) search(node archive.Source, trust *verify.Trust) (mirror.Accord, error) {
	a, err := mirror.Fetch(r.c.Context, node)
	if errors.Is(err, mirror.ErrNotServed) {
		return a, r.noNode()
	} else if err != nil {
		return a, err
	}
	var seen []*treaty.Network
	for err == nil && len(seen) < maxPredecessors {
		if trust.Names(a.Net) {
			return mirror.Locate(r.c.Context, node, a.Net.Digest)
		}
		if seen = append(seen, a.Net); a.Net.Accord.Follows.IsZero() {
			break
		}
		a, err = mirror.Locate(r.c.Context, node, a.Net.Accord.Follows)
	}
	return mirror.Accord{}, trust.Mismatch(seen...)
}

func (r *Reader) noNode() error {
	return exit.Unreachable(fmt.Errorf("no node answers at %s: give a node's address without a page such as /verify, "+
		"and check whether your network asks you to sign in", r.c.String("from")))
}
