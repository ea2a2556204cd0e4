package finalize

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"truceline/consensus/finality"
	"truceline/consensus/ledger"
	"truceline/internal/kv"
	"truceline/treaty"
)

type reachRequest struct {
	cert *treaty.Certificate
	done chan error
}

// Fetched is the result of a fetch from a peer: a certificate and the entries that it covers.
type Fetched struct {
	snapshot *ledger.Snapshot // if set, the entries follow this snapshot instead of the local ledger
	cert     *treaty.Certificate
	entries  [][]byte
	err      error
}

// Reach blocks until the certified ledger covers cert. It fetches missing entries from peers.
func (f *Finalizer) Reach(ctx context.Context, cert *treaty.Certificate) error {
	if c := f.cfg.Ledger.Certified(); c != nil && c.Checkpoint.Size >= cert.Checkpoint.Size {
		return nil
	}
	req := reachRequest{cert, make(chan error, 1)}
	select {
	case f.reached <- req:
	case <-ctx.Done():
		return ctx.Err()
	}
	select {
	case err := <-req.done:
		return err
	case <-ctx.Done():
		return fmt.Errorf("fetch the ledger up to %d from peers: %w", cert.Checkpoint.Size, ctx.Err())
	}
}

// settle stores a certificate, and begins the vote on the next checkpoint. If the ledger lacks the certified entries,
// settle keeps the certificate in f.pending instead.
func (f *Finalizer) settle(cert *treaty.Certificate) ([]finality.Effect, error) {
	if last := f.cfg.Ledger.Certified(); last != nil && cert.Height <= last.Height {
		return nil, nil
	}
	if !f.cfg.Ledger.Holds(cert.Checkpoint) {
		if f.pending == nil || cert.Height > f.pending.Height {
			f.pending = cert
			if f.pendingSince.IsZero() {
				f.pendingSince = time.Now()
			}
		}
		return nil, nil
	}
	b := f.cfg.DB.NewBatch()
	defer func() { _ = b.Close() }()
	staged, err := f.cfg.Ledger.Stage(b, cert)
	if err != nil {
		return nil, fmt.Errorf("settle certificate %d: %w", cert.Height, err)
	}
	return f.commitCertificate(b, staged, cert)
}

// commitCertificate stores a certificate. The order of its steps matters:
//
//  1. Cosign the checkpoint in memory. If the key is unavailable, continue without a cosignature.
//  2. Write and sync the leaves, the tree, the certificate and the cosignature in one batch. A failure is fatal,
//     because the state of the disk is then unknown.
//  3. Advance the ledger's final size in memory.
//  4. Only then release the cosignature for sending.
//
// With at most f hostile nations, a node that lost step 2 in a power cut could only certify the same checkpoint again.
// The sync matters if there are more: a node that had forgotten its cosignature could be led to cosign a second root,
// and the proof of the fork would then accuse an honest nation.
func (f *Finalizer) commitCertificate(
	b kv.Batch, staged *ledger.Staged, cert *treaty.Certificate,
) ([]finality.Effect, error) {
	var cosig *treaty.Cosignature // nil while this node may not sign
	if !f.machine.Muted() {
		unix := uint64(max(1, time.Now().Unix()))
		var err error
		cosig, err = f.cfg.Net.Ledger().Cosign(f.cfg.Nation, f.cfg.Cosign, cert.Checkpoint, unix)
		if err != nil && !errors.Is(err, treaty.ErrNotSigned) {
			return nil, err
		}
	}
	if cosig != nil {
		if err := b.Set(KeyCosign, treaty.Encode(cosig), nil); err != nil {
			return nil, err
		}
	}
	if err := b.Commit(kv.Sync); err != nil {
		staged.Drop()
		return nil, fmt.Errorf("write certificate %d: %w", cert.Height, err)
	}
	staged.Done()
	f.unsynced = false
	if f.pending != nil && f.pending.Height <= cert.Height {
		f.pending, f.pendingSince = nil, time.Time{}
	}
	f.releaseReached()
	f.uncosigned = nil
	if cosig == nil && !f.machine.Muted() {
		f.uncosigned, f.cosignRetryAt = cert, time.Now().Add(cosignRetryInterval)
	}
	f.cfg.Settled(cert.Checkpoint)
	if err := f.cosignPublic(); err != nil {
		return nil, err
	}
	return f.machine.Settled(f.now(), cert, cosig), nil
}

