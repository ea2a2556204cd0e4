package remoteid

import (
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"truceline/sensorio"
	"truceline/treaty"
)

var decoder = Decoder{
	Receivers: map[string]Receiver{"rid-3": {
		Sensor: "rid:3", Pose: treaty.Pose{Position: treaty.Position{LatE7: 48e7, LonE7: 38e7}, SigmaMm: 5000},
	}},
	PlaceSigmaMm: 100_000, Mode: treaty.ModeReal, Trust: treaty.TrustChannel,
}

func decode(text string) ([]treaty.Detection, error) {
	return decoder.Decode(sensorio.Raw{Bytes: []byte(text), MediaType: MediaType})
}

// ours returns a line in Truceline's own receiver format. more holds additional JSON fields.
func ours(t testing.TB, received, more string, ms ...Message) string {
	t.Helper()
	b, err := AppendPack(nil, ms)
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf(`{"receiver":"rid-3","received":%q,"mac":"DF:72:11:D2:6B:95","messages":"%s"%s}`, received, hex.EncodeToString(b), more)
}

func flying(tenths int32) Location {
	return Location{
		Status: StatusAirborne, LatE7: 480_000_000, LonE7: 380_000_000, GeodeticDm: 2500, HeightDm: Unknown,
		PressureDm: Unknown, Horizontal: 10, Tenths: tenths, TenthsAccuracy: 2,
	}
}

// Would catch a broadcast position that gets a wrong time, accuracy or trust, and an operator who is omitted or
// classified as a drone.
func TestDecode(t *testing.T) {
	system := System{
		From: 1, LatE7: 480_100_000, LonE7: 380_200_000, GeodeticDm: Unknown, CeilingDm: Unknown,
		FloorDm: Unknown,
	}
	ds, err := decode(ours(t, "2026-11-22T22:10:00.512Z", `,"rssi":-71,"channel":6`, BasicID{Type: IDSerial, ID: "1ABCD2345EF678XYZ"}, flying(6001), system))
	if err != nil || len(ds) != 2 {
		t.Fatalf("%+v, %v", ds, err)
	}
	d, op := ds[0], ds[1]
	if d.Sensor != "rid:3" || d.Class != treaty.ClassUAV || d.Mode != treaty.ModeReal ||
		d.Modality != treaty.ModalityPassiveRF ||
		d.Trust != treaty.TrustNetwork || d.Confidence != unauthenticatedConfidence ||
		d.NativeID != "1ABCD2345EF678XYZ@4800,3800@179538540" {
		t.Errorf("%+v", d)
	}
	if at := time.Date(2026, 11, 22, 22, 10, 0, 1e8, time.UTC); !d.Time.Value.Std().Equal(at) || d.Time.SigmaNs != 115_470_054 {
		t.Errorf("time %+v", d.Time)
	}
	// A 95 % radius of 10 m is a sigma of 4.085 m in each coordinate.
	if l := d.Location; l.Position != (treaty.Position{LatE7: 48e7, LonE7: 38e7, HAEmm: 250_000}) || l.Covariance != (treaty.Covariance{EE: 4085 * 4085, NN: 4085 * 4085}) {
		t.Errorf("%+v", l)
	}
	if got := fmt.Sprint(d.Originals[:2], op.Originals); d.Track() != "1ABCD2345EF678XYZ" ||
		got != "[{location.cov_ee_m2 10 m  CE 95 %} {time_sigma_s 0.2 s  half width}] []" {
		t.Errorf("they came as %s", got)
	}
	if op.Class != treaty.ClassPerson ||
		op.Location.Position != (treaty.Position{LatE7: 480_100_000, LonE7: 380_200_000}) ||
		op.Location.Covariance.EE != 1e10 || op.NativeID != "operator of 1ABCD2345EF678XYZ@480100000,380200000" {
		t.Errorf("%+v", op)
	}
	for name, m := range map[string]Message{
		"on the ground":       Location{Status: StatusGround, LatE7: 1, LonE7: 1},
		"nowhere":             Location{LatE7: Unknown, LonE7: Unknown},
		"an operator nowhere": System{LatE7: Unknown, LonE7: Unknown}, "a name": BasicID{ID: "x"},
	} {
		if ds, err := decode(ours(t, "2026-11-22T22:10:00Z", "", m)); err != nil || len(ds) > 0 {
			t.Errorf("%s: %+v, %v", name, ds, err)
		}
	}
}

