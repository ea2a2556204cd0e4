package sensor

import (
	"strings"
	"testing"
	"time"

	"truceline/sensorio/ndjson"
)

const heard = `{"sensor":"acoustic:1","modality":"acoustic","mode":"SIMULATED","time":"2020-01-01T01:00:00Z",` +
	`"time_sigma_s":0.001,"time_source":"GNSS","lat":48.01,"lon":37.8,"pose_sigma_m":1.5,"class":"SHOT","confidence":0.8,` +
	`"trust":"channel","native_id":"a,\nb","arrival":{"phase":"muzzle_blast"}}`

// Would catch detections that are replayed out of time order, or that differ from those in the file.
func TestTape(t *testing.T) {
	lines, err := newTape()
	if err != nil {
		t.Fatal(err)
	}
	defer lines.file.Close()
	for i, at := range []string{"03", "01", "02"} {
		d, err := ndjson.Decode([]byte(strings.Replace(heard, "T01", "T"+at, 1)))
		if err != nil {
			t.Fatal(err)
		}
		if err := lines.add(item{line: i + 1, d: &d}); err != nil {
			t.Fatal(err)
		}
	}
	if err := lines.sort(); err != nil {
		t.Fatal(err)
	}
	for _, by := range []time.Duration{0, time.Hour} {
		lines.by = by
		text, err := lines.read(lines.all)
		if err != nil {
			t.Fatal(err)
		}
		for i, line := range strings.Split(strings.TrimSuffix(string(text), "\n"), "\n") {
			d, err := ndjson.Decode([]byte(line))
			if err != nil {
				t.Fatal(err)
			}
			if got := d.Time.Value.Std().Hour(); got != i+1+int(by.Hours()) || lines.all[i].from != []int{
				2, 3,
				1,
			}[i] || d.NativeID != "a,\nb" {
				t.Errorf("line %d, %s later: %+v", i+1, by, d)
			}
		}
	}
}

// Would catch thousands of rows with the same mistake that are all printed, or that hide a different mistake.
func TestAlike(t *testing.T) {
	var a similarProblems
	shown := 0
	for i := range 3 * maxSimilar {
		if a.add(i, `report 1: count: "x`+strings.Repeat("y", i)+`\"" is not a count`) {
			shown++
		}
	}
	if shown != maxSimilar || !a.add(1000, "report 1: time: is missing") {
		t.Errorf("%d shown", shown)
	}
	a.rest(func(line, more int) {
		if line != 0 || more != 2*maxSimilar {
			t.Errorf("%d more like line %d", more, line)
		}
	})
}
