package textio

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"truceline/treaty"
)

// ErrCodePage is what a format that takes the name of an encoding can help with.
var ErrCodePage = errors.New("not UTF-8")

// Decode makes a whole message UTF-8, as NewReader does. What is in no Unicode encoding is read by the code page of
// that name, such as windows-1251; without one ("") it is refused. The message itself is not changed, and comes back
// where nothing is to be done.
func Decode(message []byte, codePage string) ([]byte, error) {
	text := message
	if n := len(text); n > 1 && (text[0] >= utf8.RuneSelf || text[0] == 0 || text[1] == 0) || bytes.IndexByte(text, '\r') >= 0 {
		text, _ = io.ReadAll(NewReader(bytes.NewReader(message))) // nothing in memory fails to be read
	}
	if utf8.Valid(text) {
		return text, nil
	}
	if codePage == "" {
		return nil, fmt.Errorf(
			"%w: %s is %w, and its code page is not known: save it as UTF-8 (in Excel: CSV UTF-8)", treaty.ErrMalformed,
			sample(text), ErrCodePage,
		)
	}
	return fromCodePage(text, codePage)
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

// Head is what a text begins with, of which head are the first bytes, for telling formats apart. It may end with half a
// letter.
func Head(head []byte) []byte {
	text, _ := io.ReadAll(NewReader(bytes.NewReader(head)))
	return text
}

// sample is the word around the first byte that is not UTF-8.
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

// CheckCodePage refuses a name that Decode does not know; "" is none.
func CheckCodePage(name string) error {
	if name == "" {
		return nil
	}
	_, err := codePageOf(name)
	return err
}

// codePages are those in which ordinary programs of Windows, DOS, Unix and old Macs save text, where ASCII is as in
// UTF-8.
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
