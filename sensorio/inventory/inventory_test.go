package inventory

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"truceline/sensorio/miniseed"
	"truceline/sensorio/stationxml"
	"truceline/treaty"
)

const good = `
sensors:
  - {sensor: "acoustic:17", modality: acoustic, lat: 48.0391, lon: 37.7702, height_m: 151, pose_sigma_m: 1.5, from: 2026-06-02T00:00:00Z}
  - {sensor: "acoustic:17", modality: acoustic, lat: 48.0123, lon: 37.7654, pose_sigma_m: 30, to: 2026-06-01T00:00:00Z, heading_deg: 271.5}
  - {sensor: "uav:1", modality: camera, lat: 48, lon: 37, pose_sigma_m: 5000, mobile: true}
  - sensor: infrasound:malyn
    modality: acoustic
    lat: 50.7
    lon: 29.2
    pose_sigma_m: 2
    elements: [{}, {east_m: 120, north_m: -35, up_m: 2}]
    clock: {source: GNSS, sigma: 1ms}
    calibration: {date: 2026-03-01, sensitivity: 0.05, unit: V/Pa}
`

func day(month, d int) treaty.Time {
	return treaty.TimeOf(time.Date(2026, time.Month(month), d, 0, 0, 0, 0, time.UTC))
}

// north returns a pose that lies the given metres north of the first position of acoustic:17.
func north(metres float64) treaty.Pose {
	return treaty.Pose{Position: treaty.Position{
		LatE7: 480123000 + int64(metres/0.0111319), LonE7: 377654000,
		HAEmm: 300_000,
	}, SigmaMm: 1000}
}

// Would catch a wrong position that is accepted. Would also catch the refusal of a position within tolerance, before or
// after a move, or of a mobile sensor.
func TestCheck(t *testing.T) {
	inv, err := Parse([]byte(good), nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		id   treaty.SensorID
		at   treaty.Time
		pose treaty.Pose
		ok   bool
	}{
		{"acoustic:17", day(5, 1), north(0), true},
		{"acoustic:17", day(5, 1), north(115), true},
		{"acoustic:17", day(5, 1), north(125), false},
		{"acoustic:17", day(7, 1), north(0), false},
		{"acoustic:17", day(7, 1), treaty.Pose{
			Position: treaty.Position{LatE7: 480391000, LonE7: 377702000},
			SigmaMm:  1,
		}, true},
		{"acoustic:17", day(7, 1), treaty.Pose{Position: treaty.Position{LatE7: 480391800, LonE7: 377702000}, SigmaMm: 1}, true}, // 9 m
		{"acoustic:17", day(6, 1) + 1, north(0), false},
		{"acoustic:18", day(5, 1), north(0), true},
		{"uav:1", day(5, 1), north(0), true},
	} {
		if err := inv.Check(c.id, c.at, c.pose); (err == nil) != c.ok || err != nil && !errors.Is(err, ErrPlace) {
			t.Errorf("%s at %s from %+v: %v", c.id, c.at, c.pose, err)
		}
	}
	if err := (*Inventory)(nil).Check("a", 1, north(0)); err != nil {
		t.Error(err)
	}
	if now := inv.Now(day(7, 1)); len(now) != 3 || now[0].Pose.Position.LatE7 != 480391000 || now[1].Elements[1].NorthM != -35 {
		t.Errorf("%+v", now)
	}
	across := Apart(treaty.Position{LonE7: 1_799_999_000}, treaty.Position{LonE7: -1_799_999_000})
	if far := Apart(treaty.Position{LatE7: 48e7, LonE7: 37e7}, treaty.Position{LatE7: 48e7, LonE7: 38e7}); far < 74_000 || far > 75_000 || across > 30 {
		t.Errorf("a degree of longitude is %v m at 48 N, and the date line %v m wide", far, across)
	}
}

