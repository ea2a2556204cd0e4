package raftnet

import (
	"testing"

	"github.com/hashicorp/raft"
)

// A connection breaks with entries in flight. After it is restored, the first request starts beyond the follower's log
// and is rejected, while Raft's backoff has grown to 10 s. Would catch a leader that waits through that backoff again,
// and one that resends without a pause after repeated rejections.
func TestRefusedOnceAfterACut(t *testing.T) {
	f := &follower{wakeup: make(chan struct{}, 1)}
	refuse := func() bool {
		resp := &raft.AppendEntriesResponse{Term: 5, LastLog: 10, NoRetryBackoff: true}
		if err := f.checkRejection(&raft.AppendEntriesRequest{Term: 5, PrevLogEntry: 40}, resp); err != nil {
			t.Fatal(err)
		}
		return resp.NoRetryBackoff
	}
	for last := uint64(9); last <= 10; last++ {
		f.recordAck(&raft.AppendEntriesRequest{Term: 5, PrevLogEntry: last})
		if !refuse() {
			t.Errorf("up to %d: it has done nothing wrong, and waits", last)
		}
		for range 3 {
			if refuse() {
				t.Errorf("up to %d: it is sent entries without a pause", last)
			}
		}
	}
}
