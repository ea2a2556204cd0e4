package node

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"truceline/consensus/ledger"
	"truceline/node/archiver"
	"truceline/node/backup"
	"truceline/node/citedevidence"
	"truceline/node/internal/cosigner"
	"truceline/node/member"
	"truceline/publish/api"
	"truceline/publish/view"
	"truceline/treaty"
)

// Archive serves the ledger of an earlier accord to observers. It needs no keys, and joins no network. A History opens
// and completes it.
type Archive struct {
	proxiedRequests
	cfg      Config
	backups  *backup.Source
	replica  *member.Replica
	ledger   *ledger.Ledger
	cosigner *cosigner.Cosigner
	archiver *archiver.Archiver
	// growing is set while the ledger may still receive entries from the peers.
	growing atomic.Bool
	observers
}

// openArchive opens or creates the store in cfg.Dir. It uses only cfg.FS, cfg.Dir, cfg.Net, cfg.Nation, cfg.Log,
// cfg.Siblings, cfg.FromBackup and the settings of the public API and of storage. `failed` is called once if the store
// fails.
func openArchive(cfg Config, failed func(error)) (*Archive, error) {
	r, err := member.OpenReplica(cfg.member(), failed)
	if err != nil {
		return nil, err
	}
	a := &Archive{cfg: cfg, replica: r, ledger: r.Ledger, backups: cfg.backupSource(r.DB)}
	a.storeErr = r.StoreErr
	a.growing.Store(!a.whole())
	if err := r.Guard(a.openParts); err != nil {
		return nil, errors.Join(err, r.Close())
	}
	return a, nil
}

// whole reports whether the store is known to hold the whole ledger without asking the peers.
func (a *Archive) whole() bool { return a.replica.Original && a.ledger.Missing().Len() == 0 }

func (a *Archive) openParts() (err error) {
	cfg, db, ledger := &a.cfg, a.replica.DB, a.ledger
	a.archiver = cfg.newArchiver(db, ledger, a.retentionTime, a.laterPeers)
	view := func() view.Network {
		v := view.DescribeLog(cfg.Net, ledger)
		v.Node.Nation = cfg.Nation
		for i, m := range v.Members {
			v.Members[i].Observe = cfg.Observers[m.Nation]
		}
		return v
	}
	a.observers, err = openObservers(cfg, ledger, api.Config{
		DB: db, Network: view, Gatherer: prometheus.NewRegistry(),
		Log: cfg.Log.With(slog.String("nation", string(cfg.Nation))),
	})
	if err == nil {
		a.cosigner = newArchiveCosigner(a)
	}
	return err
}

// Handler returns the public API.
func (a *Archive) Handler() http.Handler { return a.public.Handler() }

// run serves the archive, and runs `complete` beside it, until ctx ends. It then closes the archive.
func (a *Archive) run(ctx context.Context, complete func(context.Context)) error {
	return a.replica.Guard(func() error {
		var wg sync.WaitGroup
		ctx, stop := context.WithCancel(ctx)
		if second := citedevidence.OpenCopy(a.cfg.FS, a.cfg.EvidenceCopy, a.cfg.Net.Digest); second != nil {
			wg.Go(func() {
				if _, err := second.Reconcile(ctx, a.replica.DB); err != nil && ctx.Err() == nil {
					a.cfg.Log.Error("cited evidence cannot be compared with its second copy", slog.Any("error", err))
				}
			})
		}
		wg.Go(func() { a.archiver.Run(ctx) })
		wg.Go(func() { complete(ctx) })
		err := a.observers.index(ctx)
		stop()
		wg.Wait()
		a.proxiedRequests.close()
		return errors.Join(err, a.replica.Close())
	})
}

// retentionTime returns the time against which the archiver measures the age of seals. It reads the clock, because the
// ledger time of an ended accord no longer advances. It returns 0 while the ledger is still being copied from peers.
func (a *Archive) retentionTime() treaty.Time {
	switch {
	case a.growing.Load():
		return 0
	case a.cfg.Clock != nil:
		return a.cfg.Clock.Now()
	}
	return treaty.TimeOf(time.Now())
}
