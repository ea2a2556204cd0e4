package judging

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// Each period gets a second search when all its events have had their last look, and again after each backfill. A first
// job lists the suspected areas, and each of those then gets its own job. An area has one job at a time, beside the
// first searches and the other areas' jobs, so a liar who provokes costly ones delays no finding elsewhere.

const (
	// maxWaitingPeriods bounds the periods that hold their evidence in memory until their second search. A further
	// period is left to a backfill, and no backfill begins meanwhile.
	maxWaitingPeriods = 7
	// secondEventsLife is how long the events of a second search stay known, in searched time. An incident that comes
	// later causes a backfill, which finds them again.
	secondEventsLife = 3 * time.Minute
)

// secondSearches tracks the second searches. Only the pipeline's goroutine uses it.
type secondSearches struct {
	next    search.Period                      // the first period that the live search has not handed over
	waiting map[search.Period]searchedEvidence // the periods that have no job yet
	jobs    []*secondJob                       // in the order of their creation, until their results are adopted
	held    []*judgeResult                     // the results that change the known events
	found   []*secondEvents
}

// secondJob is the part of a judgeJob that only a second search has.
type secondJob struct {
	*search.SecondSearch
	evidence   searchedEvidence
	listsAreas bool // otherwise the job searches `area`
	area       treaty.Area
	grounds    *search.SecondGrounds // nil until the job starts
}

func (j *secondJob) hasStarted() bool { return j.grounds != nil }

func (j *secondJob) sharesArea(o *secondJob) bool {
	return !j.listsAreas && !o.listsAreas && j.area == o.area
}

// secondEvents holds the events that a second search has found in one area, with the evidence around them.
type secondEvents struct {
	searchedEvidence
	period search.Period
	area   treaty.Area
	events []attribution.Event
	until  treaty.Time // the searched time at which they are forgotten
}

func newSecondSearches() *secondSearches {
	return &secondSearches{waiting: map[search.Period]searchedEvidence{}}
}

// unfinished returns the periods that have been handed over, and have not had their whole second search, in order.
func (s *secondSearches) unfinished() []search.Period {
	periods := slices.Collect(maps.Keys(s.waiting))
	for _, j := range s.jobs {
		periods = append(periods, j.Period)
	}
	slices.Sort(periods)
	return slices.Compact(periods)
}

func (s *secondSearches) isFull() bool { return len(s.unfinished()) >= maxWaitingPeriods }

// awaits implements cases.View.AwaitsSecondSearch.
func (s *secondSearches) awaits(t, due treaty.Time) bool {
	for p := search.PeriodOf(t) - 1; p.Reaches(t) && p.Due() <= due; p++ {
		_, waits := s.waiting[p]
		if waits || p >= s.next || slices.ContainsFunc(s.jobs, func(j *secondJob) bool { return j.Period == p }) {
			return true
		}
	}
	return false
}

// unfinishedSince returns the start of the earliest period that has not had its second search.
func (s *secondSearches) unfinishedSince() treaty.Time {
	return slices.Min(append(s.unfinished(), s.next)).Begins()
}

// events returns the events of all second searches that are still known. Their order does not depend on which search
// ended first.
func (s *secondSearches) events() (all []attribution.Event) {
	slices.SortFunc(s.found, func(a, b *secondEvents) int {
		return cmp.Or(cmp.Compare(a.period, b.period), cmp.Compare(fmt.Sprint(a.area), fmt.Sprint(b.area)))
	})
	for _, o := range s.found {
		all = append(all, o.events...)
	}
	return all
}

// evidenceFor returns the evidence of the second search that found e.
func (s *secondSearches) evidenceFor(e *attribution.Event) searchedEvidence {
	for _, o := range s.found {
		if slices.ContainsFunc(o.events, func(o attribution.Event) bool { return o.Absence == e.Absence }) {
			return o.searchedEvidence
		}
	}
	return searchedEvidence{}
}

// queueLivePeriods queues the second searches that have become due in the evidence of the last live search.
func (f *eventFinder) queueLivePeriods() {
	s, ev := f.second, &f.lastLive
	end := search.PeriodOf(f.searchedTime().Add(-search.LastLookAge))
	for s.next = max(s.next, search.PeriodOf(ev.From)); s.next < end && len(ev.Evidence) > 0; s.next++ {
		if ev.Evidence[len(ev.Evidence)-1].Detection.Time.Value < s.next.Begins() {
			break
		}
		f.queuePeriod(s.next, ev)
	}
	s.next = max(s.next, end)
}

