package sim

import (
	"math/rand/v2"
	"path/filepath"
	"strings"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
)

// disk is one nation's disk between two power cuts. It counts write operations by kind, such as "sync wal" or "create
// sst", and can be armed to lose power just before the k-th operation of a kind.
type disk struct {
	mem *vfs.MemFS
	rng *rand.Rand
	// onPowerLoss is called once, at the moment of the cut and before any data is discarded. From then on no message
	// may leave the node.
	onPowerLoss func()

	mu    sync.Mutex
	count map[string]int
	kind  string // the kind of operation at which the power fails
	// `left` counts down to a scheduled power cut: it is the number of operations of d.kind that still succeed.
	left  int
	after *vfs.MemFS // the disk's content after the cut; nil while it has power
	// cutsPower, if not nil, decides about the scheduled cut, which may then come at an operation of any kind.
	cutsPower func() bool
}

func newDisk(mem *vfs.MemFS, rng *rand.Rand, onPowerLoss func()) *disk {
	return &disk{mem: mem, rng: rng, onPowerLoss: onPowerLoss, count: map[string]int{}}
}

// fs returns the file system for the node.
func (d *disk) fs() vfs.FS {
	return recyclingFS{errorfs.Wrap(d.mem, errorfs.InjectorFunc(d.before)), d}
}

// recyclingFS extends errorfs.FS to intercept operations on files opened by ReuseForWrite. After its first minutes,
// Pebble opens all its write-ahead logs that way.
type recyclingFS struct {
	*errorfs.FS
	d *disk
}

func (r recyclingFS) ReuseForWrite(oldname, newname string, c vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := r.FS.ReuseForWrite(oldname, newname, c)
	if err != nil {
		return nil, err
	}
	return errorfs.WrapFile(f, errorfs.InjectorFunc(func(op errorfs.Op) error {
		op.Path = newname
		return r.d.before(op)
	})), nil
}

// measuredFS reports the space on a large disk, of which `free` returns the unused bytes.
type measuredFS struct {
	vfs.FS
	free func() uint64
}

func (m measuredFS) GetDiskUsage(string) (vfs.DiskUsage, error) {
	u := vfs.DiskUsage{TotalBytes: 1000 << 30, AvailBytes: m.free()}
	u.UsedBytes = u.TotalBytes - u.AvailBytes
	return u, nil
}

// before is called before every operation, and cuts the power if a cut is scheduled for that operation. It never
// returns an error, because a machine without power reports none. Writes after the cut go to a file system that is
// discarded.
func (d *disk) before(op errorfs.Op) error {
	kind := kindOf(op)
	if kind == "" {
		return nil
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.count[kind]++
	if kind == "create marker" && d.after == nil {
		syncDir(d.mem, filepath.Dir(op.Path))
	}
	if d.after == nil && (d.kind == kind || d.cutsPower != nil) {
		if d.left--; d.left >= 0 {
			return nil
		}
		if d.cutsPower == nil || d.cutsPower() {
			d.losePower()
		}
		d.cutsPower = nil
	}
	return nil
}

// syncDir makes the file names in a folder durable. Pebble syncs a new MANIFEST, creates the marker that names it, and
// only then syncs the folder. Pebble thus assumes that syncing a file also persists its name, as on ext4, XFS and APFS.
// The in-memory disk does not persist the name. Without syncDir, a power cut could keep the marker and lose the
// MANIFEST.
func syncDir(disk *vfs.MemFS, folder string) {
	f, err := disk.OpenDir(folder)
	if err != nil {
		return
	}
	_ = f.Sync()
	_ = f.Close()
}

// losePower cuts the power. All synced data survives, and in half of the cuts a random part of the rest. The caller
// must hold mu.
func (d *disk) losePower() {
	d.onPowerLoss()
	d.after = d.mem.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: d.rng.IntN(101) * d.rng.IntN(2), RNG: d.rng})
}

// cut cuts the power now, unless it has already failed.
func (d *disk) cut() {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.after == nil {
		d.losePower()
	}
}

// hasPower reports whether the power has not yet been cut.
func (d *disk) hasPower() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.after == nil
}

// arm schedules a power cut just before the k-th operation of a kind from now, counted from 0.
func (d *disk) arm(kind string, k int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.kind, d.left = kind, k
}

// notifyBefore calls cutsPower just before the k-th operation from now, and cuts the power if it returns true.
func (d *disk) notifyBefore(k int, cutsPower func() bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.cutsPower, d.left = cutsPower, k
}

// kinds returns the number of operations so far, by kind.
func (d *disk) kinds() map[string]int {
	d.mu.Lock()
	defer d.mu.Unlock()
	out := map[string]int{}
	for k, n := range d.count {
		out[k] = n
	}
	return out
}

// verbs names the operations that change a disk.
var verbs = map[errorfs.OpKind]string{
	errorfs.OpCreate: "create", errorfs.OpLink: "link", errorfs.OpRemove: "remove", errorfs.OpRename: "rename",
	errorfs.OpReuseForWrite: "reuse", errorfs.OpFileWrite: "write", errorfs.OpFileWriteAt: "write",
	errorfs.OpFileSync: "sync", errorfs.OpFileSyncData: "sync", errorfs.OpFileSyncTo: "sync",
}

// kindOf returns the kind of an operation, such as "sync wal", or "" if the operation does not change the disk.
func kindOf(op errorfs.Op) string {
	verb := verbs[op.Kind]
	if verb == "" {
		return ""
	}
	base := filepath.Base(op.Path)
	switch {
	case strings.Contains(op.Path, "/raw"):
		return verb + " raw"
	case strings.HasSuffix(base, ".log"):
		return verb + " wal"
	case strings.HasSuffix(base, ".sst"):
		return verb + " sst"
	case strings.HasPrefix(base, "MANIFEST"):
		return verb + " manifest"
	case strings.HasPrefix(base, "marker"):
		return verb + " marker"
	case strings.HasPrefix(base, "OPTIONS"):
		return verb + " options"
	}
	return verb + " folder"
}
