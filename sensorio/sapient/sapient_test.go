package sapient

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"reflect"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"

	"truceline/sensorio"
	"truceline/treaty"
)

const (
	nodeID = "3f1c2b9a-5a6b-4c7d-8e9f-0123456789ab"
	ulid   = "01HZX3V4N5P6Q7R8S9T0ABCDEF"
)

func num(n protowire.Number, v uint64) []byte {
	return protowire.AppendVarint(protowire.AppendTag(nil, n, protowire.VarintType), v)
}

func dbl(n protowire.Number, v float64) []byte {
	return protowire.AppendFixed64(protowire.AppendTag(nil, n, protowire.Fixed64Type), math.Float64bits(v))
}

func flt(n protowire.Number, v float32) []byte {
	return protowire.AppendFixed32(protowire.AppendTag(nil, n, protowire.Fixed32Type), math.Float32bits(v))
}

func msg(n protowire.Number, parts ...[]byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(nil, n, protowire.BytesType), bytes.Join(parts, nil))
}

func str(n protowire.Number, s string) []byte { return msg(n, []byte(s)) }

func wrap(content ...[]byte) []byte {
	return bytes.Join(append([][]byte{msg(1, num(1, 1_763_849_400), num(2, 5)), str(2, nodeID)}, content...), nil)
}

func detection(parts ...[]byte) []byte {
	return wrap(msg(7, append([][]byte{str(1, ulid), str(2, ulid)}, parts...)...))
}

func rb(system, datum uint64, azimuth float64, more ...[]byte) []byte {
	return msg(5, append([][]byte{dbl(2, azimuth), num(7, system), num(8, datum)}, more...)...)
}

func decoder(change func(*Node)) Decoder {
	n := Node{
		Sensor: "acoustic:17", Modality: treaty.ModalityAcoustic, Mode: treaty.ModeReal, Trust: treaty.TrustChannel,
		TimeSource: treaty.TimeNTP, TimeSigmaNs: 1e7,
		Pose:          treaty.Pose{Position: treaty.Position{LatE7: 480000000, LonE7: 377500000}, SigmaMm: 1500},
		SigmaPerError: 1, AngleSigmaDeg: 2, RangeSigmaM: 50, PlaceSigmaM: 30,
		Classes: map[string]treaty.EventClass{"cfv:shot": treaty.ClassShot, "cfv:explosion": treaty.ClassExplosion},
	}
	if change != nil {
		change(&n)
	}
	return Decoder{map[string]Node{nodeID: n}}
}

func deg(urad int64) float64 { return float64(urad) / 1e6 * 180 / math.Pi }

// Would catch a confusion of units, or of the north from which an azimuth is measured.
func TestNorth(t *testing.T) {
	east := 8.5
	for name, c := range map[string]struct {
		report []byte
		want   float64
	}{
		"true":     {rb(1, 1, 270), 270},
		"radians":  {rb(2, 1, math.Pi), 180},
		"magnetic": {rb(1, 2, 355), 3.5},
		"grid":     {rb(1, 3, 0), 360 - 0.92905}, // 37.75 E is 1.25 degrees west of the central meridian, 39 E
		"negative": {rb(1, 1, -90), 270},
	} {
		ds, err := decoder(func(n *Node) { n.DeclinationDeg = &east }).Decode(sensorio.Raw{Bytes: detection(c.report)})
		if err != nil || len(ds) != 1 || ds[0].Bearing == nil {
			t.Errorf("%s: %v, %v", name, ds, err)
			continue
		}
		if got := deg(ds[0].Bearing.Azimuth.Urad); math.Abs(got-c.want) > 1e-4 {
			t.Errorf("%s: azimuth %.5f, want %.5f", name, got, c.want)
		}
	}
}

