package reader_test

import (
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"truceline/internal/liar"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a verified list that stays on a replaced ledger, that cannot reach the earlier one, or that follows a node
// to an accord without a link.
func TestListFollowsTheLink(t *testing.T) {
	t.Chdir(t.TempDir())
	old := newLog(treatytest.New(4))
	next := newLog(treatytest.NextOf(old.Fixture, treaty.TimeOf(time.Now().Add(-time.Hour)), old.Net.Nations(), nil))
	earlier, later := old.judge("A", nil).String(), next.judge("B", nil).String()
	unlinked := newMachine(t, old, next)
	old.name(next)
	both := newMachine(t, old, next)
	denying := &liar.Proxy{Node: both}
	denying.Tell(liar.Known["the accord has no successor"])
	for name, b := range map[string][]byte{
		"old.cbor": old.Founding(), "old.txt": old.Net.Policy(),
		"next.cbor": next.Founding(),
	} {
		if err := os.WriteFile(name, b, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	const followed = "Signed records link it"
	atOld, atNext := "/accords/"+old.Net.Digest.String(), "/accords/"+next.Net.Digest.String()
	for i, x := range []struct {
		node               http.Handler
		below, flag, value string
		id, says           string
	}{
		{both, "", "--policy", "old.cbor", later, followed},
		{both, "", "--policy", "old.txt", later, followed},
		{both, "", "--fingerprint", old.Net.Digest.Fingerprint(), later, followed},
		{denying, "", "--policy", "old.cbor", later, followed},
		{both, "", "--fingerprint", next.Net.Digest.Spoken(), later, "The earlier accord"},
		{both, atOld, "--policy", "next.cbor", earlier, "takes over at"},
		{both, atOld, "--fingerprint", next.Net.Digest.String(), earlier, followed},
		{newMachine(t, old), "", "--policy", "old.cbor", "", "add " + atOld + " to --from"},
		{newMachine(t, next), "", "--policy", "old.cbor", "", "lacks the ledger of yours"},
		{unlinked, "", "--policy", "old.cbor", earlier, "VERIFIED: all 1 verdicts"},
		{unlinked, atNext, "--policy", "old.cbor", "", "no verified link leads"},
	} {
		code, out, notes := run(t, "verdict", "list", "--from", listen(t, x.node)+x.below, x.flag, x.value,
			"--checkpoint", t.TempDir()+"/seen")
		if (code == 0) != (x.id != "") || !strings.Contains(out, x.id) || !strings.Contains(notes, x.says) {
			t.Errorf("case %d:\n%s%s", i, out, notes)
		}
	}
}

// Would catch a reader's own mistake that is reported as a failed verification, and so blamed on the node.
func TestMistakesAreTheReaders(t *testing.T) {
	t.Chdir(t.TempDir())
	l := newLog(treatytest.New(4))
	must(0, os.WriteFile("founding.cbor", l.Founding(), 0o644))
	node, hex, words := listen(t, newMachine(t, l)), l.Net.Digest.String(), l.Net.Digest.Spoken()
	portal := listen(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_,
			_ = w.Write([]byte("<html>"))
	}))
	mistyped := func(s string, i int, a, b string) string {
		if s[i:i+1] == a {
			a = b
		}
		return s[:i] + a + s[i+1:]
	}
	for _, x := range []struct {
		from, flag, value string
		code              int
		says              string
	}{
		{node, "--fingerprint", mistyped(hex, 41, "0", "1"), 2, "compare group 11"},
		{node, "--fingerprint", mistyped(words, 6, "b", "d"), 2, "compare group 2"},
		{node, "--fingerprint", hex[1:], 2, "want 16 groups"},
		{node, "--policy", "", 2, "give either"},
		{node + "/accords/" + hex[1:], "--fingerprint", hex, 2, "64 characters"},
		{node + "/verify", "--fingerprint", hex, 3, "no node answers"},
		{node + "/verify", "--policy", "founding.cbor", 3, "no node answers"},
		{portal, "--fingerprint", hex, 3, "sign in"},
		{portal, "--policy", "founding.cbor", 3, "sign in"},
	} {
		code, _, notes := run(t, "verdict", "list", "--from", x.from, x.flag, x.value)
		if code != x.code || !strings.Contains(notes, x.says) || strings.Contains(notes, "VERIFIED") {
			t.Errorf("%v: exit code %d: %s", x, code, notes)
		}
	}
}
