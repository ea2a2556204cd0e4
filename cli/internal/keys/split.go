package keys

import (
	"crypto/ed25519"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/custody"
	"truceline/cli/internal/term"
	"truceline/internal/durable"
	"truceline/internal/exit"
	"truceline/treaty"
)

// keyFiles reads the Ed25519 keys in a folder.
func keyFiles(dir string, nation treaty.Nation) (keys []treaty.KeyFile, err error) {
	for _, r := range append(append([]treaty.KeyRole{}, roles...), governmentRoles...) {
		if _, err := os.Lstat(keyPath(dir, r)); errors.Is(err, fs.ErrNotExist) {
			continue
		}
		private, err := loadKey(keyPath(dir, r), nation, r)
		if err != nil {
			return nil, err
		}
		keys = append(keys, treaty.KeyFile{Nation: nation, Role: r, Private: private})
	}
	return keys, nil
}

// flagKeys reads all keys of the nation --nation from the folder --dir.
func flagKeys(c *ucli.Context) (nation treaty.Nation, keys []treaty.KeyFile, more postQuantumKeys, err error) {
	if nation, err = term.Nation(c); err != nil {
		return "", nil, more, err
	}
	dir := c.String("dir")
	if keys, err = keyFiles(dir, nation); err == nil {
		more.cosign, err = readCosignKey(dir, nation)
	}
	if err == nil {
		more.confidential, err = Confidential(dir)
	}
	if err == nil && len(keys) == 0 && more.cosign == nil {
		err = fmt.Errorf("there are no keys in %s: name the folder that truceline keys new has made", dir)
	}
	return nation, keys, more, exit.BadInput(err)
}

func keysSplit(c *ucli.Context) error {
	nation, keys, more, err := flagKeys(c)
	if err != nil {
		return err
	}
	shares, err := custody.Split(keys, c.Int("need"), c.Int("custodians"), more.secrets()...)
	if err != nil {
		return exit.Usagef("%v", err)
	}
	out := c.String("out")
	if err := term.MakeDir(out, 0o700); err != nil {
		return err
	}
	var files []string
	for i := range shares {
		file := filepath.Join(out, fmt.Sprintf("%s.share-%d-of-%d", nation, i+1, len(shares)))
		if err := durable.CreateNew(file, shares[i].Encode(), 0o600); err != nil {
			return exit.BadInput(fmt.Errorf("%w: give another --out; shares of two sets do not fit together", err))
		}
		files = append(files, file)
	}
	return command.Print(c, map[string]any{"nation": nation, "need": c.Int("need"), "files": files}, func() {
		for _, f := range files {
			term.Printf(c, "%s\n", f)
		}
		term.Note(c, "Give each custodian one file, on paper or a separate medium, and delete them here. "+
			"Any %d restore the keys:\n"+
			"truceline keys join --dir NEW SHARE...\n", c.Int("need"))
	})
}

func keysJoin(c *ucli.Context) error {
	var shares []*custody.Share
	for _, name := range c.Args().Slice() {
		b, err := term.ReadText(name, custody.MaxShare)
		if err != nil {
			return err
		}
		s, err := custody.Parse(b)
		if err != nil {
			return exit.BadInput(fmt.Errorf("%s: %w", name, err))
		}
		shares = append(shares, s)
	}
	keys, err := custody.Join(shares)
	if err != nil {
		return exit.BadInput(err)
	}
	secrets, err := custody.JoinSecrets(shares)
	if err != nil {
		return exit.BadInput(err)
	}
	dir := c.String("dir")
	if err := term.MakeDir(dir, 0o700); err != nil {
		return err
	}
	public := map[treaty.KeyRole]ed25519.PublicKey{}
	var joined []treaty.KeyRole
	for _, k := range keys {
		if err := durable.CreateNew(keyPath(dir, k.Role), k.Encode(), 0o600); err != nil {
			return exit.BadInput(fmt.Errorf("%w: give a new folder with --dir", err))
		}
		public[k.Role] = k.Private.Public().(ed25519.PublicKey)
		joined = append(joined, k.Role)
	}
	more, err := restoreSecrets(dir, shares[0].Nation, secrets)
	if err != nil {
		return exit.BadInput(err)
	}
	return showKeys(c, shares[0].Nation, dir, joined, public, more)
}
