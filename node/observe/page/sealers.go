package page

import (
	"errors"
	"math/bits"
	"sort"
	"sync"
	"time"

	"truceline/consensus/ledger"
	"truceline/node/internal/index"
	"truceline/node/observe/report"
	"truceline/treaty"
)

// sealers records which nations sealed in each quarter-hour of a day. It reads each entry of the ledger only once.
type sealers struct {
	quarters ledger.Quarters
	next     uint64 // the next index to read
	complete bool   // all later entries belong to later days
}

// sealerCache holds the days that readers have requested, at 800 bytes each.
type sealerCache struct {
	mu   sync.Mutex
	days map[treaty.Time]*sealers
}

// maxReordering bounds how far the ledger's order deviates from the records' times, even after an outage.
const maxReordering = ledger.SealDisorder

// gaps returns the periods of a day, within observed, in which fewer nations sealed than a finding needs.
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

// eachSeal calls do with each seal in [from, to) and its nation's bit, until do returns false.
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

// update reads new seals. The day is complete once f+1 nations, and so an honest one, have signed a later time.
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
	// The summary is read last, so that it covers any seals that were archived during the scan.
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

// firstSealedAt returns the approximate index of the first seal that was signed at or after t. At each step of the
// binary search, the first f+1 nations to agree decide, so that no liar's clock misleads it.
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
