package offline_test

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"truceline/internal/fullset"
	"truceline/publish/offline"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch any byte of the three files that can be changed without failing verification. The only exception is the
// accord's name in the policy's first line, which is informational.
func TestVerifyEveryByte(t *testing.T) {
	fullset.InCI(t)
	p := treatytest.NewProven(4)
	files := [][]byte{p.Entry, p.Proof(0), p.Policy}
	names := []string{"entry", "proof", "policy"}
	if _, err := offline.Verify(files[0], files[1], files[2], false); err != nil {
		t.Fatal(err)
	}
	title := len("# Truceline policy (C2SP tlog-policy): ")
	flips := []byte{0x01, 0x02, 0x04, 0x08, 0x10, 0x20, 0x40, 0x80}
	if testing.Short() {
		flips = flips[:2]
	}
	n := 0
	for f := range files {
		for i := range files[f] {
			if f == 2 && i >= title && i < title+len(p.Net.Accord.Name) {
				continue
			}
			for _, bit := range flips {
				bad := [][]byte{files[0], files[1], files[2]}
				bad[f] = bytes.Clone(files[f])
				bad[f][i] ^= bit
				n++
				if v, err := offline.Verify(bad[0], bad[1], bad[2], false); err == nil {
					t.Errorf("%s: byte %d (%q) as %q: still verified, %d signers", names[f], i, files[f][i], bad[f][i],
						v.Signers)
				}
			}
		}
	}
	t.Logf("%d changed files, none verified", n)
}

// Would catch a wrong quorum: q signatures must be enough and q-1 never, including for sizes at which q is not 2f+1.
func TestVerifyQuorum(t *testing.T) {
	for n := 4; n <= 9; n++ {
		p := treatytest.NewProven(n)
		q := treaty.Quorum(n)
		v, err := offline.Verify(p.Entry, p.Proof(q), p.Policy, false)
		if err != nil || v.Signers != q || v.Witnesses != n {
			t.Errorf("n = %d, %d signers: %+v, %v", n, q, v, err)
		}
		// Remove signature lines from a valid proof until q-1 remain.
		short := string(p.Proof(q))
		last := strings.LastIndex(strings.TrimSuffix(short, "\n"), "\n") + 1
		if _, err := offline.Verify(p.Entry, []byte(short[:last]), p.Policy, false); err == nil {
			t.Errorf("n = %d: verified with %d signers", n, q-1)
		}
	}
}

// Would catch a policy that is accepted although it has a lower quorum than the accord, or belongs to another accord.
func TestVerifyPolicy(t *testing.T) {
	p := treatytest.NewProven(4)
	weak := []byte(strings.Replace(string(p.Policy), "group guarantors 3", "group guarantors 1", 1))
	if _, err := offline.Verify(p.Entry, p.Proof(0), weak, false); err == nil {
		t.Error("a policy of one nation verified")
	}
	if v, err := offline.Verify(p.Entry, p.Proof(0), weak, true); err != nil || v.Signers != 4 {
		t.Errorf("an observer's own policy: %v", err)
	}
	other := treatytest.NewWith(4, func(a *treaty.Accord) { a.Policy.Resilience = 2 })
	if _, err := offline.Verify(p.Entry, p.Proof(0), other.Net.Policy(), false); !errors.Is(err, treaty.ErrNotFinal) {
		t.Errorf("the same nations' policy of another accord: %v", err)
	}
	// The keys and origin are the same, so only the log key, which derives from the accord's digest, distinguishes the
	// accords.
	own := []byte(strings.ReplaceAll(string(p.Policy), p.Net.Digest.String(), other.Net.Digest.String()))
	if _, err := offline.Verify(p.Entry, p.Proof(0), own, false); err == nil {
		t.Error("a policy that names another accord verified")
	}
}

// Would catch an error that fails to blame changed line endings, or blames them when they are unchanged.
func TestRewritten(t *testing.T) {
	p := treatytest.NewProven(4)
	crlf := func(b []byte) []byte { return bytes.ReplaceAll(b, []byte("\n"), []byte("\r\n")) }
	entry := append(bytes.Clone(p.Entry), '\n')
	for name, c := range map[string]struct {
		b    []byte
		want string
	}{
		"proof": {crlf(p.Proof(0)), "CRLF"}, "policy": {crlf(p.Policy), "CRLF"}, "entry": {crlf(entry), "CRLF"},
		"mark":      {append([]byte("\uFEFF"), p.Policy...), "byte-order mark"},
		"UTF-16":    {[]byte("\xff\xfel\x00o\x00g\x00"), "UTF-16"},
		"as it was": {p.Policy, ""}, "entry with one by chance": {append(crlf(entry), '\n'), ""},
	} {
		err := offline.Rewritten(treaty.ErrNotFinal, name, c.b)
		if !errors.Is(err, treaty.ErrNotFinal) || !strings.Contains(err.Error(), c.want) ||
			c.want == "" && err != treaty.ErrNotFinal {
			t.Errorf("%s: %v, want %q", name, err, c.want)
		}
		if err := offline.Rewritten(nil, name, c.b); err != nil {
			t.Errorf("%s: fails though it verifies: %v", name, err)
		}
	}
}

// FuzzVerify checks that Verify never crashes, and that under the true policy it accepts only the true entry at its
// true index.
func FuzzVerify(f *testing.F) {
	p := treatytest.NewProven(4)
	f.Add(p.Entry, p.Proof(0), p.Policy)
	f.Add(p.Entry, p.Proof(3), p.Policy)
	f.Add([]byte{}, []byte("c2sp.org/tlog-proof@v1\nindex 0\n\n"), []byte("log x+y+z\nquorum none\n"))
	f.Fuzz(func(t *testing.T, entry, proof, policy []byte) {
		for _, own := range []bool{false, true} {
			v, err := offline.Verify(entry, proof, policy, own)
			if err == nil && bytes.Equal(policy, p.Policy) &&
				(!bytes.Equal(entry, p.Entry) || v.Index != p.Index || v.Checkpoint != p.Size || v.Signers < 3) {
				t.Fatalf("verified: %+v", v)
			}
		}
	})
}
