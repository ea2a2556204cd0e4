package offline_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/publish/offline"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// coverageFile returns a node's response for a day on which the given nations have reported coverage.
func coverageFile(f *treatytest.Fixture, said map[treaty.Nation]uint8) *treaty.CoverageRecords {
	entries := f.Coverage(said)
	checkpoint, proofs := f.Ledger(entries)
	out := &treaty.CoverageRecords{Day: treatytest.CoverageDay.Date(), Exercise: true, Checkpoint: string(checkpoint)}
	for i, e := range entries {
		out.Records = append(out.Records, view.NewProvenRecord(uint64(i), e, proofs[i]))
	}
	return out
}

// Would catch coverage that verifies although a record was changed, is not in the ledger or is for another day; and
// hours that fewer than a quorum claim.
func TestVerifyCoverage(t *testing.T) {
	f := treatytest.New(4)
	said := map[treaty.Nation]uint8{"AUT": 24, "BEL": 22, "CZE": 20, "DNK": 3}
	check := func(change func(*treaty.CoverageRecords)) (*offline.Covered, error) {
		file := coverageFile(f, said)
		change(file)
		b, err := json.Marshal(file)
		if err != nil {
			t.Fatal(err)
		}
		parsed, err := offline.ParseCoverage(b)
		if err != nil {
			return nil, err
		}
		return parsed.Verify(f.Net)
	}
	got, err := check(func(*treaty.CoverageRecords) {})
	if err != nil || len(got.Classes) != 3 || slices.Min(got.Classes[2].Hours) != 20 ||
		slices.Max(got.Classes[2].Hours) != 20 || slices.Max(got.Classes[0].Hours) != 0 {
		t.Fatalf("%+v, %v: want 20 hours, which three of four nations reach", got, err)
	}
	if got, err = check(func(r *treaty.CoverageRecords) { r.Records = r.Records[1:] }); err != nil ||
		slices.Max(got.Classes[2].Hours) != 3 {
		t.Errorf("one record left out: %+v, %v: want less covered", got, err)
	}
	for name, c := range map[string]struct {
		change func(*treaty.CoverageRecords)
		want   string
	}{
		"another day": {
			func(r *treaty.CoverageRecords) { r.Day = treatytest.CoverageDay.Add(24 * time.Hour).Date() },
			"is not about the coverage",
		},
		"a changed record": {func(r *treaty.CoverageRecords) {
			r.Records[0].Entry = []byte(strings.Replace(string(r.Records[0].Entry), "15*24", "15*23", 1))
		}, "not in the ledger"},
		"a record elsewhere":  {func(r *treaty.CoverageRecords) { r.Records[0].Index = 2 }, "not in the ledger"},
		"an index beyond all": {func(r *treaty.CoverageRecords) { r.Records[0].Index = 1 << 62 }, "has 4 entries"},
		"a broken path":       {func(r *treaty.CoverageRecords) { r.Records[0].Path[0] = "x" }, "which is not a hash"},
		"no checkpoint":       {func(r *treaty.CoverageRecords) { r.Checkpoint = "" }, ""},
		"no day":              {func(r *treaty.CoverageRecords) { r.Day = "yesterday" }, "is not a date"},
	} {
		if got, err := check(c.change); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %+v, %v, want %q", name, got, err, c.want)
		}
	}
	if _, err := offline.ParseCoverage([]byte("a,b\n")); err == nil {
		t.Error("a CSV file is taken")
	}
	if _, err := offline.ParseCoverage(make([]byte, offline.MaxCoverage+1)); err == nil {
		t.Error("a file of any size is read")
	}
}
