package testnet_test

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/attribution"
	"truceline/internal/fullset"
	"truceline/testnet/scenario"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// rolling is the maximum age of an event that a node's search still finds. The node keeps evidence for travel longer,
// because the far arrivals of an event would look like a separate event without its near ones.
const rolling, travel = 150 * time.Second, 50 * time.Second

// judgement is one assessment with its event, which hold details that a verdict lacks.
type judgement struct {
	scenario.Judged
	a treaty.Assessment
	e attribution.Event
}

// judgeNight judges a whole scenario as a node does, but without a network. After each window it associates the
// evidence that a node would still hold, and assesses each event once, as soon as its last sound has arrived.
func judgeNight(t testing.TB, seed uint64, nations int) ([]scenario.Event, []judgement) {
	t.Helper()
	s := scenario.Default()
	s.Seed = seed
	acc, err := s.Accord(treatytest.Accord(nations, nil).Members, treaty.TimeOf(s.Start.Add(-time.Hour)))
	if err != nil {
		t.Fatal(err)
	}
	net, err := treaty.NewNetwork(acc)
	if err != nil {
		t.Fatal(err)
	}
	j, err := attribution.New(attribution.Config{Net: net})
	if err != nil {
		t.Fatal(err)
	}
	night, err := s.Play(net.Nations())
	if err != nil {
		t.Fatal(err)
	}
	type item struct {
		at treaty.Time
		ev attribution.Evidence
	}
	var items []item
	for _, n := range slices.Sorted(maps.Keys(night.Feed)) {
		for i := range night.Feed[n] {
			d := &night.Feed[n][i]
			items = append(items, item{d.At, attribution.Evidence{
				Ref: treaty.Ref{Seal: treaty.HashOf([]byte(n)), Index: uint32(i)}, Nation: n, Detection: &d.Detection,
				Independent: true,
			}})
		}
	}
	slices.SortStableFunc(items, func(a, b item) int { return int(a.at.Sub(b.at)) })

	window := acc.Policy.Window()
	var held []attribution.Evidence
	var events []attribution.Event
	var out []judgement
	next := 0
	for now := treaty.TimeOf(s.Start); now < night.Ends.Add(2*time.Minute); now = now.Add(window) {
		fresh := false
		for ; next < len(items) && items[next].at <= now; next++ {
			if e := items[next].ev; e.Detection.Status != nil { // keep only the latest status of each sensor
				held = slices.DeleteFunc(held, func(o attribution.Evidence) bool {
					return o.Detection.Status != nil && o.Nation == e.Nation && o.Detection.Sensor == e.Detection.Sensor
				})
			}
			held = append(held, items[next].ev)
			fresh = true
		}
		held = slices.DeleteFunc(held, func(e attribution.Evidence) bool {
			return e.Detection.Status == nil && e.Detection.Time.Value < now.Add(-rolling-travel)
		})
		if fresh {
			events = j.Associate(held)
		}
		for _, e := range events {
			known := slices.ContainsFunc(out, func(x judgement) bool {
				return j.Match(e, treaty.NewCites(x.e.Members)) >= 0.5
			})
			if e.Time < now.Add(-rolling) || e.LatestArrival > now || known {
				continue
			}
			a := j.Assess(held, e)
			if err := a.Check(); err != nil {
				t.Errorf("seed %d, %d nations: an assessment breaks its own rules: %v", seed, nations, err)
				continue
			}
			out = append(out, judgement{a: a, e: e, Judged: scenario.Judged{
				ID: fmt.Sprint(len(out)), Outcome: a.Finding, Party: a.Party, Clause: a.Clause, Class: a.Class,
				Time: a.Time, Position: a.Position,
			}})
		}
	}
	return night.Truth, out
}

