package ledger

import (
	"errors"
	"flag"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

var (
	lifetimeHours   = flag.Float64("hours", 0.25, "BenchmarkLifetime: the age of the smaller ledger")
	lifetimeHorizon = flag.Duration("horizon", 10*time.Minute, "BenchmarkLifetime: the accord's horizon")
)

// BenchmarkLifetime grows a ledger of 35 nations that seal every window, with 500 incidents a day that cite 12 seals
// each. At two sizes, one ten times the other, it measures a start from a snapshot. At the end it measures the disk.
func BenchmarkLifetime(b *testing.B) {
	const window, incidentEvery = 2 * time.Second, 86 // incidentEvery counts windows
	f := treatytest.NewWith(35, func(a *treaty.Accord) {
		withPublicLog(a)
		a.Policy.HorizonNs = int64(*lifetimeHorizon)
	})
	disk, archive := vfs.NewMem(), vfs.NewMem()
	s := newSealer(archivingNode(b, f, disk, archive), func(Leaf) {})
	age, windows := time.Duration(*lifetimeHours*float64(time.Hour)), 0
	for _, age := range []time.Duration{age, 10 * age} {
		for ; windows < int(age/window); windows++ {
			refs := s.seal(window)
			if windows%incidentEvery == 0 {
				s.rng.Shuffle(len(refs), func(i, j int) { refs[i], refs[j] = refs[j], refs[i] })
				s.incident(refs[:12], refs[:12])
			}
			// certify as often as a running node keeps old certificates
			if s.Frontier().Size-s.FinalSize() >= keepEvery {
				s.finalize()
			}
		}
		s.finalize()
		start := time.Now()
		n, snapshot := archivingNode(b, f, vfs.NewMem(), vfs.NewMem()), s.newestSnapshot()
		n.appendFrom(s.node, snapshot, s.Certified())
		b.Logf("%d entries: a start loads %.1f MB of state and replays %d entries in %.1f s", s.FinalSize(),
			float64(len(snapshot.State))/1e6, s.FinalSize()-snapshot.Ledger.Size, time.Since(start).Seconds())
	}
	perYear := func(bytes int64) float64 { return float64(bytes) / 1e9 * float64(365*day) / float64(10*age) }
	b.ReportMetric(perYear(s.growingBytes()), "unpruned-GB/year")
	s.markSize.Store(s.FinalSize()) // exclude the entries after the last mark, whose number does not grow
	if err := s.pruneAll(Retention{Now: s.now.Add(365 * day)}); err != nil {
		b.Fatal(err)
	}
	b.ReportMetric(perYear(s.growingBytes()), "store-GB/year")
	var archived int64
	for tile := range s.PrunedSize() / tileWidth {
		archived += must(archive.Stat(archive.PathJoin(s.Archive().Dir(), bundlePath(tile)))).Size()
	}
	b.ReportMetric(perYear(archived), "archive-GB/year")
}

// growingBytes returns the size of the compacted store. It first deletes the tally's states, whose size is constant.
// Without snapshots, pruning also reaches the entries of the last horizon, whose number is constant too.
func (n *node) growingBytes() int64 {
	err := errors.Join(
		n.db.Delete(n.store.key(kindMark), nil),
		n.db.DeleteRange(n.store.key(kindSnapshot), n.store.key(kindSnapshot+1), nil),
		n.db.DeleteRange(n.store.key(kindSnapshotInfo), n.store.key(kindSnapshotInfo+1), nil),
		n.db.Compact(n.t.Context(), []byte{0}, []byte{0xff}, false),
	)
	if err != nil {
		n.t.Fatal(err)
	}
	return int64(must(n.db.EstimateDiskUsage([]byte{0}, []byte{0xff})))
}
