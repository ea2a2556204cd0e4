package node

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/keyagent"
	"truceline/cli/internal/keys"
	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/run"
	"truceline/internal/postquantum"
	"truceline/node/backup"
	"truceline/treaty"
)

// A backup has no signing key, so the operator keeps a copy of the keys offline, and names it with restore --keys.

// hasNewKeys reports whether an accord lists other keys for a nation's node than its predecessor does.
func hasNewKeys(net, before *treaty.Network, nation treaty.Nation) bool {
	ofNode := func(n *treaty.Network) []treaty.Key {
		return slices.DeleteFunc(slices.Clone(keys.Listed(n.Accord, nation)), isGovernments)
	}
	return !reflect.DeepEqual(ofNode(net), ofNode(before))
}

func isGovernments(k treaty.Key) bool {
	return k.Role == treaty.RoleGovernment || k.Role == treaty.RoleSpare
}

// checkKeysIn returns an error unless a folder or an agent has the keys that an accord lists for its node.
func checkKeysIn(place string, a *nodedir.Accord) error {
	nation := a.File.Nation
	k, err := keys.LoadListed(place, nation, keys.Listed(a.Net.Accord, nation), keyagent.ForPerson)
	if err != nil {
		return err
	}
	return run.CheckKeys(a.Net, nation, k)
}

// keyFolders returns those of the given places that are folders with a node's keys.
func keyFolders(places []string) []string {
	return slices.DeleteFunc(slices.Clone(places), func(place string) bool {
		return strings.HasPrefix(place, keyagent.Prefix) || !run.KeysPresent(place)()
	})
}

// hasNodeKey reports whether a place is a folder with a node key, which opens a backup even without the other keys.
func hasNodeKey(place string) bool {
	_, err := os.Stat(filepath.Join(place, nodeKeyFile))
	return err == nil
}

// checkCopy returns an error unless one of the folders has all keys of a backup's active accord, or of a later one in
// dir. The keys in dir prove nothing, because they are lost with its disk.
func checkCopy(dir string, active backup.Info, offline []string) error {
	first, err := nodedir.InBackup(dir, active.Accord, active.Files)
	if err != nil || !slices.ContainsFunc(offline, hasNodeKey) {
		return nil // wouldStart reports the error
	}
	joined, _, _, _ := nodedir.Accords(dir) // the backup's accord suffices
	for _, a := range append(joined, *first) {
		if a.Net.Accord.Founded >= first.Net.Accord.Founded &&
			slices.ContainsFunc(offline, func(from string) bool { return hasAllKeys(from, &a) }) {
			return nil
		}
	}
	return fmt.Errorf("--keys names no complete copy of the keys for accord %s: copy all files of their folder again",
		active.Accord.Short())
}

// keysToRestore returns the folder among `offline` from which a restore copies an accord's keys. It returns "" if the
// keys are in place, belong outside the node's folder, or are not offered.
func keysToRestore(dir string, a *nodedir.Accord, offline []string) string {
	if place := nodedir.KeyPlace(dir, a.File.Keys); run.KeysPresent(place)() || !within(dir, place) {
		return ""
	}
	for _, from := range keyFolders(offline) {
		if checkKeysIn(from, a) == nil {
			return from
		}
	}
	return ""
}

// restoreKeys copies the missing keys of the accords that have not ended from the folders of --keys.
func restoreKeys(c *ucli.Context, dir string) error {
	accords, _, _, err := nodedir.Accords(dir)
	for _, a := range accords {
		if from := keysToRestore(dir, &a, c.StringSlice("keys")); from != "" && !a.Ended {
			err = errors.Join(err, copyKeys(c, dir, from, nodedir.KeyPlace(dir, a.File.Keys)))
		}
	}
	return err
}

// confirmOfflineCopy ends the alarm about new keys if a folder of --keys is a complete copy of them. It returns an
// error if the alarm remains.
func confirmOfflineCopy(c *ucli.Context, dir string) error {
	digest, offline := nodedir.UncopiedKeys(dir), keyFolders(c.StringSlice("keys"))
	if digest == "" || len(offline) == 0 {
		return nil
	}
	accords, _, _, err := nodedir.Accords(dir)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(accords, func(a nodedir.Accord) bool { return a.File.Accord == digest })
	if i >= 0 && !slices.ContainsFunc(offline, func(from string) bool { return isOfflineCopy(from, dir, &accords[i]) }) {
		return fmt.Errorf("--keys names no copy of the new keys: copy all files of %s to a place outside %s",
			nodedir.KeyPlace(dir, accords[i].File.Keys), dir)
	}
	command.Advise(c, "The copy has the new keys. Take it offline.\n")
	return nodedir.ClearUncopiedKeys(dir)
}

// isOfflineCopy reports whether a folder has all keys of an accord's node, and would outlast the node's own.
func isOfflineCopy(from, dir string, a *nodedir.Accord) bool {
	own, _ := os.Stat(filepath.Join(nodedir.KeyPlace(dir, a.File.Keys), nodeKeyFile))
	copied, _ := os.Stat(filepath.Join(from, nodeKeyFile))
	return !within(dir, from) && !os.SameFile(own, copied) && hasAllKeys(from, a)
}

// hasAllKeys reports whether a folder has the keys of an accord's node, the post-quantum key included.
func hasAllKeys(from string, a *nodedir.Accord) bool {
	if checkKeysIn(from, a) != nil {
		return false
	}
	listed := keys.Listed(a.Net.Accord, a.File.Nation)
	if postquantum.Listed(listed) == nil {
		return true
	}
	key, _ := keys.PostQuantum(from, a.File.Nation, listed, keyagent.ForPerson) // an unreadable key is no copy
	return key != nil && bytes.Equal(postquantum.Public(key).Public, postquantum.Listed(listed))
}
