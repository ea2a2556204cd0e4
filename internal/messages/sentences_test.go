package messages

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// samples lists test values for each placeholder: literal texts, or the prefix of other messages. Numbers are tried in
// every plural form of the language.
var samples = map[string][]string{
	"a": {"3"}, "accord": {"0a1b2c3d4e5f"}, "article": {"Article 5"}, "b": {"301"}, "before": {"2"}, "clause": {"1.2"},
	"cause": {"the source is paused"},
	"code":  {"UA2310011008"}, "month": {"December"}, "raion": {"Polohivskyi"}, "towns": {"Robotyne, Verbove"}, "d": {"22"},
	"day": {"22.12.2026"}, "f": {"11"}, "from": {"3"}, "got": {"0a1b2c3d"}, "honest": {"98"}, "hours": {"20"},
	"id": {"1.2"}, "ids": {"grave"}, "index": {"4711"}, "km": {"6"},
	"least": {"2"}, "left": {"0:42"}, "liars": {"91"}, "m": {"12"}, "most": {"4"}, "n": {"1", "3", "5"},
	"name": {"Buffer"}, "nation": {"Austria"},
	"nations": {"Austria, Belgium"}, "needed": {"24"}, "node": {"https://node.example"}, "numbers": {"#2"},
	"of": {"35"}, "party": {"Northern side"},
	"part": {"97"}, "percent": {"98.7 %"}, "place": {"48.05170 N 38.12345 E"}, "problem": {"no quorum is connected"},
	"q": {"24"}, "rate": {"4.3"}, "root": {"0a1b2c3d"}, "silent": {"1"}, "size": {"5000"},
	"stretch": {"west"}, "text": {"0a1b"}, "time": {"22.12.2026 14:05"}, "to": {"5"}, "town": {"Horlivka"},
	"until": {"25.12.2026 14:05"}, "wanted": {"4d5e6f70"},
	"who": {"Northern side: 2, Southern side: 1"}, "y": {"2026"}, "zone": {"Buffer"}, "presumed": {"2"}, "inquiry": {"1"},

	"act": {"act."}, "direction": {"compass."}, "finding": {"outcome."}, "found": {"outcome."},
	"kind": {"zone.", "notice."}, "state": {"state."}, "what": {"class."}, "class": {"class."},
	"word": {"likelihood."},
}

// sentences returns every sentence that a message produces with the sample values.
func (w *Catalogue) sentences(t *testing.T, key string) []string {
	out := slices.Sorted(maps.Values(w.texts[key]))
	for _, hole := range placeholder.FindAllString(w.texts[key]["other"], -1) {
		filling := samples[strings.Trim(hole, "{}")]
		if filling == nil {
			t.Errorf("%s: say in samples what can stand for %s", key, hole)
		}
		if strings.HasSuffix(filling[0], ".") {
			var all []string
			for k, text := range w.texts {
				if slices.ContainsFunc(filling, func(f string) bool {
					return strings.HasPrefix(k, f)
				}) && !strings.Contains(text["other"], "{") {
					all = append(all, text["other"])
				}
			}
			filling = slices.Sorted(slices.Values(all))
		}
		var filled []string
		for _, s := range out {
			for _, f := range filling {
				filled = append(filled, strings.ReplaceAll(s, hole, f))
			}
		}
		out = filled
	}
	return out
}

// unprintable matches defects in a sentence: an unfilled placeholder, an internal code, the word "undetermined", and
// doubled spaces or punctuation.
var unprintable = regexp.MustCompile(`[{}]|\b[A-Z]+_[A-Z_]+\b|(?i:undetermined)|  |\.\.|,,| ,|: :|% %`)

// Would catch a defective sentence in a page or report. To list all sentences, run go test -v -run Sentences.
func TestSentences(t *testing.T) {
	for _, w := range all() {
		n := 0
		for _, key := range slices.Sorted(maps.Keys(w.texts)) {
			for _, s := range w.sentences(t, key) {
				if n++; testing.Verbose() {
					t.Logf("%s %s: %s", w.Code, key, s)
				}
				if bad := unprintable.FindString(s); bad != "" {
					t.Errorf("%s, %s has %q: %s", w.Name, key, bad, s)
				}
			}
		}
		if n < len(w.texts) {
			t.Errorf("%s: %d sentences of %d messages", w.Name, n, len(w.texts))
		}
	}
}
