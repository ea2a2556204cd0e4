package node

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/prometheus/client_golang/prometheus"

	"truceline/consensus/ledger"
	"truceline/node/archiver"
	"truceline/node/backup"
	"truceline/node/internal/cosigner"
	"truceline/node/kept"
	"truceline/node/member"
	"truceline/node/observe"
	"truceline/node/observe/view"
	"truceline/treaty"
)

// Archive serves the ledger of an accord that has ended to observers. It needs no keys, and joins no network.
type Archive struct {
	proxiedRequests
	cfg      Config
	backups  *backup.Source
	db       *pebble.DB
	ledger   *ledger.Ledger
	cosigner *cosigner.Cosigner
	archiver *archiver.Archiver
	// beforeClose, if set, stops the goroutines that write to db, and waits for them.
	beforeClose func()
	// growing is set while the ledger is a copy fetched from peers (see History) that may still receive entries.
	growing atomic.Bool
	observers
}

// OpenArchive opens the data folder of a node that will not run again. It uses only cfg.Dir, cfg.Net, cfg.Nation,
// cfg.Log, cfg.Siblings and the settings of the public API.
func OpenArchive(cfg Config) (*Archive, error) {
	if cfg.FS == nil {
		cfg.FS = vfs.Default
	}
	db, l, err := member.OpenArchive(cfg.member())
	if err != nil {
		return nil, err
	}
	return newArchive(cfg, db, l)
}

// newArchive returns an Archive that owns db. It closes db on an error.
func newArchive(cfg Config, db *pebble.DB, ledger *ledger.Ledger) (a *Archive, err error) {
	a = &Archive{cfg: cfg, db: db, ledger: ledger, backups: cfg.backupSource(db)}
	a.archiver = a.cfg.newArchiver(db, ledger, a.retentionTime, a.laterPeers)
	view := func() view.Network {
		v := view.DescribeLog(cfg.Net, ledger)
		v.Node.Nation = cfg.Nation
		for i, m := range v.Members {
			v.Members[i].Observe = cfg.Observers[m.Nation]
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
	a.cosigner = newArchiveCosigner(a)
	return a, nil
}

// Handler returns the public API.
func (a *Archive) Handler() http.Handler { return a.public.Handler() }

// Run serves the archive until ctx ends, and then closes it.
func (a *Archive) Run(ctx context.Context) error {
	if second := kept.OpenCopy(a.cfg.FS, a.cfg.EvidenceCopy, a.cfg.Net.Digest); second != nil {
		var copying sync.WaitGroup
		ctx, stop := context.WithCancel(ctx)
		a.beforeClose = func() { stop(); copying.Wait() }
		copying.Go(func() {
			if _, err := second.Reconcile(ctx, a.db); err != nil && ctx.Err() == nil {
				a.cfg.Log.Error("cited evidence cannot be compared with its second copy", slog.Any("error", err))
			}
		})
	}
	var archiving sync.WaitGroup
	ctx, stop := context.WithCancel(ctx)
	archiving.Go(func() { a.archiver.Run(ctx) })
	err := a.observers.index(ctx)
	stop()
	archiving.Wait()
	if a.beforeClose != nil {
		a.beforeClose()
	}
	a.proxiedRequests.close()
	return errors.Join(err, a.db.Close())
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
