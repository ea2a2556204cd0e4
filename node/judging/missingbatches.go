package judging

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"truceline/consensus/tally"
	"truceline/node/judging/internal/cases"
	"truceline/treaty"
)

// Patience with batches that are missing, in real time.
const (
	askAfter    = 500 * time.Millisecond // before a missing batch is asked for, and again
	giveUpAfter = 5 * time.Second        // before a window goes on without it: it then comes as late evidence
	giveUpSoon  = time.Second            // the same for a nation that was waited for in vain last time
	giveUpLate  = 30 * time.Second       // the same where the window has gone on already
	maxFetching = 4                      // batches of one nation fetched at once
)

// missingBatches are ordered seals whose batch is not here, by its digest.
type missingBatches map[treaty.Hash][]*orderedSeal

// remove takes one seal out: others may name the same digest.
func (m missingBatches) remove(s *orderedSeal) {
	list := slices.DeleteFunc(m[s.digest], func(x *orderedSeal) bool { return x == s })
	if m[s.digest] = list; len(list) == 0 {
		delete(m, s.digest)
	}
}

// waits reports whether a batch of a closed window is missing and has not been given up.
func (c *batchCollector) waits() bool {
	for _, list := range c.missing {
		if slices.ContainsFunc(list, func(s *orderedSeal) bool { return !s.givenUp && !s.missingSince.IsZero() }) {
			return true
		}
	}
	return false
}

// advance moves through on, window by window until last, and asks for batches that are missing. It says whether a
// window was completed. Where there is nothing to go on from, horizon is the first window that counts.
func (c *batchCollector) advance(ctx context.Context, last, horizon treaty.Window) (completed bool) {
	if c.through == 0 || last > c.through+1<<20 {
		c.through = max(c.through, c.firstWindow(last), horizon)
	}
	// All that is missing is missed at once: who withholds in every window delays by one patience, not by one for each.
	heldBack := c.heldBack(last)
	for _, list := range c.missing {
		for _, s := range list {
			if s.window <= last {
				c.fetchMissing(ctx, s, heldBack)
			}
		}
	}
	for c.through < last && !slices.ContainsFunc(c.windows[c.through+1], func(s *orderedSeal) bool {
		return !s.arrived && !s.givenUp
	}) {
		c.through++
		completed = true
	}
	return completed
}

// heldBack reports whether honest nations seem to delay their reveals for an adjacent network: more than f nations that
// used to reveal owe a batch. A nation that joins or leaves has no node in that network, and cannot tell otherwise.
func (c *batchCollector) heldBack(last treaty.Window) (yes bool) {
	if len(c.missing) <= c.cfg.Net.F {
		return false
	}
	owing := map[treaty.Nation]bool{}
	for _, list := range c.missing {
		for _, s := range list {
			if s.window <= last && !s.givenUp && !c.unresponsive[s.nation] {
				owing[s.nation] = true
			}
		}
	}
	if len(owing) > c.cfg.Net.F {
		c.cfg.Tally(func(s *tally.State) { yes = c.cfg.term(s) != cases.Term{} })
	}
	return yes
}

// firstWindow is where a node that has just started begins to look: before the first window it knows of.
func (c *batchCollector) firstWindow(last treaty.Window) treaty.Window {
	first := last
	for k := range c.windows {
		first = min(first, k-1)
	}
	return first
}

// fetchMissing asks for a batch that should be here, and gives it up when its time is over: nothing waits for it any
// more. It is asked for still, ever more rarely, when nothing else of its nation is: it may have been us who could not
// be reached.
func (c *batchCollector) fetchMissing(ctx context.Context, s *orderedSeal, heldBack bool) {
	if s.missingSince.IsZero() {
		s.missingSince, s.askAfter = time.Now(), askAfter
	}
	waited, patience := time.Since(s.missingSince), giveUpAfter
	if c.unresponsive[s.nation] {
		patience = giveUpSoon
	} else if heldBack {
		patience = besideAway
	}
	if s.window <= c.through {
		patience = giveUpLate // nobody waits for it but an incident that cites it
	}
	if waited > patience && !s.givenUp {
		s.givenUp, s.askAfter = true, 2*waited
		c.unresponsive[s.nation] = true
		c.cfg.Log.Warn("a sealed batch was not revealed; continuing without it",
			slog.String("nation", string(s.nation)), slog.Uint64("window", uint64(s.window)))
		return
	}
	most := maxFetching
	if s.givenUp {
		most = 1
	}
	if _, asked := c.fetching[s.digest]; waited < s.askAfter || asked || c.fetchingOf(s.nation) >= most {
		return
	}
	if c.fetching[s.digest], s.askAfter = s.nation, waited+askAfter; s.givenUp {
		s.askAfter = 2 * waited
	}
	go func() {
		ask, cancel := context.WithTimeout(ctx, giveUpAfter)
		defer cancel()
		raw, err := c.cfg.Fetch(ask, s.nation, s.digest)
		select {
		case c.fetched <- arrivedBatch{from: s.nation, want: s.digest, raw: raw, err: err}:
		case <-ctx.Done():
		}
	}()
}

// askAgain has what was given up of a nation asked for at once: it is back, and shows batches.
func (c *batchCollector) askAgain(n treaty.Nation) {
	for _, list := range c.missing {
		for _, s := range list {
			if s.nation == n && s.givenUp {
				s.askAfter = 0
			}
		}
	}
}

// fetchingOf is how many batches of a nation are being fetched.
func (c *batchCollector) fetchingOf(n treaty.Nation) (k int) {
	for _, of := range c.fetching {
		if of == n {
			k++
		}
	}
	return k
}
