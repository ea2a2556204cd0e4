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

// noticeStep is a nation's filing or end of a notice.
type noticeStep struct {
	nation treaty.Nation
	notice treaty.Hash
	index  uint64
	place  uint64 // in the order of counting
	signed treaty.Time
	isEnd  bool
}

// Notices returns the notices that count for an act. It considers the records that have a log index less than `before`,
// and were signed no later than signedBy.
func (x *Index) Notices(act, signedBy treaty.Time, before uint64) (notices []Notice, err error) {
	steps, err := x.noticeSteps(act)
	if err != nil {
		return nil, err
	}
	counts := map[treaty.Hash]*treaty.NoticeCount{}
	var counted []*treaty.NoticeCount
	for _, s := range steps {
		if s.index >= before || s.signed > signedBy {
			continue
		}
		c := counts[s.notice]
		if c == nil {
			c = &treaty.NoticeCount{Needed: x.net.F + 1, Lag: x.net.Accord.Policy.SealAhead()}
			counts[s.notice] = c
		}
		if s.isEnd {
			at, err := x.ledgerTimeBefore(s.index)
			if err != nil {
				return nil, err
			}
			c.End(s.nation, max(at, s.signed))
		} else if c.File(s.nation, s.signed); c.Counts() && !slices.Contains(counted, c) {
			r, err := x.Record(s.index)
			if r.Notice == nil {
				return nil, cmp.Or(err, errWrongType(s.index, "a notice"))
			}
			c.Notice, counted = *r.Notice, append(counted, c)
		}
	}
	for _, c := range counted {
		if act < c.Until() {
			notices = append(notices, Notice{Notice: c.Notice, Nations: slices.Sorted(slices.Values(c.Nations))})
		}
	}
	return notices, nil
}

// noticeSteps returns the filings and ends of the notices whose period contains the given time, in the order in which
// they count.
func (x *Index) noticeSteps(act treaty.Time) (steps []noticeStep, _ error) {
	for _, nation := range x.net.Nations() {
		prefix := x.key(kindNotice, []byte(nation))
		it, err := x.db.NewIter(numberRange(prefix, uint64(act)+1, math.MaxUint64))
		if err != nil {
			return nil, err
		}
		for n, ok := 0, it.First(); ok && n < MaxNoticesRead; n, ok = n+1, it.Next() {
			rest, row := it.Key()[len(prefix)+8:], it.Value()
			if from := binary.BigEndian.Uint64(row[16:]); from <= uint64(act) {
				steps = append(steps, noticeStep{
					nation: nation, notice: treaty.Hash(rest), isEnd: len(rest) > len(treaty.Hash{}),
					index: binary.BigEndian.Uint64(row), signed: treaty.Time(binary.BigEndian.Uint64(row[8:])),
				})
			}
		}
		if err := it.Close(); err != nil {
			return nil, err
		}
	}
	// The judge orders an end by its date, and a filing by ledger time, which lags. So an end counts after the later
	// filings that it can follow there, or one nation could hide a notice that counts by dating its retraction ahead.
	filings := map[treaty.Hash][]noticeStep{}
	for _, s := range steps {
		if !s.isEnd {
			filings[s.notice] = append(filings[s.notice], s)
		}
	}
	for i := range steps {
		s := &steps[i]
		s.place = 2 * s.index
		for _, f := range filings[s.notice] {
			if s.isEnd && f.signed.Add(-x.net.Accord.Policy.SealAhead()) <= s.signed {
				s.place = max(s.place, 2*f.index+1)
			}
		}
	}
	slices.SortStableFunc(steps, func(a, b noticeStep) int { return cmp.Compare(a.place, b.place) })
	return steps, nil
}

// ledgerTimeBefore returns the ledger time of the last verdict below a log index, or zero. It stands in for the ledger
// time of a record, which the log does not hold, so that a backdated end does not reach back past a verdict.
func (x *Index) ledgerTimeBefore(i uint64) (treaty.Time, error) {
	last, err := x.Recent(0, i, 0, 1)
	if err != nil || len(last) == 0 {
		return 0, err
	}
	return last[0].Verdict.LedgerTime, nil
}
