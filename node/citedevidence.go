package node

import (
	"errors"
	"log/slog"

	"truceline/consensus/tally"
	"truceline/node/citedevidence"
	"truceline/node/evidence"
	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// diskReserve is the disk space, in bytes, that the store of cited evidence leaves free for the ledger and the sensors.
const diskReserve = 256 << 20

// openKeeper opens the permanent store of cited evidence.
func (n *Node) openKeeper() (err error) {
	store := n.member.Evidence()
	// sharedLog returns the raw log of this nation's node under the predecessor or successor. If sharedLog is set, the
	// keeper of cited evidence waits after a start until that other node is running.
	var sharedLog func() *rawlog.Log
	if n.cfg.siblings().HasAdjacent() {
		sharedLog = n.cfg.siblings().RawLog
	}
	n.keeper, err = citedevidence.New(citedevidence.Config{
		DB: n.member.DB(), Net: n.cfg.Net, Nation: n.cfg.Nation, Ledger: n.member.Ledger(), Raw: n.rawLog,
		FS: n.cfg.FS, Dir: n.cfg.Dir,
		AdjacentLog: sharedLog, Begin: n.oldestIncident, Copy: citedevidence.OpenCopy(n.cfg.FS, n.cfg.EvidenceCopy, n.cfg.Net.Digest),
		Horizon: func(at treaty.Time) (horizon treaty.Time) {
			n.member.Tally(func(s *tally.State) { horizon = s.Horizon(at) })
			return horizon
		},
		Batch: func(digest treaty.Hash) (*treaty.Batch, error) {
			b, err := store.Batch(digest)
			if errors.Is(err, evidence.ErrCorrupt) {
				n.log.Error("a batch that an incident cites cannot be kept", slog.Any("error", err))
			} else if !errors.Is(err, evidence.ErrNotFound) {
				return b, err
			}
			return nil, nil
		},
		Room: func() bool {
			u, err := n.cfg.FS.GetDiskUsage(n.cfg.Dir)
			return err != nil || u.AvailBytes >= diskReserve // not every file system reports its usage
		},
		Log: n.log,
	})
	if err == nil {
		store.PruneFrom(n.keeper.PruneFrom)
	}
	return err
}

// oldestIncident returns the ledger index of the oldest incident within the horizon. Batches that only older incidents
// cite are already pruned.
func (n *Node) oldestIncident() uint64 {
	var vs []tally.IncidentView
	n.member.Tally(func(t *tally.State) { vs = t.Kept() })
	l := n.member.Ledger()
	if len(vs) > 0 {
		if i, final, ok := l.Find(vs[0].ID); ok && final {
			return i
		}
	}
	return l.FinalSize()
}

// sealed implements member.Config.Sealed. It tells the intake that the detections are sealed, and tells the keeper of
// cited evidence where their messages are in the raw log.
func (n *Node) sealed(ds []treaty.Detection) error {
	n.shared.repeats.sealed(ds)
	if err := n.intake.Sealed(ds); err != nil {
		return err
	}
	return n.keeper.Sealed(n.member.Evidence().Sealed())
}

// RawLog returns the log of the messages from this node's sensors. The nation's nodes under other accords read it.
func (n *Node) RawLog() *rawlog.Log { return n.rawLog }
