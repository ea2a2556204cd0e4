package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/internal/nodehttp"
	"truceline/publish/archive"
	"truceline/publish/mirror"
	"truceline/publish/offline"
	"truceline/treaty"
)

// isSavedLedger reports whether `at` is a folder that `truceline ledger save` wrote.
func isSavedLedger(at string) bool {
	_, err := os.Stat(filepath.Join(at, archive.FoundingPath))
	return err == nil && at != ""
}

// Source takes the same argument as New, and returns what a mirror needs to know of that place. For a saved ledger,
// the client serves only as the receiver of Through.
func Source(at string) (*Client, mirror.Config, error) {
	if !isSavedLedger(at) {
		cl, err := New(at)
		if err != nil {
			return nil, mirror.Config{}, err
		}
		root := cl.At(treaty.Hash{})
		cfg := mirror.Config{Node: root.File, Address: root.Base.String(), Members: cl.Ledger}
		if _, accord, pinned := strings.Cut(cl.Base.Path, "/accords/"); pinned {
			if cfg.Pinned, err = treaty.ParseHash(accord); err != nil {
				return nil, cfg, exit.Usagef("%s: only an accord's 64 characters may follow /accords/", at)
			}
		}
		return cl, cfg, nil
	}
	cfg := mirror.Config{Node: archive.Folder(at), Address: at, Folder: true}
	checkpoint, err := cfg.Node(context.Background(), archive.CheckpointPath, treaty.MaxProof)
	if err != nil {
		return nil, cfg, exit.BadInput(fmt.Errorf("%w: run truceline ledger save again to complete the folder", err))
	}
	if cfg.Named, err = mirror.Fetch(context.Background(), cfg.Node); err != nil {
		return nil, cfg, fmt.Errorf("the saved ledger in %s: %w", at, err)
	}
	net := cfg.Named.Net
	cfg.Pinned, cfg.Members = net.Digest, net.LogOf(offline.Restore(checkpoint)) != net
	nowhere := &url.URL{Scheme: "http", Host: "saved-ledger.invalid"}
	return &Client{Client: nodehttp.Client{Base: nowhere}, Ledger: cfg.Members}, cfg, nil
}

// loaded holds the mirrors of the saved ledgers that this process has read, by their checkpoints, because one command
// may create several clients. They stay open until the process ends.
var loaded sync.Map

// savedLedger returns a client that answers requests as a node would, but from a saved ledger.
func savedLedger(dir string) (*Client, error) {
	cl, cfg, err := Source(dir)
	if err != nil {
		return nil, err
	}
	checkpoint, _ := cfg.Node(context.Background(), archive.CheckpointPath, treaty.MaxProof) // Source has read it
	m, ok := loaded.Load(string(checkpoint))
	if !ok {
		cfg.Forgetful, cfg.Notes, cfg.Progress = true, os.Stderr, term.EntryProgress(os.Stderr)
		if m, err = mirror.Copy(context.Background(), cfg); err != nil {
			return nil, fmt.Errorf("the saved ledger in %s: %w", dir, err)
		}
		loaded.Store(string(checkpoint), m)
	}
	return cl.Through(m.(*mirror.Mirror)), nil
}

// Through returns a client like c, whose requests a mirror of c's node answers. It keeps the node's address, to which
// the links of saved pages lead.
func (c *Client) Through(m *mirror.Mirror) *Client {
	transport := mirrored{m, c.At(treaty.Hash{}).Base.Path}
	through := nodehttp.Client{Base: c.Base, HTTP: &http.Client{Transport: transport}, Explain: func(err error) error {
		if errors.Is(err, mirror.ErrCorrupt) {
			return errors.Unwrap(err) // without the node's address, since the node is not at fault
		}
		return nil
	}}
	return &Client{Client: through, Ledger: c.Ledger}
}

// mirrored is an http.RoundTripper that passes the requests below a path to a mirror.
type mirrored struct {
	mirror *mirror.Mirror
	root   string
}

func (t mirrored) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	http.StripPrefix(t.root, t.mirror.API()).ServeHTTP(w, r.Clone(r.Context()))
	if err := t.mirror.Corrupt(); err != nil {
		return nil, err
	}
	return w.Result(), nil
}
