package document

import (
	"fmt"
	"path/filepath"
	"strings"
	"unicode"
	"unicode/utf8"

	"truceline/cli/internal/term"
	"truceline/internal/durable"
	"truceline/internal/exit"
	"truceline/sensorio/textio"
	"truceline/treaty"
	"truceline/treaty/accordfile"
)

// ReadAccord reads an accord from its YAML or from a founding document. The returned founding document is nil for YAML.
func ReadAccord(file string) (*treaty.Accord, *treaty.Founding, error) {
	b, err := term.ReadFile(file, max(treaty.MaxAccordFile, treaty.MaxFounding))
	if err != nil {
		return nil, nil, err
	}
	if isFounding(b) {
		f, err := treaty.DecodeFounding(b)
		if err != nil {
			return nil, nil, exit.BadInput(Explain(err, file, b, Founding))
		}
		a, err := treaty.DecodeAccord(f.Accord)
		if err != nil {
			return nil, nil, exit.BadInput(fmt.Errorf("%s: %w", file, err))
		}
		return a, f, nil
	}
	a, err := accordfile.Parse(b, Includes(file))
	if err != nil {
		return nil, nil, exit.BadInput(Explain(err, file, b, Draft, Founding))
	}
	return a, nil, nil
}

// ReadNetwork reads a founding document and verifies its signatures. It also accepts an unsigned accord file, which the
// user must then trust.
func ReadNetwork(file string) (*treaty.Network, error) {
	a, f, err := ReadAccord(file)
	if err != nil {
		return nil, err
	}
	var net *treaty.Network
	if f != nil {
		net, err = treaty.VerifyFounding(f.Encode())
	} else {
		net, err = treaty.NewNetwork(a)
	}
	if err != nil {
		return nil, exit.BadInput(fmt.Errorf("%s: %w", file, err))
	}
	return net, nil
}

// isFounding reports whether b may be a founding document. The first byte of a CBOR map cannot begin UTF-8 text such as
// YAML.
func isFounding(b []byte) bool { return len(b) > 0 && b[0]&0xc0 == 0x80 }

// IsAccordText reports whether b may be an accord's YAML, as opposed to a founding document, damaged or not.
func IsAccordText(b []byte) bool { return !isFounding(b) && utf8.Valid(b) }

// Includes returns a reader for the files that an accord file names. They must be in its folder or below.
func Includes(accord string) func(string) ([]byte, error) {
	return func(name string) ([]byte, error) {
		if !filepath.IsLocal(name) {
			return nil, fmt.Errorf("%q leads out of the accord's folder: put the file into that folder", name)
		}
		b, err := durable.ReadFile(filepath.Join(filepath.Dir(accord), name), treaty.MaxAccordFile)
		return textio.Convert(b), err
	}
}

// FoundingIn verifies a founding document and returns its network. It returns nil for any other kind of file.
func FoundingIn(file string, b []byte) (*treaty.Network, error) {
	if len(b) == 0 || b[0]>>5 != 5 { // not a CBOR map, so neither a founding document nor a link
		return nil, nil
	}
	net, err := treaty.VerifyFounding(b)
	if err != nil {
		return nil, exit.BadInput(Explain(err, file, b, Founding))
	}
	return net, nil
}

// OnlyLetters returns a fingerprint in lower case and without separators: spaces, dashes, commas, line breaks.
func OnlyLetters(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, s)
}

// SplitLinks decodes the files that are links, and returns the names of the others.
func SplitLinks(files []string) (others []string, links []*treaty.Link, err error) {
	for _, name := range files {
		b, err := term.ReadFile(name, max(treaty.MaxLink, treaty.MaxAccordFile))
		if err != nil {
			return nil, nil, err
		}
		if l, err := treaty.DecodeLink(b); err == nil {
			links = append(links, l)
		} else {
			others = append(others, name)
		}
	}
	return others, links, nil
}
