package citedevidence

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/consensus/ledger"
	"truceline/internal/kv"
	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// MaxPerDay is the daily quota of bytes that one nation's citations can make this node store. It stops a hostile nation
// from filling the disk. The 60,000 incidents of a war's busiest day need 250 MB in all if sensors send no audio.
const MaxPerDay = 1 << 30

// Config holds a Keeper's dependencies.
type Config struct {
	DB     kv.DB
	Net    *treaty.Network
	Nation treaty.Nation
	Ledger *ledger.Ledger
	Raw    *rawlog.Log
	// Dir is the data folder on FS.
	FS  vfs.FS
	Dir string
	// AdjacentLog returns the raw log of the adjacent node: this nation's node under another accord, which shares its
	// detections. It returns nil while that node is not running. Beside is nil if there is no such node.
	AdjacentLog func() *rawlog.Log
	// Batch returns one of this nation's batches from the evidence store, or nil if it has been pruned.
	Batch func(digest treaty.Hash) (*treaty.Batch, error)
	// Begin returns the first ledger entry whose cited evidence may still exist. A new store starts reading there.
	Begin func() uint64
	// Horizon returns the time of the tally's horizon at a ledger time. If it is nil, the horizon is never held.
	Horizon func(treaty.Time) treaty.Time
	// Room reports whether the disk has free space. While it has none, the keeper pauses, and any cited evidence that
	// is pruned meanwhile is lost.
	Room func() bool
	// Copy is the second copy of the evidence, on another disk, or nil.
	Copy *Copy
	Log  *slog.Logger
}

// Keeper follows the cosigned ledger, and stores this nation's evidence that the records cite.
type Keeper struct {
	cfg   Config
	store *Store
	wake  chan struct{}
	until atomic.Int64 // the ledger time up to which all records are read; see PruneFrom
	usage atomic.Pointer[Usage]

	mu          sync.Mutex  // guards the next two
	lost        []foundLoss // only Run changes it, and so reads it without the lock
	copyProblem string

	before           location  // where the sealed messages ended in each raw log when Keeper.Sealed last ran
	adjacentDeadline time.Time // when to stop waiting for this nation's node under the other accord

	// Run owns the remaining fields.
	state        state
	seals        map[treaty.Hash]*sealed // a cache by record id; nil for records other than own seals with detections
	diskLow      bool                    // the last result of Config.Room was false
	refused      treaty.Nation           // the last nation that was logged as over its quota
	cut          treaty.Window           // the stored raw log positions of all earlier windows have been deleted
	afterMissing uint64                  // a second read position; see Keeper.unread
	// targetSize is the ledger size that the keeper is reading towards, and targetTime is the ledger time at that size.
	// Once the keeper has reached targetSize, the result of PruneFrom advances according to targetTime.
	targetTime treaty.Time
	targetSize uint64
	untilSize  uint64 // the entries from this index on were ordered at the ledger time `until` or later
	// copying is set while the second copy is complete. Otherwise the copy is reconciled with the store at retryCopyAt.
	copying     bool
	retryCopyAt time.Time

	lossesUnsaved bool
}

// maxSeals bounds the cache of seals: enough for 40 nations and half an hour. maxEntries bounds the ledger entries that
// are read between two checks for cancellation.
const maxSeals, maxEntries = 1 << 16, 1 << 16

// sealed is one of this nation's seals with detections.
type sealed struct {
	entry  uint64 // its ledger index
	window treaty.Window
	digest treaty.Hash
	done   map[uint32]bool // the detections whose messages are stored or marked as lost
}

// New returns a Keeper at its stored ledger position. It stays idle until Run is called.
func New(cfg Config) (*Keeper, error) {
	k := &Keeper{
		cfg: cfg, store: Open(cfg.DB), wake: make(chan struct{}, 1), seals: map[treaty.Hash]*sealed{},
		adjacentDeadline: time.Now().Add(adjacentStartTimeout),
	}
	var err error
	k.state, err = loadState(cfg.DB)
	if errors.Is(err, ErrNotKept) {
		k.state = state{Version: version, Next: cfg.Begin()}
	}
	if err := ignore(err, ErrNotKept); err != nil {
		return nil, fmt.Errorf("open cited evidence: %w", err)
	}
	if k.state.Spent == nil {
		k.state.Spent = map[treaty.Nation]uint64{}
	}
	usage := k.state.Usage
	k.usage.Store(&usage)
	k.before[0].from = cfg.Raw.Checkpoint().Sealed
	k.loadLosses()
	return k, nil
}

