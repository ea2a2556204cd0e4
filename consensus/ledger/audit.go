package ledger

import (
	"fmt"

	"truceline/internal/fsck"
)

// Audit verifies the whole final layer against the Merkle tree, as Check does: every entry, hash, id, certificate and
// cosigned checkpoint. It finds corruption in old data, which Open does not read. It works on a snapshot of the
// database, so it blocks no other call, and takes a few microseconds per entry. progress may be nil. Errors:
// ErrCorrupt, and any error from progress.
func (l *Ledger) Audit(progress func(done, total uint64) error) error {
	now := l.cfg.DB.NewSnapshot()
	defer now.Close() // read only
	found := new(fsck.Report)
	c := &checker{cfg: l.cfg, store: store{db: now, prefix: l.store.prefix}, out: found}
	if progress != nil {
		c.progress = func(_ string, done, total uint64) error { return progress(done, total) }
	}
	if err := c.run(); err != nil {
		return fmt.Errorf("audit: %w", err)
	}
	if len(found.Findings) > 0 {
		return fmt.Errorf("audit: %w: %s: %s", ErrCorrupt, found.Findings[0].Key, found.Findings[0].Wrong)
	}
	return nil
}
