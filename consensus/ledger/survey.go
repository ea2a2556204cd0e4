package ledger

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"truceline/internal/kv"
	"truceline/treaty"
)

// This file scans the ledger ahead of pruning; the code calls that scan the survey. The scan marks the seals that other
// records cite, because those must stay in the store. It also notes which nations sealed in each quarter-hour.

// pruneState is the stored progress of pruning, and of the survey (the scan for cited seals that precedes pruning).
type pruneState struct {
	Pruned   uint64 `cbor:"1,keyasint"` // a multiple of tileWidth
	Surveyed uint64 `cbor:"2,keyasint"`
	// Clocks holds, in the accord's order of nations, the time of each nation's latest seal among the entries that have
	// been scanned.
	Clocks []treaty.Time `cbor:"3,keyasint"`
}

func (s store) pruneState(net *treaty.Network) (st pruneState, err error) {
	raw, ok, err := s.get(s.key(kindPruneState))
	if err != nil || !ok {
		return pruneState{Clocks: make([]treaty.Time, net.N)}, err
	}
	err = treaty.DecodeStored(raw, &st)
	if err != nil || len(st.Clocks) != net.N || st.Pruned%tileWidth != 0 || st.Pruned > st.Surveyed {
		return st, fmt.Errorf("%w: the state of pruning is invalid", ErrCorrupt)
	}
	return st, nil
}

// reachedBy returns the latest time that the scanned seals of at least k nations have reached: the k-th highest of
// st.Clocks.
func (st *pruneState) reachedBy(k int) treaty.Time {
	var buf [treaty.MaxNations]treaty.Time
	clocks := append(buf[:0], st.Clocks...)
	slices.Sort(clocks)
	return clocks[len(clocks)-k]
}

const day = 24 * time.Hour

// SealDisorder is how long before or after a day a seal may enter the ledger and still count for that day.
const SealDisorder = time.Hour

// Quarters holds, for each quarter-hour of a day, the set of nations that sealed a window in that quarter-hour. Each
// set has one bit per nation, in the accord's order.
type Quarters [day / treaty.Quarter]uint64

// SealedQuarters returns the nations that sealed in each quarter-hour of the day that begins at the given midnight. The
// result includes all archived seals, and may include later seals.
func (l *Ledger) SealedQuarters(midnight treaty.Time) (q Quarters, err error) {
	raw, ok, err := l.store.get(l.store.numberKey(kindQuarters, uint64(midnight)))
	if err != nil || !ok {
		return q, err
	}
	return decodeQuarters(raw)
}

// FirstSealedQuarter returns the start of the earliest quarter-hour in SealedQuarters, or 0 if there is none.
func (l *Ledger) FirstSealedQuarter() (treaty.Time, error) {
	days, err := l.store.numbers(kindQuarters, 0, math.MaxInt64)
	if err != nil || len(days) == 0 {
		return 0, err
	}
	midnight := treaty.Time(days[0])
	q, err := l.SealedQuarters(midnight)
	first := slices.IndexFunc(q[:], func(nations uint64) bool { return nations != 0 })
	return midnight.Add(time.Duration(max(first, 0)) * treaty.Quarter), err
}

func decodeQuarters(raw []byte) (q Quarters, err error) {
	if err := treaty.DecodeStored(raw, &q); err != nil {
		return q, fmt.Errorf("%w: summary of a day's seals: %w", ErrCorrupt, err)
	}
	return q, nil
}

// survey scans the entries from st.Surveyed up to the given size. It notes which seals are cited and which nations
// sealed when, and stores the results atomically.
func (l *Ledger) survey(st *pruneState, to uint64) error {
	l.surveyMu.Lock()
	defer l.surveyMu.Unlock()
	cited, days := map[treaty.Hash]bool{}, map[treaty.Time]*Quarters{}
	var fetched *prunedTile
	tile := ^uint64(0)
	err := l.store.eachRetained(st.Surveyed, to, func(i uint64, entry []byte) error {
		if treaty.IsDerived(entry) {
			return nil
		}
		r, err := treaty.ParseRecord(entry)
		var cites treaty.Cites
		switch {
		case err != nil || l.cfg.Net.Index(r.Nation) < 0:
			return fmt.Errorf("%w: entry %d is not a member's record", ErrCorrupt, i)
		case r.Seal != nil:
			// Skip the seals in tiles (runs of 256 entries) that were fetched from peers. The peers also supplied the
			// summaries of which nations sealed when. Counting the few seals that came with those tiles could make this
			// node's summaries differ from the peers' summaries.
			if i/tileWidth != tile {
				tile = i / tileWidth
				fetched, err = l.store.prunedTile(tile)
			}
			if err != nil || fetched != nil {
				return err
			}
			return l.surveySeal(st, r, days)
		case r.Incident != nil:
			cites = r.Incident.Cites
		case r.Attestation != nil:
			cites = r.Attestation.Assessment.Cites
		}
		for _, c := range cites {
			cited[c.Seal] = true
		}
		return nil
	})
	if err != nil {
		return err
	}
	b := l.cfg.DB.NewBatch()
	defer func() { _ = b.Close() }()
	for id := range cited {
		index, found, err := l.store.indexOf(id)
		if found && index >= st.Pruned {
			err = b.Set(l.store.numberKey(kindCited, index), nil, nil)
		}
		if err != nil {
			return err
		}
	}
	for midnight, q := range days {
		if err := b.Set(l.store.numberKey(kindQuarters, uint64(midnight)), treaty.Encode(q), nil); err != nil {
			return err
		}
	}
	st.Surveyed = to
	if err := b.Set(l.store.key(kindPruneState), treaty.Encode(st), nil); err != nil {
		return err
	}
	return b.Commit(kv.NoSync) // after a power cut, the same entries are surveyed again
}

func (l *Ledger) surveySeal(st *pruneState, r *treaty.Record, days map[treaty.Time]*Quarters) error {
	nation, window := l.cfg.Net.Index(r.Nation), l.cfg.Net.Accord.Policy.Window()
	st.Clocks[nation] = max(st.Clocks[nation], r.Time)
	start := r.Seal.Window.End(window).Add(-window)
	midnight, now := start-start%treaty.Time(day), cmp.Or(st.reachedBy(l.cfg.Net.F+1), r.Time)
	if start < 0 || now < midnight.Add(-SealDisorder) || now > midnight.Add(day+SealDisorder) {
		return nil
	}
	if days[midnight] == nil {
		q, err := l.SealedQuarters(midnight)
		if err != nil {
			return err
		}
		days[midnight] = &q
	}
	days[midnight][start.Sub(midnight)/treaty.Quarter] |= 1 << nation
	return nil
}
