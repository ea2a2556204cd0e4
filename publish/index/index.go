// Package index indexes the FINAL part of a ledger or public log, so that readers find verdicts and related records
// without a scan. The index is derived data: it can be deleted at any time, and is then rebuilt from the log.
package index

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"sync/atomic"

	"golang.org/x/mod/sumdb/tlog"

	"truceline/consensus/ledger"
	"truceline/internal/kv"
	"truceline/treaty"
)

// Log is a Merkle log with cosigned checkpoints: a *ledger.Ledger, or its *ledger.PublicLog.
type Log interface {
	Cosigned() (size uint64, note []byte, ok bool)
	CosignedSize() uint64
	Missing() ledger.Range
	FinalLedgerTime() treaty.Time
	CosignedLedgerTime() treaty.Time
	Entry(index uint64) ([]byte, error)
	Entries(from, to uint64) (iter.Seq2[uint64, []byte], func() error)
	Find(id treaty.Hash) (index uint64, final, ok bool)
	IDsWithPrefix(prefix []byte) ([]treaty.Hash, error)
	RootAt(size uint64) (treaty.Hash, error)
	ProveRecord(index, size uint64) (tlog.RecordProof, error)
	ProveTree(older, newer uint64) (tlog.TreeProof, error)
	Tile(tlog.Tile) ([]byte, error)
	EntryTile(tlog.Tile) ([]byte, error)
}

// Config configures an Index. Only Later is optional.
type Config struct {
	// Net must have the same origin (the log's name in checkpoints) as Log. For the members' ledger, use the result of
	// treaty.Network.Ledger.
	Net *treaty.Network
	Log Log
	// DB stores the index, under a prefix of its own.
	DB     kv.DB
	Logger *slog.Logger
	// Later returns the indexes of later accords in this process, which may supersede this accord's verdicts.
	Later func() []*Index
}

// Index is the index of one log. Queries may run concurrently with each other and with one call of Run or CatchUp.
type Index struct {
	net    *treaty.Network
	log    Log
	db     *router
	logger *slog.Logger
	later  func() []*Index
	prefix byte
	wake   chan struct{}
	floods *floodMeter

	start   atomic.Int64 // see StartTime
	indexed atomic.Uint64
	grown   atomic.Pointer[chan struct{}]
	failure atomic.Pointer[error]
	// rebuilding is true from a start with a deleted or far outdated index until it has caught up.
	rebuilding atomic.Bool

	// While the log lacks earlier entries, queries use an index of the later entries only (see partial.go). `served` is
	// that partial index, and `next` is the longer one that will replace it. Only CatchUp uses these fields.
	served, next  *Index
	floor         atomic.Uint64
	since         atomic.Int64
	awaitsPartial atomic.Bool // the log has a gap, and the entries after the gap have no index yet

	// These summaries of the stored index are immutable, and replaced after a batch that changes them.
	outcomes    atomic.Pointer[map[treaty.Finding]int]
	convictions atomic.Pointer[map[treaty.Nation][]Conviction]
	ofEarlier   atomic.Pointer[amendments]

	unsourced     atomic.Pointer[[]treaty.Hash] // see NoteUnsourced
	sourceChanges atomic.Uint64                 // see SourcesRevision
}

// Open opens an index. It deletes a stored index that has another version or is ahead of the log.
func Open(cfg Config) (*Index, error) {
	x := &Index{
		net: cfg.Net, log: cfg.Log, db: &router{DB: cfg.DB}, logger: cfg.Logger, later: cfg.Later, prefix: ledgerPrefix,
		wake: make(chan struct{}, 1), floods: newFloodMeter(cfg.Net),
	}
	if cfg.Net.IsPublicLog() {
		x.prefix = publicPrefix
	}
	x.grown.Store(new(make(chan struct{})))
	err := x.load()
	if err == nil {
		err = x.resumePartial()
	}
	if err != nil {
		return nil, fmt.Errorf("open %s: %w", StoreName, err)
	}
	far := x.rebuilding.Load() || x.log.CosignedSize() > x.Indexed()+maxLag
	x.rebuilding.Store(far && x.served == nil && x.log.Missing().Len() == 0 && x.Indexed() < x.log.CosignedSize())
	return x, nil
}

func (x *Index) load() error {
	if err := x.loadCursor(x.logger); err != nil {
		return err
	}
	return errors.Join(x.loadOutcomes(), x.loadConvictions(), x.loadEarlierAmendments())
}

