package index

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"

	"truceline/internal/kv"
	"truceline/treaty"
)

// InquiryEntry is one of the tally's entries on an inquiry, with its hash and its index in the log.
type InquiryEntry struct {
	*treaty.Inquiry
	Hash  treaty.Hash
	Index uint64
}

// Inquiry is the public part of an inquiry that has opened.
type Inquiry struct {
	ID treaty.Hash
	// Latest has the inquiry's present state. It may equal Opening.
	Opening, Latest InquiryEntry
	// Determinations has each nation's latest determination, ordered by nation. It omits determinations that have
	// lapsed because the verdict under inquiry was superseded.
	Determinations []Record
}

// ErrNoInquiry means that no inquiry with the given id has opened in the indexed part of the log.
var ErrNoInquiry = errors.New("no such inquiry")

func (w *writer) addInquiry(i uint64, entry []byte) error {
	if w.Floor() > 0 { // a partial index may lack the inquiry's opening, exhibits and determinations
		return nil
	}
	q, err := w.net.ParseInquiry(entry)
	if err != nil {
		return err
	}
	id := q.Request.ID()
	w.sourcesChanged = true
	opened, latest, err := w.currentEntry(id)
	switch {
	case err == nil && (latest.State == treaty.InquiryOpen || q.Unsourced):
		return w.set(w.key(kindInquiry, kv.Uint64(opened)), kv.Uint64(i))
	case err != nil && (q.State != treaty.InquiryOpen || !errors.Is(err, ErrNoInquiry)):
		return err
	}
	return errors.Join(w.set(w.key(kindInquiry, kv.Uint64(i)), kv.Uint64(i)),
		w.set(w.key(kindInquiryID, id[:]), kv.Uint64(i)))
}

// currentEntry returns the index of an inquiry's first entry, and its latest entry, or ErrNoInquiry.
func (w *writer) currentEntry(id treaty.Hash) (opened uint64, latest InquiryEntry, err error) {
	opened, i, err := w.findInquiry(w.batch, id)
	if err == nil {
		latest, err = w.inquiryEntry(i)
	}
	return opened, latest, err
}

// findInquiry returns the indexes of an inquiry's first and latest entries, or ErrNoInquiry.
func (x *Index) findInquiry(db kv.Reader, id treaty.Hash) (opened, latest uint64, err error) {
	opened, ok, err := getNumber(db, x.key(kindInquiryID, id[:]))
	if !ok {
		return 0, 0, cmp.Or(err, ErrNoInquiry)
	}
	latest, _, err = getNumber(db, x.key(kindInquiry, kv.Uint64(opened)))
	return opened, latest, err
}

// addDetermination lists a determination of an open inquiry, unless the tally rejects it.
func (w *writer) addDetermination(i uint64, r *treaty.Record) error {
	opened, latest, err := w.currentEntry(r.Determination.Inquiry)
	if errors.Is(err, ErrNoInquiry) {
		return nil
	}
	if err != nil || latest.State != treaty.InquiryOpen || latest.Successor != r.Determination.Successor {
		return err
	}
	prefix := w.key(kindDetermination, kv.Uint64(opened), []byte(r.Nation))
	if !w.net.IsPublicLog() { // a public log has only determinations that the tally accepted
		ok, err := w.acceptsDetermination(prefix, r.Determination)
		if err != nil || !ok {
			return err
		}
	}
	return w.set(slices.Concat(prefix, kv.Uint64(i)), nil)
}

// acceptsDetermination applies the rules of tally.State.RefusesDetermination, except for the quotas of exhibits. prefix
// is the key prefix of the nation's earlier determinations in this inquiry.
func (w *writer) acceptsDetermination(prefix []byte, d *treaty.Determination) (bool, error) {
	earlier, err := scanDescending(w.batch, prefix, End, treaty.MaxDeterminations)
	if err != nil {
		return false, err
	}
	// The quota of determinations starts again when the verdict under inquiry is superseded.
	if len(earlier) == treaty.MaxDeterminations {
		first, err := w.Record(earlier[len(earlier)-1])
		if err != nil || first.Determination.Successor == d.Successor {
			return false, err
		}
	}
	if len(earlier) > 0 {
		last, err := w.Record(earlier[0])
		if err != nil || bytes.Equal(treaty.Encode(last.Determination), treaty.Encode(d)) {
			return false, err
		}
	}
	for _, cited := range d.Exhibits {
		_, known, err := getNumber(w.batch, w.citationKey(d.Inquiry, cited))
		if !known {
			return false, err
		}
	}
	clauseInForce := slices.ContainsFunc(w.net.Accord.Clauses, func(c treaty.Clause) bool {
		return c.ID == d.Clause && d.Time >= c.From && (c.Until == 0 || d.Time < c.Until)
	})
	return d.Finding != treaty.Breach || clauseInForce && w.net.Accord.Party(d.Party) >= 0, nil
}

