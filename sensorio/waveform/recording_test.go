package waveform

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"testing"

	"truceline/internal/recordings"
	"truceline/sensorio/miniseed"
	"truceline/sensorio/picker"
	"truceline/treaty"
)

// Would catch a failure to process a real infrasound recording: 65 minutes of one channel at 20 Hz.
func TestRealRecording(t *testing.T) {
	b, err := os.ReadFile(recordings.Path(t, "wire_samples/example_infrasound.mseed"))
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; i < len(b); i += 4096 { // the file is dated 1970, which is invalid for a detection, so redate it
		binary.BigEndian.PutUint16(b[i+20:], 2020)
	}
	path := filepath.Join(t.TempDir(), "a.mseed")
	if err := os.WriteFile(path, b, 0o600); err != nil {
		t.Fatal(err)
	}
	id := miniseed.SourceID{Network: "RO", Band: "B", Source: "D", Subsource: "F"}
	s := sensor("infrasound")
	s.Modality, s.Phase = treaty.ModalityAcoustic, treaty.PhaseInfrasound
	cfg := picker.Infrasound(20)
	src, err := New(Config{
		Records:  &File{Path: path},
		Channels: map[miniseed.SourceID]Channel{id: {Sensor: s, Picker: cfg}},
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := src.Connect(t.Context()); err != nil {
		t.Fatal(err)
	}
	got := map[string]treaty.Detection{}
	strays := drain(t, src, got)
	t.Logf("%d detections, %d strays: a station in the wind, nobody reported its arrivals", len(got), len(strays))
	if len(strays) > 0 || len(got) == 0 || len(got) > 200 {
		t.Errorf("%d detections, strays %v", len(got), strays)
	}
}
