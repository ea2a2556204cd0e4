package judging

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"truceline/attribution"
	"truceline/node/judging/search"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// batchAt returns a nation's batch for the window that ends at end, with one arrival the given duration earlier.
func batchAt(k treaty.Nation, end treaty.Time, before time.Duration) *treaty.Batch {
	return &treaty.Batch{
		Nation: k, Window: treaty.WindowOf(end-1, 2*time.Second),
		Detections: []treaty.Detection{shotAt("mic", end.Add(-before))},
	}
}

// covers reports whether the origins around t have been searched, and requests the gaps as the case driver does.
func (l *eventSearches) covers(t treaty.Time, by treaty.Nation, seq uint64) bool {
	_, covered := l.gaps(t, seq)
	l.requestGaps(t, by, seq)
	return covered
}

const minute = treaty.Time(time.Minute)

// Would catch a time that maps to the wrong span, also before 1970: a hostile nation can choose any date.
func TestSpanOf(t *testing.T) {
	for at, want := range map[treaty.Time]span{0: 0, minute - 1: 0, minute: 1, -1: -1, -minute: -1, -minute - 1: -2} {
		if got := spanOf(at); got != want || at < got.begins() || at >= got.ends() {
			t.Errorf("span of %d is %d, want %d", at, got, want)
		}
	}
}

// f nations keep revealing old windows. Would catch a jammed nation whose span waits for more than one backfill of each
// of them.
func TestBackfillsTakeTurns(t *testing.T) {
	l := newEventSearches()
	l.liveFrom = 1000 * minute
	end := l.liveFrom
	for _, liar := range []treaty.Nation{"AUT", "BEL"} {
		for s := range treaty.Time(100) {
			l.noteBatch(batchAt(liar, (s+1)*minute, 0), (s+1)*minute)
		}
	}
	for k := 0; ; k++ {
		if k == 5 {
			l.noteBatch(batchAt("CZE", 500*minute+minute/2+minute, 0), 500*minute+minute/2+minute)
		}
		s, by, ok := l.nextBackfill(end)
		if !ok {
			t.Fatalf("nothing to search in turn %d", k)
		}
		count := l.beginBackfill(by)
		l.keepBackfill(s, &backfill{until: s.ends(), seq: count})
		if by == "CZE" {
			if k > 7 || s != 500 && s != 501 {
				t.Errorf("span %d is searched in turn %d", s, k)
			}
			break
		}
		if k > 10 {
			t.Fatal("one honest nation waits for all that two liars show")
		}
		l.noteBatch(batchAt(by, s.ends(), 0), s.ends())
	}
}

// On a busy line every minute has new evidence. Would catch a node that backfills all of it because its live searches
// are 90 s apart.
func TestSlowSearchesNeedNoBackfill(t *testing.T) {
	l := newEventSearches()
	const apart = 90 * time.Second
	for now := 1000 * minute; now < 1100*minute; now = now.Add(apart) {
		for end := now.Add(-apart + 2*time.Second); end <= now; end = end.Add(2 * time.Second) {
			l.noteBatch(batchAt("AUT", end, time.Second), end)
		}
		l.liveFrom, l.liveSeq = now.Add(-search.LiveDepth), l.seq
		l.finishLive(now)
		if s, by, ok := l.nextBackfill(now); ok {
			t.Fatalf("%s has span %d searched again, which began %s ago", by, s, now.Sub(s.begins()))
		}
	}
}

