package nodedir

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"syscall"

	"truceline/cli/internal/nodefile"
	"truceline/cli/internal/term"
)

// The default folders on the second disk. Backups lie beside them.
const (
	evidenceDir = "evidence"
	archiveDir  = "archive"
)

// SecondDisk returns the folder of the setting second_disk, or "". Here and below, dir may be an accord's subfolder.
func SecondDisk(dir string, f *nodefile.File) string { return term.Beside(Machine(dir), f.SecondDisk) }

// EvidenceCopy returns the folder for the second copy of cited evidence, or "".
func EvidenceCopy(dir string, f *nodefile.File) string {
	if f.EvidenceCopy == "" && f.SecondDisk != "" {
		return filepath.Join(SecondDisk(dir, f), evidenceDir)
	}
	return term.Beside(Machine(dir), f.EvidenceCopy)
}

// ArchiveRoot returns the archive's folder, or "". The folder that node init names moves to the second disk, so that
// one setting suffices.
func ArchiveRoot(dir string, f *nodefile.File) string {
	if cmp.Or(f.Archive, archiveDir) == archiveDir && f.SecondDisk != "" {
		return filepath.Join(SecondDisk(dir, f), archiveDir)
	}
	return term.Beside(Machine(dir), f.Archive)
}

// PrepareSecondDisk creates the default folders on the second disk. It never creates the disk's own folder. A failure
// must not stop the node, and the alarms of the archive and of the second copy report it.
func PrepareSecondDisk(dir string, f *nodefile.File) {
	for _, folder := range []string{EvidenceCopy(dir, f), ArchiveRoot(dir, f)} {
		if f.SecondDisk != "" && filepath.Dir(folder) == filepath.Clean(SecondDisk(dir, f)) {
			_ = os.Mkdir(folder, 0o700)
		}
	}
}

// OnOneDisk says what would be lost together with the data's disk, or returns "".
func OnOneDisk(dir string, f *nodefile.File) string {
	if EvidenceCopy(dir, f) == "" {
		return "no second disk is set"
	}
	data := term.Beside(dir, f.Data)
	for _, folder := range []string{SecondDisk(dir, f), EvidenceCopy(dir, f), ArchiveRoot(dir, f)} {
		if sameFileSystem(folder, data) {
			return fmt.Sprintf("%s is on the data's disk", folder)
		}
	}
	return ""
}

func sameFileSystem(a, b string) bool {
	x, errX := os.Stat(a)
	y, errY := os.Stat(b)
	return errX == nil && errY == nil && x.Sys().(*syscall.Stat_t).Dev == y.Sys().(*syscall.Stat_t).Dev
}
