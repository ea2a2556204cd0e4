package cot

import (
	"bufio"
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"truceline/sensorio"
	"truceline/treaty"
)

const shot = `<?xml version="1.0" encoding="UTF-8"?>
<event version="2.0" uid="acoustic-7.42" type="b-d-l-m" how="m-f" time="2026-11-22T22:10:01.5Z" start="2026-11-22T22:10:00.123Z" stale="2026-11-22T22:20:00Z"><point lat="48.0123456" lon="-37.7654321" hae="142.5" ce="21.46" le="9999999"/><detail><link uid="acoustic-7" relation="p-p" type="a-f-G"/><remarks>caf&#233; &lt;</remarks></detail></event>`

func at(s string) treaty.Time {
	t, _ := time.Parse(time.RFC3339Nano, s)
	return treaty.TimeOf(t)
}

func shotEvent() Event {
	return Event{
		UID: "acoustic-7.42", Type: "b-d-l-m", How: "m-f", Time: at("2026-11-22T22:10:01.5Z"),
		Start:  at("2026-11-22T22:10:00.123Z"),
		Stale:  at("2026-11-22T22:20:00Z"),
		Point:  Point{LatE7: 480123456, LonE7: -377654321, HAEmm: 142500, HaveHAE: true, CEmm: 21460},
		Detail: `<link uid="acoustic-7" relation="p-p" type="a-f-G"/><remarks>caf&#233; &lt;</remarks>`,
	}
}

func station() Station {
	return Station{
		UID: "acoustic-7", Sensor: "acoustic:7", Modality: treaty.ModalityAcoustic, CE: CE90, SigmaNs: 1e6,
		TimeSource: treaty.TimeGNSS,
		Pose:       treaty.Pose{Position: treaty.Position{LatE7: 48e7, LonE7: 37e7}, SigmaMm: 1000},
		Trust:      treaty.TrustChannel, Confidence: 800_000, Mode: treaty.ModeReal,
	}
}

