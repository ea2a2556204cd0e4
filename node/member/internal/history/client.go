package history

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"truceline/consensus/ledger"
	"truceline/treaty"
)

const (
	// firstTimeout is the time that a peer first gets to send an excerpt (a range of entries with their proofs). The
	// timeout doubles each time the peer misses it, up to maxTimeout.
	firstTimeout, maxTimeout = 10 * time.Second, 10 * time.Minute
	// The size in bytes of the excerpt requested from a peer starts at minBudget, and adapts until a download takes
	// about targetTime.
	minBudget  = 64 << 10
	targetTime = 3 * time.Second
	// confirmTimeout bounds the wait for the other nations to confirm an excerpt. They must read the same range of
	// entries to do so.
	confirmTimeout = time.Minute
	// minTurn and minFailure are the minimum times that count as spent on a peer, for a successful download and for a
	// failed one.
	minTurn, minFailure = 100 * time.Millisecond, 10 * time.Second
)

// Client fetches the missing entries of one ledger. It is not safe for concurrent use.
//
// The next excerpt (a range of entries with their proofs) always comes from the peer on which the least time has been
// spent so far. A peer that is silent, slow or lying therefore costs no more than its share of the time.
type Client struct {
	Ledger *ledger.Ledger
	// F is the number of peers that may lie.
	F int
	// Peers returns the connected nations that serve history, and Call sends one of them a request.
	Peers func() []treaty.Nation
	Call  func(ctx context.Context, to treaty.Nation, req []byte) ([]byte, error)

	accounts map[treaty.Nation]*account
	// sealersTo is the ledger size up to which fetchSealers has fetched the daily summaries. A summary lists the
	// nations that sealed on one day.
	sealersTo uint64
}

// account tracks the time spent on one peer, its timeout, and the size in bytes of its next excerpt.
type account struct {
	spent, timeout time.Duration
	budget         uint64
}

// Step stores the newest missing entries. It returns an error only after it has tried every peer.
func (c *Client) Step(ctx context.Context) error {
	peers := c.Peers()
	if len(peers) <= c.F {
		return fmt.Errorf("%d nations must confirm entries without their seals, and %d connected ones can",
			c.F+1, len(peers))
	}
	if err := c.fetchSealers(ctx, peers); err != nil {
		return err
	}
	var failure error
	for _, k := range c.leastSpentFirst(peers) {
		a, began := c.accounts[k], time.Now()
		err := c.fetchFrom(ctx, k, peers)
		if err == nil || errors.Is(err, ledger.ErrNotFinal) || ctx.Err() != nil {
			a.spent += max(time.Since(began), minTurn)
			return err
		}
		a.spent += max(time.Since(began), minFailure)
		failure = fmt.Errorf("from %s: %w", k, err)
	}
	return failure
}

func (c *Client) leastSpentFirst(peers []treaty.Nation) []treaty.Nation {
	if c.accounts == nil {
		c.accounts = map[treaty.Nation]*account{}
	}
	peers = shuffled(peers)
	var known []time.Duration
	for _, k := range peers {
		if c.accounts[k] == nil {
			c.accounts[k] = &account{timeout: firstTimeout, budget: minBudget}
		}
		known = append(known, c.accounts[k].spent)
	}
	// Peers are asked in the order of the time spent on them, the least first. Raise each peer's total to near the
	// median, so that a peer cannot gain priority by staying disconnected. A hostile minority cannot choose the median.
	slices.Sort(known)
	for _, k := range peers {
		c.accounts[k].spent = max(c.accounts[k].spent, known[(len(known)-1)/2]-firstTimeout)
	}
	slices.SortStableFunc(peers, func(a, b treaty.Nation) int {
		return cmp.Compare(c.accounts[a].spent, c.accounts[b].spent)
	})
	return peers
}

