package consultation

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/keys"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a file that an Ed25519 key can decrypt, that reveals the number of recipients, or that is encrypted to a
// key that the named government has not signed.
func TestHybridRecipients(t *testing.T) {
	f := treatytest.NewWith(treaty.MaxNations, treatytest.ConsultingNewest)
	t.Chdir(t.TempDir())
	write := func(path string, b []byte) {
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, b, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	read := func(path string) []byte {
		b, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	run := func(want, line string) {
		t.Helper()
		var out bytes.Buffer
		app := &ucli.App{
			Name: "truceline", Commands: []*ucli.Command{Command(), keys.Command()}, Writer: &out, ErrWriter: &out,
			ExitErrHandler: func(*ucli.Context, error) {},
		}
		if err := app.RunContext(t.Context(), strings.Fields("truceline "+line)); err != nil {
			out.WriteString(err.Error())
		}
		if !strings.Contains(out.String(), want) {
			t.Fatalf("%s: want %q:\n%s", line, want, &out)
		}
	}
	write("founding.cbor", f.Founding())
	write("measures.txt", []byte(strings.Repeat("Three ships. ", 4_000)))
	for _, k := range f.Net.Nations()[:3] {
		n := string(k)
		write(n+"/government.key",
			(&treaty.KeyFile{Nation: k, Role: treaty.RoleGovernment, Private: f.Keys[k].Government}).Encode())
		run(n+".recipient", "keys post-quantum --nation "+n+" --dir "+n)
	}
	answer := "consultation answer --stance affirm --mandate not-needed --founding founding.cbor --keys AUT " +
		"--confidential measures.txt --to BEL "
	folder := " " + askedCase(t, f)
	open := "consultation read --founding founding.cbor --keys "

	run("BEL.recipient is missing", answer+"--recipients to --out a"+folder)
	write("to/BEL.recipient", read("CZE/CZE.recipient"))
	run("no government key that the accord lists for BEL", answer+"--recipients to --out a"+folder)
	write("to/BEL.recipient", bytes.ReplaceAll(read("BEL/BEL.recipient"), []byte("\n"), []byte("\r\n")))
	run("a.age", answer+"--recipients to --out a"+folder)
	file := read("a.age")
	n := bytes.Count(file, []byte("\n-> mlkem768x25519 "))
	if n != f.Net.N || bytes.Contains(file, []byte("ssh-ed25519")) {
		t.Errorf("%d hybrid stanzas, want %d and no other", n, f.Net.N)
	}
	run("Three ships.", open+"BEL a.age")
	run("was not written for CZE", open+"CZE a.age")

	run("AUT/BEL.recipient is missing", answer+"--out b"+folder)
	write("AUT/BEL.recipient", read("BEL/BEL.recipient"))
	run("b.age", answer+"--out b"+folder)
	run("Three ships.", open+"BEL b.age")
	if err := os.Remove("BEL/confidential.key"); err != nil {
		t.Fatal(err)
	}
	run("has no confidential.key", open+"BEL a.age")
}
