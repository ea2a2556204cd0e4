package messages

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

var placeholder = regexp.MustCompile(`\{\w+\}`)

// Would catch a missing or surplus message in one language, a missing or surplus placeholder, a missing plural form,
// and a language that does not name its translator.
func TestLanguagesAgree(t *testing.T) {
	english := all()[0]
	for _, w := range all() {
		if len(w.texts) != len(english.texts) {
			t.Errorf("%s has %d messages, English %d", w.Name, len(w.texts), len(english.texts))
		}
		if w != english && w.Text("translation") == "" {
			t.Errorf("%s does not say who translated it", w.Name)
		}
		for key, want := range english.texts {
			got := w.texts[key]
			if (len(got) > 1) != (len(want) > 1) {
				t.Errorf("%s, %s: only one of the languages has forms for numbers", w.Name, key)
			}
			for n := int64(0); n < 200 && len(got) > 1; n++ {
				if _, ok := got[w.form(n)]; !ok {
					t.Fatalf("%s, %s: no form %q, which %d needs", w.Name, key, w.form(n), n)
				}
			}
			for form, s := range got {
				if a, b := names(s), names(want["other"]); !slices.Equal(a, b) {
					t.Errorf("%s, %s, %s has placeholders %v, English %v", w.Name, key, form, a, b)
				}
				if s == "" && key != "translation" || strings.TrimSpace(s) != s {
					t.Errorf("%s, %s, %s is %q", w.Name, key, form, s)
				}
			}
		}
	}
}

func names(s string) []string {
	out := placeholder.FindAllString(s, -1)
	slices.Sort(out)
	return out
}

// Would catch a wrong plural form, English digit grouping in another language, a date in the wrong order, and a text
// that is mistaken for a message.
func TestWriting(t *testing.T) {
	noon := time.Date(2026, 12, 3, 12, 5, 0, 0, time.UTC)
	for _, c := range []struct{ code, want string }{
		{"en", "1 round, 2 rounds, 5 rounds, 11 rounds, 21 rounds; 1,234,567; 2026-12-03 12:05"},
		{"uk", "1 постріл, 2 постріли, 5 пострілів, 11 пострілів, 21 постріл; 1\u00a0234\u00a0567; 03.12.2026 12:05"},
		{"ru", "1 выстрел, 2 выстрела, 5 выстрелов, 11 выстрелов, 21 выстрел; 1\u00a0234\u00a0567; 03.12.2026 12:05"},
		{"fr", "1 coup, 2 coups, 5 coups, 11 coups, 21 coups; 1\u00a0234\u00a0567; 03/12/2026 12:05"},
		{"de", "1 Schuss, 2 Schüsse, 5 Schüsse, 11 Schüsse, 21 Schüsse; 1.234.567; 03.12.2026 12:05"},
		{"pl", "1 strzał, 2 strzały, 5 strzałów, 11 strzałów, 21 strzałów; 1\u00a0234\u00a0567; 03.12.2026 12:05"},
	} {
		w, ok := In(c.code)
		if !ok {
			t.Fatalf("no %s", c.code)
		}
		var rounds []string
		for _, n := range []int{1, 2, 5, 11, 21} {
			rounds = append(rounds, w.Text("barrages.rounds", Args{"n": n}))
		}
		if got := strings.Join(rounds, ", ") + "; " + w.Number(1_234_567) + "; " + w.Time(noon); got != c.want {
			t.Errorf("%s: %q, want %q", c.code, got, c.want)
		}
	}
	if got := all()[0].Text("outcome.by", Args{"party": "{n} <b>"}, Args{"n": 3}); got != "Breach by {n} <b>" {
		t.Errorf("a party's name was changed: %q", got)
	}
}

// Would catch a response in a language that the reader did not ask for.
func TestFor(t *testing.T) {
	for accept, want := range map[string]string{
		"": "en", "uk": "uk", "uk-UA,ru;q=0.9,en;q=0.8": "uk", "sv,pl;q=0.3,de;q=0.7": "de", "be,kk": "en",
		"fr-CA": "fr", ";;;q=": "en", "*": "en",
	} {
		if got := For(accept); got.Code != want {
			t.Errorf("%q: %s, want %s", accept, got.Code, want)
		}
	}
}

// Would catch "the Ukraine", a doubled article, and a missing one.
func TestArticle(t *testing.T) {
	for name, want := range map[string]string{
		"Ukraine": "Ukraine", "Northern side": "the Northern side", "The Northern side": "The Northern side",
	} {
		if got := For("en").Text("lede.ground", Args{"party": name}); got != "That ground is held by "+want+"." {
			t.Errorf("%s: %q", name, got)
		}
	}
}
