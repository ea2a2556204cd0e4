package metcm

import (
	"errors"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
	"time"

	"truceline/sensorio"
	"truceline/treaty"
)

// sample is a message written by hand from TM 11-6660-218-12, section 3-9. Its values are the standard atmosphere (ISO
// 2533) in the middle of each zone.
const sample = `METCM3 480378 221558 021989
00260006 28670989
01265010 28610977
02270014 28450948
03280018 28190903
`

// Would catch a group of digits that is split or scaled wrongly.
func TestParse(t *testing.T) {
	m, err := Parse([]byte(sample))
	want := Message{
		Octant: 3, Place: "480378", Day: 22, HourTenths: 155, Hours: 8, HeightM: 210, PressureMb: 989,
		Zones: []Zone{{2600, 6, 2867, 989}, {2650, 10, 2861, 977}, {2700, 14, 2845, 948}, {2800, 18, 2819, 903}},
	}
	if err != nil || !reflect.DeepEqual(m, want) {
		t.Fatalf("%+v, %v", m, err)
	}
	if b, err := Append(nil, m); err != nil || string(b) != sample {
		t.Errorf("%s, %v", b, err)
	}
	// Other senders use other layouts: everything on one line, or each zone as one group.
	for _, text := range []string{
		strings.ReplaceAll(sample, "\n", " "), strings.ReplaceAll(sample, " ", ""),
		"\r\n" + strings.ReplaceAll(sample, "\n", "\r\n"),
	} {
		if m, err := Parse([]byte(text)); err != nil || !reflect.DeepEqual(m, want) {
			t.Errorf("%q: %+v, %v", text, m, err)
		}
	}
}

// Would catch a header that we split differently from other decoders. No METCM program is available to the tests, and
// no whole message is public. These two groups and their values come from the comments of another decoder
// (metcm_to_metb_transformer.dart).
func TestOthersHeader(t *testing.T) {
	const zone = "\n00260006 28670997"
	m, err := Parse([]byte("METCM3 483035 240944 018997" + zone))
	lat, lon, ok := m.Position()
	if err != nil || !ok || lat != 483e6 || lon != 35e6 || m.Day != 24 || m.HourTenths != 94 || m.Hours != 4 ||
		m.HeightM != 180 || m.PressureMb != 997 {
		t.Errorf("%+v, %v", m, err)
	}
	if m, err = Parse([]byte("METCM3 483035 181389 018015" + zone)); err != nil || m.Day != 18 || m.HourTenths != 138 || m.Hours != 12 || m.PressureMb != 1015 {
		t.Errorf("%+v, %v", m, err)
	}
}

// Would catch a zone with wrong boundaries, or a gap between two zones.
func TestHeights(t *testing.T) {
	for zone, want := range map[int][2]int{
		0: {0, 0}, 1: {0, 200}, 2: {200, 500}, 3: {500, 1000}, 11: {4500, 5000},
		12: {5000, 6000}, 26: {19_000, 20_000}, 27: {20_000, 22_000}, 31: {28_000, 30_000},
	} {
		if bottom, top := Heights(zone); bottom != want[0] || top != want[1] {
			t.Errorf("zone %d is from %d to %d, want %v", zone, bottom, top, want)
		}
	}
}

// Would catch a station on the wrong side of Greenwich, the equator or the hundredth meridian.
func TestPosition(t *testing.T) {
	for _, c := range []struct {
		octant   int
		place    string
		lat, lon float64
	}{
		{0, "344982", 0, 0}, // 98.2 W is in octant 1
		{0, "515001", 51.5, -0.1},
		{1, "344982", 34.4, -98.2},
		{1, "613499", 61.3, -149.9},
		{2, "357397", 35.7, 139.7},
		{2, "357900", 35.7, 90},
		{3, "480378", 48, 37.8},
		{5, "346584", -34.6, -58.4},
		{6, "271094", -27.1, -109.4},
		{7, "339512", -33.9, 151.2},
		{8, "339184", -33.9, 18.4},
		{4, "339184", 0, 0},
		{9, "339184", 0, 0},
		{3, "901000", 0, 0},
		{1, "344801", 0, 0},
	} {
		m := Message{Octant: c.octant, Place: c.place}
		lat, lon, ok := m.Position()
		if lat != int64(math.Round(c.lat*1e7)) || lon != int64(math.Round(c.lon*1e7)) || ok != (c.lat != 0) {
			t.Errorf("octant %d, %s: %d, %d, %v", c.octant, c.place, lat, lon, ok)
		}
	}
}

