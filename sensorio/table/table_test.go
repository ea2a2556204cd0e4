package table

import (
	"errors"
	"strings"
	"testing"
	"time"

	"truceline/sensorio"
	"truceline/treaty"
)

// posts is a kind with a place and a time.
var posts = &Kind{
	Name: "posts", Version: 2, Columns: []string{"when", "lat", "lon"}, Optional: []string{"note"},
	Row: func(r *Row) treaty.Detection {
		at := treaty.Position{LatE7: r.Decimal("lat", 7), LonE7: r.Decimal("lon", 7)}
		if r.Text("note") == "bad" {
			r.Bad("note", "is bad")
		}
		return treaty.Detection{
			Sensor: "posts:1", Modality: treaty.ModalityHuman, Class: treaty.ClassOther, Confidence: 1,
			Time:       treaty.TimeQuantity{Value: r.Time("when", time.DateTime), SigmaNs: 1e9},
			TimeSource: treaty.TimeManual,
			Pose:       treaty.Pose{Position: at, SigmaMm: 1000},
			Human:      &treaty.HumanReport{Means: "PATROL", Observation: "HEARD", CountMin: 1, CountMax: 1},
		}
	},
}

func decode(text string) ([]treaty.Detection, error) {
	return Decoder{posts, treaty.ModeReplay, treaty.TrustManual}.Decode(sensorio.Raw{Bytes: []byte(text)})
}

// Would catch a column that is read as its neighbour, a title that hides the header, and configuration that a row does
// not get.
func TestColumns(t *testing.T) {
	ds, err := decode("Posts of May\nLon;own;When;LAT\n37,5;x;2026-05-01 06:00:00;-48.123456789\n")
	if err != nil || len(ds) != 1 {
		t.Fatalf("%d rows, %v", len(ds), err)
	}
	d := ds[0]
	if want := (treaty.Position{LatE7: -481_234_568, LonE7: 375_000_000}); d.Pose.Position != want {
		t.Errorf("place %v, want %v", d.Pose.Position, want)
	}
	if want := time.Date(2026, 5, 1, 6, 0, 0, 0, time.UTC); !d.Time.Value.Std().Equal(want) {
		t.Errorf("time %s, want %s", d.Time.Value, want)
	}
	if d.Mode != treaty.ModeReplay || d.Trust != treaty.TrustManual || d.Raw.IsZero() {
		t.Errorf("mode %s, trust %s, digest %s", d.Mode, d.Trust, d.Raw)
	}
}

// Would catch an invalid value that is accepted, an error that does not name its column, and one that affects other
// rows.
func TestWrongRows(t *testing.T) {
	const head, good = "when,lat,lon,note\n", "2026-05-01 06:00:00,48,37,\n"
	for bad, want := range map[string]string{
		"yesterday,48,37,\n": "when", "2600-05-01 06:00:00,48,37,\n": "when", "2026-05-01 06:00:00,1e1,37,\n": "lat",
		"2026-05-01 06:00:00,48,,\n": "lon", "2026-05-01 06:00:00,48,37,bad\n": "note",
		"2026-05-01 06:00:00,48\n":     "2 columns",
		"2026-05-01 06:00:00,98,37,\n": "latitude",
	} {
		ds, err := decode(head + good + bad + good)
		if len(ds) != 2 || !errors.Is(err, treaty.ErrMalformed) || !strings.Contains(err.Error(), "line 3: ") ||
			!strings.Contains(err.Error(), want) {
			t.Errorf("%q: %d rows, %v; want two, and an error about %s", bad, len(ds), err, want)
		}
	}
	for _, text := range []string{"", head, "when,lat\n1,2\n", "when,lat,lon,lat\n" + good} {
		if ds, err := decode(text); err == nil {
			t.Errorf("%q: %d rows and no error", text, len(ds))
		}
	}
}

// Would catch a file that goes to the wrong format.
func TestSniff(t *testing.T) {
	for head, want := range map[string]bool{"a title\nwhen;LON;lat\n": true, "when,lat\nlon\n": false, "": false} {
		if got := posts.Sniff([]byte(head)); got != want {
			t.Errorf("%q: %v", head, got)
		}
	}
}
