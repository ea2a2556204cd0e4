package order

import (
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"truceline/consensus/ledger"
	"truceline/consensus/tally"
	"truceline/node/finalize"
	"truceline/node/member/internal/tallyledger"
	"truceline/node/pool"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// A nation floods an honest leader with records that are rejected. Would catch a leader that orders them all, or that
// the flood makes look slow or like a censor. Also catches records that are never proposed again after a pause, even
// one that ends within the Raft entry in which it began.
func TestFloodIsPaused(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		fix := treatytest.NewWith(4, treatytest.ConsultingNewest)
		db, l := newLedger(t, fix)
		p, now, seqs := pool.New(fix.Net), treatytest.Founded.Add(time.Hour), map[treaty.Nation]uint64{}
		final, err := finalize.New(finalize.Config{Net: fix.Net, Nation: "AUT", DB: db, Ledger: l, Pool: p, Timeout: time.Second})
		if err != nil {
			t.Fatal(err)
		}
		queue := NewLeafQueue(nil)
		queue.Disable()
		a := NewApplier(t.Context(), Config{
			Net: fix.Net, Pool: p, Ledger: l, Queue: queue, Finalizer: final, Log: slog.New(slog.DiscardHandler),
			OnRecord: func(*treaty.Record) {}, OnLeaves: func([]ledger.Leaf) {},
		})
		submit := func(k treaty.Nation, body treaty.Body) {
			seqs[k]++
			r, err := fix.Signers[k].SignRecord(seqs[k], now, body)
			if err == nil {
				_, err = p.Add(r, time.Now())
			}
			if err != nil {
				t.Fatal(err)
			}
		}
		lead := func() {
			for entry := p.Pack(); entry != nil; entry = p.Pack() {
				a.Apply(l.LastIndex()+1, 1, entry)
			}
		}
		passTime := func() {
			now = now.Add(time.Minute)
			for _, k := range fix.Net.Nations()[:3] {
				submit(k, &treaty.Remark{Text: "a minute has passed"})
			}
		}
		junk := &treaty.Incident{Time: now, Class: treaty.ClassOther}
		for i := range treaty.MaxCitedSeals {
			junk.Cites = append(junk.Cites, treaty.SealCite{Seal: treaty.Hash{1, byte(i >> 8), byte(i)}, Indexes: []uint32{0}})
		}
		passTime()
		var promised uint64
		for tallyledger.LastSeq(l, "DNK") == seqs["DNK"] && seqs["DNK"] < 2_000 {
			for range 8 {
				submit("DNK", junk)
			}
			promised = p.Orderable()[3]
			lead()
		}
		ordered := tallyledger.LastSeq(l, "DNK")
		if _, size := l.Tentative(); int(size) > tally.MaxAllowance+2*treaty.MaxRecord ||
			int(size) < tally.MaxAllowance {
			t.Fatalf("the ledger has %d bytes", size)
		}
		for range 4 {
			submit("DNK", junk)
		}
		time.Sleep(time.Hour)
		if promised > ordered || p.Orderable()[3] > ordered || p.Overdue(time.Now(), time.Minute) != nil || len(p.NextRecords()) > 0 {
			t.Error("the leader is expected to order a paused nation's records")
		}

		// The pause ends, and only then does the leader's time for the next record begin.
		passTime()
		a.Apply(l.LastIndex()+1, 1, p.Pack())
		if p.Overdue(time.Now(), time.Minute) != nil || p.Overdue(time.Now().Add(2*time.Minute), time.Minute) == nil {
			t.Error("the next record's wait does not count from the end of the pause")
		}

		// One entry has a record that begins a pause, one that is refused, and those that end the pause.
		entry := append(p.Pack(), p.Pack()[1:]...)
		passTime()
		a.Apply(l.LastIndex()+1, 1, append(entry, p.PackWithout(func(r *treaty.Record) bool { return r.Nation == "DNK" })[1:]...))
		if lead(); tallyledger.LastSeq(l, "DNK") != ordered+2 {
			t.Errorf("record %d is the last after two pauses, want %d", tallyledger.LastSeq(l, "DNK"), ordered+2)
		}
	})
}