// cosignLate tries again to cosign the last certificate after the key was unavailable. Waiting for the next certificate
// would be too slow, since an idle network may produce none for a minute. The cosignature is synced before it is sent.
func (f *Finalizer) cosignLate() ([]finality.Effect, error) {
	f.cosignRetryAt = time.Now().Add(cosignRetryInterval)
	cosig, err := f.cfg.Net.Ledger().Cosign(f.cfg.Nation, f.cfg.Cosign, f.uncosigned.Checkpoint,
		uint64(max(1, time.Now().Unix())))
	if errors.Is(err, treaty.ErrNotSigned) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if err := f.cfg.DB.Set(KeyCosign, treaty.Encode(cosig), kv.Sync); err != nil {
		return nil, fmt.Errorf("store cosignature: %w", err)
	}
	f.uncosigned = nil
	return f.machine.CosignedLate(f.now(), cosig), nil
}

// releaseReached wakes the callers of Reach whose certificates the ledger now covers.
func (f *Finalizer) releaseReached() {
	last := f.cfg.Ledger.Certified()
	keep := f.reachWaiters[:0]
	for _, w := range f.reachWaiters {
		if last != nil && last.Checkpoint.Size >= w.cert.Checkpoint.Size {
			w.done <- nil
			continue
		}
		keep = append(keep, w)
	}
	f.reachWaiters = keep
}

// maxRaftStart is the largest certified ledger size at which a node with an empty ledger waits for Raft to deliver the
// entries. For a larger ledger it fetches from peers at once, because a snapshot may be faster.
const maxRaftStart = 4096

// tryPending stores the certificate f.pending if its entries have arrived. Otherwise it starts to fetch them, if a
// fetch is due.
func (f *Finalizer) tryPending(ctx context.Context, effects *[]finality.Effect) error {
	cert := f.pending
	if f.cfg.Ledger.Holds(cert.Checkpoint) {
		more, err := f.settle(cert)
		*effects = append(*effects, more...)
		return err
	}
	conflict := f.contradicted(cert)
	aside, _ := f.cfg.Aside(cert.Checkpoint)
	early := !conflict && len(f.reachWaiters) == 0 && time.Since(f.pendingSince) < f.cfg.CatchUp && !aside
	if f.cfg.Ledger.Certified() == nil && cert.Checkpoint.Size > maxRaftStart {
		early = false
	}
	if f.fetching || time.Now().Before(f.fetchAfter) || early {
		return nil
	}
	f.fetching = true
	from := uint64(0)
	if last := f.cfg.Ledger.Certified(); last != nil {
		from = last.Checkpoint.Size
	}
	f.cfg.Log.Warn("this node lacks certified entries; fetching them from peers",
		slog.Uint64("from", from), slog.Uint64("to", cert.Checkpoint.Size), slog.Bool("conflict", conflict))
	go func() {
		var got Fetched
		if !aside && f.cfg.FetchSnapshot != nil {
			got.snapshot = f.cfg.FetchSnapshot(ctx, cert)
		}
		if got.snapshot != nil {
			from = got.snapshot.Ledger.Size
		}
		got.cert, got.entries, got.err = f.cfg.Fetch(ctx, from, cert)
		f.fetched <- got
	}()
	return nil
}

// contradicted reports whether the ledger's tentative entries or the Raft log have diverged from cert.
func (f *Finalizer) contradicted(cert *treaty.Certificate) bool {
	_, diverged := f.cfg.Aside(cert.Checkpoint)
	return diverged || !f.cfg.Ledger.Holds(cert.Checkpoint) && f.cfg.Ledger.Frontier().Size >= cert.Checkpoint.Size
}

