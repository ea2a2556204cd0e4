package site_test

import (
	"encoding/csv"
	"net/http"
	"strings"
	"testing"
	"time"

	"truceline/internal/messages"
	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/publish/report"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// shell adds a round from near Robotyne, and returns its impact near Mala Tokmachka.
func shell(w *apitest.World) treaty.Hash {
	attest(w, 20*time.Second, treaty.Assessment{
		Party: "B", Clause: "1.2", Class: treaty.ClassArtillery, Position: ledgertest.Place(47.445, 35.84),
	})
	return attest(w, 30*time.Second,
		treaty.Assessment{Class: treaty.ClassImpact, Position: ledgertest.Place(47.534, 35.895)})
}

// One barrage of B kills four people, and A fires two single rounds. Would catch a page that makes A look worse, and
// victims who count once for each verdict under which nations report them.
func TestBarrageNight(t *testing.T) {
	t.Parallel()
	w := apitest.NewWith(t, treatytest.NewWith(4, orikhiv))
	w.Advance(treaty.DayOf(w.Now).Add(26 * time.Hour).Sub(w.Now))
	var impacts []treaty.Hash
	for range 7 {
		impacts = append(impacts, shell(w))
	}
	fire(w, 1)
	fire(w, 3)
	w.Finish()
	reads(t, w, "/", "Artillery by Southern side · 7 rounds", "!dead")
	for i, nation := range w.Net.Nations() {
		w.Submit(nation, &treaty.Remark{About: impacts[3*(i%2)], Text: "HARM killed=4 source=own-patrol"})
		if w.Finish(); i > 0 {
			reads(t, w, "/", "4 people are confirmed dead.", "!unconfirmed reports", "!8 people")
		}
	}
	day, f := w.Now.Date(), apitest.Get[report.PeriodSummary](t, w, "/v1/today", 200)
	event := f.Gravest.Event.String()
	for _, path := range []string{"/", "/day/" + day, "/month"} {
		document := reads(t, w, path, "Near Mala Tokmachka: 4 dead",
			"Southern side broke the ceasefire with artillery fire at 02:00", "7 rounds, the last at 02:05",
			"probably landed near Mala Tokmachka. That ground is held by the Northern side.",
			"finding almost certain", "A Northern side 2 breaches 2 rounds", "B Southern side 1 breach 7 rounds")
		if !strings.Contains(document, `href="event/`+event) {
			t.Errorf("%s has no link to the gravest event", path)
		}
	}
	if v := f.Landings[0]; v.Name != "Mala Tokmachka" || v.Acts != 7 || v.Party != 1 || v.Origin || !f.Landings[1].Origin {
		t.Errorf("the map has %+v", f.Landings)
	}
	reads(t, w, "/month", "1 January 2 1 2 7")
	for _, path := range []string{"/embed/chart", "/embed/map"} {
		reads(t, w, path, "Northern side: 2 breaches · 2 rounds", "Southern side: 1 breach · 7 rounds")
	}
	reads(t, w, "/report/"+day+"?format=markdown", "Measured | Southern side (B) | 1 | 7 rounds |", "| 4 confirmed |")
	if daily := apitest.Get[report.Report](t, w, "/report/"+day+"?format=json", 200); len(daily.Harm) != 1 {
		t.Errorf("the report has the harm %d times", len(daily.Harm))
	}
	reads(t, w, "/event/"+event, "last at 02:05. The fire came from near Robotyne", "almost certain (98.7 %)",
		"Confidence in the grounds high", "47.53400 N 35.89500 E, within 25 m", "Clause 1.2 No heavy weapons.")
	for lang, actor := range map[string]string{"uk": "відповідальність несе Південна сторона", "ru": "ответственность несёт Southern side"} {
		reads(t, w, "/event/"+event+"?lang="+lang, actor)
	}
	rows := ledgertest.Must(csv.NewReader(w.Request("GET", "/v1/events.csv?party=B").Body).ReadAll())
	if got := strings.Join(rows[1][34:], ","); got != "7,0,0,0,almost certain,98.7,high,25,25,25" {
		t.Errorf("%v are %s", rows[0][34:], got)
	}
}

// Would catch a headline that blames one party for what both did alike.
func TestEqualEventsGetNoHeadline(t *testing.T) {
	t.Parallel()
	w := apitest.NewWith(t, treatytest.NewWith(4, orikhiv))
	fire(w, 0)
	fire(w, 1)
	w.Finish()
	reads(t, w, "/", "2 breaches today · 2 rounds", "!The gravest event")
}

// A demolition sounds like a howitzer, and a second blast like its shell. Would catch a page that describes them as
// fire.
func TestBlastIsNotCalledFire(t *testing.T) {
	t.Parallel()
	w := apitest.NewWith(t, treatytest.NewWith(4, orikhiv))
	attest(w, 0, treaty.Assessment{Class: treaty.ClassMortar, Position: ledgertest.Place(47.48, 35.84)})
	attest(w, 30*time.Second, treaty.Assessment{Class: treaty.ClassImpact, Position: ledgertest.Place(47.51, 35.84)})
	attest(w, 10*time.Minute, treaty.Assessment{Class: treaty.ClassImpact, Position: ledgertest.Place(47.55, 36)})
	w.Finish()
	first := apitest.Get[view.VerdictList](t, w, "/v1/verdicts", 200).Verdicts[2].ID.String()
	for _, l := range messages.Languages() {
		in, _ := messages.In(l.Code)
		mortar, blast := in.Text("class.MORTAR"), in.Text("class.blast")[2:] // without the first letter
		capital := report.Capital(mortar)
		absent := []string{"!" + capital + ",", "!" + capital + " ·", "!: " + mortar, "!(" + mortar}
		for _, key := range []string{"story.hit", "story.hit.likely", "story.fire", "lede.fire"} {
			start, _, _ := strings.Cut(in.Text(key), "{")
			absent = append(absent, "!"+start)
		}
		for _, path := range []string{
			"/", "/events", "/verdicts", "/event/" + first, "/verdict/" + first, "/v1/events.csv", "/v1/events.atom",
			"/v1/verdicts.csv", "/v1/verdicts.atom",
		} {
			reads(t, w, path+"?lang="+l.Code, append(absent, blast)...)
		}
	}
	reads(t, w, "/event/"+first, "Another blast followed", "!Fire ·", "!Impact ·")
}

func TestShortIDs(t *testing.T) {
	t.Parallel()
	w := apitest.NewWith(t, ledgertest.Inquiring(false))
	w.Night()
	inquiry := w.OpenInquiry(w.AreaRequest()).Inquiry
	w.Finish()
	v := apitest.Get[view.VerdictList](t, w, "/v1/verdicts?outcome=BREACH", 200).Verdicts[0]
	consultation := apitest.Get[view.ConsultationList](t, w, "/v1/consultations", 200).Consultations[0].ID
	root := apitest.Serve(t, http.StripPrefix("/below", w.Server.Handler())).URL + "/below"
	for path, id := range map[string]treaty.Hash{
		"/verdict/*?lang=uk": v.ID, "/event/*": v.Verdict.Incident, "/v1/events/*": v.ID, "/v1/verdicts/*/proof": v.ID,
		"/consultation/*": consultation, "/inquiry/*": inquiry,
	} {
		answer := ledgertest.Must(http.Get(root + strings.Replace(path, "*", id.Short(), 1)))
		_ = answer.Body.Close()
		got, want := answer.Request.URL.String(), root+strings.Replace(path, "*", id.String(), 1)
		if answer.StatusCode != http.StatusOK || got != want {
			t.Errorf("%s: status %d at %s", path, answer.StatusCode, got)
		}
	}
	for _, short := range []string{v.Verdict.Incident.Short(), v.ID.String()[:7], "0123456789ab", v.ID.Short() + "x"} {
		reads(t, w, "/verdict/"+short, "There is no such verdict")
	}
}

func TestVerdictShowsMethods(t *testing.T) {
	t.Parallel()
	for publicLog, want := range map[bool]string{
		false: "Method of judging test Nation AUT, Nation BEL, Nation CZE, Nation DNK",
		true:  "Method of judging Not published",
	} {
		w := apitest.NewWith(t, ledgertest.Inquiring(publicLog))
		w.Judge(treaty.Breach, "A", ledgertest.Place(48.012, 37.9), treaty.Hash{})
		reads(t, w, "/verdict/"+w.Publish().ID.String(), want)
	}
}
