package site_test

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"truceline/internal/messages"
	"truceline/publish/internal/apitest"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a reader's mistake that gets JSON or English, and a form that is lost with it.
func TestMistakesGetAPage(t *testing.T) {
	t.Parallel()
	w := apitest.NewWith(t, treatytest.NewWith(4, orikhiv))
	fire(w, 0)
	w.Publish()
	uk, _ := messages.In("uk")
	browser := func(r *http.Request) {
		r.Header.Set("Accept", "text/html")
		r.Header.Set("Accept-Language", "uk")
	}
	for path, key := range map[string]string{
		"/nothing": "mistake.address", "/embed/table": "mistake.address", "/report/Monday": "mistake.date",
		"/day/1980-01-01": "mistake.record", "/month/13": "mistake.month", "/day": "front.latest",
		"/report/1999-12-31?utm_source=x": "front.latest", "/period?from=1999-12-31&until=1999-12-30": "mistake.order",
		"/events?from=1999-12-31&until=1999-12-01": "mistake.order", "/events?until=soon": "mistake.date",
		"/verdicts?party=C": "mistake.choice", "/events?near=1": "filter.noplace",
		"/allegation?place=Robotyne&day=today": "mistake.date", "/allegation?place=Qwxz&day=1999-12-31": "filter.noplace",
		"/allegation?place=Robotyne&day=1999-12-31&time=25": "mistake.time",
	} {
		body := w.Request("GET", path, browser).Body.String()
		if !strings.Contains(body, uk.Text(key)) || key == "mistake.order" && !strings.Contains(body, `value="1999-12-31"`) {
			t.Errorf("%s lacks %q, or its form: %.2000s", path, uk.Text(key), body)
		}
	}
	if to := w.Request("GET", "/week/?lang=uk").Header().Get("Location"); to != "./../week?lang=uk" {
		t.Errorf("/week/ leads to %q", to)
	}
	if body := w.Request("GET", "/v1/nothing", browser).Body.String(); !strings.HasPrefix(body, "{") {
		t.Errorf("the API answers %.100s", body)
	}
	reads(t, w, "/events?"+url.Values{"place": {"Копані"}}.Encode(), "Choose one", "km from Orikhiv")
	reads(t, w, "/verdicts?status=no_breach", "Outcome: No breach", "!Breach by Southern side")
	if form := reads(t, w, "/events?near=47.445,35.84,5"); !strings.Contains(form, `type="checkbox" name="near"`) {
		t.Error("the form hides its filter by place")
	}
}

// Would catch a yes that counts after its mandate has expired.
func TestExpiredMandateDoesNotCount(t *testing.T) {
	t.Parallel()
	w := apitest.NewWith(t, treatytest.NewWith(4, treatytest.ConsultingNewest))
	w.Night()
	c, _, _ := w.Server.Views.LatestConsultation("B")
	w.Answer("AUT", treaty.Answer{
		Consultation: c.ID, Number: 1, Stance: treaty.StanceAffirm, Mandate: treaty.MandateGiven, Until: w.Now.Add(time.Hour),
	})
	for _, want := range []int{1, 0} {
		w.Publish()
		if got := apitest.Get[view.Consultation](t, w, "/v1/consultations/"+c.ID.String(), 200); got.Counted.Affirm != want {
			t.Errorf("%s, want %d", got.Words, want)
		}
		w.Advance(time.Hour)
	}
}
