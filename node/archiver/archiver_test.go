package archiver

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/consensus/ledger"
	"truceline/internal/vfsfile"
	"truceline/publish/ledgertest"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

const root = "/archive"

// machine is one nation's ledger, with six files' worth of seals that are old enough to be archived.
type machine struct {
	*ledgertest.World
	*Archiver
	others  *others
	skipOld bool
	stop    func()
}

// others are three nations. The first forges entries, and the last runs a release that reports no holding.
type others struct {
	net     *treaty.Network
	entries [][]byte

	mu      sync.Mutex
	lacking ranges // the files that none of them has
}

func (o *others) Net() *treaty.Network     { return o.net }
func (o *others) Lags() bool               { return false }
func (o *others) Sources() []treaty.Nation { return o.net.Nations()[1:] }

func (o *others) lack(files ranges) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.lacking = files
}

func (o *others) Entries(_ context.Context, k treaty.Nation, from, to uint64) ([][]byte, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	switch {
	case k == o.Sources()[0]:
		return o.entries[from+1 : to+1], nil
	case ranges{{From: from, To: to}}.minus(o.lacking.entries()).count() < to-from:
		return nil, ledger.ErrArchived
	}
	return o.entries[from:to], nil
}

func (o *others) Holding(_ context.Context, k treaty.Nation) ([]byte, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if k == o.Sources()[2] {
		return nil, errors.ErrUnsupported
	}
	return encodeHolding(ranges{}.with(0, uint64(len(o.entries))).minus(o.lacking.entries())), nil
}

func newMachine(t *testing.T) *machine {
	m := &machine{World: ledgertest.New(t, treatytest.New(4)), stop: func() {}}
	m.must(m.FS.MkdirAll(root, 0o700), m.FS.MkdirAll("/data", 0o700))
	m.reopen()
	for range 6 * ledger.FileEntries / 4 {
		m.Seal()
	}
	m.Cosign(m.Certify())
	m.Advance(3 * time.Hour)
	m.Seal()
	m.Cosign(m.Certify())
	m.others = &others{net: m.Net}
	all, failed := m.Ledger.AllEntries(0, m.Ledger.FinalSize())
	for _, e := range all {
		m.others.entries = append(m.others.entries, bytes.Clone(e))
	}
	m.must(failed())
	t.Cleanup(func() { m.stop() })
	return m
}

func (m *machine) must(errs ...error) {
	m.T.Helper()
	if err := errors.Join(errs...); err != nil {
		m.T.Fatal(err)
	}
}

func (m *machine) reopen() {
	m.stop()
	cfg := m.LedgerConfig()
	cfg.Archive = ledger.NewArchive(m.FS, root, m.Net.Digest)
	m.Ledger = ledgertest.Must(ledger.Open(cfg))
}

// restart runs a new Archiver for a minute.
func (m *machine) restart(siblings ...*Archiver) Status {
	m.reopen()
	a := New(Config{
		Ledger: m.Ledger, Nation: m.Net.Nations()[0], FS: m.FS, Dir: "/data", Keep: time.Second, SkipOld: m.skipOld,
		Peers: func() Peers { return m.others }, Siblings: func() []*Archiver { return slices.Clone(siblings) },
		Log: slog.New(slog.DiscardHandler),
	})
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { a.Run(ctx) })
	m.Archiver, m.stop = a, func() { cancel(); running.Wait() }
	return m.after(time.Minute)
}

func (m *machine) after(d time.Duration) Status {
	time.Sleep(d)
	synctest.Wait()
	return m.Status()
}

func (m *machine) path(file uint64) string { return m.Ledger.Archive().Path(file) }

func (m *machine) overwrite(file uint64) {
	m.must(vfsfile.Replace(m.FS, m.FS.PathDir(m.path(file)), m.path(file), []byte("rot")))
}

func (m *machine) wantWhole(s Status, fetched uint64) {
	m.T.Helper()
	if s.Problem != "" || s.Unavailable != "" || s.Wanted != 0 || s.Fetched != fetched || m.files() != 6 {
		m.T.Fatalf("want a whole archive and %d fetched files, got %+v", fetched, s)
	}
	for file := range m.files() {
		m.must(m.Ledger.CheckFile(file))
	}
}