// takeFetched stores fetched entries. If they contradict the entries that this node has applied from its Raft log, it
// passes them to Config.Contradicted instead, because Raft must stop first.
func (f *Finalizer) takeFetched(got Fetched) ([]finality.Effect, error) {
	if got.err == nil && f.contradicted(got.cert) {
		f.cfg.Contradicted <- got // never blocks: no further fetch starts before TakeCertified
		return nil, nil
	}
	return f.appendCertified(got)
}

// TakeCertified replaces the applied entries with certified ones. It must be called from a function passed to
// [Finalizer.Alone].
func (f *Finalizer) TakeCertified(ctx context.Context, got Fetched) error {
	effects, err := f.appendCertified(got)
	if err != nil {
		return err
	}
	return f.perform(ctx, effects)
}

// appendCertified replaces the tentative entries with fetched ones, if these match their certificate.
func (f *Finalizer) appendCertified(got Fetched) ([]finality.Effect, error) {
	f.fetching = false
	if got.err != nil {
		f.fetchAfter = time.Now().Add(f.cfg.CatchUp / 2)
		f.cfg.Log.Warn("fetching the ledger failed; trying again", slog.Any("error", got.err))
		return nil, nil
	}
	from := uint64(0)
	if last := f.cfg.Ledger.Certified(); last != nil {
		from = last.Checkpoint.Size
	}
	if from >= got.cert.Checkpoint.Size {
		return nil, nil
	}
	b := f.cfg.DB.NewBatch()
	defer func() { _ = b.Close() }()
	staged, err := f.cfg.Ledger.AppendCertified(b, got.snapshot, got.cert, func(yield func([]byte, error) bool) {
		for _, e := range got.entries {
			if !yield(e, nil) {
				return
			}
		}
	})
	if err != nil {
		f.fetchAfter = time.Now().Add(f.cfg.CatchUp / 2)
		f.cfg.Log.Warn("a peer's entries do not match the certificate; trying another", slog.Any("error", err))
		return nil, nil
	}
	effects, err := f.commitCertificate(b, staged, got.cert)
	if err != nil {
		return nil, err
	}
	f.cfg.CaughtUp(staged.From, got.cert.Checkpoint.Size, got.cert.Checkpoint.Index, staged.Beyond)
	return effects, nil
}

// storeCosigned stores a checkpoint with a quorum's cosignatures, which observers verify.
func (f *Finalizer) storeCosigned(cosigs []*treaty.Cosignature) error {
	note, err := f.cfg.Net.Ledger().CheckpointNote(cosigs)
	if err != nil {
		return fmt.Errorf("cosigned checkpoint: %w", err)
	}
	b := f.cfg.DB.NewBatch()
	defer func() { _ = b.Close() }()
	staged, err := f.cfg.Ledger.SetCosigned(b, cosigs[0].Size, note)
	if err != nil {
		return fmt.Errorf("cosigned checkpoint: %w", err)
	}
	// No sync is needed yet, since the cosigned checkpoint can be rebuilt from the synced certificate. The next synced
	// write or syncWhenIdle makes it durable.
	if err := b.Commit(kv.NoSync); err != nil {
		staged.Drop()
		return fmt.Errorf("write the cosigned checkpoint: %w", err)
	}
	staged.Done()
	f.unsynced = true
	f.cfg.Cosigned(cosigs[0].Size)
	return nil
}

func (f *Finalizer) noteEquivocation(e finality.Equivocation) {
	f.cfg.Equivocated(e)
	var list []finality.Equivocation
	if old := f.equivocators.Load(); old != nil {
		list = append(list, *old...)
	}
	if slices.ContainsFunc(list, func(o finality.Equivocation) bool {
		return o.Nation == e.Nation && o.A.Height == e.A.Height && o.A.Round == e.A.Round && o.A.Step == e.A.Step
	}) {
		return // already noted: a hostile nation may repeat the same votes for ever
	}
	f.cfg.Log.Error("a nation has voted twice in one step", slog.String("nation", string(e.Nation)),
		slog.Uint64("height", e.A.Height), slog.Uint64("round", e.A.Round), slog.String("step", e.A.Step.String()))
	if len(list) < 256 {
		list = append(list, e)
		f.equivocators.Store(&list)
	}
}
