package asterix

import (
	"errors"
	"fmt"
	"math"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"

	"truceline/sensorio"
	"truceline/treaty"
)

// values parses a list such as "040/RHO=5 040/THETA=7".
func values(t testing.TB, text string) (out []Value) {
	t.Helper()
	for word := range strings.FieldsSeq(text) {
		name, number, _ := strings.Cut(word, "=")
		n, err := strconv.ParseInt(number, 10, 64)
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, Value{name, n})
	}
	return out
}

const noon = treaty.Time(20_000*86_400+12*3600) * 1e9

// decode encodes one record, and decodes it as if it were received at noon.
func decode(t testing.TB, category uint8, text string, change func(*Sensor)) ([]treaty.Detection, error) {
	t.Helper()
	b, err := Encode(category, values(t, text))
	if err != nil {
		t.Fatal(err)
	}
	s := radar(25, 201)
	s.Aircraft = false
	if change != nil {
		change(&s)
	}
	d, err := NewDecoder(Config{Sensors: []Sensor{s}})
	if err != nil {
		t.Fatal(err)
	}
	raw := sensorio.Raw{Bytes: b, Recv: noon}
	ds, err := d.Decode(raw)
	if len(ds) == 0 && err == nil && d.PassedOver(raw) == "" {
		t.Errorf("%03d %s: passed over without a word", category, text)
	}
	return ds, err
}

// Fragments of records: the sender (who), and each category's time item, set to 1/128 s after noon.
const (
	who   = "010/SAC=25 010/SIC=201 "
	plot  = who + "140=5529601 "
	incs  = who + "000/MT=1 020/MOMU=0 020/TTAX=0 020/SCD=0 145=5529601 "
	track = who + "070=5529601 "
	adsb  = who + "040/ATP=0 040/CL=0 "
	adsb2 = "071=5529601 "
)

