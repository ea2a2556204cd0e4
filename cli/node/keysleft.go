package node

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"truceline/cli/keys"
	"truceline/internal/keyagent"
	"truceline/treaty"
)

// keysLeft tells where the keys of an accord that has ended still lie; "": nowhere, or in an agent, which may have a
// person behind it and is not asked. Others that lie in their place by now are never named: they would be destroyed.
func keysLeft(net *treaty.Network, nation treaty.Nation, place string) func() string {
	its := sync.OnceValue(func() bool {
		k, err := keys.Load(place, nation)
		return err == nil && checkKeys(net, nation, k) == nil
	})
	return func() string {
		for _, name := range nodeKeyFiles {
			if _, err := os.Stat(filepath.Join(place, name)); err == nil && its() {
				return place
			}
		}
		return ""
	}
}

var nodeKeyFiles = []string{"treaty.key", "cosign.key", "node.key"}

// keysPresent returns a function that reports whether a folder has a node's key files. An agent is never asked.
func keysPresent(place string) func() bool {
	return func() bool {
		return strings.HasPrefix(place, keyagent.Prefix) || !slices.ContainsFunc(nodeKeyFiles, func(name string) bool {
			_, err := os.Stat(filepath.Join(place, name))
			return errors.Is(err, fs.ErrNotExist)
		})
	}
}
