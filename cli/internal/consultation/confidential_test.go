package consultation

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"filippo.io/age"
	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/hybrid"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch confidential measures that a non-recipient can decrypt, that a recipient cannot, or that do not belong to
// the signed answer.
func TestConfidentialMeasures(t *testing.T) {
	f := treatytest.NewWith(4, treatytest.ConsultingNewest)
	dir := t.TempDir()
	in := func(parts ...string) string { return filepath.Join(append([]string{dir}, parts...)...) }
	write := func(path string, b []byte) {
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, b, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write(in("founding.cbor"), f.Founding())
	write(in("measures.txt"), []byte("\uFEFFThree ships.\r\nNo bread.\r\n"))
	for _, n := range []treaty.Nation{"AUT", "BEL", "CZE"} {
		write(in(string(n), "government.key"),
			(&treaty.KeyFile{Nation: n, Role: treaty.RoleGovernment, Private: f.Keys[n].Government}).Encode())
	}
	write(in("DNK", "government-spare.key"),
		(&treaty.KeyFile{Nation: "DNK", Role: treaty.RoleSpare, Private: f.Keys["DNK"].Spare}).Encode())
	for _, n := range f.Net.Nations() {
		key, err := age.GenerateHybridIdentity()
		if err != nil {
			t.Fatal(err)
		}
		write(in(string(n), hybrid.KeyFileName), hybrid.EncodeKey(n, key))
		write(in("AUT", hybrid.RecipientFileName(n)),
			hybrid.SignRecipient(&treaty.KeyFile{Nation: n, Private: f.Keys[n].Government}, key.Recipient()))
	}
	run := func(args ...string) (string, error) {
		var out, notes bytes.Buffer
		app := &ucli.App{
			Name: "truceline", Commands: []*ucli.Command{Command()}, Writer: &out, ErrWriter: &notes,
			ExitErrHandler: func(*ucli.Context, error) {},
		}
		err := app.RunContext(t.Context(), append([]string{"truceline", "consultation"}, args...))
		return out.String(), err
	}
	answer := []string{
		"answer", "--stance", "affirm", "--mandate", "not-needed", "--founding", in("founding.cbor"),
		"--keys", in("AUT"),
	}
	said, err := run(append(answer, "--office", "Ministry of Foreign Affairs", "--person", "The minister", "--article",
		"5", "--confidential", in("measures.txt"),
		"--to", "bel,DNK", "--json", "--out", in("a"), askedCase(t, f))...)
	if err != nil {
		t.Fatalf("%v: %s", err, said)
	}
	var got struct {
		Answer       treaty.Answer
		Confidential string
	}
	if err := json.Unmarshal([]byte(said), &got); err != nil || got.Answer.Confidential.IsZero() || got.Answer.Person != "The minister" || got.Confidential != in("a.age") {
		t.Errorf("%v: %s", err, said)
	}
	for nation, wanted := range map[string]string{
		"BEL": "AUT, in answer", "DNK": "Three ships.\n",
		"CZE": "was not written for CZE",
	} {
		said, err := run("read", "--keys", in(nation), "--founding", in("founding.cbor"), in("a.age"))
		if err != nil {
			said += err.Error()
		}
		if !strings.Contains(said, wanted) || nation == "CZE" && err == nil {
			t.Errorf("%s reads %q, want %q", nation, said, wanted)
		}
	}
	for wanted, more := range map[string][]string{
		"give both": {"--to", "BEL"}, "XXX is not a member": {"--confidential", in("measures.txt"), "--to", "XXX"},
	} {
		if said, err := run(append(append(append(answer, "--out", in("b")), more...), askedCase(t, f))...); err == nil || !strings.Contains(said+err.Error(), wanted) {
			t.Errorf("%v: %s %v, want %q", more, said, err, wanted)
		}
	}
}