// Would catch a position, bearing or sigma that differs from the one sent. The expected numbers were computed
// independently.
func TestMeasurements(t *testing.T) {
	place := treaty.Position{LatE7: 485000000, LonE7: 372500000}
	coarse := treaty.Position{LatE7: 484999985, LonE7: 372499985}
	at := func(p treaty.Position, ee, en, nn int64) *treaty.Location {
		return &treaty.Location{Position: p, Covariance: treaty.Covariance{EE: ee, EN: en, NN: nn}}
	}
	up := func(p treaty.Position, mm int64) treaty.Position { p.HAEmm = mm; return p }
	const p84 = "600/P84/LATITUDE=578627538 600/P84/LONGITUDE=444409810 "
	const p105 = "105/LAT=9041055 105/LON=6943903 "
	for _, c := range []struct {
		name     string
		category uint8
		text     string
		want     any
	}{
		{
			"a plot", 48, plot + "020/TYP=1 040/RHO=50607 040/THETA=61920",
			&treaty.RangeBearing{Azimuth: treaty.Angle{Urad: 5962686, SigmaUrad: 1746}, RangeMm: 366010016, SigmaRangeMm: 50000},
		},
		{
			"a place with its covariance", 15, incs + p84 + "600/HPP/SDHPX=40 600/HPP/SDHPY=80 600/HPP/COSDHPXY=-64 601/GH=-1234",
			at(up(place, -12340), 1e8, -1e8, 4e8),
		},
		{"a place without errors", 15, incs + p84, at(place, 4e10, 0, 4e10)},
		{
			"a range from one place", 15, incs + "625/R=12345 625/SDR=30 627/AZ=16384 627/SDAZ=64 628/EL=8192 628/SDEL=64",
			&treaty.RangeBearing{
				Azimuth: treaty.Angle{Urad: 1596976, SigmaUrad: 767}, Elevation: &treaty.Angle{Urad: 392699, SigmaUrad: 767},
				RangeMm: 1134500, SigmaRangeMm: 3000,
			},
		},
		{"a direction", 15, incs + "627/AZ=16384 627/SDAZ=64", &treaty.Bearing{Azimuth: treaty.Angle{Urad: 1596976, SigmaUrad: 767}}},
		{
			"a track with its covariance", 62, track + p105 + "080/MON=0 130=100 500/APC/X=20 500/APC/Y=40 500/COV=-20",
			at(up(coarse, 190500), 1e8, -1e8, 4e8),
		},
		{"a track with errors in degrees", 62, track + p105 + "080/MON=0 500/APW/LAT=20 500/APW/LON=30", at(coarse, 11850*11850, 0, 11922*11922)},
		{"a track without errors", 62, track + p105 + "080/MON=0 500/APC/X=0 500/APC/Y=0", at(coarse, 4e10, 0, 4e10)},
		{"a place of a sender", 205, who + "000=1 030=5529601 050/LAT=9041055 050/LON=6943903 110=3", at(coarse, 9e10, 0, 9e10)},
		{
			"a bearing of a sender", 205, who + "000=2 030=5529601 070=12345 200=-250",
			&treaty.Bearing{Azimuth: treaty.Angle{Urad: 2180789, SigmaUrad: 1746}, Elevation: &treaty.Angle{Urad: -43633, SigmaUrad: 1746}},
		},
		{
			"a bearing in the system's plane", 205, who + "000=5 030=5529601 050/LAT=9041055 050/LON=6943903 080=12345",
			&treaty.Bearing{Azimuth: treaty.Angle{Urad: 2184057, SigmaUrad: 1746}},
		},
	} {
		ds, err := decode(t, c.category, c.text, func(s *Sensor) { s.NorthDeg, s.RangeBiasM, s.PlaceSigmaM = 1.5, 100, 200 })
		if err != nil || len(ds) != 1 {
			t.Errorf("%s: %d detections, %v", c.name, len(ds), err)
			continue
		}
		d := ds[0]
		if d.Time.Value != noon+7_812_500 || d.Sensor != "radar:1" || d.Mode != treaty.ModeReal || d.Class != treaty.ClassUndetermined {
			t.Errorf("%s: %+v", c.name, d)
		}
		var got any
		for _, m := range []any{d.RangeBearing, d.Location, d.Bearing} {
			if !reflect.ValueOf(m).IsNil() {
				got = m
			}
		}
		if !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s:\n%+v\n%+v", c.name, got, c.want)
		}
	}
	for _, c := range []struct {
		category   uint8
		text, want string
	}{
		{48, plot + "020/TYP=1 040/RHO=50607 040/THETA=61920", "[{range_bearing.range_m 197.68359375 NM  } {range_bearing.azimuth_deg 340.137 deg north of the sensor }]"},
		{15, incs + "625/R=12345 627/AZ=16384", "[{range_bearing.range_m 1234.5 m not calibrated } {range_bearing.azimuth_deg 90.000 deg north of the sensor }]"},
		{15, incs + "627/AZ=16384", "[{bearing.azimuth_deg 90.000 deg north of the sensor }]"},
		{15, incs + p84 + "601/GH=-1234", "[]"},
		{62, track + p105 + "080/MON=0 130=100", "[{location.hae_m 625 ft  }]"},
		{21, adsb + adsb2 + "130/LAT=2260264 130/LON=1735976 140=100 090/NACP=9", "[{location.hae_m 625 ft  } {location.cov_ee_m2 30 m  CE 95 %} {location stated by the target  }]"},
		{129, who + "070=5529601 080/LAT=289313769 080/LON=222204905 110=100", "[{location.cov_ee_m2 100 m  CE 50 %} {location stated by the target  }]"},
		{205, who + "000=1 030=5529601 050/LAT=9041055 050/LON=6943903 110=3", "[{location.cov_ee_m2 300 m  radius, of no stated probability}]"},
		{205, who + "000=5 030=5529601 080=12345", "[{bearing.azimuth_deg 123.450 deg north of the system's plane }]"},
	} {
		ds, err := decode(t, c.category, c.text, func(s *Sensor) { s.NorthDeg, s.RangeBiasM, s.PlaceSigmaM, s.Aircraft = 1.5, 100, 200, true })
		if err != nil || len(ds) != 1 || fmt.Sprint(ds[0].Originals) != c.want {
			t.Errorf("%d: %v, %v, want %s", c.category, ds, err, c.want)
		}
	}
	ds, err := decode(t, 205, who+"000=2 030=5529601 050/LAT=9041055 050/LON=6943903 070=1", nil)
	if err != nil || len(ds) != 1 || ds[0].Pose.Position != up(coarse, 210_000) {
		t.Errorf("the place that a bearing starts from: %+v, %v", ds, err)
	}
	ds, err = decode(t, 205, who+"000=3 030=5529601 050/LAT=9041055 050/LON=6943903 110=3 130/LAT=0 130/LON=0 150=5 160=7", nil)
	if err != nil || len(ds) != 2 || ds[1].Location.Covariance.EE != 25e10 || ds[0].NativeID == ds[1].NativeID || len(ds[1].Originals) != 1 {
		t.Errorf("two senders at once: %+v, %v", ds, err)
	}
}

