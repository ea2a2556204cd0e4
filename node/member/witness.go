package member

import (
	"context"

	"truceline/consensus/finality"
	"truceline/consensus/ledger"
	"truceline/node/member/internal/doublesign"
	"truceline/treaty"
)

// witness tells a peer which of that peer's signed statements this node has seen last. The peer, whose disk may be
// stale, learns from the reply which votes and records it may already have signed. The reply is reliable only if this
// node still has every certificate that it stored, so a node that may have lost some refuses to answer.
type witness struct {
	memory         *doublesign.Memory
	ledger         *ledger.Ledger
	inBackupMode   bool
	signingAllowed <-chan struct{}       // closed once this node may sign
	voted          func() finality.State // returns this node's stored vote state
	wakePipeline   func()
}

// serve answers a peer that asks for the latest statements that the peer itself has signed (peer.MethodMemory).
func (w *witness) serve(_ context.Context, from treaty.Nation, req []byte) ([]byte, error) {
	mode := w.mode() // read first, so that the reply's certificate is no older than the mode
	reply, inBackupMode, err := w.memory.Reply(from, req, w.ledger.Certified())
	if err != nil {
		return nil, err
	}
	if inBackupMode {
		w.wakePipeline() // the caller needs new certificates to leave backup mode
	}
	if err := doublesign.CheckWitness(mode, req); err != nil {
		return nil, err
	}
	return reply, nil
}

// mode returns the mode in which this node answers peers. It is Signing only if the node votes, and its ledger has
// caught up with its own stored votes. After a repair the ledger may be behind those votes.
func (w *witness) mode() doublesign.Mode {
	if w.inBackupMode {
		return doublesign.Backup
	}
	select {
	case <-w.signingAllowed:
		if certifiedHeight(w.ledger)+1 >= w.voted().Height {
			return doublesign.Signing
		}
	default:
	}
	return doublesign.Starting
}

// certifiedHeight returns the height (the sequence number) of the last stored certificate, or 0.
func certifiedHeight(l *ledger.Ledger) uint64 {
	if c := l.Certified(); c != nil {
		return c.Height
	}
	return 0
}
