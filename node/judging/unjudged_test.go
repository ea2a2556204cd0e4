package judging

import (
	"testing"
	"time"

	"truceline/attribution/worldtest"
	"truceline/publish/events"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch dense fire that readers no longer see once the status has forgotten it or the node has restarted, and a
// single nation whose flood makes counts lower bounds.
func TestDenseFireOutlastsTheStatus(t *testing.T) {
	for want, flooding := range map[events.Shortfall][]treaty.Nation{"": {"BEL"}, events.ShortDense: {"BEL", "CZE"}} {
		r := newBenchOf(t, false, treatytest.New(7))
		defer func() { _ = r.db.Close() }()
		at := treatytest.Founded.Add(time.Hour)
		place, w := r.fix.Net.Accord.CoverageStops(treaty.DayOf(at))[75].Beside(0), treaty.WindowOf(at, 2*time.Second)
		for _, k := range flooding {
			r.reveal(k, w, noise(func(int) treaty.Position { return place }, w))
		}
		check := func(when string) {
			u := events.Unjudged{Dense: r.p.Unjudged().Dense}
			round := &events.Event{Time: at, Last: at, Position: place, Size: events.Size{Rounds: 1}}
			if got := u.Of(round); got != want {
				t.Errorf("%v, %s: %q, want %q", flooding, when, got, want)
			}
		}
		if err := r.p.cover.saveOverloads(); err != nil {
			t.Fatal(err)
		}
		r.quarter(at.Add(40*time.Hour), func(treaty.Nation) bool { return true })
		r.p.finder.forget(r.l.FinalLedgerTime())
		check("on the next day")
		r.p.cover = newCoverage(r.p.cfg, newOverloads(r.fix.Net))
		if err := r.p.cover.loadDense(); err != nil {
			t.Fatal(err)
		}
		check("after a restart")
	}
}

// The search keeps up, but an event is never assessed. Would catch a backlog of assessments that readers take for
// quiet, and a search that lags without their knowledge.
func TestBacklogIsUnjudged(t *testing.T) {
	r, start := hear(t, fire(worldtest.Howitzer, 1, 1))
	r.quarter(start.Add(10*time.Minute), func(treaty.Nation) bool { return true })
	check := func(when string, earliest treaty.Time) {
		r.p.noteUnfinished()
		if u := r.p.Unjudged(); !u.Lagging || u.Since < earliest || u.Since > start.Add(time.Second) {
			t.Errorf("%s: a shot at %s leaves %+v", when, start, u)
		}
	}
	check("before the first search", 0)
	r.searchThrough(start.Add(time.Minute))
	r.p.finder.markSearched(treaty.WindowOf(start.Add(10*time.Minute), 2*time.Second))
	check("before the assessment", start.Add(-time.Minute))
}
