package index

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"math"
	"slices"

	"truceline/internal/kv"
	"truceline/treaty"
)

// Each verdict's row is stored in three lists: that of all verdicts, that of its finding and clause, and that of its
// cell on the map. A search reads only the lists that can hold a match, so a rare filter costs no more than a common one.

// cellE7 is the height and width of a cell, a tenth of a degree.
const cellE7 = 1e6

// cellOf returns the number of a latitude's row of cells, or of a longitude's column.
func cellOf(degreesE7 float64) uint16 { return uint16((degreesE7 + 180e7) / cellE7) }

func cellKey(cell uint16) []byte { return binary.BigEndian.AppendUint16(nil, cell) }

func (w *writer) addRow(i uint64, r *verdictRow) error {
	at, row, findingID := kv.Uint64(i), r.encode(), treaty.HashOf(r.encodeFinding())
	return errors.Join(w.set(w.key(kindVerdict, at), row), w.set(w.key(kindByFinding, findingID[:8], at), row),
		w.set(w.key(kindByCell, cellKey(cellOf(float64(r.latE7))), cellKey(cellOf(float64(r.lonE7))), at), row))
}

// lists is a range of lists. `wanted` takes any row of a list, and reports whether the list can hold a match.
type lists struct {
	lower, upper []byte
	wanted       func(*verdictRow) bool
}

func (x *Index) listsFor(f *Filter) lists {
	switch {
	case f.Box != nil || f.Near != nil:
		south, north := f.latitudes()
		return lists{
			x.key(kindByCell, cellKey(cellOf(south*1e7)-1)), x.key(kindByCell, cellKey(cellOf(north*1e7)+2)),
			func(r *verdictRow) bool { return f.mayReach(r.latE7, r.lonE7, cellE7/1e7) },
		}
	case *f != Filter{From: f.From, Until: f.Until, Current: f.Current}:
		return lists{x.key(kindByFinding), x.key(kindByFinding + 1), f.hasFinding}
	}
	return lists{x.key(kindVerdict), x.key(kindVerdict + 1), f.hasFinding}
}

// Matching returns the indexes of up to limit verdicts in [from, to) that match f, newest first. It decodes no verdict,
// unless f.Current is set.
func (x *Index) Matching(ctx context.Context, f *Filter, from, to uint64, limit int) (indexes []uint64, err error) {
	if to = min(to, x.Indexed()); f.From != 0 || f.Until != 0 {
		first, end, err := x.entriesOfPeriod(f.From, f.Until)
		if err != nil {
			return nil, err
		}
		from, to = max(from, first), min(to, end)
	}
	if !f.Current {
		return x.matchingRows(ctx, f, from, to, limit)
	}
	for len(indexes) < limit {
		found, err := x.matchingRows(ctx, f, from, to, limit-len(indexes))
		if err != nil || len(found) == 0 {
			return indexes, err
		}
		for _, to = range found {
			if stands, err := x.stands(ctx, to); err != nil {
				return nil, err
			} else if stands {
				indexes = append(indexes, to)
			}
		}
	}
	return indexes, nil
}

func (x *Index) stands(ctx context.Context, i uint64) (bool, error) {
	v, err := x.Verdict(i)
	if err := errors.Join(err, ctx.Err()); err != nil {
		return false, err
	}
	status, err := x.Status(v)
	return status.Stands(), err
}

func (x *Index) matchingRows(ctx context.Context, f *Filter, from, to uint64, limit int) (newest []uint64, err error) {
	l := x.listsFor(f)
	it, err := x.db.NewIter(l.lower, l.upper)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, it.Close()) }()
	var list []byte
	for ok := it.First(); ok && limit > 0; ok = it.SeekGE(slices.Concat(list, kv.Uint64(math.MaxUint64))) {
		list = bytes.Clone(it.Key()[:len(it.Key())-8])
		if row, err := decodeVerdictRow(it.Value()); err != nil {
			return nil, err
		} else if !l.wanted(&row) {
			continue
		}
		found := 0
		err := eachRowBackward(it, list, from, to, func(i uint64, row *verdictRow) (bool, error) {
			if f.matchesRow(row) {
				newest, found = append(newest, i), found+1
			}
			return found < limit, ctx.Err()
		})
		if err != nil {
			return nil, err
		}
		if len(newest) >= limit {
			newest = descending(newest)[:limit]
			from = newest[limit-1] // the other lists need not be read further back
		}
	}
	return descending(newest), nil
}

func descending(indexes []uint64) []uint64 {
	slices.Sort(indexes)
	slices.Reverse(indexes)
	return indexes
}

// eachRowBackward calls `do` with a list's rows in [from, to), newest first, until it returns false or an error.
func eachRowBackward(it kv.Iterator, list []byte, from, to uint64, do func(uint64, *verdictRow) (bool, error)) error {
	lower, upper := numberRange(list, from, to)
	for ok := it.SeekLT(upper); ok && bytes.Compare(it.Key(), lower) >= 0; ok = it.Prev() {
		row, err := decodeVerdictRow(it.Value())
		if err != nil {
			return err
		}
		if more, err := do(binary.BigEndian.Uint64(it.Key()[len(list):]), &row); !more || err != nil {
			return err
		}
	}
	return nil
}
