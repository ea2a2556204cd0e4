package judging

import (
	"context"
	"reflect"
	"runtime"
	"sync"
	"testing"
	"time"

	"truceline/attribution/worldtest"
	"truceline/node/judging/search"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// assessedAt identifies an assessment by its search and its event.
type assessedAt struct {
	through treaty.Window
	event   treaty.Ref
}

// judgeBacklog judges a world on real workers, as a node that has fallen behind: each search begins as soon as the last
// one is adopted. Every search's events are all assessed, so that the work does not depend on the timing.
func judgeBacklog(t testing.TB, w *worldtest.World, span time.Duration, workers int) map[assessedAt]search.Assessment {
	r := hearWorld(t, treatytest.NewWith(8, worldtest.TwoStretches), w)
	f, results := r.p.finder, map[assessedAt]search.Assessment{}
	f.workers = newWorkers(workers)
	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { f.runJobs(ctx) })
	defer running.Wait()
	defer stop()
	for at := search.Interval; f.assessing > 0 || at <= span; at += search.Interval {
		if at <= span {
			r.p.batches.through = treaty.WindowOf(w.Start.Add(at), 2*time.Second)
			f.windowCompleted, f.evidenceChanged, f.live = true, true, pause{}
			f.startSearch()
		}
		var found *judgeResult
		for f.assessing > 0 || f.searching && found == nil {
			result := <-f.results
			if result.Event == nil {
				found = &result
				continue
			}
			results[assessedAt{result.through, search.Key(result.Event)}] = result.assessment
			if r.p.cases.finishJob(result) {
				r.work()
			}
		}
		if found != nil {
			r.p.cases.finishJob(*found)
			r.work()
		}
	}
	return results
}

// twoFronts returns a world with the same fire in two stretches.
func twoFronts(microphones int, happens func(*worldtest.World)) *worldtest.World {
	w := worldtest.New(1, 4, microphones, 16_000, 3000)
	front := func(w *worldtest.World) {
		w.Weather(10_000)
		happens(w)
	}
	front(w)
	w.Far(front)
	return w
}

// Would catch a job that gets the evidence of another search, or is lost, when several run at once.
func TestAssessmentsDoNotDependOnTheWorkers(t *testing.T) {
	w := twoFronts(24, fire(worldtest.Howitzer, 8, 60))
	want := judgeBacklog(t, w, 2*time.Minute, 1)
	if got := judgeBacklog(t, w, 2*time.Minute, 4); len(want) < 16 || !reflect.DeepEqual(got, want) {
		t.Errorf("four workers have other results than one: %d assessments, against %d", len(got), len(want))
	}
}

// BenchmarkTwoBarrages measures the time in which a node judges a backlog of dense fire. Run it separately with
// -cpu 1 and -cpu 2: given a list, the test runner measures the first entry on the cores of the last.
func BenchmarkTwoBarrages(b *testing.B) {
	w := twoFronts(140, func(w *worldtest.World) { w.Barrage(2500, 3000, 120, worldtest.Howitzer, nil) })
	for b.Loop() {
		b.ReportMetric(float64(len(judgeBacklog(b, w, 3*time.Minute, runtime.GOMAXPROCS(0)))), "assessments")
	}
}

// Assessments and searches are both always due. Would catch either kind of job starving the other, a search that waits
// for the assessments to end, and an assessment whose result is not used before the next search replaces its event.
func TestAssessmentsAndSearchesTakeTurns(t *testing.T) {
	play(t, func(t *testing.T, r *bench) {
		r.setStagger(0)
		f, shot := r.p.finder, r.shot(0)
		searches, assessments := 0, 0
		for searches < 5 || f.assessing > 0 && assessments < 5*maxAssessments {
			time.Sleep(longestPause)
			r.p.batches.through = treaty.WindowOf(shot.Time, 2*time.Second) + 100
			f.windowCompleted, f.evidenceChanged = true, true
			if f.startSearch(); !f.searching {
				t.Fatal("the search waits for assessments")
			}
			result := judgeResult{judgeJob: <-f.jobs}
			if e := result.Event; e != nil {
				assessments++
				result.assessment.Assessment = called(e.Time, e.Members)
			} else {
				searches++
				for i := range uint32(3 * maxAssessments) {
					shot.Members = refs(byte(searches), i)
					result.Events = append(result.Events, shot)
				}
			}
			if r.p.cases.finishJob(result) {
				r.work()
			}
			if assessments > searches*maxAssessments {
				t.Fatalf("%d assessments hold up search %d", assessments, searches+1)
			}
		}
		if assessments < 4*maxAssessments || len(r.sent) != assessments {
			t.Errorf("%d searches, %d assessments and %d proposals", searches, assessments, len(r.sent))
		}
	})
}
