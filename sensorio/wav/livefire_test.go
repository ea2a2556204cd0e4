package wav

import (
	"encoding/json"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/internal/recordings"
	"truceline/sensorio/livefire"
	"truceline/sensorio/picker"
	"truceline/treaty"
)

// Would catch a picker that misses the pulses that the devices of the live-fire test reported in the same audio: 18
// files of 10 s from 12 kHz microphones. A reported pulse counts as found if a pick lies within 5 ms of it; reported
// times are whole milliseconds. Of the 111 reported pulses, 48 are labelled as shots. The rest, and our extra picks,
// are echoes and urban noise.
func TestLiveFire(t *testing.T) {
	files, err := filepath.Glob(filepath.Join(recordings.Path(t, "livefire_pittsburgh"), "*/*/*.wav"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no sound in the recordings: %v", err)
	}
	var shots, shotsFound, strong, strongFound, reported, reportedFound, picks, picksReported, loud, loudReported int
	var misses []float64 // the timing errors for shots, in ms
	for _, file := range files {
		var meta struct {
			Serial string    `json:"serial_number"`
			Start  time.Time `json:"timestamp"`
		}
		b, err := os.ReadFile(strings.TrimSuffix(file, ".wav") + ".json")
		if err != nil {
			t.Fatal(err)
		}
		if err := json.Unmarshal(b, &meta); err != nil {
			t.Fatal(err)
		}
		rec, err := livefire.Load(filepath.Dir(file))
		if err != nil {
			t.Fatal(err)
		}
		labels := map[string]bool{}
		for _, s := range rec.Tests[0].Shots {
			for _, id := range s.Pulses {
				labels[id] = true
			}
		}
		got := listen(t, file, meta.Start)
		used := make([]bool, len(got))
		for _, p := range rec.Tests[0].Pulses {
			if p.Serial != meta.Serial {
				continue
			}
			best := math.Inf(1)
			for i, k := range got {
				miss := float64(k.Time-treaty.TimeOf(p.Time)) / 1e6
				used[i] = used[i] || math.Abs(miss) <= 5
				if math.Abs(miss) < math.Abs(best) {
					best = miss
				}
			}
			hit := 0
			if math.Abs(best) <= 5 {
				hit = 1
			}
			reported, reportedFound = reported+1, reportedFound+hit
			if p.SNR >= 10 {
				strong, strongFound = strong+1, strongFound+hit
			}
			if labels[p.UUID] {
				if shots, shotsFound = shots+1, shotsFound+hit; hit == 1 {
					misses = append(misses, best)
				}
			}
		}
		for i, k := range got {
			hit := 0
			if used[i] {
				hit = 1
			}
			picks, picksReported = picks+1, picksReported+hit
			if k.SNR >= 15 {
				loud, loudReported = loud+1, loudReported+hit
			}
		}
	}
	slices.Sort(misses)
	sum := 0.0
	for _, m := range misses {
		sum += m * m
	}
	t.Logf("shots: %d of %d found; their times differ by %+.2f ms (median), rms %.2f ms", shotsFound, shots,
		misses[len(misses)/2], math.Sqrt(sum/float64(len(misses))))
	t.Logf("reported pulses: %d of %d found; of 10 dB and more %d of %d", reportedFound, reported, strongFound, strong)
	t.Logf("picks: %d of %d reported; of 15 dB and more %d of %d", picksReported, picks, loudReported, loud)
	if shots < 40 || shotsFound < shots-1 || 100*strongFound < 80*strong || 100*loudReported < 85*loud {
		t.Error("fewer than all shots but one, 80 % of the reported pulses of 10 dB, or 85 % of the picks of 15 dB")
	}
	if m := misses[len(misses)/2]; math.Abs(m) > 1 || math.Sqrt(sum/float64(len(misses))) > 1.5 {
		t.Errorf("the shots' times differ by %.2f ms", m)
	}
}

func listen(t *testing.T, file string, start time.Time) (got []picker.Pick) {
	t.Helper()
	f, err := os.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	r, err := NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	p, err := NewPulses(r, treaty.TimeOf(start), picker.Acoustic(float64(r.Rate)))
	if err != nil {
		t.Fatal(err)
	}
	if err := p.All(func(_ int, k picker.Pick) { got = append(got, k) }); err != nil {
		t.Fatal(err)
	}
	return got
}
