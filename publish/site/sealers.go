package site

import (
	"errors"
	"math/bits"
	"sort"
	"sync"
	"time"

	"truceline/consensus/ledger"
	"truceline/publish/index"
	"truceline/publish/report"
	"truceline/treaty"
)

// sealers records which nations sealed in each quarter-hour of a day. It reads each entry of the ledger only once.
type sealers struct {
	quarters ledger.Quarters
	next     uint64 // the next index to read
	complete bool   // all later entries belong to later days
}

// sealerCache remembers, for each day that readers have requested, which nations sealed in each quarter-hour. A day
// takes 800 bytes.
type sealerCache struct {
	mu   sync.Mutex
	days map[treaty.Time]*sealers
}

// maxReordering bounds how far a seal's position in the ledger can deviate from the order of signing times, even after
// an outage.
const maxReordering = ledger.SealDisorder

// gaps returns the periods of a day in which too few nations sealed detections for any finding. It considers only the
// time within the span `observed`.
func (c *sealerCache) gaps(x *index.Index, day treaty.Time, observed report.Span, size uint64) ([]report.Span, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.days == nil {
		c.days = map[treaty.Time]*sealers{}
	}
	if c.days[day] == nil {
		first, err := firstSealedAt(x, day.Add(-maxReordering), size)
		if err != nil {
			return nil, err
		}
		c.days[day] = &sealers{next: first}
	}
	if err := c.days[day].update(x, day, size); err != nil {
		return nil, err
	}
	gaps, needed := []report.Span{}, int(x.Net().Accord.Policy.OneModalityNations)
	for i, nations := range c.days[day].quarters {
		start := day.Add(time.Duration(i) * treaty.Quarter)
		end := start.Add(treaty.Quarter)
		if end <= observed.From || end > observed.Until || bits.OnesCount64(nations) >= needed {
			continue
		}
		if n := len(gaps); n > 0 && gaps[n-1].Until == start {
			gaps[n-1].Until = end
		} else {
			gaps = append(gaps, report.Span{From: start, Until: end})
		}
	}
	return gaps, nil
}

// eachSeal calls `do` for each seal with a log index in [from, to), until `do` returns false. It passes the seal's
// nation as a bit mask.
func eachSeal(x *index.Index, from, to uint64, do func(r *treaty.Record, nation uint64) bool) error {
	entries, readErr := x.Log().Entries(from, to)
	for _, entry := range entries {
		if treaty.PeekType(entry) != treaty.TypeSeal {
			continue
		}
		r, err := x.Net().ParseRecord(entry)
		if err != nil {
			return err
		}
		if !do(r, 1<<x.Net().Index(r.Nation)) {
			break
		}
	}
	return readErr()
}

// update reads new seals. The day is complete once f+1 nations, and so at least one honest nation, have signed a seal
// more than maxReordering after the day's end.
func (s *sealers) update(x *index.Index, day treaty.Time, size uint64) error {
	if s.complete || s.next >= size {
		return nil
	}
	var pastDay uint64
	window := x.Net().Accord.Policy.Window()
	err := eachSeal(x, s.next, size, func(r *treaty.Record, nation uint64) bool {
		if r.Time > day.Add(oneDay+maxReordering) {
			pastDay |= nation
		}
		s.complete = bits.OnesCount64(pastDay) > x.Net().F
		start := r.Seal.Window.End(window).Add(-window)
		if !s.complete && start >= day && start < day.Add(oneDay) {
			s.quarters[start.Sub(day)/treaty.Quarter] |= nation
		}
		return !s.complete
	})
	if err != nil {
		return err
	}
	// Read the ledger's summary of archived seals last, so that it covers any seals that were archived during the scan.
	if l, prunable := x.Log().(*ledger.Ledger); prunable {
		archived, err := l.SealedQuarters(day)
		if err != nil {
			s.complete = false
			return err
		}
		for i, nations := range archived {
			s.quarters[i] |= nations
		}
	}
	s.next = size
	return nil
}

// firstSealedAt returns the approximate log index of the first seal that was signed at or after t. Each step of the
// binary search reads seals until f+1 nations agree on being before or after t, so that a lying nation's clock cannot
// mislead the search.
func firstSealedAt(x *index.Index, t treaty.Time, size uint64) (uint64, error) {
	var failure error
	f := x.Net().F
	floor := x.Floor()
	first := sort.Search(int(size-floor), func(i int) bool {
		var earlier, later uint64
		err := eachSeal(x, floor+uint64(i), size, func(r *treaty.Record, nation uint64) bool {
			if r.Time >= t {
				later |= nation &^ earlier
			} else {
				earlier |= nation &^ later
			}
			return bits.OnesCount64(earlier) <= f && bits.OnesCount64(later) <= f
		})
		failure = errors.Join(failure, err)
		return bits.OnesCount64(earlier) <= f
	})
	return floor + uint64(first), failure
}
