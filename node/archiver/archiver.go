// Package archiver maintains a ledger's archive of old seals in the background. It moves seals there, checks the files,
// fetches those that are missing or corrupt, and reports which nations hold which entries.
//
// One goroutine works on the disk (archiver.go, marker.go, check.go) and one with the peers (repair.go, holdings.go),
// so that a slow peer does not delay pruning. A node that fetched its history without the seals starts with all archive
// files missing. The ordinary repair then fetches them.
package archiver

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/consensus/ledger"
	"truceline/internal/sleep"
	"truceline/treaty"
)

// DefaultKeep is how long seals stay in the store unless the operator sets another period.
const DefaultKeep = 90 * 24 * time.Hour

const (
	// interval is the pause when there is nothing to do, and after an error.
	interval = 10 * time.Second
	// startTime is how long a process needs to open its other accords and to connect to its peers.
	startTime = 3 * time.Second
)

// Config configures an Archiver.
type Config struct {
	Ledger *ledger.Ledger
	Nation treaty.Nation
	// FS holds the archive and the data folder Dir.
	FS  vfs.FS
	Dir string
	// Keep and Checkpoints set the ledger.Retention fields of the same names. A zero Keep means DefaultKeep.
	Keep        time.Duration
	Checkpoints func(from, to uint64) ([]uint64, error)
	// SkipOld means that files older than the archive's oldest file were removed on purpose, and are not fetched.
	SkipOld bool
	// Now supplies ledger.Retention.Now. It is nil unless the accord has ended.
	Now func() treaty.Time
	// Peers returns nil while the machine has no running node.
	Peers func() Peers
	// Siblings returns the archivers of the machine's other accords, with nil for those that are not open.
	Siblings func() []*Archiver
	Log      *slog.Logger
}

// Status describes which entries of the ledger a node holds, and where.
type Status struct {
	// Dir is the accord's folder in the archive. It is empty if no archive is configured.
	Dir  string        `json:"dir,omitempty"`
	Keep time.Duration `json:"keep_ns,omitempty"`
	// Archived is the ledger index below which seals have been pruned from the store, except those cited as evidence.
	Archived uint64 `json:"archived_entries"`
	// Offline is the ledger index below which all of the archive's files are absent. If SkipsOld is set, the node does
	// not fetch those files.
	Offline  uint64 `json:"offline_entries"`
	SkipsOld bool   `json:"skips_old_seals,omitempty"`
	// Problem is the reason why the archive cannot be read or written.
	Problem string `json:"problem,omitempty"`
	// Wanted counts the files that are missing or corrupt, and Fetched those that peers have sent since the start.
	Wanted  uint64 `json:"wanted_files,omitempty"`
	Fetched uint64 `json:"fetched_files,omitempty"`
	// Unavailable is the path of a wanted file that no peer has supplied.
	Unavailable string `json:"unavailable_file,omitempty"`
	// Holdings is nil until the peers have been asked.
	Holdings *Holdings `json:"holdings,omitempty"`
}

// Archiver maintains the archive of one ledger.
type Archiver struct {
	cfg           Config
	archive       *ledger.Archive // nil if none is configured
	root          string          // the archive's root as an absolute path
	prunedAtStart uint64
	saved         atomic.Pointer[state]
	damaged       chan struct{} // wakes the repair
	check         checkProgress

	mu      sync.Mutex
	mounted bool
	listed  bool // every folder has been listed since the archive was mounted
	// These sets hold the numbers of archive files. `unavailable` holds the absent or corrupt files that no peer has
	// supplied.
	absent, corrupt, unavailable ranges
	fetched                      uint64
	diskErr, repairErr           error
	holdings                     *Holdings
}

// New returns an Archiver. It does not access the archive, which may be slow.
func New(cfg Config) *Archiver {
	cfg.Keep = cmp.Or(cfg.Keep, DefaultKeep)
	a := &Archiver{
		cfg: cfg, archive: cfg.Ledger.Archive(), prunedAtStart: cfg.Ledger.PrunedSize(),
		damaged: make(chan struct{}, 1),
	}
	var s state
	if a.archive != nil {
		a.root = absolute(a.archive.Root())
		if err := readJSON(cfg.FS, cfg.Dir, stateName, &s); err != nil {
			s = state{}
		}
		a.archive.Guard(func() error { _, err := a.readMarker(); return err })
	}
	a.saved.Store(&s)
	// Forget the corrupt files whose numbers lie beyond the archive's end. A repair may have replaced the store by one
	// with a shorter ledger, whose archive has fewer files.
	a.corrupt, a.check.next = ranges{}.union(s.Corrupt).without(a.files(), math.MaxUint64), s.Next
	return a
}

