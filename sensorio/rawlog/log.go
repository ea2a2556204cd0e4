package rawlog

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/treaty"
)

var (
	// ErrDiskFull means that a write failed for lack of space. The log refuses all writes until it is reopened.
	ErrDiskFull = errors.New("the disk of the raw log is full")
	// ErrFailed means that a write or sync failed. The log refuses all writes until it is reopened.
	ErrFailed = errors.New("the raw log cannot write")
	// ErrBacklog means that unsealed messages fill Config.MaxBytes. Nothing was written, and the caller should retry
	// later.
	ErrBacklog = errors.New("the raw log is full of messages that are not sealed yet")
	// ErrLow means that the disk's remaining space is reserved for the node's store (Config.MinFree). Nothing was
	// written, and the caller should retry later.
	ErrLow = errors.New("the disk of the raw log is almost full: free some space")
	// ErrDamaged means that synced bytes are corrupt.
	ErrDamaged = errors.New("the raw log is damaged")
	// ErrClosed is returned after Close.
	ErrClosed = errors.New("the raw log is closed")
	// ErrTooLarge rejects a message of more than MaxRaw bytes.
	ErrTooLarge = fmt.Errorf("%w: a raw message has at most %d bytes", treaty.ErrTooLarge, MaxRaw)
)

// Config configures a Log. Only one process may open Dir at a time; the node ensures that by locking its data folder.
type Config struct {
	FS  vfs.FS
	Dir string
	// SegmentBytes is the size at which a new segment is started. The default is 32 MiB.
	SegmentBytes int64
	// MaxBytes bounds the total size of the messages, and MaxDeadBytes that of the dead letters. The defaults are 4 GiB
	// and 256 MiB.
	MaxBytes, MaxDeadBytes int64
	// MinFree is the disk space in bytes that the log leaves free, so that the node's store can still write. The
	// default is 64 MiB. It has no effect if the file system cannot report its free space.
	MinFree uint64
	Log     *slog.Logger
}

func (c Config) withDefaults() Config {
	for _, x := range []struct {
		v *int64
		d int64
	}{{&c.SegmentBytes, 32 << 20}, {&c.MaxBytes, 4 << 30}, {&c.MaxDeadBytes, 256 << 20}} {
		if *x.v == 0 {
			*x.v = x.d
		}
	}
	if c.MinFree == 0 {
		c.MinFree = 64 << 20
	}
	return c
}

// Validate reports all problems.
func (c Config) Validate() error {
	var errs []error
	if c.FS == nil {
		errs = append(errs, errors.New("raw log: no file system"))
	}
	if c.Dir == "" {
		errs = append(errs, errors.New("raw log: no folder"))
	}
	if c.Log == nil {
		errs = append(errs, errors.New("raw log: no logger"))
	}
	d := c.withDefaults()
	if d.SegmentBytes < 1024 {
		errs = append(errs, fmt.Errorf("raw log: segments of %d bytes, at least 1024 are needed", d.SegmentBytes))
	}
	if d.MaxBytes < 2*d.SegmentBytes {
		errs = append(errs, fmt.Errorf("raw log: a limit of %d bytes, at least two segments of %d are needed",
			d.MaxBytes, d.SegmentBytes))
	}
	if d.MaxDeadBytes < 1024 {
		errs = append(errs, fmt.Errorf("raw log: a limit of %d bytes for dead letters, at least 1024 are needed",
			d.MaxDeadBytes))
	}
	return errors.Join(errs...)
}

// A Log is the raw log of one node. It is safe for concurrent use.
type Log struct {
	cfg  Config
	raw  *segments
	dead *segments
	lost int64 // see Usage.LostBytes

	mu         sync.Mutex
	check      Checkpoint
	lastOrigin Position // raw log position of the newest dead letter's message
	unchecked  int64    // bytes appended since the last check of free space
	low        bool     // the last check found less than MinFree
	dropped    int      // number of dead-letter segments removed to stay within MaxDeadBytes
}

