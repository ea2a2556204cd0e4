package cot

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"truceline/sensorio"
	"truceline/treaty"
)

// seen is a station's event about a drone that it has detected 1.2 km to the north-east.
const seen = `<event version="2.0" uid="track-31" type="a-u-A-M-F-Q" how="m-r" time="2026-08-02T05:00:09Z" start="2026-08-02T05:00:08.25Z" stale="2026-08-02T05:01:00Z">` +
	`<point lat="48.008" lon="37.011" hae="260" ce="8.584" le="9999999"/><detail><link uid="acoustic-7" relation="p-p" type="a-f-G"/></detail></event>`

// Would catch the direction of a drone's camera being mistaken for the station's bearing to the drone, and a bearing
// that is lost when the event is located at the station.
func TestWhoseSensor(t *testing.T) {
	looks := strings.Replace(seen, "<detail>", `<detail><sensor azimuth="225" fov="40" type="r-e"/>`, 1)
	ds, err := decoder(t, nil).Decode(sensorio.Raw{Bytes: []byte(looks)})
	if err != nil || len(ds) != 1 || ds[0].Bearing != nil || ds[0].Location == nil ||
		ds[0].Location.Covariance.EE != 4000*4000 && ds[0].Location.Covariance.EE != 4001*4001 {
		t.Errorf("a drone with a camera: %+v %v", ds, err)
	}
	own := strings.NewReplacer(`lat="48.008"`, `lat="48.0001"`, `lon="37.011"`, `lon="37.0001"`, `azimuth="225" fov="40"`, `azimuth="90" fov="6"`).Replace(looks)
	ds, err = decoder(t, nil).Decode(sensorio.Raw{Bytes: []byte(own)})
	if err != nil || len(ds) != 1 || ds[0].Bearing == nil ||
		ds[0].Bearing.Azimuth != (treaty.Angle{Urad: 1570796, SigmaUrad: 30230}) ||
		fmt.Sprint(ds[0].Originals) != "[{track track-31  } {bearing.azimuth_sigma_deg 6 deg  full width}]" {
		t.Errorf("a bearing: %+v %v", ds, err)
	}
	// A station that reports itself at another position is rejected, because the origin of its bearing is unclear.
	if ds, err := decoder(t, nil).Decode(sensorio.Raw{Bytes: []byte(strings.Replace(looks, "track-31", "acoustic-7", 1))}); !errors.Is(err, treaty.ErrMalformed) {
		t.Errorf("a station elsewhere: %+v %v", ds, err)
	}
}

// Would catch a hand-placed marker that is rejected for lacking an error estimate, an old marker that counts as
// current, and a machine's position that is accepted without an error estimate.
func TestMarkers(t *testing.T) {
	by := func(how, ce, link string) sensorio.Raw {
		return sensorio.Raw{Bytes: []byte(strings.NewReplacer(`m-r`, how, `a-u-A-M-F-Q`, `a-h-G-E-V-A-T`, `ce="8.584"`, `ce="`+ce+`"`, `<link`, `<link`+link).Replace(seen))}
	}
	for _, c := range []struct {
		name    string
		given   int64
		raw     sensorio.Raw
		at      string
		sigmaNs int64
		sigmaMm int64 // 0 if no detection is expected
	}{
		{"as the map has it", 0, by("h-g-i-g-o", "9999999.0", ""), "2026-08-02T05:00:08.25Z", 1e6, 100_000},
		{"as the configuration has it", 30_000, by("h-e", "9999999.0", ""), "2026-08-02T05:00:08.25Z", 1e6, 30_000},
		{"a machine", 0, by("m-r", "9999999.0", ""), "", 0, 0},
		{
			"a machine, as the configuration has it", 30_000, by("m-r", "9999999.0", ""), "2026-08-02T05:00:08.25Z", 1e6,
			30_000,
		},
		{
			"an hour old", 0, by("h-e", "9999999.0", ` production_time="2026-08-02T04:00:08.25Z"`), "2026-08-02T04:30:08.25Z",
			time.Hour.Nanoseconds() * 10_000 / 34_641, 100_000,
		},
		{"a week old", 0, by("h-e", "9999999.0", ` production_time="2026-07-26T05:00:08.25Z"`), "", 0, 0},
		{"a machine's parent is older than its track", 0, by("m-r", "214.6", ` production_time="2026-07-26T05:00:08.25Z"`), "2026-08-02T05:00:08.25Z", 1e6, 100_002},
	} {
		d := decoder(t, func(s *Station) { s.PlaceSigmaMm = c.given })
		ds, err := d.Decode(c.raw)
		if c.sigmaMm == 0 {
			if len(ds) > 0 || err == nil && d.PassedOver(c.raw) == "" {
				t.Errorf("%s: %+v %v", c.name, ds, err)
			}
			continue
		}
		if err != nil || len(ds) != 1 || ds[0].Location == nil {
			t.Errorf("%s: %+v %v", c.name, ds, err)
			continue
		}
		off := ds[0].Time.SigmaNs - c.sigmaNs
		if ds[0].Location.Covariance.EE != c.sigmaMm*c.sigmaMm || ds[0].Time.Value != at(c.at) || max(off, -off) > 1e8 {
			t.Errorf("%s: %+v %+v", c.name, ds[0].Time, ds[0].Location)
		}
	}
}

// Would catch ordinary traffic of a TAK server that floods the dead letters, and traffic that is skipped without a
// reason.
func TestPassedOver(t *testing.T) {
	for _, c := range []struct{ name, old, new, why string }{
		{"a dropped track", `stale="2026-08-02T05:01:00Z"`, `stale="2026-08-02T05:00:07Z"`, "dropped"},
		{"somebody else's", `uid="acoustic-7"`, `uid="ANDROID-31"`, "not among the stations"},
		{"an explosive that was found", `a-u-A-M-F-Q`, `b-d-c-e`, "b-d-c-e"},
		{"a car of ours", `a-u-A-M-F-Q`, `a-f-G-E-V-C`, "a-f-G-E-V-C"},
		{"a report", ``, ``, ""},
	} {
		d := decoder(t, nil)
		raw := sensorio.Raw{Bytes: []byte(strings.Replace(seen, c.old, c.new, 1))}
		ds, err := d.Decode(raw)
		if why := d.PassedOver(raw); err != nil || (why == "") != (len(ds) == 1) || !strings.Contains(why, c.why) {
			t.Errorf("%s: %v, %q, %v", c.name, ds, why, err)
		}
	}
}