// Would catch a simulation, a test or a replay that could reach a verdict.
func TestModes(t *testing.T) {
	const polar = " 040/RHO=5000 040/THETA=0"
	const p84 = " 600/P84/LATITUDE=5 600/P84/LONGITUDE=5"
	const p105 = " 105/LAT=5 105/LON=5 "
	for _, c := range []struct {
		category uint8
		text     string
		want     treaty.Mode
	}{
		{48, plot + "020/TYP=1 020/SIM=0" + polar, treaty.ModeReal},
		{48, plot + "020/TYP=1 020/SIM=1" + polar, treaty.ModeSimulated},
		{48, plot + "020/TYP=1 020/RAB=1" + polar, treaty.ModeTest},
		{48, plot + "020/TYP=1 020/TST=1" + polar, treaty.ModeTest},
		{15, who + "000/MT=1 020/TTAX=0 145=5529601" + p84, treaty.ModeReal},
		{15, who + "000/MT=1 020/TTAX=1 145=5529601" + p84, treaty.ModeTest},
		{15, who + "000/MT=1 020/TTAX=2 145=5529601" + p84, treaty.ModeTest},
		{15, who + "000/MT=1 020/TTAX=3 145=5529601" + p84, treaty.ModeSimulated},
		{62, track + p105 + "080/MON=0", treaty.ModeReal},
		{62, track + p105 + "080/SIM=1", treaty.ModeSimulated},
		{62, track + p105 + "080/MON=0 340/TYP/SIM=1", treaty.ModeSimulated},
		{62, track + p105 + "080/MON=0 340/TYP/TST=1", treaty.ModeTest},
		{62, track + p105 + "080/MON=0 340/TYP/RAB=1", treaty.ModeTest},
		{21, who + "040/ATP=0 071=5529601 130/LAT=5 130/LON=5", treaty.ModeReal},
		{21, who + "040/SIM=1 071=5529601 130/LAT=5 130/LON=5", treaty.ModeSimulated},
		{21, who + "040/TST=1 071=5529601 130/LAT=5 130/LON=5", treaty.ModeTest},
		{21, who + "040/RAB=1 071=5529601 130/LAT=5 130/LON=5", treaty.ModeTest},
	} {
		for _, configured := range []treaty.Mode{treaty.ModeReal, treaty.ModeReplay} {
			ds, err := decode(t, c.category, c.text, func(s *Sensor) { s.Mode, s.PlaceSigmaM, s.Aircraft = configured, 100, true })
			if err != nil || len(ds) != 1 || ds[0].Mode != max(configured, c.want) {
				t.Errorf("%d %s configured as %s: %+v, %v, want %s", c.category, c.text, configured, ds, err, c.want)
			}
		}
	}
}

