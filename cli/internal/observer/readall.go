package observer

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"sync"
	"time"

	"filippo.io/torchwood"

	"truceline/node/observe/view"
	"truceline/treaty"
)

// Whole is the progress of reading the entire ledger. Reading every entry is the only way to detect that a node
// withholds a verdict, because no inclusion proof can show that.
type Whole struct {
	Read int64 `json:"read"` // the number of entries read so far
	// Of is the total number of entries.
	Of int64 `json:"of"`
	// Until is the signing time of the last checkpoint whose entries were all read and compared with the node's list of
	// verdicts. It is zero before the first comparison.
	Until treaty.Time `json:"until,omitzero"`
	// Verdicts counts the verdicts in the 24 hours before Until.
	Verdicts int `json:"verdicts"`
}

// reading is the state of ReadAll.
type reading struct {
	mu       sync.Mutex
	progress Whole
	verdicts []ledgerVerdict // in ledger order
	held     uint64          // the node's list must include all verdicts below this index
}

type ledgerVerdict struct {
	id      treaty.Hash
	index   uint64
	verdict *treaty.Verdict
}

// readInterval is the time between passes of ReadAll. The pause also lets the node index new entries before ReadAll
// checks the node's list of verdicts.
const readInterval = 5 * time.Second

// ReadAll reads the whole ledger, follows it as it grows, and checks that the node's list of verdicts omits none. It
// runs until ctx ends. Report shows its progress.
func (p *Page) ReadAll(ctx context.Context) {
	for next := time.NewTicker(readInterval); ; {
		size, signed, err := p.readNew(ctx)
		select {
		case <-ctx.Done():
			next.Stop()
			return
		case <-next.C:
		}
		if err == nil && size > 0 {
			err = p.compareList(ctx, size, signed)
		}
		if err != nil {
			_ = p.refuse("the ledger", err)
		}
	}
}

// readNew reads the entries that were added since the last call. It returns the ledger's size and signing time.
func (p *Page) readNew(ctx context.Context) (size uint64, signed treaty.Time, err error) {
	tree, _ := p.ledger.now()
	_, _, signed = p.ledger.state()
	r := &p.whole
	r.mu.Lock()
	from := r.progress.Read
	r.progress.Of = tree.N
	r.mu.Unlock()
	if from == tree.N {
		return uint64(tree.N), signed, nil
	}
	c, err := torchwood.NewClient(p.ledger.tiles)
	if err != nil {
		return 0, 0, err
	}
	for i, e := range c.AllEntries(ctx, tree, from) {
		var v *treaty.Verdict
		if treaty.IsVerdict(e) {
			if v, err = p.cfg.Net.ParseVerdict(e); err != nil {
				return 0, 0, fmt.Errorf("%w: entry %d: %v", errFalse, i, err)
			}
		}
		r.mu.Lock()
		if r.progress.Read = i + 1; v != nil {
			r.verdicts = append(r.verdicts, ledgerVerdict{treaty.HashOf(e), uint64(i), v})
		}
		r.mu.Unlock()
	}
	return uint64(tree.N), signed, p.ledger.classify(c.Err())
}

// compareList checks that the first page of the node's list of verdicts omits none of the verdicts that were read from
// the ledger's first `size` entries. It then updates the progress.
func (p *Page) compareList(ctx context.Context, size uint64, signed treaty.Time) error {
	b, err := p.cfg.Node.Get(ctx, "/v1/verdicts?limit=100", maxAnswer)
	if err != nil {
		return err
	}
	var list view.VerdictList
	if err := json.Unmarshal(b, &list); err != nil {
		return fmt.Errorf("%w: its list cannot be read: %v", errFalse, err)
	}
	r := &p.whole
	r.mu.Lock()
	r.held = size
	r.mu.Unlock()
	p.reportOmitted(&list, size)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.progress.Until, r.progress.Verdicts = signed, 0
	for _, f := range r.verdicts {
		if f.index < size && f.verdict.LedgerTime > signed.Add(-24*time.Hour) {
			r.progress.Verdicts++
		}
	}
	return nil
}

// reportOmitted records a verification failure for each verdict that is in the ledger, but missing from one page of the
// node's list. The page should cover the ledger indexes from its oldest verdict up to, but not including, `below`.
func (p *Page) reportOmitted(list *view.VerdictList, below uint64) {
	shown, last := map[treaty.Hash]bool{}, uint64(0)
	for _, v := range list.Verdicts {
		shown[v.ID] = true
	}
	r := &p.whole
	r.mu.Lock()
	defer r.mu.Unlock()
	if list.Next != "" { // more pages follow, so find this page's oldest verdict in the ledger
		for _, f := range r.verdicts {
			if shown[f.id] {
				last = f.index
				break
			}
		}
	}
	for _, f := range r.verdicts {
		if f.index >= last && f.index < min(below, r.held) && !shown[f.id] {
			_ = p.refuse("verdict "+f.id.Short(),
				fmt.Errorf("%w: %s withholds it, although it is in the ledger: %s", errFalse, p.cfg.Address,
					f.verdict.Summary))
		}
	}
}

// wholeBelow reports whether a query asks for a page of the unfiltered list of verdicts. If so, it also returns the
// page's upper bound: all its verdicts have a lower ledger index.
func wholeBelow(q url.Values) (below uint64, ok bool) {
	below = 1 << 62
	for name := range q {
		if name != "before" && name != "limit" {
			return 0, false
		}
	}
	if q.Has("before") {
		if _, err := fmt.Sscan(q.Get("before"), &below); err != nil {
			return 0, false
		}
	}
	return below, true
}
