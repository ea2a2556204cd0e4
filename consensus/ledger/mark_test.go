package ledger

import (
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/kv"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// After an upgrade that cannot read the old tally state, all entries are replayed once. Would catch a replay that every
// Reset or the next start repeats.
func TestUnreadableMarkIsReplayedOnce(t *testing.T) {
	_, _, n, _ := cosignedNode(t)
	raw, _, err := n.store.get(n.store.key(kindMark))
	if err != nil || raw == nil {
		t.Fatal("no mark", err)
	}
	old, whole := treaty.HashOf(raw[40:]), 0
	n.cfg = func(c *Config) {
		fresh, load := c.New, c.Load
		c.New = func() Machine { whole++; return fresh() }
		c.Load = func(b []byte) (Machine, error) {
			if treaty.HashOf(b) == old {
				return nil, errors.New("written by release 1")
			}
			return load(b)
		}
	}
	n.reopen()
	for range 3 {
		if err := n.Reset(); err != nil {
			t.Fatal(err)
		}
	}
	n.reopen()
	if whole != 1 {
		t.Errorf("every entry was replayed %d times, by a start, three resets and another start", whole)
	}
}

// Would catch a check that is silent about a state which makes every start replay the ledger.
func TestCheckReportsUnreadableMark(t *testing.T) {
	f, _, n, _ := cosignedNode(t)
	cfg := config(f, damageOf(t, n, func(kv.Batch) {}))
	if found := fsckOf(t, cfg); len(found) != 0 {
		t.Errorf("a sound store: %+v", found)
	}
	cfg.Load = func([]byte) (Machine, error) { return nil, errors.New("too long") }
	if found := fsckOf(t, cfg); len(found) != 1 || found[0].Key != "tally state" || len(found[0].Remove) != 1 {
		t.Errorf("%+v", found)
	}
	if err := cfg.DB.Close(); err != nil {
		t.Fatal(err)
	}
}

// Would catch a change of leader that decodes the tally's state although there is nothing to discard, and one that then
// ignores the new leader's entries.
func TestResetWithoutTentativeEntries(t *testing.T) {
	f := treatytest.New(4)
	h, n := newHistory(f, 1), newNode(t, f, vfs.NewMem())
	h.grow(t, 60)
	n.apply(h.entries[:40]...)
	n.certify(n.Frontier())
	n.Apply(1<<20, 1, nil) // the old leader's last entry had no records
	n.Ledger.cfg.Load, n.Ledger.cfg.New = nil, nil
	if err := n.Reset(); err != nil {
		t.Fatal(err)
	}
	if n.apply(h.entries[40:]...); n.Frontier().Root != rootOf(h.leaves) {
		t.Error("the ledger differs from the history")
	}
}

// bulky is a tally whose state is as large as after heavy fire. It counts how often that state is encoded.
type bulky struct {
	Machine
	encodings *int
}

const bulkyEntries = 100

func (b bulky) Clone() Machine { return bulky{b.Machine.Clone(), b.encodings} }

func (b bulky) Encode() []byte {
	*b.encodings++
	return append(make([]byte, bulkyEntries*markBytesPerEntry), b.Machine.Encode()...)
}

// Would catch a large state that is stored as often as a small one, also after a restart, or that is never stored again.
func TestLargeMarkIsStoredLessOften(t *testing.T) {
	f, encodings := treatytest.New(4), 0
	h, n := newHistory(f, 1), newNode(t, f, vfs.NewMem())
	h.grow(t, 300)
	n.cfg = func(c *Config) {
		c.New = func() Machine { return bulky{newCounter(f.Net), &encodings} }
		c.Load = func(b []byte) (Machine, error) {
			m, err := loadCounter(f.Net, b[bulkyEntries*markBytesPerEntry:])
			return bulky{m, &encodings}, err
		}
	}
	for i, e := range h.entries {
		if i%20 == 0 {
			n.reopen()
		}
		if n.apply(e); n.Frontier().Size > n.FinalSize() {
			n.certify(n.Frontier())
		}
	}
	if most := len(h.leaves)/bulkyEntries + 1; encodings > most || encodings < most-2 {
		t.Errorf("%d marks for %d entries, want about %d", encodings, len(h.leaves), most)
	}
}