// Would catch an airliner, a false plot or an extrapolation that becomes a detection, and so could witness a shot.
func TestPassedOver(t *testing.T) {
	const p105 = " 105/LAT=5 105/LON=5 "
	for _, c := range []struct {
		category uint8
		text     string
		aircraft bool // the target is reported if Sensor.Aircraft is set
	}{
		{48, plot + "020/TYP=0 040/RHO=5000 040/THETA=0", false},               // extrapolated
		{48, plot + "020/TYP=1 161/TRN=5 170/TRE=1", false},                    // the end of a track
		{48, plot + "020/TYP=1 040/RHO=5000 040/THETA=0 170/GHO=1", false},     // a reflection
		{48, plot + "020/TYP=1 040/RHO=5000 040/THETA=0 030=13 030=23", false}, // a wind turbine
		// its transponder replied in an earlier turn
		{48, plot + "020/TYP=1 040/RHO=5000 040/THETA=0 070/MODE3A=7", true},
		{48, plot + "020/TYP=5 040/RHO=5000 040/THETA=0", true}, // its transponder replied
		{15, who + "000/MT=5 145=5529601 161=5", false},         // the end of a track
		{15, incs + "170/CSTP=1 600/P84/LATITUDE=5 600/P84/LONGITUDE=5", false},
		{62, track + p105 + "080/CST=1", false},
		{62, track + p105 + "080/PFT=1", false},
		{62, track + "080/MON=0", false}, // no position
		{62, track + p105 + "060/MODE3A=7 080/MON=0", true},
		{62, track + p105 + "380/ADR=7 080/MON=0", true},
		{62, track + p105 + "080/MON=0 390/CS=7", true},
		{21, who + "040/ATP=0 071=5529601 130/LAT=5 130/LON=5", true},
		{21, who + "040/CL=1 071=5529601 130/LAT=5 130/LON=5", false}, // the ground station marks the report as suspect
		{129, who + "070=5529601 080/LAT=5 080/LON=5 110=10", true},
		{205, who + "000=4 030=5529601", false},
		{34, who + "000=1 030=5529601", false},
		{34, who + "000=2 030=5529601 020=8 050/COM/NOGO=0", false},
		{65, who + "000=2 030=5529601 020=1", false},
	} {
		for _, aircraft := range []bool{false, true} {
			ds, err := decode(t, c.category, c.text, func(s *Sensor) { s.PlaceSigmaM, s.Aircraft = 100, aircraft })
			if want := c.aircraft && aircraft; err != nil || (len(ds) == 1) != want || want && ds[0].Class != treaty.ClassAircraft && c.category != 129 {
				t.Errorf("%d %s, aircraft %v: %+v, %v", c.category, c.text, aircraft, ds, err)
			} else if want && ds[0].SelfReported() != (c.category == 21 || c.category == 129) {
				t.Errorf("%d %s: self-reported is %v", c.category, c.text, ds[0].SelfReported())
			}
		}
	}
	// Unmanned aircraft.
	ds, err := decode(t, 62, track+p105+"380/EMC=13 080/MON=0", func(s *Sensor) { s.PlaceSigmaM, s.Aircraft = 100, true })
	if err != nil || len(ds) != 1 || ds[0].Class != treaty.ClassUAV {
		t.Errorf("%+v, %v", ds, err)
	}
}

