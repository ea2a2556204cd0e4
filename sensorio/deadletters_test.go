package sensorio

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Would catch dead letters without their source, time and reason, one that is still listed after its redrive, and a
// redrive that reports only a count.
func TestLetters(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		mended := false
		f, s := &feed{lines: [][]byte{
			[]byte("rubbish"), append([]byte{'!'}, line(t, detection(1))...),
			[]byte("\x01\xa4"),
		}}, &sealing{}
		in := intake(t, openLog(t, vfs.NewMem()), s.hand, nil,
			SourceConfig{ID: "a", Source: f, Decoder: twoForms{&mended}})
		if err := run(t, in, func() {
			at := in.Stats().Sources[0].Heard
			list, err := in.Letters(t.Context())
			if err != nil || list.Total != 3 || len(list.Letters) != 3 || at == 0 {
				t.Fatalf("%+v, %v, heard at %s", list, err, at)
			}
			if l := list.Letters[0]; l.Source != "a" || l.Time != at || l.Excerpt != "rubbish" || l.Reason == "" || l.Bytes != 7 {
				t.Errorf("%+v", l)
			}
			if l := list.Letters[1]; l.Reason != "a line with !" || len(l.Excerpt) != maxExcerpt {
				t.Errorf("%+v", l)
			}
			if l := list.Letters[2]; l.Excerpt != "01 a4" {
				t.Errorf("%+v", l)
			}
			mended = true
			done, err := in.Redrive(t.Context())
			if err != nil || fmt.Sprint(done.Letters, done.Again, len(done.Each)) != "3 1 3" {
				t.Fatalf("%+v, %v", done, err)
			}
			for i, e := range done.Each {
				if again := i == 1; e.Again != again || (e.Reason == "") != again || e.Excerpt != list.Letters[i].Excerpt {
					t.Errorf("%d: %+v", i, e)
				}
			}
			if list, err := in.Letters(t.Context()); err != nil || list.Total != 2 {
				t.Errorf("after redriving: %+v, %v", list, err)
			}
		}); err != nil {
			t.Fatal(err)
		}
	})
}

// Would catch an excerpt that shows a table's header instead of its row, and text in a legacy code page that is shown
// in hexadecimal.
func TestExcerpt(t *testing.T) {
	for _, c := range []struct{ media, text, want string }{
		{"text/csv; profile=x", "a,b\n1,2", "1,2"},
		{"text/csv", "a,b", "a,b"},
		{"text/plain", "a\nb", "a\nb"},
		{"text/plain", "M\xfcnchen", "M\uFFFDnchen"},
		{"", strings.Repeat("é", maxExcerpt), strings.Repeat("é", maxExcerpt/2)},
		{"", strings.Repeat("\x00", maxExcerpt), strings.TrimSpace(strings.Repeat("00 ", maxExcerpt/3))},
		{MediaUnread, "x: why", ""},
	} {
		if got := excerpt(&Raw{MediaType: c.media, Bytes: []byte(c.text)}); got != c.want {
			t.Errorf("%s %q: %q, want %q", c.media, c.text, got, c.want)
		}
	}
}

// Would catch a list that grows with the dead letters, or drops the newest.
func TestNewest(t *testing.T) {
	var list []int
	for i := range 2*MaxListed + 3 {
		list = appendBounded(list, i)
	}
	if len(list) != MaxListed || list[0] != MaxListed+3 || list[MaxListed-1] != 2*MaxListed+2 {
		t.Errorf("%d from %d to %d", len(list), list[0], list[len(list)-1])
	}
}
