package wav

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"truceline/internal/localtime"
	"truceline/sensorio"
	"truceline/sensorio/picker"
	"truceline/treaty"
)

// Would catch a pulse that is lost, misdated or assigned to the wrong channel, and an excerpt of the wrong audio.
func TestCut(t *testing.T) {
	const rate, seconds = 8000, 3
	var b []byte
	seed := uint32(1)
	for i := range rate * seconds {
		for c := range 2 {
			seed = seed*1664525 + 1013904223
			v := (float64(seed>>16)/65536 - 0.5) * 0.002
			if d := float64(i - 10000 - 4000*c); d >= 0 {
				v += 0.5 * math.Exp(-d/40) * math.Sin(d)
			}
			b = le.AppendUint16(b, uint16(int16(v*32767)))
		}
	}
	file := riff(pcm(1, 2, rate, 16), chunk("data", b))
	start := treaty.TimeOf(time.Date(2026, 11, 23, 12, 0, 0, 0, time.UTC))
	sensors := []picker.Sensor{microphone("acoustic:1"), microphone("acoustic:2")}
	raw := &Format{Rate: rate, Channels: 2, Encoding: Int16}
	for _, cfg := range []Config{
		{Start: start, Sensors: sensors},
		{Start: start - 44*1e9/4/rate, Raw: raw, Sensors: sensors}, // read as raw PCM, the header is 11 frames
		{Start: start, Sensors: sensors, Before: time.Second, After: 700 * time.Millisecond},
	} {
		found := map[treaty.SensorID]int{}
		for _, m := range messages(t, bytes.NewReader(file), cfg) {
			ds, err := Decoder{}.Decode(sensorio.Raw{Bytes: m})
			if err != nil || len(ds) != 1 || ds[0].Raw != treaty.HashOf(m) {
				t.Fatal(ds, err)
			}
			d, channel := ds[0], 0
			want := start + 1_250_000_000
			if d.Sensor == "acoustic:2" {
				channel, want = 1, want+500_000_000
			}
			if found[d.Sensor]++; d.Time.Value < want-500_000 || d.Time.Value > want+500_000 {
				t.Errorf("%+v, not at %s", d, want)
			}
			// The excerpt must be the channel's own audio, and picking it again must find the pulse.
			var kept message
			if err := json.Unmarshal(m, &kept); err != nil {
				t.Fatal(err)
			}
			sound, err := NewReader(bytes.NewReader(kept.Sound))
			if err != nil || sound.Format != (Format{Rate: rate, Channels: 1, Encoding: Int16}) {
				t.Fatal(sound, err)
			}
			got, err := all(sound)
			before, samples := rate/10, rate/2
			if cfg.Before != 0 {
				before, samples = rate, rate+rate*7/10
			}
			if err != io.EOF || len(got[0]) < samples-1 || len(got[0]) > samples+1 {
				t.Fatal(len(got[0]), err)
			}
			from := (int(d.Time.Value-cfg.Start)*rate+5e8)/1e9 - before
			for i, v := range got[0] {
				at := 4*(from+i) + 2*channel
				if cfg.Raw == nil {
					at += 44
				}
				if math.Abs(v-float64(int16(le.Uint16(file[at:])))/32768) > 1e-9 {
					t.Fatalf("%s: sample %d is another", d.Sensor, i)
				}
			}
		}
		if found["acoustic:1"] != 1 || found["acoustic:2"] != 1 {
			t.Errorf("%v", found)
		}
	}
	bad := sensors[0]
	bad.ClockSigma = 0
	for name, cfg := range map[string]Config{
		"one sensor":    {Start: start, Sensors: sensors[:1]},
		"no sensors":    {Start: start},
		"no time":       {Sensors: sensors},
		"two times":     {Start: start, Now: func() treaty.Time { return start }, Sensors: sensors},
		"no clock":      {Start: start, Sensors: []picker.Sensor{sensors[0], bad}},
		"no such sound": {Start: start, Raw: &Format{}, Sensors: sensors},
	} {
		if _, err := Cut(bytes.NewReader(file), cfg).Next(); err == nil || err == io.EOF {
			t.Errorf("%s: %v", name, err)
		}
	}
	guest := microphone("sound:")
	if ms := messages(t, bytes.NewReader(file), Config{Start: start, Guest: &guest}); len(ms) != 2 || !bytes.Contains(ms[1], []byte(`"sound:2"`)) {
		t.Errorf("as a guest: %d messages", len(ms))
	}
}

func microphone(id treaty.SensorID) picker.Sensor {
	return picker.Sensor{
		ID: id, Modality: treaty.ModalityAcoustic, Mode: treaty.ModeReplay, Trust: treaty.TrustManual,
		Pose:       treaty.Pose{Position: treaty.Position{LatE7: 48e7, LonE7: 38e7}, SigmaMm: 1000},
		TimeSource: treaty.TimeGNSS,
		ClockSigma: time.Millisecond, Phase: treaty.PhaseUnknown, Class: treaty.ClassShot,
	}
}