// nights returns the seeds to play, by number of nations. The default seeds are not a fair sample: on them, a judge
// with wider class densities made false accusations. TRUCELINE_NIGHTS=1-8 plays that range of seeds with 4, 7 and 11
// nations; 1-40 takes half an hour.
func nights(t testing.TB) map[int][]uint64 {
	if want := os.Getenv("TRUCELINE_NIGHTS"); want != "" {
		var first, last uint64
		if _, err := fmt.Sscanf(want, "%d-%d", &first, &last); err != nil || first > last {
			t.Fatalf("TRUCELINE_NIGHTS is %q: it is the first and the last seed, such as 1-8", want)
		}
		var all []uint64
		for seed := first; seed <= last; seed++ {
			all = append(all, seed)
		}
		return map[int][]uint64{4: all, 7: all, 11: all}
	}
	if !fullset.On() {
		return map[int][]uint64{7: {4}}
	}
	return map[int][]uint64{4: {2, 7}, 7: {4}}
}

// Would catch a judge that makes a false accusation in the demo's scenario, or that is so cautious that it leaves many
// decidable events open.
func TestJudgedNight(t *testing.T) {
	fullset.InCI(t)
	if testing.Short() {
		t.Skip("a night of pure functions: the race detector finds nothing there, and takes minutes")
	}
	plays := nights(t)
	for _, n := range slices.Sorted(maps.Keys(plays)) {
		t.Run(fmt.Sprintf("%d nations", n), func(t *testing.T) {
			sum := map[scenario.Result]int{}
			class, coarse, matched := 0, 0, 0
			for _, seed := range plays[n] {
				truth, js := judgeNight(t, seed, n)
				verdicts := make([]scenario.Judged, len(js))
				for i := range js {
					verdicts[i] = js[i].Judged
				}
				table := scenario.Score(truth, verdicts)
				t.Logf("seed %d: %s", seed, table.Summary())
				for k, v := range table.Count {
					sum[k] += v
				}
				class, coarse, matched = class+table.ClassRight, coarse+table.ClassCoarse, matched+table.Matched
				for _, r := range table.Rows {
					logRow(t, r, js)
				}
				if table.Count[scenario.ResultWrong] > 0 {
					t.Errorf("seed %d, %d nations: a verdict reports a breach that did not happen:\n%s", seed, n,
						table)
				}
			}
			t.Logf("all seeds: %v; class right %d, coarser %d of %d", sum, class, coarse, matched)
			if k := sum[scenario.ResultTwice]; k > 0 {
				t.Errorf("%d nations: %d breaches were found a second time", n, k)
			}
			right, all := sum[scenario.ResultRight], 0
			for _, r := range []scenario.Result{
				scenario.ResultRight, scenario.ResultUndecided, scenario.ResultDenied,
				scenario.ResultMissed,
			} {
				all += sum[r]
			}
			if right*100 < all*leastRight {
				t.Errorf("%d nations: %d of %d events judged rightly, at least %d %% expected", n, right, all,
					leastRight)
			}
		})
	}
}

// leastRight is the minimum percentage of events that must be judged correctly.
const leastRight = 80

// logRow logs a row that was judged incorrectly, with the assessment's reasons.
func logRow(t testing.TB, r scenario.Row, js []judgement) {
	t.Helper()
	if r.Result == scenario.ResultQuiet || r.Result == scenario.ResultUnseen ||
		r.Result == scenario.ResultRight && (r.Class || r.Coarse) {
		return
	}
	var b strings.Builder
	fmt.Fprintf(&b, "  %-9s", r.Result)
	if e := r.Event; e != nil {
		fmt.Fprintf(&b, " %s %s, %.0f m from the line, heard by %d sensors of %d nations;", e.ID, e.Class, e.LineM,
			e.Heard, e.Nations)
	}
	if r.Verdict == nil {
		t.Log(b.String())
		return
	}
	for i := range js {
		if x := &js[i]; x.ID == r.Verdict.ID {
			fmt.Fprintf(&b, " -> %s %s %.3f %v, %.0f m off, %d members, %d nations, misfit %.1f, score %.0f, control %v",
				x.a.Finding, x.a.Class, x.a.Likelihood.Float(), x.a.Reasons, r.ErrorM, len(x.e.Members),
				len(x.e.Nations), x.e.Misfit,
				x.e.Score, x.a.Control)
		}
	}
	t.Log(b.String())
}
