// Package author publishes a nation's records: it numbers, signs and stores them, and relays them to the peers.
package author

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sort"
	"sync/atomic"
	"time"

	"truceline/consensus/tally"
	"truceline/node/evidence"
	"truceline/node/pool"
	"truceline/treaty"
)

// Config holds an Author's dependencies.
type Config struct {
	Net    *treaty.Network
	Signer *treaty.Signer
	Store  *evidence.Store
	Pool   *pool.Pool
	Clock  func() treaty.Time
	// Tally calls `read` with the tally of all ordered records, and FinalTime returns the FINAL ledger time. If Tally is
	// nil, the Author ignores the nation's allowance.
	Tally     func(read func(*tally.State))
	FinalTime func() treaty.Time
	// Send sends this nation's new records in the pool to all peers.
	Send    func()
	IsFinal func(treaty.Hash) bool
	// Displaced is called when the ledger has passed the number of a record that was signed in this run, without that
	// record. Its error ends Run.
	Displaced func(seq uint64) error
	// ObserveLatency receives the time that each record took to become FINAL.
	ObserveLatency func(time.Duration)
	Log            *slog.Logger
}

// Author turns record bodies into signed records. Concurrent submissions share one disk write.
type Author struct {
	cfg       Config
	queue     chan submission
	finalized chan struct{}

	// Only Run's goroutine uses the remaining fields.
	pending       []pendingRecord // not yet FINAL, in ascending order
	firstUnpooled uint64          // the sequence number of the first record that did not fit into the pool, or 0
	unsigned      []submission    // submissions that wait for an unavailable key
	retryAt       time.Time
	atRisk        recordsAtRisk
}

type pendingRecord struct {
	seq     uint64
	id      treaty.Hash
	created time.Time // zero for a record of an earlier run
}

// submission is a record body that waits to be signed.
type submission struct {
	body       treaty.Body
	beforeSend func(treaty.Hash) // may be nil
	done       chan result
	// claimed is set by whichever comes first: the Author when it is about to sign, or the submitter when it cancels. A
	// submission that was reported as cancelled is therefore never signed.
	claimed   *atomic.Bool
	cancelled <-chan struct{}
}

// signRetryInterval is the pause after the key has failed to sign.
const signRetryInterval = time.Second

type result struct {
	record *treaty.Record
	err    error
}

// maxBatch bounds the records in one disk write.
const maxBatch = 256

// New returns an Author, which signs nothing until Run is called.
func New(cfg Config) *Author {
	return &Author{cfg: cfg, queue: make(chan submission, 1024), finalized: make(chan struct{}, 1)}
}

// Submit signs body, and returns the record once it is durable and queued for all peers. The record becomes FINAL
// unless more than f nations are faulty. After a crash it is sent again. Submit returns tally.ErrAllowance instead of a
// record that could get the nation paused.
func (a *Author) Submit(ctx context.Context, body treaty.Body) (*treaty.Record, error) {
	return a.SubmitWithHook(ctx, body, nil)
}

// SubmitWithHook is like Submit, but calls beforeSend with the record's id before any peer can receive the record.
func (a *Author) SubmitWithHook(
	ctx context.Context, body treaty.Body, beforeSend func(treaty.Hash),
) (*treaty.Record, error) {
	if err := body.Check(); err != nil {
		return nil, err
	}
	s := submission{body, beforeSend, make(chan result, 1), new(atomic.Bool), ctx.Done()}
	select {
	case a.queue <- s:
	case <-ctx.Done():
		return nil, fmt.Errorf("submit a record: this node is overloaded or stopping: %w", ctx.Err())
	}
	select {
	case got := <-s.done:
		return got.record, got.err
	case <-ctx.Done():
	}
	if s.claimed.CompareAndSwap(false, true) {
		return nil, fmt.Errorf("the record is not signed: signing is suspended (truceline node status says why) or "+
			"the node is overloaded: %w", ctx.Err())
	}
	got := <-s.done // too late to cancel: the Author is already signing it
	return got.record, got.err
}

