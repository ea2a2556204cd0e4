package trial_test

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"truceline/attribution"
	"truceline/attribution/ground"
	"truceline/sensorio"
	"truceline/sensorio/asterix"
	"truceline/sensorio/cot"
	"truceline/sensorio/remoteid"
	"truceline/sensorio/sapient"
	"truceline/testnet/scenario"
	"truceline/testnet/trial"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// These tests encode simulated measurements in a real format, and give the judge only the decoder's output.

const flightHeightM = 300

// crossing is a night in which one flyer of A crosses a watched line.
type crossing struct {
	judge *attribution.Judge
	ev    []attribution.Evidence
}

func newCrossing(t *testing.T, kind scenario.FlyerKind, speed float64) *crossing {
	t.Helper()
	s, err := scenario.Builtin("raid")
	if err != nil {
		t.Fatal(err)
	}
	s.Events, s.Faults, s.Duration, s.Noise = nil, nil, 16*time.Minute, scenario.Noise{}
	s.Sensors.Acoustic, s.Sensors.AirRadars = 4, 200
	s.Flights = []scenario.FlightSpec{{ID: "f", Kind: kind, Side: "A", At: 12 * time.Minute, SpeedMS: speed, Path: []scenario.FlightPoint{
		{AlongKm: 14, OffM: 50 * speed, HeightM: flightHeightM}, {AlongKm: 14, OffM: -50 * speed, HeightM: flightHeightM},
	}}}
	a, err := s.Accord(treatytest.Accord(4, nil).Members, treaty.TimeOf(s.Start.Add(-24*time.Hour)))
	if err != nil {
		t.Fatal(err)
	}
	net, err := treaty.NewNetwork(a)
	if err != nil {
		t.Fatal(err)
	}
	judge, err := attribution.New(attribution.Config{Net: net})
	if err != nil {
		t.Fatal(err)
	}
	night, err := s.Play(net.Nations())
	if err != nil {
		t.Fatal(err)
	}
	return &crossing{judge, trial.Evidence(net, night)}
}

// through encodes each detection, and returns the decoded evidence. It drops a detection if encode returns a nil
// decoder.
func (c *crossing) through(t *testing.T, encode func(*treaty.Detection) (sensorio.Decoder, []byte)) (ev []attribution.Evidence) {
	t.Helper()
	for _, e := range c.ev {
		decoder, b := encode(e.Detection)
		if decoder == nil {
			continue
		}
		ds, err := decoder.Decode(sensorio.Raw{Bytes: b, Recv: e.Detection.Time.Value})
		if err != nil || len(ds) != 1 {
			t.Fatalf("%s: %d detections of %q: %v", decoder.Name(), len(ds), b, err)
		}
		if ds[0].Status == nil && ds[0].Track() == "" {
			t.Fatalf("%s gives no track", decoder.Name())
		}
		e.Detection = &ds[0]
		ev = append(ev, e)
	}
	return ev
}

func (c *crossing) passages(ev []attribution.Evidence) (all []treaty.Assessment) {
	p := c.judge.Prepare(ev)
	for _, e := range p.Associate() {
		all = append(all, p.Assess(e, new(treaty.LedgerFacts)))
	}
	return all
}

// wantPassage checks that the evidence shows one passage, of a kind and at the true height, from A's ground. Only a
// munition names A.
func (c *crossing) wantPassage(t *testing.T, ev []attribution.Evidence, kind treaty.FlightKind) {
	t.Helper()
	all := c.passages(ev)
	if len(all) != 1 {
		t.Fatalf("%d incidents, want 1: %+v", len(all), all)
	}
	a := all[0]
	if (a.Party == "A") != kind.IsMunition() || a.Flight.Kind != kind || a.Flight.CameFrom != "A" {
		t.Fatalf("%v of %q %v: %+v", a.Finding, a.Party, a.Reasons, a.Flight)
	}
	above := float64(a.Flight.Path[treaty.PathPoints/2].HAEmm-ev[0].Detection.Pose.Position.HAEmm) / 1000
	if math.Abs(above-flightHeightM) > 60 {
		t.Errorf("the path is %.0f m above the sensors, want %d", above, flightHeightM)
	}
}

// plot is a 3D radar's measurement, in metres and degrees.
type plot struct {
	slant, azimuth, elevation float64
	at                        treaty.Position
}

func plotOf(d *treaty.Detection) (p plot, ok bool) {
	r := d.RangeBearing
	if d.Modality != treaty.ModalityRadar || r == nil || r.Elevation == nil {
		return p, false
	}
	slant, az, up := float64(r.RangeMm)/1000, float64(r.Azimuth.Urad)/1e6, float64(r.Elevation.Urad)/1e6
	frame, level := ground.NewFrame(d.Pose.Position), slant*math.Cos(up)
	at := frame.Position(ground.Vec{level * math.Sin(az), level * math.Cos(az), slant * math.Sin(up)})
	return plot{slant, az * 180 / math.Pi, up * 180 / math.Pi, at}, true
}

