package exhibitstore

import (
	"errors"
	"slices"

	"truceline/internal/fsck"
)

// A checker collects the faults that Store.Check finds, with a repair for each.
type checker struct {
	own, second folder
	out         *fsck.Report
	repairs     []func() error
}

// Check verifies every exhibit file of a stopped node, including the second copies in Config.CopyDir, and reports each
// fault with the file's name. It changes nothing, and returns the function that repairs the faults. `filed` is the
// result of FiledBy.
func (s *Store) Check(filed []File, out *fsck.Report, progress fsck.Progress) (repair func() error, err error) {
	files, err := s.own.expected(slices.Concat(filed, s.own.damaged()))
	if err != nil {
		return nil, err
	}
	c := &checker{own: s.own, second: folderIn(s.cfg.FS, s.cfg.CopyDir), out: out}
	for i, f := range files {
		if progress != nil {
			if err := progress(Folder, uint64(i), uint64(len(files))); err != nil {
				return nil, err
			}
		}
		c.checkFile(f)
	}
	return c.repair, c.checkTransfers()
}

func (c *checker) add(f File, fault, remedy string, repair func() error) {
	c.out.Add(fsck.Finding{Store: Folder, Key: f.String(), Wrong: fault, Repair: remedy})
	c.repairs = append(c.repairs, repair)
}

func (c *checker) repair() (err error) {
	for _, repair := range c.repairs {
		err = errors.Join(err, repair())
	}
	return err
}

func (c *checker) checkFile(f File) {
	damage, copyDamage := c.own.verify(f.Hash, content), ErrMissing
	if c.second.root != "" {
		copyDamage = c.second.verify(f.Hash, content)
	}
	switch {
	case damage == nil && errors.Is(copyDamage, ErrAltered):
		c.add(f, "in the second copy, "+copyDamage.Error(), "copy it again", func() error {
			return c.second.copyFrom(c.own, f.Hash)
		})
	case damage == nil:
	case copyDamage == nil:
		c.add(f, damage.Error(), "restore it from the second copy", func() error {
			return c.own.restoreFrom(c.second, f)
		})
	default:
		c.add(f, damage.Error(), "fetch it from another nation when the node runs", func() error {
			return c.own.markDamaged(f, damage)
		})
	}
}

func (c *checker) checkTransfers() error {
	hashes, err := c.own.list(wanted)
	for _, hash := range hashes {
		if f, err := c.own.readLabel(hash, wanted); err != nil {
			c.add(f, err.Error(), "cancel the transfer; truceline inquiry get resumes it", func() error {
				return c.own.remove(hash, wanted)
			})
		}
	}
	return err
}
