package keys

import (
	"bytes"
	"crypto"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"truceline/cli/internal/keyagent"
	"truceline/internal/durable"
	"truceline/treaty"
)

// Government reads the government's key from dir, or the spare key if the main one is absent.
func Government(dir string, net *treaty.Network) (*treaty.KeyFile, error) {
	for _, r := range governmentRoles {
		path := keyPath(dir, r)
		b, err := durable.ReadKey(path, treaty.MaxKeyFile)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if errors.Is(err, durable.ErrExposed) {
			return nil, fmt.Errorf("%w: if nobody has read it, chmod 600 %s; if somebody may have, answer with the other key", err, path)
		}
		if err != nil {
			return nil, err
		}
		var k *treaty.KeyFile
		for _, n := range net.Nations() { // try each nation, because ParseKeyFile checks the file's nation
			if k, err = treaty.ParseKeyFile(b, n, r); err == nil {
				return k, nil
			}
		}
		return nil, fmt.Errorf("%s: %w (a nation of accord %s is wanted)", path, err, net.Digest.Short())
	}
	return nil, fmt.Errorf("there is no %s in %s and no %s: name the folder that truceline keys government has made",
		filepath.Base(keyPath("", governmentRoles[0])), dir, filepath.Base(keyPath("", governmentRoles[1])))
}

// GovernmentSigner returns a government's nation and signing key, from an ssh-agent if one is named, or else from dir.
func GovernmentSigner(dir, agent string, net *treaty.Network) (treaty.Nation, crypto.Signer, error) {
	if agent == "" {
		k, err := Government(dir, net)
		if err != nil {
			return "", nil, err
		}
		return k.Nation, k.Private, nil
	}
	a := keyagent.New(strings.TrimPrefix(agent, keyagent.Prefix), keyagent.ForPerson)
	has, err := a.Keys()
	if err != nil {
		return "", nil, err
	}
	for _, m := range net.Accord.Members {
		for _, k := range m.Keys {
			isOurs := func(h keyagent.Key) bool { return bytes.Equal(h.Public, k.Public) }
			if slices.Contains(governmentRoles, k.Role) && slices.ContainsFunc(has, isOurs) {
				return m.Nation, a.Signer(k.Public), nil
			}
		}
	}
	return "", nil, fmt.Errorf("the key agent at %s has no government's key of accord %s: truceline keys load puts it there", agent, net.Digest.Short())
}
