// Package cosigner signs FINAL checkpoints with the post-quantum scheme ML-DSA-44, and collects a quorum's cosignatures
// into notes. A note is the text of a checkpoint with those cosignatures.
//
// Each node derives the log size to sign from its own log, so there is no vote, and finality never waits for this
// package. A node answers requests only with data that it already has, and reads only replies that it has asked for. A
// hostile peer therefore cannot make a node sign, and can occupy the node's memory with at most one cosignature for
// each log.
package cosigner

import (
	"context"
	"crypto"
	"errors"
	"log/slog"
	"maps"
	"math"
	"slices"
	"sync"
	"time"

	"truceline/node/peer"
	"truceline/publish/pqcheckpoint"
	"truceline/treaty"
)

// Peers is the part of a peer.Mesh that a Cosigner uses.
type Peers interface {
	Connected() []treaty.Nation
	Serving(peer.Method) []treaty.Nation
	Call(ctx context.Context, to treaty.Nation, m peer.Method, request []byte) ([]byte, error)
}

// Config configures a Cosigner.
type Config struct {
	// Logs holds the stores of post-quantum notes: one for the ledger, and one for the public log if there is one.
	Logs   []*pqcheckpoint.Store
	Nation treaty.Nation
	// Key is the nation's ML-DSA-44 key. Without a key, the Cosigner only collects other nations' cosignatures.
	Key crypto.Signer
	// TermEnded reports whether a successor has taken over. The accord may then stop before the tally writes its next
	// hourly count, the entry that normally triggers a cosignature.
	TermEnded func() bool
	Log       *slog.Logger
}

// A Cosigner keeps one accord's notes (checkpoints with post-quantum cosignatures) up to date. It is safe for
// concurrent use.
type Cosigner struct {
	cfg  Config
	logs []*logState

	stepping sync.Mutex // held during Step and Fetch
	mu       sync.Mutex // guards the fields of logState that are marked so
}

// logState tracks the progress towards a post-quantum note for one log. The target is the log size that needs a note.
type logState struct {
	*pqcheckpoint.Store
	// These are guarded by Cosigner.stepping.
	collected map[treaty.Nation]*treaty.Cosignature // the verified cosignatures of the target size
	targetAt  time.Time                             // when the target last changed
	retryAt   time.Time

	// These are guarded by Cosigner.mu.
	target       uint64
	own          []*treaty.Cosignature // oldest first
	waitingSince time.Time             // zero unless the log is waiting for a post-quantum note
	coveredAt    time.Time             // when a note last reached the target size
}

const (
	// keepOwn is how many of its latest cosignatures a node offers to peers. It keeps several, because the nations'
	// logs reach a given size at different times.
	keepOwn = 3
	// maxPause bounds the backoff between two failed attempts to obtain a note.
	maxPause = 2 * time.Minute
)

// New returns a Cosigner. The Cosigner does nothing if the accord lists too few ML-DSA-44 keys for a quorum.
func New(cfg Config) *Cosigner {
	c := &Cosigner{cfg: cfg}
	for _, s := range cfg.Logs {
		if s.Keys == nil {
			continue
		}
		c.logs = append(c.logs, &logState{Store: s, collected: map[treaty.Nation]*treaty.Cosignature{}})
		if s.Keys.CheckKey(cfg.Nation, c.cfg.Key) != nil {
			c.cfg.Key = nil
		}
	}
	return c
}

// Step cosigns each log whose checkpoint is due for a post-quantum signature. It then tries to obtain a note (the
// checkpoint with a quorum's cosignatures) from the accord's members.
func (c *Cosigner) Step(ctx context.Context, peers Peers) error {
	return c.forEachDue(func(l *logState, target uint64) error {
		err := c.collect(ctx, peers, l, target)
		return errors.Join(err, c.fetchNote(ctx, peers, l, target))
	})
}

// Fetch is like Step for an accord whose network has stopped. It signs nothing, and asks a later accord's members for
// notes that already have a quorum's cosignatures.
func (c *Cosigner) Fetch(ctx context.Context, peers Peers) error {
	return c.forEachDue(func(l *logState, target uint64) error { return c.fetchNote(ctx, peers, l, target) })
}

// forEachDue calls `obtain` for each log that lacks a post-quantum note for its target, the log size that dueSize
// returns. Repeated calls for the same target back off.
func (c *Cosigner) forEachDue(obtain func(l *logState, target uint64) error) error {
	c.stepping.Lock()
	defer c.stepping.Unlock()
	var errs []error
	for _, l := range c.logs {
		target, err := c.dueSize(l)
		errs = append(errs, err)
		target, changed := c.advance(l, target)
		if changed {
			clear(l.collected)
			l.targetAt, l.retryAt = time.Now(), time.Time{}
		}
		if l.Latest().Size < target && !time.Now().Before(l.retryAt) {
			l.retryAt = time.Now().Add(min(time.Since(l.targetAt)/4, maxPause))
			errs = append(errs, obtain(l, target))
			c.advance(l, target)
		}
	}
	return errors.Join(errs...)
}

