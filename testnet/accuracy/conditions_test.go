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
	"truceline/testnet/feed"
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
		if named, wrong := rows[3*i], rows[3*i+1]; !strings.HasPrefix(named.What, c.name) || named.N != 2 || !wrong.OK {
			t.Errorf("%s: %+v, %+v", c.name, named, wrong)
		}
	}
	if last := rows[len(rows)-1]; last.OK || !strings.Contains(last.Note, "not measured") {
		t.Errorf("without recordings: %+v", last)
	}
}

// Would catch a condition that plays the same night as another, and conditions of fire that differ in their rounds.
func TestConditionsDiffer(t *testing.T) {
	var nights []*feed.Scenario
	for i, c := range slices.Concat(fireConditions, droneConditions) {
		s, err := c.scenario(1, actsPerNight)
		if err != nil || s.Check() != nil || len(s.Events)+len(s.Flights) != actsPerNight {
			t.Fatalf("%s: %v, %v", c.name, err, s.Check())
		}
		if slices.ContainsFunc(nights, func(o *feed.Scenario) bool { return reflect.DeepEqual(o, s) }) {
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
	s := feed.Default()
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