func decoder(t testing.TB, change func(*Station)) *Decoder {
	t.Helper()
	s := station()
	if change != nil {
		change(&s)
	}
	d, err := NewDecoder([]Station{s})
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func TestXML(t *testing.T) {
	got, err := ParseXML([]byte(shot))
	if err != nil || got != shotEvent() {
		t.Fatalf("%+v %v", got, err)
	}
	for _, c := range []struct{ name, old, new string }{
		{"a DTD", `<event v`, `<!DOCTYPE event [<!ENTITY a "aaaa">]><event v`},
		{"an entity", `&lt;`, `&a;`},
		{"two points", `<detail>`, `<point lat="0" lon="0" hae="0" ce="0" le="0"/><detail>`},
		{"no point", `<point lat="48.0123456" lon="-37.7654321" hae="142.5" ce="21.46" le="9999999"/>`, ``},
		{"no latitude", `lat="48.0123456"`, ``},
		{"a latitude twice", `lat="48.0123456"`, `lat="48" lat="49"`},
		{"a latitude off the Earth", `lat="48.0123456"`, `lat="90.1"`},
		{"NaN", `lat="48.0123456"`, `lat="NaN"`},
		{"a negative error", `ce="21.46"`, `ce="-1"`},
		{"no stale", `stale="2026-11-22T22:20:00Z"`, ``},
		{"no uid", `uid="acoustic-7.42"`, ``},
		{"version 3", `version="2.0"`, `version="3.0"`},
		{"depth", `<remarks>`, strings.Repeat("<a>", 40) + strings.Repeat("</a>", 40) + `<remarks>`},
		{"elements", `<remarks>`, strings.Repeat("<a/>", 1100) + `<remarks>`},
		{"size", `<remarks>`, `<remarks>` + strings.Repeat(" ", MaxEvent)},
		{"two events", `</event>`, `</event><event/>`},
		{"a cut", `</event>`, ``},
	} {
		if _, err := ParseXML([]byte(strings.Replace(shot, c.old, c.new, 1))); !errors.Is(err, treaty.ErrMalformed) && !errors.Is(err, treaty.ErrTooLarge) {
			t.Errorf("%s: %v", c.name, err)
		}
	}
}

// Would catch a protobuf encoding that differs from other implementations. The bytes come from an independent ten-line
// writer in another language, using the field numbers of TAK protocol 1.
func TestGoldenProto(t *testing.T) {
	want := Event{
		UID: "u", Type: "b-d", How: "m-g", Time: 1e18, Start: 1e18, Stale: 2e18,
		Point: Point{LatE7: 5e6, LonE7: -1e7, CEmm: 2000}, Detail: "<a/>",
	}
	b, err := hex.DecodeString("12570a03622d642a01753080a094a58d1d3880a094a58d1d4080c0a8ca9a3a4a036d2d6751000000000000e03f590000" +
		"00000000f0bf61000000007e842e4169000000000000004071000000007e842e417a060a043c612f3e")
	if err != nil {
		t.Fatal(err)
	}
	if got, err := ParseProto(b); err != nil || got != want {
		t.Errorf("%+v %v", got, err)
	}
	if got := AppendProto(nil, &want); !bytes.Equal(got, b) {
		t.Errorf("%x, want %x", got, b)
	}
	for n := range b {
		if _, err := ParseProto(b[:n]); err == nil {
			t.Errorf("cut to %d bytes it is an event", n)
		}
	}
}

// Would catch an encoding that loses or changes a field: all encodings of one event must parse to the same value.
func TestRoundTrip(t *testing.T) {
	want := shotEvent()
	want.Opex, want.QoS, want.Access = "e-NAME", "1-r-c", "Unclassified"
	for name, b := range map[string][]byte{
		"xml": AppendXML(nil, &want), "stream": AppendFrame(nil, &want), "datagram": AppendDatagram(nil, &want),
		"xml datagram": AppendXML([]byte{takMagic, 0, takMagic}, &want),
	} {
		got, err := Parse(b)
		if err != nil || got != want {
			t.Errorf("%s: %+v, want %+v: %v", name, got, want, err)
		}
	}
	var stream []byte
	// goatak ends each protobuf message with a zero byte
	for _, between := range []string{"\n", "\x00", "\r\n\x00 junk"} {
		stream = append(AppendXML(append(stream, between...), &want), between...)
		stream = AppendFrame(stream, &want)
	}
	r := bufio.NewReader(bytes.NewReader(stream))
	for i := range 6 {
		b, err := ReadFrame(r)
		if err != nil {
			t.Fatal(i, err)
		}
		if got, err := Parse(b); err != nil || got != want {
			t.Errorf("event %d of the stream: %+v %v", i, got, err)
		}
	}
}

// Would catch an exercise that is treated as real, which could cause a false verdict.
func TestModes(t *testing.T) {
	for _, c := range []struct {
		name, old, new string
		want           treaty.Mode // 0 if the event must be rejected
	}{
		{"nothing said", "", "", treaty.ModeReal},
		{"operation", `how=`, `opex="o-WATCH" how=`, treaty.ModeReal},
		{"exercise", `how=`, `opex="e-STEADY" how=`, treaty.ModeExercise},
		{"simulation", `how=`, `opex="s" how=`, treaty.ModeSimulated},
		{"nobody knows", `how=`, `opex="z" how=`, 0},
		{"simulated machine", `m-f`, `m-s`, treaty.ModeSimulated},
		{"exercise branch", `type="b-`, `type="x-b-`, treaty.ModeExercise},
		{"faker", `b-d-l-m`, `a-k-G-E-W-O`, treaty.ModeExercise},
		{"suspect is real", `b-d-l-m`, `a-s-G-E-W-O`, treaty.ModeReal},
		{"seismic is real", `b-d-l-m`, `b-d-s`, treaty.ModeReal},
		{"detail", `<remarks>`, `<__exercise/><remarks>`, treaty.ModeExercise},
		{"deep detail", `<remarks>`, `<a><b><__Simulation x="1"/></b></a><remarks>`, treaty.ModeSimulated},
	} {
		x := strings.Replace(shot, c.old, c.new, 1)
		for _, proto := range []bool{false, true} {
			b := []byte(x)
			if e, err := ParseXML(b); proto && err == nil {
				b = AppendFrame(nil, &e)
			}
			ds, err := decoder(t, nil).Decode(sensorio.Raw{Bytes: b})
			if c.want == 0 && err == nil || c.want != 0 && (err != nil || len(ds) != 1 || ds[0].Mode != c.want) {
				t.Errorf("%s (protobuf %v): %v %v", c.name, proto, ds, err)
			}
		}
	}
}

func TestDecode(t *testing.T) {
	ds, err := decoder(t, nil).Decode(sensorio.Raw{Bytes: []byte(shot)})
	if err != nil || len(ds) != 1 {
		t.Fatal(err)
	}
	d := ds[0]
	// CE90 21.46 m is one sigma of 10 m (21.46 / 2.14597, rounded up to the millimetre).
	if d.Class != treaty.ClassLaunch || d.Sensor != "acoustic:7" || d.Time.Value != at("2026-11-22T22:10:00.123Z") ||
		d.Location == nil || d.Location.Covariance.EE != 10_001*10_001 || d.Location.Position.HAEmm != 142_500 {
		t.Errorf("%+v %+v", d, d.Location)
	}
	if got := fmt.Sprint(d.Originals); got != "[{location.cov_ee_m2 21.46 m  CE 90 %}]" {
		t.Errorf("its error came as %s", got)
	}
	for _, c := range []struct {
		name, old, new string
		err            error
	}{
		{"unknown error", `21.46`, `9999999`, treaty.ErrMalformed},
		{"no error", `21.46`, `0`, treaty.ErrMalformed},
		{"a bad bearing", `<remarks>`, `<sensor azimuth="400" fov="3"/><remarks>`, treaty.ErrMalformed},
		{"a bearing of no width", `<remarks>`, `<sensor azimuth="90"/><remarks>`, treaty.ErrMalformed},
	} {
		there := decoder(t, func(s *Station) { s.Pose.Position = treaty.Position{LatE7: 480123456, LonE7: -377654321} })
		if ds, err := there.Decode(sensorio.Raw{Bytes: []byte(strings.Replace(shot, c.old, c.new, 1))}); !errors.Is(err, c.err) || len(ds) > 0 {
			t.Errorf("%s: %v", c.name, err)
		}
	}
	if _, err := decoder(t, func(s *Station) { s.Peer = "tls:ab" }).Decode(sensorio.Raw{Peer: "tls:cd", Bytes: []byte(shot)}); !errors.Is(err, sensorio.ErrIdentity) {
		t.Errorf("somebody else's certificate: %v", err)
	}
	for _, typ := range []string{"a-f-G-U-C", "a-f-G-E-V", "x-a-a-A-M-F-Q", "t-x-c-t", "b-t-f"} {
		if ds, err := decoder(t, nil).Decode(sensorio.Raw{Bytes: []byte(strings.Replace(shot, "b-d-l-m", typ, 1))}); len(ds) > 0 || err != nil {
			t.Errorf("%s: %v %v", typ, ds, err)
		}
	}
}

func TestKinds(t *testing.T) {
	for typ, want := range map[string]kind{
		"b-d":               {treaty.ClassUndetermined, 0},
		"b-d-a-i":           {treaty.ClassExplosion, treaty.ModalityAcoustic},
		"b-d-s-x":           {treaty.ClassUndetermined, treaty.ModalitySeismic},
		"b-d-l-m":           {treaty.ClassLaunch, 0},
		"b-d-l-b":           {treaty.ClassShot, 0},
		"b-d-i-m":           {treaty.ClassImpact, 0},
		"a-u-G-E-W-O":       {treaty.ClassMortar, 0},
		"a-h-G-E-W-H-M-S":   {treaty.ClassArtillery, 0},
		"a-h-G-E-V-A-T-m72": {treaty.ClassTank, 0},
		"a-s-G-E-V-A-I":     {treaty.ClassTank, 0},
		"a-u-G-E-V-A-L":     {treaty.ClassVehicle, 0},
		"a-h-G-U-C-I":       {treaty.ClassPerson, 0},
		"a-h-A-M-F-Q":       {treaty.ClassUAV, 0},
		"a-u-A-M-H-Q":       {treaty.ClassUAV, 0},
		"a-n-A-C-F-q":       {treaty.ClassUAV, 0},
		"a-u-A-M-H-R":       {treaty.ClassAircraft, 0},
		"a-h-A-W-M-S-S":     {treaty.ClassMissile, 0},
		"a-h-A-W-B":         {treaty.ClassGlideBomb, 0},
		"a-u-A":             {treaty.ClassUndetermined, 0},
	} {
		if got, ok := kindOf(typ); !ok || got != want {
			t.Errorf("%s: %v %v, want %v", typ, got, ok, want)
		}
	}
	// These types must be skipped: a found explosive, motion, voices, engines and radiation are not evidence of fire.
	for _, typ := range []string{
		"b-d-c-e", "b-d-c-e-d", "b-d-c-n-n-b", "b-d-m", "b-d-a-v", "b-d-a-c", "b-d-r", "b-d-n",
		"a-u-A-C-F", "a-f-A-M-H-Q", "b", "u-d-f",
	} {
		if got, ok := kindOf(typ); ok {
			t.Errorf("%s is taken for %v", typ, got)
		}
	}
}

// FuzzParse checks that any input yields an event or an error, and that an event survives a round trip in each
// encoding.
func FuzzParse(f *testing.F) {
	e := shotEvent()
	f.Add([]byte(shot))
	f.Add(AppendFrame(nil, &e))
	f.Add(AppendDatagram(nil, &e))
	for _, sensor := range []string{`<sensor azimuth="90" fov="6"/>`, `<sensor azimuth="90"/>`, `<sensor azimuth="x" fov="-1"/>`} {
		f.Add([]byte(strings.Replace(shot, "<remarks>", sensor+"<remarks>", 1)))
	}
	e.Detail = "text alone"
	f.Add(AppendFrame(nil, &e))
	d := decoder(f, nil)
	f.Fuzz(func(t *testing.T, b []byte) {
		if ds, err := d.Decode(sensorio.Raw{Bytes: b}); err == nil && len(ds) > 0 && ds[0].Check() != nil {
			t.Fatalf("%+v", ds)
		}
		e, err := Parse(b)
		if err != nil || len(b) > MaxEvent/8 {
			return
		}
		e.Detail = strings.TrimSpace(e.Detail)
		if got, err := Parse(AppendXML(nil, &e)); err != nil || got != e {
			t.Fatalf("XML: %+v, want %+v: %v\n%s", got, e, err, AppendXML(nil, &e))
		}
		for _, at := range []*treaty.Time{&e.Time, &e.Start, &e.Stale} {
			*at -= *at % 1_000_000
		}
		if got, err := Parse(AppendFrame(nil, &e)); err != nil || got != e {
			t.Fatalf("protobuf: %+v, want %+v: %v", got, e, err)
		}
	})
}

// FuzzFrame checks that ReadFrame terminates on any input, and returns no frame larger than an event.
func FuzzFrame(f *testing.F) {
	e := shotEvent()
	f.Add(AppendXML(AppendFrame(nil, &e), &e))
	f.Fuzz(func(t *testing.T, b []byte) {
		r := bufio.NewReader(bytes.NewReader(b))
		for {
			got, err := ReadFrame(r)
			if err != nil {
				return
			}
			if len(got) > MaxEvent+4 {
				t.Fatalf("a frame of %d bytes", len(got))
			}
		}
	})
}

func BenchmarkDecode(b *testing.B) {
	e, d := shotEvent(), decoder(b, nil)
	for name, raw := range map[string][]byte{"xml": []byte(shot), "protobuf": AppendFrame(nil, &e)} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				if _, err := d.Decode(sensorio.Raw{Bytes: raw}); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// Would catch an event that is rejected because its ce is unknown, a dropped track that counts as a sighting, and a
// sighted gun that counts as fire.
func TestUnknownErrorAndRemoval(t *testing.T) {
	const event = `<event version="2.0" uid="G9" type="a-h-G-E-W-H" how="h-e" time="2027-01-05T08:00:00Z" start="2027-01-05T08:00:00Z"
		stale="2027-01-05T08:0%d:00Z"><point lat="48.1" lon="37.1" hae="NaN" ce="NaN" le="nan"/>
		<detail><link uid="acoustic-7" relation="p-p" type="a-f-G"/></detail></event>`
	d := decoder(t, func(s *Station) { s.Peer = "" })
	for minutes := range 2 {
		ds, err := d.Decode(sensorio.Raw{Bytes: fmt.Appendf(nil, event, minutes)})
		if err != nil || len(ds) != minutes || minutes == 1 && (ds[0].Class != treaty.ClassArtillery || !ds[0].NotFiring) {
			t.Errorf("stale after %d minutes: %+v, %v", minutes, ds, err)
		}
	}
}
