package node

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/nodefile"
	"truceline/node/archiver"
)

// Would catch a restored node that cannot fill its archive, and a restore that marks another disk's mount point.
func TestRestoreStartsOnlyALostArchive(t *testing.T) {
	c := ucli.NewContext(&ucli.App{Writer: io.Discard, ErrWriter: io.Discard}, nil, nil)
	dir, mount := t.TempDir(), t.TempDir()
	err := errors.Join(os.Mkdir(filepath.Join(dir, "inside"), 0o700), os.Symlink(mount, filepath.Join(dir, "link")))
	if err != nil {
		t.Fatal(err)
	}
	for _, x := range []struct {
		archive       string
		allLost, want bool
	}{{mount, true, false}, {"link", true, false}, {"inside", false, false}, {"inside", true, true}} {
		f := &nodefile.File{Archive: x.archive}
		prepareRestoredArchive(c, dir, f, x.allLost)
		if got := archiver.Exists(nodedir.ArchiveRoot(dir, f)); got != x.want {
			t.Errorf("%+v: marked: %v", x, got)
		}
	}
}
