package ledger

import (
	"fmt"
	"sync"
	"sync/atomic"

	"truceline/treaty"
)

// Leaf is one entry of the ledger.
type Leaf struct {
	Index uint64
	Entry []byte
	// Record is the parsed entry, or nil if the tally derived the entry.
	Record *treaty.Record
}

// Ledger is one node's Merkle log. It supports this concurrent use:
//
//   - Raft's state machine calls Apply;
//   - the single goroutine that runs finality calls Stage, AppendCertified, SetCosigned, Done, Drop and Reset;
//   - one goroutine calls Prune, and one calls Backfill and StoreExcerpt;
//   - any goroutine may read.
//
// The mutex is normally not held during disk I/O. Stage holds it to take immutable slices of the uncertified entries,
// and fills the batch after unlocking. There are two exceptions. Reset replays entries under the mutex, because the
// ledger has nothing to serve meanwhile. Stage and AppendCertified read stored hashes under the mutex, to check an
// older checkpoint for a conflict.
type Ledger struct {
	cfg Config
	// tree holds the certified entries. Its mutex also guards the fields below, and is held for a few microseconds per
	// entry.
	tree
	public *PublicLog // nil if the accord has no public log

	// tentative holds the entries above the last certificate. Apply extends it, Staged.Done trims it, and Reset or
	// AppendCertified replaces it.
	tentative *layer
	// stalled is the error for which Apply rejects all further entries, or nil. Reset clears it.
	stalled error

	// cert is the last durable certificate, and finalClock is the tally's clockReading at that certificate. After Open,
	// only Staged.Done changes these two fields and finalSize.
	cert       *treaty.Certificate
	finalClock clockReading
	// previousSize and previousTime describe the certificate before the last. cosignedTime is the ledger time of the
	// latest such certificate that has been cosigned. Open can only estimate it.
	previousSize               uint64
	previousTime, cosignedTime treaty.Time
	// `staged` is the update for a new certificate, while that update awaits Staged.Done or Staged.Drop. As long as
	// `staged` is set, `tentative` must not be replaced.
	staged *Staged
	// stagedNote is the cosigned checkpoint that awaits Done or Drop.
	stagedNote *Staged
	// lastKeptSize helps pruneCertificates to keep old certificates at regular distances. It is the ledger size at the
	// last old certificate that was kept, or 0, and is valid once lastKeptRead is set. Only Stage and AppendCertified
	// use these two fields, and they do not lock mu.
	lastKeptSize uint64
	lastKeptRead bool

	version    uint32        // the format version of the store
	markSize   atomic.Uint64 // the ledger size at which the stored tally state was taken
	prunedSize atomic.Uint64
	surveyMu   sync.Mutex // serializes updates of the stored Quarters (which nations sealed when)
}

// Open loads and verifies the certified part of the ledger. It checks the last certificate's signatures and root,
// replays the entries since the last stored tally state, and checks the last cosigned checkpoint. An empty store opens
// as an empty ledger. Errors: ErrCorrupt, and I/O errors.
func Open(cfg Config) (*Ledger, error) {
	l, err := openLedger(cfg)
	if err != nil || !cfg.Net.Accord.Policy.HasPublicLog() {
		return l, err
	}
	if l.public, err = openPublicLog(l); err != nil {
		return nil, fmt.Errorf("open public log: %w", err)
	}
	return l, nil
}

// openLedger is like Open, but does not open the public log.
func openLedger(cfg Config) (*Ledger, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	l := &Ledger{cfg: cfg.withDefaults(), version: denseVersion}
	l.store, l.failed = store{db: l.cfg.DB, prefix: l.cfg.Prefix, archive: cfg.Archive}, l.cfg.ReadFailed
	if err := l.load(); err != nil {
		return nil, fmt.Errorf("open ledger: %w", err)
	}
	return l, nil
}

