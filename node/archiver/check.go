package archiver

import (
	"errors"
	"io/fs"
	"log/slog"
	"slices"
	"time"

	"truceline/consensus/ledger"
)

// Listing a folder finds missing files cheaply. Only reading a file shows that it is corrupt.
const (
	// checkPeriod is the longest time between two verifications of the same file. Each archive is read at a rate
	// proportional to its size, so the accords on a machine need no shared limit on disk reads.
	checkPeriod = 30 * 24 * time.Hour
	// In each interval, at least minFiles files are verified and foldersPerInterval folders are listed again.
	minFiles           = 16
	foldersPerInterval = 4
	// newFolders is the most folders that one step lists for the first time.
	newFolders = 256
	// saveInterval is how often the number of the next file to verify is saved.
	saveInterval = 10 * time.Minute
	// maxSaved bounds the number of ranges in state.Corrupt and in Archiver.unavailable.
	maxSaved = 1000
)

// checkProgress tracks how far the archive has been checked. Only the goroutine that works on the disk uses it.
type checkProgress struct {
	listed       uint64 // files with lower numbers have been listed at least once
	folder, next uint64 // the next folder to list again, and the next file to read
	at, savedAt  time.Time
}

// filesPerInterval returns how many files to verify in each interval, for an archive with the given number of files.
func filesPerInterval(files uint64) uint64 {
	return min(files, max(minFiles, files/uint64(checkPeriod/interval)+1))
}

// checkFiles checks that new archive files exist, by listing their folders. Once in each interval, it also reads and
// verifies some older files. It reports whether more new files are waiting to be listed.
func (a *Archiver) checkFiles(files uint64) (more bool, err error) {
	p := &a.check
	for i := 0; p.listed < files; i++ {
		if i == newFolders {
			return true, nil
		}
		folder := p.listed / ledger.FolderFiles
		if err := a.list(folder, files); err != nil {
			return false, err
		}
		p.listed = min(files, (folder+1)*ledger.FolderFiles)
	}
	a.mu.Lock()
	a.listed = true
	a.mu.Unlock()
	if time.Since(p.at) < interval {
		return false, nil
	}
	p.at = time.Now()
	folders := (files + ledger.FolderFiles - 1) / ledger.FolderFiles
	for range min(folders, foldersPerInterval) {
		p.folder = (p.folder + 1) % folders
		err = errors.Join(err, a.list(p.folder, files))
	}
	for range filesPerInterval(files) {
		p.next %= files
		if _, failure := a.verify(p.next); err == nil {
			err = failure
		}
		p.next++
	}
	return false, errors.Join(err, a.saveProgress())
}

// list records which of a folder's files exist.
func (a *Archiver) list(folder, files uint64) error {
	present, err := a.archive.List(folder)
	if err != nil {
		return err
	}
	from, to := folder*ledger.FolderFiles, min(files, (folder+1)*ledger.FolderFiles)
	var absent ranges
	for file := from; file < to; file++ {
		if !present[file-from] {
			absent = absent.with(file, file+1)
		}
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	before := a.absent.count()
	a.absent = a.absent.without(from, to).union(absent)
	a.unavailable = a.unavailable.minus(a.unavailable.minus(a.absent).minus(a.corrupt))
	if a.absent.count() > before {
		a.wakeRepair()
	}
	return nil
}

// verify reads an archive file, updates the sets of absent and corrupt files, and reports whether the file is intact.
// An error means that the ledger's store failed, not that the file is bad.
func (a *Archiver) verify(file uint64) (intact bool, err error) {
	err = a.cfg.Ledger.CheckFile(file)
	if err != nil && !errors.Is(err, ledger.ErrArchived) {
		return false, err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	known := a.absent.has(file) || a.corrupt.has(file)
	switch {
	case err == nil:
		a.markIntact(file)
		return true, nil
	case errors.Is(err, fs.ErrNotExist):
		a.absent, a.corrupt = a.absent.with(file, file+1), a.corrupt.without(file, file+1)
	default:
		a.absent, a.corrupt = a.absent.without(file, file+1), a.corrupt.with(file, file+1)
	}
	if !known {
		a.wakeRepair()
	}
	return false, nil
}

// checkFailedRead verifies a file that the ledger could not read. Any client can cause such reads, so a file that is
// already known to be bad is skipped.
func (a *Archiver) checkFailedRead(file uint64) error {
	a.mu.Lock()
	known := !a.mounted || a.absent.has(file) || a.corrupt.has(file)
	a.mu.Unlock()
	// Skip a file whose entries are not pruned from the store yet. Such a file may be absent because the node fetched
	// its entries without their seals. Once those entries are pruned, the regular check finds that the file is missing,
	// and the file is fetched.
	if known || file >= a.files() {
		return nil
	}
	if err := a.archive.Mounted(); err != nil {
		a.forgetFiles()
		return err
	}
	_, err := a.verify(file)
	return err
}

func (a *Archiver) saveProgress() error {
	s := a.savedState()
	a.mu.Lock()
	corrupt := a.corrupt[:min(len(a.corrupt), maxSaved)]
	a.mu.Unlock()
	due := time.Since(a.check.savedAt) >= saveInterval && s.Next != a.check.next
	if !due && slices.Equal(s.Corrupt, corrupt) {
		return nil
	}
	if found := corrupt.minus(s.Corrupt); len(found) > 0 {
		a.cfg.Log.Warn("an archive file is corrupt: check the disk", slog.String("file", a.archive.Path(found[0].From)))
	}
	s.Next, s.Corrupt, a.check.savedAt = a.check.next, corrupt, time.Now()
	return a.saveState(s)
}

// forgetFiles forgets which files are present or absent, because another disk may be mounted next.
func (a *Archiver) forgetFiles() {
	a.check.listed = 0
	a.mu.Lock()
	defer a.mu.Unlock()
	a.mounted, a.listed, a.absent, a.unavailable = false, false, nil, nil
}

func (a *Archiver) wakeRepair() {
	select {
	case a.damaged <- struct{}{}:
	default:
	}
}

// The callers of the following methods hold mu.

func (a *Archiver) markIntact(file uint64) {
	for _, set := range []*ranges{&a.absent, &a.corrupt, &a.unavailable} {
		*set = set.without(file, file+1)
	}
}

// offline returns how many of the oldest archive files are absent, up to the first file that exists.
func (a *Archiver) offline() uint64 {
	if len(a.absent) == 0 || a.absent[0].From > 0 {
		return 0
	}
	return a.absent[0].To
}

func (a *Archiver) skipsOld() bool { return a.cfg.SkipOld || a.savedState().Cold }

// skipped returns the number of files that are absent on purpose.
func (a *Archiver) skipped() uint64 {
	if a.skipsOld() {
		return a.offline()
	}
	return 0
}

// wanted returns the files to fetch.
func (a *Archiver) wanted() ranges {
	if !a.listed {
		return nil
	}
	return a.absent.union(a.corrupt).without(0, a.skipped())
}