// Open opens or creates the log in cfg.Dir. It truncates a frame that a crash left partly written at the end.
func Open(cfg Config) (*Log, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	cfg = cfg.withDefaults()
	if err := cfg.FS.MkdirAll(cfg.Dir, 0o700); err != nil {
		return nil, fmt.Errorf("raw log: make %s: %w", cfg.Dir, err)
	}
	if up, err := cfg.FS.OpenDir(cfg.FS.PathDir(cfg.Dir)); err == nil { // make the folder's own entry durable
		if err := errors.Join(up.Sync(), up.Close()); err != nil {
			return nil, fmt.Errorf("raw log: sync the folder above %s: %w", cfg.Dir, err)
		}
	}
	l := &Log{cfg: cfg, unchecked: spaceCheckBytes}
	var err error
	if l.check, err = readCheckpoint(cfg.FS, l.checkpointName()); err != nil {
		return nil, err
	}
	if l.raw, err = openSegments(cfg.FS, cfg.Dir, "raw", cfg.SegmentBytes, l.check.Sealed, cfg.Log); err != nil {
		return nil, err
	}
	deadSegment := min(cfg.SegmentBytes, max(cfg.MaxDeadBytes/4, 1024))
	if l.dead, err = openSegments(cfg.FS, cfg.Dir, "dead", deadSegment, 0, cfg.Log); err != nil {
		return nil, err
	}
	// The checkpoint file records the position up to which all messages are sealed. The log can end before that
	// position only if the disk lost synced bytes. In that case, move the end of the log forward to that position. New
	// messages at an earlier position would be mistaken for sealed messages.
	if s := l.raw; s.end < l.check.Sealed {
		cfg.Log.Error("the raw log ends before its checkpoint: the disk lost synced bytes",
			slog.Uint64("end", uint64(s.end)), slog.Uint64("sealed", uint64(l.check.Sealed)))
		l.lost = int64(l.check.Sealed - s.end)
		s.end, s.synced = l.check.Sealed, l.check.Sealed
	}
	l.lastOrigin, err = l.newestOrigin()
	return l, err
}

// spaceCheckBytes is the number of bytes appended between checks of the disk's free space.
const spaceCheckBytes = 4 << 20

// Append stores messages, and returns once they are durable. Only then may they be acknowledged. Concurrent callers
// share one fsync.
func (l *Log) Append(raws ...Raw) error {
	if len(raws) == 0 {
		return nil
	}
	payloads := make([][]byte, len(raws))
	var size int64
	for i := range raws {
		if len(raws[i].Bytes) > MaxRaw {
			return ErrTooLarge
		}
		payloads[i] = appendRaw([]byte{kindRaw}, &raws[i])
		size += int64(frameHead + len(payloads[i]))
	}
	if err := l.makeRoom(size); err != nil {
		return err
	}
	return l.appendSynced(payloads...)
}

// AppendLow stores a small message even while the disk is so full that Append fails with ErrLow. It is meant for the
// report that sensor input is being lost for lack of space. Call it rarely, and check [Log.Spare] first, because a
// failed write disables the log.
func (l *Log) AppendLow(r Raw) error { return l.appendSynced(appendRaw([]byte{kindRaw}, &r)) }

// Spare reports whether the disk still has room for a small write, by AppendLow or SetCheckpoint.
func (l *Log) Spare() bool {
	u, err := l.cfg.FS.GetDiskUsage(l.cfg.Dir)
	return err == nil && u.AvailBytes >= 1<<20
}

func (l *Log) appendSynced(payloads ...[]byte) error {
	_, end, err := l.raw.append(payloads...)
	if err != nil {
		return err
	}
	return l.raw.syncTo(end)
}

// makeRoom removes old segments whose messages are all sealed, until the given number of bytes can be appended. It
// returns ErrLow or ErrBacklog if it cannot free enough.
func (l *Log) makeRoom(size int64) error {
	l.mu.Lock()
	keep := min(l.check.Sealed, l.check.Recent)
	l.unchecked += size
	look := l.low || l.unchecked >= spaceCheckBytes // while space is low, check on every append
	if look {
		l.unchecked = 0
	}
	l.mu.Unlock()
	if look {
		short := l.shortfall(size)
		if short > 0 { // try to free the missing space by removing the log's own old segments
			total, _ := l.raw.total()
			if err := l.trim(total-short, keep); err != nil {
				return err
			}
			short = l.shortfall(size)
		}
		if short > 0 {
			err := fmt.Errorf("%w: %d bytes more are needed in %s, besides the %d that are reserved "+
				"for the node's store", ErrLow,
				short, l.cfg.Dir, l.cfg.MinFree)
			if l.setLow(true) {
				l.cfg.Log.Error("sensor intake is paused; the rest of the node keeps running",
					slog.Any("error", err))
			}
			return err
		}
		if l.setLow(false) {
			l.cfg.Log.Info("the disk has space again; sensor intake resumes")
		}
	}
	if total, _ := l.raw.total(); total+size <= l.cfg.MaxBytes {
		return nil
	}
	if err := l.trim(l.cfg.MaxBytes-size, keep); err != nil {
		return err
	}
	if total, _ := l.raw.total(); total+size > l.cfg.MaxBytes {
		return fmt.Errorf("%w: %d bytes of at most %d", ErrBacklog, total, l.cfg.MaxBytes)
	}
	return nil
}

