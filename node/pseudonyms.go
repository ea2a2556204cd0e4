package node

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"

	"truceline/internal/vfsfile"
	"truceline/node/internal/pseudonym"
)

// pseudonymKeyName is the file with the secret key of the observers' pseudonyms. It is in the folder "sources", which
// backups include and the next accord inherits.
const pseudonymKeyName = "pseudonyms.key"

// openPseudonyms reads the secret key of the observers' pseudonyms, or creates it at the first start.
func (c *Config) openPseudonyms() (*pseudonym.Book, error) {
	disk, dir := c.FS, c.FS.PathJoin(c.Dir, "sources")
	name, key := disk.PathJoin(dir, pseudonymKeyName), make([]byte, pseudonym.KeySize)
	f, err := disk.Open(name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		_, _ = rand.Read(key) // never fails
		err = vfsfile.Replace(disk, dir, name, key)
	case err == nil:
		_, err = io.ReadFull(f, key)
		err = errors.Join(err, f.Close())
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w; if it is damaged, remove it: the observers then get new pseudonyms", name, err)
	}
	return pseudonym.New(key), nil
}
