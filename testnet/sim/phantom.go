package sim

import (
	"strings"
	"time"

	"truceline/testnet/scenario"
	"truceline/treaty"
)

// checkPhantoms plays the scenario to a healed network if a hostile nation has the behaviour "phantom", that is, claims
// microphones that do not exist. Every breach must get a verdict, though other hostile behaviours may leave that
// verdict INCONCLUSIVE.
func (w *World) checkPhantoms(cast map[int]string) {
	w.t.Helper()
	phantoms := false
	for _, text := range cast {
		phantoms = phantoms || strings.Contains(text, "phantom")
	}
	if !phantoms {
		return
	}
	night := w.Play()
	w.playing.Wait()
	time.Sleep(night.Ends.Sub(treaty.TimeOf(time.Now())) + 30*time.Second)
	w.Settle(5 * time.Minute)
	for _, i := range w.honest() {
		if table := scenario.Score(night.Truth, w.standing(i)); !table.OK() || table.Count[scenario.ResultMissed] > 0 {
			w.t.Errorf("%s misses or invents a breach among ghost microphones:\n%s", w.seats[i].nation, table)
		}
	}
}
