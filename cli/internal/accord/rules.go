package accord

import (
	"os"
	"path/filepath"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/term"
	"truceline/publish/view"
	"truceline/treaty"
)

// chooseRules lowers the version of the rules in the successor accord `next` to the newest version that every member's
// program supports, but never below the version in force. It returns the members that do not support the version that
// `next` originally had.
func chooseRules(next, before *treaty.Accord, members []view.Member) (older []treaty.Nation) {
	newest := next.Policy.Rules
	for _, m := range members {
		reads := uint32(0) // a member that has announced no version counts as version 0
		if m.Rules != nil {
			reads = *m.Rules
		}
		if reads < newest {
			older = append(older, m.Nation)
			next.Policy.Rules = min(next.Policy.Rules, reads)
		}
	}
	next.Policy.Rules = max(next.Policy.Rules, before.Policy.Rules)
	return older
}

// rulesForAll asks a node which versions of the rules the members support, and then calls chooseRules. `at` is the
// node's URL or folder. If `at` is a file instead, or if the node withholds the versions, the successor keeps the rules
// in force.
func rulesForAll(c *ucli.Context, next, before *treaty.Accord, at string) (older []treaty.Nation, err error) {
	newest := next.Policy.Rules
	if newest <= before.Policy.Rules {
		return nil, nil
	}
	// If the accord has a public log, a node's public site withholds the members' versions.
	if canAsk := isNodeFolder(at) || strings.Contains(at, "://") && !before.Policy.HasPublicLog(); !canAsk {
		next.Policy.Rules = before.Policy.Rules
		term.Note(c, "It keeps rules %d. For rules %d name your node's folder in place of %s: "+
			"the node knows which rules the members support.\n", before.Policy.Rules, newest, at)
		return nil, nil
	}
	cl, err := client.New(at)
	if err != nil {
		return nil, err
	}
	var v view.Network
	if err := cl.Read(c.Context, "/v1/network", &v); err != nil {
		return nil, err
	}
	if older = chooseRules(next, before, v.Members); len(older) > 0 {
		term.Note(c, "It has rules %d, not %d: the programs of %s do not support the newer rules, "+
			"or their nodes are offline. Once they have upgraded, amend again.\n",
			next.Policy.Rules, newest, term.Join(older))
	}
	return older, nil
}

func isNodeFolder(path string) bool {
	_, err := os.Stat(filepath.Join(path, nodedir.NodeFile))
	return err == nil
}
