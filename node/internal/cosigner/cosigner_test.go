package cosigner

import (
	"bytes"
	"context"
	"crypto"
	"log/slog"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/kv"
	"truceline/internal/postquantum"
	"truceline/internal/postquantum/pqtest"
	"truceline/node/peer"
	"truceline/publish/index"
	"truceline/publish/ledgertest"
	"truceline/publish/pqcheckpoint"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

var discard = slog.New(slog.DiscardHandler)

// nation is a Cosigner over a ledger of its own. It is also its own Peers.
type nation struct {
	*ledgertest.World
	*Cosigner
	store *pqcheckpoint.Store
	name  treaty.Nation
	all   []*nation

	termEnded, outdated bool
	// reply replaces the nation's answers.
	reply func(ctx context.Context, request []byte) ([]byte, error)
}

// newNations returns four nations whose ledgers have the same verdicts.
func newNations(t *testing.T) []*nation {
	f := treatytest.NewWith(4, func(a *treaty.Accord) { a.Policy.Rules = 1; pqtest.AddKeys(a) })
	all := make([]*nation, f.Net.N)
	for i, k := range f.Net.Nations() {
		n := &nation{World: ledgertest.New(t, f), name: k, all: all}
		n.open(pqtest.Key(f.Net, k))
		n.Night()
		n.pass(0)
		all[i] = n
	}
	return all
}

func (n *nation) open(key crypto.Signer) {
	x := ledgertest.Must(index.Open(index.Config{Net: n.Net, Log: n.Ledger, DB: n.DB, Logger: discard}))
	n.store = ledgertest.Must(pqcheckpoint.Open(n.DB, x, discard))
	n.Cosigner = New(Config{
		Logs: []*pqcheckpoint.Store{n.store}, Nation: n.name, Key: key, Log: discard,
		TermEnded: func() bool { return n.termEnded },
	})
}

// pass advances the ledger's time, and makes all entries FINAL.
func (n *nation) pass(d time.Duration) {
	n.Advance(d)
	n.Cosign(n.Certify())
	n.must(n.store.Index.CatchUp(n.T.Context()))
}

func (n *nation) must(err error) {
	n.T.Helper()
	if err != nil {
		n.T.Fatal(err)
	}
}

func (n *nation) Connected() []treaty.Nation { return n.Net.Missing([]treaty.Nation{n.name}) }

func (n *nation) Serving(peer.Method) []treaty.Nation {
	return slices.DeleteFunc(n.Connected(), func(k treaty.Nation) bool { return n.all[n.Net.Index(k)].outdated })
}

func (n *nation) Call(ctx context.Context, to treaty.Nation, _ peer.Method, request []byte) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, 15*time.Second) // as the mesh does
	defer cancel()
	other := n.all[n.Net.Index(to)]
	if other.outdated {
		n.T.Errorf("%s calls a method that %s lacks", n.name, to)
	}
	if other.reply != nil {
		return other.reply(ctx, request)
	}
	return other.Serve(request)
}

// steps lets the nations take two turns: one to sign, and one to collect.
func steps(nations ...*nation) {
	for range 2 {
		time.Sleep(maxPause)
		for _, n := range nations {
			n.must(n.Step(n.T.Context(), n))
		}
	}
}

func passAll(all []*nation, d time.Duration) {
	for _, n := range all {
		n.pass(d)
	}
}

// lastCount returns the size of the tree that ends with the last hourly count.
func (n *nation) lastCount() uint64 {
	i, _, err := n.store.Index.HourlyCount(n.Now)
	n.must(err)
	return i + 1
}

func TestHostilePeerNeitherSpoilsNorBlocks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := newNations(t)
		liar, honest := all[0], all[1:]
		key, forged := pqtest.Key(liar.Net, liar.name), treaty.HashOf(nil)
		cosign := func(size uint64, root treaty.Hash) *treaty.Cosignature {
			return ledgertest.Must(liar.store.Keys.Cosign(liar.name, key, size, root))
		}
		for name, lie := range map[string]func(ctx context.Context, size uint64, root treaty.Hash) []byte{
			"garbage": func(context.Context, uint64, treaty.Hash) []byte { return []byte("garbage") },
			"silence": func(ctx context.Context, _ uint64, _ treaty.Hash) []byte { <-ctx.Done(); return nil },
			"another root": func(_ context.Context, size uint64, _ treaty.Hash) []byte {
				return treaty.Encode(cosign(size, forged))
			},
			"another size": func(_ context.Context, size uint64, root treaty.Hash) []byte {
				return treaty.Encode(cosign(size+1, root))
			},
			"another nation's name": func(_ context.Context, size uint64, root treaty.Hash) []byte {
				c := cosign(size, root)
				c.Nation = honest[0].name
				return treaty.Encode(c)
			},
			"a quorum's note of another tree": func(_ context.Context, size uint64, _ treaty.Hash) []byte {
				return pqtest.Note(liar.Net, size, forged)
			},
			"a quorum's note beyond the log": func(_ context.Context, size uint64, root treaty.Hash) []byte {
				return pqtest.Note(liar.Net, size+1000, root)
			},
		} {
			passAll(all, time.Hour)
			size := liar.lastCount()
			root := ledgertest.Must(liar.Ledger.RootAt(size))
			liar.reply = func(ctx context.Context, _ []byte) ([]byte, error) { return lie(ctx, size, root), nil }
			steps(honest...)
			for _, n := range honest {
				c, err := n.store.Keys.VerifyNote(n.store.Latest().Text)
				if err != nil || c.Size != size || c.Root != root {
					t.Errorf("%s: %s has the note %+v, want size %d: %v", name, n.name, c, size, err)
				}
				if l := n.logs[0]; len(l.own) > keepOwn || len(l.collected) > len(honest) {
					t.Errorf("%s: %s holds %d + %d cosignatures", name, n.name, len(l.own), len(l.collected))
				}
			}
		}
	})
}