// files returns the number of files that a complete archive has.
func (a *Archiver) files() uint64 { return a.cfg.Ledger.PrunedSize() / ledger.FileEntries }

// Status returns the state after the last step.
func (a *Archiver) Status() Status {
	a.mu.Lock()
	defer a.mu.Unlock()
	s := Status{Archived: a.cfg.Ledger.PrunedSize(), Fetched: a.fetched, Holdings: a.holdings}
	if a.archive == nil {
		s.Offline = s.Archived
		return s
	}
	s.Dir, s.Keep, s.SkipsOld = a.archive.Dir(), a.cfg.Keep, a.skipsOld()
	s.Offline, s.Wanted = a.offline()*ledger.FileEntries, a.wanted().count()
	if err := cmp.Or(a.diskErr, a.repairErr); err != nil {
		s.Problem = err.Error()
	}
	if !a.mounted && a.diskErr != nil {
		s.Offline = s.Archived
	}
	if lost := a.unavailable.without(0, a.skipped()); len(lost) > 0 {
		s.Unavailable = a.archive.Path(lost[0].From)
	}
	return s
}

// Run maintains the archive until ctx ends. A failed step loses nothing, because the seals stay in the store, so Run
// only reports the failure and retries.
func (a *Archiver) Run(ctx context.Context) {
	var wg sync.WaitGroup
	defer wg.Wait()
	wg.Go(func() { a.workWithPeers(ctx) })
	if a.archive == nil {
		return
	}
	if a.savedState().Root != a.root && len(a.cfg.Siblings()) > 0 {
		// Wait until the other accords are open. They may know that this empty folder is the mount point of an absent
		// archive.
		sleep.For(ctx, startTime)
	}
	var failedAt time.Time
	for ctx.Err() == nil {
		more, err := a.step()
		if err != nil {
			failedAt = time.Now()
		}
		// A disk that returns without some files keeps its alarm until the peers have had time to supply them.
		if err != nil || len(a.wantedNow()) == 0 || time.Since(failedAt) >= 2*interval {
			a.report(&a.diskErr, err)
		}
		if !more || err != nil {
			a.pause(ctx)
		}
	}
}

// step does a bounded amount of work on the disk, and reports whether more is waiting.
func (a *Archiver) step() (more bool, err error) {
	if err := a.identify(); err != nil {
		a.forgetFiles()
		return false, err
	}
	a.mu.Lock()
	a.mounted = true
	a.mu.Unlock()
	retention := ledger.Retention{Keep: a.cfg.Keep, Checkpoints: a.cfg.Checkpoints}
	if a.cfg.Now != nil {
		retention.Now = a.cfg.Now()
	}
	files := a.files()
	pruning, errPrune := a.cfg.Ledger.Prune(retention)
	checking, errCheck := a.checkFiles(files)
	if err := errors.Join(errPrune, errCheck); err != nil || pruning || checking {
		return true, err
	}
	if !a.archive.Has(a.cfg.Ledger.PrunedSize() - 1) {
		return false, nil // the accord's whole archive folder may have been moved offline
	}
	return a.cfg.Ledger.RepairCheckpoint()
}

// pause waits for the next step, and meanwhile checks each file that the ledger fails to read.
func (a *Archiver) pause(ctx context.Context) {
	t := time.NewTimer(interval)
	defer t.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-t.C:
			return
		case file := <-a.archive.FailedReads():
			if err := a.checkFailedRead(file); err != nil {
				a.report(&a.diskErr, err)
			}
		}
	}
}

// report stores a step's error in *last, which mu guards. It logs an error only if the previous step succeeded.
func (a *Archiver) report(last *error, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if err != nil && *last == nil {
		a.cfg.Log.Error("the archive cannot be used, so old seals stay in the store", slog.Any("error", err))
	}
	*last = err
}
