package sources_test

import (
	"bytes"
	"encoding/binary"
	"io"
	"log/slog"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"truceline/sensorio"
	"truceline/sensorio/sources"
	"truceline/treaty"
)

// samples returns 4 s of 16-bit mono sound at 8 kHz, with a shot after 2 s.
func samples() (b []byte) {
	rng := rand.New(rand.NewPCG(1, 1))
	for i := range 32_000 {
		v := 0.001 * rng.NormFloat64()
		if d := float64(i - 16_000); d >= 0 {
			v += 0.5 * math.Exp(-d/40) * math.Sin(d)
		}
		b = binary.LittleEndian.AppendUint16(b, uint16(int16(v*32767)))
	}
	return b
}

// recording returns the result of samples as a WAV file.
func recording() []byte {
	b := []byte("RIFF\x00\x00\x00\x00WAVEfmt \x10\x00\x00\x00\x01\x00\x01\x00\x40\x1f\x00\x00\x80\x3e\x00\x00\x02\x00\x10\x00data\x00\x00\x00\x00")
	pcm := samples()
	binary.LittleEndian.PutUint32(b[4:], uint32(36+len(pcm)))
	binary.LittleEndian.PutUint32(b[40:], uint32(len(pcm)))
	return append(b, pcm...)
}

const channel = `clock: {source: GNSS, sigma: 1ms}, channels: [{sensor: "acoustic:17", lat: 48, lon: 38, pose_sigma_m: 2}]`

// Would catch a recording with the wrong start time, a shot that gets the wrong microphone or position, and an exercise
// that is marked as real.
func TestSound(t *testing.T) {
	dir := t.TempDir()
	folder := filepath.Join(dir, "sound")
	if err := os.Mkdir(folder, 0o700); err != nil {
		t.Fatal(err)
	}
	write(t, folder, "SMU00123_20260512_081500.wav", string(recording()))
	write(t, folder, "second.wav", string(recording()))
	write(t, folder, "second.json", `{"timestamp":"2026-05-12T09:00:00.5Z","serial_number":"x"}`)
	write(t, folder, "unknown.wav", string(recording()))
	got, err := sources.Builtin().Build(specs(t, `
- id: mic
  format: {type: wav, offset: "+02:00", `+channel+`}
  transport: {type: directory, path: sound, match: "*.wav", renamed: true}
  mode: EXERCISE
`), sources.Env{Dir: dir, State: dir, Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	s := got[0].Source
	if err := s.Connect(t.Context()); err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	want := map[string]time.Time{
		"SMU00123_20260512_081500.wav": time.Date(2026, 5, 12, 6, 15, 2, 0, time.UTC),
		"second.wav":                   time.Date(2026, 5, 12, 9, 0, 2, 5e8, time.UTC),
	}
	for len(want) > 0 {
		r, _, err := s.Read(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		ds, err := got[0].Decoder.Decode(r)
		if err != nil || len(ds) != 1 {
			t.Fatal(ds, err)
		}
		name := filepath.Base(r.Peer)
		d, at := ds[0], want[name]
		delete(want, name)
		if off := d.Time.Value.Sub(treaty.TimeOf(at)); off.Abs() > time.Millisecond || d.Sensor != "acoustic:17" || d.Mode != treaty.ModeExercise ||
			d.Pose.Position.LatE7 != 48e7 || d.Modality != treaty.ModalityAcoustic {
			t.Errorf("%s: %s off: %+v", name, off, d)
		}
	}
}

// Would catch sound options that are ignored, and a node that accepts a microphone without a position.
func TestSoundOptions(t *testing.T) {
	r := sources.Builtin()
	for options, want := range map[string]string{
		"type: wav, " + channel: "",
		"type: pcm, rate: 48000, encoding: s24be, start: arrival, " + channel:  "",
		"type: pcm, rate: 48000, encoding: s16, start: arrival, " + channel:    `encoding "s16"`,
		"type: pcm, rate: 48000000, encoding: u8, start: arrival, " + channel:  "48000000 Hz",
		"type: wav, before: 5s, after: 5s, " + channel:                         "",
		"type: wav, before: 1h, " + channel:                                    "before: 1h0m0s",
		"type: wav, start: arrival, after: 5s, " + channel:                     "100ms to 1s of the sound after it",
		"type: wav, start: yesterday, " + channel:                              `start: "yesterday"`,
		"type: wav, offset: CET, " + channel:                                   `offset: "CET"`,
		"type: wav, zone: Europe/Kyiv, " + channel:                             "",
		"type: wav, zone: CET, " + channel:                                     `zone: "CET"`,
		"type: wav, offset: Z, zone: Europe/Kyiv, " + channel:                  "both set",
		"type: wav, " + strings.Replace(channel, "sigma: 1ms", "sigma: 0s", 1): "the clock's sigma",
		"type: wav, " + strings.Replace(channel, "lat: 48", "lat: 148", 1):     "channels: 1",
	} {
		err := r.Check(specs(t, "[{id: a, transport: {type: file, path: x}, mode: REAL, format: {"+options+"}}]"))
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", options, err, want)
		}
	}
	if _, err := r.Open("wav", "", sources.Params{Mode: treaty.ModeReplay, Trust: treaty.TrustManual}); err == nil || !strings.Contains(err.Error(), "channels") {
		t.Errorf("a node hears a microphone that stands nowhere: %v", err)
	}
	look := sources.Params{Mode: treaty.ModeReplay, Trust: treaty.TrustManual, Look: true}
	for options, want := range map[string]string{`{start: "2026-05-12T08:15:00Z"}`: "", "": "no file name"} {
		reading, err := r.Open("wav", options, look)
		if err != nil {
			t.Fatal(err)
		}
		p, err := reading.Cut(bytes.NewReader(recording())).Next()
		if (err == nil) != (want == "") || err != nil && (err == io.EOF || !strings.Contains(err.Error(), want)) {
			t.Errorf("%s: %v, want %q", options, err, want)
		}
		if err != nil {
			continue
		}
		if ds, err := reading.Decoder.Decode(sensorio.Raw{Bytes: p.Bytes}); err != nil || ds[0].Pose.SigmaMm != 1_000_000_000 {
			t.Errorf("a look: %v, %v", ds, err)
		}
	}
}