// shortfall returns the bytes that must be freed before size bytes can be appended. It returns 0 if the file system
// cannot report its free space.
func (l *Log) shortfall(size int64) int64 {
	u, err := l.cfg.FS.GetDiskUsage(l.cfg.Dir)
	if need := l.cfg.MinFree + uint64(size); err == nil && u.AvailBytes < need {
		return int64(need - u.AvailBytes)
	}
	return 0
}

func (l *Log) trim(limit int64, keep Position) error {
	removed, err := l.raw.trim(limit, keep)
	if removed > 0 {
		l.cfg.Log.Info("removed the oldest raw segments: all their messages are sealed", slog.Int("segments", removed))
	}
	return err
}

// setLow records whether free space is below MinFree, and reports whether that state has changed. While space is low,
// every Append checks the free space again.
func (l *Log) setLow(low bool) (news bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if low {
		l.unchecked = spaceCheckBytes
	}
	news, l.low = l.low != low, low
	return news
}

// End returns the position after the last synced byte.
func (l *Log) End() Position {
	l.raw.mu.Lock()
	defer l.raw.mu.Unlock()
	return l.raw.synced
}

// Wait blocks until data beyond p is synced. It returns an error if the log fails or closes, or if ctx is done.
func (l *Log) Wait(ctx context.Context, p Position) error {
	for {
		l.raw.mu.Lock()
		synced, err, watch := l.raw.synced, l.raw.usable(), l.raw.watch
		l.raw.mu.Unlock()
		switch {
		case synced > p:
			return nil
		case err != nil:
			return err
		}
		select {
		case <-watch:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// Usage gives the disk space that the messages and the dead letters take. TornBytes is the size of the partly written
// frames that Open truncated.
type Usage struct {
	RawBytes, DeadBytes int64
	TornBytes           int64
	LostBytes           int64 // synced bytes that Open found missing at the end of the log
	DroppedDead         int   // dead-letter segments removed since Open to stay within MaxDeadBytes
	Low                 bool  // the disk is almost full, so Append fails with ErrLow
}

// Usage returns the log's current use of the disk.
func (l *Log) Usage() Usage {
	raw, _ := l.raw.total()
	dead, _ := l.dead.total()
	l.mu.Lock()
	defer l.mu.Unlock()
	return Usage{
		RawBytes: raw, DeadBytes: dead, TornBytes: l.raw.torn + l.dead.torn, DroppedDead: l.dropped,
		Low: l.low, LostBytes: l.lost,
	}
}

// Close syncs and closes the log.
func (l *Log) Close() error { return errors.Join(l.raw.close(), l.dead.close()) }

// An Entry is one message read from the log.
type Entry struct {
	Position Position
	End      Position // position of the next message
	Raw      Raw
	// Done is set only for a dead letter's message that Redrive appended to the log again. It lists the detections that
	// were decoded from the message the first time.
	Done []treaty.Hash

	letter Position // for a message that Redrive appended again, the position of its dead letter
}

// A Reader reads messages in order. It is not safe for concurrent use.
type Reader struct{ f frames }

// Reader returns a Reader that starts at p, or at the oldest stored message after p.
func (l *Log) Reader(p Position) *Reader { return &Reader{frames{l: l.raw, pos: p}} }

// Next returns the next synced message, or io.EOF if there is none yet; use Log.Wait to wait for more. An error that
// wraps ErrDamaged describes skipped bytes, and the caller may continue after it.
func (r *Reader) Next() (Entry, error) {
	payload, at, end, err := r.f.next()
	if err != nil {
		return Entry{Position: at, End: end}, err
	}
	c := cursor{b: payload}
	e := Entry{Position: at, End: end}
	switch byte(c.uint(1)) {
	case kindRaw:
	case kindRedriven:
		e.letter = Position(c.uint(8))
		e.Done = c.hashes()
	default:
		c.bad = true
	}
	e.Raw = c.raw()
	return e, c.end("message")
}

// Position returns the position at which the next read starts.
func (r *Reader) Position() Position { return r.f.pos }

// Close releases the reader's file.
func (r *Reader) Close() error { return r.f.close() }
