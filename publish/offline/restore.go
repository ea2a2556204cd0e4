package offline

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"mime/quotedprintable"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"truceline/sensorio/textio"
	"truceline/treaty"
)

// Mail programs, editors and git alter files that they treat as text. The signatures cover a checkpoint's text and the
// hashes, not the layout of the file, so the layout can be restored. The result is then verified as strictly as any
// other file, so a wrong restoration cannot make a false proof pass.

const proofHeader = "c2sp.org/tlog-proof"

var (
	hashText      = regexp.MustCompile(`^[A-Za-z0-9+/]{43}=$`)
	numberText    = regexp.MustCompile(`^[0-9]+$`)
	signatureDash = regexp.MustCompile(`^[^A-Za-z0-9+/=]+$`) // an em dash in any code page, or its replacement
	policyLine    = regexp.MustCompile(`^(#|(log|witness|group|quorum)\s)`)
)

// Restore returns a proof, checkpoint, policy or verdict as a node wrote it, undoing changes to its encoding, line
// endings, spacing and e-mail quoting. It returns other files, and those too damaged to restore, unchanged.
func Restore(b []byte) []byte {
	restored, err := restore(b)
	if err != nil {
		return b
	}
	return restored
}

// restore is like Restore, but returns the reason why a file cannot be restored.
func restore(b []byte) ([]byte, error) {
	if bytes.Contains(b[:min(len(b), 128)], []byte(treaty.TypeVerdict)) {
		return restoreVerdict(b)
	}
	if len(b) == 0 || b[0]>>5 == 5 { // a CBOR map: a founding document or a link
		return b, nil
	}
	lines := textLines(b)
	words := strings.Fields(strings.Join(lines, "\n"))
	header := slices.IndexFunc(words, func(w string) bool { return strings.HasPrefix(w, proofHeader) })
	switch {
	case header == 0:
		return restoreProof(words)
	// a consistency proof to a post-quantum checkpoint
	case len(words) > 2 && words[0] == "old" && numberText.MatchString(words[1]):
		return restoreHashes(fmt.Appendf(nil, "old %s\n", words[1]), words[2:])
	case header > 0:
		return nil, errors.New("other text precedes the proof")
	case len(words) > 3 && numberText.MatchString(words[1]) && hashText.MatchString(words[2]):
		return restoreCheckpoint(words)
	case slices.ContainsFunc(lines, func(l string) bool { return strings.HasPrefix(l, policyTitle) }):
		return restorePolicy(lines)
	}
	return b, nil
}

// textLines decodes a text and returns its lines, without blank lines, indentation, or the ">" marks of an e-mail
// reply.
func textLines(b []byte) (lines []string) {
	text := textio.Convert(b)
	if bytes.Contains(text, []byte("=E2=80=94")) { // an em dash in quoted-printable
		if decoded, err := io.ReadAll(quotedprintable.NewReader(bytes.NewReader(text))); err == nil {
			text = decoded
		}
	}
	for l := range strings.Lines(string(text)) {
		l = strings.TrimSpace(strings.TrimLeft(l, "> \t\uFEFF"))
		if l != "" {
			lines = append(lines, l)
		}
	}
	return lines
}

// restoreProof rebuilds a proof from its whitespace-separated words: header, index, hashes and checkpoint.
func restoreProof(words []string) ([]byte, error) {
	if len(words) < 3 || words[1] != "index" {
		return nil, errProofCut
	}
	return restoreHashes(fmt.Appendf(nil, "%s\nindex %s\n", words[0], words[2]), words[3:])
}

var errProofCut = errors.New("the proof is cut short, or has lost its index or signatures")

// restoreHashes appends the hashes and the checkpoint of a proof to out.
func restoreHashes(out []byte, words []string) ([]byte, error) {
	checkpoint := slices.IndexFunc(words, signatureDash.MatchString) - 3
	if checkpoint < 0 {
		return nil, errProofCut
	}
	for _, h := range words[:checkpoint] {
		if !hashText.MatchString(h) {
			return nil, fmt.Errorf("%.20q is not a hash, which the proof needs here", h)
		}
		out = append(append(out, h...), '\n')
	}
	note, err := restoreCheckpoint(words[checkpoint:])
	return append(append(out, '\n'), note...), err
}

// restoreCheckpoint rebuilds a checkpoint from its words: origin, size, root and signatures. It rejoins a signature
// that was wrapped over several lines.
func restoreCheckpoint(words []string) ([]byte, error) {
	out := fmt.Appendf(nil, "%s\n%s\n%s\n\n", words[0], words[1], words[2])
	for rest := words[3:]; len(rest) > 0; {
		end := 1 + slices.IndexFunc(rest[1:], signatureDash.MatchString)
		if end == 0 {
			end = len(rest)
		}
		signature := strings.Join(rest[min(2, end):end], "")
		raw, err := base64.StdEncoding.DecodeString(signature)
		if err != nil || len(raw) < 64 || !signatureDash.MatchString(rest[0]) {
			return nil, fmt.Errorf("a signature is cut short, or other text was added, near %.40q",
				strings.Join(rest[:end], " "))
		}
		out, rest = fmt.Appendf(out, "— %s %s\n", rest[1], signature), rest[end:]
	}
	return out, nil
}

func restorePolicy(lines []string) ([]byte, error) {
	for i, l := range lines {
		if !utf8.ValidString(l) {
			return nil, errors.New("the policy was saved in a code page, not as UTF-8")
		}
		if !strings.HasPrefix(l, policyTitle) { // the accord's name may have any spacing
			lines[i] = strings.Join(strings.Fields(l), " ")
		}
		if !policyLine.MatchString(lines[i]) {
			return nil, fmt.Errorf("long lines of the policy were wrapped, or other text was added, at %.40q", l)
		}
	}
	return []byte(strings.Join(lines, "\n") + "\n"), nil
}

// restoreVerdict undoes changed line endings in a verdict's binary entry, and removes an added byte-order mark or
// trailing newline.
func restoreVerdict(b []byte) ([]byte, error) {
	bare := bytes.TrimPrefix(b, []byte("\uFEFF"))
	unix := bytes.ReplaceAll(bare, []byte("\r\n"), []byte("\n"))
	for _, entry := range [][]byte{bare, unix, bytes.TrimRight(bare, "\r\n"), bytes.TrimRight(unix, "\r\n")} {
		if _, _, _, err := treaty.PeekVerdict(entry); err == nil {
			return entry, nil
		}
	}
	if utf8.Valid(b) {
		return nil, errors.New("this binary file was saved as text")
	}
	return b, nil
}