// Run resumes the pending records of an earlier run, and then publishes submissions until ctx ends.
func (a *Author) Run(ctx context.Context) error {
	if err := a.loadOutbox(); err != nil {
		return err
	}
	for {
		queue := a.queue
		var retry <-chan time.Time
		if len(a.unsigned) > 0 { // keep the order of submissions while the key is unavailable
			queue, retry = nil, time.After(time.Until(a.retryAt))
		}
		select {
		case <-ctx.Done():
			a.dropUnsigned(func(submission) bool { return true })
			return nil
		case <-a.finalized:
			if err := a.markFinal(); err != nil {
				return err
			}
		case <-retry:
			a.dropUnsigned(submission.isCancelled)
			batch := a.unsigned
			a.unsigned = nil
			if err := a.publish(batch); err != nil {
				return err
			}
		case first := <-queue:
			batch := []submission{first}
			for len(batch) < maxBatch && len(a.queue) > 0 {
				batch = append(batch, <-a.queue)
			}
			batch = slices.DeleteFunc(batch, func(s submission) bool { return !s.claimed.CompareAndSwap(false, true) })
			if err := a.publish(batch); err != nil {
				return err
			}
		}
	}
}

func (s submission) isCancelled() bool {
	select {
	case <-s.cancelled:
		return true
	default:
		return false
	}
}

// dropUnsigned fails the unsigned submissions that `drop` selects.
func (a *Author) dropUnsigned(drop func(submission) bool) {
	a.unsigned = slices.DeleteFunc(a.unsigned, func(s submission) bool {
		if !drop(s) {
			return false
		}
		s.done <- result{nil, fmt.Errorf("%w: this nation's key does not answer (truceline node status says why)",
			treaty.ErrNotSigned)}
		return true
	})
}

// retryLater keeps a submission that the key failed to sign. No sequence number is consumed.
func (a *Author) retryLater(s submission) {
	a.unsigned, a.retryAt = append(a.unsigned, s), time.Now().Add(signRetryInterval)
}

// publish makes records durable before it sends them:
//
//  1. Number and sign them in memory. A submission that the key fails to sign is retried later.
//  2. Store and sync them. A failure is fatal, because it is unknown whether the numbers were used.
//  3. Add them to the pool, and send them.
//  4. Answer the submitters.
//
// Each attestation is stored in a write of its own, together with the state that prevents a contradicting attestation.
func (a *Author) publish(batch []submission) error {
	for len(batch) > 0 {
		k := 0
		for k < len(batch) && !isAttestation(batch[k]) {
			k++
		}
		var err error
		if k == 0 {
			err = a.publishAttestation(batch[0])
			k = 1
		} else {
			err = a.publishBatch(batch[:k])
		}
		batch = batch[k:]
		if err != nil {
			for _, s := range batch {
				s.done <- result{nil, err}
			}
			return err
		}
	}
	return nil
}

// sign signs a record, and returns an error if the accord does not admit it or the allowance is too low for it.
func (a *Author) sign(seq uint64, b treaty.Body) (*treaty.Record, error) {
	r, err := a.cfg.Signer.SignRecord(seq, a.cfg.Clock(), b)
	if err == nil {
		err = a.cfg.Net.Admit(r)
	}
	if err == nil {
		err = a.checkAllowance(r)
	}
	if err != nil {
		return nil, err
	}
	a.atRisk.add(r)
	return r, nil
}

func isAttestation(s submission) bool { _, ok := s.body.(*treaty.Attestation); return ok }

func (a *Author) publishAttestation(s submission) error {
	r, err := a.cfg.Store.NextRecord(func(seq uint64) (*treaty.Record, error) { return a.sign(seq, s.body) })
	switch {
	case errors.Is(err, treaty.ErrNotSigned):
		a.retryLater(s)
		return nil
	case errors.Is(err, evidence.ErrAttested) || errors.Is(err, treaty.ErrTooLarge) ||
		errors.Is(err, treaty.ErrMalformed) || errors.Is(err, tally.ErrAllowance):
		s.done <- result{nil, err}
		return nil
	case err != nil:
		s.done <- result{nil, err}
		return fmt.Errorf("store attestation: %w", err)
	}
	a.release(r, s.beforeSend)
	s.done <- result{r, nil}
	return nil
}

