package view

import (
	"cmp"
	"errors"
	"maps"
	"math"
	"slices"
	"sync"

	"truceline/internal/events"
	"truceline/internal/standing"
	"truceline/node/internal/index"
	"truceline/treaty"
)

// maxCachedVerdicts bounds the decoded verdicts in memory: three months at 500 a day. Above the limit, the least
// recently used day is dropped.
const maxCachedVerdicts = 50_000

// eventCache caches the grouping of verdicts into events. It decodes each verdict once, and regroups only the events
// that a new verdict or a new report of casualties can change.
type eventCache struct {
	mu      sync.Mutex
	next    uint64                   // the next index of the log to read
	floor   uint64                   // the result of Index.Floor at the last update
	indexes map[treaty.Time][]uint64 // the log indexes of all verdicts, by the day of the act
	// by an event's first incident: the log index of the latest report of casualties or damage
	harmAt map[treaty.Hash]uint64
	// `inquired` holds the verdicts of inquiries, keyed by the verdict that each supersedes. An inquiry can date an act
	// to any other day, and the original day must then no longer count the act.
	inquired map[treaty.Hash]events.Judged
	attacks  []standing.Entry // the inquiries' verdicts on incursions and occupations; append-only
	days     map[treaty.Time]*cachedDay
	uses     uint64
}

type cachedDay struct {
	lastUse uint64
	journal *journal // nil unless this log has verdicts on the day
	// `events` holds the verdicts of this day and the adjacent days, from this and earlier accords. `read` counts how
	// many entries of each journal (one log's verdicts for one day) have been added to `events`.
	events *events.Day
	read   map[*journal]int
	size   int // the number of cached verdicts on this day's acts, for eviction
}

// journal lists one log's verdicts on the acts of a day. It is append-only: a verdict is appended again when the
// casualties or damage reported for it change.
type journal struct {
	entries  []events.Judged
	verdicts int // the number of distinct verdicts
	cases    map[treaty.Hash]cachedCase
	harmRead uint64 // the size of the log when the reports of harm were last read
}

type cachedCase struct {
	entries []int // for each verdict on the act, its first position in journal.entries
	harmAt  uint64
}

// A source is a snapshot of a journal: one accord's verdicts on the acts of a day.
type source struct {
	day     treaty.Time
	journal *journal
	entries []events.Judged
	accord  treaty.Hash // zero for the Reader's own accord
}

// update notes the verdicts and the reports of harm that the index has gained since the last call. The caller holds
// c.mu.
func (c *eventCache) update(x *index.Index) error {
	floor, size := x.Floor(), x.Indexed()
	if c.indexes == nil || floor != c.floor || size < c.next {
		c.next, c.floor, c.inquired = 0, floor, map[treaty.Hash]events.Judged{}
		c.indexes, c.days, c.attacks = map[treaty.Time][]uint64{}, map[treaty.Time]*cachedDay{}, nil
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
		if err != nil || q.Unsourced {
			continue // another kind of entry, or a repetition
		}
		if at, _, decided := x.Log().Find(q.Verdict); decided {
			v, err := x.Verdict(at)
			if err != nil {
				return err
			}
			c.inquired[v.Verdict.Amends] = events.Judged{ID: v.ID, Verdict: v.Verdict}
			if events.IsAttack(v.Verdict) {
				c.attacks = append(c.attacks, standing.Entry{ID: v.ID, Verdict: v.Verdict})
			}
		}
	}
	return nil
}

// copyInquired adds the verdicts of this log's inquiries to a map, keyed by the verdict that each supersedes.
func (c *eventCache) copyInquired(x *index.Index, to map[treaty.Hash]events.Judged) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	err := c.update(x)
	maps.Copy(to, c.inquired)
	return err
}

// listDays returns the days that have a verdict in this log, in any order.
func (c *eventCache) listDays(x *index.Index) ([]treaty.Time, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	err := c.update(x)
	return slices.Collect(maps.Keys(c.indexes)), err
}

