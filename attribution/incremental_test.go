package attribution

import (
	"math"
	"testing"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// TestAssociateAgain catches an incremental search that loses, duplicates or misplaces events. Ten minutes of evidence
// arrive window by window, and one nation's arrives a minute late.
func TestAssociateAgain(t *testing.T) {
	inCIOrRoster(t)
	t.Parallel()
	j := newJudge(t, 7, nil)
	w := worldtest.New(5, 7, 60, 100_000, 6_000)
	w.Weather(15_000)
	n := 0
	for range 90 {
		n += w.Shoot((w.Rand.Float64()-0.5)*100_000, (w.Rand.Float64()*2-1)*8_000, 540*w.Rand.Float64(),
			worldtest.Howitzer, nil)
	}
	w.Clutter(n/5, 600)
	all := of(w.Evidence)
	whole := j.Associate(all)

	var last []Event
	late := w.Nation(2)
	comes := func(e *Evidence) treaty.Time {
		at := e.Detection.Time.Value
		if e.Nation == late && at > w.Start+200e9 && at < w.Start+260e9 {
			return at + 60e9
		}
		return at
	}
	kept := 0
	for now := w.Start; now < w.Start+660e9; now += 10e9 {
		var here []Evidence
		since := now + 10e9
		for i := range all {
			if e := &all[i]; e.Detection.Status != nil || comes(e) < now+10e9 {
				here = append(here, *e)
				if e.Detection.Status == nil && comes(e) >= now {
					since = min(since, e.Detection.Time.Value)
				}
			}
		}
		found := j.Prepare(here).AssociateAgain(last, since)
		for i := range last {
			for k := range found {
				if found[k].Time == last[i].Time && found[k].Position == last[i].Position {
					kept++
					break
				}
			}
		}
		last = found
	}
	same := 0
	for i := range whole {
		for k := range last {
			if event.Within(whole[i].Time, last[k].Time, 300*time.Millisecond) &&
				apart(whole[i].Position, last[k].Position) < 100 {
				same++
				break
			}
		}
	}
	if len(whole) < 80 || len(last) > len(whole)+1 || same < len(whole)-2 {
		t.Errorf("%d events found at once, %d window by window, %d the same", len(whole), len(last), same)
	}
	if kept < 1000 {
		t.Errorf("%d times an event stood as it was: nothing was settled", kept)
	}
}

// apart returns the distance between two positions, in metres.
func apart(a, b treaty.Position) float64 {
	east, north, _ := ground.Offset(a, b)
	return math.Hypot(east, north)
}
