package index

import (
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/fsck"
	"truceline/internal/kv"
	"truceline/publish/ledgertest"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

func open(w *ledgertest.World) *Index {
	cfg := Config{Net: w.Net.Ledger(), Log: w.Ledger, DB: w.DB, Logger: slog.New(slog.DiscardHandler)}
	x := ledgertest.Must(Open(cfg))
	return ledgertest.Must(x, x.CatchUp(w.T.Context()))
}

// indexedNight returns a ledger with five verdicts, and its index.
func indexedNight(t testing.TB) (*ledgertest.World, *Index) {
	w := ledgertest.New(t, treatytest.New(4))
	w.Night()
	w.Cosign(w.Certify())
	return w, open(w)
}

// dump returns all keys and values of an index.
func dump(x *Index) string {
	var b strings.Builder
	err := kv.Each(x.db, []byte{x.prefix}, []byte{x.prefix + 1}, func(key, value []byte) error {
		_, err := fmt.Fprintf(&b, "%x %x\n", key, value)
		return err
	})
	return ledgertest.Must(b.String(), err)
}

func store(x *Index, key, value []byte) { ledgertest.Must(0, x.db.Set(key, value, nil)) }

func findings(w *ledgertest.World) []fsck.Finding {
	var report fsck.Report
	err := Check(w.DB, w.Ledger.CosignedSize(), func(i uint64) (bool, error) {
		entry, err := w.Ledger.Entry(i)
		return treaty.IsVerdict(entry), err
	}, &report)
	return ledgertest.Must(report.Findings, err)
}

// Would catch an index that loses or doubles anything after a power cut.
func TestIndexAfterCrash(t *testing.T) {
	t.Parallel()
	w, x := indexedNight(t)
	for percent := 0; percent <= 100; percent += 50 {
		crashed := *w
		crashed.FS = w.FS.CrashClone(vfs.CrashCloneCfg{
			UnsyncedDataPercent: percent, RNG: rand.New(rand.NewPCG(1, uint64(percent))),
		})
		crashed.Open()
		if dump(open(&crashed)) != dump(x) {
			t.Errorf("the index differs after a crash that kept %d %% of the unsynced data", percent)
		}
		crashed.DB.Close()
	}
}

// Would catch an index of another version or ledger that is kept, and an fsck that takes another version for damage.
func TestForeignIndexIsRebuilt(t *testing.T) {
	t.Parallel()
	w, x := indexedNight(t)
	want := dump(x)
	for name, c := range map[string]struct {
		cursor   []byte
		findings int
	}{"another version": {kv.Uint64(x.Indexed()), 0}, "a longer ledger": {encodeCursor(1 << 40), 1}} {
		store(x, x.key(kindCursor), c.cursor)
		store(x, x.key(kindVerdict, kv.Uint64(0)), nil)
		if got := findings(w); len(got) != c.findings {
			t.Errorf("%s: fsck finds %+v", name, got)
		}
		if dump(open(w)) != want || len(findings(w)) > 0 {
			t.Errorf("the index of %s was kept", name)
		}
	}
}

// storeRows adds the rows of n breaches by A, at random places.
func storeRows(x *Index, n uint64) {
	r := rand.New(rand.NewPCG(1, 2))
	for i := range n {
		at := ledgertest.Place(47+r.Float64(), 37+r.Float64())
		row := rowOf(&treaty.Verdict{Position: at, Outcome: treaty.Breach, Party: "A", Clause: "1.2"})
		store(x, x.key(kindVerdict, kv.Uint64(1000+i)), row.encode())
	}
}

// Would catch a start that reads every verdict's row, and counters that a restart loses or doubles.
func TestStartReadsNoVerdicts(t *testing.T) {
	w, x := indexedNight(t)
	w.Judge(treaty.Breach, "A", ledgertest.Place(48, 37.1), treaty.Hash{})
	w.Cosign(w.Certify())
	start := func() { x = open(w) }
	few := testing.AllocsPerRun(3, start)
	want := map[treaty.Finding]int{treaty.Breach: 3, treaty.NoBreach: 1, treaty.Inconclusive: 2}
	if got := x.Outcomes(); !maps.Equal(got, want) {
		t.Errorf("outcomes after a restart: %v, want %v", got, want)
	}
	const more = 2000
	storeRows(x, more)
	if many := testing.AllocsPerRun(3, start); many > few+more/10 {
		t.Errorf("a start makes %.0f allocations with 6 verdicts, and %.0f with %d more", few, many, more)
	}
}

// Would catch an fsck that takes the key of a notice's end for damage, and removes a sound index.
func TestEndedNoticeIsNoDamage(t *testing.T) {
	t.Parallel()
	w := ledgertest.New(t, treatytest.NewWith(4, func(a *treaty.Accord) { a.Policy.Rules = 6 }))
	kind := treaty.ExceptReturnFire
	notice := treaty.Notice{Kind: kind, Party: "A", From: w.Now, Until: w.Now.Add(time.Hour), Classes: kind.Excusable()}
	w.Submit("AUT", new(notice))
	notice.End = true
	w.Submit("AUT", &notice)
	w.Cosign(w.Certify())
	if open(w); len(findings(w)) > 0 {
		t.Errorf("fsck finds %+v", findings(w))
	}
}
