package cover

import (
	"fmt"
	"testing"
	"time"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// post is one sensor of a field that has, for each of five nations, one on either side of km 60 to 90.
type post struct {
	nation, km, side int
	treaty.Detection
}

// monitoredField plays the statuses of that field, which come every two minutes.
type monitoredField struct {
	Monitor
	net      *treaty.Network
	modality treaty.Modality
	minute   int
	unread   []treaty.Nation
}

func newMonitoredField(modality treaty.Modality) *monitoredField {
	return &monitoredField{net: treatytest.New(5).Net, modality: modality}
}

// play runs for some minutes. `works` may change a status, and tells whether it is sent.
func (f *monitoredField) play(minutes int, works func(*post) bool) {
	stops := f.net.Accord.CoverageStops(treatytest.Founded)
	for range minutes {
		now := treatytest.Founded.Add(time.Duration(f.minute) * time.Minute)
		for i := 0; i < 300 && f.minute%2 == 0; i++ {
			p := post{nation: i % 5, side: i / 5 % 2, km: 60 + i/10}
			p.Sensor, p.Modality, p.Mode = treaty.SensorID(fmt.Sprint(i)), f.modality, treaty.ModeReal
			p.Time.Value, p.Status = now, &treaty.SensorStatus{System: "OK", RangeM: 1000}
			if f.modality == treaty.ModalityAcoustic {
				p.Status.RangeM = 4000
			}
			p.Pose.Position = stops[p.km].Beside(int64(1-2*p.side) * 1_000_000)
			if works(&p) {
				f.Take(f.net.Accord, f.net.Nations()[p.nation], now.Add(time.Minute), &p.Detection)
			}
		}
		f.EndMinute(f.net, now.Add(time.Minute), f.unread)
		f.minute++
	}
}

func (f *monitoredField) String() (text string) {
	for _, s := range f.Sectors {
		text += fmt.Sprintf("%d-%d%v", s.FromKm, s.ToKm, s.Sides)
	}
	return text
}

func allWork(*post) bool { return true }

func lostBetween(from, to int) func(*post) bool {
	return func(p *post) bool { return p.km < from || p.km >= to }
}

// TestBlindSectors catches a loss that raises no alarm or gets the wrong place, and an alarm that one nation can raise.
func TestBlindSectors(t *testing.T) {
	const camera, microphone = treaty.ModalityCamera, treaty.ModalityAcoustic
	facing := func(p *post) bool { // all cameras look south only
		p.Status = &treaty.SensorStatus{System: "OK", Sectors: []treaty.Sector{
			{BeginUrad: 1_570_796, WidthUrad: 3_141_593, RangeM: 1000},
		}}
		return true
	}
	for _, c := range []struct {
		name          string
		modality      treaty.Modality
		before, after func(*post) bool
		want          string
	}{
		{"5 km of cameras", camera, allWork, lostBetween(70, 75), "70-75[A B]"},
		{"4 km of cameras", camera, allWork, lostBetween(70, 74), ""},
		{"microphones", microphone, allWork, lostBetween(70, 76), "70-76[A B]"},
		{"one side", camera, allWork, func(p *post) bool { return p.side == 0 }, "60-90[B]"},
		{"two sectors", camera, allWork, func(p *post) bool { return p.km/10 == 7 }, "60-70[A B]80-90[A B]"},
		{"a liar hides the loss", camera, allWork, func(p *post) bool { return p.nation == 0 }, "60-90[A B]"},
		{"a liar completes the watchers", camera, allWork, func(p *post) bool { return p.nation < 3 }, "60-90[A B]"},
		{"four nations remain", camera, allWork, func(p *post) bool { return p.nation < 4 }, ""},
		{"failures", camera, allWork, func(p *post) bool { p.Status.System = "ERROR"; return true }, "60-90[A B]"},
		{"sectors of view", camera, facing, lostBetween(70, 75), "70-75[A]"},
		{"never watched", camera, func(p *post) bool { return p.nation < 2 }, lostBetween(0, 99), ""},
		{
			"one of three nations", camera,
			func(p *post) bool { return p.nation < 3 }, func(p *post) bool { return p.nation < 2 }, "",
		},
		{
			"too few microphones for full coverage", microphone,
			func(p *post) bool { p.Status.RangeM = 20_000; return p.km == 75 },
			func(p *post) bool { p.Status.RangeM = 20_000; return p.km == 75 && p.side == 0 }, "61-90[A B]",
		},
		{"renamed", microphone, allWork, func(p *post) bool { p.Sensor += "new"; return true }, ""},
		{
			"an outage beside broken microphones", microphone, allWork,
			func(p *post) bool { return p.nation > 1 || p.nation == 1 && p.km%4 != 0 }, "",
		},
	} {
		f := newMonitoredField(c.modality)
		f.play(6, c.before)
		if f.play(8, c.after); f.String() != c.want {
			t.Errorf("%s: blind are %q, want %q", c.name, f, c.want)
		}
	}
}

// TestBlindSectorOverTime catches an alarm that is early, late, raised anew as the sector grows, or never over, and a
// history that is kept for the wrong time.
func TestBlindSectorOverTime(t *testing.T) {
	f := newMonitoredField(treaty.ModalityRadar)
	f.play(6, allWork)
	f.unread = f.net.Nations()
	f.play(20, lostBetween(0, 99))
	f.unread = nil
	f.play(2, allWork)
	if f.play(4, lostBetween(70, 75)); len(f.Days) > 0 {
		t.Fatalf("%v were blind before a third status was missed", f.Days)
	}
	if f.play(2, lostBetween(70, 75)); len(f.Sectors) != 1 {
		t.Fatalf("blind are %q two minutes after the third missed status", f)
	}
	first := f.Sectors[0]
	if first.Since != treatytest.Founded.Add(26*time.Minute) || first.Fire || !first.Vehicles {
		t.Errorf("the sector is %+v", first)
	}
	if f.play(8, lostBetween(65, 75)); f.String() != "65-75[A B]" || f.Sectors[0].ID != first.ID {
		t.Errorf("%+v has grown to %+v", first, f.Sectors)
	}
	if f.play(2, func(p *post) bool { p.Sensor += "new"; return true }); len(f.Sectors) > 0 {
		t.Errorf("%q stay blind with new sensors", f)
	}
	f.minute += 9 * 24 * 60
	if f.play(2, allWork); len(f.Days) != 1 || f.Days[0].Km != 10 {
		t.Errorf("after nine days, the days %v are remembered", f.Days)
	}
}