func (a *Author) publishBatch(batch []submission) error {
	rs, errs, err := a.cfg.Store.NextRecords(len(batch), func(i int, seq uint64) (*treaty.Record, error) {
		return a.sign(seq, batch[i].body)
	})
	if err != nil {
		for _, s := range batch {
			s.done <- result{nil, err}
		}
		return fmt.Errorf("store records: %w", err)
	}
	for i, s := range batch {
		if errors.Is(errs[i], treaty.ErrNotSigned) {
			a.retryLater(s)
			continue
		}
		if errs[i] == nil {
			a.release(rs[i], s.beforeSend)
		}
		s.done <- result{rs[i], errs[i]}
	}
	return nil
}

// release adds a durable record to the pool, and sends it to all peers.
func (a *Author) release(r *treaty.Record, beforeSend func(treaty.Hash)) {
	if beforeSend != nil {
		beforeSend(r.ID)
	}
	if a.firstUnpooled == 0 {
		if _, err := a.cfg.Pool.Add(r, time.Now()); err != nil {
			a.firstUnpooled = r.Seq
			a.cfg.Log.Warn("own records wait outside the pool until it has room", slog.Uint64("seq", r.Seq),
				slog.Any("error", err))
		}
	}
	a.track(r, time.Now())
	a.cfg.Send()
}

// track adds a record to those that wait to become FINAL.
func (a *Author) track(r *treaty.Record, created time.Time) {
	a.pending = append(a.pending, pendingRecord{r.Seq, r.ID, created})
}

// NotifyFinal signals that more entries are FINAL. It never blocks.
func (a *Author) NotifyFinal() {
	select {
	case a.finalized <- struct{}{}:
	default:
	}
}

// markFinal removes FINAL records from the outbox, which stores this nation's records that may have to be sent again.
func (a *Author) markFinal() error {
	// This nation's records enter the ledger in sequence, so the FINAL ones form a prefix of a.pending.
	k := sort.Search(len(a.pending), func(i int) bool { return !a.cfg.IsFinal(a.pending[i].id) })
	if k == 0 {
		return nil
	}
	last := a.pending[k-1].seq
	var displaced uint64
	for _, r := range a.pending[:k] {
		switch {
		case r.created.IsZero(): // of an earlier run, so a snapshot may have skipped it
		case a.cfg.IsFinal(r.id):
			a.cfg.ObserveLatency(time.Since(r.created))
		default:
			displaced = r.seq
		}
	}
	a.pending = append(a.pending[:0], a.pending[k:]...)
	a.atRisk.dropThrough(last)
	if err := a.cfg.Store.MarkFinal(last); err != nil {
		return fmt.Errorf("mark records as final: %w", err)
	}
	if displaced != 0 {
		if err := a.cfg.Displaced(displaced); err != nil {
			return err
		}
	}
	return a.refill()
}

// refill adds the records that did not fit into the pool earlier. The tally accepts a nation's records only without
// gaps, so one missing record would block all later ones.
func (a *Author) refill() error {
	if a.firstUnpooled == 0 {
		return nil
	}
	defer a.cfg.Send()
	for r, err := range a.cfg.Store.Outbox() {
		switch {
		case err != nil:
			return fmt.Errorf("read outbox: %w", err)
		case r.Seq < a.firstUnpooled:
			continue
		}
		if _, err := a.cfg.Pool.Add(r, time.Now()); err != nil {
			a.firstUnpooled = r.Seq
			return nil
		}
	}
	a.firstUnpooled = 0
	return nil
}

// loadOutbox returns the pending records of an earlier run to the pool, from which the relay sends them.
func (a *Author) loadOutbox() error {
	n := 0
	for r, err := range a.cfg.Store.Outbox() {
		if err != nil {
			return fmt.Errorf("read outbox: %w", err)
		}
		if a.firstUnpooled == 0 {
			if _, err := a.cfg.Pool.Add(r, time.Now()); err != nil {
				a.firstUnpooled = r.Seq
			}
		}
		n++
		a.track(r, time.Time{})
		a.atRisk.add(r)
	}
	if n > 0 {
		a.cfg.Log.Info("own records from before the restart are sent again", slog.Int("records", n))
	}
	return nil
}
