package textio

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"

	"truceline/treaty"
)

// saved returns text in the encoding e.
func saved(t testing.TB, e encoding.Encoding, text string) string {
	t.Helper()
	s, err := e.NewEncoder().String(text)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// Would catch a byte-order mark that remains in the text, an encoding that is not detected, and a line ending that is
// not recognised.
func TestReader(t *testing.T) {
	const text = "Kyiv, Київ, 北\r\nx"
	for name, s := range map[string]string{
		"UTF-8":                text,
		"UTF-8 with a mark":    "\xef\xbb\xbf" + text,
		"UTF-16LE with a mark": saved(t, unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), text),
		"UTF-16BE with a mark": saved(t, unicode.UTF16(unicode.BigEndian, unicode.UseBOM), text),
		"a CR by itself":       strings.ReplaceAll(text, "\r\n", "\r"),
		"a CR by itself, in UTF-16": saved(t, unicode.UTF16(unicode.LittleEndian, unicode.UseBOM),
			strings.ReplaceAll(text, "\r\n", "\r")),
	} {
		for way, r := range map[string]io.Reader{
			"at once": strings.NewReader(s), "byte by byte": iotest.OneByteReader(strings.NewReader(s)),
			"with its end": iotest.DataErrReader(strings.NewReader(s)),
		} {
			if b, err := io.ReadAll(NewReader(r)); err != nil || string(b) != text {
				t.Errorf("%s, %s: %q, %v", name, way, b, err)
			}
		}
		if b, err := Decode([]byte(s), ""); err != nil || string(b) != text {
			t.Errorf("%s, as a message: %q, %v", name, b, err)
		}
	}
	for text, want := range map[string]string{
		"": "", "a": "a", "\n": "\n", "\xff\xfe": "", "\xef\xbb\xbf": "",
		"a\r": "a\r", "\x00\x00\x00\x00": "\x00\x00\x00\x00",
	} {
		if err := iotest.TestReader(NewReader(strings.NewReader(text)), []byte(want)); err != nil {
			t.Errorf("%q: %v", text, err)
		}
	}
	if b := Convert([]byte("\xff\x00")); string(b) != "\xff\x00" {
		t.Errorf("no text became %q", b)
	}
	broken := errors.New("the disk is gone")
	if _, err := io.ReadAll(NewReader(io.MultiReader(strings.NewReader("a\rb"), iotest.ErrReader(broken)))); !errors.Is(err, broken) {
		t.Errorf("an error of the disk: %v", err)
	}
}

// Would catch an encoding that is guessed for a person's file, and a stored message that is no longer read.
func TestWideText(t *testing.T) {
	const text = "Kyiv, Київ, 北\r\nx"
	for name, s := range map[string]string{
		"UTF-16LE":             saved(t, unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM), text),
		"UTF-16BE":             saved(t, unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM), text),
		"UTF-32LE with a mark": saved(t, utf32.UTF32(utf32.LittleEndian, utf32.UseBOM), text),
		"UTF-32BE with a mark": saved(t, utf32.UTF32(utf32.BigEndian, utf32.UseBOM), text),
		"UTF-32LE":             saved(t, utf32.UTF32(utf32.LittleEndian, utf32.IgnoreBOM), text),
		"UTF-32BE":             saved(t, utf32.UTF32(utf32.BigEndian, utf32.IgnoreBOM), text),
	} {
		if _, err := Decode([]byte(s), "windows-1252"); !errors.Is(err, errZeroBytes) {
			t.Errorf("%s, as a file: %v", name, err)
		}
		if _, err := NewTable(strings.NewReader(s), Table{Limit: 99, Header: abc}).Next(); !errors.Is(err, errZeroBytes) {
			t.Errorf("%s, as a table: %v", name, err)
		}
		if b, err := DecodeMessage([]byte(s), ""); err != nil || string(b) != text {
			t.Errorf("%s, as a message: %q, %v", name, b, err)
		}
	}
}