// A requested span must be searched: by the live search while that covers it, and otherwise by exactly one backfill.
func TestBackfillsOnRequest(t *testing.T) {
	l := newEventSearches()
	next := func(through treaty.Time) string {
		s, by, ok := l.nextBackfill(through)
		return fmt.Sprintln(s, by, ok)
	}
	run := func(from, through treaty.Time) {
		l.liveFrom, l.liveSeq = from, l.seq
		l.finishLive(through)
	}
	const none = "0  false\n"
	expect := func(why, got, want string) {
		t.Helper()
		if got != want {
			t.Errorf("%s: %q, want %q", why, got, want)
		}
	}
	at := 10*minute + minute/2
	l.noteBatch(batchAt("AUT", at, 0), at)
	run(9*minute, at+8*treaty.Time(time.Second))
	expect("the live search has it", next(at), none)
	run(9*minute, 12*minute)
	if len(l.requested) != 0 {
		t.Errorf("searched, and still requested: %v", l.requested)
	}
	l.noteBatch(batchAt("BEL", at, 0), at) // the batch arrives late
	run(10*minute+minute/2, 13*minute)
	if !l.covers(12*minute, "CZE", l.seq) {
		t.Error("the live search does not cover its own origins")
	}
	expect("its evidence is one for the minute before too", next(13*minute), "9 BEL true\n")
	l.keepBackfill(9, &backfill{until: 10 * minute, seq: l.beginBackfill("BEL")})
	expect("and for a half of its own", next(13*minute), "10 BEL true\n")
	l.keepBackfill(10, &backfill{until: l.liveFrom, seq: l.beginBackfill("BEL")})
	expect("of which the live search had the rest", next(13*minute), none)
	if !l.covers(10*minute+minute/4, "CZE", l.seq) || !l.covers(at, "CZE", l.seq) {
		t.Error("searched, and not covered")
	}
	run(11*minute, 14*minute)
	expect("once", next(14*minute), none)
	if l.covers(at+minute/4, "CZE", l.seq) {
		t.Error("an incident is answered from events that are gone")
	}
	expect("an incident wants it again", next(14*minute), "10 CZE true\n")
	l.keepBackfill(10, &backfill{until: 11 * minute, seq: l.beginBackfill("CZE")})
	expect("once again", next(14*minute), none)
	if !l.covers(at+minute/4, "CZE", l.seq) {
		t.Error("searched, and not covered")
	}
	l.noteBatch(batchAt("DNK", at, 0), at)
	if l.covers(at, "CZE", l.seq) {
		t.Error("an incident that comes after late evidence is answered without it")
	}
	expect("incomplete evidence", next(10*minute), none)
	l.forget(20 * minute)
	if len(l.requested)+len(l.backfills) != 0 {
		t.Errorf("beyond the horizon, and kept: %v %v", l.requested, l.backfills)
	}
}

// Backfills hold evidence in memory. Would catch a long outage that keeps one for every minute, and a backfill that is
// evicted before its events can be proposed and answered.
func TestBackfillsAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newEventSearches()
		l.liveFrom = 1000 * minute
		for s := range treaty.Time(40) {
			l.noteBatch(batchAt("AUT", (s+1)*minute, 0), (s+1)*minute)
		}
		searches := 0
		for range 200 {
			if s, by, ok := l.nextBackfill(l.liveFrom); ok {
				l.keepBackfill(s, &backfill{
					until: s.ends(), seq: l.beginBackfill(by),
					searchedEvidence: searchedEvidence{Snapshot: search.Snapshot{Evidence: []attribution.Evidence{{}}}}, usedAt: time.Now(),
				})
				searches++
			}
			if _, full := l.leastRecentlyUsed(); full > maxBackfills {
				t.Fatalf("%d searches hold evidence", full)
			}
			for _, o := range l.backfills {
				if time.Since(o.usedAt) > 2*backfillLife+time.Second && len(l.requested) > 0 {
					t.Fatal("a backfill has its time over and over")
				}
			}
			if searches <= maxBackfills && len(l.backfills) != searches {
				t.Fatal("a backfill is dropped while there is room")
			}
			time.Sleep(time.Second)
		}
		if len(l.requested) != 0 || searches < 40 {
			t.Errorf("after %d searches %d minutes still wait", searches, len(l.requested))
		}
	})
}

// A jammed nation reveals one old window after another. Would catch an incident about the first that is answered before
// its window was searched, because the nation's later request has overwritten the earlier one.
func TestMoreDoesNotHideWhatCame(t *testing.T) {
	at := 10*minute + minute/2
	l := newEventSearches()
	l.noteBatch(batchAt("AUT", at, 0), at)
	count := l.seq
	l.noteBatch(batchAt("AUT", at, 0), at)
	if l.covers(at, "AUT", count) {
		t.Error("nothing is searched yet")
	}
	l.liveFrom, l.liveSeq = 9*minute, l.seq
	if !l.covers(at, "AUT", count) {
		t.Error("searched, and not covered")
	}
	l.noteBatch(batchAt("AUT", at, 0), at)
	if !l.covers(at, "AUT", count) {
		t.Error("what came later is not a reason to wait")
	}
}

