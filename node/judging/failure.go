package judging

import (
	"fmt"
	"log/slog"
	"runtime/debug"
	"time"
)

// All nodes judge the same evidence with the same code, so a panic in attribution would stop the whole network, and
// again after each restart. A job modifies nothing but its result, so the node can recover by discarding the job.

// failureLogEvery is the minimum real time between two logged stack traces. Without a limit, a job that keeps failing
// would log one for every window.
const failureLogEvery = time.Minute

// jobFailure is the panic of a search or an assessment.
type jobFailure struct {
	at          time.Time // real time
	text, stack string
}

// runGuarded runs a job, and turns a panic into a failed result.
func (f *eventFinder) runGuarded(job judgeJob) (r judgeResult) {
	defer func() {
		p := recover()
		if p == nil {
			return
		}
		what := "a search for events"
		if job.second != nil {
			what = "a second search"
		} else if job.Event != nil {
			what = "the assessment of the event at " + job.Event.Time.String()
		}
		r = judgeResult{judgeJob: job, failure: &jobFailure{
			time.Now(), fmt.Sprintf("%s failed with an internal error: %v", what, p), string(debug.Stack()),
		}}
	}()
	return f.runJob(job)
}

// noteFailure logs a failed job and keeps it for the node's status.
func (f *eventFinder) noteFailure(failure *jobFailure) {
	f.failure.Store(failure)
	if time.Since(f.failureLoggedAt) >= failureLogEvery {
		f.failureLoggedAt = time.Now()
		f.cfg.Log.Error(failure.text, slog.String("stack", failure.stack))
	}
}

// failureShownFor is how long in real time a failed job stays in the node's status.
const failureShownFor = time.Hour

// Failure describes the last search or assessment that panicked. It returns "" if none did within the last hour.
func (p *Pipeline) Failure() string {
	last := p.finder.failure.Load()
	if last == nil || time.Since(last.at) >= failureShownFor {
		return ""
	}
	return last.text
}
