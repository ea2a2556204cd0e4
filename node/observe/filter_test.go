package observe

import (
	"math/rand/v2"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"truceline/treaty"
)

// It would catch a filter that finds what it must not or leaves out what it must find, alone or joined with others, and
// pages that lose it.
func TestFilters(t *testing.T) {
	w := newWorld(t)
	w.night() // newest first: inconclusive, breach by A, no breach, breach by B, inconclusive (superseded)
	all := get[VerdictList](t, w, "/v1/verdicts", 200).Verdicts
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
		"bbox=170,-90,37.95,90":                 {0, 1, 4}, // over 180 degrees
		"near=48.0149,37.9019,0.02":             {1},
		"near=48.0149,37.9019,0.6":              {1, 4},
		"near=48,38,20000":                      {0, 1, 2, 3, 4},
		"party=A&clause=1&near=48.015,37.902,1": {1},
		"party=A&outcome=INCONCLUSIVE":          {},
		"outcome=INCONCLUSIVE&from=" + at(2):    {0},
	} {
		got := []int{}
		for path := "/v1/verdicts?limit=1&" + query; path != ""; {
			page := get[VerdictList](t, w, path, 200)
			for _, v := range page.Verdicts {
				got = append(got, slices.IndexFunc(all, func(x VerdictView) bool { return x.ID == v.ID }))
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
		if p := get[problem](t, w, "/v1/verdicts?"+query, 400); !strings.Contains(p.Error, cause) {
			t.Errorf("%s: %q does not say %q", query, p.Error, cause)
		}
	}
}

// It would catch an answer about everybody that reads as one about B, and an answer that is not JSON because of it.
func TestIgnoredParameters(t *testing.T) {
	w := newWorld(t)
	w.night()
	v := get[VerdictList](t, w, "/v1/verdicts?limit=1", 200).Verdicts[0]
	for path, want := range map[string][]string{
		"/v1/verdicts?partei=B&limit=1&x": {"partei", "x"}, "/v1/verdicts?party=B": nil,
		"/v1/network?party=B": {"party"}, "/v1/barrages?party=%22": {"party"},
		"/v1/verdicts/" + v.ID.String() + "?a=1&%22=2": {`"`, "a"}, v.Links.Incident + "?before=1&limit=2": {"before"}, "/v1/misbehaviour?accused=POL": {"accused"},
		"/v1/checkpoint?size=7": {"size"},
	} {
		if got := get[struct{ Ignored []string }](t, w, path, 200).Ignored; !slices.Equal(got, want) {
			t.Errorf("%s: ignored %q, want %q", path, got, want)
		}
	}
}

// The place of a verdict is as uncertain as the agreeing nations say: it would catch a radius of one sigma, or in
// millimetres.
func TestUncertainty(t *testing.T) {
	w := newWorld(t)
	w.night()
	// sigma is 10 m; 2.448 of it hold 95 %
	if v := get[VerdictList](t, w, "/v1/verdicts?limit=1", 200).Verdicts[0]; v.Uncertainty != 25 {
		t.Errorf("%d m", v.Uncertainty)
	}
}

// It would catch a node that shows an index of an earlier form, which has no rows for filters, or none at all.
func TestIndexOfAnotherVersion(t *testing.T) {
	w := newWorld(t)
	w.night()
	want := w.ask("GET", "/v1/verdicts?party=A").Body.String()
	b := w.db.NewBatch()
	for _, i := range must(w.srv.before(kindVerdict, 1<<62, 100)) {
		_ = b.Set(ledgerKey(kindVerdict, be64(i)), nil, nil)
	}
	_ = b.Set(ledgerKey(kindCursor), be64(w.ledger.CosignedSize()), nil)
	if err := b.Commit(pebble.Sync); err != nil {
		t.Fatal(err)
	}
	if another, err := otherVersion(w.db, prefix); err != nil || !another {
		t.Errorf("a check would call it damaged: %v", err)
	}
	w.db.Close()
	w.open()
	w.catchUp()
	if got := w.ask("GET", "/v1/verdicts?party=A").Body.String(); got != want {
		t.Errorf("%s\nwant %s", got, want)
	}
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// BenchmarkFilter asks for a page among 100,000 verdicts; that no verdict matches is the worst case.
func BenchmarkFilter(b *testing.B) {
	w := newWorld(b)
	r, db := rand.New(rand.NewPCG(1, 2)), w.srv.cfg.DB
	for i := range uint64(100_000) {
		row := rowOf(10*i, &treaty.Verdict{
			Time: w.now.Add(time.Duration(i) * time.Minute), Position: place(47+r.Float64(), 37+r.Float64()),
			Outcome: treaty.Breach, Party: "A", Clause: "1.2",
		}, 30)
		if err := db.Set(ledgerKey(kindVerdict, be64(row.index)), row.encode(), nil); err != nil {
			b.Fatal(err)
		}
	}
	if err := db.Flush(); err != nil {
		b.Fatal(err)
	}
	w.srv.indexed.Store(1 << 62)
	for _, q := range []string{"party=B", "clause=1&near=12,12,5", "party=A"} {
		f, err := ParseFilter(must(url.ParseQuery(q)))
		if err != nil {
			b.Fatal(err)
		}
		b.Run(q, func(b *testing.B) {
			for b.Loop() {
				must(w.srv.matching(&f, 1<<62, pageSize))
			}
		})
	}
}
