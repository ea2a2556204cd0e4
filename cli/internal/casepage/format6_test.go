package casepage

import (
	"regexp"
	"strings"
	"testing"

	"truceline/internal/words"
)

// Would catch a count of rounds or blasts that a briefing states as exact, in any language.
func TestFormat6SaysAtLeast(t *testing.T) {
	t.Parallel()
	c := randomCase(3)
	addPeriod(c, 3)
	addBriefing(c, 3)
	for _, w := range catalogue() {
		site, _ := words.In(w.Code)
		atLeast := site.Text("size.atleast", words.Args{"what": ""})
		var units []string
		for _, key := range []string{"size.rounds", "size.blasts"} {
			for _, n := range []int{1, 2, 5} {
				units = append(units, w.Text(key, words.Args{"n": n})[1:])
			}
		}
		count := regexp.MustCompile(`(` + atLeast + `)?\d+(` + strings.Join(units, "|") + `)`)
		found := count.FindAllStringSubmatch(string(must(c.HTML(Format6, w.Code))), -1)
		if len(found) == 0 {
			t.Errorf("%s: the page counts no rounds", w.Code)
		}
		for _, m := range found {
			if m[1] == "" {
				t.Errorf("%s: the page says %q", w.Code, m[0])
			}
		}
	}
}
