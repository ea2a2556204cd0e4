package miniseed

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"truceline/treaty"
)

// peer compiles testdata/peer.c against libmseed, the reference implementation, and returns the program's path.
func peer(t *testing.T) string {
	t.Helper()
	cc, err := exec.LookPath("cc")
	if err != nil {
		t.Skip("no C compiler here: install gcc and libmseed-dev to check against libmseed")
	}
	if _, err := os.Stat("/usr/include/libmseed.h"); err != nil {
		t.Skip("libmseed is not here: install libmseed-dev to check against it")
	}
	bin := filepath.Join(t.TempDir(), "peer")
	if out, err := exec.Command(cc, "-O1", "-o", bin, "testdata/peer.c", "-lmseed").CombinedOutput(); err != nil {
		t.Fatalf("testdata/peer.c does not compile: %v\n%s", err, out)
	}
	return bin
}

// text formats samples as the peer program prints and reads them.
func text(s Samples) string {
	b := new(strings.Builder)
	for _, v := range s.Ints {
		fmt.Fprintf(b, " %d", v)
	}
	for _, v := range s.Floats {
		fmt.Fprintf(b, " %.9g", v)
	}
	for _, v := range s.Doubles {
		fmt.Fprintf(b, " %.17g", v)
	}
	return b.String()
}

// Would catch a record of ours that libmseed reads differently, in any sample.
func TestLibmseedReadsOurs(t *testing.T) {
	bin, rng := peer(t), rand.New(rand.NewPCG(7, 8))
	for _, e := range encodings {
		for _, f := range []Format2{{128, false}, {512, false}, {512, true}, {4096, false}, {65536, true}} {
			h, rest := header(e, 2), wave(rng, e, 2500)
			var stream []byte
			want := new(strings.Builder)
			for rest.Len() > 0 {
				var n int
				var err error
				if stream, n, err = f.Append2(stream, h, rest); err != nil {
					t.Fatal(err)
				}
				s := Samples{head(rest.Ints, n), head(rest.Floats, n), head(rest.Doubles, n)}
				fmt.Fprintf(want, "XX_TEST_00_HHZ %d 100 %d %d %d%s\n", h.Start/1000, e, n, f.Length, text(s))
				rest, h.Start = rest.From(n), h.Start+treaty.Time(n)*treaty.Time(10*time.Millisecond)
			}
			file := filepath.Join(t.TempDir(), "ours.mseed")
			if err := os.WriteFile(file, stream, 0o600); err != nil {
				t.Fatal(err)
			}
			got, err := exec.Command(bin, "read", file).Output()
			if err != nil || string(got) != want.String() {
				t.Errorf("%s %+v: %v; libmseed reads\n%.300s\nnot\n%.300s", e, f, err, got, want)
			}
		}
	}
}

func head[T any](s []T, n int) []T { return s[:min(n, len(s))] }

// Would catch a record written by libmseed that we read differently.
func TestWeReadLibmseed(t *testing.T) {
	bin, rng := peer(t), rand.New(rand.NewPCG(9, 10))
	for _, e := range encodings {
		for _, order := range []int{0, 1} {
			for _, length := range []int{256, 512, 8192} {
				s := wave(rng, e, 2500)
				file := filepath.Join(t.TempDir(), "theirs.mseed")
				c := exec.Command(bin, "write", file, fmt.Sprint(int(e)), fmt.Sprint(order), fmt.Sprint(length))
				c.Stdin = strings.NewReader(text(s))
				if out, err := c.CombinedOutput(); err != nil {
					t.Fatalf("libmseed does not write %s: %v %s", e, err, out)
				}
				b, err := os.ReadFile(file)
				if err != nil {
					t.Fatal(err)
				}
				next := treaty.TimeOf(time.Date(2026, 2, 28, 23, 59, 59, 123_400_000, time.UTC))
				var got, one Samples
				for r := NewReader(bytes.NewReader(b)); ; {
					rec, err := r.Next()
					if err == io.EOF {
						break
					}
					if err == nil {
						err = rec.Decode(&one)
					}
					if err != nil {
						t.Fatalf("%s order %d length %d: %v", e, order, length, err)
					}
					if rec.Source != site || rec.Rate != 100 || rec.Start != next || rec.Length != length ||
						rec.Encoding != e {
						t.Fatalf("%+v", rec.Header)
					}
					next = rec.Next()
					got.Ints, got.Floats = append(got.Ints, one.Ints...), append(got.Floats, one.Floats...)
					got.Doubles = append(got.Doubles, one.Doubles...)
				}
				if text(got) != text(s) {
					t.Errorf("%s order %d length %d: other samples", e, order, length)
				}
			}
		}
	}
}
