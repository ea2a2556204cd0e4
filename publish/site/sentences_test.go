package site_test

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"truceline/internal/messages"
	"truceline/publish/internal/apitest"
	"truceline/treaty/treatytest"
)

// struck returns a world in which the Southern side's drone has struck 47.55 N 35.79 E.
func struck(t *testing.T) *apitest.World {
	w := apitest.NewWith(t, treatytest.NewWith(4, orikhiv))
	drone(w, true)
	w.Publish()
	return w
}

// Would catch "this place" for a hit some kilometres away, and a notation of a place that only lists understand.
func TestAllegationStatesTheDistance(t *testing.T) {
	t.Parallel()
	w := struck(t)
	ask := func(place, lang string) string {
		return "/allegation?" + url.Values{"place": {place}, "day": {w.Now.Date()}, "lang": {lang}}.Encode()
	}
	for _, place := range []string{"47.55000 N 35.79000 E", "47.55 35.79", "47,555 35,79", "47°33'N 35°47.4'E"} {
		reads(t, w, ask(place, "en"), "the strike on this place came")
	}
	reads(t, w, ask("47.58, 35.79", "en"), "a strike 3.3 km from this place", "!on this place")
	reads(t, w, ask("47.58, 35.79", "uk"), "за 3,3 км від цього місця")
	reads(t, w, ask("Rabotino", "de"), "Der Name wurde über eine ähnliche Schreibweise gefunden.", "!spelling")
}

// Would catch a place that stands in a sentence without its preposition, and a citation that loses its language.
func TestPlacesInSentences(t *testing.T) {
	t.Parallel()
	w := struck(t)
	event := "event/" + w.Publish().ID.String()
	for lang, want := range map[string]string{
		"uk": "перетнув лінію за 5 км на північний захід від населеного пункту Роботине",
		"ru": "пересёк линию в 5 км к северо-западу от населённого пункта",
		"pl": "przekroczył linię 5 km na północny zachód od miejscowości Robotyne",
	} {
		reads(t, w, "/"+event+"?lang="+lang, want, "example.com/"+event+"?lang="+lang)
	}
}

// Would catch an empty list that passes for a quiet period, a chart that ignores its period, and advice on 64
// characters for an id that the commands print with 12.
func TestPagesSayWhatIsMissing(t *testing.T) {
	t.Parallel()
	w := struck(t)
	first := w.Now.Date()
	w.Advance(3 * oneDay)
	w.Publish()
	unwatched := w.Now.Add(-oneDay).Date()
	reads(t, w, "/events?from=1990-01-01&until=1990-01-02", "The record has no entries for that time")
	reads(t, w, "/embed/chart?until="+first, "31 December 1999", "!January")
	reads(t, w, "/event/0123456789ab", "begins with 0123456789ab", "!64")

	war := apitest.NewWar(t, 1) // its rules have hourly counts
	war.Watch(time.Hour)
	war.Advance(3 * oneDay)
	war.Publish()
	for _, list := range []string{"/events", "/verdicts"} {
		reads(t, war.World, list+"?from="+unwatched+"&until="+unwatched, "The line was not monitored for 24 hours")
	}
}

// Would catch JSON or English for a reader of a busy or faulty node, and a page for a program.
func TestTroubleGetsAPage(t *testing.T) {
	t.Parallel()
	w := struck(t)
	w.Problem, w.Config.PerSecond = "the disk is slow", 1
	w.Restart()
	polish := messages.For("pl")
	reads(t, w, "/?lang=pl", polish.Text("network.problem"), "!disk")
	reads(t, w, "/", "The disk is slow.")
	refused := func(accept string) string {
		for {
			rec := w.Request("GET", "/v1/events.csv?lang=pl", func(r *http.Request) { r.Header.Set("Accept", accept) })
			if rec.Code == http.StatusTooManyRequests {
				return rec.Body.String()
			}
		}
	}
	if body := refused("text/html"); !strings.Contains(body, polish.Text("page.busy")) {
		t.Errorf("a browser gets %.300s", body)
	}
	if body := refused("*/*"); !strings.HasPrefix(body, "{") {
		t.Errorf("a program gets %.300s", body)
	}
}
