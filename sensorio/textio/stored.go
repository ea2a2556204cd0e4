package textio

import (
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
)

// Stored converts UTF-32, and UTF-16 without a byte-order mark, to UTF-8. It returns other text unchanged. Raw logs and
// filed exhibits can hold both forms and must stay readable, so the decoders of messages and exhibits call it.
func Stored(b []byte) []byte {
	if len(b) < 4 {
		return b
	}
	ascii := func(c byte) bool { return c != 0 && c < utf8.RuneSelf }
	little, zeros := ascii(b[0]) && b[1] == 0, b[2] == 0 && b[3] == 0
	var e encoding.Encoding
	switch {
	case zeros && (little || b[0] == 0xff && b[1] == 0xfe):
		e = utf32.UTF32(utf32.LittleEndian, utf32.UseBOM)
	case !zeros && b[0] == 0 && b[1] == 0:
		e = utf32.UTF32(utf32.BigEndian, utf32.UseBOM)
	case little:
		e = unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)
	case b[0] == 0 && ascii(b[1]):
		e = unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)
	default:
		return b
	}
	text, _ := e.NewDecoder().Bytes(b) // invalid units become U+FFFD
	return text
}

// DecodeMessage is like Decode for text that may have been stored: a sensor's message, or an exhibit. It leaves zero
// bytes to the format's parser.
func DecodeMessage(message []byte, codePage string) ([]byte, error) {
	return toUTF8(Convert(Stored(message)), codePage)
}
