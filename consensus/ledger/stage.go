package ledger

import (
	"encoding/binary"
	"errors"
	"fmt"
	"iter"
	"slices"

	"golang.org/x/mod/sumdb/tlog"

	"truceline/internal/kv"
	"truceline/treaty"
)

// Staged is a ledger update that has been added to a batch, but is not durable yet. Call Done after committing the
// batch with Sync, or Drop if the batch was not committed. Further calls have no effect.
type Staged struct {
	// [From, To) is the range of entries that become final when [Staged.Done] is called. If the update came from
	// SetCosigned, it is the range of entries that become visible to observers.
	From, To uint64

	// Beyond applies to an update from AppendCertified, which discards all uncertified entries. Done sets Beyond if
	// this node had applied Raft entries beyond the certificate. Raft must then apply those entries again.
	Beyond bool

	l        *Ledger
	snapshot *Snapshot // the snapshot at which the entries begin; nil if they follow the last certificate
	// publish updates the ledger's state in memory to match the batch. It runs under the ledger's mutex.
	publish func()
}

// Done updates the ledger in memory after the batch has become durable, so that the entries under a certificate count
// as final. It does no I/O and cannot fail.
func (s *Staged) Done() { s.finish(true) }

// Drop abandons an update whose batch was not committed.
func (s *Staged) Drop() { s.finish(false) }

func (s *Staged) finish(durable bool) {
	s.l.mu.Lock()
	defer s.l.mu.Unlock()
	if s.publish == nil {
		return
	}
	if durable {
		s.publish()
	}
	s.publish = nil
	if s.l.staged == s {
		s.l.staged = nil
	}
	if s.l.stagedNote == s {
		s.l.stagedNote = nil
	}
}

