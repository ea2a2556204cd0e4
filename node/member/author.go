package member

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sort"
	"sync/atomic"
	"time"

	"truceline/node/evidence"
	"truceline/node/pool"
	"truceline/treaty"
)

// author makes this nation's records: it numbers them, writes them down, synced, and only then sends them to everybody.
// One goroutine (run) numbers; what is submitted together shares one write to the disk.
type author struct {
	net    *treaty.Network
	signer *treaty.Signer
	store  *evidence.Store
	pool   *pool.Pool
	clock  func() treaty.Time
	send   func() // sends every nation the own records that are new in the pool
	log    *slog.Logger
	queue  chan submission

	finals        chan struct{}
	isFinal       func(treaty.Hash) bool
	notFinal      []ownRecord         // owned by run
	firstUnpooled uint64              // first own record that the pool had no room for, 0 for none; owned by run
	took          func(time.Duration) // told how long each own record took to become FINAL
	unsigned      []submission        // what the key did not sign; owned by run
	signAgain     time.Time           // when that is tried again
}

type ownRecord struct {
	seq  uint64
	id   treaty.Hash
	made time.Time // zero: before this start
}

// submission is one body that wants to become a record.
type submission struct {
	body       treaty.Body
	beforeSend func(treaty.Hash) // called with the record's id before it leaves; may be nil
	done       chan submitted
	// claimed is set by the author, who then signs, or by a submitter who has given up: what is said to have failed is
	// not signed later.
	claimed *atomic.Bool
	gaveUp  <-chan struct{} // closed once the submitter waits no longer
}

// signAgainAfter is how long a key that did not sign is left alone.
const signAgainAfter = time.Second

type submitted struct {
	record *treaty.Record
	err    error
}

// maxTogether bounds the records that share one write.
const maxTogether = 256

func newAuthor(net *treaty.Network, signer *treaty.Signer, store *evidence.Store, p *pool.Pool,
	clock func() treaty.Time, send func(), isFinal func(treaty.Hash) bool, log *slog.Logger,
) *author {
	return &author{
		net: net, took: func(time.Duration) {},
		signer: signer, store: store, pool: p, clock: clock, send: send, log: log, queue: make(chan submission, 1024),
		finals: make(chan struct{}, 1), isFinal: isFinal,
	}
}

// Submit makes a record of body and returns it when it is durable here and on its way to everybody. It will be ordered
// and final unless more than f nations stand against it; if this node crashes it is sent again after the restart.
func (a *author) Submit(ctx context.Context, body treaty.Body) (*treaty.Record, error) {
	return a.submit(ctx, body, nil)
}

func (a *author) submit(ctx context.Context, body treaty.Body, before func(treaty.Hash)) (*treaty.Record, error) {
	if err := body.Check(); err != nil {
		return nil, err
	}
	s := submission{body, before, make(chan submitted, 1), new(atomic.Bool), ctx.Done()}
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
	got := <-s.done // it is being written down
	return got.record, got.err
}

// run numbers, signs and sends until ctx ends. It first takes up what an earlier run left unsent.
func (a *author) run(ctx context.Context) error {
	if err := a.recover(); err != nil {
		return err
	}
	for {
		queue := a.queue
		var again <-chan time.Time
		if len(a.unsigned) > 0 { // the key is away: what came first is signed first
			queue, again = nil, time.After(time.Until(a.signAgain))
		}
		select {
		case <-ctx.Done():
			a.dropUnsigned(func(submission) bool { return true })
			return nil
		case <-a.finals:
			if err := a.markFinal(); err != nil {
				return err
			}
		case <-again:
			a.dropUnsigned(submission.isGivenUp)
			batch := a.unsigned
			a.unsigned = nil
			if err := a.publish(batch); err != nil {
				return err
			}
		case first := <-queue:
			batch := []submission{first}
			for len(batch) < maxTogether {
				select {
				case s := <-a.queue:
					batch = append(batch, s)
					continue
				default:
				}
				break
			}
			batch = slices.DeleteFunc(batch, func(s submission) bool { return !s.claimed.CompareAndSwap(false, true) })
			if err := a.publish(batch); err != nil {
				return err
			}
		}
	}
}

func (s submission) isGivenUp() bool {
	select {
	case <-s.gaveUp:
		return true
	default:
		return false
	}
}

// dropUnsigned tells the submitters that their records will not be made.
func (a *author) dropUnsigned(drop func(submission) bool) {
	a.unsigned = slices.DeleteFunc(a.unsigned, func(s submission) bool {
		if !drop(s) {
			return false
		}
		s.done <- submitted{nil, fmt.Errorf("%w: this nation's key does not answer (truceline node status says why)",
			treaty.ErrNotSigned)}
		return true
	})
}

// keepUnsigned keeps what the key did not sign for another try. No number is used.
func (a *author) keepUnsigned(s submission) {
	a.unsigned, a.signAgain = append(a.unsigned, s), time.Now().Add(signAgainAfter)
}

// publish is the one durable order of records:
//
//  1. number and sign, in memory; what the key does not sign now waits
//  2. write all of it down, synced; fatal if that fails, because the numbers may or may not be used
//  3. into our own pool, then to everybody
//  4. tell the submitters
//
// Attestations bind this nation and are written down one by one, with what they bind it to.
func (a *author) publish(batch []submission) error {
	for len(batch) > 0 {
		k := 0
		for k < len(batch) && !attests(batch[k]) {
			k++
		}
		var err error
		if k == 0 {
			err = a.publishAttestation(batch[0])
			k = 1
		} else {
			err = a.publishTogether(batch[:k])
		}
		batch = batch[k:]
		if err != nil {
			for _, s := range batch {
				s.done <- submitted{nil, err}
			}
			return err
		}
	}
	return nil
}

