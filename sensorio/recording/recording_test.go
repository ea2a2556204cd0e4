package recording

import (
	"bytes"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"image"
	"image/png"
	"io"
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"truceline/sensorio"
	"truceline/sensorio/miniseed"
	"truceline/sensorio/observer"
	"truceline/sensorio/picker"
	"truceline/sensorio/wav"
	"truceline/sensorio/waveform"
	"truceline/treaty"
)

// bang returns the message that a node stores for a shot in raw sound.
func bang(t *testing.T) []byte {
	t.Helper()
	const rate = 8000
	var b []byte
	rng := rand.New(rand.NewPCG(1, 2))
	for i := range 2 * rate {
		v := (rng.Float64() - 0.5) * 0.002
		if d := float64(i - rate); d >= 0 {
			v = 0.5 * math.Exp(-d/40) * math.Sin(d)
		}
		b = append(b, byte(int16(v*32767)), byte(int16(v*32767)>>8))
	}
	c := wav.Cut(bytes.NewReader(b), wav.Config{
		Raw:   &wav.Format{Rate: rate, Channels: 1, Encoding: wav.Int16},
		Start: treaty.TimeOf(time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC)),
		Sensors: []picker.Sensor{{
			ID: "acoustic:1", Modality: treaty.ModalityAcoustic, Mode: treaty.ModeExercise, Trust: treaty.TrustManual,
			TimeSource: treaty.TimeGNSS,
			ClockSigma: time.Millisecond, Phase: treaty.PhaseUnknown, Class: treaty.ClassUndetermined,
			Pose: treaty.Pose{SigmaMm: 1000},
		}},
	})
	for {
		p, err := c.Next()
		if err != nil {
			t.Fatalf("there is no shot in it: %v", err)
		}
		if ds, err := (wav.Decoder{}).Decode(sensorio.Raw{Bytes: p.Bytes}); err == nil && ds[0].Arrival != nil {
			return p.Bytes
		}
	}
}

// wellFormed returns an error unless b is well-formed XML.
func wellFormed(b []byte) error {
	for d := xml.NewDecoder(bytes.NewReader(b)); ; {
		if _, err := d.Token(); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
	}
}

// A shot must yield its sound and a plot, and an observer's photo its picture. Text, broken and unknown messages yield
// nothing.
func TestPartsOf(t *testing.T) {
	shot := bang(t)
	parts := PartsOf(wav.MediaType, shot)
	if len(parts) != 2 || parts[0].MediaType != WAV || parts[1].MediaType != SVG {
		t.Fatalf("a shot has %d parts", len(parts))
	}
	if r, err := wav.NewReader(bytes.NewReader(parts[0].Bytes)); err != nil || r.Rate != 8000 {
		t.Errorf("nobody can play it: %v", err)
	}
	if err := wellFormed(parts[1].Bytes); err != nil || strings.Contains(string(parts[1].Bytes), "NaN") || !strings.Contains(string(parts[1].Bytes), "0.4 s") {
		t.Errorf("%v\n%s", err, parts[1].Bytes)
	}
	var photo bytes.Buffer
	if err := png.Encode(&photo, image.NewGray(image.Rect(0, 0, 4, 4))); err != nil {
		t.Fatal(err)
	}
	report := observer.Message(map[string]string{"observer": "post 7"})
	kind := sensorio.ConfirmedPlace(observer.MediaType)
	if parts := PartsOf(kind, observer.WithPhoto(report, photo.Bytes())); len(parts) != 1 || parts[0].MediaType != PNG || !bytes.Equal(parts[0].Bytes, photo.Bytes()) {
		t.Errorf("a photo has %d parts", len(parts))
	}
	for name, c := range map[string]Part{
		"a report without a photo": {kind, report},
		"markup as a photo":        {kind, observer.WithPhoto(report, []byte("<svg onload='alert(1)'>"))},
		"half a message":           {wav.MediaType, shot[:len(shot)/2]},
		"a line":                   {"application/x-ndjson", []byte("{}")},
		"sound without samples":    {wav.MediaType, []byte(`{"sound":"UklGRg=="}`)},
	} {
		if parts := PartsOf(c.MediaType, c.Bytes); parts != nil {
			t.Errorf("%s shows %d parts", name, len(parts))
		}
	}
}

// Would catch a marker that is drawn at the delay-corrected time instead of the recorded onset, which would make the
// plot look forged.
func TestSeismogramMarksTheOnset(t *testing.T) {
	id := miniseed.SourceID{Network: "XX", Station: "AAA", Band: "H", Source: "H", Subsource: "Z"}
	begin := treaty.TimeOf(time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC))
	h := miniseed.Header{Source: id, Start: begin, Rate: 100, Encoding: miniseed.Float64, TimingQuality: -1}
	rng := rand.New(rand.NewPCG(1, 2))
	var file []byte
	for second := range 20 {
		x := make([]float64, 100)
		for i := range x {
			x[i] = rng.NormFloat64()
			if d := float64(second) + float64(i)/100 - 10; d >= 0 {
				x[i] += 40 * math.Exp(-2*d) * math.Sin(2*math.Pi*10*d)
			}
		}
		var err error
		if file, _, err = miniseed.Append3(file, h, miniseed.Samples{Doubles: x}, 800); err != nil {
			t.Fatal(err)
		}
		h.Start = h.Start.Add(time.Second)
	}
	for _, by := range []time.Duration{0, 2 * time.Second} {
		station := waveform.Channel{
			Picker: picker.Seismic(100), Delays: waveform.Delays{P: waveform.Delay{By: by, Sigma: time.Millisecond}},
			Sensor: picker.Sensor{
				ID: "seismic:1", Modality: treaty.ModalitySeismic, Mode: treaty.ModeExercise, Trust: treaty.TrustManual,
				TimeSource: treaty.TimeGNSS, ClockSigma: time.Millisecond, Phase: treaty.PhaseP,
				Class: treaty.ClassUndetermined, Pose: treaty.Pose{SigmaMm: 1000},
			},
		}
		cfg := waveform.Config{Channels: map[miniseed.SourceID]waveform.Channel{id: station}}
		c, err := waveform.Cut(bytes.NewReader(file), cfg)
		if err != nil {
			t.Fatal(err)
		}
		p, err := c.Next()
		if err != nil {
			t.Fatal(err)
		}
		var m struct{ Records [][]byte }
		if err := json.Unmarshal(p.Bytes, &m); err != nil {
			t.Fatal(err)
		}
		first, err := miniseed.Parse(m.Records[0])
		if err != nil {
			t.Fatal(err)
		}
		parts := PartsOf(waveform.MediaType, p.Bytes)
		if len(parts) != 1 || wellFormed(parts[0].Bytes) != nil {
			t.Fatalf("%d parts", len(parts))
		}
		_, line, _ := strings.Cut(string(parts[0].Bytes), `<path stroke="#c2410c" d="M`)
		var x float64
		_, err = fmt.Sscanf(line, "%f", &x)
		want := 10 - first.Start.Sub(begin).Seconds()
		if got := x / width * float64(len(m.Records)); err != nil || math.Abs(got-want) > 0.05 {
			t.Errorf("with a delay of %s the line is at %.2f s, the wave at %.2f s", by, got, want)
		}
	}
}