// Would catch a timestamp that is put in the wrong hour near the full hour, and a replayed transmission that is
// accepted.
func TestHour(t *testing.T) {
	for _, c := range []struct {
		received string
		tenths   int32
		want     string
	}{
		{"2026-11-22T22:00:01Z", 35_995, "2026-11-22T21:59:59.5Z"},
		{"2026-11-22T21:59:59Z", 5, "2026-11-22T22:00:00.5Z"},
		{"2026-11-22T22:00:00Z", 36_000, "2026-11-22T22:00:00Z"},
		{"2026-12-31T23:59:59.9Z", 0, "2027-01-01T00:00:00Z"},
		{"2026-11-22T22:30:00Z", Unknown, "2026-11-22T22:30:00Z"},
		{"2026-11-22T22:30:00Z", 17_399, ""},
		{"2026-11-22T22:30:00Z", 0, ""},
		{"2026-11-22T22:00:00Z", 18_000, ""},
	} {
		ds, err := decode(ours(t, c.received, "", flying(c.tenths)))
		if c.want == "" {
			if err == nil || !strings.Contains(err.Error(), "played again") || len(ds) > 0 {
				t.Errorf("%s, %d: %+v, %v", c.received, c.tenths, ds, err)
			}
			continue
		}
		if err != nil || len(ds) != 1 || ds[0].Time.Value.String() != c.want {
			t.Errorf("%s, %d: %+v, %v, want %s", c.received, c.tenths, ds, err, c.want)
		}
	}
}

// Would catch a timestamp that is trusted to 0.1 s although it lies after the reception or long before it, because the
// drone's clock runs on GPS time or is wrong.
func TestClockOff(t *testing.T) {
	for _, c := range []struct {
		name   string
		tenths int32 // received at 14:25:00.4
		off    time.Duration
		sigma  time.Duration
	}{
		{"right", 15_000, -400 * time.Millisecond, 115_470_054},
		{"GPS time", 15_181, 0, time.Second},
		{"GPS time, a second old", 15_171, 0, time.Second},
		{"ahead", 15_054, 0, 5 * time.Second},
		{"behind", 14_694, 0, 31 * time.Second},
	} {
		ds, err := decode(ours(t, "2026-08-02T14:25:00.4Z", "", flying(c.tenths)))
		if err != nil || len(ds) != 1 {
			t.Errorf("%s: %v", c.name, err)
			continue
		}
		want := time.Date(2026, 8, 2, 14, 25, 0, 4e8, time.UTC).Add(c.off)
		if !ds[0].Time.Value.Std().Equal(want) || ds[0].Time.SigmaNs != int64(c.sigma) {
			t.Errorf("%s: %+v, want %s (+-%s)", c.name, ds[0].Time, want, c.sigma)
		}
	}
}

// Would catch a flight that is treated as real although one of its texts marks it as a test.
func TestModes(t *testing.T) {
	for name, c := range map[string]struct {
		more string
		with Message
		want treaty.Mode
	}{
		"nothing":           {"", SelfID{Text: "roof survey"}, treaty.ModeReal},
		"the description":   {"", SelfID{Text: "EXERCISE Steadfast"}, treaty.ModeExercise},
		"the aircraft":      {"", BasicID{ID: "DRONESCOUT-TEST-01"}, treaty.ModeTest},
		"the operator":      {"", OperatorID{ID: "simulated"}, treaty.ModeSimulated},
		"the receiver":      {`,"mode":"TEST"`, SelfID{}, treaty.ModeTest},
		"real, it is said":  {`,"mode":"REAL"`, SelfID{}, treaty.ModeReal},
		"real, but it says": {`,"mode":"REAL"`, SelfID{Text: "test"}, treaty.ModeTest},
	} {
		ds, err := decode(ours(t, "2026-11-22T22:10:00Z", c.more, flying(6000), c.with))
		if err != nil || len(ds) != 1 || ds[0].Mode != c.want {
			t.Errorf("%s: %+v, %v, want %s", name, ds, err, c.want)
		}
	}
}

