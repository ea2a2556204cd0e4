package view

import (
	"cmp"
	"errors"
	"maps"
	"math"
	"slices"
	"sync"

	"truceline/internal/events"
	"truceline/node/internal/index"
	"truceline/treaty"
)

// maxCachedVerdicts bounds the decoded verdicts in memory: three months at 500 a day. Beyond it, the day that has been
// unused longest is dropped.
const maxCachedVerdicts = 50_000

// eventCache decodes each verdict once, and joins a day again only if its verdicts or their harm have changed.
type eventCache struct {
	mu      sync.Mutex
	next    uint64                   // the next index of the log to read
	partial bool                     // the log lacked some history at the last update
	indexes map[treaty.Time][]uint64 // of all verdicts, by the day of the act
	harmAt  map[treaty.Hash]uint64   // the index of each case's latest remark on harm
	// inquired holds the verdicts of inquiries, by the verdict that they supersede. An inquiry can move an act to any
	// other day, and the first day must then no longer count it.
	inquired map[treaty.Hash]events.Judged
	days     map[treaty.Time]*cachedDay
	uses     uint64
}

type cachedDay struct {
	lastUse  uint64
	verdicts []cachedVerdict
	joined   [3][]events.Judged // the input from which events were joined
	events   []events.Event
}

type cachedVerdict struct {
	events.Judged
	caseID treaty.Hash
	harmAt uint64
}

// update lists the verdicts and remarks on harm that are new in the index. The caller holds c.mu.
func (c *eventCache) update(x *index.Index) error {
	partial, size := x.LacksHistory(), x.Indexed()
	if c.indexes == nil || partial != c.partial || size < c.next {
		c.next, c.partial, c.inquired = 0, partial, map[treaty.Hash]events.Judged{}
		c.indexes, c.days = map[treaty.Time][]uint64{}, map[treaty.Time]*cachedDay{}
	}
	if size == c.next {
		return nil
	}
	added, errDays := x.VerdictsByDay(c.next, size)
	harmAt, errHarm := x.LatestHarm()
	if err := errors.Join(errDays, errHarm, c.updateInquired(x, size)); err != nil {
		return err
	}
	for day, indexes := range added {
		c.indexes[day] = append(c.indexes[day], indexes...)
	}
	c.next, c.harmAt = size, harmAt
	return nil
}

func (c *eventCache) updateInquired(x *index.Index, size uint64) error {
	if x.Net().Accord.Inquiries == nil {
		return nil
	}
	derived, err := x.Derived(c.next, size, math.MaxInt)
	if err != nil {
		return err
	}
	for _, i := range derived {
		entry, err := x.Log().Entry(i)
		if err != nil {
			return err
		}
		q, _, _, err := treaty.PeekInquiry(entry)
		if err != nil {
			continue // another kind of entry
		}
		if at, _, decided := x.Log().Find(q.Verdict); decided {
			v, err := x.Verdict(at)
			if err != nil {
				return err
			}
			c.inquired[v.Verdict.Amends] = events.Judged{ID: v.ID, Verdict: v.Verdict}
		}
	}
	return nil
}

// withMovedActs appends the verdicts of inquiries that have moved one of a day's acts to another day.
func (c *eventCache) withMovedActs(day treaty.Time, judged []events.Judged) []events.Judged {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, j := range judged {
		if moved, ok := c.inquired[j.ID]; ok && treaty.DayOf(moved.Verdict.Time) != day {
			moved.Harm = j.Harm
			judged = append(judged, moved)
		}
	}
	return judged
}

// listDays returns the days that have a verdict in this log, in any order.
func (c *eventCache) listDays(x *index.Index) ([]treaty.Time, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	err := c.update(x)
	return slices.Collect(maps.Keys(c.indexes)), err
}

// day returns the entry of a day, and makes room if it is new. The caller holds c.mu.
func (c *eventCache) day(day treaty.Time) *cachedDay {
	if c.days[day] == nil {
		c.evict()
		c.days[day] = new(cachedDay)
	}
	c.uses++
	c.days[day].lastUse = c.uses
	return c.days[day]
}

func (c *eventCache) evict() {
	const alwaysKept = 18 // the days of today's page, however busy they are
	newestFirst := func(a, b treaty.Time) int { return cmp.Compare(c.days[b].lastUse, c.days[a].lastUse) }
	total := 0
	for i, day := range slices.SortedFunc(maps.Keys(c.days), newestFirst) {
		total += max(len(c.days[day].verdicts), len(c.days[day].joined[1]))
		if i >= alwaysKept && total > maxCachedVerdicts {
			delete(c.days, day)
		}
	}
}

// verdictsOn returns this log's verdicts on the acts of a day, in log order.
func (c *eventCache) verdictsOn(x *index.Index, day treaty.Time) ([]events.Judged, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := c.update(x); err != nil || len(c.indexes[day]) == 0 {
		return nil, err
	}
	d := c.day(day)
	for _, i := range c.indexes[day][len(d.verdicts):] {
		v, err := loadVerdict(x, i)
		if err != nil {
			return nil, err
		}
		d.verdicts = append(d.verdicts, v)
	}
	judged := make([]events.Judged, len(d.verdicts))
	for i := range d.verdicts {
		v := &d.verdicts[i]
		if at := c.harmAt[v.caseID]; at != v.harmAt {
			harm, err := x.Harm(v.Verdict.Incident)
			if err != nil {
				return nil, err
			}
			v.Harm, v.harmAt = harm, at
		}
		judged[i] = v.Judged
	}
	return judged, nil
}

func loadVerdict(x *index.Index, i uint64) (cachedVerdict, error) {
	final, err := x.Verdict(i)
	if err != nil {
		return cachedVerdict{}, err
	}
	v := cachedVerdict{Judged: events.Judged{ID: final.ID, Verdict: final.Verdict}}
	v.caseID, err = x.CaseOf(final.Verdict.Incident)
	if err != nil || v.caseID == final.Verdict.Incident {
		return v, err
	}
	status, err := x.Status(final)
	v.YieldsTo = status.YieldsTo
	return v, err
}

// join returns the events that began on a day, given the verdicts of the day before, the day and the day after.
func (c *eventCache) join(day treaty.Time, judged [3][]events.Judged) []events.Event {
	c.mu.Lock()
	defer c.mu.Unlock()
	d := c.day(day)
	if !slices.EqualFunc(d.joined[:], judged[:], slices.Equal) {
		otherDay := func(e events.Event) bool { return treaty.DayOf(e.Time) != day }
		d.joined, d.events = judged, slices.Clone(slices.DeleteFunc(events.Join(slices.Concat(judged[:]...)), otherDay))
	}
	return d.events
}
