package member

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"truceline/node/member/internal/peermemory"
	"truceline/treaty"
)

// A peer's reply bounds what this nation has signed only if the peer still has its own certificates. This file decides
// when this node may serve as such a witness, and describes a wait for witnesses to the operator.

func (n *Member) serveMemory(_ context.Context, from treaty.Nation, req []byte) ([]byte, error) {
	mode := n.witnessMode() // first, so that the certificate is at least as recent
	reply, inBackupMode, err := n.memory.Reply(from, req, n.ledger.Certified())
	if err != nil {
		return nil, err
	}
	if inBackupMode {
		n.pipeline.Wake() // the caller needs new certificates
	}
	if err := peermemory.CheckWitness(mode, req); err != nil {
		return nil, err
	}
	return reply, nil
}

// witnessMode returns Signing only if this node votes. After a repair its ledger may still be behind its own votes.
func (n *Member) witnessMode() peermemory.Mode {
	if n.backup != nil {
		return peermemory.Backup
	}
	select {
	case <-n.signingAllowed:
		if n.certifiedHeight()+1 >= n.final.Voted().Height {
			return peermemory.Signing
		}
	default:
	}
	return peermemory.Starting
}

// certifiedHeight returns the height of the last stored certificate, or 0.
func (n *Member) certifiedHeight() uint64 {
	if c := n.ledger.Certified(); c != nil {
		return c.Height
	}
	return 0
}

// witnessShortage describes a node that may not sign because too few peers have replied.
type witnessShortage struct {
	replied, needed int
	inBackupMode    []treaty.Nation
}

// noteWitnesses records for Status whether this node lacks replies.
func (n *Member) noteWitnesses(replied, needed int, inBackupMode map[treaty.Nation]bool) {
	if replied >= needed {
		n.shortage.Store(nil)
		return
	}
	n.shortage.Store(&witnessShortage{replied, needed, slices.Sorted(maps.Keys(inBackupMode))})
}

func (s *witnessShortage) String() string {
	text := fmt.Sprintf("%d of the %d nations needed have replied", s.replied, s.needed)
	if len(s.inBackupMode) == 0 {
		return text
	}
	names := make([]string, len(s.inBackupMode))
	for i, k := range s.inBackupMode {
		names[i] = string(k)
	}
	return text + "; in backup mode: " + strings.Join(names, ", ")
}
