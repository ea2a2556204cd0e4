package ledger

import (
	"bytes"
	"errors"
	"fmt"
	"iter"
	"strings"

	"golang.org/x/mod/sumdb/tlog"

	"truceline/internal/kv"
	"truceline/treaty"
)

// load reads and verifies the final layer, for Open.
func (l *Ledger) load() error {
	if err := l.removeIfHoles(); err != nil {
		return err
	}
	raw, ok, err := l.store.get(l.store.key(kindFinal))
	if err != nil {
		return err
	}
	if !ok {
		if err := l.store.checkEmpty(); err != nil {
			return err
		}
		l.tentative, err = newLayer(&l.cfg, l.cfg.New(), 0, l.store)
		return err
	}
	final, err := decodeFinal(raw)
	if err != nil {
		return err
	}
	cert, err := l.store.certificate(final.Height)
	if err != nil {
		return err
	}
	if err := l.checkCertificate(cert); err != nil {
		return fmt.Errorf("%w: last certificate, height %d: %w", ErrCorrupt, cert.Height, err)
	}
	st, err := l.store.pruneState(l.cfg.Net)
	if err := errors.Join(err, l.loadGap()); err != nil {
		return err
	}
	l.version = final.Version
	l.prunedSize.Store(st.Pruned)
	l.cert, l.finalSize, l.finalClock = cert, cert.Checkpoint.Size, clockReading{time: final.Time}
	if l.tentative, err = l.rebuild(); err != nil {
		return err
	}
	l.finalClock = clockOf(l.tentative.machine)
	if err := l.storeMark(); err != nil {
		return err
	}
	l.markSize.Store(l.tentative.lastMark)
	if _, more, err := l.store.get(l.store.numberKey(kindEntry, l.finalSize)); err != nil || more {
		return fmt.Errorf("%w: entry %d is stored beyond the certified size (%v)", ErrCorrupt, l.finalSize, err)
	}
	return l.loadCosigned()
}

// removeIfHoles deletes the whole ledger if any entry is marked as missing by a key of kindHole. The node then fetches
// the ledger from peers again. Only release 1 wrote such keys, when a repair removed a bad entry. A key remained if the
// node stopped before it had fetched that entry again.
func (l *Ledger) removeIfHoles() error {
	it, err := l.store.db.NewIter(l.store.key(kindHole), l.store.key(kindHole+1))
	if err != nil {
		return err
	}
	holed := it.First()
	if err := errors.Join(it.Error(), it.Close()); err != nil || !holed {
		return err
	}
	l.cfg.Log.Warn("ledger: a repair has left entries out; removing the ledger, to fetch it again")
	return l.cfg.DB.DeleteRange([]byte{l.store.prefix}, []byte{l.store.prefix + 1}, kv.Sync)
}

// storeMark stores the tally's state if Open had to replay many entries, as after an upgrade that cannot read the old
// state. Otherwise every Reset and the next start would repeat that replay.
func (l *Ledger) storeMark() error {
	if l.finalSize-l.tentative.lastMark < l.tentative.markEvery() && l.tentative.lastMark >= l.PrunedSize() {
		return nil
	}
	err := l.cfg.DB.Set(l.store.key(kindMark), encodeMark(l.finalSize, l.tentative.machine.Encode()), kv.Sync)
	if errors.Is(err, kv.ErrReadOnly) {
		return nil
	}
	l.tentative.lastMark = l.finalSize
	return err
}

// checkEmpty returns ErrCorrupt if the store has any ledger key. It is called when the store names no last certificate,
// in which case the ledger must be empty.
func (s store) checkEmpty() error {
	it, err := s.db.NewIter([]byte{s.prefix}, []byte{s.prefix + 1})
	if err != nil {
		return err
	}
	if it.First() {
		err = fmt.Errorf("%w: key %q is stored, but there is no final pointer", ErrCorrupt, it.Key())
	}
	if cerr := it.Close(); err == nil {
		err = cerr
	}
	return err
}

func (l *Ledger) checkCertificate(c *treaty.Certificate) error {
	if c == nil || c.Step != treaty.StepCommit {
		return fmt.Errorf("%w: not a commit certificate", treaty.ErrMalformed)
	}
	return l.cfg.Net.VerifyCertificate(c)
}

