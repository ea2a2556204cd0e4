package confined

import (
	"reflect"
	"strings"
	"testing"

	"truceline/node/inquiry/exhibit"
	"truceline/node/inquiry/exhibit/sandbox"
)

// Would catch a field that is lost or rounded between the processes.
func TestSameAsInProcess(t *testing.T) {
	for _, content := range []string{
		"name,lat,lon,class,time,confidence\nГармата,48.1234567,37.5,D-30,2026-03-01T10:00:00.123456789Z,low",
		"lat,lon,back_azimuth_mils6400,error\n48,37,1234,7",
		`{"type":"Feature","stac_version":"1.0.0","properties":{"datetime":"2026-03-01T10:00:00Z","gsd":0.31},
		"geometry":{"type":"Polygon","coordinates":[[[37,48],[38,48],[38,49]]]}}`,
		"%PDF-1.7",
	} {
		file := strings.NewReader(content)
		got, err := Read(file, file.Size())
		if err != nil || got.Failure != nil {
			t.Fatal(err, got.Failure)
		}
		want := exhibit.Read(file, file.Size())
		if !reflect.DeepEqual([]any{got.Lines(), got.Objects, got.Craters, got.Footprint},
			[]any{want.Lines(), want.Objects, want.Craters, want.Footprint}) {
			t.Errorf("%+v, want %+v", got.Description, want)
		}
	}
}

// Would catch output of a subverted parser that crashes the analysis, reaches a terminal, or enters a signed record.
func TestInvalidOutput(t *testing.T) {
	for _, members := range []string{
		`"footprint":[[]]`, `"problems":["\u001b[2J"]`, `"kind":"submission"`, `"objects":[{"note":"a\nb"}]`,
		`"craters":[{"back_azimuth_deg":1e300}]`, `"from":5`, `"objects":[` + strings.Repeat("{},", 20_000) + `{}]`,
	} {
		r := readingOf(sandbox.Result{Output: []byte(`{"media_type":"text/csv",` + members + "}")}, nil)
		if r.Failure == nil || !r.Final() || r.ParserFailure == "" || r.Check() != nil {
			t.Errorf("%.40s: %v", members, r.Failure)
		}
	}
	r := readingOf(sandbox.Result{Output: []byte(`{"media_type":"text/csv"}`), Unconfined: "why"}, nil)
	if r.Failure != nil || !strings.Contains(strings.Join(r.Lines(), "\n"), "on this machine why") {
		t.Error(r.Failure, r.Lines())
	}
	if readingOf(sandbox.Result{}, sandbox.ErrNotStarted).Final() {
		t.Error("a parser that did not start is not tried again")
	}
}
