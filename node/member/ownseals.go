package member

import (
	"errors"
	"fmt"

	"truceline/consensus/ledger"
	"truceline/consensus/tally"
	"truceline/node/evidence"
	"truceline/node/member/internal/tallyledger"
	"truceline/treaty"
)

// LastSealed returns the detections of this nation's latest batches. A crash may have prevented the call of
// Config.Sealed for them, and they must not be sealed twice. LastSealed finds the batches' seals among this nation's
// records that are not final yet, and also reads the last seal in the final ledger.
func (n *Member) LastSealed() (sealed []treaty.Detection, err error) {
	add := func(r *treaty.Record) error {
		if r.Seal == nil || r.Seal.Count == 0 {
			return nil
		}
		b, err := n.store.Batch(r.Seal.Digest)
		if errors.Is(err, evidence.ErrNotFound) {
			return nil // pruned, so Config.Sealed was called long ago
		}
		if err != nil {
			return fmt.Errorf("read the batch of own seal %s: %w", r.ID.Short(), err)
		}
		sealed = append(sealed, b.Detections...)
		return nil
	}
	for r, err := range n.store.Outbox() {
		if err != nil {
			return nil, err
		}
		if err := add(r); err != nil {
			return nil, err
		}
	}
	var last treaty.Hash
	n.Tally(func(live *tally.State) { last, _, _ = live.LastSeal(n.cfg.Nation) })
	if i, final, ok := n.ledger.Find(last); ok && final {
		entry, err := n.ledger.Entry(i)
		if err != nil {
			return nil, err
		}
		r, err := treaty.ParseRecord(entry)
		if err != nil {
			return nil, fmt.Errorf("parse own seal at index %d: %w", i, err)
		}
		if err := add(r); err != nil {
			return nil, err
		}
	}
	return sealed, nil
}

// lastSeal returns the id and window of this nation's latest seal. It looks in the ledger, and among the nation's
// records in the given store that are not final yet.
func lastSeal(
	l *ledger.Ledger, store *evidence.Store, nation treaty.Nation,
) (id treaty.Hash, w treaty.Window, err error) {
	tallyledger.Read(l, func(live *tally.State) {
		id, w, _ = live.LastSeal(nation)
	})
	for r, err := range store.Outbox() {
		if err != nil {
			return id, w, err
		}
		if r.Seal != nil && r.Seal.Window > w {
			id, w = r.ID, r.Seal.Window
		}
	}
	// Never seal a window again, even if the tally refused its seal: two seals of one window are misbehaviour.
	return id, max(w, store.Sealed()), nil
}
