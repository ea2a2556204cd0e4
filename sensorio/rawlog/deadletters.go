package rawlog

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log/slog"

	"truceline/treaty"
)

// A Letter is a dead letter: a message that could not be decoded, in whole or in part.
type Letter struct {
	// Position is the letter's position among the dead letters, and identifies it. It is set when the letter is read.
	Position Position
	// Origin is the position of the failed message in the raw log.
	Origin Position
	// Decoder is the name and version of the decoder that failed, and Reason is its error.
	Decoder, Reason string
	// Done lists the detections that were successfully decoded from the message. They are skipped when the message is
	// decoded again.
	Done []treaty.Hash
	Raw  Raw

	redriveBegun bool     // Log.Redrive was called for this letter, and may have been interrupted
	redriveFrom  Position // the end of the raw log when Log.Redrive was first called for this letter
}

// Dead appends dead letters. They become durable at the next SyncDead or SetCheckpoint. If the node crashes before
// SetCheckpoint, the same messages are decoded again and fail again. Dead avoids storing them twice: it stores a letter
// only if the letter's message lies later in the raw log than the messages of all stored letters.
func (l *Log) Dead(letters ...Letter) error {
	var payloads [][]byte
	l.mu.Lock()
	last := l.lastOrigin
	l.mu.Unlock()
	for i := range letters {
		m := &letters[i]
		if m.Origin <= last {
			continue
		}
		last = m.Origin
		b := binary.BigEndian.AppendUint64([]byte{kindLetter}, uint64(m.Origin))
		b = appendWord(b, m.Decoder)
		b = appendWord(b, m.Reason)
		b = appendHashes(b, m.Done)
		payloads = append(payloads, appendRaw(b, &m.Raw))
	}
	if len(payloads) == 0 {
		return nil
	}
	if _, _, err := l.dead.append(payloads...); err != nil {
		return err
	}
	dropped, err := l.dead.trim(l.cfg.MaxDeadBytes, Position(1<<63))
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lastOrigin = last
	if dropped > 0 {
		l.dropped += dropped
		l.cfg.Log.Error("the dead letters exceed their size limit, so the oldest are dropped: "+
			"redrive them or raise the limit",
			slog.Int("segments", dropped), slog.Int64("bound", l.cfg.MaxDeadBytes))
	}
	return err
}

// SyncDead makes all dead letters durable.
func (l *Log) SyncDead() error {
	l.dead.mu.Lock()
	end := l.dead.end
	l.dead.mu.Unlock()
	return l.dead.syncTo(end)
}

// Redrive appends a dead letter's message to the raw log, so that it is decoded again, and then marks the letter as
// resolved. Before both steps, it durably records its intent. After a crash between the steps, that record lets the
// next call find out whether the message was appended, so the message is neither lost nor appended twice.
func (l *Log) Redrive(m Letter) error {
	done, err := l.redriven(m)
	if err != nil {
		return err
	}
	if !done {
		intent := binary.BigEndian.AppendUint64([]byte{kindIntent}, uint64(m.Position))
		if err := l.mark(binary.BigEndian.AppendUint64(intent, uint64(l.End()))); err != nil {
			return err
		}
		b := appendHashes(binary.BigEndian.AppendUint64([]byte{kindRedriven}, uint64(m.Position)), m.Done)
		b = appendRaw(b, &m.Raw)
		if err := l.makeRoom(int64(frameHead + len(b))); err != nil {
			return err
		}
		_, end, err := l.raw.append(b)
		if err != nil {
			return err
		}
		if err := l.raw.syncTo(end); err != nil {
			return err
		}
	}
	return l.mark(binary.BigEndian.AppendUint64([]byte{kindResolved}, uint64(m.Position)))
}

