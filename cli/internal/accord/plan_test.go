package accord

import (
	"bytes"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	ucli "github.com/urfave/cli/v2"

	"truceline/internal/exit"
	"truceline/internal/fullset"
	"truceline/testnet/plan"
)

const (
	exampleAccord  = "../../../docs/examples/plan-accord.yaml"
	exampleSensors = "../../../docs/examples/plan-sensors.csv"
)

func runPlan(t *testing.T, args ...string) (string, error) {
	t.Helper()
	var out bytes.Buffer
	app := &ucli.App{Writer: &out, ErrWriter: io.Discard, Commands: []*ucli.Command{planCommand()}}
	err := app.RunContext(t.Context(), append([]string{"truceline", "plan"}, args...))
	return out.String(), err
}

// edited returns the path of a copy of file with replacements applied. pairs alternates patterns and their
// replacements.
func edited(t *testing.T, file string, pairs ...string) string {
	t.Helper()
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for pair := range slices.Chunk(pairs, 2) {
		b = regexp.MustCompile("(?m)"+pair[0]).ReplaceAll(b, []byte(pair[1]))
	}
	path := filepath.Join(t.TempDir(), filepath.Base(file))
	if err := os.WriteFile(path, b, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// Would catch a plan that ignores the layout: it predicts verdicts where two watchers are missing, counts a
// non-watcher's microphones, or advises more microphones for nations that already have some there.
func TestPlanFindsTheHole(t *testing.T) {
	fullset.InCI(t)
	// In the east, FIN's and IRL's microphones now belong to a nation that does not watch there.
	sensors := edited(t, exampleSensors, "FIN|IRL", "SWE")
	out, err := runPlan(t, "--json", "--shots", "4", "--add", "30", exampleAccord, sensors)
	if err != nil {
		t.Fatal(err)
	}
	var r plan.Report
	if err := json.Unmarshal([]byte(out), &r); err != nil || len(r.Stretches) != 2 || len(r.Advice) == 0 {
		t.Fatalf("%v: %s", err, out)
	}
	west, east := r.Stretches[0], r.Stretches[1]
	if west.Weapons[0].Right+west.Weapons[1].Right < 7 || east.Weapons[1].Right+east.Weapons[2].Right > 1 {
		t.Errorf("west %+v, east %+v", west.Weapons, east.Weapons)
	}
	if *west.Trust != (plan.Trust{Resilience: 1, Invent: 3, Hide: 2}) || east.Trust.Hide != 0 {
		t.Errorf("west %+v, east %+v", west.Trust, east.Trust)
	}
	if all := strings.Join(r.Warnings, "\n"); east.Microphones["SWE"] > 0 || !strings.Contains(all, "does not watch") ||
		!strings.Contains(all, "FIN, IRL") {
		t.Errorf("microphones %v, warnings %q", east.Microphones, all)
	}
	best := r.Advice[0]
	if best.Stretch != "east" || best.Add[0].Nation != "FIN" || best.After.Right < best.Before.Right+2 {
		t.Errorf("the best advice is %+v", best)
	}
}

// Would catch a plan that predicts that microphones attribute distant guns, advises radars that do not help once added,
// or treats plain recorders as classifiers.
func TestPlanReach(t *testing.T) {
	fullset.InCI(t)
	run := func(shots, sensors string) (r plan.Report) {
		t.Helper()
		out, err := runPlan(t, "--json", "--shots", shots, "--add", "1", exampleAccord, sensors)
		if err != nil || json.Unmarshal([]byte(out), &r) != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return r
	}
	farRight := func(distances []plan.Distance) (n int) {
		for _, d := range distances[3:] { // from 15 km on
			n += d.Right
		}
		return n
	}
	r := run("2", exampleSensors)
	if guns := r.Reach[0]; guns.Km < 3 || farRight(guns.Distances) > 0 ||
		guns.KmWithRadars == nil || len(r.AddRadars) < 20 {
		t.Fatalf("without radars: %+v, advised %d", guns, len(r.AddRadars))
	}
	if with := r.Reach[0].DistancesWithRadars; len(with) != 6 || farRight(with) == 0 {
		t.Errorf("the report does not show what the advised radars give: %+v", with)
	}
	rows := "sensor,nation,lat,lon,kind\n"
	for _, site := range r.AddRadars {
		rows += fmt.Sprintf("r,%s,%f,%f,Weapon radar\n", site.Nation, site.Lat, site.Lon)
	}
	r = run("3", edited(t, exampleSensors, "^sensor,.*\n", rows))
	// Two thirds of the nine distant guns must be named. Without radars none is.
	if farRight(r.Reach[0].Distances) < 6 || len(r.AddRadars) > 0 {
		t.Errorf("with the advised radars: %+v, advised %d", r.Reach[0], len(r.AddRadars))
	}
	out, err := runPlan(t, "--shots", "1", "--add", "0", exampleAccord,
		edited(t, exampleSensors, `(\d)$`, "$1,no", ",lon$", ",lon,classifier"))
	if err != nil || !strings.Contains(out, "Recorders alone") || !regexp.MustCompile(`guns +nowhere`).MatchString(out) {
		t.Errorf("%v: %s", err, out)
	}
}

// Would catch a report that is too wide or differs between two runs, a name that is not escaped in the SVG map, and
// simulated detections that the judge ignores under a real accord without watchers.
func TestPlanTextAndMap(t *testing.T) {
	fullset.InCI(t)
	accord := edited(t, exampleAccord, "Planning example", `"<script>&"`, "rules: 2", "rules: 1",
		"exercise: true", "exercise: false", "EXERCISE.", "", `^stretches:\n.*\n.*\n`, "")
	file := filepath.Join(t.TempDir(), "map.svg")
	args := []string{"--shots", "1", "--add", "0", "--svg", file, accord, exampleSensors}
	out, err := runPlan(t, args...)
	if again, _ := runPlan(t, args...); err != nil || again != out {
		t.Fatalf("%v:\n%s\n%s", err, out, again)
	}
	if !regexp.MustCompile(`km 0-50 +guns +1 +100 %`).MatchString(out) || !strings.Contains(out, "names no watchers") {
		t.Error(out)
	}
	for line := range strings.SplitSeq(out, "\n") {
		if utf8.RuneCountInString(line) > 80 {
			t.Errorf("too wide: %s", line)
		}
	}
	svg, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var page struct {
		Title string `xml:"title"`
	}
	if err := xml.Unmarshal(svg, &page); err != nil || !strings.HasPrefix(page.Title, "<script>&") {
		t.Errorf("the map's title is %q: %v", page.Title, err)
	}
}

// Would catch invalid input that gives a table of zeros, or exit code 1, instead of an error that names the cause.
func TestPlanRefuses(t *testing.T) {
	for want, args := range map[string][]string{
		"swapped":           {exampleAccord, edited(t, exampleSensors, "lat,lon", "lon,lat")},
		"no line":           {"--at", "2020-01-01T00:00:00Z", exampleAccord, exampleSensors},
		"no clause forbids": {edited(t, exampleAccord, "within: 30km", "within: 100m"), exampleSensors},
		"no column nation":  {exampleAccord, exampleAccord},
		"use 1 to":          {"--shots", "0", exampleAccord, exampleSensors},
	} {
		_, err := runPlan(t, args...)
		var failure *exit.Error
		if !errors.As(err, &failure) || failure.Code != exit.Usage || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// Would catch transmitting hours that do not reach the simulation, or whose absence the report does not mention.
func TestPlanTransmitHours(t *testing.T) {
	fullset.InCI(t)
	run := func(hours string) (far int, warnings string) {
		t.Helper()
		rows := "sensor,nation,lat,lon,kind,transmit_hours\n"
		for _, nation := range []string{"POL", "CAN", "ITA", "NOR", "FIN", "IRL"} {
			for i := range 16 {
				rows += fmt.Sprintf("r,%s,%f,%f,weapon radar,%s\n", nation, 45.12+0.16*float64(i%2), 61+0.06*float64(i), hours)
			}
		}
		var r plan.Report
		out, err := runPlan(t, "--json", "--shots", "1", "--add", "0", exampleAccord, edited(t, exampleSensors, "^sensor,.*\n", rows))
		if err != nil || json.Unmarshal([]byte(out), &r) != nil {
			t.Fatalf("%v: %s", err, out)
		}
		for _, d := range slices.Concat(r.Reach[0].Distances[3:], r.Reach[1].Distances[3:]) { // from 15 km on
			far += d.Right
		}
		return far, strings.Join(r.Warnings, "\n")
	}
	if far, warnings := run(""); far < 3 || !strings.Contains(warnings, "transmit_hours") {
		t.Errorf("without hours: %d far shots are named; warnings: %s", far, warnings)
	}
	if far, warnings := run("0:05"); far > 0 || strings.Contains(warnings, "transmit_hours") {
		t.Errorf("with five minutes a day: %d far shots are named; warnings: %s", far, warnings)
	}
}

// Would catch a plan that promises distant guns although one silent watcher hides them all.
func TestPlanShowsWhatSilenceCosts(t *testing.T) {
	fullset.InCI(t)
	rows := "sensor,nation,lat,lon,kind\n"
	for _, nation := range []string{"POL", "NOR"} {
		for i := range 16 {
			rows += fmt.Sprintf("r,%s,%f,%f,weapon radar\n", nation, 45.12+0.16*float64(i%2), 61+0.06*float64(i))
		}
	}
	var r plan.Report
	out, err := runPlan(t, "--json", "--shots", "1", "--add", "1", exampleAccord, edited(t, exampleSensors, "^sensor,.*\n", rows))
	if err != nil || json.Unmarshal([]byte(out), &r) != nil {
		t.Fatalf("%v: %s", err, out)
	}
	var honest, silent, advised int
	for _, reach := range r.Reach[:2] {
		for i, d := range reach.Distances[3:] { // from 15 km on
			honest, silent = honest+d.Right, silent+d.Silent.Right
			advised += reach.DistancesWithRadars[3+i].Silent.Right
		}
	}
	if honest == 0 || silent > 0 || advised == 0 {
		t.Errorf("%d far shots are named, %d with a silent watcher, and %d with the advised radars too", honest, silent, advised)
	}
	if all := strings.Join(r.Warnings, "\n"); !strings.Contains(all, "any 1 of NOR, POL can hide every distant gun") {
		t.Error(all)
	}
}

// Would catch a radar's range that does not reach the simulation of drones, and a plan without trees.
func TestPlanPlaysDrones(t *testing.T) {
	fullset.InCI(t)
	accord := edited(t, exampleAccord, "rules: 2", "rules: 3", `^  - \{id: east.*\n`, "", `, \[61.6,.*\]\]`, "]",
		"to_km: 40", "to_km: 24",
		"^stretches:", "  - {id: \"2\", text: No strikes., act: strike, by: origin, severity: 4, from: 2031-03-01}\n\nstretches:")
	run := func(mastAndRange string) (above, below []plan.StrikeCount) {
		t.Helper()
		rows := "sensor,nation,lat,lon,kind,mast_m,range_km\n"
		for i := range 100 {
			along := float64(i) / 100
			rows += fmt.Sprintf("r,%s,%f,%f,air radar,%s\n", []string{"POL", "CAN", "ITA", "NOR", "TUR"}[i%5],
				45.19+0.04*along+0.02*float64(i%2), 61+0.3*along, mastAndRange)
		}
		var r plan.Report
		out, err := runPlan(t, "--json", "--shots", "1", "--add", "0", accord,
			edited(t, exampleSensors, "^sensor,.*\n", rows))
		if err != nil || json.Unmarshal([]byte(out), &r) != nil || len(r.Stretches[0].Strikes) != 8 {
			t.Fatalf("%v: %s", err, out)
		}
		return r.Stretches[0].Strikes[:4], r.Stretches[0].Strikes[4:]
	}
	if above, _ := run("15,"); above[0].Right != 1 || above[1].Right != 0 || above[1].Located != 1 {
		t.Errorf("with the usual range: %+v", above)
	}
	if above, below := run(",12"); above[1].Right != 1 || below[0].Right != 0 || below[0].Located != 1 {
		t.Errorf("with a long range, and no mast: %+v, %+v", above, below)
	}
}
