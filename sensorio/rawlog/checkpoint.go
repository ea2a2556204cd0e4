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

// A Checkpoint records which part of the log need not be processed again after a restart.
type Checkpoint struct {
	// Sealed is the position before which every detection is in a stored batch, dropped, or part of a dead letter.
	Sealed Position `cbor:"1,keyasint"`
	// Done lists the ids of the detections at or after Sealed that are already sealed.
	Done []treaty.Hash `cbor:"2,keyasint"`
	// Recent is the position from which the log must be reread to rebuild the duplicate filter. It is at or somewhat
	// before Sealed.
	Recent Position `cbor:"3,keyasint"`
}

// maxCheckpoint bounds the checkpoint file. Checkpoint.Done holds at most a few windows of detections.
const maxCheckpoint = 4 << 20

func (l *Log) checkpointName() string { return l.cfg.FS.PathJoin(l.cfg.Dir, "checkpoint") }

func readCheckpoint(fs vfs.FS, name string) (c Checkpoint, err error) {
	f, err := fs.Open(name)
	if oserror.IsNotExist(err) {
		return Checkpoint{}, nil
	}
	if err != nil {
		return c, fmt.Errorf("raw log: %w", err)
	}
	b, err := io.ReadAll(io.LimitReader(f, maxCheckpoint+1))
	if err = errors.Join(err, f.Close()); err != nil {
		return c, fmt.Errorf("raw log: read %s: %w", name, err)
	}
	if len(b) < 4 || crc32.Checksum(b[4:], castagnoli) != binary.BigEndian.Uint32(b) {
		return c, fmt.Errorf("%w: %s is corrupt. Removing it is safe for the evidence (everything kept is decoded "+
			"again, and the ledger takes a detection once more in a later window), but find out why the disk lost it",
			ErrDamaged, name)
	}
	if err := treaty.Decode(b[4:], maxCheckpoint, &c); err != nil {
		return c, fmt.Errorf("%w: %s: %w", ErrDamaged, name, err)
	}
	return c, nil
}

// Checkpoint returns the latest checkpoint.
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