// Inquiry returns the inquiry with the given id, or ErrNoInquiry.
func (x *Index) Inquiry(id treaty.Hash) (Inquiry, error) {
	opened, _, err := x.findInquiry(x.db, id)
	if err != nil {
		return Inquiry{}, err
	}
	return x.inquiryAt(opened)
}

// Inquiries returns up to limit inquiries that opened at a log index less than `before`, newest first. A state of 0
// matches all states.
func (x *Index) Inquiries(state treaty.InquiryState, before uint64, limit int) ([]Inquiry, error) {
	all, err := scanDescending(x.db, x.key(kindInquiry), before, math.MaxInt)
	if err != nil {
		return nil, err
	}
	var matching []uint64
	for k := 0; k < len(all) && len(matching) < limit; k++ {
		latest, err := x.latestInquiryEntry(all[k])
		if err != nil {
			return nil, err
		}
		if state == 0 || latest.State == state {
			matching = append(matching, all[k])
		}
	}
	return Load(matching, x.inquiryAt)
}

// EndOf returns the log index and the ledger time at which an inquiry ended.
func (x *Index) EndOf(q Inquiry) (uint64, treaty.Time, error) {
	if !q.Latest.Unsourced {
		return q.Latest.Index, q.Latest.LedgerTime, nil
	}
	i, _, _ := x.log.Find(q.Latest.Verdict)
	v, err := x.Verdict(i)
	if err != nil {
		return 0, 0, err
	}
	return i, v.Verdict.LedgerTime, nil
}

// InquiriesSince returns the inquiries that have an entry whose log index is at least `from`.
func (x *Index) InquiriesSince(from uint64) ([]Inquiry, error) {
	var changed []uint64
	err := kv.Each(x.db, x.key(kindInquiry), x.key(kindInquiry+1), func(key, value []byte) error {
		if !wellFormed(key, value) {
			return errCorrupt("an inquiry", value)
		}
		if binary.BigEndian.Uint64(value) >= from {
			changed = append(changed, binary.BigEndian.Uint64(key[len(key)-8:]))
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return Load(changed, x.inquiryAt)
}

func (x *Index) inquiryAt(opened uint64) (Inquiry, error) {
	opening, errOpening := x.inquiryEntry(opened)
	latest, errLatest := x.latestInquiryEntry(opened)
	if err := errors.Join(errOpening, errLatest); err != nil {
		return Inquiry{}, err
	}
	indexes, err := x.countedDeterminations(opened, latest)
	if err != nil {
		return Inquiry{}, err
	}
	determinations, err := Load(indexes, func(i uint64) (Record, error) {
		r, err := x.Record(i)
		if r.Determination == nil {
			return r, cmp.Or(err, errWrongType(i, "a determination"))
		}
		return r, nil
	})
	determinations = slices.DeleteFunc(determinations,
		func(r Record) bool { return r.Determination.Successor != latest.Successor })
	return Inquiry{opening.Request.ID(), opening, latest, determinations}, err
}

// countedDeterminations returns the log index of each nation's latest determination. For an inquiry that has ended, it
// uses the determinations that the inquiry's last entry lists.
func (x *Index) countedDeterminations(opened uint64, latest InquiryEntry) (indexes []uint64, err error) {
	if latest.State != treaty.InquiryOpen {
		return Load(latest.Votes, func(vote treaty.InquiryVote) (uint64, error) {
			i, _, found := x.log.Find(vote.Record)
			if !found {
				return 0, fmt.Errorf("the log lacks the determination %s", vote.Record.Short())
			}
			return i, nil
		})
	}
	for _, nation := range x.net.Nations() {
		last, err := scanDescending(x.db, x.key(kindDetermination, kv.Uint64(opened), []byte(nation)), End, 1)
		if err != nil {
			return nil, err
		}
		indexes = append(indexes, last...)
	}
	return indexes, nil
}

func (x *Index) latestInquiryEntry(opened uint64) (InquiryEntry, error) {
	latest, _, err := getNumber(x.db, x.key(kindInquiry, kv.Uint64(opened)))
	if err != nil {
		return InquiryEntry{}, err
	}
	return x.inquiryEntry(latest)
}

func (x *Index) inquiryEntry(i uint64) (InquiryEntry, error) {
	entry, err := x.log.Entry(i)
	var q *treaty.Inquiry
	if err == nil {
		q, err = x.net.ParseInquiry(entry)
	}
	if err != nil {
		return InquiryEntry{}, fmt.Errorf("inquiry at %d: %w", i, err)
	}
	return InquiryEntry{q, treaty.HashOf(entry), i}, nil
}
