package sim

import (
	"strings"
	"testing"
	"time"

	"truceline/internal/fullset"
)

// A nation loses power just as another proposes a shot, and restarts after the verdict. Would catch a node that
// proposes from the ledger on its disk before it has caught up: the tally accepts such an incident if it cites little,
// or amends, and the shot then has an INCONCLUSIVE verdict beside its BREACH.
func TestRestartedNodeProposesNothingOld(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed})
		w.StartAll()
		w.Ready()
		night := w.Play()
		proposals := func(by string) int { return strings.Count(w.log.String(), `"incident proposed" nation=`+by) }
		for proposals("") == 0 {
			if w.now() > night.Ends {
				t.Fatal("no nation has logged a proposal")
			}
			time.Sleep(20 * time.Millisecond)
		}
		late := 0
		for late == w.Leader() || proposals(string(w.seats[late].nation)) > 0 {
			late++
		}
		w.PowerCut(late)
		time.Sleep(25 * time.Second)
		w.Start(late)
		time.Sleep(20 * time.Second)
		if proposals(string(w.seats[late].nation)) > 0 || len(w.Verdicts(late)) != 1 {
			t.Errorf("%s has proposed the judged shot again, or lacks its verdict", w.seats[late].nation)
		}
		w.End()
	})
}
