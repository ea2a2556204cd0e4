package sim

import (
	"errors"
	"flag"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"truceline/consensus/ledger"
	"truceline/consensus/raftlog"
	"truceline/internal/fullset"
	"truceline/internal/kv"
	"truceline/node/evidence"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

var warBreaches = flag.Int("breaches", 500, "TestAfterAWar: breaches in the ledger, at 5,000 a day")

// breachesPerQuarter makes 5,000 a day.
const breachesPerQuarter = 52

// quarterOfFire adds a quarter-hour's breaches, which all cite one seal of each of the first three nations.
func (h *history) quarterOfFire() {
	net, now := h.fix.Net, treaty.TimeOf(time.Now())
	nations, window := net.Nations()[:3], treaty.WindowOf(now, net.Accord.Policy.Window())-1
	for _, k := range nations { // advances ledger time
		h.order(k, &treaty.Remark{Text: "A quarter-hour has passed."})
	}
	for _, k := range nations {
		h.prev[k] = h.order(k, &treaty.Seal{
			Window: window, Prev: h.prev[k], Count: breachesPerQuarter, Digest: net.Digest, Root: net.Digest,
		})
	}
	for i := range uint32(breachesPerQuarter) {
		var refs []treaty.Ref
		for _, k := range nations {
			refs = append(refs, treaty.Ref{Seal: h.prev[k], Index: i})
		}
		h.convict(nations[i%3], nations, treaty.Position{LatE7: 48e7, LonE7: 37e7 + int64(i)*3e5}, treaty.NewCites(refs))
	}
	time.Sleep(treaty.Quarter)
}

// withStore calls `use` with the database of a stopped node.
func (w *World) withStore(i int, use func(kv.DB)) {
	db := must(kv.Open(w.seats[i].disk.mem, "/data/store"))
	use(db)
	// Compact now, or Pebble might compact the new history during a measurement.
	if err := errors.Join(db.Compact(w.t.Context(), []byte{0}, []byte{0xff}, false), db.Close()); err != nil {
		w.t.Fatal(err)
	}
}

// writeWar gives the first three nodes a ledger with the given number of breaches, followed by five quiet hours.
func (w *World) writeWar(fix *treatytest.Fixture, breaches int) {
	for i := range 3 { // a node refuses to vote on a ledger that is older than its store
		w.Start(i)
		w.Stop(i)
	}
	h := &history{t: w.t, fix: fix, seq: map[treaty.Nation]uint64{}, prev: map[treaty.Nation]treaty.Hash{}}
	last := map[treaty.Nation]*treaty.Record{}
	adopt := func(i int, db kv.DB) {
		k := w.seats[i].nation
		store := must(evidence.Open(evidence.Config{DB: db, Net: w.Net, Nation: k, Log: slog.New(slog.DiscardHandler)}))
		logs := must(raftlog.Open(raftlog.Config{
			DB: db, Floor: func() uint64 { return 0 }, OnTruncate: func(uint64) error { return nil }, OnFatal: h.check,
		}))
		h.check(errors.Join(store.Keep(last[k]), store.MarkFinal(last[k].Seq), logs.SetUint64([]byte("CurrentTerm"), 1)))
	}
	w.withStore(0, func(db kv.DB) {
		cfg := w.ledgerConfig(db)
		cfg.Archive = ledger.NewArchive(w.seats[0].disk.mem, archiveDir, w.Net.Digest)
		h.db, h.ledger = db, must(ledger.Open(cfg))
		for n := 1; n <= breaches/breachesPerQuarter+1; n++ {
			if h.quarterOfFire(); n%96 == 0 {
				h.finalize()
			}
		}
		for range 5 {
			time.Sleep(time.Hour)
			for _, k := range w.Net.Nations()[:3] {
				id := h.order(k, &treaty.Remark{Text: "An hour has passed."})
				h.finalize()
				last[k] = must(treaty.ParseRecord(must(h.ledger.FinalEntry(id))))
			}
		}
		adopt(0, db)
		for i := 1; i < 3; i++ {
			w.withStore(i, func(to kv.DB) {
				h.check(kv.Each(db, []byte("l"), []byte("m"), func(k, v []byte) error { return to.Set(k, v, kv.NoSync) }))
				adopt(i, to)
			})
		}
	})
}

// Three nodes have a ledger of heavy fire, and the fourth an empty disk. Would catch a node that cannot join, or that
// reports a sound store as damaged. With -v it prints the figures of BENCHMARKS.md.
func TestAfterAWar(t *testing.T) {
	fullset.InCI(t)
	synctest.Test(t, func(t *testing.T) {
		fix := treatytest.NewWith(4, func(a *treaty.Accord) {
			treatytest.Inquiring(a) // breaches are then kept for 60 days
			treatytest.ConsultingNewest(a)
		})
		w := New(t, Options{Fixture: fix, Archive: true, MemTable: 16 << 20, SteadyPower: true})
		defer w.Close()
		w.writeWar(fix, *warBreaches)
		measure := func(what string, run func()) {
			memoryStats()
			begin := processorTime()
			run()
			t.Logf("%s: %s of processor time", what, (processorTime() - begin).Round(time.Millisecond))
		}
		w.Start(0) // builds the observers' index
		time.Sleep(time.Minute)
		w.Stop(0)
		w.withStore(0, func(kv.DB) {})
		measure("a start and its first 10 s", func() {
			w.Start(0)
			time.Sleep(10 * time.Second)
		})

		w.Start(1, 2)
		w.SubmitFinal(0, "three nodes vote", time.Minute)
		measure("all nodes, until the empty one votes", func() {
			w.Start(3)
			w.Wait("a start from a snapshot", time.Minute, func() bool {
				return strings.Contains(w.log.String(), "continuing from a snapshot")
			})
			w.SubmitFinal(3, "the new node is here", time.Minute)
			w.Stop(2) // the quorum now needs the new node
			w.SubmitFinal(3, "the new node votes", time.Minute)
		})
		w.Stop(3)
		db, l, err := w.store(w.seats[3])
		if err != nil {
			t.Fatal(err)
		}
		l.With(func(live ledger.Machine, size uint64) {
			state := live.Encode()
			t.Logf("%d entries, a state of %d bytes", size, len(state))
			if len(state) < *warBreaches*len(treaty.Hash{}) {
				t.Error("the new node's state lacks breaches")
			}
		})
		if err := db.Close(); err != nil {
			t.Fatal(err)
		}
		if findings, err := w.unexcusedDamage(w.seats[3]); err != nil || len(findings) > 0 {
			t.Errorf("the check of the new node's store: %+v, %v", findings, err)
		}
	})
}