// day returns the cache entry of a day. For a new day, it first evicts old days if the cache is full. The caller holds
// c.mu.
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
	const alwaysKept = 18 // enough for all days that today's page needs, however many verdicts they have
	newestFirst := func(a, b treaty.Time) int { return cmp.Compare(c.days[b].lastUse, c.days[a].lastUse) }
	total := 0
	for i, day := range slices.SortedFunc(maps.Keys(c.days), newestFirst) {
		d := c.days[day]
		if d.journal != nil {
			d.size = max(d.size, d.journal.verdicts)
		}
		total += d.size
		if i >= alwaysKept && total > maxCachedVerdicts {
			delete(c.days, day)
		}
	}
}

// source returns the verdicts in the index x about the acts of a day. It returns the zero value if there are none.
func (c *eventCache) source(x *index.Index, day treaty.Time) (source, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := c.update(x); err != nil || len(c.indexes[day]) == 0 {
		return source{}, err
	}
	d := c.day(day)
	if d.journal == nil {
		d.journal = &journal{cases: map[treaty.Hash]cachedCase{}}
	}
	j := d.journal
	for _, i := range c.indexes[day][j.verdicts:] {
		if err := j.load(x, i); err != nil {
			return source{}, err
		}
	}
	if j.harmRead != c.next {
		if err := j.updateHarm(x, c.harmAt); err != nil {
			return source{}, err
		}
		j.harmRead = c.next
	}
	return source{day: day, journal: j, entries: j.entries}, nil
}

// load appends the verdict at a log index, without its reports of casualties and damage.
func (j *journal) load(x *index.Index, i uint64) error {
	final, err := x.Verdict(i)
	if err != nil {
		return err
	}
	v := events.Judged{ID: final.ID, Verdict: final.Verdict}
	caseID, errCase := x.CaseOf(final.Verdict.Incident)
	v.UncertaintyM, err = x.UncertaintyM(i)
	if err := errors.Join(errCase, err); err != nil {
		return err
	}
	if caseID != final.Verdict.Incident {
		status, err := x.Status(final)
		if err != nil {
			return err
		}
		v.YieldsTo = status.YieldsTo
	}
	j.cases[caseID] = cachedCase{entries: append(j.cases[caseID].entries, len(j.entries))}
	j.entries, j.verdicts = append(j.entries, v), j.verdicts+1
	return nil
}

// updateHarm appends a verdict again, with the current casualties and damage, if its event has a new report of harm.
// `latest` is the result of Index.LatestHarm.
func (j *journal) updateHarm(x *index.Index, latest map[treaty.Hash]uint64) error {
	for id, at := range latest {
		k, ok := j.cases[id]
		if !ok || k.harmAt == at {
			continue
		}
		said, err := x.HarmReports(j.entries[k.entries[0]].Verdict.Incident)
		if err != nil {
			return err
		}
		for _, i := range k.entries {
			v := j.entries[i]
			v.SetHarm(x.Net(), said)
			j.entries = append(j.entries, v)
		}
		j.cases[id] = cachedCase{k.entries, at}
	}
	return nil
}

// join groups verdicts into events, and returns the events that began on a day. `sources` holds the verdicts of that
// day and of the two adjacent days. `successors` holds superseding verdicts that may be missing from `sources`, keyed
// by the verdict that each supersedes.
func (c *eventCache) join(day treaty.Time, sources []source, successors map[treaty.Hash]events.Judged) []events.Event {
	c.mu.Lock()
	defer c.mu.Unlock()
	d, known := c.day(day), 0
	for _, s := range sources {
		if _, ok := d.read[s.journal]; ok {
			known++
		}
	}
	// Group the day from scratch if one of the verdict lists (journals) that were read before is gone, because it was
	// evicted from the cache or its accord is unreadable.
	if d.events == nil || known < len(d.read) {
		d.events, d.read = events.NewDay(day), map[*journal]int{}
	}
	d.size = 0
	for _, s := range sources {
		for i := d.read[s.journal]; i < len(s.entries); i++ {
			v := s.entries[i]
			v.Accord = s.accord
			d.events.Add(v)
			d.read[s.journal] = i + 1
		}
		if s.day == day {
			d.size += len(s.entries)
		}
	}
	for added := true; added; {
		added = false
		for superseded, v := range successors {
			if d.events.Has(superseded) && !d.events.Has(v.ID) {
				d.events.Add(v)
				added = true
			}
		}
	}
	return d.events.Events()
}
