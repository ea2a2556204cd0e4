package gmti

import (
	"bytes"
	"errors"
	"io"
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"truceline/internal/wgs84"
	"truceline/sensorio"
	"truceline/sensorio/groundradar"
	"truceline/treaty"
)

// flightOf returns a packet from a radar at 48.0 N 37.0 E and 10 km altitude, which sees one vehicle 30 km to its east.
func flightOf() Packet {
	return Packet{
		Header{Version: "31", Nationality: "XN", Platform: "GH-07", Mission: 7, Job: 3},
		[]Segment{&Mission{Year: 2026, Month: 11, Day: 23}, &Dwell{
			Mask:   every | TargetPlace,
			TimeMs: 36*3600*1000 + 5, Lat: Latitude(48e7), Lon: Longitude(37e7), AltitudeCm: 1_000_000, AlongCm: 300,
			CrossCm: 200,
			Targets: []Target{{
				Lat: Latitude(48e7), Lon: Longitude(374e6), HeightM: 150, Class: 2, ClassPercent: 80,
				SlantCm: 1000, CrossDm: 500, HeightSigmaM: 10,
			}},
		}},
	}
}

func decoder() Decoder {
	return Decoder{
		Mode: treaty.ModeReal, Trust: treaty.TrustChannel, TimeSource: treaty.TimeGNSS, TimeSigma: time.Millisecond,
		Confidence: 800_000,
		PoseSigmaM: 50, SlantSigmaM: 20, CrossSigmaDeg: 0.1,
	}
}

func decode(t testing.TB, p *Packet) ([]treaty.Detection, error) {
	t.Helper()
	b, err := Append(nil, p)
	if err != nil {
		t.Fatal(err)
	}
	return decoder().Decode(sensorio.Raw{Bytes: b})
}

func dwellOf(p *Packet) *Dwell { return p.Segments[1].(*Dwell) }

func TestDetection(t *testing.T) {
	p := flightOf()
	got, err := decode(t, &p)
	if err != nil || len(got) != 1 {
		t.Fatal(got, err)
	}
	d := got[0]
	at := treaty.TimeOf(time.Date(2026, 11, 24, 12, 0, 0, 5e6, time.UTC)) // the dwell's time is past midnight
	if d.Sensor != "gmti:GH-07" || d.Mode != treaty.ModeReal || d.Class != treaty.ClassVehicle || d.Time.Value != at ||
		d.Pose.Position != (treaty.Position{LatE7: 48e7, LonE7: 37e7, HAEmm: 10_000_000}) || d.Pose.SigmaMm != 3000 ||
		d.Location.Position != (treaty.Position{LatE7: 48e7, LonE7: 374e6, HAEmm: 150_000}) {
		t.Errorf("%+v %+v", d, d.Location)
	}
	// The target is 29.8 km away and 9.8 km below. On the ground, 10 m of slant range are 10.5 m, and 10 m of height
	// are 3.3 m.
	c := d.Location.Covariance
	if east, north := math.Sqrt(float64(c.EE)), math.Sqrt(float64(c.NN)); math.Abs(east-11_450) > 100 || math.Abs(north-50_090) > 100 {
		t.Errorf("sigma %.0f mm east, %.0f mm north", east, north)
	}
}

// Would catch a wrongly rotated or scaled error ellipse. A slow reference perturbs the measurements by their errors,
// and computes the resulting positions.
func TestSpread(t *testing.T) {
	const seed = 7
	rng := rand.New(rand.NewPCG(seed, seed))
	for range 40 {
		p := flightOf()
		d := dwellOf(&p)
		q := &d.Targets[0]
		q.Lat, q.Lon = Latitude(48e7+rng.Int64N(6e6)-3e6), Longitude(37e7+rng.Int64N(6e6)-3e6)
		got, err := decode(t, &p)
		if err != nil {
			continue // the target is directly below the radar
		}
		c, pos := got[0].Location.Covariance, got[0].Location.Position
		e, n, u := wgs84.Offset(pos, got[0].Pose.Position)
		r := math.Hypot(e, n)
		// On flat ground the range is R = sqrt(r^2+u^2): dr = (R dR + u dh)/r.
		var ee, en, nn float64
		const tries = 20_000
		for range tries {
			along := (math.Hypot(r, u)*10*rng.NormFloat64() + u*10*rng.NormFloat64()) / r
			across := 50 * rng.NormFloat64()
			x, y := along*e/r+across*n/r+3*rng.NormFloat64(), along*n/r-across*e/r+3*rng.NormFloat64()
			ee, en, nn = ee+x*x/tries, en+x*y/tries, nn+y*y/tries
		}
		size := ee + nn
		if math.Abs(ee-float64(c.EE)/1e6) > size/20 || math.Abs(nn-float64(c.NN)/1e6) > size/20 ||
			math.Abs(en-float64(c.EN)/1e6) > size/20 {
			t.Errorf("seed %d, target %s: %+v, the twin has %.0f %.0f %.0f m2", seed, pos, c, ee, en, nn)
		}
	}
}

