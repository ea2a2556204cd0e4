package raftlog

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/hashicorp/raft"
)

// Prefix is the first byte of every key that this package writes. No other user of the database may use it.
const Prefix byte = 'r'

const (
	logSpace    byte = 'l'
	stableSpace byte = 's'
)

// MaxData bounds the data of one entry. It equals raft.SuggestedMaxDataSize, which Raft does not enforce.
const MaxData = 512 << 10

// entryVersion is the first byte of a stored entry. A new layout takes a new number, and old layouts must stay
// readable.
const entryVersion byte = 1

// entryHeaderLen is the length of a stored entry's header: version (1), type (1), term (8) and data length (4).
const entryHeaderLen = 1 + 1 + 8 + 4

// ErrMalformed means that an entry is invalid. If the entry was stored, the disk or another program has changed it, and
// the node must be restored from its peers.
var ErrMalformed = errors.New("malformed raft log entry")

func logKey(index uint64) []byte {
	k := make([]byte, 0, 10)
	return binary.BigEndian.AppendUint64(append(k, Prefix, logSpace), index)
}

// logEnd returns the first key after all log entries.
func logEnd() []byte { return []byte{Prefix, logSpace + 1} }

func stableKey(name []byte) []byte {
	return append([]byte{Prefix, stableSpace}, name...)
}

// checkStorable returns an error if an entry must not be stored. Raft would store any entry, and then panic on an
// invalid one at every start.
func checkStorable(l *raft.Log) error {
	switch l.Type {
	case raft.LogCommand, raft.LogNoop, raft.LogBarrier, raft.LogConfiguration:
	default:
		return fmt.Errorf("%w: index %d: type %s is not allowed", ErrMalformed, l.Index, l.Type)
	}
	if l.Index == 0 || l.Term == 0 {
		return fmt.Errorf("%w: index %d term %d: both must be at least 1", ErrMalformed, l.Index, l.Term)
	}
	if len(l.Data) > MaxData {
		return fmt.Errorf("%w: index %d: %d bytes of data, the limit is %d", ErrMalformed, l.Index, len(l.Data),
			MaxData)
	}
	if len(l.Extensions) > 0 {
		return fmt.Errorf("%w: index %d: %d bytes of extensions, which this network does not use", ErrMalformed,
			l.Index, len(l.Extensions))
	}
	return nil
}

// encodeEntry appends version | type | term | length | data to dst. The index is in the key. AppendedAt, the leader's
// clock, is not stored.
func encodeEntry(dst []byte, l *raft.Log) []byte {
	dst = append(dst, entryVersion, byte(l.Type))
	dst = binary.BigEndian.AppendUint64(dst, l.Term)
	dst = binary.BigEndian.AppendUint32(dst, uint32(len(l.Data)))
	return append(dst, l.Data...)
}

// decodeEntry decodes b into l, and copies the data. It accepts only the output of encodeEntry for a storable entry.
func decodeEntry(index uint64, b []byte, l *raft.Log) error {
	if len(b) < entryHeaderLen || b[0] != entryVersion {
		return fmt.Errorf("%w: index %d: no version %d header in %d bytes", ErrMalformed, index, entryVersion, len(b))
	}
	if n := binary.BigEndian.Uint32(b[10:]); uint64(n) != uint64(len(b)-entryHeaderLen) {
		return fmt.Errorf("%w: index %d: data length is %d, but %d bytes follow", ErrMalformed, index, n,
			len(b)-entryHeaderLen)
	}
	e := raft.Log{Index: index, Term: binary.BigEndian.Uint64(b[2:]), Type: raft.LogType(b[1])}
	if len(b) > entryHeaderLen {
		e.Data = append([]byte(nil), b[entryHeaderLen:]...)
	}
	if err := checkStorable(&e); err != nil {
		return err
	}
	*l = e
	return nil
}
