package sim

import (
	"slices"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/node"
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
			if _, err := w.seats[i].node.Member().Submit(t.Context(), &treaty.Request{Party: "A", Text: "Guns."}); err != nil {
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

// An incident without a quorum can be amended only after its deadline. Would catch a quiet network that adds up to a
// heartbeat to that wait.
func TestIncidentsExpireOnQuietNetwork(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		abstain := func(*World, int) node.Tamper { return shirker{} }
		w := New(t, Options{
			Seed: seed, Timing: realTiming, Hostile: map[int]func(*World, int) node.Tamper{2: abstain, 3: abstain},
		})
		defer w.Close()
		w.StartAll()
		w.Ready()
		w.playStatuses(20*time.Second, 10*time.Second, 0)
		time.Sleep(20 * time.Second)
		time.Sleep(untilNextMinute() + 5*time.Second) // the statuses are sealed
		var seal treaty.Hash
		for _, entry := range w.entries(0) {
			if r, err := treaty.ParseRecord(entry); err == nil && r.Seal != nil && r.Seal.Count >= 2 {
				seal = r.ID
			}
		}

		var deadlines []treaty.Time
		for i := range uint32(2) {
			time.Sleep(15 * time.Second)
			for k := range w.seats { // moves ledger time, and so the deadline, away from a heartbeat
				w.SubmitFinal(k, "All is quiet.", time.Minute)
			}
			in := &treaty.Incident{
				Time: w.now(), Class: treaty.ClassUndetermined,
				Cites: treaty.NewCites([]treaty.Ref{{Seal: seal, Index: i}}),
			}
			if _, err := w.seats[0].node.Member().SubmitFinal(t.Context(), in); err != nil {
				t.Fatal(err)
			}
			deadlines = append(deadlines, w.now().Add(w.Net.Accord.Policy.Deadline()))
		}
		for i, deadline := range deadlines {
			time.Sleep(w.until(deadline.Add(5 * time.Second)))
			expired := 0
			for _, v := range w.Verdicts(0) {
				if slices.Contains(v.Verdict.Reasons, treaty.ReasonDeadline) {
					expired++
				}
			}
			if expired != i+1 {
				t.Errorf("5 s after deadline %d, %d incidents have expired", i+1, expired)
			}
		}
	})
}
