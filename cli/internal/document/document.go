// Package document reads accords, founding documents and links. It also guesses the kind of a file from its first
// bytes, so that a command can say which file it got and which it expected.
package document

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"truceline/internal/exit"
	"truceline/treaty"
)

// Kind is a file type, described for error messages.
type Kind string

// The kinds of file that commands expect.
const (
	Founding   Kind = "a founding document"
	Draft      Kind = "an accord's draft (YAML)"
	Template   Kind = "an accord's template (YAML)"
	Card       Kind = "a nation's card"
	Government Kind = "a government's public keys"
	Signature  Kind = "a nation's signature of an accord"
	Verdict    Kind = "a verdict's ledger entry"
	Proof      Kind = "a proof"
	Policy     Kind = "a policy"
	Link       Kind = "a link between accords"

	Misbehaviour Kind = "a proof of misbehaviour"
	ZIP          Kind = "a ZIP archive or an office document"
)

// howToObtain maps a kind of file to advice on where to get one.
var howToObtain = map[Kind]string{
	Founding:   "truceline accord merge makes one, and every node shows its own at /v1/founding",
	Draft:      "truceline accord draft makes one",
	Card:       "truceline accord card makes one",
	Government: "truceline keys government makes it, as public.yaml",
	Signature:  "truceline accord sign makes one",
	Verdict:    "truceline verdict export makes it, with its proof and the policy",
	Proof:      "truceline verdict export makes it, as ID.tlog-proof",
	Policy:     "truceline accord policy makes it of the founding document",
}

// kindByContentType maps the content types that appear near the start of a document to their kinds.
var kindByContentType = map[treaty.ContentType]Kind{
	treaty.TypeAccord: Signature, treaty.TypeVerdict: Verdict,
	treaty.TypeHandover: "a government's handover", treaty.TypeAnswer: "a government's answer",
	treaty.TypeConsultation: "a consultation's ledger entry", treaty.TypeMisbehaviour: Misbehaviour,
}

// kindByPrefix lists the kinds of file that are recognized by their first bytes.
var kindByPrefix = []struct {
	with string
	kind Kind
}{
	{"c2sp.org/tlog-proof", Proof},
	{"Truceline private key", "a private key, which must not leave its machine"},
	{"# Truceline: a part of a nation's private keys", "a custodian's share of private keys"},
	{"# Truceline private key", "a private key, which must not leave its machine"},
	{"%PDF", "a PDF"},
	{"PK\x03\x04", ZIP},
	{"\x1f\x8b", "a compressed file (gzip)"},
	{"<<", ""}, // a merge key of YAML
	{"<", "a web page or XML"},
	{`{\rtf`, "a word processor's document (RTF)"},
	{"{", "JSON"},
}

// Of guesses the kind of a file from its content. It returns "" if it does not recognize the file.
func Of(b []byte) Kind {
	if len(bytes.TrimSpace(b)) == 0 {
		return "an empty file"
	}
	if b[0]>>5 == 5 { // a CBOR map
		if _, err := treaty.DecodeFounding(b); err == nil {
			return Founding
		}
		if _, err := treaty.DecodeLink(b); err == nil {
			return Link
		}
		return ""
	}
	for t, k := range kindByContentType {
		if bytes.Contains(b[:min(len(b), 128)], []byte(t)) {
			return k
		}
	}
	for _, f := range kindByPrefix {
		if bytes.HasPrefix(bytes.TrimSpace(b), []byte(f.with)) {
			return f.kind
		}
	}
	has := func(keys ...string) bool { // reports whether each key begins some line
		for _, k := range keys {
			if !bytes.HasPrefix(b, []byte(k)) && !bytes.Contains(b, []byte("\n"+k)) {
				return false
			}
		}
		return true
	}
	switch {
	case has("log ", "quorum "):
		return Policy
	case has("nation:", "founding:", "keys:"):
		return "a node's configuration (node.yaml)"
	case has("nation:", "keys:", "signature:"):
		return Card
	case has("nation:", "keys:"):
		return Government
	case has("origin:", "members:"):
		return Draft
	case has("origin:", "clauses:"):
		return Template
	}
	return ""
}

func isText(b []byte) bool {
	return utf8.Valid(b) &&
		!bytes.ContainsFunc(b, func(r rune) bool { return unicode.IsControl(r) && !unicode.IsSpace(r) })
}

// Wrong returns a usage error if the file is recognizably not of a wanted kind. It returns nil if the kind is wanted or
// unknown.
func Wrong(name string, b []byte, want ...Kind) error {
	is := Of(b)
	// A founding document is binary, so unrecognized text cannot be one. Other wanted kinds may be text.
	if is == "" && want[0] == Founding && isText(b) {
		is = "some other text"
	}
	if is == "" || slices.Contains(want, is) {
		return nil
	}
	var kinds []string
	for _, k := range want {
		kinds = append(kinds, strings.TrimSuffix(string(k), " (YAML)"))
	}
	how := ""
	if howToObtain[want[0]] != "" {
		how = ": " + howToObtain[want[0]]
	}
	return exit.Usagef("%s: this is %s, not %s%s", name, is, strings.Join(kinds, " or "), how)
}

// Explain improves err, the error from parsing a file. If the file is not of a wanted kind, Explain returns the error
// that [Wrong] gives. Otherwise it adds the file's name to err. It returns nil if err is nil.
func Explain(err error, name string, b []byte, want ...Kind) error {
	if err == nil {
		return nil
	}
	if wrong := Wrong(name, b, want...); wrong != nil {
		return wrong
	}
	return fmt.Errorf("%s: %w", name, err)
}
