package site_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"truceline/internal/messages"
	"truceline/publish/ledgertest"
	"truceline/treaty"
)

// coded returns the codes of each enumeration that the pages and reports translate, and one code beyond the last.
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

// Would catch a code that readers would see raw, and a message that a page uses and the catalogue lacks.
func TestPageWords(t *testing.T) {
	english, _ := messages.In("en")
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
	keys := regexp.MustCompile(`"([a-z]+(?:\.[a-zA-Z_]+)+)"`)
	for _, pattern := range []string{"web/*.js", "templates/*"} {
		for _, file := range ledgertest.Must(filepath.Glob(pattern)) {
			for _, m := range keys.FindAllStringSubmatch(string(ledgertest.Must(os.ReadFile(file))), -1) {
				if !english.Has(m[1]) && !strings.Contains("openapi.yaml observer.html match.caveat", m[1]) {
					t.Errorf("%s uses %q, which is not a message", file, m[1])
				}
			}
		}
	}
}

// Would catch a sentence with a number that the node and the browser format differently, and unbalanced bidirectional
// control characters.
func browserWritesAlike(c console) {
	const marked = "\u2069\u202eedis\u2067"
	for _, l := range messages.Languages() {
		in, _ := messages.In(l.Code)
		var want []string
		for n := range 126 {
			want = append(want, in.Text("front.headline", messages.Args{"n": n}))
		}
		want = append(want, in.Text("outcome.by", messages.Args{"party": marked}))
		c.eval("words.code = " + js(l.Code) + ", await readWords()")
		c.expect(`[...Array(126).keys()].map((n) => t("front.headline", { n }))
			.concat(t("outcome.by", { party: `+js(marked)+` }))`, want)
	}
	c.expect("isolate("+js(marked)+")", "\u2068\u202eedis\u2067\u2069\u2069")
}
