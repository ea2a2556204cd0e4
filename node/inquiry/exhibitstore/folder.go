package exhibitstore

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/vfsfile"
	"truceline/treaty"
)

// Folder is the name of the store's subfolder, both in a data folder and in the folder of the second copy
// (Config.CopyDir).
const Folder = "exhibits"

// The suffixes of file names; see the package comment.
const (
	content   = ""
	label     = ".json"
	wanted    = ".wanted"
	partial   = ".part"
	upload    = ".upload"
	altered   = ".altered"
	temporary = ".tmp"
)

// InBackup reports whether a file of the store belongs in a backup. Such files are never modified.
func InBackup(name string) bool {
	_, suffix, ok := parseName(name)
	return ok && (suffix == content || suffix == label || suffix == wanted)
}

func parseName(name string) (hash treaty.Hash, suffix string, ok bool) {
	stem, _, _ := strings.Cut(name, ".")
	err := hash.UnmarshalText([]byte(stem))
	return hash, name[len(stem):], err == nil && hash.String() == stem
}

// A folder holds files that are named after their hashes. Its methods sync before they return.
type folder struct {
	fs        vfs.FS
	root, dir string
}

func folderIn(disk vfs.FS, root string) folder {
	return folder{disk, root, disk.PathJoin(root, Folder)}
}

func (d folder) path(hash treaty.Hash, suffix string) string {
	return d.fs.PathJoin(d.dir, hash.String()+suffix)
}

// size returns the size of a file, or -1 if it does not exist.
func (d folder) size(hash treaty.Hash, suffix string) int64 {
	info, err := d.fs.Stat(d.path(hash, suffix))
	if err != nil {
		return -1
	}
	return info.Size()
}

func (d folder) has(hash treaty.Hash, suffix string) bool { return d.size(hash, suffix) >= 0 }

func ignoreMissing(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// list returns the hashes of the files with any of the suffixes, in ascending order.
func (d folder) list(suffixes ...string) (hashes []treaty.Hash, err error) {
	names, err := d.fs.List(d.dir)
	slices.Sort(names)
	for _, name := range names {
		if hash, suffix, ok := parseName(name); ok && slices.Contains(suffixes, suffix) {
			hashes = append(hashes, hash)
		}
	}
	return slices.Compact(hashes), ignoreMissing(err)
}

// create creates the folder but not its root, which may be the mount point of an absent disk.
func (d folder) create() error {
	if _, err := d.fs.Stat(d.root); err != nil {
		return err
	}
	if err := d.fs.MkdirAll(d.dir, 0o700); err != nil {
		return err
	}
	return d.sync(d.root)
}

func (d folder) sync(dir string) error { return vfsfile.SyncDir(d.fs, dir) }

// install moves a synced file into the folder.
func (d folder) install(from string, hash treaty.Hash, suffix string) error {
	if err := d.fs.Rename(from, d.path(hash, suffix)); err != nil {
		return err
	}
	return d.sync(d.dir)
}

func (d folder) remove(hash treaty.Hash, suffixes ...string) (err error) {
	for _, suffix := range suffixes {
		err = errors.Join(err, ignoreMissing(d.fs.Remove(d.path(hash, suffix))))
	}
	return cmp.Or(err, d.sync(d.dir))
}

// syncEvery is the number of bytes after which a file is synced. One large flush would delay the node's votes, which
// are synced to the same disk.
const syncEvery = 4 << 20

// write copies r to a temporary file, and calls `finish` to give that file its final name.
func (d folder) write(r io.Reader, finish func(path string, hash treaty.Hash, size int64) error) error {
	if err := d.create(); err != nil {
		return err
	}
	path := d.path(treaty.HashOf([]byte(rand.Text())), temporary)
	f, err := d.fs.Create(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	defer func() { _ = d.fs.Remove(path) }()
	sum, size := sha256.New(), int64(0)
	for n := int64(syncEvery); n == syncEvery && err == nil; size += n {
		n, err = io.Copy(io.MultiWriter(sum, f), io.LimitReader(r, syncEvery))
		err = cmp.Or(err, f.Sync())
	}
	if err := errors.Join(err, f.Close()); err != nil {
		return err
	}
	return finish(path, treaty.Hash(sum.Sum(nil)), size)
}

// copyFrom copies a file from another folder, and verifies it on the way.
func (d folder) copyFrom(source folder, want treaty.Hash) error {
	f, err := source.fs.Open(source.path(want, content))
	if err != nil {
		return err
	}
	defer f.Close()
	return d.write(f, func(path string, got treaty.Hash, _ int64) error {
		if got != want {
			return ErrAltered
		}
		return d.install(path, want, content)
	})
}

// verify returns ErrMissing or ErrAltered unless a file matches its hash.
func (d folder) verify(hash treaty.Hash, suffix string) error {
	f, err := d.fs.Open(d.path(hash, suffix))
	if err != nil {
		return cmp.Or(ignoreMissing(err), ErrMissing)
	}
	defer f.Close()
	return CheckStream(hash.String(), f)
}

// CheckStream reads a file of the store to its end. If the name is a bare hash, it returns ErrAltered unless the
// content matches that hash.
func CheckStream(name string, r io.Reader) error {
	sum := sha256.New()
	if _, err := io.Copy(sum, r); err != nil {
		return err
	}
	if hash, suffix, ok := parseName(name); ok && suffix == content && hash != treaty.Hash(sum.Sum(nil)) {
		return ErrAltered
	}
	return nil
}

func (d folder) writeLabel(f File, suffix string) error {
	text, err := json.Marshal(f)
	if err != nil {
		return err
	}
	return d.write(strings.NewReader(string(text)+"\n"), func(path string, _ treaty.Hash, _ int64) error {
		return d.install(path, f.Hash, suffix)
	})
}

// readLabel reads a file's JSON metadata. Even on an error, the result has its Hash set.
func (d folder) readLabel(hash treaty.Hash, suffix string) (f File, err error) {
	r, err := d.fs.Open(d.path(hash, suffix))
	if err != nil {
		return File{Hash: hash}, err
	}
	defer r.Close()
	if json.NewDecoder(io.LimitReader(r, 8<<10)).Decode(&f) != nil || f.Hash != hash || checkSize(f.Size) != nil {
		return File{Hash: hash}, fmt.Errorf("%s is corrupt", d.path(hash, suffix))
	}
	return f, nil
}

// markHeld writes the metadata of a file whose content is now in the folder, and removes the remains of its transfer or
// upload.
func (d folder) markHeld(f File) error {
	f.Damage, f.Size = "", d.size(f.Hash, content)
	if err := d.writeLabel(f, label); err != nil {
		return err
	}
	return d.remove(f.Hash, wanted, partial, upload)
}

func (d folder) restoreFrom(source folder, f File) error {
	if err := d.copyFrom(source, f.Hash); err != nil {
		return err
	}
	return d.markHeld(f)
}

// markDamaged renames a damaged file's content, if any, to HASH.altered. If the file's size is known, it also marks the
// file to be fetched again.
func (d folder) markDamaged(f File, damage error) error {
	f.Damage = damage.Error()
	if err := ignoreMissing(d.install(d.path(f.Hash, content), f.Hash, altered)); err != nil {
		return err
	}
	if f.Size > 0 {
		if err := d.writeLabel(f, wanted); err != nil {
			return err
		}
	}
	return d.remove(f.Hash, label)
}
