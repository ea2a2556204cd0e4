package accuracy

import (
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"truceline/internal/fullset"
	"truceline/internal/recordings"
	"truceline/testnet/scenario"
)

// Would catch a condition that cannot be played or whose acts are not counted, and soundings that are left out without
// a word.
func TestConditions(t *testing.T) {
	fullset.InCI(t)
	rows, err := conditions(t.Context(), &run{Config: Config{Scenes: 1}})
	all := slices.Concat(fireConditions, droneConditions)
	if err != nil || len(rows) != 3*len(all)+1 {
		t.Fatalf("%d rows: %v", len(rows), err)
	}
	for i, c := range all {
		if named := rows[3*i]; !strings.HasPrefix(named.What, c.name) || named.N != 2 {
			t.Errorf("%s: %+v", c.name, named)
		}
		if wrong := rows[3*i+1]; !wrong.OK {
			expectOnlySplitAct(t, c)
		}
	}
	if last := rows[len(rows)-1]; last.OK || !strings.Contains(last.Note, "not measured") {
		t.Errorf("without recordings: %+v", last)
	}
}

// expectOnlySplitAct replays a condition's single act, which has a verdict that counts as wrong. That is acceptable only
// with liars, and only if the act's sole BREACH counts as a duplicate because an INCONCLUSIVE lies nearer to the act.
func expectOnlySplitAct(t *testing.T, c nightCondition) {
	for _, liars := range []bool{false, true} {
		s, err := c.scenario(0, 1)
		if err != nil {
			t.Fatal(err)
		}
		n, err := playReference(s, liars)
		if err != nil {
			t.Fatal(err)
		}
		table, breaches := n.score(), 0
		for _, row := range table.Rows {
			breaches += one(accuses(row))
		}
		if table.Count[scenario.ResultWrong] > 0 || table.Count[scenario.ResultTwice] > 0 && (!liars || breaches > 1) {
			t.Errorf("%s, liars %t: %d breaches, %v", c.name, liars, breaches, table.Count)
		}
	}
}

// Would catch a condition that plays the same night as another, and conditions of fire that differ in their rounds.
func TestConditionsDiffer(t *testing.T) {
	var nights []*scenario.Scenario
	for i, c := range slices.Concat(fireConditions, droneConditions) {
		s, err := c.scenario(1, actsPerNight)
		if err != nil || s.Check() != nil || len(s.Events)+len(s.Flights) != actsPerNight {
			t.Fatalf("%s: %v, %v", c.name, err, s.Check())
		}
		if slices.ContainsFunc(nights, func(o *scenario.Scenario) bool { return reflect.DeepEqual(o, s) }) {
			t.Errorf("%s repeats another condition", c.name)
		}
		if nights = append(nights, s); i < len(fireConditions) && !slices.Equal(s.Events, nights[0].Events) {
			t.Errorf("%s has other rounds", c.name)
		}
	}
}

// Would catch real soundings that are run together, or that the simulator refuses.
func TestRealSoundings(t *testing.T) {
	fullset.InCI(t)
	soundings, err := readSoundings(recordings.Path(t, "soundings_vienna/soundings.csv"))
	if err != nil || len(soundings) != 158 {
		t.Fatalf("%d soundings: %v", len(soundings), err)
	}
	s := scenario.Default()
	for i, levels := range soundings {
		if s.Sounding = levels; s.Check() != nil {
			t.Errorf("sounding %d: %v", i, s.Check())
		}
	}
	rows, err := underSoundings(t.Context(), &run{Config: Config{Scenes: 1, Data: recordings.Root(t)}})
	if err != nil || len(rows) != 4 || rows[0].N != 2 || !rows[1].OK || rows[3].N == 0 {
		t.Errorf("%+v: %v", rows, err)
	}
}

// Would catch a table of another shape that crashes the reader.
func TestSoundingsRefused(t *testing.T) {
	file := filepath.Join(t.TempDir(), "soundings.csv")
	for _, text := range []string{"height_m,temp_c\n0,4\n", "height_m,temp_c,wind_east_ms,wind_north_ms\n180,4,0,0\n"} {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := readSoundings(file); err == nil {
			t.Errorf("%q is taken", text)
		}
	}
}