// Apply applies the records of one Raft entry in order, and returns the new leaves. The caller must have verified the
// records' signatures. Apply ignores a Raft entry that is certified or already applied. If too many entries lack a
// certificate, or the tally derives an oversized entry, the ledger stalls: this call and all later calls add nothing,
// and Stalled returns the reason.
func (l *Ledger) Apply(index, term uint64, rs []*treaty.Record) []Leaf {
	l.mu.Lock()
	defer l.mu.Unlock()
	t := l.tentative
	switch {
	case l.stalled != nil || index <= l.certified().Index:
		return nil
	case index <= t.lastIndex:
		l.cfg.Log.Error("ledger: Raft applied an index twice; if the entry differs, reset and reopen Raft",
			"index", index, "term", term, "applied", t.lastIndex)
		return nil
	}
	if n := t.end() - l.finalSize + uint64(len(rs)); n > l.cfg.MaxTentative || t.bytes > l.cfg.MaxTentativeBytes {
		l.stall(index, fmt.Errorf("%w: %d leaves, %d bytes without a certificate", ErrFull, n, t.bytes))
		return nil
	}
	from, out := t.end(), make([]Leaf, 0, len(rs))
	for _, r := range rs {
		var err error
		if out, _, err = t.apply(r, out); err != nil {
			l.stall(index, err)
			return nil
		}
	}
	t.lastIndex = index
	if t.end() > from {
		t.endRaftEntry(index, term)
	}
	return out
}

func (l *Ledger) stall(index uint64, err error) {
	l.stalled = fmt.Errorf("ledger takes no more entries from Raft index %d on: %w", index, err)
	l.cfg.Log.Error("ledger: stalled; wait for a certificate, then reset and reopen Raft there", "index", index, "err",
		err)
}

// Stalled returns the error for which Apply rejects all entries, or nil if Apply works.
func (l *Ledger) Stalled() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.stalled
}

// certified returns the last certificate's checkpoint, or the zero value if there is none.
func (l *Ledger) certified() treaty.Checkpoint {
	if l.cert == nil {
		return treaty.Checkpoint{}
	}
	return l.cert.Checkpoint
}

// Frontier returns the checkpoint of all applied entries: their size and root, and the Raft entry that last changed the
// size. It is zero for an empty ledger.
func (l *Ledger) Frontier() treaty.Checkpoint {
	l.mu.Lock()
	defer l.mu.Unlock()
	if n := len(l.tentative.bounds); n > 0 {
		if c, err := l.tentative.checkpoint(n - 1); err == nil {
			return c
		}
	}
	return l.certified()
}

// LastIndex returns the highest Raft index that is applied or certified.
func (l *Ledger) LastIndex() uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.tentative.lastIndex
}

// Holds reports whether this node has applied exactly the checkpoint c: the same entries, ending with the same Raft
// entry. It returns false for checkpoints below the last certificate.
func (l *Ledger) Holds(c treaty.Checkpoint) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	_, ok := l.clockAt(c)
	return ok
}

// clockAt returns the tally's clockReading at the checkpoint c, and reports whether the ledger holds c. The caller
// holds l.mu.
func (l *Ledger) clockAt(c treaty.Checkpoint) (clockReading, bool) {
	if l.cert != nil && c == l.cert.Checkpoint {
		return l.finalClock, true
	}
	i, ok := l.tentative.find(c)
	if !ok {
		return clockReading{}, false
	}
	return l.tentative.clocks[i], true
}

// Boundaries returns the checkpoints above the last certificate in ascending order: one for each Raft entry that
// changed the size. Each root is computed on first use, in a few microseconds. The caller must not modify the slice.
func (l *Ledger) Boundaries() []treaty.Checkpoint {
	l.mu.Lock()
	defer l.mu.Unlock()
	bs, err := l.tentative.boundaries()
	if err != nil {
		l.cfg.Log.Error("ledger: cannot compute roots; restart this node", "err", err)
	}
	return bs
}

// Reach returns the largest ledger size that the next certificate should cover. The limit exists because a node that
// catches up holds all entries between two certificates in memory. One certificate may add up to Config.MaxTentative/8
// entries and Config.MaxTentativeBytes/4 bytes. The records of one Raft entry are always allowed, even beyond these
// limits.
func (l *Ledger) Reach() uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	t, maxLeaves, maxBytes := l.tentative, l.cfg.MaxTentative/8, l.cfg.MaxTentativeBytes/4
	if t.end()-l.finalSize <= maxLeaves && t.bytes <= maxBytes {
		return t.end()
	}
	end, size, bytes := l.finalSize, l.finalSize, uint64(0)
	for _, b := range t.bounds {
		for ; size < b.Size; size++ {
			bytes += uint64(len(t.leaves.at(size).entry))
		}
		if end > l.finalSize && (size-l.finalSize > maxLeaves || bytes > maxBytes) {
			break
		}
		end = max(end, b.Size)
	}
	return end
}