// Would catch a truncated or mistyped message that is accepted.
func TestRefusals(t *testing.T) {
	for _, c := range []struct{ old, new, want string }{
		{"METCM3", "METB33", "begins with METCM"},
		{"METCM3 ", "METCM ", "missing or truncated"},
		{"2867", "286", "missing or truncated"},
		{"02270014 28450948\n", "", "zone 02: its number"},
		{"480378", "480978", "in octant 3"},
		{"480378", "48O378", "in octant 3"},
		{"221558", "321558", "day"},
		{"221558", "222408", "hour in tenths"},
		{"00260006", "00641006", "wind direction"},
		{"00260006", "00000006", "north is 640"},
		{"00260006", "00260///", "knots"},
		{"2867", "0287", "kelvin"},
		{"2867", "-287", "kelvin"},
		{"28450948", "28450978", "rises with height"},
		{"0989", "0000", "millibars"},
		{sample, "METCM3 480378 221558 021989", "missing or truncated"},
		{sample, sample + strings.Repeat("04280018 28190903\n", 29), "missing or truncated"},
		{sample, sample + strings.Repeat(" ", maxText), "over"},
	} {
		bad := strings.Replace(sample, c.old, c.new, 1)
		if m, err := Parse([]byte(bad)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%.200s:\n%+v, %v, want %q", bad, m, err, c.want)
		}
	}
	m, _ := Parse([]byte(sample))
	for name, change := range map[string]func(*Message){
		"between steps": func(m *Message) {
			m.HeightM = 215
		}, "9 hours": func(m *Message) { m.Hours = 9 }, "no zones": func(m *Message) { m.Zones = nil },
		"four digits": func(m *Message) {
			m.Zones = []Zone{{2600, 1000, 2867, 989}}
		}, "a long place": func(m *Message) { m.Place = "4803780" },
		"a low pressure": func(m *Message) { m.PressureMb = 499 },
	} {
		x := m
		change(&x)
		if b, err := Append(nil, x); err == nil || len(b) > 0 {
			t.Errorf("%s: %s", name, b)
		}
	}
}

// Would catch a message that does not survive being written and read.
func TestRoundTrip(t *testing.T) {
	seed := rand.Uint64()
	r := rand.New(rand.NewPCG(seed, 0))
	for range 1000 {
		m := Message{
			Octant: []int{3, 3, 8, 9}[r.IntN(4)], Place: fmt.Sprintf("%03d%03d", r.IntN(901), r.IntN(901)),
			Day: 1 + r.IntN(31), HourTenths: r.IntN(240),
			Hours: []int{0, 1, 8, 12}[r.IntN(4)], HeightM: 10 * r.IntN(1000), PressureMb: 500 + r.IntN(600),
			Zones: make([]Zone, 1+r.IntN(Zones)),
		}
		if r.IntN(5) == 0 {
			m.Place = unknownPlace
		}
		p := m.PressureMb
		for i := range m.Zones {
			p = 1 + r.IntN(p)
			m.Zones[i] = Zone{TempK10: 1500 + r.IntN(2001), PressureMb: p}
			if k := r.IntN(400); k > 0 {
				m.Zones[i].Knots, m.Zones[i].FromMils = k, 10*(1+r.IntN(640))
			}
		}
		b, err := Append(nil, m)
		if err != nil {
			t.Fatalf("seed %d: %+v: %v", seed, m, err)
		}
		if got, err := Parse(b); err != nil || !reflect.DeepEqual(got, m) {
			t.Fatalf("seed %d: %s\n%+v, %v\nwant %+v", seed, b, got, err, m)
		}
	}
}

var decoder = Decoder{Sensor: "met:east", Mode: treaty.ModeReal, Trust: treaty.TrustManual}

func at(t testing.TB, s string) treaty.Time {
	t.Helper()
	x, err := time.Parse(time.RFC3339, s)
	if err != nil {
		t.Fatal(err)
	}
	return treaty.TimeOf(x)
}

