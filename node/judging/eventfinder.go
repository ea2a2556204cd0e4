package judging

import (
	"cmp"
	"log/slog"
	"math"
	"math/bits"
	"slices"
	"sync/atomic"
	"time"

	"truceline/attribution"
	"truceline/node/judging/internal/cases"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// eventFinder schedules the searches for events in the evidence of all nations, and their assessments. The pipeline's
// goroutine owns it; another one computes for it (judgejobs.go).
type eventFinder struct {
	cfg     *Config
	batches *batchCollector

	store           *search.Store  // what the live search sees
	sightings       *sightings     // of people and vehicles before that
	evidenceChanged bool           // since the last live search began
	windowCompleted bool           // the batches of one more window are here since then
	searches        *eventSearches // where events were searched for
	live, backfill  pause          // between two searches of a kind
	late            lateBatches
	caseTimes       func() []treaty.Time // see cases.Machine.ConfirmedTimes

	overloads   *overloads             // where evidence was not judged
	unexplained []attribution.Evidence // by the last live search, see noteCrowded

	events          []attribution.Event            // what all searches found, by time
	lastLive        searchedEvidence               // of the last live search
	liveFound       []attribution.Event            // its own events
	searchedThrough treaty.Window                  // the last window that events were searched for in
	firstCompleted  treaty.Window                  // the first one that was completed since the start
	progress        atomic.Pointer[SearchProgress] // for other goroutines
	// how many assessments were started since the last search ended
	assessed int

	job      *judgeJob        // being done; nil for none
	jobs     chan judgeJob    // to runJobs
	results  chan judgeResult // from it, for finish
	runJob   func(judgeJob) judgeResult
	searcher search.Searcher // only runJobs uses it

	failure         atomic.Pointer[jobFailure] // the last one, for other goroutines
	failureLoggedAt time.Time
}

// judgeEvery is the real time that searches begin apart, at least.
const judgeEvery = 40 * time.Millisecond

// largeSearch is the number of detections, statuses included, from which live searches begin search.Interval apart.
const largeSearch = 8000

// maxAssessments is how many assessments may go before the next search that waits: a flood of incidents must not
// blind a nation, nor a flood of noise make it dumb.
const maxAssessments = 32

func newEventFinder(cfg *Config, batches *batchCollector) *eventFinder {
	f := &eventFinder{
		cfg: cfg, batches: batches, store: search.NewStore(cfg.Net), late: lateBatches{},
		sightings: newSightings(cfg), overloads: newOverloads(cfg.Net), searches: newEventSearches(),
		jobs: make(chan judgeJob, 1), results: make(chan judgeResult, 1),
	}
	f.searcher = search.Searcher{Judge: cfg.Judge, Sightings: f.sightings.recall, Cache: cfg.Shared.cacheOf(cfg.Net.Digest)}
	f.runJob = f.compute
	return f
}

// latestTime is after everything.
const latestTime = treaty.Time(math.MaxInt64)

// add adds a batch to what events are searched for in.
func (f *eventFinder) add(s *orderedSeal, b *treaty.Batch) {
	batch := search.Batch{Batch: b, Seal: s.id, Independent: !s.late}
	intake := f.store.Add(batch)
	f.overloads.note(OverShare, intake.OverShare)
	f.sightings.add(batch)
	for _, t := range intake.Revisit {
		f.searches.request(spanOf(t), b.Nation)
	}
	end := b.Window.End(f.cfg.Net.Accord.Policy.Window())
	f.searches.noteBatch(b, end)
	f.noteNews()
	horizon := end.Add(-f.cfg.Net.Accord.Policy.Horizon())
	again, overLimit := f.late.add(batchRef{s.id, s.digest, s.late}, b, end, horizon, f.caseTimes)
	for _, span := range again {
		f.searches.request(span, b.Nation)
	}
	if overLimit {
		f.overloads.note(OverShare, lateIn(b, end))
	}
	if left := intake.Uncounted; left > 0 {
		f.cfg.metrics.uncounted.WithLabelValues(string(s.nation)).Add(float64(left))
		f.cfg.Log.Warn("a nation has sealed more detections than its share; the rest are stored but not judged",
			slog.String("nation", string(s.nation)), slog.Uint64("window", uint64(s.window)),
			slog.Int("detections", left))
	}
}

// noteCompleted notes that the batches of one more window are here.
func (f *eventFinder) noteCompleted() {
	f.windowCompleted = true
	if f.firstCompleted == 0 {
		f.firstCompleted = f.batches.completeThrough()
	}
	f.noteNews()
	f.noteProgress()
}

// noteNews notes whether there is something that the next live search would see for the first time.
func (f *eventFinder) noteNews() {
	f.evidenceChanged = f.evidenceChanged || f.store.HasNews(f.batches.completeThrough())
}

// nextThrough is the last window of the next live search. Who cannot search every window searches the same ones as the
// others: of the newer half of what waits, the one whose number has the most factors of two.
func (f *eventFinder) nextThrough() treaty.Window {
	complete := f.batches.completeThrough()
	if complete < f.searchedThrough+2 || f.searchedThrough == 0 {
		return complete
	}
	step := treaty.Window(1) << (bits.Len64(uint64(complete-f.searchedThrough)/2) - 1)
	return complete - complete%step
}

// forget drops what is too old at a final ledger time.
func (f *eventFinder) forget(final treaty.Time) {
	f.store.Forget(final)
	f.sightings.forget(final)
	f.overloads.forget(final.Add(-max(f.cfg.Net.Accord.Policy.Horizon(), overloadShownFor)))
	f.searches.forget(final.Add(-f.cfg.Net.Accord.Policy.Horizon()))
	f.late.forget(final.Add(-f.cfg.Net.Accord.Policy.Horizon()))
}

// liveSearchDue reports whether the live search is due: a window was completed, and something has changed.
func (f *eventFinder) liveSearchDue() bool { return f.windowCompleted && f.evidenceChanged }

// untilSearch is the real time until a search may begin; never, if none waits.
func (f *eventFinder) untilSearch() time.Duration {
	d := never
	if f.liveSearchDue() {
		d = f.live.left()
	}
	if _, _, due := f.searches.nextBackfill(f.searchedTime()); due {
		d = min(d, f.backfill.left())
	}
	return d
}

// never is longer than anything lasts.
const never = time.Duration(math.MaxInt64)

// startSearch starts the live search, once for each window that was completed, if anything has changed; and in turn
// with that, the backfill of a span of which evidence came late.
func (f *eventFinder) startSearch() {
	if f.job != nil {
		return
	}
	live := f.liveSearchDue() && f.live.left() == 0
	s, by, due := f.searches.nextBackfill(f.searchedTime())
	due = due && f.backfill.left() == 0
	switch {
	case live && !(due && f.searches.liveWasLast):
		through := f.nextThrough()
		snapshot := f.store.Live(through)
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

// liveInterval returns the least real time between the starts of two live searches of so many detections.
func (f *eventFinder) liveInterval(detections int) time.Duration {
	if detections < largeSearch && (f.cfg.Shared == nil || !f.cfg.Shared.LargeNetwork) {
		return judgeEvery
	}
	return max(judgeEvery, f.cfg.Until(f.cfg.Clock().Add(search.Interval)))
}

// startBackfill starts the search for the events of a span.
func (f *eventFinder) startBackfill(s span, by treaty.Nation) {
	job := judgeJob{backfill: true, span: s, seq: f.searches.beginBackfill(by), through: f.searchedThrough}
	job.From, job.Until = s.begins(), min(s.ends(), f.searches.liveFrom)
	b := f.store.Backfill(job.From, job.Until, f.searchedThrough)
	job.unloaded = &unloadedBackfill{b, f.batches.between(b.First, b.Last), f.late.of(s), f.batches.unseen(b.First, b.Last)}
	f.start(job)
}

// skipEmptyWindows notes windows that hold nothing to search: what was found before them stands for them too.
func (f *eventFinder) skipEmptyWindows() {
	searching := f.job != nil && f.job.Event == nil
	if f.windowCompleted && !f.liveSearchDue() && !searching {
		f.windowCompleted = false
		f.markSearched(f.batches.completeThrough())
	}
}

// finish takes the result of a job in. It says whether events were searched for.
func (f *eventFinder) finish(r judgeResult) (searched bool) {
	f.job = nil
	if r.failure != nil {
		f.noteFailure(r.failure)
	}
	if r.Event != nil {
		return false
	}
	f.assessed = 0
	f.noteUnjudged(&r)
	if r.backfill {
		f.backfill.end(longestBackfillPause)
		o := &backfill{until: r.Until, seq: r.seq, events: r.Events, usedAt: time.Now()}
		if len(r.Events) > 0 {
			o.searchedEvidence = r.searchedEvidence
		}
		f.searches.keepBackfill(r.span, o)
		f.events = append(f.searches.events(), f.liveEvents()...)
		f.markSearched(f.searchedThrough)
		return true
	}
	f.live.end(longestPause)
	if r.failure != nil { // known events stay; the next search starts from scratch, and backfills cover the gap
		f.liveFound = nil
		f.markSearched(r.through)
		return false
	}
	f.searches.liveFrom, f.searches.liveSeq = max(f.searches.liveFrom, r.From), r.seq
	f.events = append(f.searches.events(), r.Events...)
	f.lastLive, f.liveFound = r.searchedEvidence, r.Events
	f.cfg.metrics.events.Set(float64(len(r.Events)))
	f.markSearched(r.through)
	return true
}

// liveEvents are the events of the live search.
func (f *eventFinder) liveEvents() []attribution.Event {
	i, _ := slices.BinarySearchFunc(f.events, f.searches.liveFrom, func(e attribution.Event, t treaty.Time) int {
		return cmp.Compare(e.Time, t)
	})
	return f.events[i:]
}

// markSearched says through when events were searched for.
func (f *eventFinder) markSearched(through treaty.Window) {
	f.searchedThrough = through
	f.searches.finishLive(f.searchedTime())
	f.noteCrowded()
	f.noteProgress()
}

// SearchProgress is how far a node has come with the search for events.
type SearchProgress struct {
	Searched treaty.Time // all that was sealed until then has been searched
	Complete treaty.Time // until then all nations' evidence is here
	// Backfilling means that an earlier period is being searched, or waits for that, as after an outage.
	Backfilling bool
}

// TooSlow reports whether searches fall so far behind that this computer cannot keep up: the next may no longer see the
// beginning of what was measured.
func (p *SearchProgress) TooSlow() bool {
	return p.Complete.Sub(p.Searched) > search.LiveDepth/2
}

func (f *eventFinder) noteProgress() {
	length := f.cfg.Net.Accord.Policy.Window()
	_, _, due := f.searches.nextBackfill(f.searchedTime())
	f.progress.Store(&SearchProgress{
		Backfilling: due,
		Searched:    max(f.searchedThrough, f.firstCompleted).End(length),
		Complete:    f.batches.completeThrough().End(length),
	})
}

// searchedTime is the end of the last window that was completely revealed here when events were last looked for.
// Windows may have come in since; an answer from the older events would not know what is in them.
func (f *eventFinder) searchedTime() treaty.Time {
	return f.searchedThrough.End(f.cfg.Net.Accord.Policy.Window())
}

// canAssess reports whether startAssessment may be called: it is its turn, and nothing else is computed.
func (f *eventFinder) canAssess() bool {
	return f.job == nil && (f.assessed < maxAssessments || f.untilSearch() > 0)
}

// startAssessment has an event assessed, on the evidence that it was found in.
func (f *eventFinder) startAssessment(a cases.Assess) {
	f.assessed++
	f.start(judgeJob{searchedEvidence: f.evidenceFor(a.Event), through: f.searchedThrough, Assess: a})
}

// evidenceFor is what an event was found in.
func (f *eventFinder) evidenceFor(e *attribution.Event) searchedEvidence {
	if o := f.searches.backfills[spanOf(e.Time)]; o != nil && e.Time < f.searches.liveFrom {
		o.usedAt = time.Now()
		return o.searchedEvidence
	}
	return f.lastLive
}
