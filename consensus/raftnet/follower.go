//lint:file-ignore SA1019 Raft still reads a request's deprecated identity fields, so they are checked too

package raftnet

import (
	"context"
	"errors"
	"math"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// follower holds what the leader knows about one member, in addition to Raft's own state: the last index that the
// member has acknowledged, and the last commit index that was sent to the member.
//
// Raft announces a commit only with the next AppendEntries, up to CommitTimeout later. So the leader sends an empty
// AppendEntries, called a nudge, as soon as an entry is both committed and acknowledged. This cuts the time until a
// single record is final from 81 ms to 1.4 ms. A nudge is safe, because Raft itself could send the same request: it
// follows the last entry acknowledged in this term, and its commit index never exceeds that entry.
type follower struct {
	t      *Transport
	id     string
	links  [classes]*link
	wakeup chan struct{}

	mu         sync.Mutex
	term       uint64 // the term of this node's leadership to which the fields below refer
	acked      uint64
	ackedTerm  uint64 // the term of the entry at index acked
	sentCommit uint64
	commit     uint64
	// minRejected is the lowest index at which the member has refused to continue its log in this term (the
	// PrevLogEntry of a rejected request). It is reset to 0 when the member acknowledges new entries.
	minRejected uint64
	progressed  bool          // whether the member has acknowledged new entries since its last rejection
	nudging     bool          // whether an announcement of the commit index is in flight
	nextRewind  time.Time     // the earliest time at which the member may ask again for acknowledged entries
	lastAckAt   time.Time     // when the member last acknowledged entries
	ackLatency  time.Duration // how long the last acknowledgement of entries took
}

// rewindEvery limits how often a follower may ask again for entries that it has acknowledged: once in this many
// heartbeat timeouts.
const rewindEvery = 10

var errRewind = errors.New("peer asks again for entries that it acknowledged")

func newFollower(t *Transport, m Member) *follower {
	f := &follower{t: t, id: m.ID, wakeup: make(chan struct{}, 1)}
	for c := range f.links {
		f.links[c] = &link{t: t, to: m, class: class(c), mu: newChanMutex()}
	}
	return f
}

// recordAck records a successful AppendEntries: the member's log matches the leader's up to the request's last entry.
func (f *follower) recordAck(a *raft.AppendEntriesRequest) {
	last, lastTerm := a.PrevLogEntry, a.PrevLogTerm
	if n := len(a.Entries); n > 0 {
		last, lastTerm = a.Entries[n-1].Index, a.Entries[n-1].Term
	}
	f.mu.Lock()
	f.enterTerm(a.Term)
	if a.Term == f.term {
		if last > f.acked {
			f.acked, f.ackedTerm, f.minRejected, f.progressed = last, lastTerm, 0, true
		}
		f.sentCommit = max(f.sentCommit, min(a.LeaderCommitIndex, last))
	}
	f.mu.Unlock()
	f.wake()
}

// recordLatency records how long the member took to acknowledge entries, which includes writing them to its disk.
func (f *follower) recordLatency(a *raft.AppendEntriesRequest, sent time.Time) {
	if len(a.Entries) == 0 {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.lastAckAt = time.Now()
	f.ackLatency = f.lastAckAt.Sub(sent)
}

// Quick returns the number of followers whose last acknowledgement of entries came after the given time, and took less
// than d.
func (g *Group) Quick(d time.Duration, since time.Time) (n int) {
	for _, f := range g.t.followers {
		f.mu.Lock()
		if f.ackLatency < d && f.lastAckAt.After(since) {
			n++
		}
		f.mu.Unlock()
	}
	return n
}

// enterTerm resets the state if term is newer than f.term. The caller holds f.mu.
func (f *follower) enterTerm(term uint64) {
	if term > f.term {
		f.term, f.acked, f.ackedTerm, f.sentCommit, f.commit, f.minRejected = term, 0, 0, 0, 0, math.MaxUint64
	}
}

// checkRejection limits how often a member's rejections make the leader resend entries. It returns errRewind if the
// member asks too often for entries that it has acknowledged in this term. An honest node asks for them after wiping
// its log, but a hostile node could make the leader resend the log forever. So such a request is allowed once in
// rewindEvery heartbeat timeouts.
//
// checkRejection also clears resp.NoRetryBackoff, unless an immediate retry is useful. A retry is useful if the member
// rejects an earlier entry than before, as happens while the leader searches for the point at which the logs diverge.
// It is also useful for the first rejection after an acknowledgement, because a broken connection loses entries that
// Raft considers sent.
func (f *follower) checkRejection(a *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if resp.Success || resp.Term > a.Term {
		return nil
	}
	if f.enterTerm(a.Term); a.Term != f.term {
		return nil // the reply is for an earlier term
	}
	atOnce := resp.NoRetryBackoff
	resp.NoRetryBackoff = atOnce && (a.PrevLogEntry < f.minRejected || f.progressed)
	f.progressed = false
	f.minRejected = min(f.minRejected, a.PrevLogEntry)
	if resp.LastLog >= f.acked {
		return nil
	}
	now := time.Now()
	if now.Before(f.nextRewind) {
		f.t.guard.countRefusal(f.id, maskedRewind)
		return errRewind
	}
	f.nextRewind = now.Add(rewindEvery * f.t.heartbeat)
	f.acked, f.ackedTerm, f.sentCommit = 0, 0, 0
	resp.NoRetryBackoff = atOnce // allow an immediate retry, because Raft's backoff may have grown to 10 s
	return nil
}

// wake prompts the goroutine in [follower.run] to check whether a commit must be announced.
func (f *follower) wake() {
	select {
	case f.wakeup <- struct{}{}:
	default:
	}
}

// announceCommit records on the leader that the entry at index has committed in the given term, and starts announcing
// the commit to all followers.
func (t *Transport) announceCommit(term, index uint64) {
	for _, f := range t.followers {
		f.mu.Lock()
		if f.term == term && index > f.commit {
			f.commit = index
		}
		f.mu.Unlock()
		f.wake()
	}
}

// nextNudge returns the empty AppendEntries that announces a new commit index to the member, or nil if none is due.
func (f *follower) nextNudge() *raft.AppendEntriesRequest {
	f.mu.Lock()
	defer f.mu.Unlock()
	commit := min(f.commit, f.acked)
	if f.nudging || commit <= f.sentCommit || f.acked == 0 {
		return nil
	}
	f.nudging = true
	self := []byte(f.t.self)
	return &raft.AppendEntriesRequest{
		RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: self, Addr: self},
		Term:      f.term, Leader: self, PrevLogEntry: f.acked, PrevLogTerm: f.ackedTerm, LeaderCommitIndex: commit,
	}
}

func (f *follower) nudgeDone(a *raft.AppendEntriesRequest, reply any, err error) {
	r, _ := reply.(*raft.AppendEntriesResponse)
	f.mu.Lock()
	f.nudging = false
	f.mu.Unlock()
	switch {
	case err == nil && r != nil && r.Success:
		f.recordAck(a)
	default:
		// Do not retry the announcement. Raft's next AppendEntries carries the commit index.
		f.mu.Lock()
		if f.term == a.Term {
			f.sentCommit = max(f.sentCommit, a.LeaderCommitIndex)
		}
		f.mu.Unlock()
	}
}

// run announces commits to the member until the transport closes. It runs on its own goroutine, because a write may
// block on a slow peer, and the state machine that reports commits must not block.
func (f *follower) run() {
	for {
		select {
		case <-f.wakeup:
		case <-f.t.stop:
			return
		}
		a := f.nextNudge()
		if a == nil {
			continue
		}
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		err := f.links[classAppend].send(ctx, &call{req: a, done: func(r any, err error) {
			f.nudgeDone(a, r, err)
		}}, false)
		cancel()
		if err != nil {
			f.nudgeDone(a, nil, err)
		}
	}
}