// errReplay means that replaying the stored records does not reproduce the stored entries.
var errReplay = errors.New("replay")

// rebuild restores the tally's state at the last certificate, and returns it in a layer without entries. It replays the
// entries since the last stored tally state, and verifies the result against the certificate. It does not modify l. The
// goroutine that runs finality may call it without the lock, because no other goroutine changes l.cert, l.finalSize or
// l.finalClock.
func (l *Ledger) rebuild() (*layer, error) {
	t, err := l.layerAtMark()
	if err != nil {
		return nil, err
	}
	size := t.end()
	if err := t.replay(l.store.entries(size, l.finalSize), nil); err != nil {
		return nil, fmt.Errorf("%w: %w of [%d, %d): %w", ErrCorrupt, errReplay, size, l.finalSize, err)
	}
	c := l.certified()
	if t.end() != l.finalSize {
		return nil, fmt.Errorf("%w: replay of [%d, %d) ends at %d", ErrCorrupt, size, l.finalSize, t.end())
	}
	if root, err := t.root(l.finalSize); err != nil || c.Size > 0 && root != c.Root {
		return nil, fmt.Errorf("%w: root at %d is %s, the certificate says %s (%v)", ErrCorrupt, c.Size, root.Short(),
			c.Root.Short(), err)
	}
	if now := t.machine.LedgerTime(); c.Size > 0 && now != l.finalClock.time {
		return nil, fmt.Errorf("%w: ledger time at %d is %s, it was %s when it was certified", ErrCorrupt, c.Size, now,
			l.finalClock.time)
	}
	// The stored hashes must yield the certified root too, or later proofs would be wrong.
	if root, err := tlog.TreeHash(int64(l.finalSize), l.store); err != nil || c.Size > 0 && treaty.Hash(root) != c.Root {
		return nil, fmt.Errorf("%w: the stored hashes of %d leaves do not yield the certified root (%v)", ErrCorrupt,
			c.Size, err)
	}
	t.lastIndex = c.Index
	return t, t.trim(l.finalSize)
}

// layerAtMark returns an empty layer with the stored tally state, or else with the initial state at size 0.
func (l *Ledger) layerAtMark() (*layer, error) {
	raw, ok, err := l.store.get(l.store.key(kindMark))
	if err != nil {
		return nil, err
	}
	if !ok {
		return newLayer(&l.cfg, l.cfg.New(), 0, l.store)
	}
	size, state, err := decodeMark(raw)
	if err != nil {
		return nil, err
	}
	if size > l.finalSize {
		return nil, fmt.Errorf("%w: the tally state is of size %d, the last certificate of %d", ErrCorrupt, size,
			l.finalSize)
	}
	m, err := l.cfg.Load(state)
	if err != nil {
		// The checksum was right, so another release wrote this state. A replay of all entries rebuilds it.
		l.cfg.Log.Warn("ledger: this program cannot read the stored tally state; replaying every entry", "size", size,
			"err", err)
		return newLayer(&l.cfg, l.cfg.New(), 0, l.store)
	}
	t, err := newLayer(&l.cfg, m, size, l.store)
	if err == nil {
		t.markBytes = len(state)
	}
	return t, err
}

// replayGroup is the number of entries that are parsed and verified together. It is enough for batch verification of
// signatures, and takes at most 16 MiB.
const replayGroup = 256