// scout returns an object that a DroneScout published on 2024-12-31 (snstac/dronecot, tests/data/WiFi-beacon.json).
// That project decodes it as 37.759979, -122.497734, 28 m (tests/test_functions.py). Only the non-zero parts of its 921
// bytes are listed here.
func scout(change func([]byte)) string {
	b := make([]byte, 921)
	for at, s := range map[int]string{
		0:        "020000000100000031373837463034424d3234303130303131313935",
		64:       "01000000000000000000000000000000ca52ebfd46e14240dd06b5dfda9f5ec000007ac40000e0410000000000008cc10c0000000500000000000000040000000100000000301045",
		816:      "53509b8246e14240613024ccd99f5ec00100000000007ac400007ac4000000000000000000003642f098490b",
		uasValid: "010001", uasValid + validSystem: "01",
	} {
		x, err := hex.DecodeString(s)
		if err != nil {
			panic(err)
		}
		copy(b[at:], x)
	}
	change(b)
	return fmt.Sprintf(`{"protocol":1.0,"data":{"sensor ID":"rid-3","RSSI":-91,"channel":6,"timestamp":1735677509089,"MAC address":"7E:60:B8:80:BE:E4","type":"WiFi beacon","UASdata":"%s"}}`,
		base64.StdEncoding.EncodeToString(b))
}

// Would catch a wrong offset into DroneScout's UASdata.
func TestDroneScout(t *testing.T) {
	got, err := readReceptions([]byte(scout(func([]byte) {}) + `{"protocol":1.0,"status":{"sensor ID":"rid-3"}}`))
	if err != nil || len(got) != 1 || len(got[0].messages) != 3 {
		t.Fatalf("%+v, %v", got, err)
	}
	want := Location{
		Status: StatusGround, LatE7: 377599790, LonE7: -1224977340, PressureDm: Unknown, GeodeticDm: 280,
		HeightDm:   -175,
		Horizontal: 12, Vertical: 5, Speed: 4, TenthsAccuracy: 1, Tenths: 23_070,
	}
	if got[0].messages[0] != (BasicID{Type: IDSerial, Aircraft: 2, ID: "1787F04BM24010011195"}) ||
		got[0].messages[1] != want {
		t.Errorf("%+v", got[0].messages)
	}
	system := System{
		LatE7: 377599643, LonE7: -1224976683, Count: 1, CeilingDm: Unknown, FloorDm: Unknown,
		GeodeticDm: 455, Seconds: 189372656,
	}
	if got[0].messages[2] != system {
		t.Errorf("%+v", got[0].messages[2])
	}
	ds, err := decode(scout(func(b []byte) { b[uasLocation] = byte(StatusAirborne) }))
	if err != nil || len(ds) != 2 || ds[0].Time.Value.String() != "2024-12-31T20:38:27Z" ||
		ds[0].Location.Position.HAEmm != 28_000 {
		t.Errorf("%+v, %v", ds, err)
	}
	// UASdata holds C floats, which unlike the broadcast format can be NaN, infinite or out of range.
	got, err = readReceptions([]byte(scout(func(b []byte) {
		copy(b[uasLocation+4:], []byte{0, 0, 0xC0, 0x7F, 0, 0, 0x7F, 0x43}) // NaN degrees, 255 m/s
		copy(b[uasLocation+16:], []byte{0, 0, 0, 0, 0, 0, 0xF0, 0x7F})      // infinity
	})))
	if l := got[0].messages[1].(Location); err != nil || l.TrackDeg != Unknown || l.SpeedCmS != Unknown || l.LatE7 != Unknown || l.LonE7 != Unknown {
		t.Errorf("%+v, %v", l, err)
	}
}