func TestSignsOnlyFinalTrees(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := newNations(t)
		steps(all...)
		before := all[0].store.Latest().Size
		passAll(all[:2], time.Hour)
		for _, n := range all[2:] {
			n.Advance(time.Hour)
			n.Certify() // but not cosigned
			n.must(n.store.Index.CatchUp(t.Context()))
		}
		steps(all...)
		if size := all[0].store.Latest().Size; size != before || before == 0 {
			t.Errorf("the note has grown from %d to %d, although it is FINAL at only two nations", before, size)
		}
		for _, raw := range [][]byte{nil, make([]byte, 48), bytes.Repeat([]byte{0xff}, 64)} {
			if reply, err := all[0].Serve(raw); err == nil {
				t.Errorf("request %x: %d bytes", raw, len(reply))
			}
		}
	})
}

func TestOneNoteADaySurvivesAPowerCut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := newNations(t)
		n, last := all[0], map[treaty.Time]uint64{}
		for _, d := range []time.Duration{time.Hour, time.Hour, 24 * time.Hour, time.Hour} {
			passAll(all, d)
			steps(all...)
			last[treaty.DayOf(n.Now)] = n.lastCount()
		}
		n.FS = n.FS.CrashClone(vfs.CrashCloneCfg{})
		n.must(n.DB.Close())
		n.Open()
		n.open(nil)
		for day, size := range last {
			if note := ledgertest.Must(n.store.OfDay(day)); note.Size != size {
				t.Errorf("the note of %s has size %d, want %d", day.Date(), note.Size, size)
			}
		}
		stored := 0
		n.must(kv.Each(n.DB, []byte{pqcheckpoint.Prefix}, []byte{pqcheckpoint.Prefix + 1}, func(_, _ []byte) error {
			stored++
			return nil
		}))
		if size := n.store.Latest().Size; stored != 2 || size != n.lastCount() {
			t.Errorf("%d notes are stored, and the latest has size %d", stored, size)
		}
	})
}

func TestEndedAccordIsCovered(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := newNations(t)
		n, late := all[0], all[3]
		lastVerdict := ledgertest.Must(n.store.Index.Recent(0, index.End, 0, 1))[0].Index
		steps(all[:3]...)
		if n.store.Latest().Size > lastVerdict {
			t.Fatal("the hourly count already covers the last verdict")
		}
		for _, n := range all {
			n.termEnded = true
		}
		if n.Finished() {
			t.Error("the node may stop before it has signed the last verdict")
		}
		steps(all[:3]...)
		time.Sleep(linger)
		if size := n.store.Latest().Size; size != lastVerdict+1 || !n.Finished() {
			t.Errorf("note of size %d, last verdict at %d, finished: %t", size, lastVerdict, n.Finished())
		}
		late.open(nil)
		late.must(late.Fetch(t.Context(), late))
		if size := late.store.Latest().Size; size != lastVerdict+1 {
			t.Errorf("an archive has fetched a note of size %d", size)
		}

		n.pass(time.Hour) // which no other nation signs
		steps(n)
		waits := !n.Finished()
		if time.Sleep(maxFinalWait); !waits || !n.Finished() {
			t.Errorf("without a quorum the node must wait, but not for ever; it waited: %t", waits)
		}
	})
}

func TestStatus(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := newNations(t)
		n := all[0]
		steps(all...)
		first := n.Status(n)
		if first.Latest == 0 || first.Keys != 4 || first.Overdue || first.KeyMissing {
			t.Errorf("healthy: %+v", first)
		}
		all[2].outdated = true
		all[3].open(pqtest.Key(n.Net, n.name)) // not its own key
		for _, overdue := range []bool{false, true} {
			passAll(all, 2*time.Hour)
			steps(n, all[1], all[3])
			s := n.Status(n)
			if s.Overdue != overdue || s.Latest != first.Latest ||
				!slices.Equal(s.Outdated, []treaty.Nation{all[2].name}) {
				t.Errorf("without a quorum: %+v, want overdue: %t", s, overdue)
			}
		}
		all[2].outdated = false
		steps(all...)
		if s := all[3].Status(all[3]); s.Overdue || !s.KeyMissing || n.Now.Sub(s.Latest) > time.Hour {
			t.Errorf("healed, at the node without its key: %+v", s)
		}
	})
}

// BenchmarkNote measures one hour's work on one log of 35 nations.
func BenchmarkNote(b *testing.B) {
	net := treatytest.NewWith(35, pqtest.AddKeys).Net
	keys, root := ledgertest.Must(postquantum.NewLog(net)), treaty.HashOf(nil)
	var cosigs []*treaty.Cosignature
	for _, k := range net.Nations() {
		cosigs = append(cosigs, ledgertest.Must(keys.Cosign(k, pqtest.Key(net, k), 1e9, root)))
	}
	own := net.Nations()[0]
	key, note := pqtest.Key(net, own), []byte(nil)
	for b.Loop() {
		cosigs[0] = ledgertest.Must(keys.Cosign(own, key, 1e9, root))
		for _, c := range cosigs {
			if err := keys.VerifyCosignature(c); err != nil {
				b.Fatal(err)
			}
		}
		note = ledgertest.Must(keys.Note(cosigs))
		ledgertest.Must(keys.VerifyNote(note))
	}
	b.ReportMetric(float64(len(note)), "B/note")
}