// Would catch a sensor that is reported healthy despite its fault, and a clock state that ignores the validity flag.
func TestStatuses(t *testing.T) {
	for _, c := range []struct {
		category          uint8
		text, want, clock string
	}{
		{34, "000=1 030=5529601 050/COM/NOGO=0", "OK", "LOCKED"},
		{34, "000=2 030=5529601 020=0 050/COM/NOGO=0", "OK", "LOCKED"},
		{34, "000=2 030=5529601 020=8 050/COM/NOGO=1", "ERROR", "LOCKED"},
		{34, "000=2 030=5529601 020=8 050/COM/TSV=1", "WARNING", "UNLOCKED"},
		{34, "000=1 030=5529601 050/COM/NOGO=0 050/MDS/OVLSUR=1", "WARNING", "LOCKED"},
		{65, "000=1 030=5529601 040/NOGO=0", "OK", "LOCKED"},
		{65, "000=1 030=5529601 040/NOGO=0 040/OVL=1", "WARNING", "LOCKED"},
		{65, "000=1 030=5529601 040/NOGO=0 040/TSV=1", "WARNING", "UNLOCKED"},
		{65, "000=1 030=5529601 040/NOGO=1", "WARNING", "LOCKED"},
		{65, "000=1 030=5529601 040/NOGO=2", "ERROR", "LOCKED"},
		{65, "000=1 030=5529601 040/NOGO=3", "WARNING", "LOCKED"},
		{65, "000=3 030=5529601 050=16", "ERROR", ""},
		{65, "000=3 030=5529601 050=7", "GOODBYE", ""},
	} {
		ds, err := decode(t, c.category, who+c.text, nil)
		if err != nil || len(ds) != 1 || ds[0].Status == nil || ds[0].Status.System != c.want || ds[0].Status.Clock != c.clock {
			t.Errorf("%d %s: %+v, %v, want %s and clock %s", c.category, c.text, ds, err, c.want, c.clock)
		}
	}
}

// Would catch yesterday's report being dated today, and a report being accepted from a clock that is twelve hours off.
func TestDay(t *testing.T) {
	at := func(s string) treaty.Time {
		x, err := time.Parse(time.RFC3339, s)
		if err != nil {
			t.Fatal(err)
		}
		return treaty.TimeOf(x)
	}
	for _, c := range []struct {
		received string
		seconds  int64
		want     string
	}{
		{"2026-12-17T12:00:00Z", 43_200, "2026-12-17T12:00:00Z"},
		{"2026-12-18T00:00:01Z", 86_399, "2026-12-17T23:59:59Z"},
		{"2026-12-17T23:59:59Z", 1, "2026-12-18T00:00:01Z"},
		{"2027-01-01T00:00:00Z", 0, "2027-01-01T00:00:00Z"},
		{"2026-12-17T12:00:00Z", 21_600, "2026-12-17T06:00:00Z"},
		{"2026-12-17T12:00:00Z", 21_599, ""},
		{"2026-12-17T12:00:00Z", 64_801, ""},
		{"2026-12-17T12:00:00Z", 0, ""},
		{"2026-12-17T12:00:00Z", 86_400, ""},
		{"1970-01-01T00:00:00Z", 0, ""},
	} {
		got, err := resolveTimeOfDay(c.seconds*128, at(c.received))
		if (err == nil) != (c.want != "") || err == nil && got != at(c.want) {
			t.Errorf("%+v: %s, %v", c, got, err)
		}
	}
	// A recording without reception times needs Config.Received.
	b, err := Encode(34, values(t, who+"000=1 030=0 050/COM/NOGO=0"))
	if err != nil {
		t.Fatal(err)
	}
	d, err := NewDecoder(Config{Sensors: []Sensor{radar(25, 201)}, Received: at("2014-02-25T23:59:00Z")})
	if err != nil {
		t.Fatal(err)
	}
	ds, err := d.Decode(sensorio.Raw{Bytes: b, Recv: noon})
	if err != nil || len(ds) != 1 || ds[0].Time.Value != at("2014-02-26T00:00:00Z") {
		t.Errorf("%+v, %v", ds, err)
	}
}

