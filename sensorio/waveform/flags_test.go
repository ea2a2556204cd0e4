package waveform

import (
	"fmt"
	"testing"

	"truceline/sensorio/miniseed"
	"truceline/treaty"
)

// Would catch a calibration pulse or a glitch that is treated as an explosion, and a flag that affects later records.
func TestRecordFlags(t *testing.T) {
	t.Parallel()
	records := series(t, chanA, 70, 1, 20, 40, 60)
	for _, raw := range records {
		r, _ := miniseed.Parse(raw.Bytes)
		if r.Start < begin+201e8 && r.Next() > begin+199e8 {
			raw.Bytes[36] |= 0x01
		}
		if r.Start < begin+401e8 && r.Next() > begin+399e8 {
			raw.Bytes[38] |= 0x08
		}
	}
	channel := channels()[chanA]
	channel.Sensor.Mode = treaty.ModeReal
	s, err := New(Config{Records: newStore(records), Channels: map[miniseed.SourceID]Channel{chanA: channel}})
	if err != nil {
		t.Fatal(err)
	}
	if err := s.Connect(t.Context()); err != nil {
		t.Fatal(err)
	}
	found, got := map[string]treaty.Detection{}, map[int]string{}
	drain(t, s, found)
	for _, d := range found {
		got[int(d.Time.Value.Sub(begin).Seconds()+0.5)] = fmt.Sprint(d.Mode, " sure=", d.Confidence > 500_000)
	}
	if fmt.Sprint(got) != "map[20:TEST sure=true 40:REAL sure=false 60:REAL sure=true]" {
		t.Error(got)
	}
}