// Would catch text in a code page that is decoded by guesswork.
func TestCodePages(t *testing.T) {
	const text = "Їжак, гаубиця"
	b := []byte(saved(t, charmap.Windows1251, text))
	if got, err := Decode(b, "Windows-1251"); err != nil || string(got) != text {
		t.Errorf("%q, %v", got, err)
	}
	if got, err := Decode([]byte(text), "windows-1251"); err != nil || string(got) != text {
		t.Errorf("what is UTF-8 all the same: %q, %v", got, err)
	}
	if _, err := Decode(b, ""); !errors.Is(err, treaty.ErrMalformed) || !strings.Contains(err.Error(), "CSV UTF-8") {
		t.Errorf("without its name: %v", err)
	}
	if _, err := Decode([]byte("\x81"), "windows-1252"); err == nil || !strings.Contains(err.Error(), "invalid in that encoding") {
		t.Errorf("a byte that is not one of it: %v", err)
	}
	if err := CheckCodePage("latin"); err == nil || !strings.Contains(err.Error(), "windows-1251") || CheckCodePage("") != nil || CheckCodePage("cp866") != nil {
		t.Errorf("a name that is none: %v", err)
	}
}

// abc is the Table.Header function of these tests.
func abc(cells []string) (known int, err error) {
	for _, c := range []string{"a", "b", "c"} {
		if slices.Contains(cells, c) {
			known++
		}
	}
	if known < 3 || len(cells) > 3 {
		err = errors.New("want a, b and c")
	}
	return known, err
}

// read returns the rows of a table as text: each row's line number with its cells or its error.
func read(s string) string {
	t := NewTable(strings.NewReader(s), Table{Limit: 40, Header: abc})
	var out []string
	for {
		r, err := t.Next()
		switch {
		case errors.Is(err, io.EOF):
			return strings.Join(out, " ")
		case err != nil:
			return strings.Join(append(out, err.Error()), " ")
		case r.Err != nil:
			out = append(out, fmt.Sprintf("%d:bad", r.Line))
		default:
			out = append(out, fmt.Sprintf("%d:%s", r.Line, strings.Join(r.Cells, "/")))
		}
	}
}