func messages(t testing.TB, r io.Reader, cfg Config) (out [][]byte) {
	t.Helper()
	c := Cut(r, cfg)
	for {
		p, err := c.Next()
		if err == io.EOF {
			return out
		}
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, p.Bytes)
	}
}

// noise returns 16-bit mono noise with a pulse at each of the given samples, and digital silence from deadFrom to
// deadTo.
func noise(samples, deadFrom, deadTo int, pulses ...int) (b []byte) {
	rng := rand.New(rand.NewPCG(1, 1))
	for i := range samples {
		v := 0.001 * rng.NormFloat64()
		for _, p := range pulses {
			if d := float64(i - p); d >= 0 {
				v += 0.5 * math.Exp(-d/40) * math.Sin(d)
			}
		}
		if i >= deadFrom && i < deadTo {
			v = 0
		}
		b = le.AppendUint16(b, uint16(int16(v*32767)))
	}
	return b
}

// Would catch a dead microphone whose silence is treated as quiet instead of as a gap.
func TestDead(t *testing.T) {
	const rate = 8000
	start := treaty.TimeOf(time.Date(2026, 11, 23, 12, 0, 0, 0, time.UTC))
	for name, c := range map[string]struct {
		to   int
		want int
	}{"and back": {6 * rate, 2}, "to the end": {10 * rate, 2}} {
		var last treaty.Gap
		ms := messages(t, bytes.NewReader(noise(10*rate, 2*rate, c.to)), Config{
			Start: start, Raw: &Format{Rate: rate, Channels: 1, Encoding: Int16},
			Sensors: []picker.Sensor{microphone("a")},
		})
		for _, m := range ms {
			ds, err := Decoder{}.Decode(sensorio.Raw{Bytes: m})
			if err != nil || ds[0].Gap == nil {
				t.Fatal(ds, err)
			}
			last = *ds[0].Gap
		}
		begin, end, lost := last.Begin.Sub(start).Seconds(), last.End.Sub(start).Seconds(), float64(last.Lost)/rate
		if len(ms) != c.want || begin < 1.4 || begin > 2 || math.Abs(end-float64(c.to)/rate) > 0.6 ||
			math.Abs(lost-float64(c.to-2*rate)/rate) > 0.1 {
			t.Errorf("%s: %d messages, the last from %v to %v s, %v s lost", name, len(ms), begin, end, lost)
		}
	}
}

// slowly simulates live audio. The pipe's backlog arrives at once, and the rest in real time, some of it late.
type slowly struct {
	b     []byte
	taken func(read int) treaty.Time // returns when the last of the first read bytes was recorded
	now   treaty.Time
	read  int
}

func (s *slowly) Read(b []byte) (int, error) {
	n := copy(b[:min(len(b), 512)], s.b[s.read:])
	if n == 0 {
		return 0, io.EOF
	}
	s.read += n
	s.now = max(s.now, s.taken(s.read)+treaty.Time(s.read%7)*5e6)
	return n, nil
}

// Would catch live audio that is dated by the start of its program, or by the arrival of late blocks.
func TestLive(t *testing.T) {
	const rate, pulse = 8000, 30 * 8000
	begin := treaty.TimeOf(time.Date(2026, 11, 23, 12, 0, 0, 0, time.UTC))
	s := &slowly{b: noise(40*rate, 0, 0, 2*rate, pulse), now: begin + 3e9}
	s.taken = func(read int) treaty.Time { return begin + treaty.Time(read/2)*1e9/rate }
	ms := messages(t, s, Config{
		Now: func() treaty.Time {
			return s.now
		}, Raw: &Format{Rate: rate, Channels: 1, Encoding: Int16}, Sensors: []picker.Sensor{microphone("a")},
	})
	if len(ms) != 1 { // the first pulse came before the clock had settled
		t.Fatalf("%d messages", len(ms))
	}
	ds, err := Decoder{}.Decode(sensorio.Raw{Bytes: ms[0]})
	if err != nil {
		t.Fatal(err)
	}
	if off := ds[0].Time.Value.Sub(begin + 30e9); off < 0 || off > time.Millisecond {
		t.Errorf("the pulse is %s off", off)
	}
}

