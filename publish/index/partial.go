package index

import (
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"sync"
	"time"

	"truceline/consensus/ledger"
	"truceline/internal/kv"
	"truceline/treaty"
)

// Entries must be indexed in order, but a log that started from a snapshot has a gap, which is filled from the newest
// entry to the oldest. Meanwhile queries use a partial index, which covers only the entries after the gap. As the gap
// shrinks, a longer partial index is built under another key prefix, and replaces the one in use. Once the gap is
// closed, the whole index is built.

// Never is the result of KnownSince while there is no period for which the index has all verdicts.
const Never = treaty.Time(math.MaxInt64)

// Floor returns the log index of the first entry that queries cover. It is 0 unless the log's earlier entries are
// missing from the index.
func (x *Index) Floor() uint64 { return x.floor.Load() }

// KnownSince returns a time such that the index has every verdict on acts from then on. It is 0 if the index covers the
// whole log.
func (x *Index) KnownSince() treaty.Time {
	if x.log.Missing().To > x.Floor() || x.awaitsPartial.Load() || x.rebuilding.Load() {
		return Never
	}
	return treaty.Time(x.since.Load())
}

// LacksHistory reports whether the node started from a snapshot, and has not yet fetched and indexed all earlier
// entries, or whether the index is being rebuilt.
func (x *Index) LacksHistory() bool { return x.KnownSince() != 0 }

// AwaitsFirstCheckpoint reports whether the log is a public log that has entries, of which none can be shown yet. The
// empty index must then not pass for a log without verdicts.
func (x *Index) AwaitsFirstCheckpoint() bool {
	public, ok := x.log.(*ledger.PublicLog)
	return ok && public.AwaitsFirstCheckpoint()
}

// LaterLacksHistory reports whether the index of a later accord in force is incomplete. That accord may then have
// superseded one of this accord's verdicts without this index knowing.
func (x *Index) LaterLacksHistory() bool {
	return x.later != nil && slices.ContainsFunc(x.later(), func(later *Index) bool {
		return later.LacksHistory() && later.log.FinalLedgerTime() >= later.net.Accord.Founded
	})
}

// CheckCovered returns ledger.ErrIncomplete unless the index covers the entry at log index i. The index then also
// covers every later entry that may supersede it.
func (x *Index) CheckCovered(i uint64) error {
	if i < x.Floor() || x.KnownSince() == Never {
		return fmt.Errorf("%w: entry %d", ledger.ErrIncomplete, i)
	}
	return nil
}

// router wraps the database. While a partial index is in use, it redirects reads to that index by replacing the first
// byte of each key. Iterators return keys with the replaced byte.
type router struct {
	kv.DB
	mu     sync.RWMutex
	prefix byte // the first key byte of the partial index in use, or 0 if the whole index is in use
}

func (r *router) route(prefix byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.prefix = prefix
}

func (r *router) translate(key []byte) []byte {
	if r.prefix == 0 {
		return key
	}
	return append([]byte{r.prefix}, key[1:]...)
}

func (r *router) Get(key []byte) ([]byte, io.Closer, error) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.DB.Get(r.translate(key))
}

func (r *router) NewIter(from, to []byte) (kv.Iterator, error) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.DB.NewIter(r.translate(from), r.translate(to))
}

// partialPrefixes returns the first bytes of the keys of the two partial indexes.
func (x *Index) partialPrefixes() []byte {
	if x.prefix == ledgerPrefix {
		return []byte("OP")
	}
	return []byte("QR")
}

// openPart opens the index that is stored under a key prefix, for writing. It deletes the stored data if that has
// another format version or is ahead of the log.
func (x *Index) openPart(prefix byte) (*Index, error) {
	p := &Index{
		net: x.net, log: x.log, db: &router{DB: x.db.DB}, prefix: prefix, logger: x.logger, floods: newFloodMeter(x.net),
	}
	if err := p.load(); err != nil {
		return nil, err
	}
	floor, _, err := getNumber(p.db, p.key(kindFloor))
	p.floor.Store(floor)
	return p, err
}

// dropPartial deletes the partial indexes, except the one in use.
func (x *Index) dropPartial() (err error) {
	for _, prefix := range x.partialPrefixes() {
		if x.served == nil || x.served.prefix != prefix {
			err = errors.Join(err, x.db.DeleteRange([]byte{prefix}, []byte{prefix + 1}, kv.NoSync))
		}
	}
	return err
}

// newPartial returns an empty partial index that begins at the log index `floor`.
func (x *Index) newPartial(floor uint64) (*Index, error) {
	prefixes := x.partialPrefixes()
	prefix := prefixes[0]
	if x.served != nil && x.served.prefix == prefix {
		prefix = prefixes[1]
	}
	err := errors.Join(x.dropPartial(), x.db.Set(kv.Key(prefix, kindFloor), kv.Uint64(floor), kv.NoSync),
		x.db.Set(kv.Key(prefix, kindCursor), encodeCursor(floor), kv.NoSync))
	if err != nil {
		return nil, err
	}
	return x.openPart(prefix)
}

