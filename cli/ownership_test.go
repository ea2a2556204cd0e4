package cli_test

import (
	"bytes"
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"truceline/cli"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch files created by root that the service's account cannot read.
func TestRootSetsUpTheNodesAccount(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root can give files to another account")
	}
	const account = 65534
	first := treatytest.New(4)
	second := treatytest.Next(first, 4, nil)
	t.Chdir(t.TempDir())
	for name, f := range map[string]*treatytest.Fixture{"founding.cbor": first, "successor.cbor": second} {
		if err := os.WriteFile(name, f.Founding(), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Mkdir("n", 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.Chown("n", account, account); err != nil {
		t.Fatal(err)
	}
	writeKeys(t, "n/keys", first)
	writeKeys(t, "n/new-keys", second)
	writeKeys(t, "elsewhere", second)

	for _, c := range []struct {
		code int
		want string
		args string
	}{
		{0, "node.yaml", "node init --dir n --nation AUT --founding founding.cbor --keys n/keys"},
		{2, "move the folder into n", "node join successor.cbor --dir n --keys elsewhere"},
		{0, "node.yaml", "node join successor.cbor --dir n --keys n/new-keys"},
	} {
		var out bytes.Buffer
		code := cli.Run(context.Background(), strings.Fields(c.args), strings.NewReader(""), &out, &out)
		if code != c.code || !strings.Contains(out.String(), c.want) {
			t.Errorf("%s: exit code %d, want %d with %q:\n%s", c.args, code, c.code, c.want, &out)
		}
	}
	if err := filepath.WalkDir("n", func(name string, e fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := e.Info()
		if err == nil && info.Sys().(*syscall.Stat_t).Uid != account {
			t.Errorf("%s belongs to root", name)
		}
		return err
	}); err != nil {
		t.Error(err)
	}
}

// writeKeys writes AUT's three keys under an accord.
func writeKeys(t *testing.T, dir string, f *treatytest.Fixture) {
	t.Helper()
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	k := f.Keys["AUT"]
	for _, file := range []treaty.KeyFile{
		{Role: treaty.RoleTreaty, Private: k.Treaty},
		{Role: treaty.RoleCosign, Private: k.Cosign},
		{Role: treaty.RoleNode, Private: k.Node},
	} {
		file.Nation = "AUT"
		if err := os.WriteFile(filepath.Join(dir, file.Role.String()+".key"), file.Encode(), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}
