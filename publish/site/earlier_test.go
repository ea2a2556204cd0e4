package site_test

import (
	"html"
	"regexp"
	"strings"
	"testing"

	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// succeed returns the world of the accord that follows old's, on a machine that has both logs.
func succeed(t *testing.T, old *apitest.World) *apitest.World {
	w := apitest.NewWith(t, treatytest.Next(old.Fixture, 4, nil))
	w.Now = w.Net.Accord.Founded
	w.Config.Before = func(read func(*view.Reader) error) error { return read(old.Server.Views) }
	w.Restart()
	return w
}

// Would catch a list that begins empty after a change of accord, as if nothing had happened before.
func TestListsContinueInEarlierAccords(t *testing.T) {
	t.Parallel()
	first := apitest.NewWith(t, treatytest.NewWith(4, treatytest.ConsultingNewest))
	for range 51 { // one more than a page
		first.Judge(treaty.Breach, "A", ledgertest.Place(48.015, 37.902), treaty.Hash{})
	}
	first.Finish()
	c, _, _ := first.Server.Views.LatestConsultation("A")
	for _, k := range first.Net.Nations() {
		first.Answer(k, treaty.Answer{Consultation: c.ID, Number: 1, Stance: treaty.StanceAffirm})
	}
	first.Finish()
	second := succeed(t, first)
	second.Judge(treaty.NoBreach, "", ledgertest.Place(47.95, 37.7), treaty.Hash{})
	second.Finish()
	now := succeed(t, second)
	now.Seal()
	now.Finish()
	under := func(w *apitest.World) string { return "Under the earlier accord " + w.Net.Digest.Short() }

	all := reads(t, now, "/verdicts", under(second), under(first))
	if n := strings.Count(all, `<a class="row"`); n != 51 {
		t.Errorf("%d rows; want the second accord's verdict, and a page of the first's", n)
	}
	breaches := reads(t, now, "/verdicts?outcome=BREACH", "!"+under(second), under(first))
	next := regexp.MustCompile(`rel="next" href="/accords/` + first.Net.Digest.String() + `(.*?)"`).FindStringSubmatch(breaches)
	if next == nil || !strings.Contains(next[1], "outcome=BREACH") {
		t.Fatalf("the link to older verdicts is %q", next)
	}
	if n := strings.Count(reads(t, first, html.UnescapeString(next[1])), `<a class="row"`); n != 1 {
		t.Errorf("%d rows on the next page; want the oldest verdict", n)
	}
	governments := reads(t, now, "/governments", under(first), "Affirmed")
	for _, link := range []string{"consultation/" + c.ID.String(), "/accords/" + first.Net.Digest.String() + "/governments"} {
		if !strings.Contains(governments, link) {
			t.Errorf("/governments has no link to %s", link)
		}
	}
}
