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
	// Record is what the entry says; nil for a leaf that the tally derived.
	Record *treaty.Record
}

// Ledger is one node's log. These goroutines use it:
//
//   - Raft's state machine calls Apply;
//   - the finality driver, one goroutine, calls Stage, Graft, SetCosigned, Done, Drop and Reset;
//   - one goroutine calls Prune, and one Backfill and StoreExcerpt;
//   - anybody reads.
//
// Nobody waits for a disk under the lock: Stage takes views of the tentative layer under it (what they show never
// changes) and fills the batch outside. Reset replays under it, because there is nothing to serve meanwhile, and a
// certificate that seems to contradict the final layer is compared with it there.
type Ledger struct {
	cfg Config
	// tree is the final layer. Its mutex is held for a few microseconds a leaf, and guards everything below too.
	tree
	public *PublicLog // nil under an accord without one

	// tentative is owned by Apply, between Done, Reset and Graft's Done, which trim or replace it.
	tentative *layer
	// stalled is why Apply takes nothing more; Reset clears it.
	stalled error

	// cert, finalSize and finalClock move in Done only: they say what is durable.
	cert       *treaty.Certificate
	finalClock clockReading
	// staged is the certificate that waits for Done or Drop. While it is set, nobody replaces tentative.
	staged *Staged
	// cosigning is the cosigned checkpoint that does.
	cosigning *Staged
	// lastKeptSize is the size of the last of the old certificates that stays (pruneCertificates), 0 for none, once it
	// is read. Owned by Stage and Graft, without mu.
	lastKeptSize uint64
	lastKeptRead bool

	version    uint32        // of the store's format
	markSize   atomic.Uint64 // the size of the stored tally state
	prunedSize atomic.Uint64
	surveyMu   sync.Mutex // serializes the updates of the days' Quarters
}

// Open reads what is final and adds it up: the last certificate's signatures and root, the leaves since the last mark
// replayed through the tally, the cosigned checkpoint. An empty store opens as an empty ledger.
// Errors: ErrCorrupt, saying what and where; whatever the disk says.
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

// openLedger is Open without the public log.
func openLedger(cfg Config) (*Ledger, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	l := &Ledger{cfg: cfg.withDefaults(), version: finalVersion}
	l.store, l.log = store{db: l.cfg.DB, prefix: l.cfg.Prefix, archive: cfg.Archive}, l.cfg.Log
	if err := l.load(); err != nil {
		return nil, fmt.Errorf("open ledger: %w", err)
	}
	return l, nil
}

// Apply takes one Raft entry: records in order, their signatures verified. It returns the leaves that this added.
// An entry at or below the certified index, or already applied, adds nothing. When the tentative layer is full, or the
// tally derives what cannot be an entry, this and all later entries add nothing and Stalled says why.
func (l *Ledger) Apply(index, term uint64, rs []*treaty.Record) []Leaf {
	l.mu.Lock()
	defer l.mu.Unlock()
	t := l.tentative
	switch {
	case l.stalled != nil || index <= l.certified().Index:
		return nil
	case index <= t.lastIndex:
		l.cfg.Log.Error("ledger: Raft applied an entry twice, or another one in its place; if it is another, reset and reopen Raft",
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
		t.endEntry(index, term)
	}
	return out
}

func (l *Ledger) stall(index uint64, err error) {
	l.stalled = fmt.Errorf("ledger takes no more entries from Raft index %d on: %w", index, err)
	l.cfg.Log.Error("ledger: stalled; wait for a certificate, then reset and reopen Raft there", "index", index, "err",
		err)
}

// Stalled says why Apply takes nothing more, nil if it does.
func (l *Ledger) Stalled() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.stalled
}

// certified is the last certificate's checkpoint, zero at the start.
func (l *Ledger) certified() treaty.Checkpoint {
	if l.cert == nil {
		return treaty.Checkpoint{}
	}
	return l.cert.Checkpoint
}

// Frontier is everything applied: size and root, and the Raft entry that last changed the size. It is zero at the
// start.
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

// LastIndex is the last Raft index that needs no applying any more.
func (l *Ledger) LastIndex() uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.tentative.lastIndex
}

