//lint:file-ignore SA1019 Raft still reads a request's deprecated identity fields, so they are checked too

package raftnet

import (
	"fmt"

	"github.com/hashicorp/raft"

	"truceline/treaty"
)

// Message is a decoded frame, which a Tamper can inspect or construct. Fields that its Kind does not use are zero.
type Message struct {
	Kind Kind
	// From is the claimed sender of a request. It is empty in a reply.
	From string
	Term uint64
	// Index and IndexTerm identify the entry that precedes an Append's entries, or the last entry of a Snapshot. In a
	// reply to an Append, Index is the follower's last index.
	Index, IndexTerm uint64
	Commit           uint64
	Entries          []LogEntry
	Config, Data     []byte // the Raft configuration and the certificate of a Snapshot
	Yes              bool   // whether a reply reports success
}

// LogEntry is a Raft entry in a Message. Its index follows from its position in Message.Entries.
type LogEntry struct {
	Type byte
	Term uint64
	Data []byte
}

// Kind is the type of a frame.
type Kind = frameType

// The kinds of requests. The kind of a reply is that of its request plus one.
const (
	Append   = frameAppend
	Snapshot = frameSnapshot
)

// RosterBytes returns the encoding of the only valid Raft configuration for net.
func RosterBytes(net *treaty.Network) []byte {
	var ms []Member
	for _, k := range net.Nations() {
		ms = append(ms, Member{ID: string(k)})
	}
	return raft.EncodeConfiguration(Roster(ms))
}

// ReadMessage decodes a request or a reply. It returns an error for a failure frame.
func ReadMessage(frame []byte) (*Message, error) {
	if len(frame) < frameHead {
		return nil, errFrame
	}
	kind, body := frameType(frame[4]), frame[frameHead:]
	m := &Message{Kind: kind}
	var v any
	var err error
	switch kind {
	case frameAppendReply, frameSnapshotReply:
		v, err = decodeReply(kind, body, "")
	default:
		v, err = decodeRequest(kind, body)
	}
	if err != nil {
		return nil, err
	}
	switch r := v.(type) {
	case *raft.AppendEntriesRequest:
		m.From, m.Term, m.Index, m.IndexTerm, m.Commit = string(r.ID), r.Term, r.PrevLogEntry, r.PrevLogTerm,
			r.LeaderCommitIndex
		for _, e := range r.Entries {
			m.Entries = append(m.Entries, LogEntry{byte(e.Type), e.Term, e.Data})
		}
	case *snapshotCall:
		m.From, m.Term, m.Index, m.IndexTerm = string(r.ID), r.Term, r.LastLogIndex, r.LastLogTerm
		m.Config, m.Data = r.Configuration, r.data
	case *raft.AppendEntriesResponse:
		m.Term, m.Index, m.Yes = r.Term, r.LastLog, r.Success
	case *raft.InstallSnapshotResponse:
		m.Term, m.Yes = r.Term, r.Success
	}
	return m, nil
}

// Frame encodes the message without validating its content. It returns an error if the wire format cannot represent the
// message.
func (m *Message) Frame() ([]byte, error) {
	id := []byte(m.From)
	h := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: id, Addr: id}
	switch m.Kind {
	case frameAppend:
		a := &raft.AppendEntriesRequest{
			RPCHeader: h, Leader: id, Term: m.Term, PrevLogEntry: m.Index, PrevLogTerm: m.IndexTerm,
			LeaderCommitIndex: m.Commit,
		}
		for i, e := range m.Entries {
			a.Entries = append(a.Entries, &raft.Log{
				Index: m.Index + 1 + uint64(i), Type: raft.LogType(e.Type),
				Term: e.Term, Data: e.Data,
			})
		}
		return encodeRequest(nil, a, nil)
	case frameSnapshot:
		return encodeRequest(nil, &raft.InstallSnapshotRequest{
			RPCHeader: h, SnapshotVersion: 1, Term: m.Term, Leader: id, LastLogIndex: m.Index, LastLogTerm: m.IndexTerm,
			Configuration: m.Config, ConfigurationIndex: 1,
		}, m.Data)
	case frameAppendReply:
		return encodeReply(nil, &raft.AppendEntriesResponse{Term: m.Term, LastLog: m.Index, Success: m.Yes})
	case frameSnapshotReply:
		return encodeReply(nil, &raft.InstallSnapshotResponse{Term: m.Term, Success: m.Yes})
	default:
		return nil, fmt.Errorf("no frame of kind %d can be made", m.Kind)
	}
}