// Would catch a report that is accepted without a required item, and an error that does not name the item.
func TestRefusals(t *testing.T) {
	const p105 = " 105/LAT=5 105/LON=5 "
	for _, c := range []struct {
		category   uint8
		text, want string
	}{
		{48, "140=5529601", "I048/010 is missing"},
		{48, "010/SAC=25 010/SIC=202 140=5529601", "I048/010: identity"},
		{48, who + "020/TYP=1", "I048/140 is missing"},
		{48, who + "140=0", "I048/140: 0s since midnight is 12h0m0s from its reception"},
		{48, plot + "040/RHO=5 040/THETA=5", "I048/020 is missing"},
		{48, plot + "020/TYP=1 040/RHO=65535 040/THETA=5", "I048/040: the target is beyond"},
		{48, plot + "020/TYP=1 020/ERR=1 040/RHO=500 040/THETA=5", "I048/040: the target is beyond"},
		{48, plot + "020/TYP=1 040/RHO=0 040/THETA=5", "I048: malformed: range_mm is 0"},
		{15, who + "020/TTAX=0 145=5529601", "I015/000 is missing"},
		{15, who + "000/MT=1 145=5529601", "I015/020 is missing"},
		{15, incs, "I015: neither a place"},
		{15, who + "000/MT=1 020/MOMU=1 145=5529601 625/R=50 627/AZ=0", "I015: neither a place"},
		{15, incs + "600/P84/LATITUDE=5 600/P84/LONGITUDE=5", "I015: the place has no error"},
		{15, incs + "600/P84/LATITUDE=5 600/P84/LONGITUDE=5 600/HPP/SDHPX=4 600/HPP/SDHPY=4 600/HPP/COSDHPXY=-128", "I015/600/HPP: a correlation"},
		{15, incs + "600/P84/LATITUDE=2147483647 600/P84/LONGITUDE=5 600/HPP/SDHPX=4 600/HPP/SDHPY=4", "latitude"},
		{62, track + p105, "I062/080 is missing"},
		{62, track + p105 + "080/MON=0", "I062: the place has no error"},
		{62, track + p105 + "080/MON=0 500/APC/X=2 500/APC/Y=2 500/COV=9", "covariance is not positive"},
		{21, who + "071=5529601", "I021/040 is missing"},
		{129, who + "070=5529601", "I129/080 is missing"},
		{205, who + "030=5529601", "I205/000"},
		{205, who + "000=6 030=5529601", "I205/000"},
		{205, who + "000=1 030=5529601", "I205/050 is missing"},
		{205, who + "000=2 030=5529601", "I205/070 is missing"},
		{34, who + "030=5529601", "I034/000 is missing"},
		{65, who + "000=1 030=5529601", "I065/000"},
		{65, who + "000=3 030=5529601 050=17", "I065/000"},
	} {
		ds, err := decode(t, c.category, c.text, nil)
		if err == nil || len(ds) != 0 || !strings.HasPrefix(err.Error(), "byte 3: I") || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%d %s: %+v, %v, want %q", c.category, c.text, ds, err, c.want)
		}
	}
	if _, err := decode(t, 48, plot+"020/TYP=1 040/RHO=5 040/THETA=5", func(s *Sensor) { s.RangeSigmaM = 0 }); err == nil {
		t.Error("a range without an error")
	}
	if _, err := decode(t, 48, plot+"020/TYP=1 040/RHO=5 040/THETA=5", func(s *Sensor) { s.AngleSigmaDeg = 0 }); err == nil {
		t.Error("an angle without an error")
	}
	if _, err := decode(t, 48, "010/SAC=1 010/SIC=1 140=0", nil); !errors.Is(err, sensorio.ErrIdentity) {
		t.Errorf("a stranger: %v", err)
	}
}

