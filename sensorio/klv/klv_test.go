package klv

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
	"time"

	"truceline/sensorio"
	"truceline/treaty"
)

// The example packets of MISB ST 0902.8, annex C: one with all items, and one with only the dynamic items.
const (
	constant = "060e2b34020b01010e0103010100000081d2020800046050584e0180030a4d697373696f6e203132050271c20602fd3d070208b80a085072656461746f72" +
		"0b07454f204e6f73650c0e47656f6465746963205747533834" +
		"0d045595b66d0e045b5360c40f02c2211002cd9c1102d9171204724a0a20130487f84b8614047dc55ece" +
		"15040383092616021281" + "1704f101a229180414bc082b190234f3301c01010102010703052f2f5553410c01070d060055005300411602000a4101065e220170f592f02373364af8aa9162c00f2eb2da16b74341000841a0be365b5ab96a36450102" + "3e1e"
	dynamic = "060e2b34020b01010e0103010100000061020800046050584e0180050271c20602fd3d070208b80d045595b66d0e045b5360c40f02c2211002cd9c1102d917" +
		"1204724a0a20130487f84b8614047dc55ece15040383092616021281" + "1704f101a229180414bc082b190234f341010601025c2b"
)

func unhex(t testing.TB, s string) []byte {
	t.Helper()
	b, err := hex.DecodeString(strings.ReplaceAll(s, " ", ""))
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// Would catch a parser that agrees only with this package's own encoder.
func TestPublished(t *testing.T) {
	for name, text := range map[string]string{"dynamic and constant": constant, "dynamic": dynamic} {
		b := unhex(t, text)
		s, rest, err := Parse(b)
		if err != nil || len(rest) != 0 {
			t.Fatal(name, err, rest)
		}
		if again := Append(nil, s); !bytes.Equal(again, b) {
			t.Errorf("%s: %x", name, again)
		}
		for tag, want := range map[Tag]float64{
			PlatformHeading: 159.974, PlatformPitch: -0.4315, PlatformRoll: 3.406, SensorLatitude: 60.17682297,
			SensorLongitude: 128.42675904,
			SensorAltitude:  14190.7, HorizontalView: 144.571, VerticalView: 152.644, SensorAzimuth: 160.71921147,
			SensorElevation: -168.79232483,
			SensorRoll:      176.86543769, SlantRange: 68590.983, FrameLatitude: -10.54238863, FrameLongitude: 29.15789012,
			FrameElevation: 3216.04,
		} {
			if v, ok := s.Number(tag); !ok || math.Abs(v-want) > 0.05 || fields[tag].size == 4 && math.Abs(v-want) > 0.001 {
				t.Errorf("%s: item %d is %v, want %v", name, tag, v, want)
			}
		}
		for i := range b { // losing or changing any one byte must be detected
			c := bytes.Clone(b)
			c[i] ^= 0x10
			if _, _, err := Parse(c); err == nil {
				t.Errorf("%s: byte %d may change", name, i)
			}
			if _, _, err := Parse(b[:i]); err == nil {
				t.Errorf("%s: it may end at %d", name, i)
			}
		}
	}
}

// The worked examples of ST 0601, section 8, that are not in the packets above.
func TestExamples(t *testing.T) {
	for _, c := range []struct {
		tag  Tag
		hex  string
		want float64
	}{
		{TargetLatitude, "8f695262", -79.1638500518929},
		{TargetLongitude, "765457f2", 166.400812960416},
		{TargetElevation, "f823", 18389.05},
		{TargetCE90, "1a95", 425.2152},
		{TargetLE90, "2611", 608.9231},
	} {
		b := unhex(t, c.hex)
		if v, ok := (Set{{c.tag, b}}).Number(c.tag); !ok || math.Abs(v-c.want) > 0.16 || len(b) == 4 && math.Abs(v-c.want) > 1e-7 {
			t.Errorf("item %d is %v, want %v", c.tag, v, c.want)
		} else if it := Number(c.tag, v); !bytes.Equal(it.Value, b) {
			t.Errorf("item %d: %v becomes %x", c.tag, v, it.Value)
		}
	}
	for tag, f := range fields {
		if f.high == 0 {
			continue
		}
		for _, v := range []float64{f.low, f.high, (f.low + f.high) / 3} {
			if got, ok := (Set{Number(tag, v)}).Number(tag); !ok || math.Abs(got-v) > (f.high-f.low)/60_000 {
				t.Errorf("item %d: %v becomes %v", tag, v, got)
			}
		}
		if f.low == -f.high {
			if v, ok := (Set{integerItem(tag, -1<<(8*f.size-1))}).Number(tag); ok {
				t.Errorf("item %d: the value for an error is %v", tag, v)
			}
		}
	}
}

func TestRoundTrip(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	for range 300 {
		var s Set
		for _, k := range rng.Perm(200)[:rng.IntN(40)] {
			if tag := Tag(k + 2); fields[tag].size == 0 {
				s = append(s, Item{tag, bytes.Repeat([]byte{byte(rng.Uint32())},
					rng.IntN(1+rng.IntN(1+rng.IntN(70_000))))})
			} else {
				s = append(s, integerItem(tag, rng.Int64()))
			}
		}
		b := Append([]byte("x"), s)[1:]
		if len(b) > MaxSet {
			continue
		}
		got, rest, err := Parse(append(b, 'y'))
		if err != nil || string(rest) != "y" || !reflect.DeepEqual(got, s) && len(s) > 0 {
			t.Fatal(err, len(rest), got, s)
		}
	}
}

func decoder() Decoder {
	return Decoder{
		Sensor: "camera:uav-1", Mode: treaty.ModeReal, Trust: treaty.TrustChannel, TimeSource: treaty.TimeGNSS,
		TimeSigma:  time.Millisecond,
		Confidence: 700_000, PoseSigmaM: 10, TargetSigmaM: 100, GeoidM: 20,
	}
}

// look returns a set from a camera whose crosshair is on a target.
func look(more ...Item) Set {
	return append(Set{
		integerItem(TimeStamp, 1_795_435_200_500_000), Number(SensorLatitude, 48), Number(SensorLongitude, 37),
		Number(SensorAltitude, 3000),
		Number(FrameLatitude, 48.1), Number(FrameLongitude, 37.1), Number(TargetLatitude, 48.11),
		Number(TargetLongitude, 37.11),
		Number(TargetElevation, 150), Number(TargetCE90, 21.46), Number(TargetLE90, 16.449),
	}, more...)
}

// Would catch a target that is reported although neither tracker nor laser is on, and a CE90 that is used as a sigma.
func TestDetection(t *testing.T) {
	for name, c := range map[string]struct {
		s    Set
		want int
	}{
		"it only looks":         {look(), 1},
		"flags of other things": {look(integerItem(Flags, 0x14)), 1},
		"tracker":               {look(integerItem(Flags, AutoTrackOn)), 2},
		"laser":                 {look(integerItem(Flags, LaserOn)), 2},
		"no fix":                {look()[:1], 0},
		"a fix that failed":     {Set{look()[0], integerItem(SensorLatitude, math.MinInt32), look()[2]}, 0},
	} {
		ds, err := decoder().Decode(sensorio.Raw{Bytes: Append(nil, c.s)})
		if err != nil || len(ds) != c.want {
			t.Fatalf("%s: %+v %v", name, ds, err)
		}
		if c.want == 0 {
			continue
		}
		d := ds[0]
		if d.Status == nil || d.Status.System != "OK" || d.Time.Value.String() != "2026-11-23T12:00:00.5Z" ||
			d.Modality != treaty.ModalityCamera ||
			math.Abs(float64(d.Pose.Position.HAEmm-3_020_000)) > 200 || d.Pose.Position.LatE7 != 48e7 ||
			d.Pose.Position.LonE7 != 37e7 {
			t.Errorf("%s: %+v %+v", name, d, d.Status)
		}
		if c.want == 2 {
			l := ds[1].Location
			if sigma := math.Sqrt(float64(l.Covariance.EE)); math.Abs(sigma-10_000) > 20 || l.Covariance.EE != l.Covariance.NN || ds[1].Class != treaty.ClassVehicle ||
				l.Position.LonE7 != 371_100_000 || math.Abs(float64(l.Position.HAEmm-170_000)) > 200 {
				t.Errorf("%s: %+v", name, l)
			}
			if got := fmt.Sprint(ds[1].Originals); got != "[{hae_m 3000.1 m MSL } {location.cov_ee_m2 21.4 m  CE 90 %} {location.hae_m 150.0 m MSL }]" {
				t.Errorf("%s: it came as %s", name, got)
			}
		}
	}
	if target, ok := look().Target(); !ok || math.Abs(target.CE90M-21.46) > 0.04 || math.Abs(target.SigmaM()-10) > 0.02 || math.Abs(target.HeightSigmaM()-10) > 0.02 {
		t.Errorf("%+v", target)
	}
	if ds, _ := decoder().Decode(sensorio.Raw{Bytes: Append(nil, look(integerItem(Flags, ImageInvalid)))}); ds[0].Status.System != "WARNING" {
		t.Errorf("%+v", ds[0].Status)
	}
	if _, err := decoder().Decode(sensorio.Raw{Bytes: Append(nil, look()[1:])}); !errors.Is(err, treaty.ErrMalformed) {
		t.Error("without a time:", err)
	}
}

// Would catch a flood of detections of one target. Repeats must share a native ID, and new data must get a new one.
func TestRepeats(t *testing.T) {
	ids := map[string]bool{}
	for frame := range 25 * 20 { // 20 s at 25 frames per second
		s := look(integerItem(Flags, AutoTrackOn))
		s[0] = integerItem(TimeStamp, 1_795_435_200_000_000+int64(frame)*40_000)
		ds, err := decoder().Decode(sensorio.Raw{Bytes: Append(nil, s)})
		if err != nil {
			t.Fatal(err)
		}
		for _, d := range ds {
			ids[d.NativeID] = true
		}
	}
	if len(ids) != 2+20 {
		t.Errorf("%d: %v", len(ids), ids)
	}
}

// Would catch an exercise that is treated as real, especially in sets that omit the operational mode.
func TestModes(t *testing.T) {
	for value, want := range map[int64]treaty.Mode{
		0: treaty.ModeTest, 1: treaty.ModeReal, 2: treaty.ModeExercise, 3: treaty.ModeExercise, 4: treaty.ModeTest,
		5: treaty.ModeTest, 6: treaty.ModeTest,
	} {
		stream := Append(Append(nil, look(integerItem(OperationalMode, value), Item{LeapSeconds, []byte{0xe5}})), look())
		c := Cut(bytes.NewReader(stream))
		for i := range 2 {
			p, err := c.Next()
			if err != nil {
				t.Fatal(err)
			}
			ds, err := decoder().Decode(sensorio.Raw{Bytes: p.Bytes})
			if err != nil || len(ds) != 1 || ds[0].Mode != want ||
				ds[0].Time.Value.String() != "2026-11-23T11:59:33.5Z" {
				t.Errorf("item 77 is %d: set %d: %v %v, want %s", value, i, ds, err, want)
			}
			if at := ds[0].Originals[0]; i == 0 && at != (treaty.Original{Field: "time", Value: "1795435200500000 us", Datum: "MISP, -27 s to UTC"}) {
				t.Errorf("its time came as %+v", at)
			}
		}
	}
	c := decoder()
	c.Mode = treaty.ModeReplay
	if ds, err := c.Decode(sensorio.Raw{Bytes: Append(nil, look(integerItem(OperationalMode, 1)))}); err != nil || ds[0].Mode != treaty.ModeReplay {
		t.Errorf("a set made a recording real: %v %v", ds, err)
	}
}

// Would catch post-flight corrections of a position or time being ignored.
func TestCorrections(t *testing.T) {
	offset := Item{CorrectionOffset, unhex(t, "012b8dc635")} // 5,025.678901 s, the standard's example
	stream := Append(Append(nil, look(offset)), look(Item{LeapSeconds, []byte{0xe5}}))
	for c, want := Cut(bytes.NewReader(stream)), []string{"2026-11-23T13:23:46.178901Z", "2026-11-23T13:23:19.178901Z"}; len(want) > 0; want = want[1:] {
		p, err := c.Next()
		if err != nil {
			t.Fatal(err)
		}
		if ds, err := decoder().Decode(sensorio.Raw{Bytes: p.Bytes}); err != nil || ds[0].Time.Value.String() != want[0] {
			t.Errorf("%v %v, want %s", ds, err, want[0])
		}
	}

	inner := func(s Set) []byte { b := Append(nil, s); return b[len(universalKey)+1 : len(b)-4] }
	better := Set{Number(TargetLatitude, 48.2), integerItem(TimeStamp, 1_795_435_201_500_000), {TargetCE90, nil}}
	ds, err := decoder().Decode(sensorio.Raw{Bytes: Append(nil,
		look(integerItem(Flags, AutoTrackOn), Item{Amendment, inner(better)}))})
	if err != nil || len(ds) != 2 || ds[0].Time.Value.String() != "2026-11-23T12:00:01.5Z" ||
		ds[1].Location.Position.LatE7 != 482e6 ||
		ds[1].Location.Position.LonE7 != 371_100_000 || ds[1].Location.Covariance.EE != 1e10 {
		t.Errorf("amended: %+v %v", ds, err)
	}
	if _, err := decoder().Decode(sensorio.Raw{Bytes: Append(nil, look(Item{Amendment, []byte{13, 4, 0}}))}); !errors.Is(err, treaty.ErrMalformed) {
		t.Errorf("an amendment that is cut off: %v", err)
	}

	// The value is the example in ST 0601.
	if m, ok := (Set{{SensorHeightHigh, unhex(t, "2f921e")}}).extendedHeight(); !ok || math.Abs(m-23456.24) > 0.01 {
		t.Errorf("23,456.24 m is read as %v", m)
	}
	ds, err = decoder().Decode(sensorio.Raw{Bytes: Append(nil, look(Item{SensorHeightHigh, unhex(t, "2f921e")}))})
	if err != nil || ds[0].Pose.Position.HAEmm/1000 != 23456 {
		t.Errorf("%+v %v", ds, err)
	}
}

// Would catch an amplification attack: an oversized item that is cached and copied before every set.
func TestLongMemory(t *testing.T) {
	m := itemCache{}
	for _, tag := range []Tag{LeapSeconds, CorrectionOffset} {
		m.join(Append(nil, look(Item{tag, make([]byte, 1<<16)})))
	}
	if set := Append(nil, look()); len(m.join(set)) != len(set) {
		t.Errorf("a set of %d bytes becomes %d", len(set), len(m.join(set)))
	}
}

// Would catch a set with invalid items that is accepted. Every set here has a correct checksum.
func TestRefusals(t *testing.T) {
	many := make(Set, maxItems+1)
	for i := range many {
		many[i].Tag = 199
	}
	for name, c := range map[string]struct {
		s    Set
		want string
	}{
		"an item twice":         {look(Number(SensorLatitude, 49)), "comes twice"},
		"a short latitude":      {Set{look()[0], {SensorLatitude, []byte{1, 2}}}, "has 2 bytes"},
		"too many items":        {many, "more than 1024 items"},
		"a time before 1970":    {append(Set{integerItem(TimeStamp, -1)}, look()[1:]...), "are not a time"},
		"a time far off":        {append(Set{integerItem(TimeStamp, 1<<53)}, look()[1:]...), "are not a time"},
		"a minute of leap time": {look(Item{LeapSeconds, []byte{0, 200}}), "are not a time"},
	} {
		if ds, err := decoder().Decode(sensorio.Raw{Bytes: Append(nil, c.s)}); !errors.Is(err, treaty.ErrMalformed) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v %v", name, ds, err)
		}
	}
	for _, length := range []string{"80", "85 0000000001", "84 00100000", "83 040001", "82 01"} {
		if n, _, err := berLength(unhex(t, length)); err == nil {
			t.Errorf("%s is a length of %d", length, n)
		}
	}
	if it, _, err := parseItem(unhex(t, "81 81 81 01 00")); err == nil {
		t.Errorf("tag %d", it.Tag)
	}
}

