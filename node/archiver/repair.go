package archiver

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"truceline/consensus/ledger"
	"truceline/internal/sleep"
	"truceline/treaty"
)

// Peers are the other nations of the machine's running accord. No reply is trusted.
type Peers interface {
	Net() *treaty.Network
	// Lags reports whether the node is catching up.
	Lags() bool
	// Sources returns the connected nations that can be asked for entries.
	Sources() []treaty.Nation
	Entries(ctx context.Context, k treaty.Nation, from, to uint64) ([][]byte, error)
	// Holding returns the result of a nation's Archiver.Holding, or no bytes if it lacks the ledger.
	Holding(ctx context.Context, k treaty.Nation) ([]byte, error)
}

const (
	// batchFiles is the number of files in one request: about 600 kB.
	batchFiles = 8
	// maxFailures bounds the failed requests to peers in one interval.
	maxFailures = 3
	// settleTime lets an operator finish replacing a file before the node fetches it.
	settleTime = time.Second
	// connectTime is the grace period after the start. Until it ends, having no peers does not count as a failure.
	connectTime = 30 * time.Second
	// If more than bulkFiles files are wanted, fetching pauses while the node catches up with the ledger, and stops
	// when fewer than diskReserve bytes are free.
	bulkFiles   = 64
	diskReserve = 2 << 30
)

// repairer fetches missing and corrupt archive files. Only the goroutine that works with the peers uses it.
type repairer struct {
	*Archiver
	started time.Time
	below   uint64 // the next batch takes the newest wanted files with numbers below this one
	census  census
	asked   map[treaty.Nation]time.Time // when each nation was last asked which entries it holds
}

func (a *Archiver) workWithPeers(ctx context.Context) {
	r := repairer{
		Archiver: a, started: time.Now(), below: math.MaxUint64, census: census{}, asked: map[treaty.Nation]time.Time{},
	}
	for sleep.For(ctx, startTime); ctx.Err() == nil; {
		if peers := a.cfg.Peers(); peers != nil {
			r.countHolders(ctx, peers)
		}
		a.report(&a.repairErr, r.repair(ctx))
		select {
		case <-ctx.Done():
		case <-a.damaged:
		case <-time.After(interval):
		}
	}
}

func (a *Archiver) wantedNow() ranges {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.wanted()
}

// repair fetches wanted files, the newest first, until none is left or the peers have failed maxFailures times. It
// returns an error only for a problem with this machine's disks.
func (r *repairer) repair(ctx context.Context) error {
	pause := settleTime
	for failures := 0; failures < maxFailures && len(r.wantedNow()) > 0 && sleep.For(ctx, pause); {
		wanted, peers := r.wantedNow(), r.cfg.Peers()
		if len(wanted) == 0 || peers == nil || len(peers.Sources()) == 0 && time.Since(r.started) < connectTime {
			return nil
		}
		if wanted.count() > bulkFiles {
			if u, err := r.cfg.FS.GetDiskUsage(r.archive.Root()); err == nil && u.AvailBytes < diskReserve {
				return fmt.Errorf("the disk of %s has no room for the missing files", r.archive.Root())
			}
			if peers.Lags() {
				return nil
			}
		}
		r.countHolders(ctx, peers)
		began, batch := time.Now(), r.nextBatch(wanted)
		done, err := r.repairBatch(ctx, peers, batch)
		if err != nil || ctx.Err() != nil {
			return err
		}
		r.report(&r.repairErr, nil)
		// Pause for as long as the batch took, so that the network connection is idle half of the time.
		r.below, pause = batch.To-done, time.Since(began)
		if done == 0 {
			failures++
			r.markUnavailable(batch.To - 1)
			// Continue at a random file. Millions of files may be unavailable, and trying them all in order would delay
			// the files that peers can supply.
			r.below = wanted.nth(rand.Uint64N(wanted.count())) + 1
		}
	}
	return nil
}

// nextBatch returns the next run of adjacent files to fetch. The set `wanted` must not be empty.
func (r *repairer) nextBatch(wanted ranges) ledger.Range {
	if older := wanted.without(r.below, math.MaxUint64); len(older) > 0 {
		wanted = older
	}
	last := wanted[len(wanted)-1]
	return ledger.Range{From: last.To - min(last.Len(), batchFiles), To: last.To}
}

// repairBatch fetches a batch of files, and returns the number of files repaired. If no peer supplies the whole batch,
// it tries the last file alone.
func (r *repairer) repairBatch(ctx context.Context, peers Peers, batch ledger.Range) (uint64, error) {
	// The operator may have put the file back.
	if intact, err := r.verify(batch.To - 1); intact || err != nil {
		return 1, err
	}
	// A peer refuses a whole request if it lacks one of the files.
	for _, files := range slices.Compact([]ledger.Range{batch, {From: batch.To - 1, To: batch.To}}) {
		entries := ranges{files}.entries()[0]
		sources := peers.Sources()
		for _, i := range rand.Perm(len(sources)) {
			if r.census.lacks(sources[i], entries) {
				continue
			}
			reply, err := peers.Entries(ctx, sources[i], entries.From, entries.To)
			if err != nil || uint64(len(reply)) != entries.Len() {
				continue
			}
			if err := r.store(files, reply); !errors.Is(err, ledger.ErrMismatch) {
				return files.Len(), err
			}
		}
	}
	return 0, nil
}

func (r *repairer) store(files ledger.Range, entries [][]byte) error {
	for file := files.From; file < files.To; file++ {
		if err := r.cfg.Ledger.RepairFile(file, entries[:ledger.FileEntries]); err != nil {
			return err
		}
		entries = entries[ledger.FileEntries:]
		r.mu.Lock()
		if r.corrupt.has(file) {
			r.cfg.Log.Warn("a corrupt archive file was replaced: check the disk",
				slog.String("file", r.archive.Path(file)))
		}
		r.markIntact(file)
		r.fetched++
		if len(r.wanted()) == 0 {
			r.cfg.Log.Info("the archive is complete", slog.String("dir", r.archive.Dir()),
				slog.Uint64("fetched", r.fetched))
		}
		r.mu.Unlock()
	}
	return nil
}

func (r *repairer) markUnavailable(file uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.wanted().has(file) {
		return
	}
	if len(r.unavailable) == 0 {
		r.cfg.Log.Error("an archive file is missing or corrupt, and no peer supplies it",
			slog.String("file", r.archive.Path(file)))
	}
	// Bound the list, which would otherwise keep growing after a large loss.
	if len(r.unavailable) < maxSaved {
		r.unavailable = r.unavailable.with(file, file+1)
	}
}
