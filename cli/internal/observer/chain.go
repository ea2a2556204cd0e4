package observer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"truceline/internal/sleep"
	"truceline/treaty"
)

// errReading means that an answer needs entries that have not been read yet.
var errReading = errors.New("still reading the ledger")

// chain holds the readings of the accords that the user's accord vouches for.
type chain struct {
	mu       sync.Mutex
	readings []*reading // oldest first, without gaps
	refused  []string   // the most recent failures of verification
}

// maxRefused is the number of recent verification failures that a Report lists.
const maxRefused = 20

func (c *chain) all() []*reading {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.readings)
}

// of returns the reading of an accord, or nil.
func (c *chain) of(accord treaty.Hash) *reading {
	for _, r := range c.all() {
		if r.Net.Digest == accord {
			return r
		}
	}
	return nil
}

// from returns r and the readings of the accords that have replaced it. Each can supersede the verdicts of those before
// it, so there is an error unless all are read.
func (c *chain) from(r *reading) (readings []*reading, _ error) {
	for {
		if err := r.ready(); err != nil {
			return nil, err
		}
		readings = append(readings, r)
		s, hasTakenOver := r.successor()
		if !hasTakenOver {
			return readings, nil
		}
		r.mu.Lock()
		problem := r.problem
		r.mu.Unlock()
		if r = c.of(s.Accord); r == nil && problem == nil {
			return nil, fmt.Errorf("%w of accord %s", errReading, s.Accord.Short())
		} else if r == nil {
			return nil, fmt.Errorf("accord %s has taken over, so ask a node of that accord: %v", s.Accord.Short(), problem)
		}
	}
}

// refuse prefixes err with `what`, which names the thing that was being verified. If err is a verification failure,
// refuse also records the error for the Report.
func (c *chain) refuse(what string, err error) error {
	err = fmt.Errorf("%s: %w", what, err)
	if !isInvalid(err) {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if text := err.Error(); !slices.Contains(c.refused, text) {
		c.refused = append(c.refused, text)
		c.refused = c.refused[max(0, len(c.refused)-maxRefused):]
	}
	return err
}

// The pauses between the passes over a ledger. A replaced accord's ledger rarely gets another verdict.
const readInterval, endedInterval = time.Second, 15 * time.Second

// Run reads the whole ledgers of the accord, of its successors and of its predecessors, and follows them as they grow.
// It returns after ctx has ended. Report shows its progress.
func (p *Page) Run(ctx context.Context) {
	var running sync.WaitGroup
	defer running.Wait()
	var follow func(*reading)
	follow = func(r *reading) {
		for {
			err := p.pass(ctx, r, func(neighbour *reading) { running.Go(func() { follow(neighbour) }) })
			r.mu.Lock()
			r.problem = err
			r.mu.Unlock()
			pause := readInterval
			if s, hasTakenOver := r.successor(); hasTakenOver && p.of(s.Accord) != nil {
				pause = endedInterval
			}
			if !sleep.For(ctx, pause) {
				return
			}
		}
	}
	follow(p.first)
}

// pass reads what is new in r's ledger, and calls `start` for each neighbouring accord that it adds to the chain.
func (p *Page) pass(ctx context.Context, r *reading, start func(*reading)) (err error) {
	if err = r.readNew(ctx); err != nil {
		err = p.refuse("the ledger", err)
	}
	add := func(digest treaty.Hash, isLater bool) error {
		a, err := Open(ctx, r.Client, digest)
		var neighbour *reading
		if err == nil {
			neighbour, err = p.read(a)
		}
		if err != nil {
			return p.refuse("accord "+digest.Short(), err)
		}
		p.mu.Lock()
		if isLater {
			p.readings = append(p.readings, neighbour)
		} else {
			p.readings = slices.Insert(p.readings, 0, neighbour)
		}
		p.mu.Unlock()
		start(neighbour)
		return nil
	}
	// Only the newest accord extends the chain, or a thief of an earlier accord's keys could name a rival successor.
	all := p.all()
	if s, hasTakenOver := r.successor(); hasTakenOver && r == all[len(all)-1] {
		err = errors.Join(err, add(s.Accord, true))
	}
	if earlier := r.Net.Accord.Follows; !earlier.IsZero() && p.of(earlier) == nil {
		_ = add(earlier, false) // a new member lacks the earlier ledger, and this accord's answers do not need it
	}
	return err
}