// Usage returns the totals of the stored evidence.
func (k *Keeper) Usage() Usage { return *k.usage.Load() }

// Wake signals a new cosigned checkpoint. It never blocks.
func (k *Keeper) Wake() {
	select {
	case k.wake <- struct{}{}:
	default:
	}
}

// PruneFrom returns the first window whose batches the evidence store must retain, since unread records may cite them.
func (k *Keeper) PruneFrom() treaty.Window {
	// The tally still knows a window that ends exactly at the horizon.
	return treaty.WindowOf(max(0, k.horizon(treaty.Time(k.until.Load()))-1), k.cfg.Net.Accord.Policy.Window())
}

func (k *Keeper) horizon(at treaty.Time) treaty.Time {
	if k.cfg.Horizon == nil {
		return at.Add(-k.cfg.Net.Accord.Policy.Horizon())
	}
	return k.cfg.Horizon(at)
}

// Run stores cited evidence until ctx ends.
func (k *Keeper) Run(ctx context.Context) error {
	for {
		if err := k.catchUp(ctx); err != nil {
			return fmt.Errorf("store cited evidence: %w", err)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-k.wake:
		}
	}
}

// catchUp processes the ledger up to the last cosigned checkpoint.
func (k *Keeper) catchUp(ctx context.Context) error {
	if err := k.reconcile(ctx); err != nil {
		return err
	}
	if k.targetSize == 0 {
		k.targetTime, k.targetSize = k.cfg.Ledger.FinalLedgerTime(), k.cfg.Ledger.FinalSize()
	}
	for ctx.Err() == nil && k.hasRoom() && !k.awaitsAdjacent() {
		cursor, size := k.unread()
		if *cursor >= size {
			break
		}
		if err := k.read(cursor, size); err != nil {
			return err
		}
	}
	// If the disk is full, go on even with unread entries, so that the evidence store can prune batches and free space.
	if !k.diskLow && k.state.Next < k.targetSize {
		return nil
	}
	k.until.Store(int64(k.targetTime))
	k.untilSize, k.targetSize = k.targetSize, 0
	return k.pruneLocations(k.targetTime)
}

// unread returns the ledger position to read from next, and the position at which to stop.
//
// A ledger that continued from a snapshot has a gap of missing entries. The stored position then waits at the gap, so
// that no batch is pruned that those entries may cite. The entries after the gap cannot wait, because the raw log will
// delete the messages that they cite. So they are read meanwhile from a second position, afterMissing.
func (k *Keeper) unread() (cursor *uint64, size uint64) {
	size, missing := k.cfg.Ledger.CosignedSize(), k.cfg.Ledger.Missing()
	if k.state.Next >= missing.To {
		return &k.state.Next, size
	}
	k.afterMissing = max(k.afterMissing, missing.To)
	if k.afterMissing < size {
		return &k.afterMissing, size
	}
	return &k.state.Next, min(size, missing.From)
}

// hasRoom reports whether the disk has free space, and logs when it runs out.
func (k *Keeper) hasRoom() bool {
	diskLow := !k.cfg.Room()
	if diskLow && !k.diskLow {
		k.cfg.Log.Error("the disk is almost full: free some space, or cited evidence will be lost within hours")
	}
	k.diskLow = diskLow
	return !diskLow
}