// Would catch a table that is read only as one program writes it, and a bad row that takes others with it.
func TestTable(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{"", ""},
		{"\n \n", ""},
		{"a,b,c", ""},
		{"a,b,c\n1,2,3\n", "2:1/2/3"},
		{"a;b;c\r\n1,5;2;3", "2:1,5/2/3"},
		{"a\tb\tc\n1, 2\t\t3\n", "2:1, 2//3"},
		{"a|b|c\r1|2|3\r4|5|6", "2:1/2/3 3:4/5/6"},
		{"sep=;\na;b;c\n1;2;3", "3:1/2/3"},
		{"Week 3, of 5\n\"by\nHQ\"\n\na,b,c\n1,2,3\n,,\n \n4,5,6", "6:1/2/3 9:4/5/6"},
		{"a,\"b\",c\n \"1, 2\" ,\"x \"\"y\"\"\r\nz\", 3", "2:1, 2/x \"y\"\nz/3"},
		{"a,b,c\n1,a pipe of 5\" across,3\n4,5,6", "2:1/a pipe of 5\" across/3 3:4/5/6"},
		{"a,b,c\n1,2,\"3\n4,5,6\n7,8,9", "2:bad 3:4/5/6 4:7/8/9"},
		{"a,b,c\n1,2,\"3\n4,5,6\"\n7,8,9", "2:1/2/3\n4,5,6 4:7/8/9"},
		{"a,b,c\n7,\"unsure\npost 4, 9:10\",3\n4,5,6", "2:7/unsure\npost 4, 9:10/3 4:4/5/6"},
		{"a,b,c\r\n7,\"unsure\n\npost 4, 9:10\",3,\r\n", "2:7/unsure\n\npost 4, 9:10/3/"},
		{"a,b,c\n1,2,\"hit:\nroof, wall, car\"\n7,8,9", "2:1/2/hit:\nroof, wall, car 4:7/8/9"},
		{"a,b,c\n1,2,\"3\n\"\n4,5,6", "2:1/2/3 4:4/5/6"},
		{"a,b,c\n1,\"2\n\",,\"4\",5", "2:1/2//4/5"},
		{"a,b,c\n1, \"2,\" \"\" , \"3\"", "2:1/2,\"/3"},
		{"a,b,c\n\"post\n7\",2,3", "2:post\n7/2/3"},
		{"a,b,c\n\"\nunsure\npost 7\",2,3\n,\"\r\nx\",3", "2:unsure\npost 7/2/3 5:/x/3"},
		{"a,b,c\n\"\n1,2,3\n\"\",,\n4,5,6", "3:1/2/3 5:4/5/6"},
		{"a,b,c\n\"1,2,3\n4,5,6\"", "2:bad 3:4/5/6\""},
		{"a,b,c\n1,\"2\" inch,3\n4,5,6", "2:bad 3:4/5/6"},
		{"a,b,c\n1,\"2\nx\ny\"z,3\n4,5,6", "2:bad 3:x 4:y\"z/3 5:4/5/6"},
		{"a,b,c\n" + strings.Repeat("x", 41) + "\n4,5,6", "2:bad 3:4/5/6"},
		{"a,b,c\n\"" + strings.Repeat("x\n", 41) + "\n", "2:bad" + strings.Repeat(" n:x", 40)},
		{"a,b,c\n\xc0,2,3\n4,5,6", "2:bad 3:4/5/6"},
		{"x\ny", "there is no header in the first 20 lines, which begin with \"x\": want a, b and c"},
		{"x\na,b,c,d\n1,2,3,4", "line 2, the header: want a, b and c"},
	} {
		want := c.want
		for n := 3; strings.Contains(want, "n:"); n++ {
			want = strings.Replace(want, "n:", fmt.Sprint(n, ":"), 1)
		}
		if got := read(c.text); got != want {
			t.Errorf("%q:\n%s, want\n%s", c.text, got, want)
		}
	}
	malformed := strings.Repeat("\"x\"y\n", maxMalformedRows+1)
	if got := read("a,b,c\n" + malformed); !strings.Contains(got, "line 1002: over 1000 rows") {
		t.Errorf("no table: %.100s", got)
	}
	page := NewTable(strings.NewReader("a,b,c\n\xc0,\xe2\xe5\xf0\xf5,3"),
		Table{Limit: 40, Header: abc, CodePage: "windows-1251"})
	if r, err := page.Next(); err != nil || strings.Join(r.Cells, "/") != "А/верх/3" || string(r.Text) != "a,b,c\n\xc0,\xe2\xe5\xf0\xf5,3" {
		t.Errorf("%q %q, %v", r.Cells, r.Text, err)
	}
}

// Would catch a table that another CSV parser reads differently, a row that changes when it is parsed alone, and a lost
// row.
func FuzzTable(f *testing.F) {
	f.Add("a,b,c\n1,\"2\n\"\"\",3\n4,5,6")
	f.Add("x\r\na;b;c\r1;2\"")
	f.Fuzz(func(t *testing.T, s string) {
		table := NewTable(strings.NewReader(s), Table{Limit: 100, Header: abc})
		last := 0
		for {
			r, err := table.Next()
			if err != nil {
				break
			}
			if r.Line <= last {
				t.Fatalf("line %d after %d", r.Line, last)
			}
			last = r.Line
			again, err := NewTable(strings.NewReader(string(r.Text)), Table{Limit: 100, Header: abc}).Next()
			if err != nil || !slices.Equal(again.Cells, r.Cells) || (again.Err == nil) != (r.Err == nil) {
				t.Fatalf("%q alone: %q, %v, %v, not %q, %v", r.Text, again.Cells, again.Err, err, r.Cells, r.Err)
			}
		}
		r := csv.NewReader(strings.NewReader(s))
		r.FieldsPerRecord = 3
		rows, err := r.ReadAll()
		if err != nil || len(rows) < 2 || !slices.Equal(rows[0], []string{"a", "b", "c"}) ||
			strings.ContainsAny(s, "\r\x00\ufeff ;\t|") || strings.Contains(s, "\"\n") || len(s) > 100 {
			return
		}
		table = NewTable(strings.NewReader(s), Table{Limit: 100, Header: abc})
		for _, want := range rows[1:] {
			if strings.Join(want, "") == "" {
				continue
			}
			if got, err := table.Next(); err != nil || got.Err == nil && !slices.Equal(got.Cells, want) {
				t.Fatalf("%q: %q, %v, others read %q", s, got.Cells, err, want)
			}
		}
	})
}