// resumePartial resumes, after a restart, the stored partial index that has indexed furthest into the log, if any.
func (x *Index) resumePartial() error {
	var best *Index
	for _, prefix := range x.partialPrefixes() {
		p, err := x.openPart(prefix)
		if err != nil {
			return err
		}
		if p.Floor() > 0 && p.Indexed() >= x.Indexed() && (best == nil || p.Indexed() > best.Indexed()) {
			best = p
		}
	}
	if best == nil {
		return nil
	}
	return x.serve(best)
}

const (
	// partialBatch is the batch size for building a replacement index. It is larger than maxBatch, because most fetched
	// entries are seals whose content was left out.
	partialBatch = 8 * maxBatch
	// While the partial index in use covers less than eagerPeriod, it is rebuilt whenever earlier entries arrive. After
	// that, it is rebuilt only when the new index would cover growthFactor times as many entries, which bounds the
	// work.
	eagerPeriod  = 92 * 24 * time.Hour
	growthFactor = 4
)

// stepPartial indexes one batch of entries for the partial index in use, and one batch for the longer index that will
// replace it. It reports whether work remains.
func (x *Index) stepPartial() (more bool, err error) {
	size := x.log.CosignedSize()
	missing := x.log.Missing()
	if x.next != nil && x.next.Floor() < missing.To { // another snapshot has made a new gap
		x.next = nil
	}
	usable := x.served != nil && x.served.Floor() >= missing.To
	x.awaitsPartial.Store(!usable)
	if size < missing.To {
		return false, nil
	}
	switch {
	case missing.Len() == 0 && (x.next == nil || x.next.Floor() > 0):
		x.next, err = x.openPart(x.prefix)
	case x.next == nil && (!usable || x.isWorthExtending(missing.To, size)):
		x.next, err = x.newPartial(missing.To)
	}
	if err == nil && usable && x.served.Indexed() < size {
		err = x.served.indexBatch(size, maxBatch)
		x.mirror(x.served)
		more = true
	}
	if err != nil || x.next == nil {
		return more, err
	}
	if x.next.Indexed() < size {
		if err := x.next.indexBatch(size, partialBatch); err != nil || x.next.Indexed() < size {
			return true, err
		}
	}
	if err := x.serve(x.next); err != nil {
		return false, err
	}
	x.next = nil
	return true, x.dropPartial()
}

func (x *Index) isWorthExtending(floor, size uint64) bool {
	have := x.Floor()
	recent := x.log.FinalLedgerTime().Sub(treaty.Time(x.since.Load())) < eagerPeriod
	return floor < have && (recent || size-floor >= growthFactor*(size-have))
}

// serve makes p, a partial or the whole index, the one that answers all queries.
func (x *Index) serve(p *Index) (err error) {
	var since treaty.Time
	x.served, p.floods = nil, x.floods
	if p.Floor() > 0 {
		if since, err = p.firstCompleteTime(); err != nil {
			return err
		}
		x.served = p
		x.db.route(p.prefix)
	} else {
		x.db.route(0)
	}
	x.mirror(p)
	// Update x.since after x.floor. Readers check x.since first, so a reader that sees its new value also sees the new
	// floor.
	x.floor.Store(p.Floor())
	x.since.Store(int64(since))
	x.awaitsPartial.Store(false)
	x.announce()
	return nil
}

// mirror copies the progress and the in-memory summaries from p, the index in use, to x, where readers see them.
func (x *Index) mirror(p *Index) {
	x.outcomes.Store(p.outcomes.Load())
	x.convictions.Store(p.convictions.Load())
	x.ofEarlier.Store(p.ofEarlier.Load())
	x.indexed.Store(p.Indexed())
	x.announce()
}

// firstCompleteTime returns the time from which a partial index has the verdicts on all acts. A verdict on an earlier
// act may lie before the index's first entry.
func (x *Index) firstCompleteTime() (treaty.Time, error) {
	first := x.log.FinalLedgerTime()
	counts, errCounts := scanAscending(x.db, x.key(kindHourly), 0, End, 1)
	indexes, errIndexes := x.Verdicts(0, End, 1)
	verdicts, err := Load(indexes, x.Verdict)
	for _, at := range counts {
		first = min(first, treaty.Time(at))
	}
	for _, v := range verdicts {
		first = min(first, v.Verdict.LedgerTime)
	}
	// Add two margins: PublishEvery, because a public log rounds ledger times down, and SealAhead, because the time of
	// an act may lie that far ahead of the ledger time of its verdict.
	return first.Add(x.net.Accord.Policy.SealAhead() + treaty.PublishEvery), errors.Join(errCounts, errIndexes, err)
}
