package backup

import (
	"errors"
	"io"
	"os"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/node/access"
)

// WriteAccess writes a tar archive of info.Settings, and of the officers and the audit log in a node's folder. In a
// backup, this archive must come after those of all accords, and the first archive must set Info.Access.
func WriteAccess(w io.Writer, nodeDir string, info Info) error {
	dir, err := os.MkdirTemp(nodeDir, ".access.tmp-*")
	if err != nil {
		return err
	}
	s := &snapshot{fs: vfs.Default, dir: dir}
	err = s.link(nodeDir, access.Folder, func(name string) bool { return !strings.HasPrefix(name, ".") })
	if err == nil {
		err = s.write(w, Info{Nation: info.Nation, Taken: info.Taken, Settings: info.Settings})
	}
	return errors.Join(err, s.remove())
}
