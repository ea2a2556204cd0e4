package cli_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"truceline/cli"
	"truceline/cli/internal/nodedir"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a successor's verdict that verifies without a chain of links to it, and an error that does not name the
// missing link.
func TestVerdictOfSuccessor(t *testing.T) {
	first := treatytest.NewWith(4, treatytest.Consulting)
	second := treatytest.Next(first, 5, nil)
	third := treatytest.Next(second, 4, nil)
	dir := t.TempDir()
	write := func(name string, b []byte) string {
		file := filepath.Join(dir, name)
		if err := os.WriteFile(file, b, 0o644); err != nil {
			t.Fatal(err)
		}
		return file
	}
	told := *treatytest.NewProven(4).Verdict
	entry := third.Net.VerdictEntry(&told)
	proof, _ := third.Prove(entry, 4)
	verdict := []string{write("entry", entry), write("proof", proof)}
	trusted, policy := write("founding.cbor", first.Founding()), write("policy.txt", first.Net.Policy())
	one, two := write("1.link", treaty.Encode(first.LinkTo(second))),
		write("2.link", treaty.Encode(second.LinkTo(third)))
	byGovernments := write("3.link", treaty.Encode(first.HandOver(second, 3)))
	for name, c := range map[string]struct {
		files []string
		code  int
		want  string
	}{
		"all links":            {[]string{two, trusted, one}, 0, "VERIFIED: BREACH"},
		"a dead network":       {[]string{trusted, byGovernments, two}, 0, "UNCONFIRMED by the predecessor's ledger"},
		"no links":             {[]string{trusted}, 2, "add the links that lead to it"},
		"the last is missing":  {[]string{trusted, one}, 1, "from accord " + second.Net.Digest.Short() + " on"},
		"the first is missing": {[]string{trusted, two}, 1, "from accord " + first.Net.Digest.Short() + " on"},
		"a policy alone":       {[]string{policy, one, two}, 2, "give its founding document"},
		"nothing trusted":      {[]string{one, two}, 2, "name the accord"},
	} {
		var out bytes.Buffer
		code := cli.Run(context.Background(), append(append([]string{"verdict", "verify"}, verdict...), c.files...),
			strings.NewReader(""), &out, &out)
		if code != c.code || !strings.Contains(out.String(), c.want) {
			t.Errorf("%s: exit code %d, want %d with %q:\n%s", name, code, c.code, c.want, &out)
		}
	}
}

// Would catch a handover that fails when the old network has lost its quorum and each government signs on its own
// machine.
func TestHandover(t *testing.T) {
	first := treatytest.NewWith(4, treatytest.Consulting)
	second := treatytest.Next(first, 4, nil)
	t.Chdir(t.TempDir())
	write := func(name string, b []byte) {
		if err := os.WriteFile(name, b, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	run := func(code int, want string, args ...string) {
		t.Helper()
		var out bytes.Buffer
		if got := cli.Run(context.Background(), args, strings.NewReader(""), &out, &out); got != code || !strings.Contains(out.String(), want) {
			t.Errorf("%s: exit code %d, want %d with %q:\n%s", strings.Join(args, " "), got, code, want, &out)
		}
	}
	_, last := first.Prove([]byte("the last entry"), 3)
	_, other := second.Prove([]byte("the last entry"), 3)
	write("founding.cbor", first.Founding())
	write("successor.cbor", second.Founding())
	write("checkpoint", last)
	write("other", other)
	history := []string{
		"accord", "history", "founding.cbor", "--next", "successor.cbor", "--checkpoint", "checkpoint",
		"--out", "next.link",
	}
	for _, k := range first.Net.Nations()[:3] {
		if err := os.Mkdir(string(k), 0o700); err != nil {
			t.Fatal(err)
		}
		write(string(k)+"/government.key",
			(&treaty.KeyFile{Nation: k, Role: treaty.RoleGovernment, Private: first.Keys[k].Government}).Encode())
		run(2, "other", "accord", "handover", "successor.cbor", "--before", "founding.cbor", "--checkpoint", "other",
			"--keys", string(k))
		if k == "CZE" {
			run(1, "2 governments", history...)
		}
		run(0, "after a ledger of 1 entries", "accord", "handover", "successor.cbor", "--before", "founding.cbor",
			"--checkpoint", "checkpoint", "--keys", string(k))
		history = append(history, "--handover", string(k)+".handover")
	}
	run(0, "UNCONFIRMED", history...)
	run(0, "UNCONFIRMED", "accord", "history", "founding.cbor", "next.link")
	run(2, "needs --from", "accord", "history", "founding.cbor", "--next", "successor.cbor")

	// Only the link, not the founding document, tells a node that the old network has ended.
	for dir, f := range map[string]*treatytest.Fixture{"old": first, "new": second} {
		if err := os.Mkdir(dir, 0o700); err != nil {
			t.Fatal(err)
		}
		k := f.Keys["AUT"]
		for role, private := range map[treaty.KeyRole]ed25519.PrivateKey{
			treaty.RoleTreaty: k.Treaty, treaty.RoleCosign: k.Cosign, treaty.RoleNode: k.Node,
		} {
			write(dir+"/"+role.String()+".key", (&treaty.KeyFile{Nation: "AUT", Role: role, Private: private}).Encode())
		}
	}
	run(0, "node.yaml", "node", "init", "--dir", "n", "--nation", "AUT", "--founding", "founding.cbor", "--keys", "old")
	run(0, "node.yaml", "node", "join", "successor.cbor", "--dir", "n", "--keys", "new")
	run(0, "handover.link", "node", "join", "next.link", "--dir", "n")
	accords, _, _, err := nodedir.Accords("n")
	if err != nil || len(accords) != 2 {
		t.Fatal(accords, err)
	}
	l, err := nodedir.HandoverLink(&accords[1])
	if err != nil {
		t.Fatal(err)
	}
	if h, err := first.Net.HandedOver(l); err != nil || h == nil || h.Accord != second.Net.Digest || h.Size != 1 {
		t.Errorf("the node has the handover %v, %v", h, err)
	}
}
