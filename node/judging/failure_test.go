package judging

import (
	"context"
	"strings"
	"testing"
	"time"

	"truceline/attribution/worldtest"
	"truceline/node/judging/search"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// TestAssessmentPanics catches a panic that stops the node, is attested, goes unreported, or holds up the next event.
func TestAssessmentPanics(t *testing.T) {
	play(t, func(t *testing.T, r *bench) {
		bad, good := r.shot(6), r.shot(6)
		good.Time = good.Time.Add(time.Minute)
		runs := 0
		r.p.finder.runJob = func(q judgeJob) judgeResult {
			if q.Event.Time == bad.Time {
				runs++
				panic("index out of range")
			}
			return judgeResult{judgeJob: q, assessment: search.Assessment{Assessment: called(good.Time, good.Members)}}
		}
		r.found(bad, good)
		r.p.finder.searchedThrough = treaty.WindowOf(good.Time, 2*time.Second) + 100
		r.propose("BEL", treaty.Hash{}, bad.Members...)
		in := r.propose("BEL", treaty.Hash{}, good.Members...)
		r.judge()
		r.judge()
		if len(r.sent) != 1 || r.last.Attestation.Incident != in.ID || runs != 1 {
			t.Errorf("%d records after %d failed assessments, want one attestation to the other incident", len(r.sent), runs)
		}
		if got := r.p.Failure(); !strings.Contains(got, "index out of range") {
			t.Errorf("the status says %q", got)
		}
		time.Sleep(failureShownFor)
		if got := r.p.Failure(); got != "" {
			t.Errorf("an hour later the status says %q", got)
		}
	})
}

// TestSearchPanics catches a failed search that loses the known events, or on whose result the next one builds. Each
// of two nodes that share their work must notice the failure.
func TestSearchPanics(t *testing.T) {
	shared := new(SharedWork)
	for range 2 {
		play(t, func(t *testing.T, r *bench) {
			f, known := r.p.finder, r.shot(6)
			r.found(known)
			f.liveFound = f.events
			f.runJob, f.searcher.Cache = f.compute, shared.cacheOf(treaty.Hash{})
			search := func() {
				r.p.batches.through = max(f.searchedThrough, treaty.WindowOf(treatytest.Founded, 2*time.Second)) + 1
				f.windowCompleted, f.evidenceChanged = true, true
				time.Sleep(longestPause)
				f.startSearch()
			}
			f.searcher.Judge = nil // attribution panics
			search()
			r.doJob()
			if len(f.events) != 1 || !strings.Contains(r.p.Failure(), "search") {
				t.Errorf("%d events are known, and the status says %q", len(f.events), r.p.Failure())
			}
			search()
			if len(f.jobs) == 0 || (<-f.jobs).last != nil {
				t.Error("the next job is not a search from scratch")
			}
		})
	}
}

// The search that first has a shot's sounds fails. Would catch a next search that takes them for examined.
func TestSearchAfterPanicFindsEarlierShot(t *testing.T) {
	r, start := hear(t, fire(worldtest.Howitzer, 1, 1))
	f := r.p.finder
	search := func(through time.Duration) judgeJob {
		r.p.batches.through = treaty.WindowOf(start.Add(through), 2*time.Second)
		f.windowCompleted, f.evidenceChanged, f.live = true, true, pause{}
		f.startSearch()
		return <-f.jobs
	}
	f.held = &judgeResult{judgeJob: search(time.Minute), failure: new(jobFailure)}
	f.adoptSearch()
	if found := f.compute(search(time.Minute + 2*time.Second)); len(found.All) != 1 {
		t.Errorf("%d events are found, want the shot", len(found.All))
	}
}

// The node stops during a search. Would catch a search that runs on, and an incomplete result that reaches the node or,
// through the shared cache, another node.
func TestStopCancelsSearch(t *testing.T) {
	shared := new(SharedWork)
	for _, stops := range []bool{true, false} {
		r, start := hear(t, fire(worldtest.Howitzer, 1, 1))
		f := r.p.finder
		f.searcher.Cache = shared.cacheOf(treaty.Hash{})
		ctx, stop := context.WithCancel(t.Context())
		found := -1
		f.runJob = func(job judgeJob) judgeResult {
			if stops {
				stop()
			}
			defer stop()
			result := f.compute(job)
			found = len(result.All)
			return result
		}
		r.p.batches.through = treaty.WindowOf(start.Add(time.Minute), 2*time.Second)
		f.noteCompleted()
		f.startSearch()
		f.runJobs(ctx)
		if (found == 0) != stops || len(f.results) > 0 {
			t.Errorf("stopped first: %v; %d events were found, and %d results passed on", stops, found, len(f.results))
		}
	}
}
