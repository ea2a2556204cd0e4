//go:build unix

package history

import (
	"context"
	"flag"
	"log/slog"
	"runtime"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/consensus/ledger"
	"truceline/node/member/internal/database"
	"truceline/publish/index"
	"truceline/publish/ledgertest"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

var benchIncidents = flag.Int("incidents", 4, "BenchmarkHistory: the incidents in the smaller ledger")

// These constants describe the link, and the ledger of 35 nations that seal every two seconds, with 100 incidents a
// day.
const (
	bitsPerSecond      = 100e6
	roundTrip          = 100 * time.Millisecond
	windowsPerIncident = 24 * 3600 / 2 / 100
	entriesPerDay      = 35 * 24 * 3600 / 2
)

// BenchmarkHistory fetches and indexes a ledger at two sizes, one four times the other: from peers that have not pruned
// it, as for the last 90 days, and from peers that have. Each incident and its 35 attestations cite 35 seals. The
// peers' work is included, and the link's time is computed from the bytes.
func BenchmarkHistory(b *testing.B) {
	f := treatytest.NewWith(35, func(a *treaty.Accord) {
		a.Policy.Rules, a.Policy.Publish, a.Policy.HorizonNs = 2, treaty.PublishFindings, int64(10*time.Minute)
	})
	for _, incidents := range []int{*benchIncidents, 4 * *benchIncidents} {
		source := ledgertest.New(b, f)
		for range incidents {
			source.Judge(treaty.Breach, "A", ledgertest.Place(48, 38), treaty.Hash{})
			for i := range windowsPerIncident - 1 {
				if source.Seal(); i%117 == 116 { // a running node keeps a certificate for every 4,096 entries
					source.Cosign(source.Certify())
				}
			}
		}
		source.Cosign(source.Certify())
		source.Archive(ledgertest.KeepAll)
		entries, _, recent := fetchAndIndex(b, source)
		source.Archive(ledger.Retention{})
		_, bytes, old := fetchAndIndex(b, source)
		b.Logf("%d entries: the last month takes %s; five years take %s and %.1f GB",
			entries, (31 * recent).Round(time.Second), (90*recent + (1826-90)*old).Round(time.Minute), 1826*bytes/1e9)
	}
}

// fetchAndIndex returns the number of skipped entries, and the bytes and the time for each day of them.
func fetchAndIndex(b *testing.B, source *ledgertest.World) (entries uint64, bytes float64, took time.Duration) {
	if err := source.DB.Compact(b.Context(), []byte{0}, []byte{0xff}, false); err != nil {
		b.Fatal(err)
	}
	w := ledgertest.New(b, source.Fixture)
	_ = w.DB.Close()
	w.DB = ledgertest.Must(database.Open(database.Config{
		FS: vfs.Default, Dir: b.TempDir(), CacheBytes: 8 << 20, MemTableBytes: 4 << 20,
		Failure: database.NewFailure(func(err *database.Error) { b.Error(err) }), Log: slog.Default(),
	}))
	w.Ledger = ledgertest.Must(ledger.Open(w.LedgerConfig()))
	w.Replace(source)
	var received atomic.Int64
	serve := func(ctx context.Context, req []byte) ([]byte, error) {
		reply, err := Serve(ctx, source.Ledger, req)
		received.Add(int64(len(reply)))
		return reply, err
	}
	c := clientOf(w.Ledger, map[treaty.Nation]serveFunc{"AUT": serve, "BEL": serve})
	entries = w.Ledger.Missing().Len()
	if err := w.DB.Flush(); err != nil {
		b.Fatal(err)
	}
	runtime.GC()
	began := processorTime()
	for w.Ledger.Missing().Len() > 0 {
		if err := c.Step(b.Context()); err != nil {
			b.Fatal(err)
		}
	}
	took = processorTime() - began
	began = processorTime()
	for _, log := range []index.Config{
		{Net: w.Net.Ledger(), Log: skippedPart{w.Ledger, entries}}, {Net: w.Net, Log: w.Ledger.Public()},
	} {
		log.DB, log.Logger = w.DB, slog.New(slog.DiscardHandler)
		if err := ledgertest.Must(index.Open(log)).CatchUp(b.Context()); err != nil {
			b.Fatal(err)
		}
	}
	// The partial indexes read at most 4/3 of the entries, and the whole one reads them again.
	took += (processorTime() - began) * 7 / 3
	days := float64(entries) / entriesPerDay
	bytes = float64(received.Load()) / days
	steps := max(entriesPerDay/float64(1<<20), bytes/ledger.MaxExcerptBudget)
	link := time.Duration(bytes*8/bitsPerSecond*float64(time.Second) + steps*float64(2*roundTrip))
	return entries, bytes, time.Duration(float64(took)/days) + link
}

// processorTime returns this process's CPU time. It replaces the elapsed time, so that other load on the machine does
// not count.
func processorTime() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u) // fails only for a wrong argument
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// skippedPart is a ledger that ends at its snapshot.
type skippedPart struct {
	*ledger.Ledger
	size uint64
}

func (l skippedPart) CosignedSize() uint64 { return l.size }
