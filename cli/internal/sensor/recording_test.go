package sensor

import (
	"bytes"
	"testing"
	"time"

	"truceline/sensorio/miniseed"
	"truceline/treaty"
)

// Would catch channels that are mixed up, a gap that is missed, and a truncated recording that is reported as complete.
func TestSurveyRecording(t *testing.T) {
	start := treaty.TimeOf(time.Date(2026, 6, 24, 22, 0, 0, 0, time.UTC))
	var b []byte
	add := func(station string, at time.Duration) {
		h := miniseed.Header{
			Version: 2, Source: miniseed.SourceID{
				Network: "UA", Station: station, Band: "H", Source: "D",
				Subsource: "F",
			},
			Encoding: miniseed.Int32, Rate: 100, Start: start.Add(at), Quality: 'D', TimingQuality: miniseed.NoQuality,
		}
		var n int
		var err error
		if b, n, err = (miniseed.Format2{}).Append2(b, h, miniseed.Samples{Ints: make([]int32, 100)}); err != nil || n != 100 {
			t.Fatal(n, err)
		}
	}
	add("AAA", 0)
	add("BBB", time.Minute)
	add("AAA", time.Second)
	add("AAA", 5*time.Second)
	if !isRecording(b) || isRecording([]byte("observer,lat,lon\n")) || isRecording(nil) {
		t.Error("miniSEED is not told from other files")
	}
	got, over, err := surveyRecording("x", bytes.NewReader(b))
	if err != nil || over != (recordDefects{}) || len(got) != 2 {
		t.Fatalf("%+v, %+v, %v", got, over, err)
	}
	if a := got[0]; a.Records != 3 || a.Samples != 300 || a.Gaps != 1 || a.First != start || a.End != start.Add(6*time.Second) || a.Rate != 100 {
		t.Errorf("%+v", a)
	}
	if b := got[1]; b.Records != 1 || b.Gaps != 0 || b.First != start.Add(time.Minute) {
		t.Errorf("%+v", b)
	}
	if got, over, err = surveyRecording("x", bytes.NewReader(b[:len(b)-1])); err != nil || over.bad != 1 || got[0].Records != 2 {
		t.Errorf("cut off: %+v, %+v, %v", got[0], over, err)
	}
}
