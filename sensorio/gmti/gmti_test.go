package gmti

import (
	"bytes"
	"encoding/hex"
	"errors"
	"math"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"truceline/sensorio"
	"truceline/treaty"
)

// Would catch a field layout that differs from the standard. The bytes were written by hand from its field tables, and
// the heading is the worked example in its annex on types.
func TestLayout(t *testing.T) {
	text := func(s string) string { return hex.EncodeToString([]byte(s)) }
	b := unhex(t, text("31")+"00000085"+text("UA")+"05"+text("XX")+"0000 80"+text("GH-07     ")+"00000007 00000003"+
		"01 0000002c"+text("PLAN        FLIGHT 9    ")+"24"+text("BLOCK 40  ")+"07ea 0b 17"+
		"02 00000039 ff0003c1 81000000 0001 0002 01 0001 00000064 22222222 f0000000 000f4240 22222222 f0000000 0140 0200"+
		"22222223 f0000001 02")
	p, rest, err := Parse(b)
	if err != nil || len(rest) != 0 {
		t.Fatal(err, rest)
	}
	want := Packet{
		Header{"31", "UA", 5, "XX", 0, ExerciseReal, "GH-07", 7, 3},
		[]Segment{&Mission{"PLAN", "FLIGHT 9", 0x24, "BLOCK 40", 2026, 11, 23}, &Dwell{
			Mask: Mandatory | TargetPlace | TargetClass, Revisit: 1, Index: 2, Last: 1, TimeMs: 100, Lat: 0x22222222,
			Lon: 0xf0000000, AltitudeCm: 1e6,
			CentreLat: 0x22222222, CentreLon: 0xf0000000, RangeHalf: 320, AngleHalf: 512,
			Targets: []Target{{Lat: 0x22222223, Lon: 0xf0000001, Class: 2}},
		}},
	}
	if !reflect.DeepEqual(p, want) {
		t.Errorf("%+v %+v", p, p.Segments[1])
	}
	if again, err := Append(nil, &p); err != nil || !bytes.Equal(again, b) {
		t.Errorf("%x %v", again, err)
	}
	if d := BA16(0x591c).Degrees(); math.Abs(d-125.31006) > 1e-5 {
		t.Error(d)
	}
	if lat, lon := SA32(0x22222222).E7(), BA32(0xf0000000).E7(); lat != 24e7 || lon != -22_5000000 || Latitude(lat) != 0x22222222 || Longitude(lon) != 0xf0000000 {
		t.Error(lat, lon)
	}
}

