//lint:file-ignore SA1019 raft still reads the deprecated identity fields of a request, so what stands in them is checked too

package raftnet

import (
	"context"
	"errors"
	"math"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// follower is what this node, as leader, knows of a member beside what raft keeps: how far it has acknowledged, and
// which commit index it was told.
//
// The nudge: raft tells followers of a commit only with the next AppendEntries, up to CommitTimeout later (finality at
// one record in flight: 81 ms without, 1.4 ms with). So when an entry commits, and again when a later acknowledgement
// comes, an empty AppendEntries tells the follower at once. It names the last entry this follower has acknowledged in
// this term as the previous one and never a commit index beyond it, so it says nothing raft would not say itself.
type follower struct {
	t     *Transport
	id    string
	links [classes]*link
	poke  chan struct{}

	mu        sync.Mutex
	term      uint64 // of the leadership (ours) the rest is about
	acked     uint64
	ackedTerm uint64 // of the entry
	told      uint64
	commit    uint64
	// the lowest entry that it was not content with as the one before; 0 once it has acknowledged any
	refused uint64
	free    bool          // it has acknowledged something since it refused last
	busy    bool          // one nudge on its way
	back    time.Time     // when it may next ask for what it has acknowledged
	kept    time.Time     // when it last acknowledged entries
	took    time.Duration // for how long it had them then
}

// backEvery is how many heartbeat timeouts lie between two times a follower may go back.
const backEvery = 10

var errBack = errors.New("peer asks again for entries that it acknowledged")

func newFollower(t *Transport, m Member) *follower {
	f := &follower{t: t, id: m.ID, poke: make(chan struct{}, 1)}
	for c := range f.links {
		f.links[c] = &link{t: t, to: m, class: class(c), turn: newTurn()}
	}
	return f
}

// acknowledged notes a successful AppendEntries: the follower's log is ours up to the request's last entry.
func (f *follower) acknowledged(a *raft.AppendEntriesRequest) {
	last, lastTerm := a.PrevLogEntry, a.PrevLogTerm
	if n := len(a.Entries); n > 0 {
		last, lastTerm = a.Entries[n-1].Index, a.Entries[n-1].Term
	}
	f.mu.Lock()
	f.begin(a.Term)
	if a.Term == f.term {
		if last > f.acked {
			f.acked, f.ackedTerm, f.refused, f.free = last, lastTerm, 0, true
		}
		f.told = max(f.told, min(a.LeaderCommitIndex, last))
	}
	f.mu.Unlock()
	f.wake()
}

// wrote notes how long a follower took to acknowledge entries: its disk has them then.
func (f *follower) wrote(a *raft.AppendEntriesRequest, sent time.Time) {
	if len(a.Entries) == 0 {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.kept = time.Now()
	f.took = f.kept.Sub(sent)
}

// Quick is how many followers have taken less than d to keep the last entries that this node, as leader, sent them, if
// that was after since.
func (g *Group) Quick(d time.Duration, since time.Time) (n int) {
	for _, f := range g.t.to {
		f.mu.Lock()
		if f.took < d && f.kept.After(since) {
			n++
		}
		f.mu.Unlock()
	}
	return n
}

// begin forgets what was of an earlier leadership. f.mu is held.
func (f *follower) begin(term uint64) {
	if term > f.term {
		f.term, f.acked, f.ackedTerm, f.told, f.commit, f.refused = term, 0, 0, 0, 0, math.MaxUint64
	}
}

// wentBack judges a refusal that asks for entries which this follower has acknowledged in the same term. A node that
// wiped its log to re-open at a certified point has lost them; one that says so all the time would have the leader read
// and send its log for ever. So it is believed once in backEvery heartbeat timeouts.
//
// Who looks for the place where its log parts from the leader's refuses an earlier entry each time, and raft tries
// again at once. Who has acknowledged something since may refuse once more: entries that were on their way when a cable
// was cut have not come, and raft takes them for sent. Who refuses the same again, or what it acknowledged and is not
// believed to have lost, waits as after any failure.
func (f *follower) wentBack(a *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if resp.Success || resp.Term > a.Term {
		return nil
	}
	if f.begin(a.Term); a.Term != f.term {
		return nil // raft leads that term no more
	}
	atOnce := resp.NoRetryBackoff
	resp.NoRetryBackoff = atOnce && (a.PrevLogEntry < f.refused || f.free)
	f.free = false
	f.refused = min(f.refused, a.PrevLogEntry)
	if resp.LastLog >= f.acked {
		return nil
	}
	now := time.Now()
	if now.Before(f.back) {
		f.t.guard.note(f.id, maskedBack)
		return errBack
	}
	f.back = now.Add(backEvery * f.t.heartbeat)
	f.acked, f.ackedTerm, f.told = 0, 0, 0
	resp.NoRetryBackoff = atOnce // raft may have come to wait 10 s by now
	return nil
}

// wake has the goroutine look whether there is something to tell.
func (f *follower) wake() {
	select {
	case f.poke <- struct{}{}:
	default:
	}
}

// committed is called on the leader when an entry has committed in its term.
func (t *Transport) committed(term, index uint64) {
	for _, f := range t.to {
		f.mu.Lock()
		if f.term == term && index > f.commit {
			f.commit = index
		}
		f.mu.Unlock()
		f.wake()
	}
}

// next is the nudge to send now, nil for none.
func (f *follower) next() *raft.AppendEntriesRequest {
	f.mu.Lock()
	defer f.mu.Unlock()
	commit := min(f.commit, f.acked)
	if f.busy || commit <= f.told || f.acked == 0 {
		return nil
	}
	f.busy = true
	self := []byte(f.t.self)
	return &raft.AppendEntriesRequest{
		RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: self, Addr: self},
		Term:      f.term, Leader: self, PrevLogEntry: f.acked, PrevLogTerm: f.ackedTerm, LeaderCommitIndex: commit,
	}
}

func (f *follower) nudged(a *raft.AppendEntriesRequest, reply any, err error) {
	r, _ := reply.(*raft.AppendEntriesResponse)
	f.mu.Lock()
	f.busy = false
	f.mu.Unlock()
	switch {
	case err == nil && r != nil && r.Success:
		f.acknowledged(a)
	default:
		// Raft's own next AppendEntries tells it; do not insist.
		f.mu.Lock()
		if f.term == a.Term {
			f.told = max(f.told, a.LeaderCommitIndex)
		}
		f.mu.Unlock()
	}
}

// run sends nudges until the transport closes. It has a goroutine of its own because a write may wait for a slow peer,
// and the state machine, which learns of commits first, must not.
func (f *follower) run() {
	for {
		select {
		case <-f.poke:
		case <-f.t.stop:
			return
		}
		a := f.next()
		if a == nil {
			continue
		}
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		err := f.links[classAppend].send(ctx, &call{req: a, done: func(r any, err error) {
			f.nudged(a, r, err)
		}}, false)
		cancel()
		if err != nil {
			f.nudged(a, nil, err)
		}
	}
}
