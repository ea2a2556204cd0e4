package cli_test

import (
	"os"
	"path/filepath"

	"github.com/rogpeppe/go-internal/testscript"

	"truceline/cli/internal/keyagent"
	"truceline/treaty"
)

// cards implements the script command "cards NATION KEYS SOCKET". It loads a nation's keys into an agent, with comments
// like those of smart cards.
func cards(ts *testscript.TestScript, _ bool, args []string) {
	for _, r := range []treaty.KeyRole{treaty.RoleTreaty, treaty.RoleCosign, treaty.RoleNode} {
		b, err := os.ReadFile(ts.MkAbs(filepath.Join(args[1], r.String()+".key")))
		ts.Check(err)
		k, err := treaty.ParseKeyFile(b, treaty.Nation(args[0]), r)
		ts.Check(err)
		ts.Check(keyagent.New(ts.MkAbs(args[2]), keyagent.ForPerson).Add(k.Private, "cardno:"+r.String()))
	}
}
