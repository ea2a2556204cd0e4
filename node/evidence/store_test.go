package evidence

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/kv"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

const self = treaty.Nation("BEL")

var fix = treatytest.New(4)

func openDB(t *testing.T, fs vfs.FS) kv.DB {
	t.Helper()
	db, err := kv.Open(fs, "db")
	if err != nil {
		t.Fatal(err)
	}
	return db
}

func config(db kv.DB) Config {
	return Config{DB: db, Net: fix.Net, Nation: self, Log: slog.New(slog.NewTextHandler(io.Discard, nil))}
}

// open opens a store on fs; the database closes with the test.
func open(t *testing.T, fs vfs.FS) *Store {
	t.Helper()
	db := openDB(t, fs)
	t.Cleanup(func() { db.Close() })
	s, err := Open(config(db))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func batch(n treaty.Nation, w treaty.Window, salt byte) *treaty.Batch {
	return &treaty.Batch{
		Accord: fix.Net.Digest, Nation: n, Window: w, Salt: treaty.Hash{salt, 1},
		Detections: []treaty.Detection{{
			Sensor: "acoustic:1", Modality: treaty.ModalityAcoustic, Mode: treaty.ModeSimulated,
			Time: treaty.TimeQuantity{Value: treatytest.Founded, SigmaNs: 1}, TimeSource: treaty.TimeGNSS,
			Pose:  treaty.Pose{Position: treaty.Position{LatE7: 48e7, LonE7: 38e7}, SigmaMm: 1},
			Class: treaty.ClassExplosion, Confidence: 1, Trust: treaty.TrustChannel,
			Arrival: &treaty.Arrival{Phase: treaty.PhaseMuzzleBlast},
		}},
	}
}

func remark(text string) Sign {
	return func(seq uint64) (*treaty.Record, error) {
		return fix.Signers[self].SignRecord(seq, treatytest.Founded, &treaty.Remark{Text: text})
	}
}

// attestation returns an attestation to incident i that cites the given detections of one seal.
func attestation(i byte, breach bool, indexes ...uint32) *treaty.Attestation {
	a := treaty.Assessment{
		Finding: treaty.NoBreach, Class: treaty.ClassExplosion, Time: treatytest.Founded,
		Confidence: treaty.ConfidenceLow,
		Position:   treaty.Position{LatE7: 48e7, LonE7: 38e7},
		Covariance: treaty.Covariance{EE: 1, NN: 1}, Control: treaty.PartyOdds{Neither: treaty.Certain}, Method: "test",
		Cites: treaty.Cites{{Seal: treaty.Hash{9}, Indexes: indexes}},
	}
	if breach {
		a.Finding, a.Party, a.Clause = treaty.Breach, "A", "1"
	}
	return &treaty.Attestation{Incident: treaty.Hash{i, 1}, Assessment: a}
}

func attest(a *treaty.Attestation) Sign {
	return func(seq uint64) (*treaty.Record, error) {
		return fix.Signers[self].SignRecord(seq, treatytest.Founded, a)
	}
}

func must[T any](t *testing.T) func(T, error) T {
	return func(v T, err error) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
}

func outbox(t *testing.T, s *Store) (seqs []uint64) {
	t.Helper()
	for r, err := range s.Outbox() {
		if err != nil {
			t.Fatal(err)
		}
		seqs = append(seqs, r.Seq)
	}
	return seqs
}

// TestDoubleSign would catch a second record under one number, through any method, even after reopening or finality.
func TestDoubleSign(t *testing.T) {
	fs := vfs.NewCrashableMem()
	s := open(t, fs)
	for i := range 3 {
		if r := must[*treaty.Record](t)(s.NextRecord(remark(fmt.Sprint(i)))); r.Seq != uint64(i+1) {
			t.Fatalf("number %d", r.Seq)
		}
	}
	check := func(s *Store) {
		t.Helper()
		for seq := uint64(1); seq <= 3; seq++ {
			same := must[*treaty.Record](t)(remark(fmt.Sprint(seq - 1))(seq))
			other := must[*treaty.Record](t)(remark("other")(seq))
			if err := s.Keep(other); !errors.Is(err, ErrDoubleSign) {
				t.Errorf("record %d signed twice: %v", seq, err)
			}
			if _, final := s.Last(); seq > final {
				if err := s.Keep(same); err != nil {
					t.Errorf("the same record %d again: %v", seq, err)
				}
			}
		}
		if _, err := s.NextRecord(func(uint64) (*treaty.Record, error) { return remark("x")(2) }); err == nil {
			t.Error("a record with another number than asked for was kept")
		}
		foreign := must[*treaty.Record](t)(
			fix.Signers["AUT"].SignRecord(9, treatytest.Founded, &treaty.Remark{Text: "x"}))
		if err := s.Keep(foreign); err == nil {
			t.Error("another nation's record kept as our own")
		}
	}
	check(s)
	if err := s.MarkFinal(2); err != nil {
		t.Fatal(err)
	}
	if got := outbox(t, s); fmt.Sprint(got) != "[3]" {
		t.Fatalf("outbox %v", got)
	}
	check(s)
	again := open(t, fs.CrashClone(vfs.CrashCloneCfg{}))
	check(again)
	if r := must[*treaty.Record](t)(again.NextRecord(remark("next"))); r.Seq != 4 {
		t.Fatalf("number %d after reopening", r.Seq)
	}
}

// TestOldBackup would catch a node that was started from a backup using numbers that its key has used.
func TestOldBackup(t *testing.T) {
	fs := vfs.NewCrashableMem()
	s := open(t, fs)
	must[*treaty.Record](t)(s.NextRecord(remark("one")))
	if err := s.Keep(must[*treaty.Record](t)(remark("seen at a peer")(7))); err != nil {
		t.Fatal(err)
	}
	if err := s.MarkFinal(12); err != nil {
		t.Fatal(err)
	}
	s = open(t, fs.CrashClone(vfs.CrashCloneCfg{}))
	if r := must[*treaty.Record](t)(s.NextRecord(remark("next"))); r.Seq != 13 {
		t.Fatalf("number %d", r.Seq)
	}
}

// TestAttestOnce would catch two attestations to one incident and two breaches over one detection.
func TestAttestOnce(t *testing.T) {
	fs := vfs.NewCrashableMem()
	s := open(t, fs)
	r := must[*treaty.Record](t)(s.NextRecord(attest(attestation(1, true, 3, 5))))
	for _, s := range []*Store{s, open(t, fs.CrashClone(vfs.CrashCloneCfg{}))} {
		if id, err := s.Attested(treaty.Hash{1, 1}); err != nil || id != r.ID {
			t.Fatalf("%v %v", id, err)
		}
		for what, a := range map[string]*treaty.Attestation{
			"same incident": attestation(1, false, 8), "cited before": attestation(2, true, 5, 6),
		} {
			if _, err := s.NextRecord(attest(a)); !errors.Is(err, ErrAttested) {
				t.Errorf("%s: %v", what, err)
			}
			if err := s.PutReview(a, 1); !errors.Is(err, ErrAttested) {
				t.Errorf("%s, review: %v", what, err)
			}
		}
		for _, a := range []*treaty.Attestation{attestation(3, false, 3), attestation(4, true, 4)} {
			if _, err := s.NextRecord(attest(a)); err != nil {
				t.Errorf("refused a sound one: %v", err)
			}
		}
		if last, _ := s.Last(); last != 3 {
			t.Errorf("a refused attestation used a number: %d", last)
		}
	}
}

// A nation must be able to repeat its BREACH on an amendment, or its vote is missing when the case is reopened. That
// holds with and without review, after a crash, and with an earlier release's data. In another case it must be refused.
func TestBreachOnAmendment(t *testing.T) {
	id := func(i byte) treaty.Hash { return treaty.Hash{i, 1} }
	cases := func(incident treaty.Hash) treaty.Hash { // 2 amends 1, and 3 amends 2
		if incident == id(2) || incident == id(3) {
			return id(1)
		}
		return incident
	}
	opened := func(fs vfs.FS, first func(treaty.Hash) treaty.Hash) *Store {
		db := openDB(t, fs)
		t.Cleanup(func() { db.Close() })
		c := config(db)
		c.Case = first
		return must[*Store](t)(Open(c))
	}
	for _, earlier := range []bool{false, true} {
		fs := vfs.NewCrashableMem()
		first := cases
		if earlier { // an earlier release kept the incident itself
			first = nil
		}
		s := opened(fs, first)
		must[*treaty.Record](t)(s.NextRecord(attest(attestation(2, true, 3, 5))))
		s = opened(fs.CrashClone(vfs.CrashCloneCfg{}), cases)
		if err := s.PutReview(attestation(1, true, 3), 1); err != nil {
			t.Errorf("earlier %v: review of the first incident: %v", earlier, err)
		}
		if _, err := s.NextRecord(attest(attestation(3, true, 3, 5, 7))); err != nil {
			t.Errorf("earlier %v: an amendment: %v", earlier, err)
		}
		if _, err := s.NextRecord(attest(attestation(3, true, 9))); !errors.Is(err, ErrAttested) {
			t.Errorf("earlier %v: the same incident twice: %v", earlier, err)
		}
		for _, index := range []uint32{3, 7} {
			if _, err := s.NextRecord(attest(attestation(4, true, index))); !errors.Is(err, ErrAttested) {
				t.Errorf("earlier %v: detection %d in another case: %v", earlier, index, err)
			}
		}
		cites := attestation(4, true, 3, 7, 8).Assessment.Cites
		if left, err := s.Unspent(id(4), cites); err != nil || left.Len() != 1 || left[0].Indexes[0] != 8 {
			t.Errorf("earlier %v: unspent in another case: %v, %v", earlier, left, err)
		}
		if left, err := s.Unspent(id(2), cites); err != nil || left.Len() != 3 {
			t.Errorf("earlier %v: unspent in the same case: %v, %v", earlier, left, err)
		}
		if got, err := s.BreachOn(treaty.Ref{Seal: treaty.Hash{9}, Index: 7}); err != nil || got != id(3) {
			t.Errorf("earlier %v: breach on %s, %v", earlier, got.Short(), err)
		}
	}
}

// A BREACH was attested on an incident that had no result, or that a rollback discarded. Would catch detections that
// stay spent for ever, and a nation that can reuse those of a BREACH that still counts.
func TestVoidBreachReleasesDetections(t *testing.T) {
	db := openDB(t, vfs.NewMem())
	defer db.Close()
	s := must[*Store](t)(Open(config(db)))
	counts := true
	s.BoundBy(func(treaty.Hash) bool { return counts })
	must[*treaty.Record](t)(s.NextRecord(attest(attestation(1, true, 3, 5))))
	cites := attestation(2, true, 3, 7).Assessment.Cites
	for _, counts = range []bool{true, false} {
		left, err := s.Unspent(treaty.Hash{2, 1}, cites)
		if want := map[bool]int{true: 1, false: 2}[counts]; err != nil || left.Len() != want {
			t.Errorf("counts %v: %d detections unspent, %v", counts, left.Len(), err)
		}
		if _, err := s.NextRecord(attest(attestation(2, true, 3, 7))); errors.Is(err, ErrAttested) != counts {
			t.Errorf("counts %v: %v", counts, err)
		}
	}
	counts = true
	if _, err := s.NextRecord(attest(attestation(1, true, 9))); !errors.Is(err, ErrAttested) {
		t.Errorf("one incident twice: %v", err)
	}
	if _, err := s.NextRecord(attest(attestation(3, true, 7))); !errors.Is(err, ErrAttested) {
		t.Errorf("the later breach does not bind its detections: %v", err)
	}
}

// TestForeign would catch a store of another nation, accord or release being used.
func TestForeign(t *testing.T) {
	db := openDB(t, vfs.NewMem())
	defer db.Close()
	if _, err := Open(config(db)); err != nil {
		t.Fatal(err)
	}
	other := config(db)
	other.Nation = "AUT"
	if _, err := Open(other); !errors.Is(err, ErrForeign) || !strings.Contains(err.Error(), "belongs to BEL") {
		t.Errorf("nation: %v", err)
	}
	other = config(db)
	other.Net = treatytest.New(5).Net
	if _, err := Open(other); !errors.Is(err, ErrForeign) {
		t.Errorf("accord: %v", err)
	}
	set := func(k, v []byte) {
		if err := db.Set(k, v, kv.NoSync); err != nil {
			t.Fatal(err)
		}
	}
	set(key(kindVersion), treaty.Encode(schema{Version: version + 1, Nation: self, Accord: fix.Net.Digest}))
	if _, err := Open(config(db)); !errors.Is(err, ErrForeign) || !strings.Contains(err.Error(), "format version 2") {
		t.Errorf("version: %v", err)
	}
	if err := db.Delete(key(kindVersion), kv.NoSync); err != nil {
		t.Fatal(err)
	}
	set(key(kindNumbers), []byte{1})
	if _, err := Open(config(db)); !errors.Is(err, ErrCorrupt) {
		t.Errorf("keys without a version: %v", err)
	}
	if _, err := Open(Config{}); err == nil || !strings.Contains(err.Error(), "logger") ||
		!strings.Contains(err.Error(), "database") {
		t.Errorf("config: %v", err)
	}
}

// TestCorrupt would catch a corrupt value that is returned without an error.
func TestCorrupt(t *testing.T) {
	db := openDB(t, vfs.NewMem())
	defer db.Close()
	s, err := Open(config(db))
	if err != nil {
		t.Fatal(err)
	}
	d := must[treaty.Hash](t)(s.PutRevealed(treaty.Encode(batch("AUT", 1, 1))))
	must[*treaty.Record](t)(s.NextRecord(remark("one")))
	if err := s.PutReview(attestation(1, true, 1), 1); err != nil {
		t.Fatal(err)
	}
	flip := func(k []byte) {
		t.Helper()
		v, err := s.get(k)
		if err != nil {
			t.Fatal(err)
		}
		v[len(v)/2] ^= 0x40
		if err := db.Set(k, v, kv.NoSync); err != nil {
			t.Fatal(err)
		}
	}
	flip(key(kindBatch, d[:]))
	if _, err := s.Batch(d); !errors.Is(err, ErrCorrupt) {
		t.Errorf("batch: %v", err)
	}
	if _, err := s.Revealed(d); !errors.Is(err, ErrCorrupt) {
		t.Errorf("revealed: %v", err)
	}
	// Valid values under the wrong key.
	raw, err := s.get(key(kindOutbox, kv.Uint64(1)))
	if err != nil {
		t.Fatal(err)
	}
	if err := db.Set(key(kindOutbox, kv.Uint64(2)), raw, kv.NoSync); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(config(db)); !errors.Is(err, ErrCorrupt) {
		t.Errorf("record under another number: %v", err)
	}
	if err := db.Delete(key(kindOutbox, kv.Uint64(2)), kv.NoSync); err != nil {
		t.Fatal(err)
	}
	raw, err = s.get(key(kindReview, []byte{1, 1}, make([]byte, 30)))
	if err != nil {
		t.Fatal(err)
	}
	if err := db.Set(key(kindReview, []byte{2, 1}, make([]byte, 30)), raw, kv.NoSync); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(config(db)); !errors.Is(err, ErrCorrupt) {
		t.Errorf("review under another incident: %v", err)
	}
}

// Would catch a window that is sealed again after a restart, because the ledger ignored its first seal. Two seals of
// one window are misbehaviour, so an honest nation could be convicted.
func TestSealedSurvives(t *testing.T) {
	fs := vfs.NewCrashableMem()
	s := open(t, fs)
	seal := func(w treaty.Window) *treaty.Record {
		r, err := s.NextRecord(func(seq uint64) (*treaty.Record, error) {
			return fix.Signers[self].SignRecord(seq, 1, &treaty.Seal{Window: w})
		})
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	seal(41)
	_, _, err := s.NextRecords(2, func(i int, seq uint64) (*treaty.Record, error) {
		return fix.Signers[self].SignRecord(seq, 1, &treaty.Seal{Window: 42 - treaty.Window(i)})
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := s.MarkFinal(3); err != nil { // the outbox forgets them
		t.Fatal(err)
	}
	crashed := fs.CrashClone(vfs.CrashCloneCfg{})
	if got := open(t, crashed).Sealed(); got != 42 {
		t.Errorf("sealed up to window %d after a crash, want 42", got)
	}
}
