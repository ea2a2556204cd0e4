package ledger

import (
	"bytes"
	"errors"
	"fmt"
	"strconv"

	"golang.org/x/mod/sumdb/tlog"

	"truceline/internal/kv"
	"truceline/treaty"
)

// PublicPrefix is the first byte of the public log's keys.
const PublicPrefix = 'p'

// PublicLog is the log of the entries that the tally derives, for an accord that publishes findings only
// (treaty.Publish). Its entries are stored in the batch that makes them final, but are served only after a quorum has
// cosigned them. Only the goroutine that runs finality may call Due and SetCosigned; any goroutine may call the other
// methods.
type PublicLog struct {
	tree
	ledger *Ledger
	stored uint64 // the number of stored entries; only the goroutine that runs finality uses it
}

// publicPointer records the stored size of the public log, and the matching size of the ledger.
type publicPointer struct {
	Size   uint64 `cbor:"1,keyasint"`
	Ledger uint64 `cbor:"2,keyasint"` // the public log has all derived entries below this ledger index
}

// Public returns the public log, or nil under an accord that publishes the ledger.
func (l *Ledger) Public() *PublicLog { return l.public }

func newPublicLog(l *Ledger) *PublicLog {
	return &PublicLog{tree: tree{store: store{db: l.cfg.DB, prefix: PublicPrefix}, failed: l.cfg.ReadFailed}, ledger: l}
}

// openPublicLog opens the public log. If a repair has removed entries, it rebuilds them from the ledger.
func openPublicLog(l *Ledger) (*PublicLog, error) {
	p := newPublicLog(l)
	at, err := p.pointer()
	if err := errors.Join(err, p.loadGap()); err != nil {
		return nil, err
	}
	if at.Ledger > l.finalSize {
		return nil, fmt.Errorf("%w: the public log is ahead of the ledger", ErrCorrupt)
	}
	for p.stored = at.Size; at.Ledger < l.finalSize; {
		to := min(at.Ledger+l.cfg.MarkEvery, l.finalSize)
		if err := p.rebuild(at.Ledger, to); err != nil {
			return nil, err
		}
		at.Ledger = to
	}
	if p.stored < l.finalClock.published {
		return nil, fmt.Errorf("%w: the public log has %d entries of %d", ErrCorrupt, p.stored, l.finalClock.published)
	}
	note, ok, err := p.store.get(p.store.key(kindCosigned))
	if err != nil || !ok {
		return p, err
	}
	size, err := p.checkNote(note)
	if err != nil {
		return nil, fmt.Errorf("%w: cosigned checkpoint: %w", ErrCorrupt, err)
	}
	p.finalSize, p.cosignedSize, p.cosignedNote = size, size, note
	return p, nil
}

func (p *PublicLog) pointer() (at publicPointer, err error) {
	raw, ok, err := p.store.get(p.store.key(kindFinal))
	if ok && treaty.DecodeStored(raw, &at) != nil {
		err = fmt.Errorf("%w: the public log's pointer cannot be read", ErrCorrupt)
	}
	return at, err
}

// rebuild stores the derived entries among the ledger's entries [from, to).
func (p *PublicLog) rebuild(from, to uint64) error {
	var leaves []leaf
	err := p.ledger.store.eachRetained(from, to, func(_ uint64, e []byte) error {
		if treaty.IsDerived(e) {
			leaves = append(leaves, leaf{entry: bytes.Clone(e)})
		}
		return nil
	})
	if err != nil {
		return err
	}
	b := p.ledger.cfg.DB.NewBatch()
	defer func() { _ = b.Close() }()
	stored, err := p.stage(b, treeBase{p.stored, p.store}, leaves, to)
	if err != nil {
		return err
	}
	p.stored = stored
	return b.Commit(kv.NoSync) // after a power cut, the same entries are rebuilt again
}

// stage adds the public log's new entries to b: those of the ledger's new leaves that the tally derived. It returns the
// public log's new size. ledgerSize is the ledger's size including the new leaves. stage does nothing if p is nil.
func (p *PublicLog) stage(b kv.Batch, base treeBase, leaves []leaf, ledgerSize uint64) (size uint64, err error) {
	if p == nil {
		return 0, nil
	}
	leaves = publicLeaves(leaves)
	if len(leaves) > 0 {
		t, err := base.extend(leaves)
		if err != nil {
			return 0, err
		}
		if err := p.store.putLeaves(b, base.size, leaves, t.hashes.items); err != nil {
			return 0, err
		}
	}
	size = base.size + uint64(len(leaves))
	return size, b.Set(p.store.key(kindFinal), treaty.Encode(publicPointer{size, ledgerSize}), nil)
}

