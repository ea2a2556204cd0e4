package view_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/publish/internal/apitest"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch hours of dense fire that do not reach the reader, and ones that count under rules that do not have them.
func TestDenseHours(t *testing.T) {
	t.Parallel()
	for rules, want := range map[uint32][]int{1: nil, 2: append([]int{2}, make([]int, 14)...)} {
		w := apitest.NewWith(t, treatytest.NewWith(4, func(a *treaty.Accord) { a.Policy.Rules = rules }))
		c := treaty.Coverage{Day: treaty.DayOf(treatytest.Founded), TooDense: true, Hours: make([]uint8, 15)}
		w.Now = c.Due()
		for i, k := range w.Net.Nations() {
			c.Hours[0] = uint8(i + 1)
			w.Submit(k, c.Remark())
		}
		w.Finish()
		v := apitest.Get[view.Coverage](t, w, "/v1/coverage/"+c.Day.Date(), 200)
		if got := v.Classes[1].DenseHours; !slices.Equal(got, want) || (v.Rows[0].DenseHours == 2) != (want != nil) {
			t.Errorf("rules %d: got %v, want %v", rules, got, want)
		}
	}
}

// Would catch coverage that is shown too early or without a quorum, a liar whose repetitions displace other reports,
// and a rebuilt index that loses reports.
func TestCoverage(t *testing.T) {
	t.Parallel()
	w := apitest.New(t)
	day := treaty.DayOf(treatytest.Founded)
	w.Night()
	if early := w.Request("GET", "/v1/coverage/"+day.Date()); early.Code != 404 ||
		!strings.Contains(early.Body.String(), "ask again after 2000-01-02") {
		t.Errorf("on the same day: %d %s", early.Code, early.Body)
	}
	w.Now = day.Add(48 * time.Hour)
	for i := range 300 {
		lie := treaty.Coverage{Day: day, Class: treaty.ClassArtillery, Hours: slices.Repeat([]uint8{uint8(i % 25)}, 15)}
		w.Submit("DNK", lie.Remark())
	}
	w.Cover(day, 23, 2)
	w.Finish()
	for _, again := range []bool{false, true} {
		if again {
			if err := w.DB.DeleteRange([]byte{'o'}, []byte{'o' + 1}, nil); err != nil {
				t.Fatal(err)
			}
			w.Restart()
			w.CatchUp()
		}
		v := apitest.Get[view.Coverage](t, w, "/v1/coverage/"+day.Date(), 200)
		guns := v.Classes[2]
		if len(v.Classes) != 3 || guns.Class != treaty.ClassArtillery || guns.Nations != 4 ||
			!slices.Equal(guns.Hours, append([]int{21, 21}, make([]int, 13)...)) {
			t.Errorf("%+v", v)
		}
		if slices.Max(v.Classes[0].Hours) != 0 || v.Classes[0].Nations != 0 {
			t.Errorf("small arms, of which nobody spoke: %+v", v.Classes[0])
		}
		if r := apitest.Get[treaty.CoverageRecords](t, w, v.Links.Records, 200); len(r.Records) != 4 || len(r.Records[3].Path) == 0 ||
			r.Checkpoint == "" {
			t.Errorf("%d records", len(r.Records))
		}
	}
	for path, code := range map[string]int{
		"/v1/coverage/yesterday": 400, "/v1/coverage/1969-01-01": 400,
		"/v1/coverage/2150-01-01": 404, "/v1/coverage/x/records": 400,
	} {
		if got := w.Request("GET", path); got.Code != code {
			t.Errorf("%s: %d, want %d", path, got.Code, code)
		}
	}
}