// Would catch a field that is lost or changed between the message and the detection.
func TestReports(t *testing.T) {
	raw := detection(rb(4, 1, 1, dbl(3, 2.5), dbl(5, 0.01), dbl(6, 0.02)), flt(7, 0.75),
		msg(11, str(1, "cfv:shot"), flt(2, 0.3)), msg(11, str(1, "cfv:explosion"), flt(2, 0.7)),
		str(40, "later version"))
	ds, err := decoder(nil).Decode(sensorio.Raw{Bytes: raw})
	if err != nil {
		t.Fatal(err)
	}
	d := ds[0]
	bearing := treaty.RangeBearing{
		Azimuth: treaty.Angle{Urad: 1_000_000, SigmaUrad: 10_000}, RangeMm: 2_500_000, SigmaRangeMm: 20_000,
	}
	if *d.RangeBearing != bearing {
		t.Errorf("range bearing %+v", d.RangeBearing)
	}
	if d.Confidence != 525_000 || d.Class != treaty.ClassExplosion || d.NativeID != ulid ||
		d.Time.Value != 1_763_849_400_000_000_005 || d.Raw != treaty.HashOf(raw) || d.Mode != treaty.ModeReal {
		t.Errorf("%+v", d)
	}
	loc := msg(6, dbl(1, 37.75), dbl(2, 48), dbl(3, 120), num(7, 1), num(8, 1))
	ds, err = decoder(nil).Decode(sensorio.Raw{Bytes: detection(loc)})
	if err != nil {
		t.Fatal(err)
	}
	want := treaty.Location{
		Position:   treaty.Position{LatE7: 480000000, LonE7: 377500000, HAEmm: 120_000},
		Covariance: treaty.Covariance{EE: 9e8, NN: 9e8},
	}
	if *ds[0].Location != want {
		t.Errorf("%+v", ds[0].Location)
	}
	if len(ds[0].Originals) > 0 {
		t.Errorf("nothing was converted, and it came as %v", ds[0].Originals)
	}
	one := 1.0
	for _, c := range []struct {
		report []byte
		want   string
	}{
		{rb(2, 2, 0.5, dbl(5, 0.25)), "[{bearing.azimuth_deg 0.5 rad magnetic north } {bearing.azimuth_sigma_deg 0.25 rad  2 sigma}]"},
		{
			rb(3, 3, 90.5, dbl(3, 2.5), dbl(6, 0.5)),
			"[{range_bearing.azimuth_deg 90.5 deg grid north } {range_bearing.range_sigma_m 0.5 km  2 sigma}]",
		},
		{
			msg(6, dbl(1, 407_000.25), dbl(2, 5_317_000), dbl(3, 100), dbl(4, 20), num(7, 5), num(8, 2), str(9, "37N")),
			"[{location.lat 407000.25 5317000 UTM 37N } {location.hae_m 100 m geoid } {location.cov_ee_m2 20 m  2 sigma}]",
		},
		{
			msg(6, dbl(1, 37.75), dbl(2, 48), dbl(4, 0.1), dbl(5, 0.2), num(7, 1), num(8, 1)),
			"[{location.cov_ee_m2 0.1 deg  2 sigma} {location.cov_nn_m2 0.2 deg  2 sigma}]",
		},
	} {
		ds, err := decoder(func(n *Node) {
			n.SigmaPerError, n.DeclinationDeg, n.GeoidM = 0.5, &one, &one
		}).Decode(sensorio.Raw{Bytes: detection(c.report)})
		if err != nil || fmt.Sprint(ds[0].Originals) != c.want {
			t.Errorf("%v, %v, want %s", ds, err, c.want)
		}
	}
	ds, err = decoder(nil).Decode(sensorio.Raw{Bytes: wrap(msg(6, str(1, ulid), num(2, 5)))})
	if err != nil || ds[0].Status.System != "GOODBYE" {
		t.Errorf("%+v, %v", ds, err)
	}
}

// Would catch field numbers, framing or the letter case of node_id that only this package's test encoder agrees with.
func TestGolden(t *testing.T) {
	text, err := os.ReadFile("testdata/golden.hex") // generated by testdata/golden.py
	if err != nil {
		t.Fatal(err)
	}
	frame, err := hex.DecodeString(strings.TrimSpace(string(text)))
	if err != nil {
		t.Fatal(err)
	}
	raw, err := ReadFrame(bytes.NewReader(frame))
	if err != nil {
		t.Fatal(err)
	}
	ds, err := decoder(nil).Decode(sensorio.Raw{Bytes: raw})
	if err != nil {
		t.Fatal(err)
	}
	d := ds[0]
	p := d.RangeBearing
	if p.RangeMm != 1_200_000 || p.SigmaRangeMm != 25_000 || math.Abs(deg(p.Azimuth.Urad)-90) > 1e-4 ||
		math.Abs(deg(p.Azimuth.SigmaUrad)-2) > 1e-4 || math.Abs(deg(p.Elevation.Urad)-5) > 1e-4 ||
		math.Abs(deg(p.Elevation.SigmaUrad)-1) > 1e-4 {
		t.Errorf("%+v %+v", p, p.Elevation)
	}
	if d.Class != treaty.ClassShot || d.Confidence != 500_000 || d.Time.Value != 1_763_849_400_250_000_000 {
		t.Errorf("%+v", d)
	}
}