// Would catch an invalid line that is partly accepted: a misspelt mode, an unknown receiver, or truncated bytes.
func TestBadLines(t *testing.T) {
	good := ours(t, "2026-11-22T22:10:00Z", "", flying(6000))
	for _, c := range []struct {
		line, want string
		err        error
	}{
		{"", "JSON", treaty.ErrMalformed},
		{good[:40], "on one line", treaty.ErrMalformed},
		{strings.Replace(good, `"mac"`, `"mod":"TEST","mac"`, 1), `unknown field "mod"`, treaty.ErrMalformed},
		{strings.Replace(good, `"mac"`, `"mode":"","mac"`, 1), "mode", treaty.ErrMalformed},
		{strings.Replace(good, `"mac"`, `"receiver":"rid-4","mac"`, 1), "comes twice", treaty.ErrMalformed},
		{strings.Replace(good, "rid-3", "rid-4", 1), "rid-4", sensorio.ErrIdentity},
		{strings.Replace(good, "rid-3", "", 1), "needs receiver", treaty.ErrMalformed},
		{strings.Replace(good, "2026-11-22T22:10:00Z", "yesterday", 1), "time", treaty.ErrMalformed},
		{strings.Replace(good, `"messages":"f2`, `"messages":"x2`, 1), "hexadecimal", treaty.ErrMalformed},
		{strings.Replace(good, `"messages":"f2`, `"messages":"f2f2`, 1), "a Remote ID pack", treaty.ErrMalformed},
		{strings.Replace(scout(func([]byte) {}), "1735677509089", "0", 1), "clock", treaty.ErrMalformed},
		{`{"protocol":1,"data":{"sensor ID":"rid-3","timestamp":1,"UASdata":"AAAA"}}`, "3 bytes", treaty.ErrMalformed},
		{strings.Repeat(" ", maxLine) + good, "over", treaty.ErrTooLarge},
	} {
		if ds, err := decode(c.line); !errors.Is(err, c.err) || !strings.Contains(err.Error(), c.want) || len(ds) > 0 {
			t.Errorf("%.200s:\n%+v, %v, want %q", c.line, ds, err, c.want)
		}
	}
	if ds, err := decode(good + strings.Replace(good, "rid-3", "x", 1) + good); !errors.Is(err, sensorio.ErrIdentity) || len(ds) != 2 {
		t.Errorf("the good ones beside a bad one: %d, %v", len(ds), err)
	}
	for _, d := range []Decoder{
		{},
		{Receivers: map[string]Receiver{"a": {}}, Mode: treaty.ModeTest, Trust: treaty.TrustManual, PlaceSigmaMm: 1},
	} {
		if d.Check() == nil {
			t.Errorf("%+v passed", d)
		}
	}
	if err := decoder.Check(); err != nil {
		t.Error(err)
	}
}

// Would catch a panic, and a detection that fails Check or gets more trust than an unauthenticated broadcast deserves.
func FuzzDecode(f *testing.F) {
	f.Add([]byte(ours(f, "2026-11-22T22:10:00Z", `,"mode":"TEST"`, flying(6000), System{LatE7: 1}, BasicID{ID: "\x01\x02"})))
	f.Add([]byte(scout(func(b []byte) { b[uasLocation] = 2 })))
	f.Fuzz(func(t *testing.T, b []byte) {
		ds, _ := decode(string(b))
		for i := range ds {
			if err := ds[i].Check(); err != nil {
				t.Fatal(err)
			}
			if ds[i].Trust < treaty.TrustNetwork || ds[i].Confidence > unauthenticatedConfidence {
				t.Fatalf("%+v", ds[i])
			}
		}
	})
}

func BenchmarkDecode(b *testing.B) {
	for name, line := range map[string]string{
		"line": ours(b, "2026-11-22T22:10:00Z", "", BasicID{ID: "1ABCD2345EF678XYZ"}, flying(6000)), "dronescout": scout(func(b []byte) {
			b[uasLocation] = 2
		}),
	} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if ds, err := decode(line); err != nil || len(ds) == 0 {
					b.Fatal(err)
				}
			}
		})
	}
}
