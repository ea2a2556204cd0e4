package index

import (
	"cmp"
	"encoding/binary"
	"errors"
	"slices"

	"truceline/internal/kv"
	"truceline/treaty"
)

// Only members may see exhibits. A public log has none, and the public site does not show them.

func (x *Index) citationKey(inquiry treaty.Hash, cited treaty.CitedExhibit) []byte {
	hash := treaty.HashOf(append(treaty.Encode(cited), inquiry[:]...))
	return x.key(kindCitation, hash[:])
}

// addExhibit indexes an exhibit, unless it is a repeat or its inquiry has ended.
func (w *writer) addExhibit(i uint64, r *treaty.Record) error {
	e, nation := r.InquiryExhibit, []byte(r.Nation)
	_, latest, err := w.currentEntry(e.Inquiry)
	if !errors.Is(err, ErrNoInquiry) && (err != nil || latest.State != treaty.InquiryOpen) {
		return err
	}
	added, err := w.setOnce(w.citationKey(e.Inquiry, e.Cite(r.Nation)), kv.Uint64(i))
	if err != nil || !added {
		return err
	}
	return errors.Join(w.set(w.key(kindExhibit, e.Inquiry[:], nation, kv.Uint64(i)), nil),
		w.set(w.key(kindFile, e.File[:], nation, kv.Uint64(i)), nil))
}

// Exhibits returns the exhibits of an inquiry, oldest first: the first treaty.MaxInquiryExhibits of each nation, and
// any others that a nation's current determination cites. The inquiry need not have opened.
func (x *Index) Exhibits(inquiry treaty.Hash) ([]Record, error) {
	q, err := x.Inquiry(inquiry)
	if err != nil && !errors.Is(err, ErrNoInquiry) {
		return nil, err
	}
	var cited []uint64
	for _, d := range q.Determinations {
		for _, c := range d.Determination.Exhibits {
			i, found, err := getNumber(x.db, x.citationKey(inquiry, c))
			if err != nil {
				return nil, err
			}
			if found {
				cited = append(cited, i)
			}
		}
	}
	return x.loadExhibits(x.key(kindExhibit, inquiry[:]), cited)
}

// ExhibitsOfFile returns the exhibits of all inquiries that describe the file with a SHA-256, oldest first, and at
// most treaty.MaxInquiryExhibits of each nation.
func (x *Index) ExhibitsOfFile(file treaty.Hash) ([]Record, error) {
	return x.loadExhibits(x.key(kindFile, file[:]), nil)
}

// loadExhibits returns the exhibits at the given log indexes, plus each nation's first treaty.MaxInquiryExhibits
// exhibits under a key prefix.
func (x *Index) loadExhibits(prefix []byte, indexes []uint64) ([]Record, error) {
	for _, nation := range x.net.Nations() {
		own, err := scanAscending(x.db, slices.Concat(prefix, []byte(nation)), 0, End, treaty.MaxInquiryExhibits)
		if err != nil {
			return nil, err
		}
		indexes = append(indexes, own...)
	}
	slices.Sort(indexes)
	return Load(slices.Compact(indexes), func(i uint64) (Record, error) {
		r, err := x.Record(i)
		if r.InquiryExhibit == nil {
			return r, cmp.Or(err, errWrongType(i, "an exhibit"))
		}
		return r, nil
	})
}

// ExhibitsBy returns the ledger positions of all exhibits of a nation. It needs no Index, so that fsck can use it.
func ExhibitsBy(db kv.Reader, nation treaty.Nation) (indexes []uint64, err error) {
	err = kv.Each(db, kv.Key(ledgerPrefix, kindFile), kv.Key(ledgerPrefix, kindFile+1), func(key, value []byte) error {
		if end := len(key) - 8; wellFormed(key, value) && string(key[2+len(treaty.Hash{}):end]) == string(nation) {
			indexes = append(indexes, binary.BigEndian.Uint64(key[end:]))
		}
		return nil
	})
	return indexes, err
}

// ExhibitNotes returns the remarks in which the filing nation lists an exhibit's earlier holders or retracts the
// exhibit, oldest first.
func (x *Index) ExhibitNotes(exhibit treaty.Hash, filer treaty.Nation) (notes []Record, err error) {
	var own []uint64
	prefix, lane := x.key(kindAbout, exhibit[:]), string(filer)+"r"
	err = kv.Each(x.db, prefix, slices.Concat(prefix, kv.Uint64(End)), func(key, value []byte) error {
		if string(value) == lane {
			own = append(own, binary.BigEndian.Uint64(key[len(key)-8:]))
		}
		return nil
	})
	records, loadErr := Load(own, x.Record)
	return slices.DeleteFunc(records, func(r Record) bool {
		_, isNote := treaty.ReadExhibitNote(r.Remark)
		return !isNote
	}), cmp.Or(err, loadErr)
}
