package pool

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

func remark(t testing.TB, f *treatytest.Fixture, n treaty.Nation, seq uint64) *treaty.Record {
	t.Helper()
	r, err := f.Signers[n].SignRecord(seq, treatytest.Founded, &treaty.Remark{Text: "x"})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// Would catch a pool that keeps the records of the ledger, and so grows for ever.
func TestAppliedRecordsLeave(t *testing.T) {
	f := treatytest.New(4)
	p := New(f.Net)
	applied, waiting := remark(t, f, "AUT", 1), remark(t, f, "AUT", 2)
	for _, r := range []*treaty.Record{applied, waiting} {
		if _, err := p.Add(r, time.Now()); err != nil {
			t.Fatal(err)
		}
	}
	p.Applied("AUT", 1)
	if _, held := p.Get(applied.ID); held {
		t.Error("the pool keeps a record that is in the ledger")
	}
	if _, held := p.Get(waiting.ID); !held {
		t.Error("the pool has dropped a waiting record")
	}
}

// A leader that packed out of the author's order, skipped a number or proposed twice would make records wait forever.
func TestPackKeepsEachAuthorsOrder(t *testing.T) {
	f := treatytest.New(4)
	p := New(f.Net)
	now := time.Now()
	for _, seq := range []uint64{3, 1, 2, 5} {
		for _, n := range []treaty.Nation{"AUT", "BEL"} {
			if isNew, err := p.Add(remark(t, f, n, seq), now); !isNew || err != nil {
				t.Fatal(isNew, err)
			}
		}
	}
	raws, err := SplitEntry(p.Pack())
	if err != nil {
		t.Fatal(err)
	}
	next := map[treaty.Nation]uint64{}
	for _, raw := range raws {
		r, err := treaty.ParseRecord(raw)
		if err != nil {
			t.Fatal(err)
		}
		next[r.Nation]++
		if r.Seq != next[r.Nation] {
			t.Errorf("%s: record %d at place %d", r.Nation, r.Seq, next[r.Nation])
		}
	}
	if len(raws) != 6 {
		t.Errorf("%d records packed, want 6: number 5 must wait for 4", len(raws))
	}
	if again := p.Pack(); again != nil {
		t.Errorf("packed twice: %d bytes", len(again))
	}
	p.Repropose()
	if again := p.Pack(); again == nil {
		t.Error("after a change of leader nothing was proposed again")
	}
	p.Applied("AUT", 3)
	if n := p.Lens(); n["AUT"] != 1 || n["BEL"] != 4 {
		t.Errorf("%v records wait, want 1 of AUT and 4 of BEL", n)
	}
}

// One nation's flood must not use another's quota.
func TestFloodFillsOnlyItsOwnQueue(t *testing.T) {
	f := treatytest.New(4)
	p := New(f.Net)
	now := time.Now()
	if _, err := p.Add(remark(t, f, "AUT", MaxPerNation+1), now); !errors.Is(err, ErrFull) {
		t.Errorf("a record beyond the quota: %v", err)
	}
	if isNew, err := p.Add(remark(t, f, "BEL", 1), now); !isNew || err != nil {
		t.Error(isNew, err)
	}
	if r := p.Overdue(now.Add(time.Minute), time.Second); r == nil || r.Nation != "BEL" {
		t.Errorf("overdue: %v", r)
	}
}

func FuzzSplitEntry(f *testing.F) {
	f.Add([]byte{1, 3, 'a', 'b', 'c'})
	f.Fuzz(func(t *testing.T, b []byte) {
		raws, err := SplitEntry(b)
		if err != nil {
			return
		}
		n := 1
		for _, r := range raws {
			n += len(r)
		}
		if n > len(b) || !bytes.HasPrefix(b, []byte{1}) {
			t.Fatal("the records are longer than their entry")
		}
	})
}

// A nation fills its queue at one node behind a gap. That node must still accept the missing record, which all others
// hold, or as the leader it would be blamed for omitting it.
func TestNextRecordAlwaysFits(t *testing.T) {
	f := treatytest.New(4)
	p := New(f.Net)
	now := time.Now()
	big := func(seq uint64) *treaty.Record {
		r, err := f.Signers["AUT"].SignRecord(seq, treatytest.Founded,
			&treaty.Remark{Text: strings.Repeat("x", treaty.MaxText)})
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	seq := uint64(3)
	for ; ; seq++ {
		if _, err := p.Add(big(seq), now); err != nil {
			break
		}
	}
	if _, err := p.Add(big(2), now); !errors.Is(err, ErrFull) {
		t.Fatalf("record 2 on a full queue: %v", err)
	}
	if isNew, err := p.Add(big(1), now); !isNew || err != nil {
		t.Fatalf("record 1, the next, on a full queue: %v", err)
	}
	next := p.NextRecords()
	if len(next) != 1 || next[0].Record.Seq != 1 || !next[0].Flooded || !next[0].Since.Equal(now) {
		t.Errorf("next records: %+v", next)
	}
}

// One nation has 16 MiB of large records waiting. Would catch a node that passes them all on, so that no vote
// and no other nation's record gets through.
func TestRepeatsFitTheLink(t *testing.T) {
	f := treatytest.New(4)
	p := New(f.Net)
	now := time.Now()
	large, err := treaty.NewMisbehaviour("BEL", treaty.TwoVotes, []byte("a"),
		bytes.Repeat([]byte("b"), treaty.MaxStatements-1))
	if err != nil {
		t.Fatal(err)
	}
	for seq := uint64(1); ; seq++ {
		r, err := f.Signers["AUT"].SignRecord(seq, treatytest.Founded, large)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := p.Add(r, now); err != nil {
			break
		}
	}
	for seq := range uint64(20) {
		if _, err := p.Add(remark(t, f, "DNK", seq+1), now); err != nil {
			t.Fatal(err)
		}
	}
	size, small := 0, 0
	for _, r := range slices.Concat(p.Waiting(now.Add(time.Minute), time.Second)...) {
		size += len(r.Raw())
		if r.Nation == "DNK" {
			small++
		}
	}
	if size > Share+4*treaty.MaxRecord || size < treaty.MaxRecord || small != 20 {
		t.Errorf("%d bytes are sent again, with %d of DNK's 20 records", size, small)
	}
}

// Nations that each have a large record waiting must not push a small one out of the entry. Catches an entry that ends
// at the first record for which there is no room.
func TestSmallRecordFitsBesideLargeOnes(t *testing.T) {
	f := treatytest.New(12)
	p := New(f.Net)
	put := func(k treaty.Nation, body treaty.Body) *treaty.Record {
		r, err := f.Signers[k].SignRecord(1, treatytest.Founded, body)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := p.Add(r, time.Now()); err != nil {
			t.Fatal(err)
		}
		return r
	}
	ks, size := f.Net.Nations(), 0
	large, err := treaty.NewMisbehaviour(ks[0], treaty.TwoVotes, []byte("a"),
		bytes.Repeat([]byte("b"), treaty.MaxStatements-1))
	if err != nil {
		t.Fatal(err)
	}
	for _, k := range ks[:11] {
		size += len(put(k, large).Raw())
	}
	if size < MaxEntry {
		t.Fatalf("all %d bytes fit in an entry, so the test is vacuous", size)
	}
	small := put(ks[11], &treaty.Remark{Text: "x"})
	if entry := p.Pack(); !bytes.Contains(entry, small.Raw()) {
		t.Error("a small record had no room beside large ones")
	}
}

// Would catch a nation that stops finality by flooding, because all nodes object to its backlog. Would also catch a
// censor that the flood excuses: the next record must still be ordered in time.
func TestFloodIsNoObjection(t *testing.T) {
	f := treatytest.New(4)
	p := New(f.Net)
	long := strings.Repeat("x", 2000)
	came := time.Now().Add(-time.Minute)
	for seq := range uint64(400) {
		r, err := f.Signers["AUT"].SignRecord(seq+1, treatytest.Founded, &treaty.Remark{Text: long})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := p.Add(r, came); err != nil {
			t.Fatal(err)
		}
	}
	limit := 20 * time.Second
	if r := p.Overdue(time.Now(), limit); r == nil {
		t.Error("no record is overdue after a minute without ordering")
	}
	p.Applied("AUT", 10)
	if r := p.Overdue(time.Now(), limit); r != nil {
		t.Errorf("record %d is overdue although it has only just become the next", r.Seq)
	}
	if r := p.Overdue(time.Now().Add(time.Minute), limit); r == nil || r.Seq != 11 {
		t.Errorf("the overdue record is %v, want number 11", r)
	}
	p.Applied("AUT", 180)
	if r := p.Overdue(time.Now(), limit); r == nil {
		t.Error("a backlog within the author's share is not overdue after a minute")
	}
}
