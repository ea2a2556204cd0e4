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

// Whole is how far the ledger was read from its beginning. No proof shows that a node keeps nothing back: only who
// reads all of it knows.
type Whole struct {
	Read int64 `json:"read"` // entries
	Of   int64 `json:"of"`
	// Until is when the nations signed what was read to its end, and held against what the node lists; absent until
	// then. Verdicts is how many there are in the day before.
	Until    treaty.Time `json:"until,omitzero"`
	Verdicts int         `json:"verdicts"`
}

// reading is what has been read so far.
type reading struct {
	mu       sync.Mutex
	said     Whole
	verdicts []found // rising
	held     uint64  // the node must list the verdicts below this index
}

type found struct {
	id      treaty.Hash
	index   uint64
	verdict *treaty.Verdict
}

// pause is between two readings, and how long a node may take to list what it has shown.
const pause = 5 * time.Second

// ReadAll reads the whole ledger, and on as it grows, until ctx ends, and holds what the node lists against it. The
// report says how far it is.
func (p *Page) ReadAll(ctx context.Context) {
	for next := time.NewTicker(pause); ; {
		size, signed, err := p.readOn(ctx)
		select {
		case <-ctx.Done():
			next.Stop()
			return
		case <-next.C:
		}
		if err == nil && size > 0 {
			err = p.hold(ctx, size, signed)
		}
		if err != nil {
			_ = p.refuse("the ledger", err)
		}
	}
}

// readOn reads the entries that are new.
func (p *Page) readOn(ctx context.Context) (size uint64, signed treaty.Time, err error) {
	tree, _ := p.ledger.now()
	_, _, signed = p.ledger.state()
	r := &p.whole
	r.mu.Lock()
	from := r.said.Read
	r.said.Of = tree.N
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
		if r.said.Read = i + 1; v != nil {
			r.verdicts = append(r.verdicts, found{treaty.HashOf(e), uint64(i), v})
		}
		r.mu.Unlock()
	}
	return uint64(tree.N), signed, p.ledger.failed(c.Err())
}

// hold asks for the node's list, and says that all was read if that has every verdict below an index.
func (p *Page) hold(ctx context.Context, size uint64, signed treaty.Time) error {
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
	p.missing(&list, size)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.said.Until, r.said.Verdicts = signed, 0
	for _, f := range r.verdicts {
		if f.index < size && f.verdict.LedgerTime > signed.Add(-24*time.Hour) {
			r.said.Verdicts++
		}
	}
	return nil
}

// missing refuses a page of the list that leaves out a verdict between its last one and an index.
func (p *Page) missing(list *view.VerdictList, below uint64) {
	shown, last := map[treaty.Hash]bool{}, uint64(0)
	for _, v := range list.Verdicts {
		shown[v.ID] = true
	}
	r := &p.whole
	r.mu.Lock()
	defer r.mu.Unlock()
	if list.Next != "" { // older ones are on the next page; which is the last here the ledger says, not the node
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

// wholeBelow reports whether a query asks for a part of the whole list, and below which index.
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
