package node

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"sync"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/prometheus/client_golang/prometheus"

	"truceline/node/member"
	"truceline/node/observe"
)

// Archive shows observers the ledger of an accord that has ended. It needs no keys and is member of no network.
type Archive struct {
	guests
	cfg     Config
	backups sync.Mutex // held while one is taken
	db      *pebble.DB
	observers
}

// OpenArchive opens the data folder of a node that will not run again. Of cfg it needs Dir, Net, Nation, Log, Siblings
// and what is for observers.
func OpenArchive(cfg Config) (*Archive, error) {
	if cfg.FS == nil {
		cfg.FS = vfs.Default
	}
	db, ledger, err := member.OpenArchive(cfg.FS, cfg.Dir, cfg.Net, cfg.Log)
	if err != nil {
		return nil, err
	}
	a := &Archive{cfg: cfg, db: db}
	view := func() observe.NetworkView {
		v := describe(&cfg)
		v.Node.FinalSize, v.Node.CosignedSize = ledger.FinalSize(), ledger.CosignedSize()
		v.Node.LedgerTime = ledger.FinalLedgerTime()
		for _, g := range cfg.Net.Members() {
			m := observe.MemberView{Nation: g.Nation, Name: g.Name, Observe: cfg.Observers[g.Nation]}
			v.Members = append(v.Members, m)
		}
		return v
	}
	a.observers, err = openObservers(&a.cfg, ledger, observe.Config{
		DB: db, Network: view, Gatherer: prometheus.NewRegistry(),
		Log: cfg.Log.With(slog.String("nation", string(cfg.Nation))),
	})
	if err != nil {
		return nil, errors.Join(err, db.Close())
	}
	return a, nil
}

// Handler is the public API.
func (a *Archive) Handler() http.Handler { return a.public.Handler() }

// Run answers until ctx ends, and closes what OpenArchive opened.
func (a *Archive) Run(ctx context.Context) error {
	err := a.observers.index(ctx)
	a.guests.close()
	return errors.Join(err, a.db.Close())
}
