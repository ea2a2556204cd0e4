package judging

import (
	"context"
	"iter"
	"sync"

	"truceline/attribution"
	"truceline/consensus/tally"
	"truceline/node/judging/internal/cases"
	"truceline/node/judging/internal/incursion"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// A search or an assessment can take seconds, and the pipeline must keep sealing on time. So both run as jobs on
// immutable evidence, on about one worker goroutine for each core:
//
//	eventFinder ──judgeJob──► workers ──judgeResult──► eventFinder
//
// One search runs at a time, because each builds on the last. Beside it run the assessments of the last search's
// events. A search's result replaces those events, so it is held back until their assessments have ended and were used.
// No result is therefore wasted, and none depends on the number of workers.

// workers is the queue of jobs. Both channels have room for all jobs that may be outstanding, so no send blocks.
type workers struct {
	count   int
	jobs    chan judgeJob
	results chan judgeResult
}

// assessmentsPerWorker bounds the outstanding assessments. The queued ones keep a worker busy while the pipeline writes
// to disk.
const assessmentsPerWorker = 3

func newWorkers(count int) workers {
	w := workers{count: count}
	room := assessmentsPerWorker*count + 1 + w.forSecondSearches()
	w.jobs, w.results = make(chan judgeJob, room), make(chan judgeResult, room)
	return w
}

// forSecondSearches returns the number of second searches that may run at once. One flooded area never takes them all.
func (w workers) forSecondSearches() int { return max(2, w.count) }

// judgeJob is a unit of work: either a search of some evidence for events, or the assessment of one event.
type judgeJob struct {
	searchedEvidence
	through      treaty.Window // every batch up to this window is in the evidence, or was given up
	cases.Assess               // the event to assess; its field Event is nil in a search

	seq    uint64              // eventSearches.seq when a search began
	last   []attribution.Event // the events of the previous live search
	ground incursion.Input     // a search also counts incursions

	second *secondJob // set in a second search

	backfill bool
	span     span
	unloaded *unloadedBackfill // set until a backfill's evidence has been read from disk
}

// unloadedBackfill lists the batches that a search of an older minute needs, before they are read from disk.
type unloadedBackfill struct {
	*search.Backfill
	batches, late []batchRef
	unseen        []tally.SealView // seals that were ordered before the node started
}

// judgeResult is a finished job with its result.
type judgeResult struct {
	judgeJob
	search.Result
	areas      []treaty.Area // that need a second search
	counts     []incursion.Count
	assessment search.Assessment
	failure    *jobFailure // nil unless the job panicked
}

// compute runs a search or an assessment.
func (f *eventFinder) compute(job judgeJob) judgeResult {
	r := judgeResult{judgeJob: job}
	if s := job.second; s != nil && s.listsAreas {
		r.areas = s.Areas(*s.grounds)
	} else if s != nil {
		r.Events = s.Find(s.area, *s.grounds)
		r.Evidence = attribution.Around(job.Evidence, r.Events) // the events outlive the snapshot
	} else if job.Event == nil {
		r.counts = f.incursions.counter.Update(job.ground, job.Evidence)
		r.Result = f.searcher.Find(&job.Snapshot, job.last)
		r.found = r.All
	} else {
		r.assessment = f.searcher.Assess(&job.Snapshot, job.found, job.Event, job.Grounds, job.Phase)
	}
	return r
}

// runJobs runs the workers until ctx ends, which also cancels the running jobs.
func (f *eventFinder) runJobs(ctx context.Context) {
	f.searcher.Judge = f.cfg.Judge.WithCancel(ctx)
	var all sync.WaitGroup
	for range f.workers.forSecondSearches() + 1 { // one is always left for the other jobs
		all.Go(func() { f.runWorker(ctx) })
	}
	all.Wait()
}

func (f *eventFinder) runWorker(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case job := <-f.jobs:
			if other := job.Grounds.Adjacent; other != nil {
				job.Grounds.Adjacent = other.WithCancel(ctx)
			}
			r := f.runGuarded(f.loadBatches(job))
			if ctx.Err() != nil {
				return // the result is incomplete, and nothing may be signed on it
			}
			f.results <- r
		}
	}
}

// loadBatches reads from disk the evidence for a search of an older minute. It returns other jobs unchanged.
func (f *eventFinder) loadBatches(job judgeJob) judgeJob {
	u := job.unloaded
	if u == nil {
		return job
	}
	var over []attribution.Evidence
	job.Snapshot, over = u.Load(f.stored(u.batches, u.unseen), f.stored(u.late, nil))
	f.overloads.note(OverShare, over)
	job.unloaded = nil
	return job
}

// stored yields batches from the disk. It skips an unreadable batch, which has either been pruned or is damaged and
// will be reported by fsck.
func (f *eventFinder) stored(refs []batchRef, seals []tally.SealView) iter.Seq[search.Batch] {
	return func(yield func(search.Batch) bool) {
		for _, r := range refs {
			b, err := f.cfg.Store.Batch(r.digest)
			if err == nil && !yield(search.Batch{Batch: b, Seal: r.seal, Independent: !r.late}) {
				return
			}
		}
		for _, seal := range seals {
			b, _ := f.cfg.sealedBatch(seal)
			if b != nil && !yield(search.Batch{Batch: b, Seal: seal.ID, Independent: !seal.Late}) {
				return
			}
		}
	}
}

// start passes a job to the workers.
func (f *eventFinder) start(job judgeJob) {
	if job.Event == nil {
		job.ground, f.searching = f.incursions.input(job.through), true
	} else {
		f.assessing++
		f.assessed++
	}
	f.jobs <- job
}

// maxAssessments is the number of assessments since the last search after which the next search's result waits for no
// further ones. A flood of incidents thus cannot starve the searches, nor a flood of noise the assessments.
const maxAssessments = 32

// freeWorkers returns the number of assessments that may start now.
func (f *eventFinder) freeWorkers() int {
	free := assessmentsPerWorker*f.workers.count - f.assessing
	if f.held != nil || f.second.held != nil {
		return max(0, min(free, maxAssessments-f.assessed))
	}
	return free
}

// finish notes that a job has ended. It keeps the result of a search for adoptSearch.
func (f *eventFinder) finish(r judgeResult) {
	if r.failure != nil {
		f.noteFailure(r.failure)
	}
	switch {
	case r.second != nil:
		f.finishSecondSearch(&r)
		return
	case r.Event != nil:
		f.assessing--
		return
	case r.backfill:
		f.backfill.end(longestBackfillPause)
	default:
		f.live.end(longestPause)
	}
	f.held = &r
}