// replay runs entries through the tally. Each entry must be either a record that the tally accepts, or exactly the
// entry that the tally derives next.
//
// For a peer's entries, `verify` checks the records' signatures first, and the layer keeps all entries. For this node's
// own entries, `verify` is nil, and the layer drops each entry after replaying it.
func (t *layer) replay(entries iter.Seq2[[]byte, error], verify func([]*treaty.Record) error) error {
	// `next` is the ledger index of the next input entry. It is below t.end() when the tally has derived entries that
	// have not yet been compared with the input.
	next := t.end()
	var group [][]byte
	flush := func() error {
		recs := make([]*treaty.Record, len(group))
		var signed []*treaty.Record
		for i, e := range group {
			// any other entry must match an entry that the tally derives below
			if r, err := treaty.ParseRecord(e); err == nil {
				recs[i], signed = r, append(signed, r)
			}
		}
		if verify != nil && len(signed) > 0 {
			if err := verify(signed); err != nil {
				return fmt.Errorf("records of entries %d to %d: %w", next, next+uint64(len(group)), err)
			}
		}
		for i, e := range group {
			if next < t.end() {
				if own := t.leaves.at(next).entry; !bytes.Equal(own, e) {
					return fmt.Errorf("entry %d (%d bytes) differs from the entry that the tally derives (%d bytes)",
						next, len(e), len(own))
				}
				next++
				continue
			}
			if recs[i] == nil {
				return fmt.Errorf("entry %d is not a record, and the tally derives no entry at that index", next)
			}
			_, taken, err := t.apply(recs[i], nil)
			if err != nil {
				return fmt.Errorf("entry %d: %w", next, err)
			}
			if !taken {
				return fmt.Errorf("entry %d: the tally rejects record %s of %s", next, recs[i].ID.Short(),
					recs[i].Nation)
			}
			next++
		}
		group = group[:0]
		if verify == nil {
			return t.trim(next)
		}
		if t.end()-t.base > t.cfg.MaxTentative || t.bytes > t.cfg.MaxTentativeBytes {
			return fmt.Errorf("%w: more than %d leaves or %d bytes at once; append an earlier certificate first",
				ErrFull,
				t.cfg.MaxTentative, t.cfg.MaxTentativeBytes)
		}
		return nil
	}
	for e, err := range entries {
		if err != nil {
			return err
		}
		if len(e) > treaty.MaxRecord {
			return fmt.Errorf("entry %d: %w: %d bytes", next+uint64(len(group)), treaty.ErrTooLarge, len(e))
		}
		if group = append(group, bytes.Clone(e)); len(group) == replayGroup {
			if err := flush(); err != nil {
				return err
			}
		}
	}
	if err := flush(); err != nil {
		return err
	}
	if next < t.end() {
		return fmt.Errorf("the entries end at %d, but the tally derives %d more", next, t.end()-next)
	}
	return nil
}

// loadCosigned reads and checks the last cosigned checkpoint.
func (l *Ledger) loadCosigned() error {
	raw, ok, err := l.store.get(l.store.key(kindCosigned))
	if err != nil || !ok {
		return err
	}
	size, err := decodeNumber("cosigned size", raw)
	if err != nil {
		return err
	}
	note, ok, err := l.store.get(l.store.numberKey(kindNote, size))
	if err != nil {
		return err
	}
	if !ok {
		return fmt.Errorf("%w: no cosigned checkpoint stored for size %d", ErrCorrupt, size)
	}
	if err := l.checkNote(size, l.finalSize, note); err != nil {
		return fmt.Errorf("%w: cosigned checkpoint: %w", ErrCorrupt, err)
	}
	l.cosignedSize, l.cosignedNote = size, note
	if size < l.finalSize {
		l.cosignedTime = l.estimateCosignedTime()
	}
	return nil
}

// checkNote returns an error unless a checkpoint note states the final tree's root at size. It does not verify
// signatures: the code that assembled the note has done that.
func (l *Ledger) checkNote(size, final uint64, note []byte) error {
	if size == 0 || size > final {
		return fmt.Errorf("%w: checkpoint of size %d, the last certificate is of size %d", ErrNotFinal, size, final)
	}
	if len(note) > treaty.MaxCheckpointNote {
		return fmt.Errorf("%w: checkpoint note of %d bytes", treaty.ErrTooLarge, len(note))
	}
	root, err := tlog.TreeHash(int64(size), l.store)
	if err != nil {
		return err
	}
	text := l.cfg.Net.Ledger().CheckpointText(treaty.Checkpoint{Size: size, Root: treaty.Hash(root)})
	if !strings.HasPrefix(string(note), text+"\n") {
		return fmt.Errorf("the note does not state size %d and root %s", size, treaty.Hash(root).Short())
	}
	return nil
}
