// Package archiver moves a ledger's old seals to its archive in the background, and reports what the node holds.
package archiver

import (
	"cmp"
	"context"
	"log/slog"
	"sort"
	"sync"
	"time"

	"truceline/consensus/ledger"
	"truceline/internal/sleep"
	"truceline/treaty"
)

// DefaultKeep is how long seals stay in the store unless the operator sets another period.
const DefaultKeep = 90 * 24 * time.Hour

// interval is the pause when there is nothing to move, and after an error.
const interval = 10 * time.Second

// Config configures an Archiver.
type Config struct {
	Ledger *ledger.Ledger
	// Keep and Checkpoints are those of ledger.Retention. A zero Keep means DefaultKeep.
	Keep        time.Duration
	Checkpoints func(from, to uint64) ([]uint64, error)
	// Now, if set, supplies ledger.Retention.Now.
	Now func() treaty.Time
	Log *slog.Logger
}

// Status describes which entries of the ledger a node holds, and where.
type Status struct {
	// Dir is the accord's folder in the archive. It is empty if no archive is configured.
	Dir  string        `json:"dir,omitempty"`
	Keep time.Duration `json:"keep_ns,omitempty"`
	// Archived is the ledger size below which uncited seals have left the store.
	Archived uint64 `json:"archived_entries"`
	// Offline is the size below which the folder has no files, assuming that the oldest are moved away first.
	Offline uint64 `json:"offline_entries"`
	// Problem is the reason why the last attempt to archive failed.
	Problem string `json:"problem,omitempty"`
}

// Archiver prunes one ledger.
type Archiver struct {
	cfg Config

	mu     sync.Mutex
	status Status
}

// New returns an Archiver. It does not access the archive, which may be slow.
func New(cfg Config) *Archiver {
	a := &Archiver{cfg: cfg, status: Status{Offline: cfg.Ledger.PrunedSize()}}
	a.cfg.Keep = cmp.Or(cfg.Keep, DefaultKeep)
	if archive := cfg.Ledger.Archive(); archive != nil {
		a.status = Status{Dir: archive.Dir(), Keep: a.cfg.Keep}
	}
	return a
}

// Status returns the state after the last step.
func (a *Archiver) Status() Status {
	a.mu.Lock()
	defer a.mu.Unlock()
	s := a.status
	s.Archived = a.cfg.Ledger.PrunedSize()
	return s
}

// Run archives until ctx ends. A failure leaves the seals in the store, so it is only reported, and retried.
func (a *Archiver) Run(ctx context.Context) {
	for a.cfg.Ledger.Archive() != nil && ctx.Err() == nil {
		if !a.step() {
			sleep.For(ctx, interval)
		}
	}
}

// step prunes once, and reports whether more work is waiting.
func (a *Archiver) step() (more bool) {
	l := a.cfg.Ledger
	retention := ledger.Retention{Keep: a.cfg.Keep, Checkpoints: a.cfg.Checkpoints}
	if a.cfg.Now != nil {
		retention.Now = a.cfg.Now()
	}
	err := l.Archive().Mounted()
	if err == nil {
		more, err = l.Prune(retention)
	}
	offline := sort.Search(int(l.PrunedSize()), func(i int) bool { return l.Archive().Has(uint64(i)) })

	a.mu.Lock()
	defer a.mu.Unlock()
	a.status.Offline = uint64(offline)
	if err == nil {
		a.status.Problem = ""
		return more
	}
	if a.status.Problem == "" {
		a.cfg.Log.Error("old seals cannot be archived, and stay in the store", slog.Any("error", err))
	}
	a.status.Problem = err.Error()
	return false
}
