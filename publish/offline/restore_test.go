package offline_test

import (
	"bytes"
	"mime/quotedprintable"
	"regexp"
	"strings"
	"testing"
	"unicode/utf16"

	"truceline/publish/offline"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

func replacing(old, with string) func(string) string {
	return func(s string) string { return strings.ReplaceAll(s, old, with) }
}

// mailed holds harmless changes that mail programs and editors make to text.
var mailed = map[string]func(string) string{
	"untouched":          func(s string) string { return s },
	"CRLF":               replacing("\n", "\r\n"),
	"CR":                 replacing("\n", "\r"),
	"trailing spaces":    replacing("\n", " \t\n"),
	"double spacing":     replacing("\n", "\n\n"),
	"no blank lines":     replacing("\n\n", "\n"),
	"quoted":             func(s string) string { return "> " + strings.ReplaceAll(s, "\n", "\n> ") },
	"byte-order mark":    func(s string) string { return "\uFEFF" + s },
	"blank lines around": func(s string) string { return "\n" + s + "\n\n" },
	"no last line end":   strings.TrimSpace,
	"no-break spaces":    replacing(" aut", "\u00a0aut"),
	"code page":          replacing("—", "\x97"),
	"misread code page":  replacing("—", "â€”"),
	"hyphen":             replacing("—", "--"),
	"UTF-16": func(s string) string {
		var b []byte
		for _, u := range utf16.Encode([]rune("\uFEFF" + s)) {
			b = append(b, byte(u), byte(u>>8))
		}
		return string(b)
	},
}

func wrapped(s string) string { return regexp.MustCompile(`.{72}`).ReplaceAllString(s, "$0\n") }

func quotedPrintable(s string) string {
	var b strings.Builder
	w := quotedprintable.NewWriter(&b)
	_, _ = w.Write([]byte(s))
	_ = w.Close()
	return b.String()
}

// Would catch a genuine proof that fails verification after it was mailed or saved.
func TestRestore(t *testing.T) {
	p := treatytest.NewProven(4)
	proof := string(p.Proof(0))
	_, checkpoint, _ := strings.Cut(proof, "\n\n")
	check := func(name, changed, want string) {
		if got := string(offline.Restore([]byte(changed))); got != want {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
	for name, change := range mailed {
		for _, file := range []string{proof, checkpoint, string(p.Policy)} {
			check(name, change(file), file)
		}
	}
	check("wrapped", wrapped(proof), proof)
	check("reflowed", strings.ReplaceAll(proof, "\n", " "), proof)
	check("quoted-printable", quotedPrintable(proof), proof)
	check("entry", string(p.Entry), string(p.Entry))
	check("entry with a line end", mailed["CRLF"](string(p.Entry)+"\n"), string(p.Entry))
}

// Would catch a damaged file that is rejected without naming the damage.
func TestDamageIsNamed(t *testing.T) {
	p := treatytest.NewProven(4)
	proof := string(p.Proof(0))
	for _, c := range []struct{ file, want string }{
		{"Dear minister,\n" + proof, "other text precedes"},
		{proof + "-- \nSent from my phone\n", "other text was added"},
		{proof[:len(proof)-30], "cut short"},
		{proof[:100], "cut short"},
		{wrapped(string(p.Policy)), "wrapped"},
		{strings.Replace(string(p.Policy), "\n", " \xd6l\n", 1), "code page"},
		{strings.ToValidUTF8(string(p.Entry), "\uFFFD"), "saved as text"},
	} {
		err := offline.Rewritten(treaty.ErrNotFinal, "file", offline.Restore([]byte(c.file)))
		if !strings.Contains(err.Error(), c.want) {
			t.Errorf("%v, want %q", err, c.want)
		}
	}
}

// Would catch a packed verdict that does not survive e-mail, or from which a block is silently lost or replaced.
func TestPack(t *testing.T) {
	p, other := treatytest.NewProven(4), treatytest.NewProven(5)
	packed := string(offline.Pack(p.Entry, p.Proof(0), p.Policy))
	sent := []string{wrapped(packed), quotedPrintable(packed), "Dear minister,\n\n" + packed + "-- \nThe duty officer"}
	for _, change := range mailed {
		sent = append(sent, change(packed))
	}
	for _, s := range sent {
		f, err := offline.Unpack([]byte(s))
		if err != nil || !bytes.Equal(bytes.Join(f, nil), bytes.Join([][]byte{p.Entry, p.Proof(0), p.Policy}, nil)) {
			t.Errorf("%v: %q", err, s)
		}
	}
	two := packed + string(offline.Pack(other.Entry, other.Proof(0), other.Policy))
	for want, s := range map[string]string{"cut short": packed[:len(packed)/2], "several verdicts": two} {
		if _, err := offline.Unpack([]byte(s)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}

// FuzzRestore checks that no input crashes Restore.
func FuzzRestore(f *testing.F) {
	p := treatytest.NewProven(4)
	for _, b := range [][]byte{p.Entry, p.Proof(0), p.Policy, offline.Pack(p.Entry, p.Proof(0), p.Policy)} {
		f.Add(b)
	}
	f.Fuzz(func(_ *testing.T, b []byte) {
		offline.Restore(b)
		_, _ = offline.Unpack(b)
	})
}
