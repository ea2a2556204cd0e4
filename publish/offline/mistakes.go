package offline

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"golang.org/x/mod/sumdb/note"

	"truceline/treaty"
)

// Users sometimes mix up or edit a verdict's files. The functions in this file recognize such mistakes, to give a
// better error than "invalid". They verify nothing; only Verify does.

// ErrFiles means that the files do not belong together. Nothing was checked.
var ErrFiles = errors.New("these files do not belong to one verdict")

// OtherNetwork returns an error that names both ledgers if the policy (the list of keys) belongs to a different network
// than the verdict. It returns nil if the policy is the right one. It also returns nil if the entry and the proof
// disagree about their network, because the error from Verify then describes the problem.
func OtherNetwork(entry, proof, policy []byte) error {
	_, checkpoint, _ := strings.Cut(string(proof), "\n\n")
	origin, _, _ := strings.Cut(checkpoint, "\n")
	_, accord, _, err := treaty.PeekVerdict(entry)
	p, errPolicy := readPolicy(policy)
	if err != nil || errPolicy != nil {
		return nil
	}
	key, err := treaty.LogVerifierKeyOf(origin, accord)
	if err != nil || key == p.log {
		return nil
	}
	log, err := note.NewVerifier(key)
	if err != nil {
		return nil
	}
	if _, err := note.Open([]byte(checkpoint), note.VerifierList(log)); err != nil {
		return nil
	}
	other := "another accord"
	if _, after, ok := strings.Cut(string(policy), "\n# accord "); ok && len(after) > 12 {
		other = "accord " + after[:12]
	}
	return fmt.Errorf("%w: the policy is for the ledger %s under %s, the verdict is in the ledger %s under accord %s: take the policy of that network",
		ErrFiles, p.origin, other, origin, accord.Short())
}

// Rewritten adds a likely cause to the error of a failed check, if the file shows damage by a mail program, an editor
// or FTP. Otherwise it returns err unchanged. Pass the file as it was checked, after Restore.
func Rewritten(err error, name string, b []byte) error {
	ends, changed := bytes.Count(b, []byte("\n")), bytes.Count(b, []byte("\r\n"))
	what := ""
	_, damage := restore(b)
	switch text := utf8.Valid(b); {
	case err == nil:
		return nil
	case damage != nil:
		what = damage.Error()
	// A binary entry may contain CRLF by chance, so it counts as converted only if every LF follows a CR.
	case changed > 0 && (text || changed == ends):
		what = "its line ends were changed to those of Windows (CRLF)"
	case text && bytes.HasPrefix(b, []byte("\uFEFF")):
		what = "an editor has put a byte-order mark before it"
	case bytes.HasPrefix(b, []byte("\xff\xfe")) || bytes.HasPrefix(b, []byte("\xfe\xff")):
		what = "an editor has saved it as UTF-16"
	default:
		return err
	}
	return fmt.Errorf("%s: %s: get the file again, as it was sent, and do not open it in an editor: %w", name, what,
		err)
}
