//lint:file-ignore SA1019 Raft still reads a request's deprecated identity fields, so they are checked too

package raftnet

import (
	"encoding/binary"
	"fmt"

	"github.com/hashicorp/raft"
)

// A request begins with a header: the protocol version (1 byte), then ID, address and leader, each as a length byte and
// text. Numbers have 8 bytes, big-endian. Every length is checked before its bytes are read. Entries have no index
// (they follow PrevLogEntry), extensions or timestamp on the wire, so a peer cannot forge those. Replies have no
// header, because the stream identifies their sender.

func put64(b []byte, vs ...uint64) []byte {
	for _, v := range vs {
		b = binary.BigEndian.AppendUint64(b, v)
	}
	return b
}

func putName(b, name []byte) ([]byte, error) {
	if len(name) > maxName {
		return nil, fmt.Errorf("name has %d bytes, the limit is %d", len(name), maxName)
	}
	return append(append(b, byte(len(name))), name...), nil
}

func putHeader(b []byte, h raft.RPCHeader, named []byte) (_ []byte, err error) {
	b = append(b, byte(h.ProtocolVersion))
	for _, n := range [][]byte{h.ID, h.Addr, named} {
		if b, err = putName(b, n); err != nil {
			return nil, err
		}
	}
	return b, nil
}

func putBytes(b, v []byte) []byte {
	return append(binary.BigEndian.AppendUint32(b, uint32(len(v))), v...)
}

func putFlag(b []byte, v bool) []byte {
	if v {
		return append(b, 1)
	}
	return append(b, 0)
}

// entryHead is the length of an entry's header on the wire: type (1), term (8) and data length (4).
const entryHead = 13

// encodeRequest encodes a request as a whole frame, reusing buf. data is the body of a snapshot.
func encodeRequest(buf []byte, req any, data []byte) (_ []byte, err error) {
	b := startFrame(buf)
	var t frameType
	switch r := req.(type) {
	case *raft.AppendEntriesRequest:
		t = frameAppend
		if b, err = putHeader(b, r.RPCHeader, r.Leader); err != nil {
			break
		}
		b = put64(b, r.Term, r.PrevLogEntry, r.PrevLogTerm, r.LeaderCommitIndex)
		b = binary.BigEndian.AppendUint32(b, uint32(len(r.Entries)))
		for i, e := range r.Entries {
			if e.Index != r.PrevLogEntry+1+uint64(i) || len(e.Extensions) > 0 || len(e.Data) > MaxEntry {
				return nil, fmt.Errorf("raft frame: cannot send entry %d after %d, with %d bytes and %d of extensions",
					e.Index, r.PrevLogEntry+uint64(i), len(e.Data), len(e.Extensions))
			}
			b = put64(append(b, byte(e.Type)), e.Term)
			b = putBytes(b, e.Data)
		}
	case *raft.InstallSnapshotRequest:
		t = frameSnapshot
		if b, err = putHeader(b, r.RPCHeader, r.Leader); err == nil {
			b = put64(append(b, byte(r.SnapshotVersion)), r.Term, r.LastLogIndex, r.LastLogTerm, r.ConfigurationIndex)
			b = putBytes(putBytes(b, r.Configuration), data)
		}
	default:
		err = fmt.Errorf("no frame for %T", req)
	}
	if err != nil {
		return nil, fmt.Errorf("raft frame: %w", err)
	}
	return endFrame(b, t)
}

// decoder reads the fields of a frame's body. After the first missing or invalid field it sets decoder.failed, and
// returns zero values.
type decoder struct {
	b      []byte
	failed bool
}

func (t *decoder) n(n int) []byte {
	if t.failed || n < 0 || len(t.b) < n {
		t.failed = true
		return nil
	}
	v := t.b[:n:n]
	t.b = t.b[n:]
	return v
}

func (t *decoder) u8() byte {
	if v := t.n(1); v != nil {
		return v[0]
	}
	return 0
}

func (t *decoder) u32() uint32 {
	if v := t.n(4); v != nil {
		return binary.BigEndian.Uint32(v)
	}
	return 0
}

func (t *decoder) u64() uint64 {
	if v := t.n(8); v != nil {
		return binary.BigEndian.Uint64(v)
	}
	return 0
}

func (t *decoder) flag() bool {
	v := t.u8()
	t.failed = t.failed || v > 1
	return v == 1
}

func (t *decoder) name() []byte {
	n := int(t.u8())
	t.failed = t.failed || n > maxName
	return t.n(n)
}

func (t *decoder) bytes(limit int) []byte {
	n := t.u32()
	if uint64(n) > uint64(limit) {
		t.failed = true
		return nil
	}
	return t.n(int(n))
}

func (t *decoder) header() (h raft.RPCHeader, named []byte) {
	h.ProtocolVersion = raft.ProtocolVersion(t.u8())
	h.ID, h.Addr, named = t.name(), t.name(), t.name()
	return h, named
}

func (t *decoder) end() error {
	if t.failed || len(t.b) > 0 {
		return fmt.Errorf("%w: the body is truncated, has trailing bytes, or has a field out of range", errFrame)
	}
	return nil
}

// snapshotCall is an InstallSnapshot request with the snapshot's bytes, which arrive in the same frame.
type snapshotCall struct {
	raft.InstallSnapshotRequest
	data []byte
}

// decodeRequest accepts only the output of encodeRequest. The result aliases body.
func decodeRequest(ft frameType, body []byte) (any, error) {
	t := &decoder{b: body}
	switch ft {
	case frameAppend:
		r := &raft.AppendEntriesRequest{}
		r.RPCHeader, r.Leader = t.header()
		r.Term, r.PrevLogEntry, r.PrevLogTerm, r.LeaderCommitIndex = t.u64(), t.u64(), t.u64(), t.u64()
		n := t.u32()
		if n > maxAppendEntries || uint64(n)*entryHead > uint64(len(t.b)) {
			return nil, fmt.Errorf("%w: %d entries in %d bytes", errFrame, n, len(t.b))
		}
		logs := make([]raft.Log, n)
		r.Entries = make([]*raft.Log, n)
		for i := range logs {
			logs[i] = raft.Log{
				Index: r.PrevLogEntry + 1 + uint64(i), Type: raft.LogType(t.u8()), Term: t.u64(),
				Data: t.bytes(MaxEntry),
			}
			r.Entries[i] = &logs[i]
		}
		return r, t.end()
	case frameSnapshot:
		r := &snapshotCall{}
		r.RPCHeader, r.Leader = t.header()
		r.SnapshotVersion = raft.SnapshotVersion(t.u8())
		r.Term, r.LastLogIndex, r.LastLogTerm, r.ConfigurationIndex = t.u64(), t.u64(), t.u64(), t.u64()
		r.Configuration, r.data = t.bytes(maxConfig), t.bytes(MaxSnapshot)
		r.Size = int64(len(r.data))
		return r, t.end()
	default:
		return nil, fmt.Errorf("%w: type %d is not a request", errFrame, ft)
	}
}
