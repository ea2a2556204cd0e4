package raftnet

import (
	"fmt"

	"github.com/hashicorp/raft"
)

// failure is the reason why a peer could not process a call. It is sent as a number and never as text, because Raft
// interprets error texts: "unexpected command" counts as a granted pre-vote.
type failure byte

const (
	failBusy  failure = 1 // the peer's Raft is stopped, or did not respond in time
	failRaft  failure = 2 // the peer's Raft returned an error
	failView  failure = 3 // the peer is in another view
	failKinds failure = 4
)

func (f failure) Error() string {
	switch f {
	case failBusy:
		return "peer's raft is stopped or busy"
	case failView:
		return "peer follows the leader of another view"
	}
	return "peer's raft failed"
}

// encodeReply encodes a reply as a whole frame, reusing buf.
func encodeReply(buf []byte, reply any) ([]byte, error) {
	b := startFrame(buf)
	switch r := reply.(type) {
	case *raft.AppendEntriesResponse:
		return endFrame(putFlag(putFlag(put64(b, r.Term, r.LastLog), r.Success), r.NoRetryBackoff), frameAppendReply)
	case *raft.InstallSnapshotResponse:
		return endFrame(putFlag(put64(b, r.Term), r.Success), frameSnapshotReply)
	case failure:
		return endFrame(append(b, byte(r)), frameFailure)
	default:
		return nil, fmt.Errorf("no raft frame for %T", reply)
	}
}

// replyTo returns the frame type of the reply to a request of type t. Any request may also get a frameFailure.
func replyTo(t frameType) frameType { return t + 1 }

// decodeReply accepts only the output of encodeReply. It puts the given peer ID, which is that of the stream, into the
// reply's header.
func decodeReply(ft frameType, body []byte, from string) (any, error) {
	t := &decoder{b: body}
	h := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(from), Addr: []byte(from)}
	switch ft {
	case frameAppendReply:
		r := &raft.AppendEntriesResponse{
			RPCHeader: h, Term: t.u64(), LastLog: t.u64(), Success: t.flag(),
			NoRetryBackoff: t.flag(),
		}
		return r, t.end()
	case frameSnapshotReply:
		r := &raft.InstallSnapshotResponse{RPCHeader: h, Term: t.u64(), Success: t.flag()}
		return r, t.end()
	case frameFailure:
		f := failure(t.u8())
		if f == 0 || f >= failKinds {
			t.failed = true
		}
		return f, t.end()
	default:
		return nil, fmt.Errorf("%w: type %d is not a reply", errFrame, ft)
	}
}