// Would catch a wrong position for a target that is sent as a delta from the dwell's centre.
func TestDelta(t *testing.T) {
	p := flightOf()
	d := dwellOf(&p)
	d.Mask = every | TargetDelta | ScaleFactors
	for _, c := range []struct{ centreLon, lon int64 }{{374e6, 374e6 - 50_000}, {-180e7 + 20_000, 180e7 - 30_000}} {
		d.CentreLat, d.CentreLon, d.LatScale, d.LonScale = Latitude(48e7), Longitude(c.centreLon), Latitude(1000),
			Longitude(500)
		q := Target{DeltaLat: -20, DeltaLon: -100}
		if lat, lon := d.Place(&q); math.Abs(float64(lat-(48e7-20_000))) > 20 || math.Abs(float64(lon-c.lon)) > 100 {
			t.Errorf("%d %d, want %d %d", lat, lon, int64(48e7-20_000), c.lon)
		}
	}
	if got, err := decode(t, &p); err == nil || len(got) != 0 {
		t.Log(got, err) // the last centre is far away, so only check that nothing panics
	}
}

// Would catch an exercise or a simulation that is treated as real, which could cause a false verdict.
func TestModes(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(*Packet, *Target)
		want   treaty.Mode // 0 if the packet must be rejected
	}{
		{"real", func(*Packet, *Target) {}, treaty.ModeReal},
		{"simulated", func(p *Packet, _ *Target) { p.Exercise = OperationSimulated }, treaty.ModeSimulated},
		{"synthesized", func(p *Packet, _ *Target) { p.Exercise = OperationSynthesized }, treaty.ModeSimulated},
		{"exercise", func(p *Packet, _ *Target) { p.Exercise = ExerciseReal }, treaty.ModeExercise},
		{"exercise, simulated", func(p *Packet, _ *Target) { p.Exercise = ExerciseSimulated }, treaty.ModeSimulated},
		{"exercise, synthesized", func(p *Packet, _ *Target) {
			p.Exercise = ExerciseSynthesized
		}, treaty.ModeSimulated},
		{"nobody knows", func(p *Packet, _ *Target) { p.Exercise = 3 }, 0},
		{"simulated target", func(_ *Packet, q *Target) { q.Class = 130 }, treaty.ModeSimulated},
		{"made from an object", func(_ *Packet, q *Target) { q.TruthEntity = 9 }, treaty.ModeSimulated},
		{"made by an application", func(_ *Packet, q *Target) { q.TruthApplication = 1 }, treaty.ModeSimulated},
	} {
		p := flightOf()
		c.change(&p, &dwellOf(&p).Targets[0])
		got, err := decode(t, &p)
		if c.want == 0 && (err == nil || len(got) > 0) ||
			c.want != 0 && (err != nil || len(got) != 1 || got[0].Mode != c.want) {
			t.Errorf("%s: %v %v", c.name, got, err)
		}
	}
	p := flightOf()
	b, _ := Append(nil, &p)
	c := decoder()
	c.Mode = treaty.ModeReplay
	if got, err := c.Decode(sensorio.Raw{Bytes: b}); err != nil || got[0].Mode != treaty.ModeReplay {
		t.Errorf("a packet made a recording real: %v %v", got, err)
	}
}