func isRadarStatus(d *treaty.Detection) bool {
	return d.Modality == treaty.ModalityRadar && d.Status != nil
}

func TestASTERIXToVerdict(t *testing.T) {
	c := newCrossing(t, scenario.FlyerSmallDrone, 43) // too fast for birds, as these radars have no classifier
	c.wantPassage(t, c.through(t, func(d *treaty.Detection) (sensorio.Decoder, []byte) {
		v := func(name string, n float64) asterix.Value {
			return asterix.Value{Name: name, Number: int64(math.Round(n))}
		}
		ofDay := float64(d.Time.Value%treaty.Time(24*time.Hour)) / 1e9 * 128
		category, record := uint8(34), []asterix.Value{v("010/SIC", 1), v("000", 1), v("030", ofDay), v("050/COM/NOGO", 0)}
		if p, ok := plotOf(d); ok {
			category, record = 48, []asterix.Value{
				v("010/SIC", 1), v("140", ofDay), v("020/TYP", 1), v("040/RHO", p.slant/1852*256),
				v("040/THETA", math.Mod(p.azimuth/360*65536, 65535)), v("161/TRN", 17),
				v("110/3DH", float64(p.at.HAEmm)/304.8/25),
			}
		} else if !isRadarStatus(d) {
			return nil, nil
		}
		decoder, err := asterix.NewDecoder(asterix.Config{Sensors: []asterix.Sensor{{
			Source: asterix.Source{SIC: 1}, ID: d.Sensor, Modality: d.Modality, Mode: d.Mode, Trust: d.Trust,
			TimeSource: d.TimeSource, TimeSigmaNs: d.Time.SigmaNs, Pose: d.Pose, AngleSigmaDeg: 0.5, RangeSigmaM: 10,
			ReachM: 3500, Confidence: 800_000, Class: treaty.ClassUndetermined,
		}}})
		if err != nil {
			t.Fatal(err)
		}
		b, err := asterix.Encode(category, record)
		if err != nil {
			t.Fatal(err)
		}
		return decoder, b
	}), treaty.FlightDrone)
}

// proto encodes a protocol buffer message from alternating field numbers and values.
func proto(fields ...any) (b []byte) {
	for f := range slices.Chunk(fields, 2) {
		n := protowire.Number(f[0].(int))
		switch v := f[1].(type) {
		case int:
			b = protowire.AppendVarint(protowire.AppendTag(b, n, protowire.VarintType), uint64(v))
		case float64:
			b = protowire.AppendFixed64(protowire.AppendTag(b, n, protowire.Fixed64Type), math.Float64bits(v))
		case string:
			b = protowire.AppendString(protowire.AppendTag(b, n, protowire.BytesType), v)
		case []byte:
			b = protowire.AppendBytes(protowire.AppendTag(b, n, protowire.BytesType), v)
		}
	}
	return b
}

func TestSAPIENTToVerdict(t *testing.T) {
	const node = "3f1c2b9a-5a6b-4c7d-8e9f-0123456789ab"
	c := newCrossing(t, scenario.FlyerWingedDrone, 52)
	c.wantPassage(t, c.through(t, func(d *treaty.Detection) (sensorio.Decoder, []byte) {
		at := d.Time.Value
		id, stamp := sapient.ULID(at, string(d.Sensor), 0), proto(1, int(at/1e9), 2, int(at%1e9))
		coverage := proto(1, proto(2, 0.0, 3, 3500.0, 4, 360.0, 11, 1, 12, 1))
		b := proto(1, stamp, 2, node, 6, proto(1, id, 2, 1, 3, 1, 5, "default", 12, coverage))
		if p, ok := plotOf(d); ok {
			b = proto(1, stamp, 2, node, 7, proto(1, id, 2, sapient.ULID(1e18, "object", 0),
				5, proto(1, p.elevation, 2, p.azimuth, 3, p.slant, 7, 1, 8, 1),
				11, proto(1, "Air vehicle", 3, proto(1, "UAV fixed wing"))))
		} else if !isRadarStatus(d) {
			return nil, nil
		}
		return sapient.Decoder{Nodes: map[string]sapient.Node{node: {
			Sensor: d.Sensor, Modality: d.Modality, Mode: d.Mode, Trust: d.Trust, TimeSource: d.TimeSource,
			TimeSigmaNs: d.Time.SigmaNs, Pose: d.Pose, SigmaPerError: 1, AngleSigmaDeg: 0.5, RangeSigmaM: 10,
			Confidence: 800_000, Classes: map[string]treaty.EventClass{
				"Air vehicle": treaty.ClassAircraft, "Air vehicle/UAV fixed wing": treaty.ClassUAV,
			},
		}}}, b
	}), treaty.FlightWingedDrone)
}