func unhex(t testing.TB, s string) []byte {
	t.Helper()
	b, err := hex.DecodeString(strings.ReplaceAll(s, " ", ""))
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// fill puts random values into all fields of a struct.
func fill(rng *rand.Rand, v reflect.Value) {
	for i := range v.NumField() {
		switch f := v.Field(i); f.Kind() {
		case reflect.String:
			f.SetString(strings.Repeat("x", rng.IntN(3)))
		case reflect.Uint8, reflect.Uint16, reflect.Uint32:
			f.SetUint(rng.Uint64() >> (64 - f.Type().Bits()))
		case reflect.Int8, reflect.Int16, reflect.Int32:
			f.SetInt(int64(rng.Uint64()) >> (64 - f.Type().Bits()))
		case reflect.Array:
			for k := range f.Len() {
				fill(rng, f.Index(k))
			}
		}
	}
}

// every is the mask of all dwell fields except the targets' positions.
const every = Mandatory | SensorUncertainty | SensorVelocity | VelocityUncertainty | PlatformOrientation | SensorOrientation | MinimumVelocity |
	TargetIndex | TargetHeight | TargetVelocity | TargetSNR | TargetClass | TargetClassPercent | TargetUncertainty | TargetTruthTag | TargetCrossSection

// random returns a packet with one random segment of each type.
func random(rng *rand.Rand, mask Mask) Packet {
	d := &Dwell{Targets: make([]Target, 1+rng.IntN(4))}
	p := Packet{Segments: []Segment{
		new(Mission), new(JobDefinition), d, new(FreeText), new(TestStatus),
		new(PlatformLocation), new(Other),
	}}
	fill(rng, reflect.ValueOf(&p.Header).Elem())
	p.Version = "30"
	for _, s := range p.Segments {
		fill(rng, reflect.ValueOf(s).Elem())
	}
	for i := range d.Targets {
		fill(rng, reflect.ValueOf(&d.Targets[i]).Elem())
	}
	d.Mask = mask
	*p.Segments[6].(*Other) = Other{12, []byte{1, 2, 3}}
	return p
}

// Would catch a field that is read and written differently, or not at all.
func TestRoundTrip(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for i := range 500 {
		p := random(rng, every|[]Mask{TargetPlace, TargetDelta | ScaleFactors}[i%2])
		b, err := Append([]byte("before"), &p)
		if err != nil {
			t.Fatal(err)
		}
		b = b[6:]
		got, rest, err := Parse(append(b[:len(b):len(b)], 'x'))
		if err != nil || string(rest) != "x" {
			t.Fatal(err, rest)
		}
		// Fields that the mask excludes are not encoded.
		for k := range p.Segments[2].(*Dwell).Targets {
			if q := &p.Segments[2].(*Dwell).Targets[k]; i%2 == 0 {
				q.DeltaLat, q.DeltaLon = 0, 0
			} else {
				q.Lat, q.Lon = 0, 0
			}
		}
		if d := p.Segments[2].(*Dwell); i%2 == 0 {
			d.LatScale, d.LonScale = 0, 0
		}
		if !reflect.DeepEqual(got, p) {
			t.Fatalf("packet %d:\n%+v\n%+v", i, got, p)
		}
		for n := range min(len(b), 25_000/(i+1)) { // try every truncation of the first packets, and fewer of later ones
			if _, _, err := Parse(b[:n]); !errors.Is(err, treaty.ErrMalformed) {
				t.Fatalf("cut to %d of %d bytes: %v", n, len(b), err)
			}
		}
	}
}

func FuzzDecode(f *testing.F) {
	rng := rand.New(rand.NewPCG(3, 4))
	for _, m := range []Mask{every | TargetPlace, every | TargetDelta | ScaleFactors, Mandatory | TargetPlace} {
		p := random(rng, m)
		b, err := Append(nil, &p)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(b)
	}
	p := flightOf()
	p.Segments = append(p.Segments, &TestStatus{})
	b, _ := Append(nil, &p)
	f.Add(b)
	dwellOf(&p).AltitudeCm = -1 << 31
	b, _ = Append(nil, &p)
	f.Add(b)
	f.Fuzz(func(t *testing.T, b []byte) {
		var before segmentCache
		before.join(b)
		before.join(b)
		ds, _ := decoder().Decode(sensorio.Raw{Bytes: b})
		for i := range ds {
			if err := ds[i].Check(); err != nil {
				t.Fatal(err)
			}
		}
		p, rest, err := Parse(b)
		if err != nil {
			return
		}
		c, err := Append(nil, &p)
		if err != nil || len(c) != len(b)-len(rest) {
			t.Fatalf("%d bytes become %d: %v", len(b)-len(rest), len(c), err)
		}
		if q, _, err := Parse(c); err != nil || !reflect.DeepEqual(p, q) {
			t.Fatalf("%+v\n%+v %v", p, q, err)
		}
	})
}

func BenchmarkDecode(b *testing.B) {
	p := flightOf()
	d := dwellOf(&p)
	for range 99 {
		d.Targets = append(d.Targets, d.Targets[0])
	}
	raw, err := Append(nil, &p)
	if err != nil {
		b.Fatal(err)
	}
	b.SetBytes(int64(len(raw)))
	b.ReportAllocs()
	for b.Loop() {
		if ds, err := decoder().Decode(sensorio.Raw{Bytes: raw}); err != nil || len(ds) != 100 {
			b.Fatal(err)
		}
	}
}