// Would catch an incomplete or ambiguous report that is accepted.
func TestRefusals(t *testing.T) {
	good := rb(1, 1, 10)
	for name, c := range map[string]struct {
		raw    []byte
		change func(*Node)
		want   string
	}{
		"no content":       {wrap(), nil, "content is mandatory"},
		"two contents":     {append(detection(good), msg(6)...), nil, "one content"},
		"no node":          {msg(7), nil, "node_id"},
		"cut":              {detection(good)[:90], nil, "cut short"},
		"no place":         {detection(), nil, "exactly one"},
		"twice":            {detection(good, good), nil, "comes twice"},
		"no north":         {detection(msg(5, dbl(2, 1), num(7, 1))), nil, "datum is mandatory"},
		"unknown north":    {detection(rb(1, 9, 1)), nil, "does not know"},
		"magnetic unknown": {detection(rb(1, 2, 1)), nil, "declination"},
		"platform unknown": {detection(rb(1, 4, 1)), nil, "heading"},
		"NaN":              {detection(rb(1, 1, math.NaN())), nil, "finite"},
		"huge":             {detection(rb(1, 1, 1, dbl(3, 1e300))), nil, "out of range"},
		"wrong type":       {detection(msg(5, flt(2, 1), num(7, 1), num(8, 1))), nil, "wire type"},
		"confidence":       {detection(good, flt(7, 1.5)), nil, "0 to 1"},
		"no sigma":         {detection(good), func(n *Node) { n.AngleSigmaDeg = 0 }, "azimuth_error"},
		"statistic": {detection(rb(1, 1, 1, dbl(5, 3))), func(n *Node) {
			n.SigmaPerError = 0
		}, "sigma per error"},
		"no mode": {detection(good), func(n *Node) { n.Mode = 0 }, "mode"},
		"UTM zone": {
			detection(msg(6, dbl(1, 4e5), dbl(2, 5.3e6), num(7, 5), num(8, 1), str(9, "37U"))), nil,
			"utm_zone",
		},
		"UTM far": {
			detection(msg(6, dbl(1, 4e5), dbl(2, 5.3e6), num(7, 5), num(8, 1), str(9, "40N"))), nil,
			"1,000 km",
		},
		"UTM none":       {detection(msg(6, dbl(1, 4e6), dbl(2, 5.3e6), num(7, 5), num(8, 1))), nil, "not an easting"},
		"swapped":        {detection(msg(6, dbl(1, 48), dbl(2, 37.75), num(7, 1), num(8, 1))), nil, "1,000 km"},
		"UTM as degrees": {detection(msg(6, dbl(1, 4e5), dbl(2, 5e6), num(7, 1), num(8, 1))), nil, "outside"},
		"geoid":          {detection(msg(6, dbl(1, 37), dbl(2, 48), dbl(3, 1), num(7, 1), num(8, 2))), nil, "geoid"},
		"status":         {wrap(msg(6, str(1, ulid), num(2, 4))), nil, "system"},
	} {
		ds, err := decoder(c.change).Decode(sensorio.Raw{Bytes: c.raw})
		if err == nil || len(ds) > 0 || !strings.Contains(err.Error(), c.want) || !errors.Is(err, treaty.ErrMalformed) {
			t.Errorf("%s: %d detections, error %v, want %q", name, len(ds), err, c.want)
		}
	}
}

// Would catch messages of unconfigured nodes behind a middleware, valid or not, that become dead letters or are skipped
// without a reason.
func TestOthers(t *testing.T) {
	good := rb(1, 1, 10)
	for name, c := range map[string]struct {
		raw  []byte
		with Decoder
		why  string
	}{
		"a sensor of another nation": {detection(good), Decoder{}, "not one of the nodes"},
		"its status": {
			wrap(msg(6, str(1, ulid), num(2, 1), num(3, 1))),
			Decoder{},
			"not one of the nodes",
		},
		"in its own way":          {detection(), Decoder{}, "not one of the nodes"},
		"our node's registration": {wrap(msg(9, str(1, ulid), num(2, 1))), decoder(nil), "not a report"},
		"our node's report":       {detection(good), decoder(nil), ""},
	} {
		raw := sensorio.Raw{Bytes: c.raw}
		ds, err := c.with.Decode(raw)
		if why := c.with.PassedOver(raw); err != nil || !strings.Contains(why, c.why) || (why == "") != (len(ds) == 1) {
			t.Errorf("%s: %v, %q, %v", name, ds, why, err)
		}
	}
}

// Would catch unbounded memory for a 1 MB message with an error in every second byte.
func TestManyWrongs(t *testing.T) {
	_, err := Parse(bytes.Repeat(num(3, 1), MaxMessage/2))
	if err == nil || strings.Count(err.Error(), "\n") > 2*maxFieldErrors {
		t.Errorf("%.500s", err)
	}
}