func FuzzDecode(f *testing.F) {
	f.Add(unhex(f, constant))
	f.Add(unhex(f, dynamic))
	f.Add(Append(Append(nil, Set{integerItem(OperationalMode, 3)}), look(integerItem(Flags, LaserOn))))
	f.Fuzz(func(t *testing.T, b []byte) {
		for _, b := range [][]byte{b, Append(nil, itemsOf(b))} {
			ds, _ := decoder().Decode(sensorio.Raw{Bytes: itemCache{}.join(b)})
			for i := range ds {
				if err := ds[i].Check(); err != nil {
					t.Fatal(err)
				}
			}
			s, _, err := Parse(b)
			if err != nil {
				continue
			}
			if again, rest, err := Parse(Append(nil, s)); err != nil || len(rest) != 0 || !reflect.DeepEqual(again, s) {
				t.Fatalf("%+v %+v %v", s, again, err)
			}
		}
	})
}

// itemsOf converts arbitrary bytes to items, so that the fuzzer gets past the checksum.
func itemsOf(b []byte) (s Set) {
	for len(b) > 0 && len(s) < 100 {
		it, rest, err := parseItem(b)
		if err != nil {
			return s
		}
		s, b = append(s, it), rest
	}
	return s
}

func BenchmarkDecode(b *testing.B) {
	raw := unhex(b, constant)
	b.SetBytes(int64(len(raw)))
	b.ReportAllocs()
	for b.Loop() {
		if _, err := decoder().Decode(sensorio.Raw{Bytes: raw}); err != nil {
			b.Fatal(err)
		}
	}
}