// redriven reports whether an earlier call of Redrive, which a crash interrupted, has already appended the letter's
// message to the raw log.
func (l *Log) redriven(m Letter) (bool, error) {
	if !m.redriveBegun {
		return false, nil
	}
	r := l.Reader(m.redriveFrom)
	defer r.Close()
	for {
		e, err := r.Next()
		switch {
		case errors.Is(err, io.EOF):
			return false, nil
		case errors.Is(err, ErrDamaged):
			continue
		case err != nil:
			return false, err
		case e.letter == m.Position:
			return true, nil
		}
	}
}

// mark appends one frame to the dead letters, and syncs it.
func (l *Log) mark(payload []byte) error {
	_, end, err := l.dead.append(payload)
	if err != nil {
		return err
	}
	return l.dead.syncTo(end)
}

// Letters calls `do` for every dead letter that Redrive has not resolved, oldest first, until `do` returns an error.
// Damaged frames are logged and skipped.
func (l *Log) Letters(do func(Letter) error) error {
	resolved, begun := map[Position]bool{}, map[Position]Position{}
	err := l.scanDead(0, func(kind byte, m Letter) error {
		switch kind {
		case kindResolved:
			resolved[m.Position] = true
		case kindIntent:
			if _, again := begun[m.Position]; !again {
				begun[m.Position] = m.redriveFrom
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	return l.scanDead(0, func(kind byte, m Letter) error {
		if kind != kindLetter || resolved[m.Position] {
			return nil
		}
		m.redriveFrom, m.redriveBegun = begun[m.Position]
		return do(m)
	})
}

// Spoiled finds the messages at or after the given position that became dead letters, including letters that Redrive
// has since resolved. It maps each message's position to the detections that were successfully decoded from the message
// at the time (Letter.Done).
//
// When such a message is reread after a restart, only those detections may be used, even if the message now decodes
// fully. Its other detections must come from the copy that Redrive appends, or they would be used twice.
func (l *Log) Spoiled(from Position) (map[Position][]treaty.Hash, error) {
	out := map[Position][]treaty.Hash{}
	err := l.scanDead(0, func(kind byte, m Letter) error {
		if kind == kindLetter && m.Origin >= from {
			out[m.Origin] = m.Done
		}
		return nil
	})
	return out, err
}

// scanDead calls `do` for each frame in the dead letters' files, starting at the given position. A frame is a dead
// letter, or a note that Redrive has begun or finished with a letter.
func (l *Log) scanDead(from Position, do func(kind byte, m Letter) error) error {
	if err := l.SyncDead(); err != nil {
		return err
	}
	f := frames{l: l.dead, pos: from}
	defer f.close()
	for {
		payload, at, _, err := f.next()
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case errors.Is(err, ErrDamaged):
			l.cfg.Log.Error("dead letters are damaged", slog.Any("error", err))
			continue
		case err != nil:
			return err
		}
		c := cursor{b: payload}
		var m Letter
		kind := byte(c.uint(1))
		switch kind {
		case kindLetter:
			m.Position, m.Origin = at, Position(c.uint(8))
			m.Decoder, m.Reason = c.word(), c.word()
			m.Done = c.hashes()
			m.Raw = c.raw()
		case kindResolved:
			m.Position = Position(c.uint(8))
		case kindIntent:
			m.Position, m.redriveFrom = Position(c.uint(8)), Position(c.uint(8))
		default:
			c.bad = true
		}
		if err := c.end("dead letter"); err != nil {
			l.cfg.Log.Error("a dead letter is damaged", slog.Any("error", err))
			continue
		}
		if err := do(kind, m); err != nil {
			return err
		}
	}
}

// newestOrigin returns the position in the raw log of the newest dead letter's message. Letters are stored in the order
// of their messages, so it scans the segment files from the newest backwards, and stops at the first that has a letter.
func (l *Log) newestOrigin() (Position, error) {
	var newest Position
	for i := len(l.dead.files) - 1; i >= 0 && newest == 0; i-- {
		err := l.scanDead(l.dead.files[i].base, func(_ byte, m Letter) error {
			newest = max(newest, m.Origin)
			return nil
		})
		if err != nil {
			return 0, fmt.Errorf("read dead letters: %w", err)
		}
	}
	return newest, nil
}
