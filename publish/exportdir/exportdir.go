// Package exportdir holds what all exported folders have in common: a verifier accounts for every file in them, and
// whatever people read is written outside them.
package exportdir

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"truceline/internal/durable"
	"truceline/internal/exit"
)

// SumsName is the list of a folder's files, in the format of sha256sum. Nobody signs it, and it adds nothing to a
// result. It reveals the accidental loss of files that no signed count covers.
const SumsName = "SHA256SUMS"

// maxSums allows a million files.
const maxSums = 160 << 20

// systemFiles are the hidden files and folders that file managers leave behind.
var systemFiles = []string{
	".DS_Store", ".Spotlight-V100", ".Trashes", ".fseventsd", ".TemporaryItems", "__MACOSX", ".directory",
	"Thumbs.db", "desktop.ini", "System Volume Information", "$RECYCLE.BIN",
}

// IsSystemFile reports whether an operating system gives this name to its hidden files.
func IsSystemFile(name string) bool {
	return strings.HasPrefix(name, "._") || slices.Contains(systemFiles, name)
}

// documentEndings are those of the files that a reader could take for a briefing.
var documentEndings = []string{
	".html", ".htm", ".xhtml", ".mht", ".mhtml", ".svg", ".pdf", ".doc", ".docx", ".odt", ".rtf", ".txt", ".md",
	".png", ".jpg", ".jpeg", ".gif", ".webp",
}

// isSystemPath reports whether an operating system may have left the file with the given path below dir. What one
// system hides, another shows, so a document passes only as the attributes that macOS writes for another file,
// "._NAME".
func isSystemPath(dir, name string) bool {
	if !slices.ContainsFunc(strings.Split(name, "/"), IsSystemFile) {
		return false
	}
	folder, base := path.Split(strings.TrimPrefix(name, "__MACOSX/"))
	if original, ok := strings.CutPrefix(base, "._"); ok {
		if info, err := os.Lstat(filepath.Join(dir, folder, original)); err == nil && info.Mode().IsRegular() {
			return true
		}
	}
	return !slices.Contains(documentEndings, strings.ToLower(path.Ext(name)))
}

// List returns the slash-separated paths of all files below dir, except those of operating systems. It refuses
// links, pipes and devices, whose content can change after a check.
func List(dir string) (names []string, err error) {
	err = fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, err error) error {
		switch {
		case err != nil && name != "." && isSystemPath(dir, name): // only the system may read some of its folders
			return fs.SkipDir
		case err != nil:
			return exit.BadInput(fmt.Errorf("read the folder %s: %w", dir, err))
		case e.IsDir() || isSystemPath(dir, name):
		case !e.Type().IsRegular():
			return fmt.Errorf("%s is not a plain file: copy the folder with the files themselves", name)
		default:
			names = append(names, name)
		}
		return nil
	})
	return names, err
}

// Unknown returns the error for a file that no check covers.
func Unknown(name string) error {
	return fmt.Errorf("%s is not part of the export, so nothing vouches for it: do not rely on that file, "+
		"and move it out of the folder", name)
}

// Files holds the content of a folder, by slash-separated path.
type Files map[string][]byte

// Sums returns the content of SumsName.
func (f Files) Sums() (sums []byte) {
	for _, name := range slices.Sorted(maps.Keys(f)) {
		sums = fmt.Appendf(sums, "%x  %s\n", sha256.Sum256(f[name]), name)
	}
	return sums
}

// ReadSums returns the content of a folder's SumsName. It is nil for the folders of releases up to 1.3.0.
func ReadSums(dir string) ([]byte, error) {
	b, err := durable.ReadFile(filepath.Join(dir, SumsName), maxSums)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return append(PlainText(b), '\n'), exit.BadInput(err)
}

// CheckSums returns an error unless f holds exactly the files that `sums` lists.
func (f Files) CheckSums(sums []byte) error {
	if bytes.Equal(sums, f.Sums()) {
		return nil
	}
	problem := SumsName + " does not list the files of this folder"
	for line := range strings.Lines(string(sums)) {
		sum, name, ok := strings.Cut(strings.TrimSuffix(line, "\n"), "  ")
		if b, have := f[name]; ok && !have {
			problem = name + " is missing"
			break
		} else if ok && fmt.Sprintf("%x", sha256.Sum256(b)) != sum {
			problem = name + " is not the file that was exported"
			break
		}
	}
	return fmt.Errorf("%s: export the case again", problem)
}

// PlainText returns a text without a byte-order mark, carriage returns and surrounding space, all of which mail
// programs and editors add.
func PlainText(b []byte) []byte {
	return bytes.TrimSpace(bytes.ReplaceAll(bytes.TrimPrefix(b, []byte("\uFEFF")), []byte("\r"), nil))
}

// syncers is the number of files that are synced at once. A disk commits concurrent syncs together.
const syncers = 64

// Write creates the files in the empty folder dir, and then SumsName, so that an unfinished folder does not verify. All are durable
// on return.
func (f Files) Write(ctx context.Context, dir string, perm fs.FileMode) error {
	written := map[string]bool{} // the files and their folders
	for name, b := range f {
		path := filepath.Join(dir, name)
		if folder := filepath.Dir(path); !written[folder] {
			if err := os.MkdirAll(folder, perm|perm&0o444>>2); err != nil {
				return exit.BadInput(fmt.Errorf("make the folder %s: %w", folder, err))
			}
		}
		if err := cmp.Or(ctx.Err(), exit.BadInput(os.WriteFile(path, b, perm))); err != nil {
			return err
		}
		for ; name != "."; name = filepath.Dir(name) {
			written[filepath.Join(dir, name)] = true
		}
	}
	// Syncing each file as it is written would cost a commit of the disk's journal for each.
	var group errgroup.Group
	group.SetLimit(syncers)
	for path := range written {
		group.Go(func() error { return durable.SyncDir(path) }) // it syncs any open file
	}
	if err := group.Wait(); err != nil {
		return exit.BadInput(err)
	}
	return exit.BadInput(durable.CreateNew(filepath.Join(dir, SumsName), f.Sums(), perm))
}

// Beside returns the path of the file that stands beside the folder dir, and has its name and the given suffix.
func Beside(dir, suffix string) string {
	if dir = filepath.Clean(dir); filepath.Base(dir) == "." || filepath.Base(dir) == ".." {
		if abs, err := filepath.Abs(dir); err == nil {
			dir = abs
		}
	}
	return dir + suffix
}

// WriteBeside replaces the file beside a folder, and returns its path. It does not follow a link there, because the
// folder's sender may have made that link. If the place is read-only, the file goes to a new temporary folder.
func WriteBeside(dir, suffix string, b []byte, perm fs.FileMode) (path string, err error) {
	path = Beside(dir, suffix)
	if durable.WriteFile(path, b, perm) == nil {
		return path, nil
	}
	elsewhere, err := os.MkdirTemp("", "truceline-")
	if err == nil {
		path = filepath.Join(elsewhere, filepath.Base(path))
		err = durable.WriteFile(path, b, perm)
	}
	if err != nil {
		return "", exit.BadInput(fmt.Errorf("cannot write %s: copy the folder to a writable disk: %w", path, err))
	}
	return path, nil
}
