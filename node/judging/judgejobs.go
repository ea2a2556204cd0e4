package judging

import (
	"context"
	"slices"
	"sync"

	"truceline/attribution"
	"truceline/node/judging/internal/cases"
	"truceline/treaty"
)

// Searching for events and assessing them may take seconds when nations make noise, and the pipeline must seal in time
// meanwhile. So both are jobs of one goroutine beside it, on evidence that nobody changes any more:
//
//	eventFinder ──judgeJob──► runJobs ──judgeResult──► eventFinder
//
// The finder has one job done at a time and takes its result before the next, so neither channel (of capacity one) ever
// makes anybody wait. What the pipeline concludes, it concludes from the last result and from how far that says it
// searched.

// judgeJob is one thing to compute: a search for the events in some evidence, or the assessment of one of them.
type judgeJob struct {
	evidence []attribution.Evidence
	through  treaty.Window            // every window up to here is in the evidence, or given up
	event    *attribution.Event       // to assess; nil: find the events
	grounds  cases.Grounds            // by which it is judged
	phase    cases.Phase              // of it
	movers   [][]attribution.Evidence // what moved before it; nobody changes them
	radars   []attribution.Evidence   // of a passage: earlier statuses of the radars near it

	// Of a search: it finds the events from one time on, and a backfill those before another. seq is eventSearches.seq.
	from, until treaty.Time
	seq         uint64
	backfill    bool
	span        span
	batches     []batchRef             // of a backfill, what to read into the evidence first
	late        []batchRef             // and what was sealed late
	reports     []attribution.Evidence // and the reports of standing weapons

	// Of the live search: what it found last time, and the earliest that was measured of what has come since.
	last     []attribution.Event
	newSince treaty.Time
}

// judgeResult is what came of a job.
type judgeResult struct {
	judgeJob
	events         []attribution.Event
	unjudged       attribution.Unjudged // by the search
	passages       treaty.Passages      // of the search, including those that are not events
	assessment     treaty.Assessment
	nothingToJudge bool        // the nations need not judge it
	failure        *jobFailure // nil unless the job panicked
}

// jobRunner does jobs. What comes of one is pure; but what a search found is mostly assessed in the same evidence, so
// that is made ready once.
type jobRunner struct {
	accord   treaty.Hash
	shared   *SharedWork // nil: none
	evidence []attribution.Evidence
	prepared func() *attribution.Prepared // of evidence, computed on first use
	hash     func() treaty.Hash           // of evidence, likewise
}

// use switches to a job's evidence, and keeps what was computed if it is the last job's.
func (r *jobRunner) use(j *attribution.Judge, evidence []attribution.Evidence) {
	if n := len(evidence); r.prepared != nil && n == len(r.evidence) && (n == 0 || &evidence[0] == &r.evidence[0]) {
		return
	}
	r.evidence = evidence
	r.prepared = sync.OnceValue(func() *attribution.Prepared { return j.Prepare(evidence) })
	r.hash = sync.OnceValue(func() treaty.Hash { return evidenceHash(evidence) })
}

func (r *jobRunner) run(j *attribution.Judge, job judgeJob) judgeResult {
	r.use(j, job.evidence)
	f := r.shared.do(func() treaty.Hash { return job.inputHash(r.accord, r.hash()) }, func() (f judgeResult) {
		p := r.prepared()
		if job.event == nil {
			f.events, f.unjudged = p.Search(job.last, job.newSince)
			f.passages = p.Passages()
			return f
		}
		f.assessment = p.WithHistory(job.radars).Assess(*job.event, job.grounds.Docket)
		f.nothingToJudge = nothingToJudge(j, &job, &f.assessment)
		return f
	})
	f.judgeJob = job
	if job.event != nil {
		f.assessment = job.grounds.Confirm(job.withMovers(j, f.assessment), job.evidence, job.event)
		return f
	}
	f.events = slices.DeleteFunc(slices.Clone(f.events), func(e attribution.Event) bool {
		return e.Time < job.from || job.backfill && e.Time >= job.until
	})
	return f
}

// runJobs does the jobs until ctx ends.
func (f *eventFinder) runJobs(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case job := <-f.jobs:
			f.results <- f.runGuarded(f.loadBatches(job)) // there is room: the last one is taken
		}
	}
}

// loadBatches adds the evidence of a backfill from the disk to the sensors' statuses. What a sensor said of itself
// after the last sound is left out: the live search did not have it, and both are to find the same events.
func (f *eventFinder) loadBatches(job judgeJob) judgeJob {
	if !job.backfill {
		return job
	}
	w := newEvidenceWindow(f.cfg.Net)
	w.dropped = f.evidence.dropped
	w.forget(job.from.Add(-soundTravel))
	for _, e := range job.evidence {
		w.keepStatus(countedDetection{Evidence: e})
	}
	for _, r := range job.batches {
		// What cannot be read is pruned, or said by fsck.
		if b, err := f.cfg.Store.Batch(r.digest); err == nil {
			w.add(r.seal, b, !r.late)
		}
	}
	end := job.until.Add(soundTravel)
	evidence := append(slices.DeleteFunc(w.all(), func(e attribution.Evidence) bool {
		return e.Detection.Status != nil || e.Detection.Time.Value > end
	}), w.statuses(treaty.WindowOf(end, w.length))...)
	slices.SortFunc(evidence, compareEvidence)
	job.evidence = f.withLate(&job, withReports(evidence, job.reports))
	job.batches, job.late = nil, nil
	return job
}

// start hands a job over. No other may start until its result is there.
func (f *eventFinder) start(job judgeJob) {
	f.job = &job
	f.jobs <- job
}
