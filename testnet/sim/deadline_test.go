package sim

import (
	"testing"
	"time"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Without detections, the nations seal only once a minute. Would catch a consultation's deadline that passes in the
// ledger only at the next heartbeat: an answer filed meanwhile would count as timely.
func TestDeadlinesOnQuietNetwork(t *testing.T) {
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed, Timing: realTiming, Fixture: treatytest.NewWith(4, func(a *treaty.Accord) {
			treatytest.ConsultingNewest(a)
			a.Answers = &treaty.Answers{FirstNs: int64(100 * time.Second), FullNs: int64(140 * time.Second)}
		})})
		w.StartAll()
		w.Ready()
		for i := range w.Net.F + 1 {
			if _, err := w.seats[i].node.Submit(t.Context(), &treaty.Request{Party: "A", Text: "Guns."}); err != nil {
				t.Fatal(err)
			}
		}
		a := &accord{World: w}
		w.Wait("consulting", time.Minute, func() bool { return len(a.consultations()) > 0 })
		opened := a.consultations()[0]
		for _, step := range []struct {
			deadline treaty.Time
			event    treaty.ConsultationEvent
		}{{opened.FirstDeadline, treaty.EventFirst}, {opened.FullDeadline, treaty.EventFull}} {
			time.Sleep(w.until(step.deadline.Add(5 * time.Second)))
			events := a.consultations()[0].Events
			if last := events[len(events)-1]; last.Event != step.event {
				t.Errorf("5 s after the deadline, %s has not happened: %s", step.event, last.Summary)
			}
		}
		w.End()
	})
}
