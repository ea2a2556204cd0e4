package plan

import (
	"math"
	"strings"
	"testing"
)

const radarList = "\ufeffnation;lat;lon;kind;Mast height (m);Transmitting hours [h/day];Range (km)\r\nPOL;48;37;;;\r\n"

// Would catch transmitting hours that are misread in a form in which a spreadsheet saves them.
func TestTransmitHours(t *testing.T) {
	for cell, hours := range map[string]float64{
		"": 0, "6": 6, "6,5": 6.5, "6.5 h": 6.5, "24": 24, "6:30": 6.5, "06:30:00": 6.5, "24:00:00": 24, "25%": 6,
		"12,5\u00a0%": 3,
	} {
		list, err := ReadSensors([]byte(radarList+"POL;48;37;weapon radar;;"+cell+"\r\n"), members)
		if err != nil || math.Abs(24*list.Radars[0].Duty-hours) > 1e-9 || len(list.Ignored) > 0 {
			t.Errorf("%q: %+v, %v; want %g hours", cell, list, err, hours)
		}
	}
}

// Would catch an impossible value that is taken. Zero hours in particular must not pass for a radar that is always on.
func TestRadarColumnsRefuse(t *testing.T) {
	for row, want := range map[string]string{
		"weapon radar;;0": `line 3: transmit_hours "0"`, "weapon radar;;25": "up to 24", "weapon radar;;-6": "above 0",
		"weapon radar;;120%": "transmit_hours", "weapon radar;;08:00-16:00": "transmit_hours",
		"weapon radar;;6:00:00 PM": "transmit_hours", "weapon radar;;06. Mai": "transmit_hours",
		"air radar;20 ft;": `line 3: mast_m "20 ft"`, "radar;-1;": "in metres", "radar;450;": "above the ground",
		"air radar;15;;3500": `line 3: range_km "3500"`, "air radar;15;;0": "in kilometres",
	} {
		_, err := ReadSensors([]byte(radarList+"POL;48;37;"+row), members)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", row, err, want)
		}
	}
}

// Would catch an assumption about a radar that goes unmentioned, or a warning about a radar that is fully described.
func TestRadarWarnings(t *testing.T) {
	for row, want := range map[string]string{
		"weapon radar;;": "column transmit_hours: line 3.", "weapon radar;;24": "", "air radar;15;": "", "camera;;": "",
	} {
		list, err := ReadSensors([]byte(radarList+"POL;48;37;"+row), members)
		if err != nil {
			t.Fatal(err)
		}
		r := Report{field: &field{Config: Config{Sensors: list}}}
		r.warnOfRadars()
		if got := strings.Join(r.Warnings, "\n"); !strings.HasSuffix(got, want) || (got == "") != (want == "") {
			t.Errorf("%q: warns %q, want %q", row, got, want)
		}
	}
}
