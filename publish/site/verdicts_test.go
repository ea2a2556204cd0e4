package site_test

import (
	"testing"

	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/treaty"
)

// The number in an INCONCLUSIVE may refer to a breach or to its absence. Would catch an export or page that shows it,
// and a likelihood that does not name its subject.
func TestLikelihoodOfWhat(t *testing.T) {
	w := apitest.New(t)
	open := w.Judge(treaty.Inconclusive, "", ledgertest.Place(48.012, 37.9), treaty.Hash{})
	w.Finish()
	id, _ := w.TallyVerdict(open.ID)
	for _, path := range []string{"/v1/verdicts.csv", "/verdict/" + id.String()} {
		reads(t, w, path, "!61.2", "Inconclusive")
	}
	reads(t, w, "/verdict/"+id.String(), "Not stated, because the verdict is inconclusive.")
	w.Judge(treaty.Breach, "A", ledgertest.Place(48.012, 37.9), treaty.Hash{})
	reads(t, w, "/verdict/"+w.Publish().ID.String(), "a breach by Northern side almost certain (98.7 %)")
}

// Would catch a page that calls a nation silent which attested after the verdict, and one that rounds a position
// differently from the signed summary.
func TestLateAgreement(t *testing.T) {
	w := apitest.New(t)
	w.Judge(treaty.NoBreach, "", treaty.Position{LatE7: 48_0517089, LonE7: 38_1234567}, treaty.Hash{})
	reads(t, w, "/verdict/"+w.Publish().ID.String(), "Decided when 3 of 4 nations had agreed.", "agreed afterwards: 1.",
		"Nation DNK No breach (after the decision)", "Position 48.05170 N 38.12345 E,", "at 48.05170 N 38.12345 E,")
}

// Would catch a list whose newest line on an act is a bare INCONCLUSIVE while a breach stands.
func TestEarlierStands(t *testing.T) {
	w := apitest.New(t)
	first := w.Judge(treaty.Breach, "A", ledgertest.Place(48.012, 37.9), treaty.Hash{})
	w.Judge(treaty.Inconclusive, "", ledgertest.Place(48.012, 37.9), first.ID)
	w.Finish()
	reads(t, w, "/verdicts", "Inconclusive EARLIER STANDS")
}
