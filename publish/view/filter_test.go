package view_test

import (
	"net/url"
	"slices"
	"strings"
	"testing"

	"truceline/publish/internal/apitest"
	"truceline/publish/view"
)

// Would catch a filter that matches too much or too little, alone or combined with others, and links to further pages
// that drop it.
func TestFilters(t *testing.T) {
	t.Parallel()
	w := apitest.New(t)
	w.Night() // newest first: inconclusive, breach by A, no breach, breach by B, inconclusive (superseded)
	all := apitest.Get[view.VerdictList](t, w, "/v1/verdicts", 200).Verdicts
	at := func(i int) string { return url.QueryEscape(all[i].Verdict.Time.String()) }
	for query, want := range map[string][]int{
		"party=A":                               {1},
		"party=B":                               {3},
		"clause=1":                              {1, 3},
		"clause=1.2":                            {1, 3},
		"clause=1.1":                            {},
		"outcome=INCONCLUSIVE":                  {0, 4},
		"outcome=NO_BREACH":                     {2},
		"from=" + at(2):                         {0, 1, 2},
		"until=" + at(2):                        {3, 4},
		"from=2000-01-01&until=2000-01-01":      {},
		"from=1999-12-31&until=1999-12-31":      {0, 1, 2, 3, 4},
		"bbox=37.85,48,38,48.02":                {1, 4},
		"bbox=170,-90,37.95,90":                 {0, 1, 4}, // crosses the antimeridian
		"near=48.0149,37.9019,0.02":             {1},
		"near=48.0149,37.9019,0.6":              {1, 4},
		"near=48,38,20000":                      {0, 1, 2, 3, 4},
		"party=A&clause=1&near=48.015,37.902,1": {1},
		"party=A&outcome=INCONCLUSIVE":          {},
		"outcome=INCONCLUSIVE&from=" + at(2):    {0},
	} {
		got := []int{}
		for path := "/v1/verdicts?limit=1&" + query; path != ""; {
			page := apitest.Get[view.VerdictList](t, w, path, 200)
			for _, v := range page.Verdicts {
				got = append(got, slices.IndexFunc(all, func(x view.Verdict) bool { return x.ID == v.ID }))
			}
			if path = page.Next; len(got) > len(all) {
				t.Fatalf("%s: pages do not end", query)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: %v, want %v", query, got, want)
		}
	}
	for query, cause := range map[string]string{
		"party=": "leave it out", "party=C": "no party", "party=A&party=B": "2 times", "clause=7": "no clause",
		"outcome=breach": "use BREACH",
		"from=yesterday": "write a day as", "from=1999-12-31T01:00:00+02:00": "%2B", "from=0001-01-01": "year",
		"from=2000-01-02&until=2000-01-01": "not after",
		"bbox=1,2,3":                       "WEST,SOUTH,EAST,NORTH", "bbox=37,49,38,48": "south", "bbox=37,48,38,NaN": "not a number",
		"near=48,38": "KILOMETRES", "near=48,38,0": "above 0",
		"near=98,38,1": "not a number from -90",
	} {
		if p := apitest.Get[struct{ Error string }](t, w, "/v1/verdicts?"+query, 400); !strings.Contains(p.Error, cause) {
			t.Errorf("%s: %q does not say %q", query, p.Error, cause)
		}
	}
}

// Would catch an uncertainty of one sigma, or in millimetres.
func TestUncertainty(t *testing.T) {
	t.Parallel()
	w := apitest.New(t)
	w.Night()
	// Sigma is 10 m, and the 95 % radius is 2.448 sigma.
	if v := apitest.Get[view.VerdictList](t, w, "/v1/verdicts?limit=1", 200).Verdicts[0]; v.Uncertainty != 25 {
		t.Errorf("%d m", v.Uncertainty)
	}
}
