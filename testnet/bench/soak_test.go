package bench

import (
	"context"
	"strings"
	"testing"

	"truceline/treaty"
)

// Would catch a detection that is lost or sealed twice between the sensor and the batches on disk, also across a
// restart, and a soak test whose counts differ from the number sent.
func TestSoak(t *testing.T) {
	cfg := SoakConfig{
		Hours: 2, Nations: 4, Sensors: 16, Detections: 80, Dir: t.TempDir(),
	}
	hours, told := 0, int64(0)
	cfg.Progress = func(n int64) { told = max(told, n) }
	got, err := RunSoak(t.Context(), cfg, func(h SoakHour) {
		if hours++; h.Hour != hours || h.Detections != 40 || h.Seals < 4*60 || h.Live == 0 || h.Disk == 0 || h.Batches == 0 {
			t.Errorf("%+v", h)
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	if got.Sent != 80 || got.Lost != 0 || got.Twice != 0 || got.Again != 1 || hours != 2 || told == 0 || !got.Good() {
		t.Errorf("%+v, %d hours, told %d", got, hours, told)
	}
}

// Would catch accounting that overlooks lost, duplicate or invented detections, or memory growth.
func TestSoakCounts(t *testing.T) {
	l := soakSensors{sensors: 2, sent: 4}
	note := func(sensor treaty.SensorID, id string) { l.count(&treaty.Detection{Sensor: sensor, NativeID: id}) }
	note("acoustic:0", "0")
	note("acoustic:1", "3")
	if l.twice != 0 || l.distinct != 2 {
		t.Errorf("%d twice, %d seen", l.twice, l.distinct)
	}
	note("acoustic:0", "0")
	note("acoustic:0", "1") // this ID belongs to another sensor
	note("acoustic:0", "4") // this ID was never sent
	if l.twice != 3 || l.distinct != 2 {
		t.Errorf("%d twice, %d seen", l.twice, l.distinct)
	}
	for _, c := range []struct {
		live  string // live heap in MB for each hour
		grows bool
	}{
		{"90 90 50 50 50 51", false},
		{"50 50 50 50 90 90", true},
		{"10 20 30 40 50 60 70 80 90 100 110 120", true},
		{"50 50", false},
	} {
		var hours []SoakHour
		for f := range strings.FieldsSeq(c.live) {
			n := uint64(0)
			for _, d := range f {
				n = 10*n + uint64(d-'0')
			}
			hours = append(hours, SoakHour{Live: n << 20})
		}
		if grows(hours) != c.grows {
			t.Errorf("%s: grows is %v", c.live, !c.grows)
		}
	}
	if _, err := RunSoak(context.Background(), SoakConfig{Hours: 1, Nations: 99, Sensors: 0, Detections: 1}, nil); err == nil || strings.Count(err.Error(), "\n") < 2 {
		t.Errorf("not all problems at once: %v", err)
	}
}
