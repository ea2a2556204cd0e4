package page_test

import (
	"regexp"
	"strings"
	"testing"

	"truceline/attribution/barrage"
	"truceline/internal/words"
	"truceline/node/observe/internal/observetest"
	"truceline/node/observe/page"
	"truceline/treaty"
)

// coded are the enumerations whose codes the pages and reports put into words, with a value beyond the last of each.
func coded() map[string][]string {
	out := map[string][]string{}
	list := func(prefix string, valid func(uint8) (string, bool)) {
		for i := range uint8(200) {
			if s, ok := valid(i); ok {
				out[prefix] = append(out[prefix], s)
			}
		}
	}
	list("outcome", func(i uint8) (string, bool) { v := treaty.Finding(i); return v.String(), v.Valid() })
	list("reason", func(i uint8) (string, bool) { v := treaty.Reason(i); return v.String(), v.Valid() })
	list("class", func(i uint8) (string, bool) { v := treaty.EventClass(i); return v.String(), v.Valid() })
	list("modality", func(i uint8) (string, bool) { v := treaty.Modality(i); return v.String(), v.Valid() })
	list("confidence", func(i uint8) (string, bool) { v := treaty.Confidence(i); return v.String(), v.Valid() })
	list("zone", func(i uint8) (string, bool) { v := treaty.ZoneKind(i); return v.String(), v.Valid() })
	list("misbehaviour", func(i uint8) (string, bool) { v := treaty.MisbehaviourKind(i); return v.String(), v.Valid() })
	list("notice", func(i uint8) (string, bool) {
		v := treaty.ExceptionKind(i)
		return v.String(), v.Valid() && v != treaty.ExceptAirDefence // it has no notice
	})
	list("flight", func(i uint8) (string, bool) { v := treaty.FlightKind(i); return v.String(), v.Valid() })
	list("state", func(i uint8) (string, bool) { v := treaty.ConsultationState(i); return v.String(), v.Valid() })
	list("event", func(i uint8) (string, bool) { v := treaty.ConsultationEvent(i); return v.String(), v.Valid() })
	list("stance", func(i uint8) (string, bool) { v := treaty.Stance(i); return v.String(), v.Valid() })
	list("mandate", func(i uint8) (string, bool) { v := treaty.Mandate(i); return v.String(), v.Valid() })
	for p := treaty.PPM(0); p <= treaty.Certain; p += 5_000 {
		out["likelihood"] = append(out["likelihood"], treaty.Likelihood(p))
	}
	return out
}

// Would catch a code that readers would see raw, a message that the page asks for and nobody wrote, a text of the
// page that its catalogue has otherwise, and a language that cannot be chosen.
func TestPageWords(t *testing.T) {
	english, _ := words.In("en")
	for prefix, codes := range coded() {
		if len(codes) < 3 {
			t.Errorf("only %d codes of %s", len(codes), prefix)
		}
		for _, c := range codes {
			if !english.Has(prefix + "." + c) {
				t.Errorf("no words for %s.%s", prefix, c)
			}
		}
	}
	if english.Text("barrages.note") != barrage.Note {
		t.Error("the note on barrages differs from the one that commands and the API give")
	}
	w := observetest.New(t)
	html := page.Skeleton()
	for _, m := range regexp.MustCompile(`data-t="([^"]+)"[^>]*>([^<]*)<`).FindAllStringSubmatch(html, -1) {
		if !english.Has(m[1]) || english.Text(m[1]) != m[2] {
			t.Errorf("the page has %q for %s, the catalogue %q", m[2], m[1], english.Text(m[1]))
		}
	}
	for _, m := range regexp.MustCompile(`aria-label="([^"]+)" data-label="([^"]+)"`).FindAllStringSubmatch(html, -1) {
		if english.Text(m[2]) != m[1] {
			t.Errorf("the page has %q for %s, the catalogue %q", m[1], m[2], english.Text(m[2]))
		}
	}
	for _, l := range words.Languages() {
		if !strings.Contains(html, `<option value="`+l.Code+`"`) || !strings.Contains(html, ">"+l.Name+"</option>") {
			t.Errorf("%s cannot be chosen on the page", l.Name)
		}
		if in, _ := words.In(l.Code); !strings.Contains(html, `<p lang="`+l.Code+`">`+in.Text("page.noscript")) {
			t.Errorf("without scripts the page says nothing in %s", l.Name)
		}
	}
	for _, file := range regexp.MustCompile(`<script src="(/web/[^"/]+)"`).FindAllStringSubmatch(html, -1) {
		for _, m := range regexp.MustCompile(`"([a-z]+(?:\.[a-zA-Z_]+)+)"`).FindAllStringSubmatch(w.Request("GET", file[1]).Body.String(), -1) {
			if !english.Has(m[1]) {
				t.Errorf("%s asks for %q, which is not a message", file[1], m[1])
			}
		}
	}
}

// Would catch a page that ignores the language asked for, numbers without their endings, and a translated verdict.
func TestPageInUkrainian(t *testing.T) {
	w := observetest.New(t)
	w.Night()
	browseAt(t, w, "/?lang=uk", `<html lang="uk">`, "Порушення: Northern side", "Переклад зробила мовна модель", "4, кворум 3, до 1 можуть брехати", "Inconclusive: possible artillery at ")
}

// Would catch a number whose sentence differs between the node and the browser, and direction marks that one of
// them lets loose.
func TestScriptAndNodeWriteAlike(t *testing.T) {
	p := openPage(t, observetest.New(t), "/")
	p.shows(">Live<")
	const marked = "\u2069\u202eedis\u2067"
	for _, l := range words.Languages() {
		in, _ := words.In(l.Code)
		var want []string
		for n := range 126 {
			want = append(want, in.Text("front.headline", words.Args{"n": n}))
		}
		want = append(want, in.Text("outcome.by", words.Args{"party": marked}))
		got := p.run(`history.replaceState(null, "", "?lang=` + l.Code + `"); readWords().then(() =>
			[...Array(126).keys()].map((n) => t("front.headline", { n })).concat(t("outcome.by", { party: "` + marked + `" })).join("|"))`)
		if got != strings.Join(want, "|") || !strings.Contains(got, "\u2068\u202eedis\u2067\u2069\u2069") {
			t.Errorf("%s: the script says %q, the node %q", l.Name, got, want)
		}
	}
}