// Holds reports whether exactly this checkpoint was applied: the same prefix, ending with the same Raft entry. It knows
// the certified checkpoint and those above it.
func (l *Ledger) Holds(c treaty.Checkpoint) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	_, ok := l.clockAt(c)
	return ok
}

func (l *Ledger) clockAt(c treaty.Checkpoint) (clockReading, bool) {
	if l.cert != nil && c == l.cert.Checkpoint {
		return l.finalClock, true
	}
	i, ok := l.tentative.find(c)
	if !ok {
		return clockReading{}, false
	}
	return l.tentative.times[i], true
}

// Boundaries are the checkpoints above the certified one, rising: one for each Raft entry that changed the size. Roots
// are computed on the first call that needs them, a few microseconds each. The caller must not change the slice.
func (l *Ledger) Boundaries() []treaty.Checkpoint {
	l.mu.Lock()
	defer l.mu.Unlock()
	bs, err := l.tentative.boundaries()
	if err != nil {
		l.cfg.Log.Error("ledger: cannot compute roots; restart this node", "err", err)
	}
	return bs
}

// Reach is the largest size that the next certificate should be about: who catches up holds all between two
// certificates in memory. It covers an eighth of the leaves that Apply takes without one, a quarter of their bytes, or
// one entry of the order.
func (l *Ledger) Reach() uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	t, leaves, most := l.tentative, l.cfg.MaxTentative/8, l.cfg.MaxTentativeBytes/4
	if t.end()-l.finalSize <= leaves && t.bytes <= most {
		return t.end()
	}
	end, size, bytes := l.finalSize, l.finalSize, uint64(0)
	for _, b := range t.bounds {
		for ; size < b.Size; size++ {
			bytes += uint64(len(t.leaves.at(size).entry))
		}
		if end > l.finalSize && (size-l.finalSize > leaves || bytes > most) {
			break
		}
		end = max(end, b.Size)
	}
	return end
}

// Certified is the last certificate, nil at the start. It must not be changed.
func (l *Ledger) Certified() *treaty.Certificate {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.cert
}

// FinalLedgerTime is the ledger time at the last certificate.
func (l *Ledger) FinalLedgerTime() treaty.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.finalClock.time
}

// FinalClosed is the first window that was not closed for everybody at the last certificate: earlier ones may be
// revealed.
func (l *Ledger) FinalClosed() treaty.Window {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.finalClock.closed
}

// TentativeLedgerTime is the ledger time behind the last applied record.
func (l *Ledger) TentativeLedgerTime() treaty.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.tentative.machine.LedgerTime()
}

// With shows the tally behind the last applied record. fn runs under the ledger's lock: it must be short, must not call
// the ledger, and must neither change nor keep the machine (Clone it).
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

// Crowded says that nothing should be ordered before the next certificate: half of what Apply takes without one is
// there, or it takes nothing more.
func (l *Ledger) Crowded() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.stalled != nil || l.tentative.end()-l.finalSize > l.cfg.MaxTentative/2 ||
		l.tentative.bytes > l.cfg.MaxTentativeBytes/2
}

// Tentative is how much lies above the last certificate.
func (l *Ledger) Tentative() (leaves, bytes uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.tentative.end() - l.finalSize, l.tentative.bytes
}

// Unfinal is what lies above the last certificate.
type Unfinal struct {
	// Height is the one that is being agreed on, From the final size.
	Height, From uint64
	Entries      [][]byte
	// Bounds are the checkpoints that the entries lead to, rising.
	Bounds []treaty.Checkpoint
}

// Unfinal is what Reset throws away. The caller must not change it.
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

// Reset throws the tentative layer away: the tally stands at the last certificate again, and Raft's entries above its
// index are to be applied again. Errors: ErrBusy; ErrCorrupt, after which the ledger is as it was.
func (l *Ledger) Reset() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.staged != nil {
		return fmt.Errorf("reset: %w", ErrBusy)
	}
	t, err := l.rebuild()
	if err != nil {
		return fmt.Errorf("reset ledger: %w", err)
	}
	l.cfg.Log.Warn("ledger: tentative layer thrown away", "leaves", l.tentative.end()-l.finalSize, "final", l.finalSize)
	l.tentative, l.stalled = t, nil
	return nil
}
