package finalize

import (
	"truceline/consensus/raftnet"
	"truceline/treaty"
)

// forkDetector detects a leader that sends different Raft logs to different nations. Raft cannot detect this, because
// the indexes and terms match, and finality stalls unless q nations hold the same log. Each status message names its
// sender's checkpoint at a Raft index, which this node compares with the entries that it has applied in the same view.
// If f+1 nations differ, at least one of them is honest, so the node requests the next view. The new view restarts all
// logs from the last certificate.
//
// Every fork is detected. A fork splits the honest nations, of which there are at least 2f+1, into groups with
// different logs. At least f+1 honest nations lie outside the smallest group, so the nations in that group see f+1
// differing logs.
//
// Only the finalizer's goroutine uses a forkDetector.
type forkDetector struct {
	last map[treaty.Nation]treaty.Status // by sender, so that no nation can displace another's status
}

// forkRounds is the round of voting on a checkpoint from which on a node looks for diverging Raft logs. From that round
// on, it sends its status message to all nations, and compares their status messages with its own log.
const forkRounds = 1

// record stores a nation's latest status.
func (f *forkDetector) record(from treaty.Nation, s *treaty.Status) {
	if f.last == nil {
		f.last = map[treaty.Nation]treaty.Status{}
	}
	f.last[from] = *s
}

// countDiverged counts the nations that have applied different entries than this node in the same view. `mine` is this
// node's latest checkpoint, and `final` is the Raft index of the last certificate.
func (f *forkDetector) countDiverged(
	height uint64, mine treaty.Checkpoint, final uint64, holds func(treaty.Checkpoint) bool,
) (n int) {
	for _, s := range f.last {
		c := s.Frontier
		if s.Height == height && raftnet.ViewOf(c.Term) == raftnet.ViewOf(mine.Term) && c.Index > final &&
			c.Index <= mine.Index && !holds(c) {
			n++
		}
	}
	return n
}

// lookForForks calls Config.Forked if f+1 nations, and so at least one honest nation, hold a different Raft log.
func (f *Finalizer) lookForForks() {
	if f.machine.Round() < forkRounds {
		return
	}
	var final uint64
	if c := f.cfg.Ledger.Certified(); c != nil {
		final = c.Checkpoint.Index
	}
	mine := f.cfg.Ledger.Frontier()
	if f.forks.countDiverged(f.machine.Height(), mine, final, f.cfg.Ledger.Holds) > f.cfg.Net.F {
		f.forks = forkDetector{}
		f.cfg.Forked(raftnet.ViewOf(mine.Term))
	}
}
