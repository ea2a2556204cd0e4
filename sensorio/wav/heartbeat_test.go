package wav

import (
	"testing"
	"time"

	"truceline/sensorio"
	"truceline/sensorio/picker"
	"truceline/treaty"
)

// Would catch a live microphone that never sends a status with its range, so that its silence proves nothing; a dead
// one that still sends a status; and one that claims a range that is not configured.
func TestLiveMicrophoneSaysThatItWorks(t *testing.T) {
	const rate, minute = 2000, 60 * 2000
	begin := treaty.TimeOf(time.Date(2026, 11, 23, 12, 1, 0, 0, time.UTC))
	for name, c := range map[string]struct {
		hears  int64
		deadTo int
		words  int
	}{
		"known":         {9000, 0, 3}, // statuses soon after 12:01, 12:10 and 12:20
		"unknown":       {0, 0, 0},
		"dead to 12:15": {9000, 14 * minute, 2},
	} {
		s := &slowly{b: noise(20*minute, 0, c.deadTo), now: begin}
		s.taken = func(read int) treaty.Time { return begin + treaty.Time(read/2)*1e9/rate }
		mic := microphone("a")
		mic.HearsM = c.hears
		words := 0
		for _, m := range messages(t, s, Config{
			Now: func() treaty.Time { return s.now }, Raw: &Format{Rate: rate, Channels: 1, Encoding: Int16},
			Sensors: []picker.Sensor{mic},
		}) {
			ds, err := Decoder{}.Decode(sensorio.Raw{Bytes: m})
			if err != nil {
				t.Fatal(err)
			}
			if d := ds[0]; d.Status != nil {
				words++
				if d.Status.RangeM != c.hears || d.Status.System != "OK" || d.Check() != nil || d.Time.Value < begin {
					t.Errorf("%s: %+v of %+v", name, d.Status, d)
				}
			}
		}
		if words != c.words {
			t.Errorf("%s: it says %d times that it works, want %d", name, words, c.words)
		}
	}
}