// publicLeaves returns the derived entries among leaves, with their ids in the public log.
func publicLeaves(leaves []leaf) (public []leaf) {
	for _, lf := range leaves {
		if treaty.IsDerived(lf.entry) {
			public = append(public, leaf{entry: lf.entry, id: treaty.EntryID(lf.entry)})
		}
	}
	return public
}

// Due returns the checkpoint of the public log as of the last certificate, which the nations should cosign next. Its
// size is 0 if there is none.
func (p *PublicLog) Due() (treaty.Checkpoint, error) {
	size := p.published()
	if size == 0 || size < p.Missing().To {
		return treaty.Checkpoint{}, nil
	}
	root, err := tlog.TreeHash(int64(size), p.store)
	return treaty.Checkpoint{Size: size, Root: treaty.Hash(root)}, err
}

// AwaitsFirstCheckpoint reports whether entries are due for publication, but this node has no cosigned checkpoint of
// them yet. That is the state of a replaced node until its peers' cosignatures arrive.
func (p *PublicLog) AwaitsFirstCheckpoint() bool { return p.CosignedSize() == 0 && p.published() > 0 }

// AwaitsPublication reports whether the log holds entries that no cosigned checkpoint covers yet. It also returns true
// if the store cannot be read.
func (p *PublicLog) AwaitsPublication() bool {
	at, err := p.pointer()
	return err != nil || at.Size > p.CosignedSize()
}

func (p *PublicLog) published() uint64 {
	p.ledger.mu.Lock()
	defer p.ledger.mu.Unlock()
	return p.ledger.finalClock.published
}

// checkNote returns the size of a checkpoint note, after comparing its root with the log's. It checks no signatures.
func (p *PublicLog) checkNote(note []byte) (size uint64, err error) {
	lines := bytes.SplitN(note, []byte("\n"), 3)
	if len(lines) == 3 {
		size, _ = strconv.ParseUint(string(lines[1]), 10, 62)
	}
	if have := p.published(); size == 0 || size > have {
		return 0, fmt.Errorf("%w: checkpoint of size %d, and %d entries are published", ErrNotFinal, size, have)
	}
	root, err := tlog.TreeHash(int64(size), p.store)
	if err != nil {
		return 0, err
	}
	text := p.ledger.cfg.Net.CheckpointText(treaty.Checkpoint{Size: size, Root: treaty.Hash(root)})
	if !bytes.HasPrefix(note, []byte(text+"\n")) {
		return 0, fmt.Errorf("%w: the public log has root %s at size %d, and the checkpoint another", ErrConflict,
			treaty.Hash(root).Short(), size)
	}
	return size, nil
}

// SetCosigned durably stores a checkpoint note with q verified cosignatures, and makes the entries that it covers
// readable. Errors: ErrOld, ErrNotFinal, ErrConflict.
func (p *PublicLog) SetCosigned(note []byte) error {
	size, err := p.checkNote(note)
	if err != nil {
		return err
	}
	if size <= p.CosignedSize() {
		return fmt.Errorf("%w: public checkpoint of size %d", ErrOld, size)
	}
	if err := p.ledger.cfg.DB.Set(p.store.key(kindCosigned), note, kv.Sync); err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.finalSize, p.cosignedSize, p.cosignedNote = size, size, note
	return nil
}

// Find returns the index of the cosigned entry whose treaty.EntryID is id. The results `final` and `ok` are always
// equal, because the public log has no tentative entries.
func (p *PublicLog) Find(id treaty.Hash) (index uint64, final, ok bool) {
	if index, ok = p.findBelow(id, p.CosignedSize()); !ok {
		return 0, false, false
	}
	return index, true, true
}

// FinalLedgerTime returns the ledger time at the last certificate, in whole minutes.
func (p *PublicLog) FinalLedgerTime() treaty.Time {
	return p.ledger.cfg.Net.Accord.Policy.PublicTime(p.ledger.FinalLedgerTime())
}
