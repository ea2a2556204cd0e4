package miniseed

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"truceline/treaty"
)

// seisplotjs runs testdata/seisplotjs.mjs.
func seisplotjs(t *testing.T, args ...string) string {
	t.Helper()
	node, err := exec.LookPath("node")
	if err != nil {
		t.Skip("node is not here")
	}
	library := filepath.Join(os.Getenv("TRUCELINE_NPM"), "node_modules/seisplotjs/dist/index_node.mjs")
	if _, err := os.Stat(library); err != nil {
		t.Skip("seisplotjs is not here: run sensorio/cot/testdata/install-peers DIR and set TRUCELINE_NPM=DIR")
	}
	c := exec.Command(node, append([]string{"testdata/seisplotjs.mjs", library}, args...)...)
	c.Stderr = new(bytes.Buffer)
	out, err := c.Output()
	if err != nil {
		t.Fatalf("%v\n%s", err, c.Stderr)
	}
	return string(out)
}

// stream encodes a series as records of the given version, and returns the lines that seisplotjs should print for them.
func stream(t *testing.T, version uint8, e Encoding, s Samples) (b []byte, want []string) {
	t.Helper()
	h := header(e, version)
	h.Start -= h.Start % 1e6 // seisplotjs has millisecond resolution
	for s.Len() > 0 {
		var n int
		var err error
		if version == 2 {
			b, n, err = Format2{}.Append2(b, h, s)
		} else {
			b, n, err = Append3(b, h, s, 700)
		}
		if err != nil {
			t.Fatal(err)
		}
		part := Samples{head(s.Ints, n), head(s.Floats, n), head(s.Doubles, n)}
		want = append(want, fmt.Sprintf("%s %d 100 %d %d%s", h.Source, h.Start/1e6, e, n, text(part)))
		s, h.Start = s.From(n), h.Start+treaty.Time(n)*1e7
	}
	return b, want
}

// Would catch a record of ours, in version 2 or 3, that seisplotjs reads differently.
func TestSeisplotjsReadsOurs(t *testing.T) {
	rng := rand.New(rand.NewPCG(11, 12))
	for _, version := range []uint8{2, 3} {
		var all []byte
		var want []string
		for _, e := range encodings {
			b, lines := stream(t, version, e, wave(rng, e, 1500))
			all, want = append(all, b...), append(want, lines...)
		}
		file := filepath.Join(t.TempDir(), "ours.mseed")
		if err := os.WriteFile(file, all, 0o600); err != nil {
			t.Fatal(err)
		}
		got := strings.Split(strings.TrimSpace(seisplotjs(t, "read", file)), "\n")
		if len(got) != len(want) {
			t.Fatalf("version %d: %d records, not %d", version, len(got), len(want))
		}
		for i := range want {
			if !sameLine(got[i], want[i]) {
				t.Errorf("version %d, record %d: seisplotjs reads\n%.200s\nnot\n%.200s", version, i, got[i], want[i])
			}
		}
	}
}

// sameLine compares two lines word by word. It compares floats by value, because Go and JavaScript format them
// differently.
func sameLine(a, b string) bool {
	x, y := strings.Fields(a), strings.Fields(b)
	if len(x) != len(y) {
		return false
	}
	for i := range x {
		if x[i] == y[i] {
			continue
		}
		v, err1 := strconv.ParseFloat(x[i], 64)
		w, err2 := strconv.ParseFloat(y[i], 64)
		// Go prints a 32-bit float with 9 digits, and JavaScript with 17.
		if err1 != nil || err2 != nil || v != w && float32(v) != float32(w) {
			return false
		}
	}
	return true
}

// Would catch a version 3 record written by seisplotjs that we read differently, or whose CRC we reject.
func TestWeReadSeisplotjs(t *testing.T) {
	rng := rand.New(rand.NewPCG(13, 14))
	for _, e := range encodings {
		s := wave(rng, e, 1500)
		b, _ := stream(t, 2, e, s)
		dir := t.TempDir()
		from, to := filepath.Join(dir, "two"), filepath.Join(dir, "three")
		if err := os.WriteFile(from, b, 0o600); err != nil {
			t.Fatal(err)
		}
		seisplotjs(t, "convert", from, to)
		b, err := os.ReadFile(to)
		if err != nil {
			t.Fatal(err)
		}
		next := header(e, 2).Start / 1e6 * 1e6
		got := new(strings.Builder)
		var one Samples
		for r := NewReader(bytes.NewReader(b)); ; {
			rec, err := r.Next()
			if err == io.EOF {
				break
			}
			if err == nil {
				err = rec.Decode(&one)
			}
			if err != nil {
				t.Fatal(err)
			}
			if rec.Version != 3 || rec.Source != site || rec.Start != next || rec.Rate != 100 {
				t.Fatalf("%+v", rec.Header)
			}
			next = rec.Next()
			got.WriteString(text(one))
		}
		if got.String() != text(s) {
			t.Errorf("%s: other samples", e)
		}
	}
}
