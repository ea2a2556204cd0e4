package diskreserve

import (
	"bytes"
	"errors"
	"io"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// smallDisk has `free` bytes left. A write stores as much as fits, as on a real disk.
type smallDisk struct {
	vfs.FS
	free int
}

func (d *smallDisk) GetDiskUsage(string) (vfs.DiskUsage, error) {
	return vfs.DiskUsage{AvailBytes: uint64(d.free)}, nil
}

func (d *smallDisk) Remove(name string) error {
	if info, err := d.Stat(name); err == nil {
		d.free += int(info.Size())
	}
	return d.FS.Remove(name)
}

func (d *smallDisk) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := d.FS.Create(name, c)
	return smallFile{f, d}, err
}

type smallFile struct {
	vfs.File
	disk *smallDisk
}

func (f smallFile) Write(p []byte) (int, error) {
	n, err := f.File.Write(bytes.Clone(p[:min(len(p), f.disk.free)]))
	if f.disk.free -= n; n < len(p) {
		err = syscall.ENOSPC
	}
	return n, err
}

// Would catch a write that fails beside a reserve, stores its first part twice, or spends the reserve on another disk;
// and a reserve that grows beyond its size, on a full disk, or never again.
func TestReserve(t *testing.T) {
	disk := &smallDisk{FS: vfs.NewMem(), free: 1 << 30}
	r := New(disk, "/data", 3*fileBytes)
	refill := func(want int) {
		t.Helper()
		err := r.Refill(t.Context())
		if names, _ := disk.List("/data/reserve"); err != nil || len(names) != want {
			t.Fatalf("the reserve has %d files, want %d: %v", len(names), want, err)
		}
	}
	write := func(name string, content []byte) error {
		f, err := r.Create(name, vfs.WriteCategoryUnspecified)
		if err != nil {
			t.Fatal(err)
		}
		_, err = f.Write(content)
		return errors.Join(err, f.Close())
	}
	refill(3)
	disk.free = 0
	content := bytes.Repeat([]byte("seven b"), fileBytes/4)
	if err := write("/data2", content); !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("a write outside the data folder: %v", err)
	}
	if err := write("/data/log", content); err != nil {
		t.Fatal(err)
	}
	f, err := disk.Open("/data/log")
	if err != nil {
		t.Fatal(err)
	}
	if stored, err := io.ReadAll(f); err != nil || !bytes.Equal(stored, content) {
		t.Errorf("%d bytes of %d are stored, or other ones: %v", len(stored), len(content), err)
	}
	refill(1)
	if err := write("/data/table", content); !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("a write beyond the reserve: %v", err)
	}
	disk.free = 1 << 30
	refill(3)
}
