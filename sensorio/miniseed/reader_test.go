package miniseed

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/treaty"
)

// Would catch an unusual record that stops the reading of later ones: a log, a blank record, a SEED volume header, a
// damaged record, or one whose header miscounts its blockettes.
func TestReaderGoesOn(t *testing.T) {
	ints := Samples{Ints: []int32{3, 1, 4, 1, 5}}
	good, _, err := Format2{}.Append2(nil, header(Int32, 2), ints)
	if err != nil {
		t.Fatal(err)
	}
	three, _, err := Append3(nil, header(Int32, 3), ints, 20)
	if err != nil {
		t.Fatal(err)
	}
	edit := func(b []byte, do func(b []byte)) []byte { b = bytes.Clone(b); do(b); return b }
	for name, c := range map[string]struct {
		between []byte
		want    string // the expected error or warning
		whole   bool   // the record is still readable
	}{
		"text": {edit(good, func(b []byte) {
			copy(b[15:], "LOG")
			b[52] = 0
			copy(b[64:], "GPS: 3D fix")
		}), "", true},
		"miscounted": {edit(good, func(b []byte) { b[39] = 0 }), "", true},
		"blank":      {append([]byte("000007"), bytes.Repeat([]byte{' '}, 506)...), "a blank", false},
		"zeros":      {make([]byte, 8192), "a blank", false},
		"volume": {
			append([]byte("000001V 010009402.3121970,001"), bytes.Repeat([]byte{' '}, 4067)...),
			"quality indicator 'V'", false,
		},
		"no miniSEED":  {edit(good, func(b []byte) { b[48], b[49] = 1, 44 }), "no blockette 1000", false},
		"damaged":      {edit(three, func(b []byte) { b[len(b)-1] ^= 1 }), "CRC", false},
		"other format": {[]byte(strings.Repeat("MS\x03 is not enough. ", 40)), "", false},
	} {
		t.Run(name, func(t *testing.T) {
			stream := slices.Concat(good, three, c.between, three, good, good)
			var got []string
			for r := NewReader(bytes.NewReader(stream)); ; {
				rec, err := r.Next()
				if err == io.EOF {
					break
				}
				var bad *RecordError
				switch {
				case errors.As(err, &bad):
					if !strings.Contains(err.Error(), c.want) || bad.At != int64(len(good)+len(three)) ||
						!errors.Is(err, treaty.ErrMalformed) && !errors.Is(err, treaty.ErrTooLarge) ||
						!bytes.HasPrefix(c.between, r.Rest()[:min(100, len(c.between))]) {
						t.Errorf("%v, want %q at byte %d", err, c.want, len(good)+len(three))
					}
					got = append(got, "bad")
				case err != nil:
					t.Fatal(err)
				default:
					got = append(got, fmt.Sprint(rec.Version))
				}
			}
			want := []string{"2", "3", "bad", "3", "2", "2"}
			if c.whole {
				want[2] = "2"
			}
			if !slices.Equal(got, want) {
				t.Errorf("%v, want %v", got, want)
			}
		})
	}
}

// Would catch a log whose characters are read as samples, and a wrong count of blockettes that gives no warning.
func TestTextAndWarning(t *testing.T) {
	b, _, err := Format2{}.Append2(nil, header(Int32, 2), Samples{Ints: []int32{1, 2}})
	if err != nil {
		t.Fatal(err)
	}
	if r, err := Parse(b); err != nil || r.Warning != "" {
		t.Errorf("%q, %v", r.Warning, err)
	}
	b[39] = 200
	if r, err := Parse(b); err != nil || !strings.Contains(r.Warning, "counts 200 blockettes") || r.Samples != 2 {
		t.Errorf("%q, %v", r.Warning, err)
	}
	b[52] = 0
	r, err := Parse(b)
	if err != nil || r.Encoding != Text {
		t.Fatal(err)
	}
	var s Samples
	if err := r.Decode(&s); !errors.Is(err, treaty.ErrMalformed) || s.Len() != 0 {
		t.Errorf("%d samples of text, %v", s.Len(), err)
	}
}

// Would catch unbounded work on a crafted file in which each header announces a long record or many blockettes.
func TestReaderEnds(t *testing.T) {
	two, _, err := Format2{}.Append2(nil, header(Int32, 2), Samples{Ints: []int32{1}})
	if err != nil {
		t.Fatal(err)
	}
	two = two[:56]
	two[46], two[47] = 0xff, 0xf0 // the first blockette lies at the end of 64 KiB
	three := bytes.Repeat([]byte{'A'}, 56)
	copy(three, "MS\x03")
	three[12], three[13], three[14], three[33], three[34], three[35] = 1, 1, 1, 10, 0, 0
	three[36], three[37], three[38], three[39] = 0, 0, 15, 0
	for name, unit := range map[string][]byte{
		"version 2": two, "version 3": three, "spaces": []byte("        "),
		"digits": []byte("00000000"),
	} {
		stream := bytes.Repeat(unit, 10<<20/len(unit))
		begun := time.Now()
		n := 0
		for r := NewReader(bytes.NewReader(stream)); ; n++ {
			if _, err := r.Next(); err != nil && !errors.As(err, new(*RecordError)) {
				break
			}
		}
		t.Logf("%s: %d errors in %s", name, n, time.Since(begun))
		if n > 1<<20 {
			t.Errorf("%s: %d errors", name, n)
		}
	}
}
