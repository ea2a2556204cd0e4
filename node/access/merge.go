package access

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"truceline/internal/durable"
)

// Merge adds the officers and audit entries of another node's folder, such as a restored copy. It does not matter which
// store is older: no entry is lost, and an officer who is revoked in either store stays revoked. Merging twice changes
// nothing.
func (s *Store) Merge(nodeDir string) error {
	other, err := Open(nodeDir)
	if err != nil {
		return err
	}
	if err := s.Officers.merge(other.Officers.List()); err != nil {
		return err
	}
	names, err := logNames(other.Audit.dir)
	for _, name := range names {
		err = errors.Join(err, s.Audit.merge(filepath.Join(other.Audit.dir, name)))
	}
	return err
}

func (b *Officers) merge(others []Officer) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	list, changed := slices.Clone(b.list), false
	for _, o := range others {
		switch i := b.index(o.Credential, o.SHA256); {
		case i < 0:
			list, changed = append(list, o), true
		case list[i].Active() && !o.Active():
			list[i].Revoked, changed = o.Revoked, true
		}
	}
	if !changed {
		return nil
	}
	return b.save(list)
}

// merge copies the complete lines of another audit file to this log's file of the same name. It skips lines that are
// already there.
func (l *Log) merge(from string) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	name := filepath.Join(l.dir, filepath.Base(from))
	theirs, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	ours, err := os.ReadFile(name)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	newline := []byte{'\n'}
	if len(ours) > 0 && !bytes.HasSuffix(ours, newline) {
		ours = append(ours, '\n')
	}
	known, size := map[string]bool{}, len(ours)
	for line := range bytes.Lines(ours) {
		known[string(line)] = true
	}
	for line := range bytes.Lines(theirs) {
		if bytes.HasSuffix(line, newline) && !known[string(line)] {
			ours = append(ours, line...)
		}
	}
	if len(ours) == size {
		return nil
	}
	if err := ensureDir(l.dir); err != nil {
		return err
	}
	return durable.WriteFile(name, ours, 0o600)
}
