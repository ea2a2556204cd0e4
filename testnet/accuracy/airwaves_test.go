package accuracy

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"truceline/internal/fullset"
	"truceline/internal/recordings"
)

// Would catch regions that are too small for real sound from afar, and a breach found in noise. The full measurement
// gives about 80 %, and 45 % without attribution/sound/fit_range.go. The limit lies between them.
func TestAirwaves(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	data := filepath.Dir(recordings.Path(t, "airwaves_imush"))
	rows, err := airwaves(t.Context(), &run{Config: Config{Data: data, Scenes: 1500}})
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range rows {
		t.Logf("%s: %v; %s", r.What, r, r.Note)
		if strings.HasPrefix(r.What, "heard explosions: assessments") {
			r = r.atLeast(65)
		}
		if !r.OK {
			t.Errorf("%s: %v, must be %s", r.What, r, r.Must)
		}
	}
}

// Would catch a group that passes without its recording, or that replays a damaged one.
func TestAirwavesNeedTheirRecording(t *testing.T) {
	t.Parallel()
	rows, err := airwaves(t.Context(), &run{})
	if err != nil || len(rows) != 1 || rows[0].OK || !strings.HasPrefix(rows[0].Note, "not measured") {
		t.Errorf("without data: %+v, %v", rows, err)
	}
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "shots.csv"), []byte("shot,lat,lon\nX1,46,-122\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := readExplosions(dir); err == nil || !strings.Contains(err.Error(), "temp_c") {
		t.Errorf("without a column: %v", err)
	}
}
