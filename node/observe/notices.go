package observe

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"truceline/internal/kv"
	"truceline/treaty"
)

// NoticeView is a notice that covers the moment of a verdict, and that enough nations filed in time to be weighed.
type NoticeView struct {
	Notice  treaty.Notice   `json:"notice"`
	Nations []treaty.Nation `json:"nations"`
	// Accord is an earlier one under which it was filed, by this node's word; zero: it is in this ledger.
	Accord treaty.Hash `json:"accord,omitzero"`
}

// maxNoticesRead is how many notices of one nation are looked through for a verdict. A nation keeps treaty.MaxFilings
// at once; who has more in the ledger hides nothing but its own.
const maxNoticesRead = 1000

// indexNotice keeps the first record of each notice of a nation: where it is, when it was signed, when the notice
// begins.
func (s *Server) indexNotice(b *pebble.Batch, i uint64, r *treaty.Record) error {
	id := treaty.HashOf(treaty.Encode(r.Notice))
	k := s.key(kindNotice, []byte(r.Nation), be64(uint64(r.Notice.Until)), id[:])
	if v, err := kv.Get(b, k); err != nil || v != nil {
		return err
	}
	return b.Set(k, slices.Concat(be64(i), be64(uint64(r.Time)), be64(uint64(r.Notice.From))), nil)
}

// noticesFor are the notices behind a verdict at a ledger index that names an exception; none for any other.
func (s *Server) noticesFor(v *treaty.Verdict, index uint64) (out []NoticeView, err error) {
	through, asked := s.cfg.Net.Accord.NoticesUntil(v.Time)
	if !asked || !slices.Contains(v.Reasons, treaty.ReasonException) {
		return nil, nil
	}
	it, err := s.cfg.DB.NewIter(&pebble.IterOptions{LowerBound: s.key(kindNotice), UpperBound: s.key(kindNotice + 1)})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, it.Close()) }()
	filed, first := map[treaty.Hash][]treaty.Nation{}, map[treaty.Hash]uint64{}
	var order []treaty.Hash
	for _, k := range s.cfg.Net.Nations() {
		lane := s.key(kindNotice, []byte(k))
		ok := it.SeekGE(append(lane, be64(uint64(v.Time)+1)...))
		for n := 0; ok && n < maxNoticesRead && string(it.Key()[:len(lane)]) == string(lane); n, ok = n+1, it.Next() {
			id, row := treaty.Hash(it.Key()[len(lane)+8:]), it.Value()
			at, signed, from := binary.BigEndian.Uint64(row), binary.BigEndian.Uint64(row[8:]),
				binary.BigEndian.Uint64(row[16:])
			if at >= index || signed > uint64(through) || from > uint64(v.Time) {
				continue
			}
			if filed[id] = append(filed[id], k); len(filed[id]) == s.cfg.Net.F+1 {
				order, first[id] = append(order, id), at
			}
		}
	}
	for _, id := range order {
		entry, err := s.cfg.Ledger.Entry(first[id])
		if err != nil {
			return nil, err
		}
		r, err := treaty.PeekRecord(entry)
		if err != nil || r.Notice == nil {
			return nil, fmt.Errorf("notice at %d: the entry has another type: %w", first[id], err)
		}
		out = append(out, NoticeView{Notice: *r.Notice, Nations: filed[id]})
	}
	for _, n := range s.noticesBefore(v.Time, v.Time+1) {
		out = append(out, NoticeView{n.Notice, []treaty.Nation{}, n.Accord})
	}
	return out, it.Error()
}

// noticesBefore are those of earlier accords that excuse acts of a span under this one.
func (s *Server) noticesBefore(from, until treaty.Time) (out []treaty.CountedNotice) {
	if s.cfg.NoticesBefore == nil {
		return nil
	}
	for _, n := range s.cfg.NoticesBefore() {
		if n.Notice.From < until && n.Notice.Until > from {
			out = append(out, n)
		}
	}
	return out
}