// CoT has no status messages, so its radars cannot show that the line was watched. A glide bomb is attributed without
// that proof, because it cannot be a returning flight.
func TestCoTToVerdict(t *testing.T) {
	c := newCrossing(t, scenario.FlyerGlideBomb, 220)
	c.wantPassage(t, c.through(t, func(d *treaty.Detection) (sensorio.Decoder, []byte) {
		p, ok := plotOf(d)
		if !ok {
			return nil, nil
		}
		decoder, err := cot.NewDecoder([]cot.Station{{
			UID: "radar", Sensor: d.Sensor, Modality: d.Modality, Pose: d.Pose, CE: cot.OneSigma, SigmaNs: d.Time.SigmaNs,
			TimeSource: d.TimeSource, Trust: d.Trust, Confidence: 800_000, Mode: d.Mode,
		}})
		if err != nil {
			t.Fatal(err)
		}
		lat, lon := p.at.Degrees()
		return decoder, fmt.Appendf(nil, `<event version="2.0" uid="TN-17" type="a-h-A-W-B" how="m-r" time="%[1]s" `+
			`start="%[1]s" stale="%s"><point lat="%.7f" lon="%.7f" hae="%d" ce="%.0f" le="50"/>`+
			`<detail><link uid="radar" relation="p-p"/></detail></event>`,
			d.Time.Value, d.Time.Value.Add(time.Minute), lat, lon, p.at.HAEmm/1000, max(10, p.slant/100))
	}), treaty.FlightGlideBomb)
}

// Radars alone cannot tell a slow drone from birds, and anybody can broadcast Remote ID. Together they name a party.
func TestRemoteIDToVerdict(t *testing.T) {
	c := newCrossing(t, scenario.FlyerSmallDrone, 15)
	radars := slices.DeleteFunc(slices.Clone(c.ev), func(e attribution.Evidence) bool {
		return e.Detection.Modality != treaty.ModalityRadar
	})
	broadcasts := c.through(t, func(d *treaty.Detection) (sensorio.Decoder, []byte) {
		if d.Modality != treaty.ModalityPassiveRF || d.Bearing == nil {
			return nil, nil
		}
		at := placeAt(radars, d.Time.Value)
		// A Basic ID and a Location message of ASTM F3411-22a.
		var id, location [remoteid.Size]byte
		copy(id[:], "\x02\x101ABCD2345EF678XYZ")
		copy(location[:], "\x12\x20") // airborne
		binary.LittleEndian.PutUint32(location[5:], uint32(at.LatE7))
		binary.LittleEndian.PutUint32(location[9:], uint32(at.LonE7))
		binary.LittleEndian.PutUint16(location[15:], uint16(at.HAEmm/500+2000))
		copy(location[19:], "\x09\x00\xff\xff") // within 30 m, and without a time
		pack := slices.Concat([]byte{0xF2, remoteid.Size, 2}, id[:], location[:])
		decoder := remoteid.Decoder{
			Receivers: map[string]remoteid.Receiver{"rid": {Sensor: d.Sensor, Pose: d.Pose}}, PlaceSigmaMm: 100_000,
			Mode: d.Mode, Trust: d.Trust,
		}
		return decoder, fmt.Appendf(nil, `{"receiver":"rid","received":"%s","messages":"%x"}`, d.Time.Value, pack)
	})
	for name, alone := range map[string][]attribution.Evidence{"radars": radars, "broadcasts": broadcasts} {
		if all := c.passages(alone); len(all) > 0 {
			t.Errorf("%s alone make an incident: %+v", name, all[0])
		}
	}
	c.wantPassage(t, slices.Concat(radars, broadcasts), treaty.FlightSmallDrone)
}

// placeAt returns where the flyer is at a time, by the nearest plot in time.
func placeAt(radars []attribution.Evidence, t treaty.Time) treaty.Position {
	apart := func(e attribution.Evidence) time.Duration {
		if _, ok := plotOf(e.Detection); !ok {
			return math.MaxInt64
		}
		return e.Detection.Time.Value.Sub(t).Abs()
	}
	nearest := slices.MinFunc(radars, func(a, b attribution.Evidence) int { return cmp.Compare(apart(a), apart(b)) })
	p, _ := plotOf(nearest.Detection)
	return p.at
}
