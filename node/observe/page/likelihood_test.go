package page_test

import (
	"strings"
	"testing"

	"truceline/node/internal/ledgertest"
	"truceline/node/observe/internal/observetest"
	"truceline/treaty"
)

// The number in an INCONCLUSIVE may refer to a breach or to its absence. Would catch an export or page that shows it,
// and a likelihood that does not name its subject.
func TestLikelihoodOfWhat(t *testing.T) {
	w := observetest.New(t)
	open := w.Judge(treaty.Inconclusive, "", ledgertest.Place(48.012, 37.9), treaty.Hash{})
	w.Finish()
	id, _ := w.TallyVerdict(open.ID)
	for _, path := range []string{"/v1/verdicts.csv", "/verdict/" + id.String()} {
		if got := w.Request("GET", path).Body.String(); strings.Contains(got, "61.2") || !strings.Contains(got, "Inconclusive") {
			t.Errorf("%s: %s", path, got)
		}
	}
	w.Judge(treaty.Breach, "A", ledgertest.Place(48.012, 37.9), treaty.Hash{})
	w.Finish()
	p := openPage(t, w, "/")
	p.shows("Likelihood that the accord was broken (Northern side)", "98.7 %")
	p.run(`location.hash = "` + id.String() + `"`)
	if page := p.shows("None is given: neither a breach nor its absence was established."); strings.Contains(page, "61.2") {
		t.Error("an inconclusive verdict has a likelihood")
	}
}
