package member

import (
	"context"

	"truceline/consensus/finality"
	"truceline/consensus/ledger"
	"truceline/node/member/internal/peermemory"
	"truceline/treaty"
)

// witness answers peers that ask which statements of theirs this node has seen last. Such a reply bounds the caller's
// signatures only if this node still has all its own certificates, so a node that may have lost some refuses.
type witness struct {
	memory         *peermemory.Memory
	ledger         *ledger.Ledger
	inBackupMode   bool
	signingAllowed <-chan struct{}       // closed once this node may sign
	voted          func() finality.State // returns this node's stored vote state
	wakePipeline   func()
}

// serve answers peer.MethodMemory.
func (w *witness) serve(_ context.Context, from treaty.Nation, req []byte) ([]byte, error) {
	mode := w.mode() // read before the certificate, which must be at least as recent as the mode
	reply, inBackupMode, err := w.memory.Reply(from, req, w.ledger.Certified())
	if err != nil {
		return nil, err
	}
	if inBackupMode {
		w.wakePipeline() // the caller needs new certificates to leave backup mode
	}
	if err := peermemory.CheckWitness(mode, req); err != nil {
		return nil, err
	}
	return reply, nil
}

// mode returns this node's state as a witness. It is Signing only if the node votes, and its ledger has reached its own
// votes, which it may not have after a repair.
func (w *witness) mode() peermemory.Mode {
	if w.inBackupMode {
		return peermemory.Backup
	}
	select {
	case <-w.signingAllowed:
		if certifiedHeight(w.ledger)+1 >= w.voted().Height {
			return peermemory.Signing
		}
	default:
	}
	return peermemory.Starting
}

// certifiedHeight returns the height of the last stored certificate, or 0.
func certifiedHeight(l *ledger.Ledger) uint64 {
	if c := l.Certified(); c != nil {
		return c.Height
	}
	return 0
}
