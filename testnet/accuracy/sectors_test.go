package accuracy

import (
	"slices"
	"testing"

	"truceline/attribution"
	"truceline/internal/fullset"
	"truceline/testnet/scenario"
	"truceline/testnet/trial"
	"truceline/treaty"
)

// sliceOfLine is the portion of the line that tests play: three sectors.
const sliceOfLine = 0.1

func playSectors(t *testing.T, c condition) *sectorNight {
	t.Helper()
	n, err := newSectorNight(1, sliceOfLine, c)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// Would catch a judge that applies the fault bound of all 35 nations to a stretch's few watchers, or that believes e
// liars or any number of outsiders.
func TestSectors(t *testing.T) {
	fullset.InCI(t)
	for _, c := range sectorConditions[:4] {
		n := playSectors(t, c)
		got := n.result()
		t.Logf("%s: %+v", c.name, got)
		if got.heavy.Shots < 4 || got.heavy.Right < got.heavy.Shots-1 || len(got.wrong) > 0 || got.believed > 0 {
			t.Errorf("%s: %+v", c.name, got)
		}
	}
}

// Would catch invented shots that are too implausible to test anything. They must be believed under an accord that
// makes the outsiders watchers.
func TestOutsidersAreConvincing(t *testing.T) {
	fullset.InCI(t)
	n := playSectors(t, sectorConditions[3])
	claimed := slices.DeleteFunc(n.ev, func(e attribution.Evidence) bool { return e.Detection.Sensor[:7] != "claimed" })
	a := *n.net.Accord
	a.Stretches = slices.Clone(a.Stretches)
	for i := range a.Stretches {
		a.Stretches[i].Watchers = treaty.ListOf(n.net.Nations()...)
	}
	net, err := treaty.NewNetwork(&a)
	if err != nil {
		t.Fatal(err)
	}
	judge, err := attribution.New(attribution.Config{Net: net})
	if err != nil {
		t.Fatal(err)
	}
	var got trial.Count
	verdicts, _ := trial.Verdicts(net, judge, claimed, new(treaty.LedgerFacts))
	for _, row := range scenario.Score(n.invented, verdicts).Rows {
		got.Take(row)
	}
	if got.Right <= got.Shots/2 {
		t.Errorf("of the invented shots: %+v", got)
	}
}

// Would catch more than e hostile watchers in a stretch, or too few stretches with exactly e for a meaningful result.
func TestHostileWatchers(t *testing.T) {
	s, err := scenario.Builtin("sectors")
	if err != nil {
		t.Fatal(err)
	}
	n := playSectors(t, sectorConditions[0])
	n.scenario = s
	n.chooseHostile()
	full := 0
	for _, c := range s.Sectors {
		hostile := slices.DeleteFunc(c.Watchers(), func(k int) bool { return !slices.Contains(n.hostile, k) })
		if len(hostile) > int(c.Resilience) {
			t.Errorf("sector %s: %v are hostile", c.ID, hostile)
		}
		if n.isFull(c) {
			full++
		}
	}
	if full < len(s.Sectors)/2 {
		t.Errorf("%d of %d sectors have e hostile watchers", full, len(s.Sectors))
	}
}

// Would catch a demo that decides fewer shots with 35 nations than with seven, or blames the other party.
func TestDemoOf35(t *testing.T) {
	fullset.InCI(t)
	var counts []trial.Count
	for _, nations := range []int{7, 35} {
		s := scenario.Default()
		if nations > 7 {
			s = s.WatchedBy(7)
		}
		n, err := nightOf(s, nations)
		if err != nil {
			t.Fatal(err)
		}
		var c trial.Count
		for _, row := range n.score().Rows {
			c.Take(row)
		}
		counts = append(counts, c)
	}
	t.Logf("with 7 and 35 nations: %+v", counts)
	if counts[1].Right < counts[0].Right || counts[1].Right < counts[1].Shots*3/4 || counts[1].Wrong > 0 {
		t.Errorf("with 7 nations %+v, with 35 %+v", counts[0], counts[1])
	}
}
