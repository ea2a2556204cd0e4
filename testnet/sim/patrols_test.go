package sim

import (
	"fmt"
	"net/http"
	"net/url"
	"testing"
	"time"

	"truceline/attribution/ground"
	"truceline/internal/fullset"
	"truceline/node/operator"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// Patrols of four nations pass a howitzer in the withdrawal zone, minutes apart, and report it from their phones. One
// report is sent late. Would catch reports that never become a breach, and a second breach for the same weapon.
func TestPatrolsReportAHowitzer(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	patrolsReport(t, "artillery", treaty.ClassArtillery, "A")
}

// Would catch the holder of the ground being accused of a tank that may be an invader's.
func TestPatrolsReportATank(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	patrolsReport(t, "tank", treaty.ClassTank, "")
}

func patrolsReport(t *testing.T, what string, class treaty.EventClass, named treaty.Party) {
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed, Timing: realTiming, Nations: 4, Accord: func(a *treaty.Accord) {
			a.Policy.Rules = 2
			for i := range a.Clauses {
				if a.Clauses[i].Act == treaty.ActPresence {
					a.Clauses[i].Classes = []treaty.EventClass{class}
				}
			}
		}})
		w.StartAll()
		w.Ready()
		gun := ground.Shifted(w.Net.Accord.Lines[0].Vertices[1], 0, 2000, 0)
		report := func(nation int, ago time.Duration, east, north float64, direction string) {
			var link operator.InviteMade
			w.operator(nation, http.MethodPost, "/v1/invites", nil, map[string]string{"name": "patrol"}, &link)
			at, post := time.Now().UTC().Add(-ago), ground.Shifted(gun, east, north, 0)
			w.operator(nation, http.MethodPost, link.Path, url.Values{
				"id": {fmt.Sprintf("%032x", nation)}, "lat": {degrees(post.LatE7)}, "lon": {degrees(post.LonE7)},
				"date": {at.Format(time.DateOnly)}, "from": {at.Format("15:04")}, "offset": {"Z"},
				"what": {what}, "fire": {"none"}, "observation": {"saw"}, "certainty": {"sure"},
				"direction": {direction}, "distance": {"500"},
			}, nil, nil)
		}
		breaches := func() (found []scenario.Judged) {
			for _, v := range w.standing(0) {
				if v.Outcome == treaty.Breach {
					found = append(found, v)
				}
			}
			return found
		}
		report(0, 0, -450, 0, "95")
		time.Sleep(5 * time.Minute)
		report(1, 0, 600, 30, "265")
		time.Sleep(5 * time.Minute)
		if found := breaches(); len(found) != 0 {
			t.Fatalf("two nations made a breach: %+v", found)
		}
		report(2, 7*time.Minute, 0, 400, "184")
		time.Sleep(3 * time.Minute)
		if all := w.standing(0); len(all) != 1 || all[0].Party != named || all[0].Class != class {
			t.Fatalf("verdicts %+v", all)
		}
		report(3, 0, -520, 0, "88")
		time.Sleep(3 * time.Minute)
		if all := w.standing(0); len(all) != 1 {
			t.Errorf("%d verdicts on one weapon", len(all))
		}
		w.End()
	})
}