// Would catch damage that is found only when a file is needed, a forged file that is stored, a file that blocks the
// repair of others, and an alarm that a restart clears or that outlasts its cause.
func TestRepair(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := newMachine(t)
		m.wantWhole(m.restart(), 0)
		m.must(m.FS.Remove(m.path(0)), vfs.Copy(m.FS, m.path(5), m.path(4)))
		m.overwrite(2)
		m.wantWhole(m.after(2*interval), 3)

		m.overwrite(1)
		if _, err := m.Ledger.Entry(ledger.FileEntries); !errors.Is(err, ledger.ErrArchived) {
			t.Fatal(err)
		}
		m.wantWhole(m.after(2*settleTime), 4)

		m.others.lack(ranges{}.with(3, 4))
		m.must(vfs.Copy(m.FS, m.path(3), "/spare"), m.FS.Remove(m.path(2)), m.FS.Remove(m.path(4)))
		m.overwrite(3)
		m.after(10 * time.Minute)
		if saved := m.savedState().Corrupt; !saved.has(3) {
			t.Errorf("saved as corrupt: %v", saved)
		}
		s := m.restart()
		if s.Unavailable != m.path(3) || s.Wanted != 1 {
			t.Errorf("with a file that no peer has: %+v", s)
		}
		if h := s.Holdings; !slices.Equal(h.Scarce, ranges{}.with(3, 4).entries()) || len(h.Nations) != 3 {
			t.Errorf("holdings: %+v", h)
		}
		m.must(m.FS.Rename("/spare", m.path(3)))
		s = m.after(3 * interval)
		if m.wantWhole(s, 0); len(s.Holdings.Scarce) > 0 {
			t.Errorf("this nation and the unknown one may hold %v", s.Holdings.Scarce)
		}
	})
}

// Would catch files that are written to an empty mount point, also by an accord that has no files yet, and a new disk
// that stays empty.
func TestMarker(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := newMachine(t)
		m.wantWhole(m.restart(), 0)
		wantRefused := func(s Status, why string) {
			t.Helper()
			if !strings.Contains(s.Problem, why) || hasAccords(m.FS, root) {
				t.Fatalf("want %q and no files, got %+v", why, s)
			}
		}
		m.must(m.FS.Rename(root, "/old"), m.FS.MkdirAll(root, 0o700))
		if err := m.Ledger.RepairFile(0, m.others.entries[:ledger.FileEntries]); err == nil {
			t.Error("a write between two steps ignores the marker")
		}
		wantRefused(m.after(interval), "no marker")
		m.must(m.FS.Remove("/data/" + stateName))
		wantRefused(m.restart(), "no marker")

		empty := ledgertest.New(t, treatytest.New(7)).LedgerConfig()
		empty.Archive = ledger.NewArchive(m.FS, root, empty.Net.Digest)
		successor := New(Config{
			Ledger: ledgertest.Must(ledger.Open(empty)), FS: m.FS, Dir: "/",
			Siblings: func() []*Archiver { return []*Archiver{m.Archiver, nil} },
		})
		if _, err := successor.step(); err == nil || exists(m.FS, root) {
			t.Errorf("a successor takes the mount point for a new archive: %v", err)
		}

		ledgertest.Must(mark(m.FS, root, time.Now()))
		m.wantWhole(m.after(time.Minute), 6)
		ledgertest.Must(m.FS.Stat(m.Ledger.Archive().Dir() + "/checkpoint"))

		m.must(m.FS.RemoveAll(root), m.FS.Rename("/old", root), m.FS.RemoveAll(m.Ledger.Archive().Dir()))
		wantRefused(m.restart(), "is not the archive")
	})
}

