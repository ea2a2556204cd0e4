package waveform

import (
	"testing"
	"time"

	"truceline/sensorio"
	"truceline/sensorio/miniseed"
	"truceline/treaty"
)

// Would catch a station that delivers records but sends no heartbeat status, or only one, so that its silence proves
// nothing.
func TestStationSaysThatItWorks(t *testing.T) {
	var records []sensorio.Raw
	for i := range 7 { // one record every five minutes
		h := miniseed.Header{
			Source: chanA, Quality: 'D', Start: begin.Add(time.Duration(i) * 5 * time.Minute),
			Rate: 100, Encoding: miniseed.Int32, TimingQuality: miniseed.NoQuality,
		}
		b, _, err := miniseed.Format2{}.Append2(nil, h, miniseed.Samples{Ints: []int32{1, -2, 3, -4, 5}})
		if err != nil {
			t.Fatal(err)
		}
		records = append(records, sensorio.Raw{MediaType: mediaRecord, Bytes: b})
	}
	for _, hears := range []int64{0, 9000} {
		cfg := Config{Records: newStore(records), Channels: channels()}
		cfg.Hears(func(treaty.SensorID) int64 { return hears })
		src, err := New(cfg)
		if err == nil {
			err = src.Connect(t.Context())
		}
		if err != nil {
			t.Fatal(err)
		}
		got, words := map[string]treaty.Detection{}, 0
		drain(t, src, got)
		for _, d := range got {
			if d.Status != nil && d.Status.RangeM == hears {
				words++
			}
		}
		if want := map[int64]int{9000: 4}[hears]; words != want {
			t.Errorf("a station that hears %d m says %d times that it works, want %d", hears, words, want)
		}
	}
}
