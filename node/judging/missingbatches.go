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

// The timeouts for missing batches are in real time.
const (
	askAfter           = 500 * time.Millisecond // the delay before each fetch of a missing batch
	giveUpAfter        = 5 * time.Second        // the wait before a window completes without the batch
	giveUpUnresponsive = time.Second            // replaces giveUpAfter for a nation whose last batch timed out
	giveUpLate         = 30 * time.Second       // replaces giveUpAfter if the window is already complete
	maxFetching        = 4                      // the limit of concurrent fetches from one nation
)

// missingBatches holds the ordered seals whose batch has not arrived, by the batch's digest.
type missingBatches map[treaty.Hash][]*orderedSeal

// remove deletes one seal, and keeps any others with the same digest.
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

// advance fetches missing batches, and moves c.through forward over the windows that are complete, as far as window
// `last`. It reports whether any window became complete. After a start or a long gap, it skips the windows before the
// given horizon.
func (c *batchCollector) advance(ctx context.Context, last, horizon treaty.Window) (completed bool) {
	if c.through == 0 || last > c.through+1<<20 {
		c.through = max(c.through, c.firstWindow(last), horizon)
	}
	// The timeouts of all missing batches run concurrently, so that a nation that withholds its batch in every window
	// causes only one timeout of delay.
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

// heldBack reports whether honest nations appear to be delaying their reveals. They do so during a change of accord,
// until the other accord's network has closed the same windows. A nation that is joining or leaving has no node in that
// other network, so it must infer the delay. The sign is that batches are missing from more than f nations that
// normally respond.
//
// The nations do not end a delay at the same instant, so the last of them get the usual timeout from then on. The brief
// wait at the close of every window is no such delay.
func (c *batchCollector) heldBack(last treaty.Window) (yes bool) {
	if c.owingNations(last, 0) > c.cfg.Net.F {
		c.cfg.Tally(func(s *tally.State) { yes = c.cfg.term(s) != cases.Term{} })
	}
	if yes && c.owingNations(last, giveUpAfter/2) > c.cfg.Net.F {
		c.heldBackAt = time.Now()
	}
	return yes || time.Since(c.heldBackAt) <= giveUpAfter
}

// owingNations counts the nations that normally respond, but whose batch of a window up to `last` has been missing for
// at least the given time.
func (c *batchCollector) owingNations(last treaty.Window, least time.Duration) int {
	owing := map[treaty.Nation]bool{}
	for _, list := range c.missing {
		for _, s := range list {
			if s.window <= last && !s.givenUp && !c.unresponsive[s.nation] && s.missingFor() >= least {
				owing[s.nation] = true
			}
		}
	}
	return len(owing)
}

// missingFor returns the time since the seal's batch was first found missing, or 0.
func (s *orderedSeal) missingFor() time.Duration {
	if s.missingSince.IsZero() {
		return 0
	}
	return time.Since(s.missingSince)
}

// firstWindow returns the initial value of c.through: the window before the earliest known seal, or `last` if that is
// earlier.
func (c *batchCollector) firstWindow(last treaty.Window) treaty.Window {
	first := last
	for k := range c.windows {
		first = min(first, k-1)
	}
	return first
}

// fetchMissing fetches an overdue batch. After a timeout it stops waiting for the batch, so that the window can count
// as complete. It keeps trying to fetch the batch even then, because the fault may be this node's own connection. Such
// retries back off exponentially, and fetch only one batch of each nation at a time.
func (c *batchCollector) fetchMissing(ctx context.Context, s *orderedSeal, heldBack bool) {
	if s.missingSince.IsZero() {
		s.missingSince, s.askAfter = time.Now(), askAfter
	}
	waited, patience := s.missingFor(), giveUpAfter
	if c.unresponsive[s.nation] {
		patience = giveUpUnresponsive
	} else if heldBack {
		patience = maxAdjacentLag
	}
	if s.window <= c.through {
		patience = giveUpLate // the window is complete: only incidents that cite the batch wait for it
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

// askAgain ends the backoff for those batches of a nation that this node has given up on, because the nation is
// revealing batches again.
func (c *batchCollector) askAgain(n treaty.Nation) {
	for _, list := range c.missing {
		for _, s := range list {
			if s.nation == n && s.givenUp {
				s.askAfter = 0
			}
		}
	}
}

// fetchingOf returns the number of a nation's batches that are being fetched.
func (c *batchCollector) fetchingOf(n treaty.Nation) (k int) {
	for _, of := range c.fetching {
		if of == n {
			k++
		}
	}
	return k
}
