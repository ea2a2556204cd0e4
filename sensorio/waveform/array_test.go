package waveform

import (
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"truceline/sensorio"
	"truceline/sensorio/miniseed"
	"truceline/sensorio/picker"
	"truceline/treaty"
)

// infrasound returns an array of four elements, one kilometre across.
func infrasound() Array {
	s := sensor("array")
	s.Modality, s.Phase = treaty.ModalityAcoustic, treaty.PhaseInfrasound
	a := Array{Channel: Channel{Sensor: s, Picker: picker.Infrasound(20)}}
	for i, e := range []picker.Element{
		{},
		{East: 600, North: 200},
		{East: -400, North: 500},
		{East: -100, North: -700},
	} {
		a.Elements = append(a.Elements,
			Element{miniseed.SourceID{
				Network: "XX", Station: fmt.Sprint("I", i), Band: "B", Source: "D",
				Subsource: "F",
			}, e})
	}
	return a
}

// plane returns the records of element i for plane sound waves from an azimuth, arriving at the given seconds. The
// records hold 20 s at 20 Hz. The element's digitiser starts a fraction of a sample late.
func plane(t testing.TB, a Array, i int, azimuth float64, seconds int, events ...float64) (out []sensorio.Raw) {
	t.Helper()
	rng := rand.New(rand.NewPCG(uint64(i), 7))
	e := a.Elements[i]
	delay := -(e.East*math.Sin(azimuth) + e.North*math.Cos(azimuth)) / 340
	shift := float64(i) * 0.013
	x := make([]int32, 20*seconds)
	for k := range x {
		v := 100 * rng.NormFloat64()
		for _, at := range events {
			if d := float64(k)/20 + shift - at - delay; d >= 0 {
				v += 3000 * math.Exp(-d) * math.Sin(2*math.Pi*1.5*d)
			}
		}
		x[k] = int32(v)
	}
	h := miniseed.Header{
		Source: e.ID, Quality: 'D', Start: begin + treaty.Time(shift*1e9), Rate: 20, Encoding: miniseed.Int32,
		TimingQuality: miniseed.NoQuality,
	}
	for ; len(x) > 0; x = x[400:] {
		b, n, err := miniseed.Format2{Length: 2048}.Append2(nil, h, miniseed.Samples{Ints: x[:400]})
		if err != nil || n != 400 {
			t.Fatal(n, err)
		}
		out, h.Start = append(out, sensorio.Raw{MediaType: mediaRecord, Bytes: b}), h.Start+20e9
	}
	return out
}

func arraySource(t testing.TB, s *store) *Source {
	t.Helper()
	src, err := New(Config{Records: s, Arrays: []Array{infrasound()}})
	if err != nil {
		t.Fatal(err)
	}
	if err := src.Connect(t.Context()); err != nil {
		t.Fatal(err)
	}
	return src
}

// Would catch a mirrored, rotated or overconfident back azimuth, an ignored offset between the elements' clocks, and an
// onset that is lost when one element fails or the node crashes.
func TestArray(t *testing.T) {
	a := infrasound()
	azimuths := []float64{10, 95, 200, 333}
	if testing.Short() {
		azimuths = azimuths[:1]
	}
	for _, degrees := range azimuths {
		az := degrees * math.Pi / 180
		var parts [][]sensorio.Raw
		for i := range a.Elements {
			parts = append(parts, plane(t, a, i, az, 400, 100, 250))
		}
		parts[2] = parts[2][:9] // this element fails after 180 s
		records := merge(parts...)
		want := map[string]treaty.Detection{}
		if strays := drain(t, arraySource(t, newStore(records)), want); len(strays) > 0 || len(want) != 2 {
			t.Fatalf("%v, %v", strays, slices.Collect(maps.Keys(want)))
		}
		for key, d := range want {
			got := d.Arrival.BackAzimuth
			if got == nil {
				t.Errorf("%v degrees: %s has no back azimuth", degrees, key)
				continue
			}
			miss, sigma := math.Remainder(float64(got.Urad)/1e6-az, 2*math.Pi), float64(got.SigmaUrad)/1e6
			if math.Abs(miss) > 4*sigma || sigma > 0.05 {
				t.Errorf("%v degrees: %s is off by %.4f rad, sigma %.4f", degrees, key, miss, sigma)
			}
		}
		for stop := 0; stop < len(records); stop += 3 {
			s := newStore(records[:stop])
			got := map[string]treaty.Detection{}
			src := arraySource(t, s)
			for range stop { // read until the simulated crash, which discards the pending onsets
				raw, ack, err := src.Read(t.Context())
				if err != nil || s.next == stop {
					break
				}
				ds, err := Decoder{}.Decode(raw)
				if err != nil {
					t.Fatal(err)
				}
				got["array "+ds[0].NativeID] = ds[0]
				if err := ack(t.Context(), nil); err != nil {
					t.Fatal(err)
				}
			}
			s.records, s.acked = records, append(s.acked, make([]bool, len(records)-stop)...)
			drain(t, arraySource(t, s), got)
			if x, y := slices.Sorted(maps.Keys(got)), slices.Sorted(maps.Keys(want)); !slices.Equal(x, y) {
				t.Errorf("a crash after %d records: %v, not %v", stop, x, y)
			}
		}
	}
}

// Would catch a back azimuth that is computed from pure noise.
func TestNoDirection(t *testing.T) {
	a := infrasound()
	records := merge(plane(t, a, 0, 0, 400, 100), plane(t, a, 1, 0, 400), plane(t, a, 2, 0, 400),
		plane(t, a, 3, 0, 400))
	got := map[string]treaty.Detection{}
	drain(t, arraySource(t, newStore(records)), got)
	for key, d := range got {
		if d.Arrival.BackAzimuth != nil {
			t.Errorf("%s: one element heard something, and it came from %+v", key, d.Arrival.BackAzimuth)
		}
	}
	if len(got) != 1 {
		t.Errorf("%d onsets", len(got))
	}
}

// Would catch an invalid array that is accepted.
func TestArrayRefusals(t *testing.T) {
	for want, change := range map[string]func(c *Config){
		"no channels": func(c *Config) { c.Arrays = nil },
		"array of 2":  func(c *Config) { c.Arrays[0].Elements = c.Arrays[0].Elements[:2] },
		"twice":       func(c *Config) { c.Arrays[0].Elements[1].ID = c.Arrays[0].Elements[0].ID },
		"stands NaN":  func(c *Config) { c.Arrays[0].Elements[1].East = math.NaN() },
		"too long":    func(c *Config) { c.Arrays[0].Elements[1].East = 500_000 },
		"clock":       func(c *Config) { c.Arrays[0].Sensor.ClockSigma = 0 },
		"something else": func(c *Config) {
			c.Channels = map[miniseed.SourceID]Channel{c.Arrays[0].Elements[2].ID: c.Arrays[0].Channel}
		},
		"clock's sigma of": func(c *Config) { c.Arrays[0].Questionable = -1 },
	} {
		c := Config{Records: newStore(nil), Arrays: []Array{infrasound()}}
		change(&c)
		if _, err := New(c); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, not %q", err, want)
		}
	}
}
