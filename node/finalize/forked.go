package finalize

import (
	"truceline/consensus/raftnet"
	"truceline/treaty"
)

// forkDetector detects a leader that sends different Raft logs to different nations. Raft cannot, because the indexes
// and terms match, and finality stalls unless q nations hold the same log. Each status message names its sender's
// checkpoint at a Raft index. If f+1 nations, and so an honest one, report other checkpoints at indexes that this node
// has applied in this view, the node requests the next view. That restarts all logs from the last certificate.
//
// At least one side of every fork detects it: there are n-f ≥ 2f+1 honest nations, so f+1 lie outside the smallest
// side.
//
// It is owned by the finalizer's goroutine.
type forkDetector struct {
	last map[treaty.Nation]treaty.Status // by sender, so that no nation can displace another's status
}

// forkRounds is the first round of a height in which statuses are broadcast and compared.
const forkRounds = 1

// record stores a nation's latest status.
func (f *forkDetector) record(from treaty.Nation, s *treaty.Status) {
	if f.last == nil {
		f.last = map[treaty.Nation]treaty.Status{}
	}
	f.last[from] = *s
}

// countDiverged counts the nations that have applied different entries in the same view. mine is this node's latest
// checkpoint, and final the certified Raft index.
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

// lookForForks calls Config.Forked if at least one honest nation holds a different log.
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
