package judging

import (
	"context"
	"maps"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"truceline/attribution"
	"truceline/node/judging/search"
	"truceline/sensorio/seal"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// slowBench starts a pipeline in virtual time whose searches take a minute each. sealed holds the latest window that it
// has sealed, and searched counts its searches.
func slowBench(t *testing.T) (r *bench, sealed *atomic.Uint64, searched *atomic.Int32, stop func()) {
	sealed, searched = new(atomic.Uint64), new(atomic.Int32)
	r = newBench(t, false)
	started := time.Now()
	r.p.cfg.Clock = func() treaty.Time { return treatytest.Founded.Add(time.Hour + time.Since(started)) }
	r.p.cfg.Until = func(at treaty.Time) time.Duration { return at.Sub(r.p.cfg.Clock()) }
	policy := r.fix.Net.Accord.Policy
	var err error
	r.p.own.sealer, err = seal.New(seal.Config{
		Accord: r.fix.Net.Digest, Nation: "AUT", Policy: policy,
		Last: treaty.WindowOf(r.p.cfg.Clock(), policy.Window()) - 1,
	})
	if err != nil {
		t.Fatal(err)
	}
	r.p.cfg.Sealed = func([]treaty.Detection) error { return nil }
	r.p.cfg.Submit = func(_ context.Context, b treaty.Body) (*treaty.Record, error) {
		if s, ok := b.(*treaty.Seal); ok {
			sealed.Store(uint64(s.Window))
		}
		return r.make("AUT", r.p.cfg.Clock(), b), nil
	}
	r.p.finder.runJob = func(q judgeJob) judgeResult {
		searched.Add(1)
		time.Sleep(time.Minute)
		return judgeResult{judgeJob: q}
	}
	r.p.finder.windowCompleted, r.p.finder.evidenceChanged = true, true
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- r.p.Run(ctx, nil) }()
	return r, sealed, searched, func() {
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
		_ = r.db.Close()
	}
}

// One nation's noise makes a search take a minute. Would catch a node that stops sealing meanwhile, so that its seals
// are late and its evidence is not independent.
func TestSealsWhileItJudges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, sealed, searched, stop := slowBench(t)
		defer stop()
		policy := r.fix.Net.Accord.Policy
		time.Sleep(5 * time.Second)
		if searched.Load() != 1 {
			t.Fatal("nobody searches for events")
		}
		for range 3 {
			at := r.p.cfg.Clock()
			if err := r.p.Take(t.Context(), []treaty.Detection{shotAt("mic", at)}); err != nil {
				t.Fatal(err)
			}
			w := treaty.WindowOf(at, policy.Window())
			time.Sleep(w.End(policy.Window()).Add(policy.Grace() / 2).Sub(at))
			if last := treaty.Window(sealed.Load()); last < w {
				t.Errorf("window %d is not sealed within half its grace: the last one is %d", w, last)
			}
		}
	})
}

// Windows complete while a search runs. Would catch a result that counts those windows as searched.
func TestFindingIsAsOldAsItSays(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newBench(t, false)
		defer func() { _ = r.db.Close() }()
		w := treaty.WindowOf(treatytest.Founded.Add(time.Hour), 2*time.Second)
		r.p.batches.through, r.p.finder.windowCompleted, r.p.finder.evidenceChanged = w, true, true
		r.p.finder.startSearch()
		r.p.batches.through, r.p.finder.windowCompleted = w+1000, true
		r.p.finder.skipEmptyWindows()
		if r.p.finder.searchedThrough != 0 {
			t.Errorf("stands through window %d while The search for events goes on", r.p.finder.searchedThrough)
		}
		q := <-r.p.finder.jobs
		late := attribution.Event{Members: refs(1, 0, 1, 2, 3), LatestArrival: (w + 500).End(2 * time.Second)}
		r.p.cases.finishJob(judgeResult{judgeJob: q, Result: search.Result{Events: []attribution.Event{late}}})
		if r.p.finder.searchedThrough != w || search.PhaseAt(&late, r.p.finder.searchedTime()) != search.Growing {
			t.Errorf("searched through window %d, claims %d and all evidence of an event that is later", w,
				r.p.finder.searchedThrough)
		}
		r.p.finder.skipEmptyWindows()
		if r.p.finder.searchedThrough != w+1000 || search.PhaseAt(&late, r.p.finder.searchedTime()) == search.Growing {
			t.Errorf("nothing came since: searched through window %d", r.p.finder.searchedThrough)
		}
	})
}

// A gun fires a minute before the accord takes effect, so the accord does not judge it. Would catch a search that
// forgets that event, and turns its last arrivals into a new event within the term.
func TestSearchKnowsActsOfAccordBefore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newBench(t, false)
		defer func() { _ = r.db.Close() }()
		f, accord := r.p.finder, *r.fix.Net.Accord
		accord.Follows = treaty.Hash{1}
		r.fix.Net.Accord = &accord
		before := attribution.Event{Time: accord.Founded.Add(-time.Minute), Members: refs(1, 0, 1, 2, 3)}
		for _, known := range []int{0, 1} {
			f.windowCompleted, f.evidenceChanged = true, true
			f.startSearch()
			job := <-f.jobs
			if len(job.last) != known {
				t.Errorf("the search knows %d earlier events, want %d", len(job.last), known)
			}
			found := []attribution.Event{before}
			r.p.cases.finishJob(judgeResult{judgeJob: job, Result: search.Result{Events: found, All: found}})
			time.Sleep(longestPause)
		}
		r.work()
		if len(f.jobs) > 0 {
			t.Error("it is judged under this accord")
		}
	})
}

