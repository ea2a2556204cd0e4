package site_test

import (
	"strings"
	"testing"

	"truceline/publish/internal/apitest"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a page that omits a late nation, a party's reply or the fact that the verdict is superseded; text that
// becomes markup; and a malformed URL that gives an internal error instead of an explanation.
func TestDossier(t *testing.T) {
	w := apitest.NewWith(t, treatytest.NewWith(4, treatytest.Consulting))
	w.Night()
	all := apitest.Get[view.VerdictList](t, w, "/v1/verdicts", 200).Verdicts
	breach, old := all[1], all[4]
	w.Submit("BEL", &treaty.Remark{About: breach.Verdict.Incident, Text: "<b>seen</b> from the hill"})
	w.Submit("BEL", &treaty.Remark{About: breach.ID, Text: "We stand by it."})
	for _, k := range []treaty.Nation{"AUT", "CZE"} {
		w.Submit(k, &treaty.Reply{About: breach.ID, Party: "A", Text: "It was thunder & rain."})
	}
	w.Finish()
	body := w.Request("GET", "/verdict/"+breach.ID.String()).Body.String()
	for _, want := range []string{
		"<h1>Breach by Northern side</h1>",
		"Decided when 3 of 4 nations had agreed.", "Clause 1.2",
		"48.01500 N 37.90200 E, within 25 m",
		"No heavy weapons.", "No fire of any kind", "<td>Nation DNK</td><td>Inconclusive",
		"&lt;b&gt;seen&lt;/b&gt; from the hill", "We stand by it.", "thunder &amp; rain", old.ID.String(),
		"EXERCISE", "<svg",
		w.Net.Digest.Fingerprint()[:19],
	} {
		if !strings.Contains(body, want) {
			t.Errorf("the page has no %q", want)
		}
	}
	if about := w.Request("GET", breach.Links.Incident).Body.String(); !strings.Contains(about, "We stand by it.") {
		t.Error("a remark about the verdict is not among what is said about its incident")
	}
	if body := w.Request("GET", "/verdict/"+old.ID.String()+"?lang=uk").Body.String(); !strings.Contains(body, breach.ID.String()) || !strings.Contains(body, "Нікого не звинувачено") {
		t.Error("the superseded verdict does not lead to the later one, or is not in Ukrainian")
	}
	for _, id := range []string{
		breach.ID.String()[:63], strings.Repeat("0", 64), breach.Verdict.Incident.String(),
		"%3Cscript%3E",
	} {
		if rec := w.Request("GET", "/verdict/"+id); rec.Code != 404 || !strings.Contains(rec.Body.String(), "There is no such verdict") || strings.Contains(rec.Body.String(), "<script>") {
			t.Errorf("%s: %d %s", id, rec.Code, rec.Body)
		}
	}
}
