package verify

import (
	"bytes"
	"fmt"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/document"
	"truceline/cli/internal/term"
	"truceline/publish/archive"
	"truceline/treaty"
)

// maxGenerations limits how many predecessors of a node's accord IfSuperseded examines.
const maxGenerations = 256

// IfSuperseded returns an error with advice if the node at `address` has moved on to a successor of the accord that
// --policy or --fingerprint names. Verification would then fail even though the node is honest. In all other cases
// IfSuperseded returns nil.
func IfSuperseded(c *ucli.Context, from archive.Source, address string) error {
	policy, typed := []byte(nil), document.OnlyLetters(c.String("fingerprint"))
	if file := c.String("policy"); file != "" {
		policy, _ = term.ReadFile(file, max(treaty.MaxPolicy, treaty.MaxFounding)) // the caller reports a bad file
		if net, err := treaty.VerifyFounding(policy); err == nil {
			policy = net.Policy()
		}
	}
	var newest treaty.Hash
	for path, i := archive.FoundingPath, 0; i < maxGenerations; i++ {
		b, err := from(c.Context, path, treaty.MaxFounding)
		if err != nil {
			return nil
		}
		net, err := treaty.VerifyFounding(b)
		if err != nil || net.Accord.Follows.IsZero() {
			return nil
		}
		if i == 0 {
			newest = net.Digest
		}
		before := net.Accord.Follows
		if bytes.Contains(policy, []byte("# accord "+before.String())) || typed == before.String() ||
			typed == document.OnlyLetters(before.Spoken()) {
			return fmt.Errorf("this node says that a successor of your accord is in force: %s.\n"+
				"To read your accord's ledger, ask %s/accords/%s\n"+
				"To verify the successor: truceline accord history FOUNDING --next %[2]s/accords/%[4]s --from %[2]s",
				newest.Short(), address, before, net.Digest)
		}
		path = "accords/" + before.String() + "/" + archive.FoundingPath
	}
	return nil
}