// read processes one chunk of the ledger, at most up to `size`. The cited evidence is synced before PruneFrom advances.
// After a power cut the chunk is read again, and evidence that is already stored is skipped.
func (k *Keeper) read(cursor *uint64, size uint64) error {
	if len(k.seals) > maxSeals {
		clear(k.seals)
	}
	if day := int64(k.cfg.Ledger.FinalLedgerTime()) / int64(24*time.Hour); day != k.state.Day {
		k.state.Day = day
		clear(k.state.Spent)
	}
	next := min(size, *cursor+maxEntries)
	p := &chunk{
		k: k, b: k.cfg.DB.NewBatch(), wanted: map[string]*citedDetection{}, frames: frames{},
		added: map[string]bool{},
	}
	defer func() { _ = p.b.Close() }()
	entries, failed := k.cfg.Ledger.Entries(*cursor, next)
	for i, e := range entries {
		if treaty.IsDerived(e) {
			continue
		}
		r, err := k.cfg.Net.ParseRecord(e)
		if err != nil {
			return fmt.Errorf("ledger entry %d: %w", i, err)
		}
		for _, c := range citesOf(r) {
			s, err := k.seal(c.Seal)
			if err == nil && s != nil && k.mayCite(i, s) {
				err = p.addCitations(r.Nation, s, c.Indexes)
			}
			if err != nil {
				return err
			}
		}
		if p.full() {
			next = i + 1
			break
		}
	}
	if err := failed(); err != nil {
		return err
	}
	return p.finish(cursor, next)
}

// mayCite reports whether the tally may have known a seal when it counted the given ledger entry. If the seal had
// passed the horizon, the tally rejected the entry, and the pruned batch is no loss.
func (k *Keeper) mayCite(entry uint64, s *sealed) bool {
	return s.entry < entry && (entry < k.untilSize || s.window >= k.PruneFrom())
}

// citesOf returns a record's citations, even if the tally rejected the record. That is harmless, because a hostile
// nation only spends its own quota. An answer that does not confirm its incident is excepted: the proposer chose its
// citation, and has been charged for it.
func citesOf(r *treaty.Record) treaty.Cites {
	switch {
	case r.Incident != nil:
		return r.Incident.Cites
	case r.Attestation != nil && !slices.Contains(r.Attestation.Assessment.Reasons, treaty.ReasonNotConfirmed):
		return r.Attestation.Assessment.Cites
	}
	return nil
}

// seal looks up a record, and returns nil unless it is one of this nation's seals with detections.
func (k *Keeper) seal(id treaty.Hash) (*sealed, error) {
	if s, known := k.seals[id]; known {
		return s, nil
	}
	i, final, ok := k.cfg.Ledger.Find(id)
	if !ok || !final { // not cached, because the seal may still become final
		return nil, nil
	}
	e, err := k.cfg.Ledger.Entry(i)
	if err != nil {
		return nil, err
	}
	if k.seals[id] = nil; treaty.IsDerived(e) {
		return nil, nil
	}
	r, err := k.cfg.Net.ParseRecord(e)
	if err != nil {
		return nil, err
	}
	if r.Nation == k.cfg.Nation && r.Seal != nil && r.Seal.Count > 0 {
		k.seals[id] = &sealed{entry: i, window: r.Seal.Window, digest: r.Seal.Digest, done: map[uint32]bool{}}
	}
	return k.seals[id], nil
}

// charge deducts size bytes from a nation's daily quota, and reports whether the quota sufficed.
func (k *Keeper) charge(by treaty.Nation, size int) bool {
	if k.state.Spent[by]+uint64(size) > MaxPerDay {
		if k.refused != by {
			k.refused = by
			k.cfg.Log.Warn(
				"a nation exceeded its daily quota of cited evidence; other nations' citations are still stored",
				slog.String("nation", string(by)), slog.Int("bytes_a_day", MaxPerDay))
		}
		return false
	}
	k.state.Spent[by] += uint64(size)
	return true
}

// pruneLocations deletes the raw log locations of windows that are too old to be cited.
func (k *Keeper) pruneLocations(at treaty.Time) error {
	policy := k.cfg.Net.Accord.Policy
	cut := treaty.WindowOf(max(0, k.horizon(at).Add(-policy.Horizon()-policy.Deadline())), policy.Window())
	if cut < k.cut+1024 { // delete seldom, because each range deletion slows all reads of the memtable
		return nil
	}
	k.cut = cut
	return k.cfg.DB.DeleteRange(key(kindLocation), key(kindLocation, kv.Uint64(uint64(cut))), kv.NoSync)
}

// save adds the keeper's state to a Pebble write batch.
func (k *Keeper) save(b kv.Batch) error {
	usage := k.state.Usage
	k.usage.Store(&usage)
	s := k.state
	s.Spent = maps.Clone(s.Spent)
	return b.Set(key(kindState), treaty.Encode(s), nil)
}