// Would catch a target that keeps its full confidence although the image is marked invalid.
func TestInvalidImage(t *testing.T) {
	ds, err := decoder().Decode(sensorio.Raw{Bytes: Append(nil, look(integerItem(Flags, ImageInvalid|LaserOn)))})
	if err != nil || len(ds) != 2 || ds[1].Confidence >= treaty.Certain/2 {
		t.Errorf("%+v, %v", ds, err)
	}
}

// Would catch a target that is lost because later sets omit unchanged items, or that never expires.
func TestReportOnChange(t *testing.T) {
	const first = 1_795_435_200_500_000
	m := itemCache{}
	m.join(Append(nil, look(Item{Flags, []byte{AutoTrackOn}})))
	for _, c := range []struct {
		set  Set
		want int
	}{
		{Set{integerItem(TimeStamp, first+29e6)}, 2},
		{Set{integerItem(TimeStamp, first+29.5e6), {TargetLatitude, nil}}, 1},
		{Set{integerItem(TimeStamp, first+31e6)}, 0},
	} {
		if ds, err := decoder().Decode(sensorio.Raw{Bytes: m.join(Append(nil, c.set))}); len(ds) != c.want || err != nil {
			t.Errorf("%v: %d detections, %v", c.set, len(ds), err)
		}
	}
}
