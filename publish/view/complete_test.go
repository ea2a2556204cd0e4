package view_test

import (
	"slices"
	"testing"
	"time"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// countOf verifies an hourly count under a cosigned checkpoint, and returns it.
func countOf(w *apitest.World, c *view.Proven) *treaty.HourlyCount {
	w.T.Helper()
	if c == nil {
		return nil
	}
	n, err := w.Net.ParseHourlyCount(c.Entry)
	if err != nil {
		w.T.Fatal(err)
	}
	policy, err := torchwood.ParsePolicy(w.Net.Policy())
	if err == nil {
		err = torchwood.VerifyProof(policy, tlog.RecordHash(c.Entry), []byte(c.Proof))
	}
	if err != nil {
		w.T.Errorf("the count at %d is not proven: %v", c.Index, err)
	}
	return n
}

// Would catch a list that calls itself whole and leaves out a verdict or a consultation, and a proof of it that does
// not hold.
func TestComplete(t *testing.T) {
	t.Parallel()
	w := apitest.NewWith(t, treatytest.NewWith(4, treatytest.ConsultingNewest))
	w.Night()
	first := apitest.Get[view.VerdictList](t, w, "/v1/verdicts", 200).Verdicts
	w.Advance(time.Hour)
	w.Judge(treaty.Breach, "B", ledgertest.Place(47.97, 38.05), treaty.Hash{})
	w.Advance(time.Hour)
	w.Finish()

	all := apitest.Get[view.Complete](t, w, "/v1/complete", 200)
	until := countOf(w, &all.Until)
	if err := until.Whole(nil, all.Verdicts, all.Others); err != nil || len(all.Verdicts) != 6 || len(all.Others) == 0 || all.From != nil {
		t.Errorf("%d verdicts, %d others: %v", len(all.Verdicts), len(all.Others), err)
	}
	short := apitest.Get[view.Complete](t, w, "/v1/complete?verdicts=0", 200)
	if len(short.Verdicts) > 0 || len(short.Others) != len(all.Others) {
		t.Errorf("without verdicts: %d verdicts, %d others", len(short.Verdicts), len(short.Others))
	}
	for name, verdicts := range map[string][]treaty.Hash{
		"one is left out":         slices.Delete(slices.Clone(all.Verdicts), 2, 3),
		"one is another":          slices.Concat(all.Verdicts[:5], []treaty.Hash{{1}}),
		"two have changed places": slices.Concat(all.Verdicts[:4], []treaty.Hash{all.Verdicts[5], all.Verdicts[4]}),
	} {
		if until.Whole(nil, verdicts, all.Others) == nil {
			t.Errorf("a list is called whole where %s", name)
		}
	}
	if until.Whole(nil, all.Verdicts, all.Others[1:]) == nil {
		t.Error("a list is called whole without a consultation")
	}

	later := apitest.Get[view.Complete](t, w, "/v1/complete?hours=1", 200)
	if err := countOf(w, &later.Until).Whole(countOf(w, later.From), later.Verdicts, later.Others); err != nil || len(later.Verdicts) != 1 {
		t.Errorf("in the last hour: %d verdicts: %v", len(later.Verdicts), err)
	}
	if slices.Contains(later.Verdicts, first[0].ID) {
		t.Error("a verdict from before the first count is among those since")
	}
}

// Would catch a claim of completeness under rules without hourly counts.
func TestNotComplete(t *testing.T) {
	t.Parallel()
	w := apitest.New(t)
	w.Night()
	if got := w.Request("GET", "/v1/complete"); got.Code != 404 {
		t.Errorf("%d %s", got.Code, got.Body)
	}
}
