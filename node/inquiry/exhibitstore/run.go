package exhibitstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"truceline/treaty"
)

const (
	maintainEvery = time.Minute
	uploadExpiry  = 24 * time.Hour
	// maxTransfers bounds the concurrent transfers of files that one nation has filed, so that they cannot hold up
	// other nations' files.
	maxTransfers = 2
)

// Fetch durably marks a file as wanted, and returns at once. [Store.Run] then transfers the file.
func (s *Store) Fetch(f File) error {
	s.labels.Lock()
	defer s.labels.Unlock()
	if _, held := s.holder(f.Hash); held {
		return nil
	}
	defer s.notify()
	earlier, _ := s.own.readLabel(f.Hash, wanted)
	if earlier.Size == f.Size && f.Size > 0 {
		return nil
	}
	if err := cmp.Or(checkSize(f.Size), s.checkSpace(f.Size)); err != nil {
		return fmt.Errorf("exhibit %s: %w", f, err)
	}
	s.setProblem(f.Hash, nil)
	return s.own.writeLabel(f, wanted)
}

func (s *Store) notify() {
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// pending returns the files that are still to be fetched, the smallest first. It skips unreadable metadata files, which
// Store.Check reports.
func (d folder) pending() (files []File) {
	hashes, _ := d.list(wanted)
	for _, hash := range hashes {
		if f, err := d.readLabel(hash, wanted); err == nil {
			files = append(files, f)
		}
	}
	slices.SortStableFunc(files, func(a, b File) int { return cmp.Compare(a.Size, b.Size) })
	return files
}

// damaged returns the files that must be fetched again because the folder's copy was lost or altered.
func (d folder) damaged() []File {
	return slices.DeleteFunc(d.pending(), func(f File) bool { return f.Damage == "" })
}

// Run transfers wanted files, notices lost ones and maintains the second copy, until ctx ends. No failure stops it.
func (s *Store) Run(ctx context.Context, peers Peers) {
	s.mu.Lock()
	s.peers = peers
	s.mu.Unlock()
	var transfers sync.WaitGroup
	defer transfers.Wait()
	var running sync.Map
	slots := map[treaty.Nation]chan struct{}{}
	for ctx.Err() == nil {
		if err := errors.Join(s.inheritTransfers(), s.noticeLosses(), s.own.removeExpired()); err != nil {
			s.cfg.Log.Warn("cannot maintain the store of exhibits", "error", err)
		}
		for _, f := range s.own.pending() {
			if _, started := running.LoadOrStore(f.Hash, true); started {
				continue
			}
			if slots[f.Filer] == nil {
				slots[f.Filer] = make(chan struct{}, maxTransfers)
			}
			t := &transfer{store: s, peers: peers, file: f, slots: slots[f.Filer]}
			transfers.Go(func() {
				defer s.notify()
				defer running.Delete(f.Hash)
				t.run(ctx)
			})
		}
		s.updateCopy(ctx)
		select {
		case <-ctx.Done():
		case <-s.wake:
		case <-time.After(maintainEvery):
		}
	}
}

// inheritTransfers moves the unfinished transfers of ended accords into this store.
func (s *Store) inheritTransfers() (err error) {
	s.labels.Lock()
	defer s.labels.Unlock()
	for _, e := range s.cfg.Earlier() {
		if !e.Ended {
			continue
		}
		old := folderIn(e.FS, e.Dir)
		for _, f := range old.pending() {
			err = errors.Join(err, s.inherit(old, f))
		}
	}
	return err
}

func (s *Store) inherit(old folder, f File) error {
	switch {
	case s.own.has(f.Hash, wanted):
		return nil
	case !s.own.has(f.Hash, content):
		return errors.Join(s.own.writeLabel(f, wanted),
			ignoreMissing(s.own.install(old.path(f.Hash, partial), f.Hash, partial)))
	case f.Damage != "": // restore a lost file to the earlier accord's folder, where fsck expects it
		return old.restoreFrom(s.own, f)
	}
	return old.remove(f.Hash, wanted, partial)
}

// expected returns the files that the folder should hold: the files listed in `filed`, and any file whose content or
// metadata is in the folder.
func (d folder) expected(filed []File) (files []File, err error) {
	hashes, err := d.list(content, label)
	seen := map[treaty.Hash]bool{}
	for _, f := range filed {
		if !seen[f.Hash] {
			files, seen[f.Hash] = append(files, f), true
		}
	}
	for _, hash := range hashes {
		if !seen[hash] {
			f, _ := d.readLabel(hash, label) // the hash suffices to check the content
			files = append(files, f)
		}
	}
	return files, err
}

func (s *Store) noticeLosses() error {
	filed, filedErr := s.cfg.Filed()
	s.labels.Lock()
	defer s.labels.Unlock()
	files, err := s.own.expected(filed)
	for _, f := range files {
		if s.own.has(f.Hash, content) {
			continue
		}
		// Fetch may have marked the file as wanted, without knowing that it was lost.
		if want, _ := s.own.readLabel(f.Hash, wanted); want.Damage == "" {
			err = errors.Join(err, s.reportDamage(f, ErrMissing))
		}
	}
	return errors.Join(err, filedErr)
}

// removeExpired removes uploads that were never filed, and the temporary files of a killed process.
func (d folder) removeExpired() (err error) {
	for _, suffix := range []string{upload, temporary} {
		hashes, listErr := d.list(suffix)
		err = errors.Join(err, listErr)
		for _, hash := range hashes {
			info, statErr := d.fs.Stat(d.path(hash, suffix))
			if statErr == nil && time.Since(info.ModTime()) > uploadExpiry && !info.ModTime().IsZero() {
				err = errors.Join(err, d.remove(hash, suffix))
			}
		}
	}
	return err
}

// updateCopy copies to the folder of the second copy (Config.CopyDir) every file that is missing there.
func (s *Store) updateCopy(ctx context.Context) {
	if s.cfg.CopyDir == "" {
		return
	}
	second, problem := folderIn(s.cfg.FS, s.cfg.CopyDir), ""
	hashes, err := s.own.list(content)
	for _, hash := range hashes {
		if ctx.Err() != nil || second.size(hash, content) == s.own.size(hash, content) {
			continue
		}
		copyErr := second.copyFrom(s.own, hash)
		if errors.Is(copyErr, ErrAltered) {
			f, _ := s.own.readLabel(hash, label)
			copyErr = s.restore(f)
		}
		err = cmp.Or(err, copyErr)
	}
	if err := cmp.Or(err, second.removeExpired()); err != nil {
		problem = err.Error()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.copyProblem = problem
}

// restore recovers a file from an intact local copy, if the machine has one.
func (s *Store) restore(f File) error {
	s.labels.Lock()
	defer s.labels.Unlock()
	if err := s.findLocally(f.Hash); err != nil {
		return err
	}
	return s.own.markHeld(f)
}
