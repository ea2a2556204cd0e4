package view_test

import (
	"net/http"
	"reflect"
	"testing"

	"truceline/publish/barrage"
	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/publish/view"
	"truceline/treaty"
)

// Would catch a superseded verdict that is still counted, an old answer after the ledger has grown, and an answer
// that is not what an observer gets from the same verdicts.
func TestBarrages(t *testing.T) {
	t.Parallel()
	w := apitest.New(t)
	if b := apitest.Get[view.BarrageList](t, w, "/v1/barrages", 200); len(b.Barrages) != 0 || b.Note == "" || !b.Exercise {
		t.Errorf("of nothing: %+v", b)
	}
	w.Night() // five verdicts, one superseded, of artillery kilometres apart and of one blast
	got := apitest.Get[view.BarrageList](t, w, "/v1/barrages", 200)
	var js []barrage.Judged
	for _, v := range apitest.Get[view.VerdictList](t, w, "/v1/verdicts", 200).Verdicts {
		js = append(js, barrage.Judged{ID: v.ID, Verdict: v.Verdict})
	}
	want, err := barrage.Read(barrage.Of(js))
	if err != nil || !reflect.DeepEqual(&got.Reading, want) {
		t.Fatalf("the node reads\n%+v\nfrom its verdicts follows\n%+v %v", got.Reading, want, err)
	}
	if n := len(got.Barrages); got.Verdicts != 5 || n != 3 || got.NoFire != 1 || got.Size != w.Ledger.CosignedSize() {
		t.Errorf("%d verdicts in %d barrages at size %d", got.Verdicts, n, got.Size)
	}
	tag := w.Request("GET", "/v1/barrages").Header().Get("ETag")
	same := func(r *http.Request) { r.Header.Set("If-None-Match", tag) }
	if rec := w.Request("GET", "/v1/barrages", same); rec.Code != http.StatusNotModified {
		t.Errorf("the same again: %d", rec.Code)
	}
	w.Judge(treaty.Breach, "B", ledgertest.Place(47.97, 38.05), treaty.Hash{})
	w.Finish()
	if b := apitest.Get[view.BarrageList](t, w, "/v1/barrages", 200); b.Verdicts != 6 || len(b.Barrages) != 3 || b.Barrages[2].Breaches != 2 || b.Barrages[2].Party != "B" {
		t.Errorf("after one more from B's battery: %+v", b)
	}
}
