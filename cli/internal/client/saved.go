package client

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"sync"

	"github.com/prometheus/client_golang/prometheus"

	"truceline/cli/archive"
	"truceline/cli/internal/term"
	"truceline/consensus/ledger"
	"truceline/node/observe"
	"truceline/node/observe/view"
	"truceline/treaty"
)

// loaded caches the saved ledgers that this process has read, by the digest of their checkpoint, because one command
// may create several clients.
var loaded sync.Map

// savedLedger returns a client that answers requests as a node would, but from a folder that `truceline ledger save`
// wrote. It verifies the ledger and indexes it in memory.
func savedLedger(dir string) (*Client, error) {
	checkpoint, err := archive.Folder(dir)(context.Background(), archive.CheckpointPath, treaty.MaxProof)
	if err != nil {
		return nil, term.BadInput(fmt.Errorf("%w: run truceline ledger save again to complete the folder", err))
	}
	saved, ok := loaded.Load(treaty.HashOf(checkpoint))
	if !ok {
		if saved, err = loadSaved(archive.Folder(dir), checkpoint); err != nil {
			return nil, fmt.Errorf("the saved ledger in %s: %w", dir, err)
		}
		loaded.Store(treaty.HashOf(checkpoint), saved)
	}
	node := saved.(*savedNode)
	return &Client{
		Base: &url.URL{Scheme: "http", Host: "saved-ledger.invalid"}, HTTP: &http.Client{Transport: node}, Ledger: node.members,
	}, nil
}

// savedNode is an http.RoundTripper that serves a saved ledger from memory.
type savedNode struct {
	handler http.Handler
	members bool // the saved log is the members' ledger, not the accord's public log
}

func (s *savedNode) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	s.handler.ServeHTTP(w, r)
	return w.Result(), nil
}

func loadSaved(from archive.Source, checkpoint []byte) (*savedNode, error) {
	ctx, log := context.Background(), slog.New(slog.DiscardHandler)
	founding, err := from(ctx, archive.FoundingPath, treaty.MaxFounding)
	if err != nil {
		return nil, err
	}
	net, err := treaty.VerifyFounding(founding)
	if err != nil {
		return nil, err
	}
	saved, err := ledger.NewSaved(log)
	if err != nil {
		return nil, err
	}
	db := saved.DB()
	summary, err := archive.Read(ctx, archive.Config{Net: net, From: from, Each: saved.Append})
	if err != nil {
		return nil, errors.Join(err, db.Close())
	}
	saved.Seal(checkpoint, summary.LedgerTime)
	shown := net.LogOf(checkpoint)
	server, err := observe.New(observe.Config{
		Net: shown, Ledger: saved, DB: db, Founding: founding, Log: log, Gatherer: prometheus.NewRegistry(), PerSecond: 1 << 20,
		Network: func() view.Network { return view.DescribeLog(net, saved) },
	})
	if err == nil {
		err = server.Index.CatchUp(ctx)
	}
	if err == nil && summary.PostQuantum.Protected {
		err = server.Views.Notes.Add(summary.PostQuantumNote)
	}
	if err != nil {
		return nil, errors.Join(err, db.Close())
	}
	return &savedNode{server.Handler(), shown != net}, nil
}
