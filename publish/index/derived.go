package index

import (
	"cmp"
	"errors"
	"math"

	"truceline/consensus/ledger"
	"truceline/internal/kv"
	"truceline/treaty"
)

func (w *writer) addHourlyCount(i uint64, entry []byte) error {
	count, err := w.net.ParseHourlyCount(entry)
	if err != nil {
		return err
	}
	key := w.key(kindHourly, kv.Uint64(uint64(count.LedgerTime)))
	return errors.Join(w.set(key, kv.Uint64(i)), w.resetRemarkQuotas())
}

// HourlyCount returns the log index and ledger time of the last hourly count (see treaty.HourlyCount) whose time is not
// after the given one. The time is zero if there is no such count.
func (x *Index) HourlyCount(latest treaty.Time) (index uint64, at treaty.Time, err error) {
	times, err := scanDescending(x.db, x.key(kindHourly), uint64(max(0, latest))+1, 1)
	if err != nil || len(times) == 0 {
		return 0, 0, err
	}
	index, _, err = getNumber(x.db, x.key(kindHourly, kv.Uint64(times[0])))
	return index, treaty.Time(times[0]), err
}

// HourlyCountTimes returns the ledger times of the hourly counts in [from, until), oldest first.
func (x *Index) HourlyCountTimes(from, until treaty.Time) ([]uint64, error) {
	return scanAscending(x.db, x.key(kindHourly), uint64(from), uint64(max(from, until)), math.MaxInt)
}

// StartTime returns the time of the log's first entry. The time is an estimate if the first entry is a seal that this
// node lacks, or if it is an hourly count, as it may be in a public log.
func (x *Index) StartTime() (treaty.Time, error) {
	if known := x.start.Load(); known != 0 {
		return treaty.Time(known), nil
	}
	first, err := x.Record(0)
	switch {
	case errors.Is(err, ledger.ErrArchived), errors.Is(err, ledger.ErrIncomplete), err == nil && first.Time == 0:
		return x.estimateStart()
	case err == nil:
		x.start.Store(int64(first.Time))
	}
	return first.Time, err
}

// estimateStart estimates when the log began. It uses the ledger's list of the quarter-hours in which the pruned seals
// were made. If that list does not reach back to the first treaty.HourlyCount, it returns the time of that count minus
// treaty.PublishEvery.
func (x *Index) estimateStart() (treaty.Time, error) {
	var quarter treaty.Time
	counts, err := scanAscending(x.db, x.key(kindHourly), 0, End, 1)
	if l, prunable := x.log.(*ledger.Ledger); prunable && err == nil {
		quarter, err = l.FirstSealedQuarter()
	}
	if len(counts) > 0 && (quarter == 0 || quarter > treaty.Time(counts[0])) {
		return treaty.Time(counts[0]).Add(-treaty.PublishEvery), err
	}
	return cmp.Or(quarter, x.net.Accord.Founded), err
}

// Derived returns up to limit log indexes in [from, to), oldest first. They are the entries that the tally has derived,
// except verdicts, hourly counts and a public log's statements.
func (x *Index) Derived(from, to uint64, limit int) ([]uint64, error) {
	return scanAscending(x.db, x.key(kindDerived), from, to, limit)
}

// InquiryEntries is like Derived, for all entries about inquiries. A partial index has them too.
func (x *Index) InquiryEntries(from, to uint64) ([]uint64, error) {
	return scanAscending(x.db, x.key(kindInquiryEntry), from, to, math.MaxInt)
}

// NextAccord returns the index of the entry that names the accord's successor, if there is one.
func (x *Index) NextAccord() (index uint64, ok bool, err error) {
	found, err := scanDescending(x.db, x.key(kindSuccessor), End, 1)
	if err != nil || len(found) == 0 {
		return 0, false, err
	}
	return found[0], true, nil
}

// addAnchor indexes an anchor: an entry that vouches for the size and root of an earlier accord's log. It overwrites
// any previous anchor of the same accord, since the latest covers the most entries.
func (w *writer) addAnchor(i uint64, entry []byte) error {
	a, _, _, err := treaty.PeekAnchored(entry)
	if err != nil {
		return err
	}
	return w.set(w.key(kindAnchor, a.Anchor.Earlier.Digest[:]), kv.Uint64(i))
}

// AnchorOf returns the log index of the latest anchor of an earlier accord: the entry that vouches for the size and
// root of that accord's log. `ok` is false if there is none.
func (x *Index) AnchorOf(accord treaty.Hash) (index uint64, ok bool, err error) {
	return getNumber(x.db, x.key(kindAnchor, accord[:]))
}

// Anchor returns the size and root of this log, for a later accord to vouch for. The size ends at the last verdict or
// other derived entry. Entries of the types treaty.HourlyCount and treaty.Statement are ignored: each node keeps adding
// them until it stops, so the nodes would not agree on the last one. `ok` is false while the index trails the log, or
// if there is no such entry.
func (x *Index) Anchor() (a treaty.Anchor, ok bool, err error) {
	size := x.log.CosignedSize()
	if x.Indexed() < size {
		return a, false, nil
	}
	for _, kind := range []byte{kindVerdict, kindDerived} {
		last, err := scanDescending(x.db, x.key(kind), size, 1)
		if err != nil {
			return a, false, err
		}
		if len(last) > 0 {
			a.Size = max(a.Size, last[0]+1)
		}
	}
	if a.Size == 0 {
		return a, false, nil
	}
	a.Earlier = treaty.EarlierAccord{Digest: x.net.Digest, Epoch: x.net.Accord.Epoch}
	a.Root, err = x.log.RootAt(a.Size)
	return a, err == nil, err
}