// Would catch a lorry that counts as evidence of fire, and a helicopter or ship that counts as a vehicle crossing the
// line.
func TestClasses(t *testing.T) {
	classes := map[int]treaty.EventClass{9: treaty.ClassPerson}
	for _, c := range []int{0, 1, 2, 8, 10, 12, 127} {
		classes[c] = treaty.ClassVehicle
	}
	for class := range 256 {
		for _, percent := range []uint8{80, 20} {
			p := flightOf()
			q := &dwellOf(&p).Targets[0]
			q.Class, q.ClassPercent = uint8(class), percent
			got, err := decode(t, &p)
			want := classes[class&0x7f]
			if want == treaty.ClassPerson && percent < 50 {
				want = treaty.ClassVehicle
			}
			if err != nil || want == 0 && len(got) != 0 || want != 0 && (len(got) != 1 || got[0].Class != want) {
				t.Errorf("%d at %d %%: %v %v, want %s", class, percent, got, err, want)
			}
			unstated := class&0x7f == 0 || class&0x7f == 127
			if len(got) == 1 && groundradar.Unclassified(&got[0]) != unstated {
				t.Errorf("%d: %v", class, got[0].Originals)
			}
		}
	}
}

// Would catch an amplification attack: an oversized segment that is cached and copied before every packet.
func TestLongMemory(t *testing.T) {
	p := flightOf()
	p.Segments = []Segment{&Other{Kind: 1, Bytes: make([]byte, 1<<16)}}
	first, err := Append(nil, &p)
	if err != nil {
		t.Fatal(err)
	}
	p.Segments = flightOf().Segments[1:]
	second, err := Append(nil, &p)
	if err != nil {
		t.Fatal(err)
	}
	c := Cut(bytes.NewReader(append(first, second...)))
	for _, want := range []int{len(first), len(second)} {
		if got, err := c.Next(); err != nil || len(got.Bytes) != want {
			t.Errorf("a packet of %d bytes becomes %d: %v", want, len(got.Bytes), err)
		}
	}
}

func TestRefusals(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(*Packet)
		want   string
	}{
		{"no mission", func(p *Packet) { p.Segments = p.Segments[1:] }, "no mission segment"},
		{"no day", func(p *Packet) { p.Segments[0].(*Mission).Day = 31 }, "date 2026-11-31"},
		{"no platform", func(p *Packet) { p.Platform = "" }, "platform"},
		{"a flood", func(p *Packet) {
			dwellOf(p).Targets = make([]Target, treaty.MaxDetections+1)
		}, "more than 4096 targets"},
		{"a platform of control characters", func(p *Packet) { p.Platform = "GH\n07" }, "platform"},
		{"right below", func(p *Packet) { dwellOf(p).Targets[0].Lon = Longitude(37e7) }, "right below"},
		{"far too vague", func(p *Packet) {
			p.Segments = append([]Segment{&JobDefinition{Job: 3, CrossRange: 0x7fff}}, p.Segments...)
			p.Segments[2].(*Dwell).Targets[0].CrossDm = 0
		}, "accurate to only"},
	} {
		p := flightOf()
		c.change(&p)
		if got, err := decode(t, &p); err == nil || !strings.Contains(err.Error(), c.want) || len(got) != 0 {
			t.Errorf("%s: %v %v", c.name, got, err)
		}
	}
	for _, c := range []struct {
		name   string
		change func(*Packet)
	}{
		{"version", func(p *Packet) { p.Version = "99" }},
		{"mandatory fields", func(p *Packet) { dwellOf(p).Mask &^= 1 << 60 }},
		{"spare bits", func(p *Packet) { dwellOf(p).Mask |= 1 }},
		{"no place", func(p *Packet) { dwellOf(p).Mask &^= TargetPlace }},
		{"two places", func(p *Packet) { dwellOf(p).Mask |= TargetDelta | ScaleFactors }},
		{"size", func(p *Packet) { p.Segments = append(p.Segments, &Other{99, make([]byte, MaxPacket)}) }},
	} {
		p := flightOf()
		c.change(&p)
		if _, err := Append(nil, &p); !errors.Is(err, treaty.ErrMalformed) {
			t.Errorf("%s: %v", c.name, err)
		}
	}
	many := flightOf()
	for range maxSegments {
		many.Segments = append(many.Segments, &Other{Kind: 99})
	}
	long, err := Append(nil, &many)
	if _, _, bad := Parse(long); err != nil || !errors.Is(bad, treaty.ErrMalformed) {
		t.Error("too many segments:", err, bad)
	}
	// A segment that is one byte too long or too short must be rejected, because its fields would be misread.
	p := flightOf()
	b, _ := Append(nil, &p)
	b[headerSize+4]++
	if _, _, err := Parse(b); !errors.Is(err, treaty.ErrMalformed) {
		t.Error(err)
	}
}