// On a busy line new evidence never stops. Would catch a node that searches without a pause, and one that does no other
// work during the pause.
func TestSearchesRest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newBench(t, false)
		defer func() { _ = r.db.Close() }()
		f := r.p.finder
		search := func() bool {
			f.windowCompleted, f.evidenceChanged = true, true
			f.startSearch()
			return len(f.jobs) > 0
		}
		for _, took := range []time.Duration{200 * time.Millisecond, 20 * time.Second} {
			if !search() {
				t.Fatal("no search")
			}
			job := <-f.jobs
			time.Sleep(took)
			r.p.cases.finishJob(judgeResult{judgeJob: job})
			rest := min(pauseFactor*took, longestPause)
			time.Sleep(rest - time.Millisecond)
			if f.assessed = maxAssessments; search() || f.freeWorkers() == 0 {
				t.Errorf("after a search of %s: it rests for less than %s, or no assessment may begin", took, rest)
			}
			time.Sleep(time.Millisecond)
		}
	})
}

// Windows complete faster than they are searched. Would catch an answer that denies a real event because the window
// with its evidence has not been searched yet.
func TestAnswersWaitForTheAssociation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newBench(t, false)
		defer func() { _ = r.db.Close() }()
		w := treaty.WindowOf(treatytest.Founded.Add(time.Hour), 2*time.Second)
		s := r.sealOf("BEL", w, treaty.Hash{7}, 9)
		at := treatytest.Founded.Add(time.Hour)
		in := &treaty.Incident{Time: at, Class: treaty.ClassOther, Cites: treaty.NewCites([]treaty.Ref{{Seal: s.ID}})}
		r.order(s, r.make("DNK", at, in))
		r.p.batches.seals[s.ID].givenUp = true
		// A search has just started, and now a backlog of windows completes.
		r.p.finder.live.start(judgeEvery)
		r.p.batches.through, r.p.finder.windowCompleted, r.p.finder.evidenceChanged = w+100, true, true
		r.judge()
		if len(r.sent) != 0 {
			t.Fatalf("answered from events that are older than the evidence: %+v", r.sent[0])
		}
		time.Sleep(2 * judgeEvery)
		r.judge()
		if len(r.sent) != 1 {
			t.Errorf("%d answers after the association", len(r.sent))
		}
	})
}

// An incident dated 1970 cites a detection of today. Would catch a node that repeatedly searches that date.
func TestNobodyLooksIn1970(t *testing.T) {
	play(t, func(t *testing.T, r *bench) {
		const long = 2 * time.Second
		e := r.shot(0)
		w := treaty.WindowOf(e.Time, long)
		s := r.sealOf("DNK", w, treaty.Hash{9}, 10)
		r.order(s)
		r.p.batches.seals[s.ID].givenUp = true
		for _, k := range []treaty.Nation{"AUT", "BEL", "CZE"} {
			r.order(r.make(k, e.Time.Add(100*time.Second), &treaty.Seal{Window: w + 40, Prev: r.prev[k]}))
		}
		r.certify()
		r.order(r.make("DNK", e.Time, &treaty.Incident{
			Time: 1, Class: treaty.ClassOther,
			Cites: treaty.NewCites([]treaty.Ref{{Seal: s.ID}}),
		}))
		r.p.finder.searches.liveFrom, r.p.finder.searchedThrough, r.p.batches.through = e.Time.Add(-time.Minute), w+35,
			w+35
		looks := 0
		for began := time.Now(); time.Since(began) < 10*time.Second; time.Sleep(judgeEvery) {
			r.p.prunedAt = 0 // as if ledger time had moved on
			r.p.prune(r.l.FinalLedgerTime())
			r.work()
			if r.p.finder.startSearch(); len(r.p.finder.jobs) > 0 {
				looks++
				r.doJob()
			}
		}
		if looks > 10 {
			t.Errorf("%d looks in 10 s", looks)
		}
	})
}

// Minutes after a span, one sensor reports its shutdown and another starts. Would catch a backfill that uses these
// newer statuses: it would find other events than the live search did, and a shot could be judged twice.
func TestBackfillSeesSensorsAsTheyWere(t *testing.T) {
	play(t, func(t *testing.T, r *bench) {
		f, s := r.p.finder, spanOf(treatytest.Founded.Add(time.Hour))
		say := func(sensor, system string, after time.Duration) {
			d := shotAt(sensor, s.begins().Add(after))
			d.Arrival, d.Status = nil, &treaty.SensorStatus{System: system}
			f.searchedThrough = treaty.WindowOf(d.Time.Value, 2*time.Second)
			b := &treaty.Batch{Nation: "BEL", Window: f.searchedThrough, Detections: []treaty.Detection{d}}
			f.store.Add(search.Batch{Batch: b, Seal: treaty.HashOf([]byte(sensor + after.String())), Independent: true})
		}
		say("gone", "OK", -time.Minute)
		say("stays", "OK", -time.Minute)
		say("gone", "GOODBYE", 3*time.Minute)
		for _, after := range []time.Duration{11 * time.Minute, 15 * time.Minute} {
			say("stays", "OK", after)
			say("new", "OK", after)
		}
		f.searches.liveFrom = s.ends().Add(10 * time.Minute)
		f.startBackfill(s, "BEL")
		got := map[treaty.SensorID]string{}
		for _, e := range f.loadBatches(<-f.jobs).Evidence {
			got[e.Detection.Sensor] = e.Detection.Status.System
		}
		if want := map[treaty.SensorID]string{"gone": "OK", "stays": "OK"}; !maps.Equal(got, want) {
			t.Errorf("the backfill sees %v, want %v", got, want)
		}
	})
}
