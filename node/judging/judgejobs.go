package judging

import (
	"context"
	"iter"

	"truceline/attribution"
	"truceline/consensus/tally"
	"truceline/node/judging/internal/cases"
	"truceline/node/judging/search"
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
	through      treaty.Window // every window up to here is in the evidence, or given up
	cases.Assess               // its Event is nil in a search

	seq  uint64              // eventSearches.seq when a search began
	last []attribution.Event // what the previous live search found

	backfill bool
	span     span
	unloaded *unloadedBackfill // the backfill's evidence is yet to be read
}

// unloadedBackfill lists the batches of a backfill.
type unloadedBackfill struct {
	*search.Backfill
	batches, late []batchRef
	unseen        []tally.SealView // those that the pipeline has not seen since its start
}

// judgeResult is what came of a job.
type judgeResult struct {
	judgeJob
	search.Result
	assessment search.Assessment
	failure    *jobFailure // nil unless the job panicked
}

// compute does a job.
func (f *eventFinder) compute(job judgeJob) judgeResult {
	r := judgeResult{judgeJob: job}
	if job.Event == nil {
		r.Result = f.searcher.Find(&job.Snapshot, job.last)
		r.found = r.All
	} else {
		r.assessment = f.searcher.Assess(&job.Snapshot, job.found, job.Event, job.Grounds, job.Phase)
	}
	return r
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

// loadBatches reads the evidence of a backfill from the disk.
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

// stored yields batches from the disk. One that cannot be read has been pruned, or is reported by fsck.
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

// start hands a job over. No other may start until its result is there.
func (f *eventFinder) start(job judgeJob) {
	f.job = &job
	f.jobs <- job
}