// Would catch a file of another format that is read to its end as millions of malformed messages.
func TestOtherFormat(t *testing.T) {
	good, err := AppendFrame(nil, detection(rb(1, 1, 10)))
	if err != nil {
		t.Fatal(err)
	}
	junk := bytes.Repeat([]byte("\x01\x00\x00\x00x"), maxMalformed)
	c := Cut(bytes.NewReader(bytes.Join([][]byte{junk, good, junk, junk}, nil)))
	for i := range 2*maxMalformed + 1 {
		if _, err := c.Next(); err != nil {
			t.Fatal(i, err)
		}
	}
	if _, err := c.Next(); !errors.Is(err, treaty.ErrMalformed) {
		t.Error(err)
	}
}

// Would catch an unchecked length prefix, and a stream that ends inside a message without an error.
func TestFrames(t *testing.T) {
	b, err := AppendFrame(nil, []byte("abc"))
	if err != nil || string(b) != "\x03\x00\x00\x00abc" {
		t.Fatalf("%q, %v", b, err)
	}
	r := bytes.NewReader(b)
	if got, err := ReadFrame(r); err != nil || string(got) != "abc" {
		t.Errorf("%q, %v", got, err)
	}
	if _, err := ReadFrame(r); err != io.EOF {
		t.Errorf("at the end: %v", err)
	}
	for n := 1; n < len(b); n++ {
		if _, err := ReadFrame(bytes.NewReader(b[:n])); !errors.Is(err, io.ErrUnexpectedEOF) {
			t.Errorf("cut at %d: %v", n, err)
		}
	}
	if _, err := ReadFrame(strings.NewReader("\x01\x00\x10\x00")); !errors.Is(err, treaty.ErrTooLarge) {
		t.Error(err)
	}
	if _, err := ReadFrame(strings.NewReader("\x00\x00\x00\x00")); !errors.Is(err, treaty.ErrMalformed) {
		t.Error(err)
	}
}

// roundTrip parses a message, encodes the result, and checks that it parses to the same value.
func roundTrip(t *testing.T, b []byte) {
	m, err := Parse(b)
	if err != nil || m.Kind == KindRegistration { // Append encodes only our own form of registration
		return
	}
	again, err := Parse(Append(nil, &m))
	m.Body, again.Body = nil, nil
	if err != nil || !reflect.DeepEqual(m, again) {
		t.Fatalf("%+v is written as %+v: %v", m, again, err)
	}
}

// Would catch a panic, a detection that does not pass Check, and a message that changes when it is read and written.
func FuzzDecode(f *testing.F) {
	f.Add(detection(rb(1, 3, 10, dbl(3, 5)), flt(7, 0.5), msg(11, str(1, "cfv:shot"), flt(2, 1))))
	f.Add(detection(msg(6, dbl(1, 37), dbl(2, 48), num(7, 2), num(8, 1))))
	f.Add(wrap(msg(6, str(1, ulid), num(2, 5))))
	for _, m := range []Message{
		{Kind: KindRegistration, Registration: OwnRegistration("a", 10e9)},
		{Kind: KindRegistrationAck, RegistrationAck: &RegistrationAck{Reasons: []string{"x"}}},
		{Kind: KindTask, Task: &Task{ID: ulid, Control: TaskStop, Request: "Reset"}},
		{Kind: KindTaskAck, TaskAck: &TaskAck{ID: ulid, Status: TaskFailed, Reasons: []string{"x"}}},
		{Kind: KindAlertAck, AlertAck: &AlertAck{ID: ulid, Status: AlertRejected, Reasons: []string{"x"}}},
		{Kind: KindError, Error: &Error{Packet: []byte("x"), Messages: []string{"y"}}},
		{Kind: KindError, Error: &Error{}},
	} {
		m.Time, m.Node = 1_763_849_400_000_000_005, nodeID
		f.Add(Append(nil, &m))
	}
	one := 1.0
	c := decoder(func(n *Node) { n.SigmaPerError, n.DeclinationDeg, n.HeadingDeg, n.GeoidM = 0.5, &one, &one, &one })
	f.Fuzz(func(t *testing.T, b []byte) {
		roundTrip(t, b)
		if s, err := ParseSilence(b); err == nil && s.String() != string(b) {
			t.Fatalf("%q is read as %q", b, s)
		}
		ds, _ := c.Decode(sensorio.Raw{Bytes: b})
		for i := range ds {
			if err := ds[i].Check(); err != nil {
				t.Fatal(err)
			}
		}
	})
}

func BenchmarkDecode(b *testing.B) {
	raw := sensorio.Raw{Bytes: detection(rb(1, 3, 10, dbl(3, 5)), flt(7, 0.5), msg(11, str(1, "cfv:shot"), flt(2, 1)))}
	c := decoder(nil)
	b.ReportAllocs()
	for b.Loop() {
		if _, err := c.Decode(raw); err != nil {
			b.Fatal(err)
		}
	}
}
