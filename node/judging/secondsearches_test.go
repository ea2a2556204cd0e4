package judging

import (
	"testing"
	"time"

	"truceline/attribution"
	"truceline/attribution/worldtest"
	"truceline/node/judging/search"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Two stretches have suspicions in two periods, and the first second search of one stretch never ends. Would catch a
// node that lets the other stretch wait for it, or gives the stalled stretch a further worker.
func TestStalledSecondSearchDelaysNoOtherStretch(t *testing.T) {
	w := twoFronts(24, fire(worldtest.Howitzer, 4, 60))
	r := hearWorld(t, treatytest.NewWith(8, worldtest.TwoStretches), w)
	f := r.p.finder
	r.searchThrough(w.Start.Add(2 * time.Minute))
	first := search.PeriodOf(w.Start)
	f.queuePeriod(first, &f.lastLive)
	f.queuePeriod(first+1, &f.lastLive)

	grounds := func(search.Period) (*treaty.LedgerFacts, []*treaty.Assessment, bool) {
		return new(treaty.LedgerFacts), nil, true
	}
	var stalled *judgeJob
	finished := map[treaty.Area]int{}
	runAll := func() {
		for f.startSecondSearches(grounds); len(f.jobs) > 0; f.startSecondSearches(grounds) {
			switch job := <-f.jobs; {
			case job.second == nil:
			case job.second.listsAreas:
				f.finish(f.runGuarded(job))
			case stalled == nil:
				stalled = &job
			default:
				finished[job.second.area]++
				f.finish(f.runGuarded(job))
			}
		}
	}
	if runAll(); stalled == nil || len(finished) != 1 || finished[stalled.second.area] > 0 {
		t.Fatalf("while one stretch is stalled, these searches end: %v", finished)
	}
	for _, n := range finished {
		if n != 2 {
			t.Errorf("the other stretch has had %d searches, want 2", n)
		}
	}
	if got := f.second.unfinished(); len(got) != 2 {
		t.Errorf("periods %v are unfinished, want both", got)
	}
	f.finish(f.runGuarded(*stalled))
	if runAll(); len(f.second.unfinished()) > 0 {
		t.Errorf("after the stall, periods %v are unfinished", f.second.unfinished())
	}
}

// Two stretches find events with the same time. Would catch an order that depends on which search ended first.
func TestSecondEventsHaveOneOrder(t *testing.T) {
	watches := treaty.NewWatchMap(treatytest.NewWith(8, worldtest.TwoStretches).Net.Accord)
	foundAt := func(lonE7 int64) *secondEvents {
		at := treaty.Position{LatE7: 48e7, LonE7: lonE7}
		return &secondEvents{area: watches.AreaOf(at, treatytest.Founded), events: []attribution.Event{{Position: at}}}
	}
	west, east := foundAt(38e7), foundAt(42e7)
	one, other := secondSearches{found: []*secondEvents{west, east}}, secondSearches{found: []*secondEvents{east, west}}
	if a, b := one.events()[0].Position, other.events()[0].Position; a != b {
		t.Errorf("the first event is at %v or at %v", a, b)
	}
}
