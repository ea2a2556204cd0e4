package evidence

import (
	"bytes"
	"errors"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/fsck"
	"truceline/internal/kv"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// rows returns all keys and values of a store, in order.
func rows(t *testing.T, db kv.DB) (rs [][2][]byte) {
	t.Helper()
	it, err := db.NewIter(nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	for ok := it.First(); ok; ok = it.Next() {
		rs = append(rs, [2][]byte{bytes.Clone(it.Key()), bytes.Clone(it.Value())})
	}
	if err := it.Close(); err != nil {
		t.Fatal(err)
	}
	return rs
}

// keep salvages rows into a new store, as a repair does, and opens it. The keys of kind lost are unreadable.
func keep(t *testing.T, rs [][2][]byte, lost byte) *Store {
	t.Helper()
	db := openDB(t, vfs.NewMem())
	t.Cleanup(func() { db.Close() })
	read := func(from, to []byte, do func(k, v []byte) error) (bool, error) {
		for _, r := range rs {
			if bytes.Compare(r[0], from) >= 0 && bytes.Compare(r[0], to) < 0 && r[0][1] != lost {
				if err := do(r[0], r[1]); err != nil {
					return false, err
				}
			}
		}
		gap := []byte{prefix, lost}
		return lost == 0 || bytes.Compare(gap, from) < 0 || bytes.Compare(gap, to) >= 0, nil
	}
	if err := Keep(config(nil), read, func(k, v []byte) error { return db.Set(k, v, nil) }); err != nil {
		t.Fatal(err)
	}
	var out fsck.Report
	if err := Check(config(db), 0, &out, nil); err != nil || len(out.Findings) > 0 {
		t.Errorf("after the repair: %+v, %v", out.Findings, err)
	}
	return must[*Store](t)(Open(config(db)))
}

// A repair creates a new store. Would catch the loss of own evidence, a reused sequence number, and a batch that is
// revealed early.
func TestKeep(t *testing.T) {
	s := open(t, vfs.NewMem())
	hidden, shown := batch(self, 7, 1), batch(self, 5, 2)
	for _, b := range []*treaty.Batch{hidden, shown} {
		must[treaty.Hash](t)(s.PutOwn(b))
	}
	if err := errors.Join(s.Reveal(shown.Digest()), s.Cite(shown.Digest(), 9)); err != nil {
		t.Fatal(err)
	}
	other := must[treaty.Hash](t)(s.PutRevealed(treaty.Encode(batch("AUT", 5, 3))))
	for _, sign := range []Sign{remark("one"), remark("two"), attest(attestation(1, true, 0)), remark("four")} {
		must[*treaty.Record](t)(s.NextRecord(sign))
	}
	if err := errors.Join(
		s.MarkFinal(1), s.PutReview(attestation(2, false, 1), treatytest.Founded),
		s.PutReview(attestation(3, false, 1), treatytest.Founded),
		s.Expire(attestation(3, false, 1).Incident, "noise", treatytest.Founded),
	); err != nil {
		t.Fatal(err)
	}
	all := rows(t, s.db)

	k := keep(t, all, 0)
	if last, final := k.Last(); last != 4 || final != 1 ||
		!slices.Equal(outbox(t, k), []uint64{2, 3, 4}) || k.Sealed() != s.Sealed() {
		t.Errorf("records up to %d, final up to %d, waiting %v", last, final, outbox(t, k))
	}
	if _, err := k.Revealed(hidden.Digest()); !errors.Is(err, ErrNotFound) {
		t.Errorf("a hidden batch is shown: %v", err)
	}
	if _, err := k.Revealed(shown.Digest()); err != nil {
		t.Errorf("a revealed own batch is lost: %v", err)
	}
	if have, err := k.Has(other); have || err != nil {
		t.Errorf("a batch that others have is copied: %v", err)
	}
	if got := len(rows(t, k.db)); got != len(all)-2 {
		t.Errorf("%d keys of %d, less two about the other's batch", got, len(all))
	}

	// Whichever value is corrupt, the new store must be valid and remember every attestation.
	for i, r := range all {
		for _, v := range [][]byte{nil, {1}, append(bytes.Clone(r[1]), 1)} {
			bad := slices.Clone(all)
			bad[i][1] = v
			k := keep(t, bad, 0)
			if last, _ := k.Last(); last < 4 && r[0][1] != kindOutbox {
				t.Errorf("%q is %x: only %d records are signed", r[0], v, last)
			}
			if _, err := k.Attested(attestation(1, true, 0).Incident); err != nil {
				t.Errorf("%q is %x: %v", r[0], v, err)
			}
			if _, err := k.Revealed(hidden.Digest()); !errors.Is(err, ErrNotFound) {
				t.Errorf("%q is %x: a hidden batch is shown: %v", r[0], v, err)
			}
		}
	}
	if _, err := keep(t, all, kindHidden).Revealed(hidden.Digest()); !errors.Is(err, ErrNotFound) {
		t.Errorf("the hidden markers are lost, and a hidden batch is revealed: %v", err)
	}
	if last, _ := keep(t, all, kindNumbers).Last(); last != 4 {
		t.Errorf("the stored numbers are lost, and the last is now %d, want 4", last)
	}
}

// Check must report a flipped bit in any verifiable value and the loss of any essential key, and must accept an intact
// store.
func TestCheck(t *testing.T) {
	s := open(t, vfs.NewMem())
	must[treaty.Hash](t)(s.PutOwn(batch(self, 7, 1)))
	must[*treaty.Record](t)(s.NextRecord(attest(attestation(1, true, 0))))
	if err := s.PutReview(attestation(2, false, 1), treatytest.Founded); err != nil {
		t.Fatal(err)
	}
	check := func() []fsck.Finding {
		t.Helper()
		var out fsck.Report
		if err := Check(config(s.db), 0, &out, nil); err != nil {
			t.Fatal(err)
		}
		return out.Findings
	}
	if found := check(); len(found) > 0 {
		t.Errorf("a sound store: %+v", found)
	}
	for _, r := range rows(t, s.db) {
		plain := []byte{kindAttested, kindCited, kindHidden, kindNumbers}
		if len(r[1]) > 0 && !bytes.Contains(plain, r[0][1:2]) {
			bad := bytes.Clone(r[1])
			bad[len(bad)/2] ^= 4
			if err := s.db.Set(r[0], bad, nil); err != nil {
				t.Fatal(err)
			}
			if found := check(); len(found) == 0 {
				t.Errorf("%q flipped: not found", r[0])
			}
		}
		if err := s.db.Delete(r[0], nil); err != nil {
			t.Fatal(err)
		}
		lost := len(check()) > 0
		must := bytes.IndexByte([]byte{kindVersion, kindBatch, kindByWindow, kindNumbers}, r[0][1]) >= 0
		if lost != must {
			t.Errorf("%q lost: found %v", r[0], lost)
		}
		if err := s.db.Set(r[0], r[1], nil); err != nil {
			t.Fatal(err)
		}
	}
}
