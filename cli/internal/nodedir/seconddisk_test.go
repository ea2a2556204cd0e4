package nodedir_test

import (
	"os"
	"path/filepath"
	"testing"

	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/nodefile"
)

// Would catch a second disk that is not mounted and raises no alarm, and an alarm about the equivalent older settings.
func TestOnOneDisk(t *testing.T) {
	const other = "/dev" // a file system of its own on every Unix
	dir := t.TempDir()
	for _, name := range []string{"data", "archive", "mnt"} {
		if err := os.Mkdir(filepath.Join(dir, name), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		file nodefile.File
		safe bool
	}{
		{nodefile.File{Archive: "archive"}, false},
		{nodefile.File{Archive: "archive", SecondDisk: other}, true},
		{nodefile.File{Archive: "archive", SecondDisk: "mnt"}, false},
		{nodefile.File{Archive: "mnt", SecondDisk: other}, false},
		{nodefile.File{Archive: "archive", EvidenceCopy: other}, false},
		{nodefile.File{Archive: other, EvidenceCopy: "mnt"}, false},
		{nodefile.File{Archive: other, EvidenceCopy: other}, true},
	} {
		c.file.Data = "data"
		if why := nodedir.OnOneDisk(dir, &c.file); (why == "") != c.safe {
			t.Errorf("archive %q, copy %q, disk %q: %q", c.file.Archive, c.file.EvidenceCopy, c.file.SecondDisk, why)
		}
	}
}