// sign signs a record, unless no ledger would take it.
func (a *author) sign(seq uint64, b treaty.Body) (*treaty.Record, error) {
	r, err := a.signer.SignRecord(seq, a.clock(), b)
	if err == nil {
		err = a.net.Admit(r)
	}
	if err != nil {
		return nil, err
	}
	return r, nil
}

func attests(s submission) bool { _, ok := s.body.(*treaty.Attestation); return ok }

func (a *author) publishAttestation(s submission) error {
	r, err := a.store.NextRecord(func(seq uint64) (*treaty.Record, error) { return a.sign(seq, s.body) })
	switch {
	case errors.Is(err, treaty.ErrNotSigned):
		a.keepUnsigned(s)
		return nil
	case errors.Is(err, evidence.ErrAttested) || errors.Is(err, treaty.ErrTooLarge) ||
		errors.Is(err, treaty.ErrMalformed):
		s.done <- submitted{nil, err}
		return nil
	case err != nil:
		s.done <- submitted{nil, err}
		return fmt.Errorf("write own attestation down: %w", err)
	}
	a.release(r, s.beforeSend)
	s.done <- submitted{r, nil}
	return nil
}

func (a *author) publishTogether(batch []submission) error {
	rs, errs, err := a.store.NextRecords(len(batch), func(i int, seq uint64) (*treaty.Record, error) {
		return a.sign(seq, batch[i].body)
	})
	if err != nil {
		for _, s := range batch {
			s.done <- submitted{nil, err}
		}
		return fmt.Errorf("write own records down: %w", err)
	}
	for i, s := range batch {
		if errors.Is(errs[i], treaty.ErrNotSigned) {
			a.keepUnsigned(s)
			continue
		}
		if errs[i] == nil {
			a.release(rs[i], s.beforeSend)
		}
		s.done <- submitted{rs[i], errs[i]}
	}
	return nil
}

// release puts a durable record into our own pool and sends it to everybody.
func (a *author) release(r *treaty.Record, before func(treaty.Hash)) {
	if before != nil {
		before(r.ID)
	}
	if a.firstUnpooled == 0 {
		if _, err := a.pool.Add(r, time.Now()); err != nil {
			a.firstUnpooled = r.Seq
			a.log.Warn("own records wait outside the pool until it has room", slog.Uint64("seq", r.Seq),
				slog.Any("error", err))
		}
	}
	a.remember(r, time.Now())
	a.send()
}

// remember keeps the ids of own records that are not FINAL yet.
func (a *author) remember(r *treaty.Record, made time.Time) {
	a.notFinal = append(a.notFinal, ownRecord{r.Seq, r.ID, made})
}

// final tells the author that more has become FINAL. It never blocks.
func (a *author) final() {
	select {
	case a.finals <- struct{}{}:
	default:
	}
}

// markFinal forgets own records that have become FINAL: the ledger holds them.
func (a *author) markFinal() error {
	// Own records enter the ledger in the order of their numbers, so the final ones come first.
	k := sort.Search(len(a.notFinal), func(i int) bool { return !a.isFinal(a.notFinal[i].id) })
	if k == 0 {
		return nil
	}
	last := a.notFinal[k-1].seq
	for _, r := range a.notFinal[:k] {
		if !r.made.IsZero() {
			a.took(time.Since(r.made))
		}
	}
	a.notFinal = append(a.notFinal[:0], a.notFinal[k:]...)
	if err := a.store.MarkFinal(last); err != nil {
		return fmt.Errorf("note own records as final: %w", err)
	}
	return a.refill()
}

// refill puts the own records that found the pool full into it, as room is made: the order takes an author's records
// without gaps, so nothing behind the first of them could ever be ordered.
func (a *author) refill() error {
	if a.firstUnpooled == 0 {
		return nil
	}
	defer a.send()
	for r, err := range a.store.Outbox() {
		switch {
		case err != nil:
			return fmt.Errorf("own records waiting to become final: %w", err)
		case r.Seq < a.firstUnpooled:
			continue
		}
		if _, err := a.pool.Add(r, time.Now()); err != nil {
			a.firstUnpooled = r.Seq
			return nil
		}
	}
	a.firstUnpooled = 0
	return nil
}

// recover puts own records that are not final yet back into the pool; the relay sends them on.
func (a *author) recover() error {
	n := 0
	for r, err := range a.store.Outbox() {
		if err != nil {
			return fmt.Errorf("own records waiting to become final: %w", err)
		}
		if a.firstUnpooled == 0 {
			if _, err := a.pool.Add(r, time.Now()); err != nil {
				a.firstUnpooled = r.Seq
			}
		}
		n++
		a.remember(r, time.Time{})
	}
	if n > 0 {
		a.log.Info("own records from before the restart are sent again", slog.Int("records", n))
	}
	return nil
}

// submit makes a record of the pipeline.
func (n *Member) submit(ctx context.Context, body treaty.Body) (*treaty.Record, error) {
	if n.cfg.Tamper != nil {
		body = n.cfg.Tamper.Author(body)
	}
	return n.author.Submit(ctx, body)
}
