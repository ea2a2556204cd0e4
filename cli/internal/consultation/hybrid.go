package consultation

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"path/filepath"
	"strings"

	"filippo.io/age"

	"truceline/cli/internal/hybrid"
	"truceline/cli/internal/keys"
	"truceline/internal/durable"
	"truceline/treaty"
)

// hybridRecipients returns the post-quantum encryption keys (hybrid age recipients) of the given governments, from
// their files in dir. Each of those governments must have such a key, because a single Ed25519 recipient would expose
// the file to a quantum computer. The encrypted file does not identify hybrid keys, and added decoy keys hide the
// number of recipients.
func hybridRecipients(dir string, net *treaty.Network, nations []string) (to []age.Recipient, err error) {
	seen := map[treaty.Nation]bool{}
	for _, code := range nations {
		m, err := memberOf(net, treaty.Nation(strings.ToUpper(code)))
		if err != nil {
			return nil, err
		}
		if seen[m.Nation] {
			continue
		}
		seen[m.Nation] = true
		file := filepath.Join(dir, hybrid.RecipientFileName(m.Nation))
		b, err := durable.ReadFile(file, hybrid.MaxRecipient)
		if errors.Is(err, fs.ErrNotExist) {
			return nil, fmt.Errorf("%s is missing: ask the government of %s for it (truceline keys post-quantum)",
				file, m.Nation)
		} else if err != nil {
			return nil, err
		}
		r, err := hybrid.OpenRecipient(b, m)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		to = append(to, r)
	}
	for len(to) < net.N {
		decoy, err := age.GenerateHybridIdentity()
		if err != nil {
			return nil, err
		}
		to = append(to, decoy.Recipient())
	}
	rand.Shuffle(len(to), func(i, k int) { to[i], to[k] = to[k], to[i] })
	return to, nil
}

// identityFor returns the age identity that can decrypt file. That is the government's post-quantum key in dir if the
// file is encrypted to post-quantum keys, and otherwise its Ed25519 key.
func identityFor(file []byte, dir string, government *treaty.KeyFile) (age.Identity, error) {
	if !bytes.Contains(file, []byte("\n-> mlkem768x25519 ")) {
		return anyStanza{government.Private}, nil
	}
	key, err := keys.Confidential(dir)
	if key == nil && err == nil {
		err = fmt.Errorf("it is encrypted to post-quantum keys, and %s has no %s: restore that key from your copy",
			dir, hybrid.KeyFileName)
	}
	return key, err
}