// Would catch an alarm that ends, and then begins again, when a disk returns without one of its files.
func TestIncompleteDiskKeepsItsAlarm(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := newMachine(t)
		m.restart()
		m.others.lack(ranges{}.with(3, 4))
		m.must(m.FS.Remove(m.path(3)), m.FS.Rename(root, "/old"))
		s := m.after(time.Minute)
		m.must(m.FS.Rename("/old", root))
		for range 300 {
			if s.Problem == "" && s.Unavailable == "" {
				t.Fatalf("the alarm has ended: %+v", s)
			}
			s = m.after(interval / 100)
		}
		if s.Problem != "" || s.Unavailable != m.path(3) {
			t.Errorf("the alarm does not name the file: %+v", s)
		}
	})
}

// Would catch a complete copy without the hidden marker that is refused, and an outdated copy that is accepted.
func TestCopyWithoutMarker(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := newMachine(t)
		marker := ledgertest.Must(mark(m.FS, root, time.Now()))
		m.wantWhole(m.restart(), 0)
		newest := m.path(m.files() - 1)
		m.must(m.FS.Remove(marker), m.FS.Rename(newest, "/newest"))
		if s := m.restart(); !strings.Contains(s.Problem, "no marker") {
			t.Errorf("without the newest file: %+v", s)
		}
		m.must(m.FS.Rename("/newest", newest))
		m.wantWhole(m.after(time.Minute), 0)
	})
}

// Would catch an alarm after an upgrade, files in cold storage that are fetched again, and a loss that cold storage
// hides.
func TestColdStorage(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := newMachine(t)
		ledgertest.Must(m.Ledger.Prune(ledger.Retention{})) // as release 1.1.0 does, without a marker
		m.must(m.FS.Remove(m.path(0)), m.FS.Remove(m.path(3)))
		want := func(s Status, offline, fetched uint64) {
			t.Helper()
			if s.Problem+s.Unavailable != "" || s.Offline != offline*ledger.FileEntries || s.Fetched != fetched {
				t.Fatalf("want %d files offline and %d fetched, got %+v", offline, fetched, s)
			}
		}
		want(m.restart(), 1, 1)
		m.must(m.FS.Remove(m.path(1)))
		want(m.restart(), 2, 0)

		m.stop()
		ledgertest.Must(mark(m.FS, root, time.Now()))
		m.skipOld = true
		want(m.restart(), 2, 0)
		m.skipOld = false
		m.wantWhole(m.restart(), 2)
	})
}

// Would catch a rate that leaves files of fifteen years unread, or that loads the disk.
func TestCheckRate(t *testing.T) {
	const files = 15 * 552_000_000 / ledger.FileEntries
	n := filesPerInterval(files)
	if time.Duration(files/n)*interval > checkPeriod || float64(n)/interval.Seconds() > 15 {
		t.Errorf("%d files in each interval", n)
	}
}

// Would catch a set that differs from a bitmap after any series of changes.
func TestRanges(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	var s ranges
	var want [40]bool
	for range 2000 {
		from, to, add := rng.Uint64N(40), rng.Uint64N(40), rng.IntN(2) == 0
		if to = min(to, from+6); add {
			s = s.with(from, to)
		} else {
			s = s.without(from, to)
		}
		var count uint64
		for n := range uint64(40) {
			if from <= n && n < to {
				want[n] = add
			}
			if s.has(n) != want[n] || want[n] && s.nth(count) != n {
				t.Fatalf("%v is wrong at %d", s, n)
			}
			if want[n] {
				count++
			}
		}
	}
}

// Would catch a reply that crashes the summary, and one nation that makes entries seem scarce.
func FuzzHolding(f *testing.F) {
	net := treatytest.New(4).Net
	f.Add(encodeHolding(ranges{{From: 900, To: 5}, {From: 1 << 60, To: 1 << 63}}))
	f.Add([]byte{1})
	f.Fuzz(func(t *testing.T, reply []byte) {
		c := census{}
		for i, k := range net.Nations() {
			c[k] = answer{held: ranges{}.with(0, 1000+uint64(i))}
		}
		if held, ok := decodeHolding(reply); ok {
			c[net.Nations()[1]] = answer{held: held}
		}
		if h := c.summarize(net, 512); len(h.Scarce) > 0 {
			t.Errorf("scarce: %v", h.Scarce)
		}
	})
}
