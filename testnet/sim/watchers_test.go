package sim

import (
	"slices"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Four nations watch the line. The three others claim microphones there, and report a gun of the other side. Would
// catch a network in which these outsiders can invent a breach, or raise the local fault bound e until the true breach
// is undecided.
func TestOutsiders(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		watchers := treatytest.Names[:4]
		w := New(t, Options{Nations: 7, Seed: seed, Accord: func(a *treaty.Accord) {
			a.Policy.Rules = 2
			a.Stretches = []treaty.Stretch{{ID: "all", ToMm: 1e9, Watchers: treaty.ListOf(watchers...), Microphones: 100}}
		}})
		w.StartAll()
		w.Ready()
		s := *w.Scenario
		s.Start, s.Duration = time.Now().Add(time.Second), 90*time.Second
		truth, err := s.Play(watchers)
		if err != nil {
			t.Fatal(err)
		}
		lie, err := s.OtherSide().Play(treatytest.Names[4:8]) // a scenario needs four; the last is not a member
		if err != nil {
			t.Fatal(err)
		}
		for _, seat := range w.seats {
			w.playing.Go(func() { w.sensors(seat, slices.Concat(truth.Feed[seat.nation], lie.Feed[seat.nation])) })
		}
		w.playing.Wait()
		w.Settle(time.Minute)
		verdicts := w.Verdicts(6)
		if len(verdicts) != 1 {
			t.Fatalf("%d verdicts, want one", len(verdicts))
		}
		if v := verdicts[0].Verdict; v.Outcome != treaty.Breach || v.Party != "B" || v.Resilience != 1 ||
			!slices.Equal(v.Independent, watchers) {
			t.Errorf("%+v", v)
		}
		w.End()
	})
}
