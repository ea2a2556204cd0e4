package model

import (
	"errors"
	"fmt"
)

// DiskRules selects deliberate bugs in a node's recovery. Each field weakens one rule. The zero value is the real
// protocol.
type DiskRules struct {
	Rules
	// ShortMargin ends backup mode too early: one height, instead of two, above the highest certificate that the peers
	// have reported.
	ShortMargin bool
	// FewReplies lets backup mode end after only q-1 peers, instead of q, have reported their last certificate.
	FewReplies bool
	// BackupReplies lets a recovering nation count the reply of a peer that is in backup mode itself.
	BackupReplies bool
	// DiscardEntries lets a rollback discard the entries of the Raft log without saving them.
	DiscardEntries bool
}

// DiskBound is the extent of a search with lost disks.
type DiskBound struct {
	Nations int // number of nations, 4 to 7
	Heights int // number of heights (successive checkpoints to certify), 1 to 4
	Rounds  int // number of rounds at the last height, 1 to 4
	Disks   int // how many times an honest nation loses its disk
	Rules   DiskRules
}

const maxDiskHeights = 4

// DiskModel is a model of finality in which honest nations lose their disks. It asserts that no two certificates
// conflict, and that some honest nation holds the entries of every checkpoint with a prepare certificate.
//
// The votes follow Model, whose rules are compared with the real machine. A nation checks a step against the statements
// on its disk, while quorums form from all statements that were ever made. These steps are added:
//
//	lose       the disk is erased, and the nation enters backup mode, in which it signs nothing
//	reply      a peer that is not in backup mode shows its last certificate to a nation that is
//	resume     after q replies, and with a certificate two heights above theirs, the nation leaves backup mode
//	store      a nation obtains any certificate that exists, with its entries, and moves to the next height
//	roll back  a nation discards its Raft log, and saves the entries
//
// These abstractions lose no violation:
//
//   - Only the last height has rounds and two values. The first conflict of a run is at one height, and the heights
//     below it matter only by who has committed and who has stored their certificates.
//   - Nobody stores the last height's certificate. That would only end the nation's votes and copy the entries.
//   - A restored disk is empty. A backup would only forbid some steps, and the nation can store its certificates again.
//   - The Byzantine nations always reply, with no certificate, and keep no entries.
//   - A nation holds the entries of a checkpoint only if it had to apply them in order to prepare it.
//
// The model assumes that a node knows when its disk was lost, as after `node restore` or `--from-backup`.
type DiskModel struct {
	DiskBound
	votes *Model // the model of the voting at the last height
}

// NewDiskModel returns the model for a bound, and an error if the bound is out of range.
func NewDiskModel(b DiskBound) (*DiskModel, error) {
	votes, err := New(Bound{Nations: b.Nations, Heights: 1, Rounds: b.Rounds, Rules: b.Rules.Rules, Order: Free})
	if b.Heights < 1 || b.Heights > maxDiskHeights {
		err = errors.Join(err, fmt.Errorf("model: %d heights, want 1 to %d", b.Heights, maxDiskHeights))
	}
	return &DiskModel{b, votes}, err
}

// margin returns how many further heights must be certified before backup mode ends, beyond the highest certificate
// that the peers have reported.
func (m *DiskModel) margin() uint8 {
	if m.Rules.ShortMargin {
		return 1
	}
	return 2
}

// honestReplies returns how many honest peers must reply to a nation in backup mode.
func (m *DiskModel) honestReplies() int {
	if m.Rules.FewReplies {
		return m.votes.quorum - 1 - m.votes.liars
	}
	return m.votes.quorum - m.votes.liars
}
