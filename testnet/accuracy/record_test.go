package accuracy

import (
	"context"
	"maps"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// measureInto opens the record in a file, as a new process would, and measures some groups.
func measureInto(ctx context.Context, t *testing.T, file string, only ...string) (*Record, []Row, error) {
	t.Helper()
	r, err := OpenRecord(file, 7)
	if err != nil {
		t.Fatal(err)
	}
	var all []Row
	_, err = Measure(ctx, Config{Record: r, Only: only}, func(rows []Row) { all = append(all, rows...) })
	return r, all, err
}

// Would catch a saved group that is measured again or lost, and a group that is saved although it was cancelled or
// lacked its recordings.
func TestRecordResumes(t *testing.T) {
	file := filepath.Join(t.TempDir(), "record.json")
	r, _, err := measureInto(t.Context(), t, file, "geodesics", "atmosphere")
	if err != nil {
		t.Fatal(err)
	}
	marked := []Row{{Group: "geodesics", What: "from the file", Count: &Count{K: 1, N: 2, Acts: 2}}}
	if err := r.add("geodesics", RecordedGroup{Scenes: 1, Rows: marked}); err != nil {
		t.Fatal(err)
	}

	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	if r, _, err = measureInto(cancelled, t, file, "ewgeo"); err == nil || r.has("ewgeo") {
		t.Errorf("a cancelled group is saved; %v", err)
	}

	_, rows, err := measureInto(t.Context(), t, file, "geodesics", "ewgeo")
	if err != nil || len(rows) < 2 || !reflect.DeepEqual(rows[len(rows)-1:], marked) {
		t.Errorf("%+v: %v", rows, err)
	}
	if r, err = OpenRecord(file, 8); err != nil {
		t.Fatal(err)
	}
	if saved := slices.Sorted(maps.Keys(r.Groups)); r.Seed != 7 || !slices.Equal(saved, []string{"ewgeo", "geodesics"}) {
		t.Errorf("seed %d, groups %v", r.Seed, saved)
	}
}

// Would catch figures of two judges in one record, and an older record that can no longer be printed.
func TestRecordHasOneJudge(t *testing.T) {
	file := filepath.Join(t.TempDir(), "record.json")
	r, _, err := measureInto(t.Context(), t, file, "geodesics")
	if err != nil {
		t.Fatal(err)
	}
	r.Method = "truceline/attribution/1"
	if err := r.save(); err != nil {
		t.Fatal(err)
	}
	if _, rows, err := measureInto(t.Context(), t, file, "geodesics"); err != nil || len(rows) == 0 {
		t.Errorf("%d rows: %v", len(rows), err)
	}
	if _, _, err := measureInto(t.Context(), t, file, "ewgeo"); err == nil || !strings.Contains(err.Error(), r.Method) {
		t.Errorf("the record is continued: %v", err)
	}
}
