package kept

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"truceline/consensus/ledger"
	"truceline/internal/kv"
	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// MaxPerDay is how many bytes the citations of one nation may have this node keep of one day. A liar cannot fill the
// disk with it, and the 60,000 incidents of a war's busiest day take 250 MB in all where sensors send no sound.
const MaxPerDay = 1 << 30

// Config is what a Keeper needs.
type Config struct {
	DB     *pebble.DB
	Net    *treaty.Network
	Nation treaty.Nation
	Ledger *ledger.Ledger
	Raw    *rawlog.Log
	// Beside is the raw log of this nation's node under another accord, which shares its detections with this one; nil:
	// there is none. A nil log: it does not run, or not yet.
	Beside func() *rawlog.Log
	// Batch is an own batch of the evidence store; nil: it is gone.
	Batch func(digest treaty.Hash) (*treaty.Batch, error)
	// Begin is the first ledger entry whose citations can still be kept, for a node that has never kept any.
	Begin func() uint64
	// Room reports whether the disk has room for more. While it has none the keeper waits, and what is pruned meanwhile
	// is gone.
	Room func() bool
	// Copy is the second copy, or nil.
	Copy *Copy
	Log  *slog.Logger
}

// Keeper reads the ledger as far as it is cosigned, and keeps what is cited there of this nation's own.
type Keeper struct {
	cfg   Config
	store *Store
	wake  chan struct{}
	until atomic.Int64 // treaty.Time; see PruneFrom
	usage atomic.Pointer[Usage]

	mu          sync.Mutex // guards the next two
	lost        []Loss
	copyProblem string

	before   place     // up to where the raw logs were sealed at the last Sealed
	besideBy time.Time // until when the node beside is waited for

	// What follows is Run's own.
	state        state
	seals        map[treaty.Hash]*sealed // nil: another nation's, or none
	low          bool                    // the disk had no room
	refused      treaty.Nation           // who has used up the day last, and it was logged
	cut          treaty.Window           // places of earlier windows are removed
	afterMissing uint64                  // see unread
	// aimTime is the ledger time when the ledger was certified up to aimSize: once that is read, batches from before
	// may go.
	aimTime treaty.Time
	aimSize uint64
	// copying means that the copy has all that the store has. Otherwise they are reconciled at retryCopyAt.
	copying     bool
	retryCopyAt time.Time
}

// maxSeals bounds the seals that are remembered: those of 40 nations in half an hour. maxEntries bounds what is read
// of the ledger before the keeper looks whether it is to stop.
const maxSeals, maxEntries = 1 << 16, 1 << 16

// sealed is one of this nation's seals with detections.
type sealed struct {
	entry  uint64 // its place in the ledger
	window treaty.Window
	digest treaty.Hash
	done   map[uint32]bool // detections whose messages are kept, or were gone
}

