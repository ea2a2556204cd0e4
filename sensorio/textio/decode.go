package textio

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/htmlindex"

	"truceline/treaty"
)

// ErrCodePage means that a text is not Unicode, and that no code page was given for it.
var ErrCodePage = errors.New("not UTF-8")

// errZeroBytes reports UTF-32, UTF-16 without a byte-order mark, or a file that is not text.
var errZeroBytes = fmt.Errorf("%w: the text has zero bytes: save it as UTF-8", treaty.ErrMalformed)

// Decode converts a whole text to UTF-8, as NewReader does. Text that is not Unicode is decoded with the named code
// page, such as windows-1251, and refused if codePage is empty. Decode does not modify b, but may return it.
func Decode(b []byte, codePage string) ([]byte, error) {
	text := Convert(b)
	// Wide text has several zero bytes at its start, in any script: its spaces and separators have them.
	if bytes.Count(text[:min(len(text), 32)], []byte{0}) > 1 {
		return nil, errZeroBytes
	}
	return toUTF8(text, codePage)
}

// toUTF8 returns valid UTF-8 unchanged, and converts other text from the code page.
func toUTF8(text []byte, codePage string) ([]byte, error) {
	switch {
	case utf8.Valid(text):
		return text, nil
	case codePage == "":
		return nil, fmt.Errorf("%w: %s is %w, and its code page is not known: save it as UTF-8 (in Excel: CSV UTF-8)",
			treaty.ErrMalformed, sample(text), ErrCodePage)
	}
	return fromCodePage(text, codePage)
}

var xmlDeclaration = regexp.MustCompile(`^\s*<\?xml[^>]*\sencoding\s*=\s*["']([^"']*)`)

// FromDeclared converts XML from the code page that it declares to UTF-8. It returns any other text unchanged, and also
// valid UTF-8 whatever it declares, since an editor may convert a file but keep its old declaration.
func FromDeclared(b []byte) ([]byte, error) {
	if utf8.Valid(b) {
		return b, nil
	}
	m := xmlDeclaration.FindSubmatch(b)
	if m == nil || bytes.HasPrefix(bytes.ToLower(m[1]), []byte("utf")) {
		return b, nil
	}
	encoding, err := htmlindex.Get(string(m[1]))
	if err != nil {
		return fromCodePage(b, string(m[1]))
	}
	return encoding.NewDecoder().Bytes(b)
}

func fromCodePage(text []byte, codePage string) ([]byte, error) {
	page, err := codePageOf(codePage)
	if err != nil {
		return nil, err
	}
	if text, err = page.NewDecoder().Bytes(text); err == nil && bytes.ContainsRune(text, utf8.RuneError) {
		err = errors.New("it has bytes that are invalid in that encoding")
	}
	if err != nil {
		return nil, fmt.Errorf("%w: the text is not in %s: %w", treaty.ErrMalformed, codePage, err)
	}
	return text, nil
}

// sample returns the quoted text around the first byte that is not valid UTF-8, for an error message.
func sample(text []byte) string {
	at := 0
	for at < len(text) {
		r, n := utf8.DecodeRune(text[at:])
		if r == utf8.RuneError && n <= 1 {
			break
		}
		at += n
	}
	const around = 12
	return fmt.Sprintf("%q", text[max(0, at-around):min(len(text), at+around)])
}

// CheckCodePage returns an error unless name is empty or a code page that Decode knows.
func CheckCodePage(name string) error {
	if name == "" {
		return nil
	}
	_, err := codePageOf(name)
	return err
}

// codePages are the ASCII-compatible encodings in which common programs on Windows, DOS, Unix and old Macs save text.
var codePages = map[string]*charmap.Charmap{
	"windows-1250": charmap.Windows1250, "windows-1251": charmap.Windows1251, "windows-1252": charmap.Windows1252,
	"windows-1253": charmap.Windows1253, "windows-1254": charmap.Windows1254, "windows-1255": charmap.Windows1255,
	"windows-1256": charmap.Windows1256, "windows-1257": charmap.Windows1257, "windows-1258": charmap.Windows1258,
	"iso-8859-1": charmap.ISO8859_1, "iso-8859-2": charmap.ISO8859_2, "iso-8859-5": charmap.ISO8859_5,
	"iso-8859-15": charmap.ISO8859_15,
	"cp437":       charmap.CodePage437, "cp850": charmap.CodePage850, "cp852": charmap.CodePage852,
	"cp866":  charmap.CodePage866,
	"koi8-r": charmap.KOI8R, "koi8-u": charmap.KOI8U, "macintosh": charmap.Macintosh,
}

func codePageOf(name string) (*charmap.Charmap, error) {
	if page := codePages[strings.ToLower(name)]; page != nil {
		return page, nil
	}
	return nil, fmt.Errorf("encoding %q is unknown: use one of %s; UTF-8 and UTF-16 need no name",
		name, strings.Join(slices.Sorted(maps.Keys(codePages)), ", "))
}
