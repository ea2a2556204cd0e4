package run

import (
	"crypto/ed25519"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"truceline/cli/internal/keyagent"
	"truceline/cli/internal/keys"
	"truceline/cli/internal/term"
	"truceline/internal/postquantum"
	"truceline/node"
	"truceline/treaty"
)

// loadKeys loads a node's keys and checks them against the accord. A missing ML-DSA-44 key gives only a warning,
// because finality does not need it.
func loadKeys(place string, net *treaty.Network, nation treaty.Nation, log *slog.Logger) (node.Keys, error) {
	listed := keys.Listed(net.Accord, nation)
	k, err := keys.LoadListed(place, nation, listed, keyagent.ForNode)
	if err == nil {
		err = CheckKeys(net, nation, k)
	}
	if err != nil || postquantum.Listed(listed) == nil {
		return k, err
	}
	if k.PostQuantum, err = keys.PostQuantum(place, nation, listed, keyagent.ForNode); err != nil {
		log.Warn("the node runs without its ML-DSA-44 key", slog.Any("error", err))
	}
	return k, nil
}

// CheckKeys returns an error unless the accord lists these keys for the nation.
func CheckKeys(net *treaty.Network, nation treaty.Nation, keys node.Keys) error {
	m, ok := net.Member(nation)
	if !ok {
		return fmt.Errorf("%w: %s; the members of accord %s are %s", treaty.ErrUnknownNation, nation,
			net.Digest.Short(), term.Join(net.Nations()))
	}
	var errs []error
	wrong := func(r treaty.KeyRole) {
		errs = append(errs, fmt.Errorf("%w: the %s key is not the one that accord %s lists for %s: "+
			"use the key whose card went into this accord", treaty.ErrWrongAccord, r, net.Digest.Short(), nation))
	}
	if _, err := treaty.NewSigner(net, nation, keys.Treaty); err != nil {
		wrong(treaty.RoleTreaty)
	}
	if !m.Cosign.Equal(keys.Cosign.Public().(ed25519.PublicKey)) {
		wrong(treaty.RoleCosign)
	}
	if !m.Node.Equal(keys.Identity().Public()) {
		wrong(treaty.RoleNode)
	}
	return errors.Join(errs...)
}

// keysLeft returns a function that locates the keys of an ended accord, so that the operator can destroy them. The
// function returns the keys' folder, or "" if the folder now holds other keys or none. The function never queries an
// ssh-agent, because the agent might prompt a person.
func keysLeft(net *treaty.Network, nation treaty.Nation, place string) func() string {
	belongToAccord := sync.OnceValue(func() bool {
		k, err := keys.Load(place, nation)
		return err == nil && CheckKeys(net, nation, k) == nil
	})
	return func() string {
		for _, name := range KeyFiles {
			if _, err := os.Stat(filepath.Join(place, name)); err == nil && belongToAccord() {
				return place
			}
		}
		return ""
	}
}

// KeyFiles are the files of a node's three Ed25519 keys.
var KeyFiles = []string{"treaty.key", "cosign.key", "node.key"}

// KeysPresent returns a function that reports whether the given folder holds a node's key files. If `place` names an
// ssh-agent instead of a folder, the function reports true without querying the agent.
func KeysPresent(place string) func() bool {
	return func() bool {
		return strings.HasPrefix(place, keyagent.Prefix) || !slices.ContainsFunc(KeyFiles, func(name string) bool {
			_, err := os.Stat(filepath.Join(place, name))
			return errors.Is(err, fs.ErrNotExist)
		})
	}
}
