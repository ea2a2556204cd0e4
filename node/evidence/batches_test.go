package evidence

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/kv"
	"truceline/treaty"
)

func windows(t *testing.T, s *Store, from, to treaty.Window) string {
	t.Helper()
	var out []string
	err := s.each(kindByWindow, kv.Uint64(uint64(from)), func(k, _ []byte) (bool, error) {
		w, n, digest, err := splitWindowKey(k)
		if err != nil || w > to {
			return false, err
		}
		if b, err := s.Batch(digest); err != nil || b.Window != w || b.Nation != n {
			t.Errorf("batch of window %d of %s: %+v, %v", w, n, b, err)
		}
		out = append(out, fmt.Sprintf("%d%s", w, n))
		return true, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return strings.Join(out, " ")
}

// TestBatches would catch a hidden batch being handed to a peer, a scan that misses or misorders, and pruning that
// takes too much or too little.
func TestBatches(t *testing.T) {
	fs := vfs.NewCrashableMem()
	s := open(t, fs)
	own := must[treaty.Hash](t)(s.PutOwn(batch(self, 10, 1)))
	if _, err := s.Revealed(own); !errors.Is(err, ErrNotFound) {
		t.Fatalf("a hidden batch was handed out: %v", err)
	}
	if _, err := s.PutRevealed(treaty.Encode(batch(self, 10, 1))); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Revealed(own); !errors.Is(err, ErrNotFound) {
		t.Fatalf("receiving the batch from a peer revealed it: %v", err)
	}
	if b, err := s.Batch(own); err != nil || b.Window != 10 {
		t.Fatalf("%v %v", b, err)
	}
	if err := s.Reveal(own); err != nil {
		t.Fatal(err)
	}
	must[treaty.Hash](t)(s.PutOwn(batch(self, 10, 1))) // the seal is made again after a crash
	if _, err := s.Revealed(own); err != nil {
		t.Fatalf("a repeat hid a revealed batch: %v", err)
	}
	for i, n := range []treaty.Nation{"CZE", "AUT", "DNK"} {
		for w := treaty.Window(9); w < 12; w++ {
			must[treaty.Hash](t)(s.PutRevealed(treaty.Encode(batch(n, w, byte(i+2)))))
		}
	}
	if got := windows(t, s, 10, 11); got != "10AUT 10BEL 10CZE 10DNK 11AUT 11CZE 11DNK" {
		t.Fatal(got)
	}
	hidden := must[treaty.Hash](t)(s.PutOwn(batch(self, 9, 9)))
	if n, err := s.Prune(11); err != nil || n != 7 {
		t.Fatalf("pruned %d, %v", n, err)
	}
	if got := windows(t, s, 0, 100); got != "9BEL 11AUT 11CZE 11DNK" {
		t.Fatal(got)
	}
	if _, err := s.Batch(hidden); err != nil {
		t.Fatalf("a hidden batch was pruned: %v", err)
	}
	for what, b := range map[string]*treaty.Batch{
		"stranger": batch("XXX", 1, 1), "accord": {Accord: treaty.Hash{1}},
		"empty": {},
	} {
		if _, err := s.PutRevealed(treaty.Encode(b)); err == nil {
			t.Errorf("%s: kept", what)
		}
	}
	if _, err := s.PutOwn(batch("AUT", 1, 1)); err == nil {
		t.Error("another's batch kept as our own")
	}
}

// TestCited would catch a batch that is pruned while a case cites it, a cited batch that is never pruned, and a shorter
// case that cancels the protection of a longer one.
func TestCited(t *testing.T) {
	s := open(t, vfs.NewMem())
	cite := func(d treaty.Hash, until treaty.Window) {
		if err := s.Cite(d, until); err != nil {
			t.Fatal(err)
		}
	}
	cited := must[treaty.Hash](t)(s.PutRevealed(treaty.Encode(batch("AUT", 10, 1))))
	must[treaty.Hash](t)(s.PutRevealed(treaty.Encode(batch("CZE", 10, 1))))
	cite(cited, 30)
	cite(cited, 20)
	for _, x := range []struct {
		horizon treaty.Window
		pruned  int
		left    string
	}{{9, 0, "10AUT 10CZE"}, {11, 1, "10AUT"}, {30, 0, "10AUT"}, {31, 1, ""}} {
		if n, err := s.Prune(x.horizon); err != nil || n != x.pruned {
			t.Errorf("before window %d: pruned %d, %v", x.horizon, n, err)
		}
		if got := windows(t, s, 0, 100); got != x.left {
			t.Errorf("before window %d: %q is left", x.horizon, got)
		}
	}
	if kept, err := s.has(key(kindCitedUntil, cited[:])); kept || err != nil {
		t.Errorf("a pruned batch is remembered: %v, %v", kept, err)
	}
	// More than pruneStep protected batches must not stop the pruning of later ones.
	for i := range pruneStep + 5 {
		b := batch("AUT", 50, 1)
		b.Salt = treaty.HashOf(fmt.Append(nil, i))
		cite(must[treaty.Hash](t)(s.PutRevealed(treaty.Encode(b))), 90)
	}
	must[treaty.Hash](t)(s.PutRevealed(treaty.Encode(batch("AUT", 51, 1))))
	if n, err := s.Prune(60); err != nil || n != 1 {
		t.Errorf("after many protected batches: pruned %d, %v", n, err)
	}
	if n, err := s.Prune(91); err != nil || n != pruneStep+5 {
		t.Errorf("in the end: pruned %d, %v", n, err)
	}
}

// TestRefuse would catch a refused batch that is lost before its detections are sealed again, or kept afterwards, and
// the deletion of a revealed batch.
func TestRefuse(t *testing.T) {
	fs := vfs.NewCrashableMem()
	s := open(t, fs)
	hidden, out := batch(self, 1, 1), batch(self, 2, 1)
	for _, b := range []*treaty.Batch{hidden, out} {
		must[treaty.Hash](t)(s.PutOwn(b))
	}
	if err := errors.Join(s.Reveal(out.Digest()), s.Refuse(hidden.Digest()), s.Refuse(out.Digest())); err != nil {
		t.Fatal(err)
	}
	s = open(t, fs.CrashClone(vfs.CrashCloneCfg{})) // loses all unsynced data
	if ds, err := s.Refused(); err != nil || len(ds) != 1 || ds[0] != hidden.Digest() {
		t.Fatalf("refused: %v, %v", ds, err)
	}
	if _, err := s.Revealed(hidden.Digest()); !errors.Is(err, ErrNotFound) {
		t.Errorf("a refused batch is shown: %v", err)
	}
	must[treaty.Hash](t)(s.PutOwn(batch(self, 3, 1)))
	// out stands for a batch whose seal was accepted after a rollback, and which was then revealed.
	if err := errors.Join(s.Drop(hidden), s.Drop(out)); err != nil {
		t.Fatal(err)
	}
	if got := windows(t, s, 0, 100); got != "2BEL 3BEL" {
		t.Errorf("left: %q", got)
	}
	if ds, err := s.Refused(); err != nil || len(ds) != 0 {
		t.Errorf("still refused: %v, %v", ds, err)
	}
	if _, err := s.Batch(hidden.Digest()); !errors.Is(err, ErrNotFound) {
		t.Errorf("the bytes of a replaced batch: %v", err)
	}
}

// A request for a batch costs a peer only 32 bytes. Would catch a store that parses thousands of detections for each.
func TestRevealedIsNotParsed(t *testing.T) {
	s := open(t, vfs.NewCrashableMem())
	b := batch("AUT", 1, 1)
	for len(b.Detections) < treaty.MaxDetections {
		b.Detections = append(b.Detections, b.Detections[0])
	}
	d := must[treaty.Hash](t)(s.PutRevealed(treaty.Encode(b)))
	parsed := testing.AllocsPerRun(2, func() { _, _ = s.Batch(d) })
	if got := testing.AllocsPerRun(10, func() { _, _ = s.Revealed(d) }); got > parsed/10 {
		t.Errorf("%.0f allocations for an answer, %.0f to parse the batch", got, parsed)
	}
}
