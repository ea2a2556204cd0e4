package exhibitstore

import (
	"errors"

	"truceline/treaty"
)

// A file that no officer has requested is fetched only if it needs at most 1/freeShare of the free disk space.
const freeShare = 20

var errOverQuota = errors.New("the node does not fetch it unasked, for lack of disk space or quota")

// usage measures the files in the store that one nation has filed.
type usage struct {
	bytes   int64 // of the files that are held or still to be fetched
	waiting int   // the number of files still to be fetched
}

// Mirror fetches files that no officer has asked for, so that they survive if the filing nation loses its disk. It
// skips a file that would exceed that nation's quota, because a hostile nation could otherwise fill the disk by citing
// its own files in one inquiry after another.
func (s *Store) Mirror(files []File) (err error) {
	var used map[treaty.Nation]usage
	for _, f := range files {
		if s.Status(f.Hash).State != Absent {
			continue
		}
		if used == nil {
			used = s.own.usage()
		}
		u := used[f.Filer]
		disk, diskErr := s.cfg.FS.GetDiskUsage(s.cfg.Dir)
		tooLarge := diskErr == nil && uint64(f.Size) > disk.AvailBytes/freeShare || s.checkSpace(f.Size) != nil
		if tooLarge || u.bytes+f.Size > treaty.MaxOpenExhibitBytes || u.waiting >= treaty.MaxOpenExhibits {
			s.setProblem(f.Hash, errOverQuota)
			continue
		}
		used[f.Filer] = usage{u.bytes + f.Size, u.waiting + 1}
		err = errors.Join(err, s.Fetch(f))
	}
	return err
}

// usage returns the disk usage by filing nation. It skips unreadable metadata files, which Store.Check reports.
func (d folder) usage() map[treaty.Nation]usage {
	used := map[treaty.Nation]usage{}
	for _, f := range d.pending() {
		used[f.Filer] = usage{used[f.Filer].bytes + f.Size, used[f.Filer].waiting + 1}
	}
	held, _ := d.list(content)
	for _, hash := range held {
		f, _ := d.readLabel(hash, label)
		used[f.Filer] = usage{used[f.Filer].bytes + f.Size, used[f.Filer].waiting}
	}
	return used
}
