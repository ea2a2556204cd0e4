package view_test

import (
	"fmt"
	"testing"

	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/publish/view"
	"truceline/treaty"
)

// Would catch verdicts left out of or twice in pages, a superseded one shown as FINAL, and a page that repeats
// forever.
func TestListPagesAndSupersedes(t *testing.T) {
	t.Parallel()
	w := apitest.New(t)
	w.Night()
	all := apitest.Get[view.VerdictList](t, w, "/v1/verdicts", 200)
	if len(all.Verdicts) != 5 || all.Next != "" || !all.Exercise || all.Size != w.Ledger.CosignedSize() {
		t.Fatalf("%d verdicts, next %q, size %d", len(all.Verdicts), all.Next, all.Size)
	}
	var paged []view.Verdict
	for path := "/v1/verdicts?limit=2"; path != ""; {
		p := apitest.Get[view.VerdictList](t, w, path, 200)
		paged = append(paged, p.Verdicts...)
		if path = p.Next; len(paged) > 5 {
			t.Fatal("pages do not end")
		}
	}
	for i, v := range paged {
		if v.ID != all.Verdicts[i].ID || i > 0 && v.Index >= paged[i-1].Index {
			t.Fatalf("page order differs at %d", i)
		}
	}
	last, first := all.Verdicts[1], all.Verdicts[4]
	if first.Status != "SUPERSEDED" || first.SupersededBy != last.ID || last.Status != "FINAL" ||
		last.Verdict.Amends != first.ID {
		t.Fatalf("first %s by %s, its amendment %s", first.Status, first.SupersededBy.Short(), last.ID.Short())
	}
	for _, v := range all.Verdicts {
		if one := apitest.Get[view.Verdict](t, w, "/v1/verdicts/"+v.ID.String(), 200); one.Status != v.Status || one.Index != v.Index {
			t.Fatalf("verdict %d differs from its list entry", v.Index)
		}
	}
}

// Would catch an INCONCLUSIVE on an amendment that is shown as replacing the breach that still stands, also after a
// second such amendment, and after the breach itself was superseded.
func TestInconclusiveBesideAStandingBreach(t *testing.T) {
	t.Parallel()
	w := apitest.New(t)
	at := ledgertest.Place(48.012, 37.9)
	first := w.Judge(treaty.Breach, "A", at, treaty.Hash{})
	beside := w.Judge(treaty.Inconclusive, "", at, first.ID)
	again := w.Judge(treaty.Inconclusive, "", at, beside.ID)
	w.Finish()
	shown := func(incident treaty.Hash) view.Verdict {
		vs := apitest.Get[view.Incident](t, w, "/v1/incidents/"+incident.String(), 200).Verdicts
		if len(vs) != 1 {
			t.Fatalf("%d verdicts", len(vs))
		}
		return vs[0]
	}
	breach := shown(first.ID)
	if breach.Status != "FINAL" || !breach.YieldsTo.IsZero() {
		t.Errorf("the breach is %s, %s stands instead", breach.Status, breach.YieldsTo.Short())
	}
	for _, in := range []treaty.Hash{beside.ID, again.ID} {
		if v := shown(in); v.YieldsTo != breach.ID || !v.Verdict.Amends.IsZero() {
			t.Errorf("%s beside the breach: %s stands, want %s", v.Verdict.Outcome, v.YieldsTo.Short(),
				breach.ID.Short())
		}
	}
	w.Judge(treaty.NoBreach, "", at, again.ID)
	w.Finish()
	if now := shown(first.ID); now.Status != "SUPERSEDED" || shown(beside.ID).YieldsTo != now.SupersededBy {
		t.Errorf("the breach is %s by %s; %s stands", now.Status, now.SupersededBy.Short(),
			shown(beside.ID).YieldsTo.Short())
	}
}

// Would catch a nation that hides an incident or its verdict behind any number of remarks, even made beforehand.
func TestChatterHidesNoVerdict(t *testing.T) {
	t.Parallel()
	w := apitest.New(t)
	inc := w.Judge(treaty.Breach, "A", ledgertest.Place(48.03, 37.95), treaty.Hash{})
	for i := range 20 {
		w.Submit("DNK", &treaty.Remark{About: inc.ID, Text: fmt.Sprint("noise ", i)})
	}
	w.Finish()
	seen := 0
	for path := "/v1/incidents/" + inc.ID.String() + "?limit=7"; path != ""; {
		v := apitest.Get[view.Incident](t, w, path, 200)
		if len(v.Verdicts) != 1 || v.Records[0].Incident == nil || v.Records[0].ID != inc.ID {
			t.Fatalf("%s: %d verdicts, first record %+v", path, len(v.Verdicts), v.Records[0])
		}
		seen += len(v.Records) - 1
		path = v.Next
	}
	if seen != 24 { // 4 attestations and 20 remarks
		t.Fatalf("%d records about the incident, want 24", seen)
	}
}