func shuffled(peers []treaty.Nation) []treaty.Nation {
	peers = slices.Clone(peers)
	rand.Shuffle(len(peers), func(i, j int) { peers[i], peers[j] = peers[j], peers[i] })
	return peers
}

func (c *Client) fetchFrom(ctx context.Context, k treaty.Nation, peers []treaty.Nation) error {
	raw, err := c.download(ctx, k)
	if err != nil {
		return err
	}
	var x ledger.Excerpt
	if err := treaty.Decode(raw, ledger.MaxExcerpt, &x); err != nil {
		return err
	}
	others := slices.DeleteFunc(slices.Clone(peers), func(o treaty.Nation) bool { return o == k })
	return c.Ledger.StoreExcerpt(&x, func(r ledger.Range, digest treaty.Hash) error {
		confirmations := 0
		confirmed := c.F == 0 || c.poll(ctx, others, request(partDigest, span(r)), func(reply []byte) bool {
			if string(reply) == string(digest[:]) {
				confirmations++
			}
			return confirmations == c.F
		})
		if !confirmed {
			return fmt.Errorf("%d nations must confirm that none is omitted, and %d do", c.F+1, confirmations+1)
		}
		return nil
	})
}

// download asks a peer for the next excerpt, and adapts the timeout and the size of that peer's next download.
func (c *Client) download(ctx context.Context, k treaty.Nation) ([]byte, error) {
	a, began := c.accounts[k], time.Now()
	ctx, cancel := context.WithTimeout(ctx, a.timeout)
	defer cancel()
	raw, err := c.Call(ctx, k, request(partExcerpt, c.Ledger.NextExcerpt(a.budget)))
	switch took := time.Since(began); {
	case err != nil && ctx.Err() != nil:
		a.timeout, a.budget = min(2*a.timeout, maxTimeout), minBudget
	case err == nil:
		growth := min(16, float64(targetTime)/float64(max(took, 1)))
		a.timeout = min(max(firstTimeout, 2*took), maxTimeout)
		a.budget = min(max(minBudget, uint64(growth*float64(len(raw)))), ledger.MaxExcerptBudget)
	}
	return raw, err
}

// poll sends a request to all peers at once, and passes each reply to `enough` until that returns true. poll reports
// whether that happened.
func (c *Client) poll(ctx context.Context, peers []treaty.Nation, req []byte, enough func([]byte) bool) bool {
	ctx, cancel := context.WithTimeout(ctx, confirmTimeout)
	var calls sync.WaitGroup
	defer calls.Wait()
	defer cancel()
	replies := make(chan []byte, len(peers))
	for _, k := range peers {
		calls.Go(func() {
			reply, err := c.Call(ctx, k, req)
			if err != nil {
				reply = nil
			}
			replies <- reply
		})
	}
	for range peers {
		if reply := <-replies; reply != nil && enough(reply) {
			return true
		}
	}
	return false
}

// fetchSealers fetches and stores the daily summaries of which nations sealed, which the daily reports need. f+1
// nations must send the same summaries.
func (c *Client) fetchSealers(ctx context.Context, peers []treaty.Nation) error {
	size := c.Ledger.Missing().To
	for from := treaty.Time(0); c.sealersTo < size; {
		var page sealedDays
		same := map[treaty.Hash]int{}
		agreed := c.poll(ctx, peers, request(partSealers, span{uint64(from), size}), func(reply []byte) bool {
			digest := treaty.HashOf(reply)
			same[digest]++
			return same[digest] > c.F && treaty.Decode(reply, len(reply), &page) == nil
		})
		if !agreed {
			return fmt.Errorf("fewer than %d nations with an archive confirm entries without their seals", c.F+1)
		}
		if err := c.Ledger.AddSealedDays(page.Days); err != nil {
			return err
		}
		if len(page.Days) < ledger.MaxSealedDays {
			c.sealersTo = size
		} else {
			from = page.Days[len(page.Days)-1].Midnight + 1
		}
	}
	return nil
}