// Would catch digits in a file name that are mistaken for a time, and a local time that is mistaken for UTC.
func TestTimeInName(t *testing.T) {
	east := 2 * time.Hour
	for name, want := range map[string]string{
		"20260512_081500.WAV":                "2026-05-12T06:15:00Z",
		"SMU00123_20260512_081500.wav":       "2026-05-12T06:15:00Z",
		"mic-7 2026-05-12T08-15-00.250Z.wav": "2026-05-12T08:15:00.25Z",
		"2026-05-12 08:15:00,5.wav":          "2026-05-12T06:15:00.5Z",
		"test_001.audio.SCP-00-BNG-5567.wav": "",
		"20261312_081500.wav":                "",
		"serial-120260512081500.wav":         "",
		"20260512081500123.wav":              "",

		"20260512T081500+0200_REC.wav":                   "2026-05-12T06:15:00Z",
		"20260512T081500+1000_REC_-19.1967+146.7311.wav": "2026-05-11T22:15:00Z",
		"S20260512T081500.250+0930_E20260512T082000.wav": "2026-05-11T22:45:00.25Z",
		"20260512_081500-0500.wav":                       "2026-05-12T13:15:00Z",
		"2026-05-12T08:15:00+05:30.wav":                  "2026-05-12T02:45:00Z",
		"2026-05-12T08-15-00+05-30.wav":                  "2026-05-12T02:45:00Z",
		"2026-05-12T081500+03.wav":                       "2026-05-12T05:15:00Z",
		"20260512_081500(UTC-5).wav":                     "2026-05-12T13:15:00Z",
		"20260512_081500_UTC.wav":                        "2026-05-12T08:15:00Z",
		"2026-05-12-08-15-00-UTC.wav":                    "2026-05-12T08:15:00Z",
		"UTC+3_hill_20260512_081500.wav":                 "2026-05-12T05:15:00Z",
		"20260512_081500_REC_+0300.wav":                  "2026-05-12T05:15:00Z",
		"20260512_081500_Z.wav":                          "2026-05-12T08:15:00Z",
		"20260512_081500Zolote.wav":                      "2026-05-12T06:15:00Z",
		"20260512_081500_Z7.wav":                         "2026-05-12T06:15:00Z",
		"20260512_081500-0042.wav":                       "2026-05-12T06:15:00Z", // a recording's number, not an offset
		"20260512_081500 [19.2052 +152.8719].wav":        "2026-05-12T06:15:00Z",
		"20260512_081500+48.0123+37.8.wav":               "2026-05-12T06:15:00Z",
		"20260512_081500T.WAV":                           "2026-05-12T06:15:00Z",
	} {
		at, ok, err := TimeInName(name, &east)
		if err != nil || ok != (want != "") || ok && at.String() != want {
			t.Errorf("%s: %s, %v, %v, not %s", name, at, ok, err, want)
		}
	}
	for _, name := range []string{
		"20260512_081500-01.wav", "20260512_081500_EEST.wav", "20260512_081500 MSK.wav",
		"20260512_081500_UTC+27.wav",
	} {
		if at, ok, err := TimeInName(name, &east); !ok || err == nil {
			t.Errorf("%s: its offset is passed over: %s, %v", name, at, err)
		}
	}
	start, _, _ := TimeInName("20260512_081500.WAV", &east)
	for name, want := range map[string]string{
		"20260512_081500.WAV":          "{time 20260512_081500.WAV +02:00 }",
		"20260512T081500+0200_REC.wav": "{time 20260512T081500+0200_REC.wav +02:00 }",
		"20260512_061500Z.WAV":         "{   }", "20260512_081700.WAV": "{   }", "20250512_081500.WAV": "{   }",
		"x.wav": "{   }",
	} {
		if got := fmt.Sprint(localTimeOriginal(name, start)); got != want {
			t.Errorf("%s: it came as %s", name, got)
		}
	}
	if _, ok, err := TimeInName("20260512_081500.WAV", nil); !ok || err == nil {
		t.Errorf("a local time without its offset: %v, %v", ok, err)
	}
}

// Would catch audio that makes the splitter panic, or produce a message that the decoder rejects.
func FuzzCut(f *testing.F) {
	f.Add(noise(12000, 3000, 9000, 10000), uint8(Int16), false)
	f.Add(bytes.Repeat([]byte{0, 0, 0xc0, 0x7f}, 500), uint8(Float32), true)
	f.Fuzz(func(t *testing.T, b []byte, e uint8, big bool) {
		cfg := Config{
			Start: 1e18, Raw: &Format{Rate: 8000, Channels: 1, Encoding: Encoding(e), BigEndian: big},
			Sensors: []picker.Sensor{microphone("a")},
		}
		c := Cut(bytes.NewReader(b), cfg)
		for {
			p, err := c.Next()
			if err != nil {
				return
			}
			if ds, err := (Decoder{}).Decode(sensorio.Raw{Bytes: p.Bytes}); err != nil || ds[0].Check() != nil {
				t.Fatalf("%s: %v", p.Bytes[:min(300, len(p.Bytes))], err)
			}
		}
	})
}

// TimeInName returns the time in a file name, which recorders set to the time of the first sample. ok is false if the
// name contains no time.
//
// If the name states a UTC offset, TimeInName uses it. Otherwise `offset` must give local time minus UTC, and a nil
// `offset` is an error.
func TimeInName(name string, offset *time.Duration) (t treaty.Time, ok bool, err error) {
	s, ok, err := stampInName(name)
	if !ok || err != nil {
		return 0, ok, err
	}
	var zone localtime.Zone
	if offset != nil {
		zone = localtime.Fixed(*offset)
	}
	t, err = s.utc(name, zone)
	return t, true, err
}
