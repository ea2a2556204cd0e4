package backup

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Would catch a rejected backup that leaves files behind, or one that writes outside the data folder.
func FuzzRestoreBackup(f *testing.F) {
	disk := vfs.NewMem()
	if err := disk.MkdirAll("/data/store", 0o700); err != nil {
		f.Fatal(err)
	}
	file, err := disk.Create("/data/store/x", "truceline")
	if err == nil {
		_, err = file.Write([]byte("bytes"))
	}
	if err = errors.Join(err, file.Close()); err != nil {
		f.Fatal(err)
	}
	s, err := takeSnapshot(disk, "/data", nil)
	if err != nil {
		f.Fatal(err)
	}
	var whole bytes.Buffer
	if err := s.write(&whole, Info{Nation: "AUT"}); err != nil {
		f.Fatal(err)
	}
	f.Add(whole.Bytes())
	f.Add(bytes.Replace(whole.Bytes(), []byte("store/x"), []byte("../../x"), 1))
	f.Fuzz(func(t *testing.T, b []byte) {
		dir := t.TempDir()
		_, _, checked := Check(bytes.NewReader(b), nil)
		_, _, restored := Restore(bytes.NewReader(b), into(filepath.Join(dir, "data")), "")
		left, err := os.ReadDir(dir)
		if err != nil || restored == nil && checked != nil || restored == nil && len(left) != 1 ||
			restored != nil && len(left) != 0 {
			t.Errorf("checked: %v, restored: %v, left: %v, %v", checked, restored, left, err)
		}
	})
}

// Would catch a failed snapshot that panics, writes output or stays on disk, and two backups at once.
func TestFailedSnapshot(t *testing.T) {
	t.Parallel()
	disk, failure := vfs.NewMem(), errors.New("disk full")
	s := &Source{FS: disk, Dir: "/data"}
	s.Checkpoint = func(string) error {
		if err := s.Write(io.Discard, BackupFolder{}); !errors.Is(err, ErrBusy) {
			t.Errorf("concurrent backup: %v", err)
		}
		return failure
	}
	var out bytes.Buffer
	if err := s.Write(&out, BackupFolder{}); !errors.Is(err, failure) || out.Len() > 0 {
		t.Errorf("got %v and %d bytes", err, out.Len())
	}
	if left, err := disk.List("/data"); err != nil || len(left) > 0 {
		t.Errorf("left %v, %v", left, err)
	}
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "sources"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := WriteStopped(&out, dir, Info{}); err == nil {
		t.Error("an unreadable folder was backed up")
	}
}

func into(data string) func(Info) (string, error) {
	return func(Info) (string, error) { return data, nil }
}
