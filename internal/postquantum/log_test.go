package postquantum_test

import (
	"bytes"
	"errors"
	"slices"
	"testing"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/internal/postquantum"
	"truceline/internal/postquantum/pqtest"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

var entries = [][]byte{[]byte("first"), []byte("second"), []byte("third")}

// proven returns the post-quantum note of entries, and the proof of the second.
func proven(f *treatytest.Fixture) (note, proof []byte) {
	ordinary, paths := f.Ledger(entries)
	text, _, _ := bytes.Cut(ordinary, []byte("\n\n"))
	tree := must(torchwood.ParseCheckpoint(string(text) + "\n"))
	note = pqtest.Note(f.Net, uint64(tree.N), treaty.Hash(tree.Hash))
	return note, treaty.FormatProof(1, paths[1], note)
}

func TestTorchwoodAcceptsNotePolicyAndProof(t *testing.T) {
	f := treatytest.NewWith(treaty.MaxNations, pqtest.AddKeys)
	log := must(postquantum.NewLog(f.Net))
	note, proof := proven(f)
	if len(log.Policy()) > postquantum.MaxPolicy {
		t.Errorf("the policy has %d bytes", len(log.Policy()))
	}
	policy := must(torchwood.ParsePolicy(log.Policy()))
	if _, opened, err := torchwood.VerifyCheckpoint(note, policy); err != nil || len(opened.Sigs) != f.Net.Q+1 {
		t.Fatalf("torchwood refuses the note: %v", err)
	}
	if err := torchwood.VerifyProof(policy, tlog.RecordHash(entries[1]), proof); err != nil {
		t.Errorf("torchwood refuses the proof: %v", err)
	}
	ordinary, _ := f.Ledger(entries)
	if _, _, err := torchwood.VerifyCheckpoint(ordinary, policy); err == nil {
		t.Error("the policy accepts Ed25519 cosignatures")
	}
	c, index, err := log.VerifyEntry(entries[1], proof)
	if err != nil || index != 1 || c.Size != 3 || c.Signers != f.Net.Q {
		t.Errorf("VerifyEntry: %+v, index %d, %v", c, index, err)
	}
}

func TestProofIsRefused(t *testing.T) {
	f := treatytest.NewWith(4, func(a *treaty.Accord) { treatytest.Findings(a); pqtest.AddKeys(a) })
	log := must(postquantum.NewLog(f.Net))
	_, proof := proven(f)
	last := proof[bytes.LastIndex(proof, []byte("— ")):]
	short := bytes.TrimSuffix(proof, last)
	ordinary, paths := f.Ledger(entries)
	for name, bad := range map[string][]byte{
		"one nation too few":  short,
		"one nation twice":    slices.Concat(short, short[bytes.LastIndex(short, []byte("— ")):]),
		"an added line":       slices.Concat(proof, last),
		"another index":       bytes.Replace(proof, []byte("index 1"), []byte("index 0"), 1),
		"Ed25519 cosignature": treaty.FormatProof(1, paths[1], ordinary),
		"nothing":             nil,
	} {
		if _, _, err := log.VerifyEntry(entries[1], bad); err == nil {
			t.Errorf("%s: accepted", name)
		}
	}
	if _, _, err := log.VerifyEntry(entries[0], proof); !errors.Is(err, treaty.ErrNotFinal) {
		t.Errorf("another entry: %v", err)
	}
	if _, _, err := must(postquantum.NewLog(f.Net.Ledger())).VerifyEntry(entries[1], proof); err == nil {
		t.Error("a proof of the public log holds for the members' ledger")
	}
}

func TestCosignature(t *testing.T) {
	net := treatytest.NewWith(4, pqtest.AddKeys).Net
	log := must(postquantum.NewLog(net))
	c := must(log.Cosign("AUT", pqtest.Key(net, "AUT"), 7, treaty.HashOf(nil)))
	if err := log.VerifyCosignature(c); err != nil || len(treaty.Encode(c)) > postquantum.MaxCosignature {
		t.Fatalf("%d bytes, %v", len(treaty.Encode(c)), err)
	}
	for i, change := range []func(*treaty.Cosignature){
		func(c *treaty.Cosignature) { c.Nation = "BEL" },
		func(c *treaty.Cosignature) { c.Nation = "USA" },
		func(c *treaty.Cosignature) { c.Size++ },
		func(c *treaty.Cosignature) { c.Root[0]++ },
		func(c *treaty.Cosignature) { c.Unix++ },
		func(c *treaty.Cosignature) { c.Sig = nil },
	} {
		changed := *c
		if change(&changed); log.VerifyCosignature(&changed) == nil {
			t.Errorf("change %d: accepted", i)
		}
	}
	if _, err := log.Cosign("BEL", pqtest.Key(net, "AUT"), 7, c.Root); !errors.Is(err, treaty.ErrWrongAccord) {
		t.Errorf("signing with another nation's key: %v", err)
	}
}

func TestAQuorumOfKeysSuffices(t *testing.T) {
	for lacking, want := range []error{nil, nil, postquantum.ErrNoKeys} {
		f := treatytest.NewWith(4, func(a *treaty.Accord) {
			pqtest.AddKeys(a)
			copy(a.Members[:lacking], treatytest.Accord(4, nil).Members)
		})
		log, err := postquantum.NewLog(f.Net)
		if !errors.Is(err, want) || len(postquantum.Lacking(f.Net.Accord)) != lacking {
			t.Fatalf("%d nations lack a key: %v", lacking, err)
		}
		if err == nil {
			note, _ := proven(f)
			must(log.VerifyNote(note))
		}
	}
}

func TestKeyFile(t *testing.T) {
	key := must(postquantum.GenerateKey())
	file := postquantum.EncodeKey("BEL", key)
	if back, err := postquantum.ParseKey(file, "BEL"); err != nil || !back.Equal(key) {
		t.Fatalf("the key does not come back: %v", err)
	}
	if _, err := postquantum.ParseKey(file, "AUT"); err == nil {
		t.Error("accepted as another nation's key")
	}
}

func FuzzProof(f *testing.F) {
	fixture := treatytest.NewWith(4, pqtest.AddKeys)
	log := must(postquantum.NewLog(fixture.Net))
	_, proof := proven(fixture)
	f.Add(entries[1], proof)
	f.Add(entries[0], []byte("c2sp.org/tlog-proof@v1\nindex 0\n\n"))
	note, _ := proven(fixture)
	tree := must(postquantum.PeekTree(note))
	f.Add(entries[0], postquantum.FormatTreeProof(uint64(tree.N), nil, note))
	f.Fuzz(func(t *testing.T, entry, proof []byte) {
		if c, err := log.VerifyTree(tree, proof); err == nil && c.Root != treaty.Hash(tree.Hash) {
			t.Errorf("accepted the root %s", c.Root)
		}
		if _, _, err := log.VerifyEntry(entry, proof); err == nil && !bytes.Equal(entry, entries[1]) {
			t.Errorf("accepted %q", entry)
		}
	})
}
