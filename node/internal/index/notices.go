package index

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"

	"truceline/internal/kv"
	"truceline/treaty"
)

// Notice is a notice that at least f+1 nations filed in time for a verdict.
type Notice struct {
	Notice  treaty.Notice   `json:"notice"`
	Nations []treaty.Nation `json:"nations"`
	// Accord is the earlier accord under which the notice was filed, or zero for this accord. It is this node's word,
	// and is not proven.
	Accord treaty.Hash `json:"accord,omitzero"`
}

// MaxNoticesRead bounds the scan of one nation's notices. The tally keeps only treaty.MaxFilings of them at a time. The
// bound applies to each nation separately, so a nation that files too many cannot hide another nation's notices.
const MaxNoticesRead = 1000

// addNotice indexes a filing, or its end. The key of the end has one more byte, so it follows that of the filing.
func (w *writer) addNotice(i uint64, r *treaty.Record) error {
	id, end := treaty.HashOf(treaty.Encode(r.Notice.Filed())), []byte(nil)
	if r.Notice.End {
		end = []byte{1}
	}
	_, err := w.setOnce(w.key(kindNotice, []byte(r.Nation), kv.Uint64(uint64(r.Notice.Until)), id[:], end),
		slices.Concat(kv.Uint64(i), kv.Uint64(uint64(r.Time)), kv.Uint64(uint64(r.Notice.From))))
	return err
}

// Notices returns the notices that cover the time of an act and that f+1 nations have filed. A filing counts only if it
// has a log index less than `before`, was signed no later than signedBy, and was not ended before the act.
func (x *Index) Notices(act, signedBy treaty.Time, before uint64) (notices []Notice, err error) {
	filers := map[treaty.Hash][]treaty.Nation{}
	var counted []uint64 // for each notice that f+1 nations have filed, the index of one filing
	for _, nation := range x.net.Nations() {
		prefix := x.key(kindNotice, []byte(nation))
		it, err := x.db.NewIter(numberRange(prefix, uint64(act)+1, math.MaxUint64))
		if err != nil {
			return nil, err
		}
		type filing struct {
			id    treaty.Hash
			index uint64
		}
		var own []filing
		for n, ok := 0, it.First(); ok && n < MaxNoticesRead; n, ok = n+1, it.Next() {
			id, row := treaty.Hash(it.Key()[len(prefix)+8:]), it.Value()
			i := binary.BigEndian.Uint64(row)
			signed, from := binary.BigEndian.Uint64(row[8:]), binary.BigEndian.Uint64(row[16:])
			switch isEnd := len(it.Key()) > len(prefix)+8+len(id); {
			case i >= before || signed > uint64(signedBy) || from > uint64(act):
			case !isEnd:
				own = append(own, filing{id, i})
			case signed <= uint64(act):
				own = slices.DeleteFunc(own, func(f filing) bool { return f.id == id && f.index < i })
			}
		}
		for _, f := range own {
			if filers[f.id] = append(filers[f.id], nation); len(filers[f.id]) == x.net.F+1 {
				counted = append(counted, f.index)
			}
		}
		if err := it.Close(); err != nil {
			return nil, err
		}
	}
	for _, i := range counted {
		r, err := x.Record(i)
		if r.Notice == nil {
			return nil, cmp.Or(err, errWrongType(i, "a notice"))
		}
		notices = append(notices, Notice{Notice: *r.Notice, Nations: filers[treaty.HashOf(treaty.Encode(r.Notice))]})
	}
	return notices, nil
}