// queuePeriod queues a period's second search in the given evidence, or leaves it to a backfill if too many wait.
func (f *eventFinder) queuePeriod(p search.Period, ev *searchedEvidence) {
	switch _, known := f.second.waiting[p]; {
	case !p.HasMeasurements(&ev.Snapshot) || f.searcher.Model != nil:
	case known || len(f.second.unfinished()) < maxWaitingPeriods+int(spanLength/search.PeriodLength):
		f.second.waiting[p] = *ev
	default:
		f.searches.request(spanOf(p.Begins()), f.cfg.Nation)
	}
}

// leavePeriods requests backfills for the periods that the live search leaves without their second search, as it moves
// on to the given time after an outage.
func (f *eventFinder) leavePeriods(liveFrom treaty.Time) {
	last := min(search.PeriodOf(liveFrom)-1, search.PeriodOf(f.searchedTime()))
	for p := f.second.next; p <= last && f.searcher.Model == nil; p++ {
		if p.HasMeasurements(&f.lastLive.Snapshot) {
			f.searches.request(spanOf(p.Begins()), f.cfg.Nation)
		}
	}
}

// startSecondSearches starts the oldest jobs whose grounds are known and whose areas have no earlier job, as far as
// workers are free.
func (f *eventFinder) startSecondSearches(grounds func(search.Period) (*treaty.LedgerFacts, []*treaty.Assessment, bool)) {
	s, free := f.second, f.workers.forSecondSearches()
	for _, j := range s.jobs {
		if j.hasStarted() {
			free--
		}
	}
	start := func(j *secondJob) bool {
		if free == 0 {
			return false
		}
		facts, breaches, ok := grounds(j.Period)
		if ok {
			j.grounds, free = &search.SecondGrounds{Facts: facts, Breaches: breaches}, free-1
			f.jobs <- judgeJob{searchedEvidence: j.evidence, through: f.searchedThrough, second: j}
		}
		return ok
	}
	for i, j := range s.jobs {
		if !j.hasStarted() && !slices.ContainsFunc(s.jobs[:i], j.sharesArea) {
			start(j)
		}
	}
	for _, p := range slices.Sorted(maps.Keys(s.waiting)) {
		ev := s.waiting[p]
		j := &secondJob{SecondSearch: f.searcher.Second(ev.Snapshot, ev.found, p), evidence: ev, listsAreas: true}
		if start(j) {
			s.jobs = append(s.jobs, j)
			delete(s.waiting, p)
		}
	}
}

// finishSecondSearch queues a job for each area that a result lists. If the result changes the known events, or some of
// those have expired, it is held for adoptSecondSearches.
func (f *eventFinder) finishSecondSearch(r *judgeResult) {
	s, j := f.second, r.second
	for _, area := range r.areas {
		s.jobs = append(s.jobs, &secondJob{SecondSearch: j.SecondSearch, evidence: j.evidence, area: area})
	}
	if len(r.Events) > 0 || slices.ContainsFunc(s.found, f.hasExpired) {
		s.held = append(s.held, r)
	} else {
		s.remove(j)
	}
}

func (f *eventFinder) hasExpired(o *secondEvents) bool { return o.until < f.searchedTime() }

func (s *secondSearches) remove(j *secondJob) {
	s.jobs = slices.DeleteFunc(s.jobs, func(o *secondJob) bool { return o == j })
}

// adoptSecondSearches updates the known events from the results that are held, and reports whether there were any.
func (f *eventFinder) adoptSecondSearches() bool {
	s, held := f.second, f.second.held
	if held == nil {
		return false
	}
	s.held, s.found = nil, slices.DeleteFunc(s.found, f.hasExpired)
	for _, r := range held {
		j := r.second
		if s.remove(j); len(r.Events) > 0 {
			isEarlier := func(o *secondEvents) bool { return o.period == j.Period && o.area == j.area }
			s.found = append(slices.DeleteFunc(s.found, isEarlier),
				&secondEvents{r.searchedEvidence, j.Period, j.area, r.Events, f.searchedTime().Add(secondEventsLife)})
		}
	}
	return true
}
