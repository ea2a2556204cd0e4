package cases

import (
	"testing"

	"truceline/attribution/worldtest"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// shotsAt returns n events at a longitude, each with one detection of its own.
func shotsAt(lonE7 int64, n int, score float64) (events []event) {
	for i := range n {
		events = append(events, event{
			Time: start, LatestArrival: start, Position: treaty.Position{LatE7: 48e7, LonE7: lonE7}, Score: score,
			ClassGuess: treaty.ClassShot, Members: []treaty.Ref{{Seal: treaty.Hash{byte(lonE7 / 1e7)}, Index: uint32(i)}},
		})
	}
	return events
}

// assessments returns the assessments that begin after a Tick, if there is room for n.
func (w *world) assessments(n int) (begun []*event) {
	w.machine.Step(w.now, Tick{})
	for _, effect := range w.machine.Step(w.now, WorkersFree{n}) {
		begun = append(begun, effect.(Assess).Event)
	}
	return begun
}

// One stretch is flooded with events of a higher score, and each search leaves time for one assessment. Would catch a
// queue by score alone, and turns that begin anew after each search.
func TestStretchesTakeTurns(t *testing.T) {
	w := newWorld(t, treatytest.NewWith(8, worldtest.TwoStretches), 0)
	far := 0
	for range 10 {
		w.machine.Step(w.now, EventsFound{Events: append(shotsAt(38e7, 100, 50), shotsAt(42e7, 1, 10)...)})
		if w.assessments(1)[0].Position.LonE7 == 42e7 {
			far++
		}
	}
	if far != 5 {
		t.Errorf("the quiet stretch got %d of 10 turns", far)
	}
}

// Would catch an event that is assessed twice at once, and a result that is used although the predecessor's notices or
// a new search arrived while it was computed.
func TestOutstandingAssessments(t *testing.T) {
	for name, c := range map[string]struct {
		meanwhile Input
		again     int
	}{
		"nothing":     {NextAnswer{}, 0},
		"notices":     {PredecessorKnown{}, 3},
		"next search": {EventsFound{Events: shotsAt(38e7, 3, 10)}, 3},
	} {
		w := newWorld(t, treatytest.New(4), 0)
		w.machine.Step(w.now, EventsFound{Events: shotsAt(38e7, 3, 10)})
		running := append(w.assessments(2), w.assessments(5)...)
		if len(running) != 3 {
			t.Fatalf("%d assessments of 3 events", len(running))
		}
		w.machine.Step(w.now, c.meanwhile)
		for _, e := range running {
			w.machine.Step(w.now, EventAssessed{e, Assessment{NothingToJudge: true, Phase: w.machine.phase(e)}})
		}
		if again := len(w.assessments(5)); again != c.again {
			t.Errorf("%s: %d events are assessed again, want %d", name, again, c.again)
		}
	}
}