func (x *Index) loadCursor(logger *slog.Logger) error {
	stored, err := kv.Get(x.db, x.key(kindCursor))
	if err != nil || len(stored) != 8 {
		return err
	}
	next, current := decodeCursor(stored)
	if current && next <= x.log.CosignedSize() {
		x.indexed.Store(next)
		return nil
	}
	logger.Warn("the observers' index is of another version or ahead of the ledger; rebuilding it",
		slog.Uint64("index", next))
	x.rebuilding.Store(true)
	return x.db.DeleteRange([]byte{x.prefix}, []byte{x.prefix + 1}, kv.NoSync)
}

// Net returns the network whose log is indexed.
func (x *Index) Net() *treaty.Network { return x.net }

// Log returns the indexed log.
func (x *Index) Log() Log { return x.log }

// Indexed returns the number of entries that have been indexed.
func (x *Index) Indexed() uint64 { return x.indexed.Load() }

// Grown returns a channel that is closed once more entries have been indexed. Call Grown before a query, or entries
// that are indexed in between may be missed.
func (x *Index) Grown() <-chan struct{} { return *x.grown.Load() }

// Wake tells Run that the log has a new cosigned checkpoint. It never blocks.
func (x *Index) Wake() {
	select {
	case x.wake <- struct{}{}:
	default:
	}
}

// Run indexes entries as they become FINAL, until ctx ends or an error occurs.
func (x *Index) Run(ctx context.Context) error {
	for {
		if err := x.CatchUp(ctx); err != nil {
			x.failure.Store(&err)
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-x.wake:
		}
	}
}

const (
	maxBatch = 4096
	// maxLag is the number of FINAL entries by which a healthy index may trail the log.
	maxLag = 4 * maxBatch
)

// CatchUp indexes all FINAL entries that are not indexed yet.
func (x *Index) CatchUp(ctx context.Context) error {
	for more := true; more && ctx.Err() == nil; {
		// Read the size before calling Missing. In the other order, a snapshot could leave a new gap in the log between
		// the two calls, and the size would lie beyond that unnoticed gap.
		size := x.log.CosignedSize()
		if x.log.Missing().Len() > 0 || x.served != nil || x.awaitsPartial.Load() {
			var err error
			if more, err = x.stepPartial(); err != nil {
				return err
			}
			x.rebuilding.Store(false) // the partial index says what it lacks
		} else if more = x.Indexed() < size; more {
			before := x.Indexed()
			if err := x.indexBatch(size, maxBatch); err != nil {
				return err
			}
			x.noteProgress(before, size)
			x.announce()
		}
	}
	return nil
}

// noteProgress logs each hundredth of a rebuild, and notices its end.
func (x *Index) noteProgress(before, size uint64) {
	if done := x.Indexed(); x.rebuilding.Load() && 100*done/size > 100*before/size {
		x.logger.Info("rebuilding the "+StoreName, slog.Uint64("percent", 100*done/size), slog.Uint64("entries", size))
		x.rebuilding.Store(done < size)
	}
}

// Rebuilding says how far a rebuild of the index has come. It is empty if none is under way.
func (x *Index) Rebuilding() string {
	if !x.rebuilding.Load() {
		return ""
	}
	return fmt.Sprintf("this node is rebuilding its index of verdicts, and has read %d of %d entries",
		x.Indexed(), x.log.CosignedSize())
}

// indexBatch indexes the next entries of the log, at most `limit` of them, and stops before the log index `size`.
func (x *Index) indexBatch(size, limit uint64) error {
	from := x.Indexed()
	to := min(size, from+limit)
	if err := x.indexRange(from, to); err != nil {
		return fmt.Errorf("index entries [%d, %d): %w", from, to, err)
	}
	x.indexed.Store(to)
	return nil
}

func (x *Index) announce() { close(*x.grown.Swap(new(make(chan struct{})))) }

// Problems describes why the index is unhealthy, if it is.
func (x *Index) Problems() (problems []string) {
	if err := x.failure.Load(); err != nil {
		problems = append(problems, fmt.Sprintf("the index of verdicts has stopped, restart the node: %v", *err))
	}
	if size, done := x.log.CosignedSize(), x.Indexed(); size > done+maxLag {
		problems = append(problems, fmt.Sprintf("the index of verdicts is %d entries behind the ledger", size-done))
	}
	return problems
}