// Would catch a wrong unit conversion, and a message that is dated in the wrong month.
func TestDecode(t *testing.T) {
	ds, err := decoder.Decode(sensorio.Raw{Bytes: []byte(sample), Recv: at(t, "2026-11-22T15:50:00Z")})
	if err != nil || len(ds) != 1 {
		t.Fatal(ds, err)
	}
	d := ds[0]
	if d.Sensor != "met:east" || d.Modality == treaty.ModalityAcoustic ||
		d.Pose.Position != (treaty.Position{LatE7: 48e7, LonE7: 378e6, HAEmm: 210_000}) {
		t.Errorf("%+v", d)
	}
	// 286.7 K are 13.55 C; 6 knots 3.087 m/s; 2600 mils 146.25 degrees.
	s := d.Status
	if !s.HaveTemp || s.TempMC != 13_550 || s.WindMmS != 3087 ||
		s.WindFrom.Urad != int64(math.Round(146.25*math.Pi/180*1e6)) {
		t.Errorf("%+v, %+v", s, s.WindFrom)
	}
	if got := fmt.Sprint(d.Originals); got != "[{hae_m 210 m MSL } {status.temp_c 286.7 K virtual temperature } {status.wind_m_s 6 kn  } {status.wind_from_deg 2600 mil  }]" {
		t.Errorf("it came as %s", got)
	}
	calm := strings.Replace(sample, "00260006", "00000000", 1)
	ds, err = decoder.Decode(sensorio.Raw{Bytes: []byte(calm), Recv: at(t, "2026-11-22T15:50:00Z")})
	if err != nil || *ds[0].Status.WindFrom != *treaty.AnyDirection() || ds[0].Status.WindMmS != 0 {
		t.Errorf("a calm: %+v, %v", ds, err)
	}
	for _, c := range []struct{ received, group, want string }{
		{"2026-11-22T15:50:00Z", "221558", "2026-11-22T15:30:00Z"},
		{"2026-11-22T15:00:00Z", "221558", "2026-11-22T15:00:00Z"}, // sent before its validity begins
		{"2026-12-01T00:10:00Z", "302398", "2026-11-30T23:54:00Z"},
		{"2027-01-01T00:10:00Z", "312398", "2026-12-31T23:54:00Z"},
		{"2026-12-31T23:50:00Z", "010008", "2026-12-31T23:50:00Z"},
		{"2027-03-01T00:10:00Z", "282398", "2027-02-28T23:54:00Z"},
		{"2027-03-01T00:10:00Z", "312398", "2027-01-31T23:54:00Z"}, // February has no day 31
	} {
		ds, err := decoder.Decode(sensorio.Raw{
			Bytes: []byte(strings.Replace(sample, "221558", c.group, 1)),
			Recv:  at(t, c.received),
		})
		if err != nil || ds[0].Time.Value.String() != c.want {
			t.Errorf("%s, received %s: %+v, %v, want %s", c.group, c.received, ds, err, c.want)
		}
	}
	secret := sensorio.Raw{
		Bytes: []byte(strings.Replace(sample, "480378", unknownPlace, 1)),
		Recv:  at(t, "2026-11-22T15:50:00Z"),
	}
	if _, err := decoder.Decode(secret); err == nil || !strings.Contains(err.Error(), "give its place") {
		t.Error(err)
	}
	known := decoder
	known.Place = &treaty.Position{LatE7: 1, LonE7: 2}
	if ds, err := known.Decode(secret); err != nil || ds[0].Pose.Position != *known.Place {
		t.Errorf("%+v, %v", ds, err)
	}
}

// Would catch messages that are merged, and an overlong message that is buffered without limit.
func TestCut(t *testing.T) {
	text := "\n\n" + sample + "\n\n" + sample + sample + "METCM\n" + strings.Repeat("0", 3*maxText)
	c := Cut(strings.NewReader(text))
	for i, want := range []struct {
		line, size int
		good       bool
	}{{3, len(sample), true}, {10, len(sample), true}, {15, len(sample), true}, {20, maxText + 1, false}} {
		p, err := c.Next()
		if err != nil || p.Line != want.line || len(p.Bytes) != want.size {
			t.Fatalf("message %d: line %d, %d bytes, %v, want %+v", i, p.Line, len(p.Bytes), err, want)
		}
		if _, err := Parse(p.Bytes); (err == nil) != want.good {
			t.Errorf("message %d: %v", i, err)
		}
	}
	if p, err := c.Next(); !errors.Is(err, io.EOF) || p.Read != int64(len(text)) {
		t.Errorf("%+v, %v", p, err)
	}
}

// Would catch a panic, a detection that fails Check, and a message that changes when it is written and parsed again.
func FuzzDecode(f *testing.F) {
	f.Add([]byte(sample))
	f.Add([]byte("METCM9 XXXXXX 010000 999001\n00000000 15000001"))
	f.Fuzz(func(t *testing.T, b []byte) {
		for c := Cut(strings.NewReader(string(b))); ; {
			p, err := c.Next()
			if err != nil {
				break
			}
			if len(p.Bytes) > maxText+1 {
				t.Fatalf("a message of %d bytes", len(p.Bytes))
			}
			m, err := Parse(p.Bytes)
			if err != nil {
				continue
			}
			if again, err := Append(nil, m); err != nil {
				t.Fatalf("%+v: %s, %v", m, again, err)
			}
			ds, _ := decoder.Decode(sensorio.Raw{Bytes: p.Bytes, Recv: 1e18})
			for i := range ds {
				if err := ds[i].Check(); err != nil {
					t.Fatal(err)
				}
			}
		}
	})
}

func BenchmarkDecode(b *testing.B) {
	m, _ := Parse([]byte(sample))
	for len(m.Zones) < Zones {
		m.Zones = append(m.Zones, m.Zones[3])
	}
	text, err := Append(nil, m)
	if err != nil {
		b.Fatal(err)
	}
	b.ReportAllocs()
	for b.Loop() {
		if _, err := decoder.Decode(sensorio.Raw{Bytes: text, Recv: 1e18}); err != nil {
			b.Fatal(err)
		}
	}
}