// dueSize returns the log size that needs a post-quantum note. The note must cover the last hourly count, an entry that
// the tally writes every hour. The note must also cover the entry that names the successor, so that the link between
// the accords is protected at once. After the successor has taken over, the note must cover the last verdict and
// consultation too.
func (c *Cosigner) dueSize(l *logState) (size uint64, _ error) {
	count, at, errCount := l.Index.HourlyCount(math.MaxInt64)
	if at != 0 {
		size = count + 1
	}
	successor, ok, errSuccessor := l.Index.NextAccord()
	if ok {
		size = max(size, successor+1)
	}
	var last treaty.Anchor
	var errLast error
	if c.cfg.TermEnded() {
		last, _, errLast = l.Index.Anchor()
	}
	if err := errors.Join(errCount, errSuccessor, errLast); err != nil {
		return 0, err
	}
	return max(size, last.Size), nil
}

// advance raises a log's target (the size that needs a note) to the given size. It also tracks since when the log has
// been waiting for that note.
func (c *Cosigner) advance(l *logState, size uint64) (target uint64, changed bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	changed, l.target = size > l.target, max(size, l.target)
	switch waits := l.Latest().Size < l.target; {
	case waits && l.waitingSince.IsZero():
		l.waitingSince = time.Now()
	case !waits && !l.waitingSince.IsZero():
		l.waitingSince, l.coveredAt = time.Time{}, time.Now()
	}
	return l.target, changed
}

// collect cosigns the log's checkpoint at the given size, and asks the peers for their cosignatures of it. Once a
// quorum has cosigned, it stores the resulting note.
func (c *Cosigner) collect(ctx context.Context, peers Peers, l *logState, size uint64) error {
	root, err := l.Index.Log().RootAt(size)
	if err != nil {
		return err
	}
	own, errSign := c.sign(l, size, root)
	for _, cosig := range append(askForCosignatures(ctx, peers, l, size), own) {
		if cosig == nil || cosig.Size != size || cosig.Root != root || l.collected[cosig.Nation] != nil {
			continue
		}
		if err := l.Keys.VerifyCosignature(cosig); err != nil {
			c.cfg.Log.Debug("a post-quantum cosignature is refused", slog.Any("error", err))
			continue
		}
		l.collected[cosig.Nation] = cosig
	}
	if len(l.collected) < l.Index.Net().Q {
		return errSign
	}
	note, err := l.Keys.Note(slices.Collect(maps.Values(l.collected)))
	if err == nil {
		err = l.Add(note)
	}
	return errors.Join(errSign, err)
}

// sign returns this nation's cosignature of a FINAL checkpoint, or nil if the nation has no key. The cosignature need
// not be stored on disk: a FINAL checkpoint never changes, so signing again cannot contradict it.
func (c *Cosigner) sign(l *logState, size uint64, root treaty.Hash) (*treaty.Cosignature, error) {
	if own := c.signed(l, size); own != nil || c.cfg.Key == nil {
		return own, nil
	}
	own, err := l.Keys.Cosign(c.cfg.Nation, c.cfg.Key, size, root)
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	l.own = append(l.own[max(0, len(l.own)+1-keepOwn):], own)
	return own, nil
}

// signed returns this nation's cached cosignature of the checkpoint with the given size, or nil.
func (c *Cosigner) signed(l *logState, size uint64) *treaty.Cosignature {
	c.mu.Lock()
	defer c.mu.Unlock()
	if i := slices.IndexFunc(l.own, func(own *treaty.Cosignature) bool { return own.Size == size }); i >= 0 {
		return l.own[i]
	}
	return nil
}

const (
	// linger is how long the node of an ended accord keeps running after it has obtained its last post-quantum note, so
	// that slower peers can fetch the note.
	linger = 15 * time.Second
	// maxFinalWait bounds the wait for an accord's last note, which a quorum may never sign.
	maxFinalWait = 10 * time.Minute
)

// Finished reports whether the node of an ended accord may stop: its last post-quantum notes exist, or the wait for
// them has timed out.
func (c *Cosigner) Finished() bool {
	return !slices.ContainsFunc(c.logs, func(l *logState) bool {
		due, _ := c.dueSize(l) // Step reports the error
		c.advance(l, 0)
		c.mu.Lock()
		defer c.mu.Unlock()
		if !l.waitingSince.IsZero() {
			return time.Since(l.waitingSince) < maxFinalWait
		}
		return due > l.target || time.Since(l.coveredAt) < linger
	})
}