// reserve checks cert against the certified entries, and marks s as the only update in progress for a certificate.
// Errors: ErrBusy, ErrConflict, ErrOld.
func (l *Ledger) reserve(s *Staged, cert *treaty.Certificate) error {
	if cert == nil || cert.Step != treaty.StepCommit || cert.Checkpoint.Size == 0 {
		return fmt.Errorf("%w: not a commit certificate", treaty.ErrMalformed)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.staged != nil {
		return ErrBusy
	}
	c, last := cert.Checkpoint, l.certified()
	old := l.cert != nil && cert.Height <= l.cert.Height
	if c.Size <= last.Size && c != last {
		root, err := tlog.TreeHash(int64(c.Size), l.store)
		switch {
		case err != nil:
			return err
		case treaty.Hash(root) != c.Root, c.Size == last.Size && c != last:
			return fmt.Errorf("%w: height %d certifies %d leaves with root %s at index %d, term %d; "+
				"here they have root %s, certified at height %d for index %d, term %d",
				ErrConflict, cert.Height, c.Size, c.Root.Short(), c.Index, c.Term,
				treaty.Hash(root).Short(), l.cert.Height, last.Index, last.Term)
		case !old && c.Size < last.Size:
			return fmt.Errorf("%w: height %d goes back from %d leaves to %d", ErrConflict, cert.Height, last.Size,
				c.Size)
		}
	} else if old && c != last {
		return fmt.Errorf("%w: height %d has %d leaves, but the later height %d has %d", ErrConflict,
			cert.Height, c.Size, l.cert.Height, last.Size)
	}
	if old {
		return fmt.Errorf("%w: height %d, the last is %d", ErrOld, cert.Height, l.cert.Height)
	}
	s.l, s.From, s.To = l, l.finalSize, c.Size
	l.staged = s
	return nil
}

// Stage adds to b everything that a verified certificate makes final: entries, hashes, ids, the certificate, the
// finalPointer, and from time to time a copy of the tally's state. The caller may add its own keys, then commits b with
// Sync and calls Done. After an error the caller must discard b. Errors: ErrNotHeld (fetch the entries and call
// AppendCertified), ErrOld, ErrConflict, ErrBusy.
func (l *Ledger) Stage(b kv.Batch, cert *treaty.Certificate) (*Staged, error) {
	s := new(Staged)
	if err := l.reserve(s, cert); err != nil {
		return nil, fmt.Errorf("stage certificate: %w", err)
	}
	c := cert.Checkpoint
	l.mu.Lock()
	t := l.tentative
	clock, ok := l.clockAt(c)
	l.mu.Unlock()
	err := error(nil)
	if ok {
		err = l.fillBatch(b, s, t, cert, clock)
	} else {
		err = fmt.Errorf("%w: height %d, size %d, root %s at index %d, term %d", ErrNotHeld, cert.Height, c.Size,
			c.Root.Short(), c.Index, c.Term)
	}
	if err != nil {
		s.release()
		return nil, fmt.Errorf("stage certificate: %w", err)
	}
	return s, nil
}

// release lets the ledger accept another update, after preparing s has failed. It undoes [Ledger.reserve].
func (s *Staged) release() {
	s.l.mu.Lock()
	defer s.l.mu.Unlock()
	if s.l.staged == s {
		s.l.staged = nil
	}
}

// AppendCertified adds to b a certificate and its entries, for a node that has not applied those entries itself
// (otherwise see [Ledger.Stage]). The entries come from an untrusted peer, and cover the range from the final size to
// the certificate's size. AppendCertified replays them on the last certified state, and verifies their signatures with
// Config.Verify. Each entry that the tally derives must equal the peer's, and the resulting root must be the certified
// one.
//
// If `snapshot` is not nil, the entries begin at the snapshot, and Ledger.Missing then reports the skipped entries.
// The certificate proves the snapshot's Merkle hashes of the ledger, but not the rest, such as the tally's state. So
// f+1 nations must have confirmed the snapshot's digest.
//
// Staged.Done then discards all uncertified entries, and Raft must be reopened at the certificate's index. After an
// error the caller must discard b. Errors: ErrMismatch and those of package treaty (ask another peer), ErrFull (append
// an earlier certificate first), ErrOld, ErrConflict, ErrBusy.
func (l *Ledger) AppendCertified(
	b kv.Batch, snapshot *Snapshot, cert *treaty.Certificate, entries iter.Seq2[[]byte, error],
) (*Staged, error) {
	s := &Staged{snapshot: snapshot}
	if err := l.checkCertificate(cert); err != nil { // AppendCertified is rarely called, so verifying again costs little
		return nil, fmt.Errorf("append certified entries: %w", err)
	}
	if err := l.reserve(s, cert); err != nil {
		return nil, fmt.Errorf("append certified entries: %w", err)
	}
	if err := l.appendCertified(b, s, cert, entries); err != nil {
		s.release()
		return nil, fmt.Errorf("append the entries of the certificate of height %d: %w", cert.Height, err)
	}
	return s, nil
}

func (l *Ledger) appendCertified(b kv.Batch, s *Staged, cert *treaty.Certificate, entries iter.Seq2[[]byte, error]) error {
	c := cert.Checkpoint
	if s.snapshot != nil {
		s.From = s.snapshot.Ledger.Size
	}
	if n := c.Size - s.From; n > l.cfg.MaxTentative {
		return fmt.Errorf("%w: %d leaves at once, at most %d; append an earlier certificate first", ErrFull, n,
			l.cfg.MaxTentative)
	}
	t, err := l.layerToAppend(b, s)
	if err != nil {
		return err
	}
	if err := t.replay(limitEntries(entries, c.Size-s.From), l.cfg.Verify); err != nil {
		if errors.Is(err, ErrFull) {
			return err
		}
		return fmt.Errorf("%w: %w", ErrMismatch, err)
	}
	if t.end() != c.Size {
		return fmt.Errorf("%w: the entries end at %d, the certificate at %d", ErrMismatch, t.end(), c.Size)
	}
	root, err := t.root(c.Size)
	if err != nil {
		return err
	}
	if root != c.Root {
		return fmt.Errorf("%w: root %s at size %d, the certificate says %s", ErrMismatch, root.Short(), c.Size,
			c.Root.Short())
	}
	t.lastIndex = c.Index
	t.endRaftEntry(c.Index, c.Term)
	if err := l.fillBatch(b, s, t, cert, clockOf(t.machine)); err != nil {
		return err
	}
	settle := s.publish
	s.publish = func() {
		l.cfg.Log.Warn("ledger: appended certified entries; the tentative layer is discarded, reopen Raft at the certificate",
			"height", cert.Height, "from", s.From, "to", s.To, "index", c.Index, "dropped",
			l.tentative.end()-l.finalSize)
		s.Beyond = l.tentative.lastIndex > c.Index
		l.tentative, l.stalled = t, nil
		if s.snapshot != nil {
			l.publishSnapshot(s.snapshot)
		}
		settle()
	}
	return nil
}

// layerToAppend returns a new in-memory layer that ends at s.From, to which a peer's entries can be appended. If s has
// no snapshot, the layer starts at the last certificate. The tally's state is then copied from memory if the ledger has
// no uncertified entries, as is usual while catching up. Otherwise the state is rebuilt from the store.
func (l *Ledger) layerToAppend(b kv.Batch, s *Staged) (*layer, error) {
	if s.snapshot != nil {
		return l.layerAtSnapshot(b, s)
	}
	l.mu.Lock()
	if l.tentative.end() > l.finalSize || l.stalled != nil {
		l.mu.Unlock()
		return l.rebuild()
	}
	defer l.mu.Unlock()
	t, err := newLayer(&l.cfg, l.tentative.machine.Clone(), l.finalSize, l.tentative)
	if err != nil {
		return nil, err
	}
	t.lastMark, t.markBytes = l.tentative.lastMark, l.tentative.markBytes
	return t, nil
}

// errSurplus ends a peer's stream that has more entries than were requested.
var errSurplus = errors.New("more entries than the certificate covers")

// limitEntries yields the first n entries, and then errSurplus if there are more.
func limitEntries(entries iter.Seq2[[]byte, error], n uint64) iter.Seq2[[]byte, error] {
	return func(yield func([]byte, error) bool) {
		for e, err := range entries {
			if err == nil && n == 0 {
				err = errSurplus
			}
			if !yield(e, err) || err != nil {
				return
			}
			n--
		}
	}
}

// fillBatch adds to b the entries of t that cert makes final. It also sets s.publish, the function that updates the
// ledger in memory once b is durable. It holds the mutex only to take immutable slices of t.
func (l *Ledger) fillBatch(b kv.Batch, s *Staged, t *layer, cert *treaty.Certificate, clock clockReading) error {
	l.mu.Lock()
	leaves := t.leaves.view(s.From, s.To)
	hashes := t.hashes.view(uint64(tlog.StoredHashCount(int64(s.From))), uint64(tlog.StoredHashCount(int64(s.To))))
	m, due := t.markAt(s.To)
	snapshots := slices.DeleteFunc(slices.Clone(t.snapshots), func(m mark) bool { return m.size > s.To })
	version := l.version
	l.mu.Unlock()
	if s.snapshot != nil {
		version = sparseVersion
	}

	if err := l.store.putLeaves(b, s.From, leaves, hashes); err != nil {
		return err
	}
	if err := l.stageSnapshots(b, s, leaves, snapshots); err != nil {
		return err
	}
	storedPublic, err := l.public.stage(b, s.publicBase(), leaves, s.To)
	if err != nil {
		return err
	}
	var markBytes int
	if due {
		state := m.machine.Encode() // a private clone of the tally, which needs no lock
		markBytes = len(state)
		if err := b.Set(l.store.key(kindMark), encodeMark(m.size, state), nil); err != nil {
			return err
		}
	}
	if err := b.Set(l.store.numberKey(kindCertificate, cert.Height), treaty.Encode(cert), nil); err != nil {
		return err
	}
	if err := l.pruneCertificates(b, cert.Height); err != nil {
		return err
	}
	final := treaty.Encode(finalPointer{Version: version, Height: cert.Height, Time: clock.time})
	if err := b.Set(l.store.key(kindFinal), final, nil); err != nil {
		return err
	}
	s.publish = func() {
		if err := l.tentative.trim(s.To); err != nil {
			// This cannot happen, because the root at s.To was computed from the same hashes. Stall, so that a restart
			// rebuilds the layer.
			l.stalled = err
			l.cfg.Log.Error("ledger: cannot trim the tentative layer; restart this node", "size", s.To, "err", err)
		}
		l.previousSize, l.previousTime = l.finalSize, l.finalClock.time
		l.cert, l.finalSize, l.finalClock = cert, s.To, clock
		l.advanceCosignedTime()
		if due {
			l.markSize.Store(m.size)
			l.tentative.markBytes = markBytes
		}
		if l.public != nil {
			l.public.stored = storedPublic
		}
	}
	return nil
}

// The store keeps the most recent certificates, up to the number keepCertificates, each with its cosigned checkpoint.
// Of the older certificates it keeps those whose height is a multiple of keepCertificates, and about one for every
// keepEvery entries (at most 256 MiB of entries). Safety needs only the last certificate; the others let a node
// catch up in steps. Keeping all certificates would take gigabytes a day.
const (
	keepCertificates = 1024
	keepEvery        = 4096
)

// pruneCertificates adds to b the deletion of one old certificate: the one that lies keepCertificates heights below the
// given height. It keeps that certificate if peers need it as an intermediate step for catching up.
func (l *Ledger) pruneCertificates(b kv.Batch, height uint64) error {
	if height <= keepCertificates {
		return nil
	}
	old, err := l.store.certificate(height - keepCertificates)
	if errors.Is(err, ErrNotFound) {
		return nil // this node skipped that height while catching up
	}
	if err != nil {
		return err
	}
	if !l.lastKeptRead {
		l.lastKeptRead = true
		if c, err := l.CertificateUpTo(old.Checkpoint.Size - 1); err == nil {
			l.lastKeptSize = c.Checkpoint.Size
		}
	}
	if old.Height%keepCertificates == 0 || old.Checkpoint.Size-l.lastKeptSize >= keepEvery {
		l.lastKeptSize = old.Checkpoint.Size
		return nil
	}
	if err := b.Delete(l.store.numberKey(kindCertificate, old.Height), nil); err != nil {
		return err
	}
	if old.Checkpoint.Size == l.cosignedSize {
		// Keep this cosigned checkpoint. Cosigning lags so far behind that it is still the latest one, which observers
		// are served.
		return nil
	}
	return b.Delete(l.store.numberKey(kindNote, old.Checkpoint.Size), nil)
}

// SetCosigned adds to b the cosigned checkpoint of a final size. note must hold q verified cosignatures. After Done,
// observers can read and prove all entries below size. Only one checkpoint can be staged at a time, so that the stored
// size never decreases. Errors: ErrOld, ErrNotFinal, ErrBusy.
func (l *Ledger) SetCosigned(b kv.Batch, size uint64, note []byte) (*Staged, error) {
	if l.hasStagedNote() {
		return nil, fmt.Errorf("set cosigned checkpoint: %w", ErrBusy)
	}
	if size <= l.cosignedSize { // no lock needed: only this goroutine changes cosignedSize and finalSize
		return nil, fmt.Errorf("set cosigned checkpoint: %w: size %d, the last is %d", ErrOld, size, l.cosignedSize)
	}
	if err := l.checkNote(size, l.finalSize, note); err != nil {
		return nil, fmt.Errorf("set cosigned checkpoint: %w", err)
	}
	if err := b.Set(l.store.numberKey(kindNote, size), note, nil); err != nil {
		return nil, err
	}
	if err := b.Set(l.store.key(kindCosigned), binary.BigEndian.AppendUint64(nil, size), nil); err != nil {
		return nil, err
	}
	s := &Staged{l: l, From: l.cosignedSize, To: size}
	s.publish = func() {
		l.cosignedSize, l.cosignedNote = size, note
		l.advanceCosignedTime()
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.stagedNote = s
	return s, nil
}

func (l *Ledger) hasStagedNote() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.stagedNote != nil
}