// Nations hold different batches of an incomplete window. Would catch a live search that includes such a window, and
// one that omits it but marks it as searched.
func TestSearchesCompleteWindows(t *testing.T) {
	r := newBench(t, false)
	defer func() { _ = r.db.Close() }()
	f, w := r.p.finder, treaty.WindowOf(treatytest.Founded.Add(time.Hour), 2*time.Second)
	add := func(k treaty.Nation, w treaty.Window) {
		f.add(&orderedSeal{id: treaty.HashOf([]byte(k)), nation: k, window: w}, r.batch(k, w))
	}
	search := func(through treaty.Window) judgeJob {
		t.Helper()
		r.p.batches.through = through
		f.noteCompleted()
		f.live = pause{}
		f.startSearch()
		if len(f.jobs) == 0 {
			t.Fatalf("window %d is complete, and nobody searches it", through)
		}
		job := <-f.jobs
		r.p.cases.finishJob(judgeResult{judgeJob: job})
		return job
	}
	add("AUT", w)
	add("BEL", w+1)
	if job := search(w); len(job.Evidence) != 1 || job.Evidence[0].Nation != "AUT" {
		t.Errorf("%d detections are searched when only AUT's window is complete", len(job.Evidence))
	}
	first := r.batch("BEL", w+1).Detections[0].Time.Value
	if job := search(w + 1); len(job.Evidence) != 2 || job.NewSince != first {
		t.Errorf("%d detections are searched, new since %d; must be 2, since %d", len(job.Evidence), job.NewSince,
			first)
	}
}

// Would catch lagging nodes that search up to different windows and so find different events, a search that adds no
// window, and one that leaves more than half of the backlog.
func TestNodesBehindSearchTheSameWindows(t *testing.T) {
	r := newBench(t, false)
	defer func() { _ = r.db.Close() }()
	f, searched := r.p.finder, map[treaty.Window]bool{}
	for complete := treaty.Window(1000); complete < 1040; complete++ {
		for behind := treaty.Window(1); behind < 20; behind++ {
			r.p.batches.through, f.searchedThrough = complete, complete-behind
			through := f.nextThrough()
			if through > complete || complete-through > behind/2 {
				t.Fatalf("searched through %d, complete through %d: the next search goes through %d", complete-behind,
					complete, through)
			}
			if behind < 3 && through != complete {
				t.Fatalf("a node that is %d windows behind leaves out the last", behind)
			}
			if behind >= 8 {
				searched[through] = true
			}
		}
	}
	if len(searched) > 11 {
		t.Errorf("nodes that are 8 to 19 windows behind search through %d of 40 windows", len(searched))
	}
}

// Would catch a node that reports itself too slow just after its start or a long silence, and a slow node that does not
// report it.
func TestSaysThatItIsTooSlow(t *testing.T) {
	r := newBench(t, false)
	defer func() { _ = r.db.Close() }()
	f, w := r.p.finder, treaty.WindowOf(treatytest.Founded.Add(time.Hour), 2*time.Second)
	for _, step := range []struct {
		complete treaty.Window
		tooSlow  bool
	}{{w, false}, {w + 10, false}, {w + 100, true}} {
		r.p.batches.through = step.complete
		f.noteCompleted()
		if at := r.p.Progress(); at.TooSlow() != step.tooSlow {
			t.Errorf("complete until %s, searched until %s: too slow %v, want %v", at.Complete, at.Searched,
				!step.tooSlow, step.tooSlow)
		}
	}
	f.skipEmptyWindows()
	if at := r.p.Progress(); at.TooSlow() {
		t.Errorf("too slow when there was nothing to search: %+v", at)
	}
}

// A backfill ends where the live search began, which then moves on. Would catch a node that takes the seconds between
// them for searched, and so denies an event in them.
func TestSecondsAfterAPartialBackfillAreAGap(t *testing.T) {
	const second = treaty.Time(time.Second)
	for until := minute + second; until < 2*minute; until += second {
		for _, liveFrom := range []treaty.Time{until + 2*second, 3 * minute} {
			l := newEventSearches()
			l.liveFrom = liveFrom
			l.backfills = map[span]*backfill{0: {until: minute}, 1: {until: until}, 2: {until: 3 * minute}}
			if l.covers(until, "AUT", 1) || len(l.requested[1]) == 0 {
				t.Fatalf("%s counts as searched, although the live search begins at %s", until, liveFrom)
			}
			if l.keepBackfill(1, &backfill{until: min(2*minute, liveFrom), seq: 9}); liveFrom > 2*minute &&
				!l.covers(until, "AUT", 1) {
				t.Fatalf("%s is still a gap after another backfill", until)
			}
		}
	}
}
