package sim

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/publish/events"
	"truceline/publish/view"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// expectCount checks that the first nation's public site gives the same reason, or none, for the count of the only
// breach, on the event and on the day.
func (w *World) expectCount(when string, want events.Shortfall) {
	w.t.Helper()
	var list view.EventList
	err := json.Unmarshal(w.awaitPublic(0, "/v1/events?status=breach"), &list)
	if err != nil || len(list.Events) != 1 {
		w.t.Fatalf("%s: %d breaches: %v", when, len(list.Events), err)
	}
	e := list.Events[0]
	if e.Size != (events.Size{Rounds: 1, AtLeast: want}) {
		w.t.Errorf("%s: the size is %+v, want the reason %q", when, e.Size, want)
	}
	for _, path := range []string{"/", "/day/" + e.Time.Date(), "/event/" + e.ID.String()} {
		page := string(w.awaitPublic(0, path))
		for _, text := range []string{"at least 1 round", "Counts may be too low"} {
			if got := strings.Contains(page, text); got != (want != "") {
				w.t.Errorf("%s: %s says %q: %v", when, path, text, got)
			}
		}
	}
}

// exceedShare has one microphone of a nation report more sounds than a search considers.
func (w *World) exceedShare(i int, night *scenario.Run) {
	s := w.seats[i]
	heard := slices.IndexFunc(night.Feed[s.nation], func(item scenario.Timed) bool {
		return item.Detection.Modality == treaty.ModalityAcoustic && item.Detection.Arrival != nil
	})
	var sounds []scenario.Timed
	for k := range 2200 {
		d := night.Feed[s.nation][heard].Detection
		d.Time.Value, d.NativeID = w.now().Add(-time.Duration(k)*time.Millisecond), fmt.Sprint("noise ", k)
		sounds = append(sounds, scenario.Timed{At: w.now(), Detection: d})
	}
	w.sensors(s, sounds)
}

// A gun fires once, and then some nations exceed their shares beside it. Would catch a count that looks exact before
// judging has finished or after evidence was dropped, a quiet event that stays a lower bound, a single nation that
// casts doubt on a count, and a mark that a restart loses.
func TestCountIsALowerBound(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	for flooding, want := range map[int]events.Shortfall{1: "", 2: events.ShortDense} {
		t.Run(fmt.Sprint(flooding, " nations flood"), func(t *testing.T) {
			forEachSeed(t, func(t *testing.T, seed uint64) {
				w := New(t, Options{Seed: seed, Timing: realTiming, Accord: publishFindings, SteadyPower: true})
				w.StartAll()
				w.Ready()
				night := w.Play()
				for range 5 * 60 {
					if _, list := w.getPublic(0, "/v1/events?status=breach"); strings.Contains(string(list), `"lead"`) {
						break
					}
					time.Sleep(time.Second)
				}
				w.expectCount("at the first verdict", events.ShortPending)
				for i := range flooding {
					w.exceedShare(1+i, night)
				}
				time.Sleep(65 * time.Second)
				w.expectCount("a minute after the flood", want.Or(events.ShortPending))
				time.Sleep(9 * time.Minute)
				w.expectCount("after judging", want)
				w.Stop(0)
				w.Start(0)
				time.Sleep(2 * time.Minute)
				w.expectCount("after a restart", want)
				w.End()
			})
		})
	}
}
