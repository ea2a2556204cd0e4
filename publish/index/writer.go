package index

import (
	"errors"
	"fmt"

	"truceline/internal/kv"
	"truceline/treaty"
)

// A writer adds a range of entries to the index in one atomic batch. Reads of the batch see its own writes.
type writer struct {
	*Index
	batch kv.Batch

	newConviction, newEarlierAmendment, sourcesChanged bool
}

func (x *Index) indexRange(from, to uint64) (err error) {
	w := &writer{Index: x, batch: x.db.NewIndexedBatch()}
	defer func() { err = errors.Join(err, w.batch.Close()) }()
	entries, readErr := x.log.Entries(from, to)
	for i, entry := range entries {
		if err := w.addEntry(i, entry); err != nil {
			return fmt.Errorf("ledger entry %d: %w", i, err)
		}
	}
	if err := errors.Join(readErr(), w.set(x.key(kindCursor), encodeCursor(to))); err != nil {
		return err
	}
	// The batch needs no sync: after a power cut, the same entries are indexed again.
	if err := w.batch.Commit(kv.NoSync); err != nil {
		return err
	}
	if w.sourcesChanged {
		x.sourceChanges.Add(1)
	}
	err = x.loadOutcomes()
	if w.newEarlierAmendment {
		err = errors.Join(err, x.loadEarlierAmendments())
	}
	if w.newConviction {
		err = errors.Join(err, x.loadConvictions())
	}
	return err
}

func (w *writer) set(key, value []byte) error { return w.batch.Set(key, value, nil) }

// setOnce stores a value unless the key exists, and reports whether it did.
func (w *writer) setOnce(key, value []byte) (bool, error) {
	old, err := kv.Get(w.batch, key)
	if err != nil || old != nil {
		return false, err
	}
	return true, w.set(key, value)
}

// increment adds one to a counter, and returns the new value.
func (w *writer) increment(key []byte) (uint64, error) {
	n, _, err := getNumber(w.batch, key)
	if err != nil {
		return 0, err
	}
	return n + 1, w.set(key, kv.Uint64(n+1))
}

func (w *writer) addEntry(i uint64, entry []byte) error {
	switch {
	case treaty.IsVerdict(entry):
		return w.addVerdict(i, entry)
	case treaty.IsStatement(entry):
		if !w.net.IsPublicLog() {
			return nil // the ledger also has the record that the statement publishes
		}
	case treaty.IsDerived(entry):
		return w.addDerived(i, entry)
	}
	r, err := w.net.ReadRecord(entry)
	if err != nil {
		return err
	}
	if !w.net.IsPublicLog() {
		w.floods.count(r)
	}
	return w.addRecord(i, r)
}

func (w *writer) addRecord(i uint64, r *treaty.Record) error {
	switch {
	case r.Attestation != nil:
		return w.addAbout(i, r, r.Attestation.Incident)
	case r.Remark != nil:
		return w.addRemark(i, r)
	case r.Misbehaviour != nil:
		return w.addMisbehaviour(i, r)
	case r.Notice != nil:
		return w.addNotice(i, r)
	case r.Request != nil:
		return w.addRequest(i, r)
	case r.Delivery != nil:
		return w.addDelivery(i, r)
	case r.Reply != nil:
		return w.addReply(i, r)
	case r.InquiryExhibit != nil:
		return w.addExhibit(i, r)
	case r.Determination != nil:
		return w.addDetermination(i, r)
	}
	return nil
}

// addDerived indexes an entry that the tally has derived, other than a verdict or a treaty.Statement.
func (w *writer) addDerived(i uint64, entry []byte) error {
	if treaty.IsHourlyCount(entry) {
		return w.addHourlyCount(i, entry)
	}
	if err := w.set(w.key(kindDerived, kv.Uint64(i)), nil); err != nil {
		return err
	}
	switch {
	case treaty.IsConsultation(entry):
		return w.addConsultation(i, entry)
	case treaty.IsInquiry(entry):
		return errors.Join(w.set(w.key(kindInquiryEntry, kv.Uint64(i)), nil), w.addInquiry(i, entry))
	case treaty.IsAnchored(entry):
		return w.addAnchor(i, entry)
	}
	return w.set(w.key(kindSuccessor, kv.Uint64(i)), nil)
}
