package backup

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/node/inquiry/exhibitstore"
	"truceline/treaty"
)

// Would catch a backup that loses an exhibit or a pending transfer, keeps a private upload, or hides an altered file.
func TestExhibitsAreRestored(t *testing.T) {
	t.Parallel()
	data, restored := t.TempDir(), filepath.Join(t.TempDir(), "data")
	store := exhibitstore.New(exhibitstore.Config{FS: vfs.Default, Dir: data})
	filed, size, filedErr := store.Put(strings.NewReader("filed"), 5)
	private, _, privateErr := store.Put(strings.NewReader("private"), 7)
	wanted := exhibitstore.File{Hash: treaty.Hash{1}, Size: 1}
	var archive bytes.Buffer
	err := errors.Join(filedErr, privateErr, store.Keep(exhibitstore.File{Hash: filed, Size: size}),
		store.Fetch(wanted),
		WriteStopped(&archive, data, Info{}))
	if _, _, restoreErr := Restore(&archive, into(restored), ""); err != nil || restoreErr != nil {
		t.Fatal(err, restoreErr)
	}
	store = exhibitstore.New(exhibitstore.Config{FS: vfs.Default, Dir: restored})
	_, filedErr = store.Describe(filed)
	_, privateErr = store.Describe(private)
	status := store.Status(wanted.Hash)
	if filedErr != nil || privateErr == nil || status.State != exhibitstore.Fetching {
		t.Errorf("filed: %v; private: %v; wanted: %+v", filedErr, privateErr, status)
	}

	path := filepath.Join(data, exhibitstore.Folder, filed.String())
	err = errors.Join(os.WriteFile(path, []byte("faked"), 0o600), WriteStopped(&archive, data, Info{}))
	if err != nil {
		t.Fatal(err)
	}
	_, _, err = Check(&archive, nil)
	if !errors.Is(err, ErrStoreCorrupt) || !strings.Contains(err.Error(), filed.Short()) {
		t.Errorf("the altered file: %v", err)
	}
}
