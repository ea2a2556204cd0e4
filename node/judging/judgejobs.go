package judging

import (
	"context"
	"slices"
	"sync"

	"truceline/attribution"
	"truceline/consensus/tally"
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
	searchedEvidence
	through treaty.Window      // every window up to here is in the evidence, or given up
	event   *attribution.Event // to assess; nil: find the events
	grounds cases.Grounds      // by which it is judged
	phase   cases.Phase        // of it

	// Of a search: it finds the events from one time on, and a backfill those before another. seq is eventSearches.seq.
	from, until treaty.Time
	seq         uint64
	backfill    bool
	span        span
	batches     []batchRef             // of a backfill, what to read into the evidence first
	unseen      []tally.SealView       // and what the pipeline has not seen since its start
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
	assessment     treaty.Assessment
	awaitsLanding  bool        // see cases.Assessment
	nothingToJudge bool        // the nations need not judge it
	failure        *jobFailure // nil unless the job panicked
}

// jobRunner does jobs. What comes of one is pure; but what a search found is mostly assessed in the same evidence, so
// that is made ready once.
type jobRunner struct {
	accord   treaty.Hash
	shared   *SharedWork                                  // nil: none
	recall   func(*attribution.Event) attribution.Context // returns the sightings before an event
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
			return f
		}
		f.assessment, f.awaitsLanding = p.Examine(*job.event, job.grounds.Docket, job.context(attribution.Context{}))
		f.nothingToJudge = nothingToJudge(j, &job, &f.assessment)
		return f
	})
	f.judgeJob = job
	if job.event != nil {
		r.recheck(&f)
		f.assessment = job.grounds.Confirm(f.assessment, job.evidence, job.event)
		return f
	}
	f.found = f.events
	f.events = slices.DeleteFunc(slices.Clone(f.events), func(e attribution.Event) bool {
		return e.Time < job.from || job.backfill && e.Time >= job.until
	})
	return f
}

// context adds to some sightings what the job's search has found and omitted.
func (q *judgeJob) context(c attribution.Context) attribution.Context {
	c.Events, c.Omitted = q.found, slices.Concat(c.Omitted, q.omitted)
	return c
}

// recheck assesses a breach again with the earlier sightings, if an intruder could have committed it.
func (r *jobRunner) recheck(f *judgeResult) {
	a, e := &f.assessment, f.event
	if a.Finding != treaty.Breach || a.Flight != nil || e.Act != 0 && e.Act != treaty.ActPresence {
		return
	}
	if c := r.recall(e); len(c.Sightings) > 0 || len(c.Omitted) > 0 || c.SightingsMissing {
		f.assessment, f.awaitsLanding = r.prepared().Examine(*e, f.grounds.Docket, f.context(c))
	}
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
	w.forget(job.from.Add(-searchLead))
	for _, e := range job.evidence {
		w.keepStatus(countedDetection{Evidence: e})
	}
	for _, r := range job.batches {
		// What cannot be read is pruned, or said by fsck.
		if b, err := f.cfg.Store.Batch(r.digest); err == nil {
			w.add(r.seal, b, !r.late)
		}
	}
	for _, seal := range job.unseen {
		if b, _ := f.cfg.sealedBatch(seal); b != nil {
			w.add(seal.ID, b, !seal.Late)
		}
	}
	end := job.until.Add(attribution.LandingWait)
	evidence := append(slices.DeleteFunc(w.all(), func(e attribution.Evidence) bool {
		return e.Detection.Status != nil || e.Detection.Time.Value > end
	}), w.statuses(treaty.WindowOf(job.until.Add(soundTravel), w.length))...)
	slices.SortFunc(evidence, compareEvidence)
	job.evidence = f.withLate(&job, withReports(evidence, job.reports))
	job.omitted, job.batches, job.unseen, job.late = w.allOmitted(), nil, nil, nil
	return job
}

// start hands a job over. No other may start until its result is there.
func (f *eventFinder) start(job judgeJob) {
	f.job = &job
	f.jobs <- job
}
