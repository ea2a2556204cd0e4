package judging

import (
	"maps"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// Each period gets a second search when all its events have had their last look, and again after each backfill. One
// second search runs at a time, beside the first searches, so a liar who provokes costly ones delays no other finding.

const (
	// maxWaitingPeriods bounds the periods that hold their evidence in memory until their second search. A further
	// period is left to a backfill, and no backfill begins meanwhile.
	maxWaitingPeriods = 6
	// secondEventsLife is how long the events of a second search stay known, in searched time. An incident that comes
	// later causes a backfill, which finds them again.
	secondEventsLife = 3 * time.Minute
)

// secondSearches tracks the second searches. Only the pipeline's goroutine uses it.
type secondSearches struct {
	next    search.Period // the first period that the live search has not handed over
	waiting map[search.Period]searchedEvidence
	running *secondJob // until its result is adopted
	held    *judgeResult
	found   map[search.Period]*secondEvents
}

// secondJob is the part of a judgeJob that only a second search has.
type secondJob struct {
	period   search.Period
	docket   *treaty.Docket
	breaches []*treaty.Assessment
}

// secondEvents holds the events that a second search has found, with the evidence around them.
type secondEvents struct {
	searchedEvidence
	events []attribution.Event
	until  treaty.Time // the searched time at which they are forgotten
}

func newSecondSearches() *secondSearches {
	return &secondSearches{waiting: map[search.Period]searchedEvidence{}, found: map[search.Period]*secondEvents{}}
}

func (s *secondSearches) isFull() bool { return len(s.waiting) >= maxWaitingPeriods }

// awaits implements cases.View.AwaitsSecondSearch.
func (s *secondSearches) awaits(t, due treaty.Time) bool {
	for p := search.PeriodOf(t) - 1; p.Reaches(t) && p.Due() <= due; p++ {
		if _, waits := s.waiting[p]; waits || p >= s.next || s.running != nil && s.running.period == p {
			return true
		}
	}
	return false
}

// unfinishedSince returns the start of the earliest period that has not had its second search.
func (s *secondSearches) unfinishedSince() treaty.Time {
	first := slices.Min(append(slices.Collect(maps.Keys(s.waiting)), s.next))
	if s.running != nil {
		first = min(first, s.running.period)
	}
	return first.Begins()
}

// events returns the events of all second searches that are still known.
func (s *secondSearches) events() (all []attribution.Event) {
	for _, p := range slices.Sorted(maps.Keys(s.found)) {
		all = append(all, s.found[p].events...)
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
	case known || len(f.second.waiting) < maxWaitingPeriods+int(spanLength/search.PeriodLength):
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

// startSecondSearch starts the second search of the oldest waiting period whose grounds are known, unless one is running.
func (f *eventFinder) startSecondSearch(grounds func(search.Period) (*treaty.Docket, []*treaty.Assessment, bool)) {
	s := f.second
	for _, p := range slices.Sorted(maps.Keys(s.waiting)) {
		if s.running != nil {
			return
		}
		if docket, breaches, ok := grounds(p); ok {
			s.running = &secondJob{p, docket, breaches}
			f.jobs <- judgeJob{searchedEvidence: s.waiting[p], through: f.searchedThrough, second: s.running}
			delete(s.waiting, p)
		}
	}
}

// adoptSecondSearch stores the result of the second search that has ended, and reports whether that has changed the
// known events.
func (f *eventFinder) adoptSecondSearch() (changed bool) {
	s := f.second
	r, known := s.held, len(s.found)
	s.held, s.running = nil, nil
	maps.DeleteFunc(s.found, func(_ search.Period, o *secondEvents) bool { return o.until < f.searchedTime() })
	if len(r.Events) > 0 {
		s.found[r.second.period] = &secondEvents{r.searchedEvidence, r.Events, f.searchedTime().Add(secondEventsLife)}
	}
	return len(r.Events) > 0 || len(s.found) < known
}
