package rawlog

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"

	"github.com/cockroachdb/errors/oserror"
	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/vfsfile"
	"truceline/treaty"
)

// A Checkpoint records which part of the raw log need not be processed again after a restart. It is unrelated to the
// checkpoints of the ledger.
type Checkpoint struct {
	// Sealed is the position before which all messages are completely processed: each of their detections is in a
	// stored batch, was dropped, or is part of a dead letter.
	Sealed Position `cbor:"1,keyasint"`
	// Done lists the ids of the detections that are already sealed, but whose messages a restart will process again
	// because they lie at or after Checkpoint.Sealed.
	Done []treaty.Hash `cbor:"2,keyasint"`
	// Recent is the position from which the log must be reread to rebuild the intake's filter for duplicate detections.
	// It is at or somewhat before Checkpoint.Sealed.
	Recent Position `cbor:"3,keyasint"`
}

func (l *Log) checkpointName() string { return l.cfg.FS.PathJoin(l.cfg.Dir, "checkpoint") }

func readCheckpoint(fs vfs.FS, name string) (c Checkpoint, err error) {
	f, err := fs.Open(name)
	if oserror.IsNotExist(err) {
		return Checkpoint{}, nil
	}
	if err != nil {
		return c, fmt.Errorf("raw log: %w", err)
	}
	b, err := io.ReadAll(f)
	if err = errors.Join(err, f.Close()); err != nil {
		return c, fmt.Errorf("raw log: read %s: %w", name, err)
	}
	if len(b) < 4 || crc32.Checksum(b[4:], castagnoli) != binary.BigEndian.Uint32(b) {
		return c, fmt.Errorf("%w: %s is corrupt. Removing it is safe for the evidence (everything kept is decoded "+
			"again, and the ledger takes a detection once more in a later window), but find out why the disk lost it",
			ErrDamaged, name)
	}
	if err := treaty.DecodeStored(b[4:], &c); err != nil {
		return c, fmt.Errorf("%w: %s: %w", ErrDamaged, name, err)
	}
	return c, nil
}

// Checkpoint returns the value that was last saved with SetCheckpoint.
func (l *Log) Checkpoint() Checkpoint {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.check
}

// SetCheckpoint stores c durably. It syncs the dead letters first, because messages before c.Sealed are never decoded
// again. It must not be called concurrently.
func (l *Log) SetCheckpoint(c Checkpoint) error {
	if err := l.SyncDead(); err != nil {
		return err
	}
	body := treaty.Encode(c)
	b := append(binary.BigEndian.AppendUint32(nil, crc32.Checksum(body, castagnoli)), body...)
	if err := vfsfile.Replace(l.cfg.FS, l.cfg.Dir, l.checkpointName(), b); err != nil {
		l.raw.mu.Lock()
		defer l.raw.mu.Unlock()
		return l.raw.fail(err)
	}
	l.mu.Lock()
	l.check = c
	l.mu.Unlock()
	return nil
}
