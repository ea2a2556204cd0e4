package archiver

import (
	"context"
	"encoding/binary"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"truceline/consensus/ledger"
	"truceline/treaty"
)

// Holdings lists the entries of a ledger that each nation claims to be able to serve.
type Holdings struct {
	// Nations lists the nations that have answered, including this one, in the accord's order.
	Nations []Holder `json:"nations"`
	// Unknown lists the nations that have not answered, such as those that are not connected.
	Unknown []treaty.Nation `json:"unknown,omitempty"`
	// Needed is f+1. Scarce lists the entries that fewer than Needed nations hold, even if every nation in Unknown is
	// counted as a holder.
	Needed int            `json:"needed"`
	Scarce []ledger.Range `json:"scarce,omitempty"`
}

// Holder lists the entries that one nation holds, in its store or its archive.
type Holder struct {
	Nation treaty.Nation  `json:"nation"`
	Ranges []ledger.Range `json:"ranges"`
}

// maxRanges bounds the ranges of a Holder. A nation that holds more ranges reports only the newest ones.
const maxRanges = 32

// Holding returns the entries that this node can serve, as pairs of big-endian 64-bit indexes.
func (a *Archiver) Holding() (reply []byte, err error) {
	held, known := a.held()
	if !known {
		return nil, errors.New("the archive has not been listed yet")
	}
	return encodeHolding(held), nil
}

func encodeHolding(held ranges) (reply []byte) {
	for _, r := range held {
		reply = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(reply, r.From), r.To)
	}
	return reply
}

func (a *Archiver) held() (held ranges, known bool) {
	l := a.cfg.Ledger
	gap := l.Missing()
	held = held.with(0, l.FinalSize()).without(gap.From, gap.To)
	a.mu.Lock()
	defer a.mu.Unlock()
	switch {
	case a.listed:
		held = held.minus(a.absent.union(a.corrupt).entries())
	case a.archive == nil || a.diskErr != nil || l.PrunedSize() == 0:
		held = held.without(0, l.PrunedSize())
	default:
		return nil, false
	}
	return held[max(0, len(held)-maxRanges):], true
}

func decodeHolding(reply []byte) (held ranges, ok bool) {
	const pair = 16
	if len(reply)%pair != 0 || len(reply) > pair*maxRanges {
		return nil, false
	}
	for r := range slices.Chunk(reply, pair) {
		held = held.with(binary.BigEndian.Uint64(r), binary.BigEndian.Uint64(r[8:]))
	}
	return held, true
}

// The peers are asked every askInterval which entries they hold. For an ended accord with a complete archive,
// askIntervalEnded suffices.
const askInterval, askIntervalEnded = 30 * time.Second, 10 * time.Minute

// census holds each nation's last answer to the question which entries it holds.
type census map[treaty.Nation]answer

type answer struct {
	held ranges
	at   time.Time
}

// lacks reports whether a nation has said that it lacks some of the entries.
func (c census) lacks(k treaty.Nation, entries ledger.Range) bool {
	a, answered := c[k]
	return answered && len(ranges{entries}.minus(a.held)) > 0
}

// countHolders asks the peers which entries they hold, unless their last answer is recent, and updates the status.
func (r *repairer) countHolders(ctx context.Context, peers Peers) {
	own, known := r.held()
	stale := askInterval
	if r.cfg.Now != nil && r.cfg.Now() != 0 && time.Since(r.started) > askIntervalEnded && len(r.wantedNow()) == 0 {
		stale = askIntervalEnded
	}
	var mu sync.Mutex
	var asking sync.WaitGroup
	fresh := census{}
	for _, k := range peers.Sources() {
		if time.Since(r.census[k].at) < stale || time.Since(r.asked[k]) < interval {
			continue
		}
		r.asked[k] = time.Now()
		asking.Go(func() {
			reply, err := peers.Holding(ctx, k)
			if held, ok := decodeHolding(reply); ok && err == nil {
				mu.Lock()
				defer mu.Unlock()
				fresh[k] = answer{held, time.Now()}
			}
		})
	}
	asking.Wait()
	maps.Copy(r.census, fresh)
	if !known {
		return
	}
	r.census[r.cfg.Nation] = answer{held: own}
	h := r.census.summarize(peers.Net(), r.cfg.Ledger.PrunedSize())
	r.mu.Lock()
	defer r.mu.Unlock()
	r.holdings = h
}

// summarize lists the entries that each nation holds, and finds the entries that fewer than f+1 nations hold. `pruned`
// is the size up to which this node has pruned the ledger.
func (c census) summarize(net *treaty.Network, pruned uint64) *Holdings {
	h := &Holdings{Needed: net.F + 1}
	var bounds, ends []uint64
	for _, k := range net.Nations() {
		a, answered := c[k]
		if !answered {
			h.Unknown = append(h.Unknown, k)
			continue
		}
		h.Nations = append(h.Nations, Holder{k, append([]ledger.Range{}, a.held...)})
		for _, r := range a.held {
			bounds = append(bounds, r.From, r.To)
		}
		if len(a.held) > 0 {
			ends = append(ends, a.held[len(a.held)-1].To)
		}
	}
	// The nations answered at different times, so the newest entries always seem scarce. Therefore consider only older
	// entries: those that this node has pruned, and those for which 2f+1 nations (at least f+1 of them honest) have
	// reported a later entry.
	old := pruned
	if slices.Sort(ends); len(ends) > 2*net.F {
		old = max(old, ends[len(ends)-1-2*net.F])
	}
	bounds = append(bounds, 0, old)
	slices.Sort(bounds)
	var scarce ranges
	for i := 0; bounds[i] < old; i++ {
		holders := len(h.Unknown)
		for _, n := range h.Nations {
			if ranges(n.Ranges).has(bounds[i]) {
				holders++
			}
		}
		if holders < h.Needed {
			scarce = scarce.with(bounds[i], bounds[i+1])
		}
	}
	h.Scarce = scarce
	return h
}