// Would catch an invalid entry that is accepted, and an error that lists only the first mistake.
func TestRefused(t *testing.T) {
	one := func(more string) string {
		return `sensors: [{sensor: s, modality: acoustic, lat: 48, lon: 37, pose_sigma_m: 5, ` + more + `}]`
	}
	for text, want := range map[string]string{
		one(""): "", one("mobile: true"): "",
		"":                       "is empty",
		one("hight: 3"):          "unknown here",
		"sensors: [{sensor: s}]": "give lat, lon",
		one("hears: 9km"):        "", one("hears: 800m"): "",
		one("hears: 9"):                                                   "is not a length",
		one("hears: 9m"):                                                  "how far it hears a howitzer",
		one("hears: 900km"):                                               "how far it hears a howitzer",
		one("hears: 0km"):                                                 "how far it hears a howitzer",
		one("from: 1850-01-01"):                                           "it is valid from",
		one("from: 2026-01-02, to: 2026-01-01"):                           "it is valid from",
		one("heading_deg: .nan"):                                          "heading_deg",
		one("elements: [{}, {}]"):                                         "there twice",
		one("elements: [{east_m: .inf}]"):                                 "element 1",
		one("clock: {source: GNSS}"):                                      "clock",
		one("calibration: {sensitivity: 1}"):                              "calibration",
		one("channel: \"FDSN:UA_AAA__H_H_Z\""):                            "leave them out here",
		strings.Replace(good, ", to: 2026-06-01T00:00:00Z", "", 1):        "two entries overlap",
		strings.Replace(one(""), "lat: 48", "lat: 148", 1):                "latitude",
		strings.Replace(one(""), "pose_sigma_m: 5", "pose_sigma_m: 0", 1): "sigma",
		"sensors: [{sensor: a, lat: 1}, {sensor: b, lon: 1}]":             `sensor "b"`,
		"stationxml: {file: x}\n" + one(""):                               "no place is exact",
	} {
		_, err := Parse([]byte(text), nil)
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", text, err, want)
		}
	}
}

// Would catch a StationXML channel whose epochs, position, heading or errors are lost.
func TestStationXML(t *testing.T) {
	dir := t.TempDir()
	id := miniseed.SourceID{Network: "UA", Station: "AAA", Band: "H", Source: "H", Subsource: "N"}
	east := int64(1_570_796)
	doc := stationxml.Inventory{Source: "test", Channels: []stationxml.Channel{
		{
			ID: id, Begin: day(1, 1), End: day(3, 1), LatE7: 48e7, LonE7: 38e7, ElevationMm: 150_000, Rate: 100,
			Azimuth: &east,
		},
		{
			ID: id, Begin: day(3, 1), LatE7: 49e7, LonE7: 38e7, ElevationMm: 160_000, DepthMm: 2000, Rate: 100,
			SigmaMm: 700,
		},
	}}
	f, err := os.Create(filepath.Join(dir, "stations.xml"))
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(doc.Encode(f), f.Close()); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(dir, "sensors.yaml")
	text := "stationxml: {file: stations.xml, geoid_m: 24.5, pose_sigma_m: 5}\nsensors: [{sensor: s, channel: \"FDSN:UA_AAA__H_H_N\"}]"
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	inv, err := Load(path)
	if err != nil {
		t.Fatal(err)
	}
	before, ok1 := inv.At("s", day(2, 1))
	after, ok2 := inv.At("s", day(4, 1))
	if !ok1 || !ok2 || *before.HeadingDeg != 90 || before.Pose.SigmaMm != 5000 ||
		before.Pose.Position.HAEmm != 174_500 || before.Modality != treaty.ModalitySeismic {
		t.Fatalf("%+v", before)
	}
	if after.HeadingDeg != nil || after.Pose.SigmaMm != 700 ||
		after.Pose.Position != (treaty.Position{LatE7: 49e7, LonE7: 38e7, HAEmm: 184_500}) {
		t.Errorf("%+v", after)
	}
	if err := os.WriteFile(path, []byte(strings.Replace(text, "AAA", "BBB", 1)), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := Load(path); err == nil || !strings.Contains(err.Error(), "no channel") {
		t.Error(err)
	}
}

func FuzzParse(f *testing.F) {
	f.Add([]byte(good))
	f.Add([]byte("sensors: [{sensor: s, channel: \"FDSN:UA_AAA__H_H_Z\"}]\nstationxml: {file: x, pose_sigma_m: 1}"))
	f.Fuzz(func(t *testing.T, b []byte) {
		inv, err := Parse(b, func(string) (*stationxml.Inventory, error) {
			id := miniseed.SourceID{Network: "UA", Station: "AAA", Band: "H", Source: "H", Subsource: "Z"}
			return &stationxml.Inventory{Channels: []stationxml.Channel{
				{ID: id, Begin: 1, End: 5},
				{ID: id, Begin: 5, LatE7: 1},
			}}, nil
		})
		if err != nil {
			return
		}
		for i := range inv.Sensors {
			s := &inv.Sensors[i]
			if at, ok := inv.At(s.ID, s.From); !ok || at != s {
				t.Fatalf("%+v is found as %+v", s, at)
			}
			if err := inv.Check(s.ID, s.From, s.Pose); err != nil {
				t.Fatalf("a sensor at its own place: %v", err)
			}
		}
	})
}