// Would catch a failed radar that still counts as watching, and a status without a position.
func TestHealth(t *testing.T) {
	for hardware, want := range map[uint8]string{
		0: "OK", FaultDatalink: "WARNING", FaultAntenna: "ERROR",
		FaultProcessor | FaultDatalink: "ERROR",
	} {
		p := flightOf()
		p.Segments = []Segment{
			p.Segments[0], &TestStatus{Hardware: hardware}, &PlatformLocation{Lat: Latitude(48e7)},
			&TestStatus{Hardware: hardware},
		}
		if got, err := decode(t, &p); err != nil || len(got) != 1 || got[0].Status.System != want {
			t.Errorf("%02x: %+v %v", hardware, got, err)
		}
	}
}

// Would catch a dwell that gets no date, another flight's date or another job's accuracy from the earlier packets.
func TestCut(t *testing.T) {
	var file []byte
	add := func(p Packet, s ...Segment) {
		p.Segments = s
		var err error
		if file, err = Append(file, &p); err != nil {
			t.Fatal(err)
		}
	}
	a, b := flightOf(), flightOf()
	b.Platform = "GH-08"
	vague := *dwellOf(&a)
	vague.Mask &^= TargetUncertainty
	add(a, &Mission{Year: 2026, Month: 11, Day: 23})
	add(b, &Mission{Year: 2027, Month: 1, Day: 1})
	add(a, &JobDefinition{Job: 3, SlantCm: 30_000, CrossRange: 0xffff})
	add(a, &vague)
	add(b, &vague)
	check := func(how string, messages [][]byte) {
		var got []treaty.Detection
		for _, m := range messages {
			ds, err := decoder().Decode(sensorio.Raw{Bytes: m})
			if err != nil {
				t.Fatal(how, err)
			}
			got = append(got, ds...)
		}
		if len(messages) != 5 || len(got) != 2 {
			t.Fatalf("%s: %d messages, %d detections", how, len(messages), len(got))
		}
		if y, z := got[0].Time.Value.String()[:4], got[1].Time.Value.String()[:4]; y != "2026" || z != "2027" {
			t.Errorf("%s: %s %s", how, y, z)
		}
		if e, f := got[0].Location.Covariance.EE, got[1].Location.Covariance.EE; e < 300_000*300_000 || f > 30_000*30_000 {
			t.Errorf("%s: %d %d", how, e, f)
		}
	}
	var cut, plain [][]byte
	c := Cut(bytes.NewReader(file))
	for {
		p, err := c.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			t.Fatal(err)
		}
		cut = append(cut, p.Bytes)
	}
	check("cut", cut)
	for rest := file; len(rest) > 0; {
		n, _ := packetSize(rest)
		plain, rest = append(plain, rest[:n]), rest[n:]
	}
	var before segmentCache
	for i := range plain {
		plain[i] = before.join(plain[i])
		if again := new(segmentCache).join(plain[i]); !bytes.Equal(again, plain[i]) {
			t.Error("what is joined is joined again")
		}
	}
	check("joined", plain)
	for _, bad := range []string{"hello", string(file[:50]), "30\x00\x00\x00\x01" + strings.Repeat("x", 40)} {
		if p, err := Cut(strings.NewReader(bad)).Next(); !errors.Is(err, treaty.ErrMalformed) {
			t.Errorf("%q: %v %v", bad, p, err)
		}
	}
	if !Sniff(file) || Sniff([]byte("30 days of rain in the north of the country, and more")) {
		t.Error("sniff")
	}
}

// Would catch a class of low probability that keeps the radar's full confidence.
func TestClassProbability(t *testing.T) {
	for _, c := range []struct {
		class, percent uint8
		want           treaty.PPM
	}{{2, 80, 800_000}, {2, 10, 80_000}, {9, 75, 600_000}, {0, 0, 800_000}} {
		p := flightOf()
		target := &dwellOf(&p).Targets[0]
		target.Class, target.ClassPercent = c.class, c.percent
		if ds, err := decode(t, &p); err != nil || len(ds) != 1 || ds[0].Confidence != c.want {
			t.Errorf("%+v: %+v, %v", c, ds, err)
		}
	}
}