// Certified returns the last certificate, or nil if there is none. The caller must not modify it.
func (l *Ledger) Certified() *treaty.Certificate {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.cert
}

// FinalLedgerTime returns the ledger time at the last certificate.
func (l *Ledger) FinalLedgerTime() treaty.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.finalClock.time
}

// FinalClosed returns the first window for which, at the last certificate, some nation could still submit a seal. The
// detections of earlier windows may be revealed.
func (l *Ledger) FinalClosed() treaty.Window {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.finalClock.closed
}

// TentativeLedgerTime returns the ledger time after the last applied record.
func (l *Ledger) TentativeLedgerTime() treaty.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.tentative.machine.LedgerTime()
}

// With calls fn with the tally's state after the last applied record. fn runs under the ledger's mutex, so it must be
// short and must not call the ledger. It must not modify the machine, and must Clone it to keep it.
func (l *Ledger) With(fn func(live Machine, finalSize uint64)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	fn(l.tentative.machine, l.finalSize)
}

// WithUncertified is like With, and also passes the number of each nation's records above the last certificate. fn
// must neither change nor keep the map.
func (l *Ledger) WithUncertified(fn func(live Machine, finalSize uint64, records map[treaty.Nation]uint64)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	fn(l.tentative.machine, l.finalSize, l.tentative.records)
}

// Crowded reports whether the leader should stop proposing entries until the next certificate. That is so if the
// uncertified entries exceed half of MaxTentative or MaxTentativeBytes, or if the ledger has stalled.
func (l *Ledger) Crowded() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.stalled != nil || l.tentative.end()-l.finalSize > l.cfg.MaxTentative/2 ||
		l.tentative.bytes > l.cfg.MaxTentativeBytes/2
}

// Tentative returns the number and the total size of the entries above the last certificate.
func (l *Ledger) Tentative() (leaves, bytes uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.tentative.end() - l.finalSize, l.tentative.bytes
}

// Unfinal is the content of the tentative layer: the entries above the last certificate.
type Unfinal struct {
	// Height is the height of the next certificate. From is the final size, which is the index of Entries[0].
	Height, From uint64
	Entries      [][]byte
	// Bounds holds the checkpoint after each Raft entry, in ascending order.
	Bounds []treaty.Checkpoint
}

// Unfinal returns the entries that Reset would discard. The caller must not modify them.
func (l *Ledger) Unfinal() (u Unfinal, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	u.Height, u.From = 1, l.finalSize
	if l.cert != nil {
		u.Height = l.cert.Height + 1
	}
	for i := l.finalSize; i < l.tentative.end(); i++ {
		u.Entries = append(u.Entries, l.tentative.leaves.at(i).entry)
	}
	u.Bounds, err = l.tentative.boundaries()
	for len(u.Bounds) > 0 && u.Bounds[0].Size <= l.finalSize {
		u.Bounds = u.Bounds[1:]
	}
	return u, err
}

// Reset discards the tentative layer, and returns the tally to its state at the last certificate. The Raft entries
// above the certified index must then be applied again. Errors: ErrBusy; ErrCorrupt, which leaves the ledger unchanged.
func (l *Ledger) Reset() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.staged != nil {
		return fmt.Errorf("reset: %w", ErrBusy)
	}
	if l.stalled == nil && l.tentative.end() == l.finalSize { // as after most changes of leader
		l.tentative.lastIndex = l.certified().Index
		return nil
	}
	t, err := l.rebuild()
	if err != nil {
		return fmt.Errorf("reset ledger: %w", err)
	}
	l.cfg.Log.Warn("ledger: tentative layer discarded", "leaves", l.tentative.end()-l.finalSize, "final", l.finalSize)
	l.tentative, l.stalled = t, nil
	return nil
}
