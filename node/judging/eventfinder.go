package judging

import (
	"cmp"
	"log/slog"
	"math"
	"math/bits"
	"runtime"
	"slices"
	"sync/atomic"
	"time"

	"truceline/attribution"
	"truceline/node/judging/internal/cases"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// eventFinder schedules the searches for events in the evidence of all nations, and the assessments of those events.
// Only the pipeline's goroutine uses it, and worker goroutines do the computation (judgejobs.go).
type eventFinder struct {
	cfg     *Config
	batches *batchCollector

	store           *search.Store // the evidence of the live search, which covers the last few minutes
	sightings       *sightings    // older sightings of people and vehicles
	incursions      *incursions
	evidenceChanged bool           // new evidence has arrived since the last live search began
	windowCompleted bool           // a window has become complete since the last live search began
	searches        *eventSearches // the periods that are searched or requested
	live, backfill  pause          // the pauses between two live searches, and between two searches of older minutes
	second          *secondSearches
	late            lateBatches
	caseTimes       func() []treaty.Time // see cases.Machine.ConfirmedTimes

	overloads   *overloads             // where evidence was not judged
	unexplained []attribution.Evidence // the sounds that the last live search assigned to no event

	events          []attribution.Event            // the events of all searches, in time order
	lastLive        searchedEvidence               // the evidence of the last live search
	liveFound       []attribution.Event            // the Result.All of the last live search
	liveFailed      bool                           // the last live search panicked, so it examined nothing
	searchedThrough treaty.Window                  // the last window that has been searched
	firstCompleted  treaty.Window                  // the first complete window since the node started
	progress        atomic.Pointer[SearchProgress] // published for other goroutines

	workers
	runJob    func(judgeJob) judgeResult
	searcher  *search.Searcher // only the workers use it
	searching bool             // a search is queued or running, or its result is held
	held      *judgeResult     // the result of a search, until adoptSearch
	assessing int              // the assessments that are queued or running
	assessed  int              // the assessments that were started since the last adoptSearch

	failure         atomic.Pointer[jobFailure] // the last failed job, published for other goroutines
	failureLoggedAt time.Time
}

// judgeEvery is the minimum real time between the starts of two searches, and between two passes over the open
// incidents.
const judgeEvery = 40 * time.Millisecond

// largeSearch is the number of detections, including sensors' status reports, from which a live search (of the last few
// minutes) counts as large. Large searches begin at least search.Interval apart.
const largeSearch = 8000

func newEventFinder(cfg *Config, batches *batchCollector) *eventFinder {
	f := &eventFinder{
		cfg: cfg, batches: batches, store: search.NewStore(cfg.Net), late: lateBatches{},
		sightings: newSightings(cfg), overloads: newOverloads(cfg.Net), searches: newEventSearches(),
		workers: newWorkers(runtime.GOMAXPROCS(0)), incursions: newIncursions(cfg), second: newSecondSearches(),
	}
	f.searcher = &search.Searcher{
		Judge: cfg.Judge, Sightings: f.sightings.recall, Cache: cfg.Shared.cacheOf(cfg.Net.Digest),
		Model: cfg.Shared.model(),
	}
	f.runJob = f.compute
	return f
}

// latestTime is later than any real time.
const latestTime = treaty.Time(math.MaxInt64)

// add adds a batch to the evidence, and requests the searches that it makes necessary.
func (f *eventFinder) add(s *orderedSeal, b *treaty.Batch) {
	batch := search.Batch{Batch: b, Seal: s.id, Independent: !s.late}
	intake := f.store.Add(batch)
	f.overloads.note(OverShare, intake.OverShare)
	f.incursions.queue.Add(f.cfg.Net.Accord, s.id, b)
	f.sightings.add(batch)
	f.sightings.retain(s.digest, b)
	for _, t := range intake.Revisit {
		f.searches.request(spanOf(t), b.Nation)
	}
	end := b.Window.End(f.cfg.Net.Accord.Policy.Window())
	f.searches.noteBatch(b, end)
	s.searchSeq = f.searches.seq
	f.noteNewEvidence()
	horizon := end.Add(-f.cfg.Net.Accord.Policy.Horizon())
	again, overLimit := f.late.add(batchRef{s.id, s.digest, s.late}, b, end, horizon, f.caseTimes)
	for _, span := range again {
		f.searches.request(span, b.Nation)
	}
	if overLimit {
		f.overloads.note(OverShare, lateDetections(b, end))
	}
	if left := intake.Uncounted; left > 0 {
		f.cfg.metrics.uncounted.WithLabelValues(string(s.nation)).Add(float64(left))
		f.cfg.Log.Warn("a nation has sealed more detections than its share; the rest are stored but not judged",
			slog.String("nation", string(s.nation)), slog.Uint64("window", uint64(s.window)),
			slog.Int("detections", left))
	}
}

// noteCompleted records that all batches of another window have arrived or been given up.
func (f *eventFinder) noteCompleted() {
	f.windowCompleted = true
	if f.firstCompleted == 0 {
		f.firstCompleted = f.batches.completeThrough()
	}
	f.noteNewEvidence()
	f.noteProgress()
}

// noteNewEvidence sets evidenceChanged if a complete window holds measurements that no live search has seen.
func (f *eventFinder) noteNewEvidence() {
	f.evidenceChanged = f.evidenceChanged || f.store.HasNews(f.batches.completeThrough())
}

// nextThrough returns the last window that the next live search (of the last few minutes) includes. Nodes that are too
// slow to search after every window should all stop at the same windows, so that they find the same events. So
// nextThrough rounds the last complete window down to a multiple of a power of two. That power is the largest that does
// not exceed half the number of unsearched windows.
func (f *eventFinder) nextThrough() treaty.Window {
	complete := f.batches.completeThrough()
	if complete < f.searchedThrough+2 || f.searchedThrough == 0 {
		return complete
	}
	step := treaty.Window(1) << (bits.Len64(uint64(complete-f.searchedThrough)/2) - 1)
	return complete - complete%step
}

// forget drops the state that has expired at the given final ledger time.
func (f *eventFinder) forget(final treaty.Time) {
	f.store.Forget(final)
	f.sightings.forget(final)
	horizon := f.cfg.expiredBefore(final)
	f.overloads.forget(min(horizon, final.Add(-overloadShownFor)))
	f.searches.forget(horizon)
	f.late.forget(horizon)
}

// liveSearchDue reports whether a window has become complete and there is new evidence to search.
func (f *eventFinder) liveSearchDue() bool { return f.windowCompleted && f.evidenceChanged }

// untilSearch returns the real time until a waiting search may begin, or `forever` if none is waiting.
func (f *eventFinder) untilSearch() time.Duration {
	d := forever
	if f.liveSearchDue() {
		d = f.live.left()
	}
	if _, _, due := f.searches.nextBackfill(f.searchedTime()); due && !f.second.isFull() {
		d = min(d, f.backfill.left())
	}
	return d
}

// forever is longer than any real duration.
const forever = time.Duration(math.MaxInt64)

// startSearch starts a live search (of the last few minutes) or a backfill (of one older minute), if one is due and the
// last one has been adopted. If both are due, they alternate.
func (f *eventFinder) startSearch() {
	if f.searching {
		return
	}
	live := f.liveSearchDue() && f.live.left() == 0
	s, by, due := f.searches.nextBackfill(f.searchedTime())
	due = due && f.backfill.left() == 0 && !f.second.isFull()
	switch {
	case live && !(due && f.searches.liveWasLast):
		through := f.nextThrough()
		snapshot := f.store.Live(through)
		if f.liveFailed {
			snapshot.NewSince = 0
		}
		f.live.start(f.liveInterval(len(snapshot.Evidence)))
		f.searches.liveWasLast = true
		f.start(judgeJob{
			searchedEvidence: searchedEvidence{Snapshot: snapshot}, through: through, seq: f.searches.seq, last: f.liveFound,
		})
		f.windowCompleted = through < f.batches.completeThrough()
		f.evidenceChanged = f.store.HasNews(f.batches.completeThrough())
	case due:
		f.backfill.start(judgeEvery)
		f.searches.liveWasLast = false
		f.startBackfill(s, by)
	}
}

// liveInterval returns the minimum real time between the starts of two live searches of the given size.
func (f *eventFinder) liveInterval(detections int) time.Duration {
	if detections < largeSearch && (f.cfg.Shared == nil || !f.cfg.Shared.LargeNetwork) {
		return judgeEvery
	}
	return max(judgeEvery, f.cfg.Until(f.cfg.Clock().Add(search.Interval)))
}

// startBackfill starts a search for the events of one older minute, at the request of the given nation.
func (f *eventFinder) startBackfill(s span, by treaty.Nation) {
	job := judgeJob{backfill: true, span: s, seq: f.searches.beginBackfill(by), through: f.searchedThrough}
	job.From, job.Until = s.begins(), min(s.ends(), f.searches.liveFrom)
	b := f.store.Backfill(job.From, job.Until, f.searchedThrough)
	for _, o := range f.searches.backfills { // map order is harmless: equal references have equal detections
		b.Retained = append(b.Retained, o.Evidence)
	}
	job.unloaded = &unloadedBackfill{b, f.batches.between(b.First, b.Last), f.late.of(s), f.batches.unseen(b.First, b.Last)}
	f.start(job)
}

// skipEmptyWindows marks complete windows without new evidence as searched, since the last result also holds for them.
func (f *eventFinder) skipEmptyWindows() {
	if f.windowCompleted && !f.liveSearchDue() && !f.searching {
		f.windowCompleted = false
		f.markSearched(f.batches.completeThrough())
	}
}

// adoptSearch stores the result of the search that has ended, and reports whether that has updated f.events.
func (f *eventFinder) adoptSearch() (updated bool) {
	r := f.held
	f.held, f.searching, f.assessed = nil, false, 0
	if r.failure == nil {
		f.incursions.counted(r.counts)
	}
	f.noteUnjudged(r)
	if r.backfill {
		o := &backfill{until: r.Until, seq: r.seq, events: r.Events, usedAt: time.Now()}
		if len(r.Events) > 0 {
			o.searchedEvidence = r.searchedEvidence
		}
		f.searches.keepBackfill(r.span, o)
		for p := search.PeriodOf(r.From); (p+1).Begins() <= r.Until && r.failure == nil; p++ {
			f.queuePeriod(p, &r.searchedEvidence)
		}
		f.events = append(f.searches.events(), f.liveEvents()...)
		f.markSearched(f.searchedThrough)
		return true
	}
	// The search panicked. Keep the known events. The next live search starts from scratch, and searches of older
	// minutes cover any gap.
	if f.liveFailed = r.failure != nil; f.liveFailed {
		f.liveFound = nil
		f.markSearched(r.through)
		return false
	}
	f.leavePeriods(r.From)
	f.searches.liveFrom, f.searches.liveSeq = max(f.searches.liveFrom, r.From), r.seq
	f.events = append(f.searches.events(), r.Events...)
	f.lastLive, f.liveFound = r.searchedEvidence, r.All
	f.cfg.metrics.events.Set(float64(len(r.Events)))
	f.markSearched(r.through)
	return true
}

// liveEvents returns the events of the last few minutes, which the live search covers.
func (f *eventFinder) liveEvents() []attribution.Event {
	i, _ := slices.BinarySearchFunc(f.events, f.searches.liveFrom, func(e attribution.Event, t treaty.Time) int {
		return cmp.Compare(e.Time, t)
	})
	return f.events[i:]
}

// markSearched records that all windows up to `through` have been searched.
func (f *eventFinder) markSearched(through treaty.Window) {
	f.searchedThrough = through
	f.store.Release(f.searchedTime())
	f.searches.finishLive(f.searchedTime())
	f.queueLivePeriods()
	f.noteCrowded()
	f.noteProgress()
}

// searchedTime returns the end of the last window that has been searched. Later windows may be complete already, but
// the known events do not reflect them.
func (f *eventFinder) searchedTime() treaty.Time {
	return f.searchedThrough.End(f.cfg.Net.Accord.Policy.Window())
}

// startAssessment starts a job that assesses an event, using the evidence in which it was found.
func (f *eventFinder) startAssessment(a cases.Assess) {
	f.start(judgeJob{searchedEvidence: f.evidenceFor(a.Event), through: f.searchedThrough, Assess: a})
}

// evidenceFor returns the evidence of the search that found e.
func (f *eventFinder) evidenceFor(e *attribution.Event) searchedEvidence {
	if e.Absence != nil {
		return f.second.evidenceFor(e)
	}
	if o := f.searches.backfills[spanOf(e.Time)]; o != nil && e.Time < f.searches.liveFrom {
		o.usedAt = time.Now()
		return o.searchedEvidence
	}
	return f.lastLive
}