// New opens what is kept, and starts nothing.
func New(cfg Config) (*Keeper, error) {
	k := &Keeper{
		cfg: cfg, store: Open(cfg.DB), wake: make(chan struct{}, 1), seals: map[treaty.Hash]*sealed{},
		besideBy: time.Now().Add(besideWithin),
	}
	var err error
	if k.state, err = loadState(cfg.DB); errors.Is(err, ErrNotKept) {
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
	return k, nil
}

// Usage is what is kept.
func (k *Keeper) Usage() Usage { return *k.usage.Load() }

// Wake tells the keeper that more is cosigned. It never blocks.
func (k *Keeper) Wake() {
	select {
	case k.wake <- struct{}{}:
	default:
	}
}

// PruneFrom is the first window whose batches the evidence store must still have: incidents that are not read yet may
// cite them.
func (k *Keeper) PruneFrom() treaty.Window {
	policy := k.cfg.Net.Accord.Policy
	return treaty.WindowOf(max(0, treaty.Time(k.until.Load()).Add(-policy.Horizon())), policy.Window())
}

// Run keeps what is cited until ctx ends.
func (k *Keeper) Run(ctx context.Context) error {
	for {
		if err := k.catchUp(ctx); err != nil {
			return fmt.Errorf("keep what incidents cite: %w", err)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-k.wake:
		}
	}
}

// catchUp reads all that is cosigned.
func (k *Keeper) catchUp(ctx context.Context) error {
	if err := k.reconcile(ctx); err != nil {
		return err
	}
	if k.aimSize == 0 {
		k.aimTime, k.aimSize = k.cfg.Ledger.FinalLedgerTime(), k.cfg.Ledger.FinalSize()
	}
	for ctx.Err() == nil && k.room() && !k.awaitsBeside() {
		cursor, size := k.unread()
		if *cursor >= size {
			break
		}
		if err := k.read(cursor, size); err != nil {
			return err
		}
	}
	if !k.low && k.state.Next < k.aimSize { // a full disk is not to get fuller for want of pruning
		return nil
	}
	k.until.Store(int64(k.aimTime))
	k.aimSize = 0
	return k.forgetPlaces(k.aimTime)
}

// unread returns the cursor to advance next, and its limit. While the ledger has missing entries, the stored cursor
// waits for them, and so no batch is pruned. A second one reads the new entries before the raw log loses their messages.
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

// room reports whether the disk has room, and tells when that changes.
func (k *Keeper) room() bool {
	low := !k.cfg.Room()
	if low && !k.low {
		k.cfg.Log.Error("the disk is almost full: free some space, or cited evidence will be lost within hours")
	}
	k.low = low
	return !low
}

// read reads a piece of the ledger, at most up to a size, and keeps what is cited there. Order: all of it is synced
// before PruneFrom moves on; after a power cut the same piece is read again, and what is there already is passed
// over.
func (k *Keeper) read(cursor *uint64, size uint64) error {
	if len(k.seals) > maxSeals {
		clear(k.seals)
	}
	if day := int64(k.cfg.Ledger.FinalLedgerTime()) / int64(24*time.Hour); day != k.state.Day {
		k.state.Day = day
		clear(k.state.Spent)
	}
	next := min(size, *cursor+maxEntries)
	p := &piece{k: k, b: k.cfg.DB.NewBatch(), wanted: map[string]*want{}, frames: frames{}}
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
			if err == nil && s != nil && s.entry < i { // who cites what was not in the ledger yet knows nothing of it
				err = p.cited(r.Nation, s, c.Indexes)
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

// citesOf is what a record cites. Whether the tally took it does not matter: a liar's costs only himself.
func citesOf(r *treaty.Record) treaty.Cites {
	switch {
	case r.Incident != nil:
		return r.Incident.Cites
	case r.Attestation != nil:
		return r.Attestation.Assessment.Cites
	}
	return nil
}

// seal finds one of this nation's seals with detections; nil: it is none.
func (k *Keeper) seal(id treaty.Hash) (*sealed, error) {
	if s, known := k.seals[id]; known {
		return s, nil
	}
	i, final, ok := k.cfg.Ledger.Find(id)
	if !ok || !final { // it may still come, so this is not remembered
		return nil, nil
	}
	k.seals[id] = nil
	e, err := k.cfg.Ledger.Entry(i)
	if err != nil || treaty.IsDerived(e) {
		return nil, err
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

// pays reports whether a nation's citations may cost so much more today, and notes it.
func (k *Keeper) pays(by treaty.Nation, size int) bool {
	if k.state.Spent[by]+uint64(size) > MaxPerDay {
		if k.refused != by {
			k.refused = by
			k.cfg.Log.Warn("a nation exceeded its daily quota of cited evidence; other nations' citations are still stored",
				slog.String("nation", string(by)), slog.Int("bytes_a_day", MaxPerDay))
		}
		return false
	}
	k.state.Spent[by] += uint64(size)
	return true
}

// forgetPlaces removes where the raw logs had what no incident can cite any more.
func (k *Keeper) forgetPlaces(at treaty.Time) error {
	policy := k.cfg.Net.Accord.Policy
	cut := treaty.WindowOf(max(0, at.Add(-2*policy.Horizon()-policy.Deadline())), policy.Window())
	if cut < k.cut+1024 { // seldom: a range deletion makes every read of the memtable slower
		return nil
	}
	k.cut = cut
	return k.cfg.DB.DeleteRange(key(kindPlace), key(kindPlace, kv.Uint64(uint64(cut))), pebble.NoSync)
}

// save adds the state to a batch.
func (k *Keeper) save(b *pebble.Batch) error {
	usage := k.state.Usage
	k.usage.Store(&usage)
	s := k.state
	s.Spent = maps.Clone(s.Spent)
	return b.Set(key(kindState), treaty.Encode(s), nil)
}