// Would catch valid records being lost because of one invalid record or one ignored category.
func TestMixedMessage(t *testing.T) {
	block := func(category uint8, text string) []byte {
		b, err := Encode(category, values(t, text))
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	good := block(48, plot+"020/TYP=1 040/RHO=5000 040/THETA=0 161/TRN=7")
	stranger := block(48, "010/SAC=9 010/SIC=9 140=5529601")
	torn := append([]byte(nil), good...)
	torn[1], torn[2] = 0, byte(len(torn)-1)
	unknown := []byte{63, 0, 5, 0x80, 0}
	d, err := NewDecoder(Config{Sensors: []Sensor{radar(25, 201)}})
	if err != nil {
		t.Fatal(err)
	}
	var all []byte
	for _, b := range [][]byte{stranger, unknown, torn[:len(torn)-1], stranger, good} {
		all = append(all, b...)
	}
	ds, err := d.Decode(sensorio.Raw{Bytes: all, Recv: noon})
	if len(ds) != 1 || ds[0].NativeID != "161/TRN 7 at "+strconv.FormatInt(int64(noon)+7_812_500, 10) {
		t.Errorf("%+v", ds)
	}
	for _, want := range []string{"category 063 is not known here", "I048/161: byte ", "SAC/SIC 9/9"} {
		if err == nil || strings.Count(err.Error(), want) != 1 {
			t.Errorf("%v: want %q once", err, want)
		}
	}
	d, err = NewDecoder(Config{Sensors: []Sensor{radar(25, 201)}, IgnoreCategories: []uint8{63}, IgnoreSources: []Source{{9, 9}}})
	if err != nil {
		t.Fatal(err)
	}
	if ds, err := d.Decode(sensorio.Raw{Bytes: append(append(append([]byte(nil), stranger...), unknown...), good...), Recv: noon}); err != nil || len(ds) != 1 {
		t.Errorf("%+v, %v", ds, err)
	}
}

// Would catch a configuration that is accepted although it understates a sensor's errors or lists a sensor twice.
func TestConfig(t *testing.T) {
	unit := uint8(3)
	for _, c := range []struct {
		name   string
		change func(*Config)
		want   string
	}{
		{"good", func(*Config) {}, ""},
		{"a finder of its own", func(c *Config) { c.Sensors = append(c.Sensors, radar(25, 201)); c.Sensors[1].Unit = &unit }, ""},
		{"nobody", func(c *Config) { c.Sensors = nil }, "list the sensors"},
		{"two", func(c *Config) { c.Sensors = append(c.Sensors, radar(25, 201)) }, "25/201 is listed twice"},
		{"no name", func(c *Config) { c.Sensors[0].ID = "" }, "sensor is empty"},
		{"no place", func(c *Config) { c.Sensors[0].Pose.SigmaMm = 0 }, "pose.sigma_mm"},
		{"a negative error", func(c *Config) { c.Sensors[0].AngleSigmaDeg = -1 }, "angle_sigma is -1"},
		{"no north", func(c *Config) { c.Sensors[0].NorthDeg = math.NaN() }, "north is NaN"},
		{"a class that cannot be", func(c *Config) { c.Sensors[0].Classes = map[int64]treaty.EventClass{512: treaty.ClassUAV} }, "classes: 512"},
	} {
		cfg := Config{Sensors: []Sensor{radar(25, 201)}}
		c.change(&cfg)
		if _, err := NewDecoder(cfg); (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", c.name, err, c.want)
		}
	}
	// A direction finder with its own entry gets its reports, and the system's entry gets those of all other units.
	cfg := Config{Sensors: []Sensor{radar(25, 201), radar(25, 201)}}
	cfg.Sensors[1].Unit, cfg.Sensors[1].ID = &unit, "rdf:3"
	d, err := NewDecoder(cfg)
	if err != nil {
		t.Fatal(err)
	}
	b, err := Encode(205, values(t, who+"000=5 030=5529601 070=1 170=3"), values(t, who+"000=5 030=5529601 070=1 170=4"))
	if err != nil {
		t.Fatal(err)
	}
	ds, err := d.Decode(sensorio.Raw{Bytes: b, Recv: noon})
	if err != nil || len(ds) != 2 || ds[0].Sensor != "rdf:3" || ds[1].Sensor != "radar:1" {
		t.Errorf("%+v, %v", ds, err)
	}
}
