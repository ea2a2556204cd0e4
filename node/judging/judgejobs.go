package judging

import (
	"context"
	"iter"

	"truceline/attribution"
	"truceline/consensus/tally"
	"truceline/node/judging/internal/cases"
	"truceline/node/judging/internal/incursion"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// A search or an assessment can take seconds when nations flood the network with noise, and the pipeline must keep
// sealing on time. So both run as jobs on one worker goroutine, on immutable evidence:
//
//	eventFinder ──judgeJob──► runJobs ──judgeResult──► eventFinder
//
// The finder starts a job only after it has taken the previous result, so a send on either channel, of capacity one,
// never blocks. The pipeline decides only on the basis of the last result, and of the period that it covers.

// judgeJob is a unit of work: either a search of some evidence for events, or the assessment of one event.
type judgeJob struct {
	searchedEvidence
	through      treaty.Window // every batch up to this window is in the evidence, or was given up
	cases.Assess               // the event to assess; its field Event is nil in a search

	seq    uint64              // eventSearches.seq when a search began
	last   []attribution.Event // the events of the previous live search
	ground incursion.Input     // a search also counts incursions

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
	counts     []incursion.Count
	assessment search.Assessment
	failure    *jobFailure // nil unless the job panicked
}

// compute runs a search or an assessment.
func (f *eventFinder) compute(job judgeJob) judgeResult {
	r := judgeResult{judgeJob: job}
	if job.Event == nil {
		r.counts = f.incursions.counter.Update(job.ground, job.Evidence)
		r.Result = f.searcher.Find(&job.Snapshot, job.last)
		r.found = r.All
	} else {
		r.assessment = f.searcher.Assess(&job.Snapshot, job.found, job.Event, job.Grounds, job.Phase)
	}
	return r
}

// runJobs is the worker goroutine. It runs jobs until ctx ends, which also cancels the running job.
func (f *eventFinder) runJobs(ctx context.Context) {
	f.searcher.Judge = f.cfg.Judge.WithCancel(ctx)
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
			f.results <- r // never blocks: the previous result has been taken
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
	f.overloads.note(OverShare, f.incursions.uncounted(over))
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

// start passes a job to the worker. The caller must take its result before starting another.
func (f *eventFinder) start(job judgeJob) {
	if job.Event == nil {
		job.ground = f.incursions.input(job.through)
	}
	f.job = &job
	f.jobs <- job
}
