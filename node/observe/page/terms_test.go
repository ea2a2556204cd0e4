package page_test

import (
	"encoding/hex"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"truceline/node/internal/ledgertest"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// filesOf returns the contents of the files that match a pattern, which starts at the repository's root.
func filesOf(t *testing.T, pattern string) map[string][]byte {
	files := map[string][]byte{}
	for _, name := range ledgertest.Must(filepath.Glob("../../../" + pattern)) {
		files[name] = ledgertest.Must(os.ReadFile(name))
	}
	if len(files) == 0 {
		t.Fatalf("no file matches %s", pattern)
	}
	return files
}

// expectTerms checks that an expression yields the terms of an accord that the page shows.
func (c console) expectTerms(expression string, a *treaty.Accord) {
	c.t.Helper()
	c.eval(`self.shownTerms = (a) => [
		a.name, a.origin, a.epoch, a.exercise, a.founded, a.parties, a.lines, a.translations, !!a.inquiries,
		a.policy.rules ?? 0, a.clauses.map((x) => [x.id, x.text]),
		a.zones?.map(({ watchers, resilience, microphones, ...zone }) => zone)]`)
	want := c.eval("shownTerms(" + js(a) + ")")
	if want[0] != '[' {
		c.t.Fatalf("%s", want)
	}
	c.expect("shownTerms("+expression+")", want)
}

// Would catch a page that calls an honest node a forger because of a field or a kind of zone in its accord.
func browserReadsAllAccords(t *testing.T, c console) {
	for name, doc := range filesOf(t, ".ci/released/*/files/*/founding.cbor") {
		t.Log(name)
		a := ledgertest.Must(treaty.VerifyFounding(doc)).Accord
		c.expectTerms("(await verify.founding("+js(doc)+", "+js(a.Digest())+")).accord", a)
	}
	a := treatytest.Accord(4, strips)
	for i := range 256 {
		if kind := treaty.ZoneKind(i); kind.Valid() {
			a.Zones = append(a.Zones, treaty.Zone{ID: "z", Name: "Range", Kind: kind, From: 5, Until: 7, Ring: village})
		}
	}
	c.expectTerms("terms.accord(cbor.decode("+js(treaty.Encode(a))+").set(99, 1))", a)
}

// Would catch a signed field that the browser's decoders lack, and a verdict that is shown without its unknown field.
func browserReadsVectors(t *testing.T, c console) {
	entries := map[string]string{
		"verdict-entry": "verdict", "hourly-count-entry": "hourlyCount", "successor-entry": "successor",
	}
	seen := map[string]bool{}
	for name, text := range filesOf(t, "treaty/testdata/vectors/*.txt") {
		if strings.HasSuffix(name, ".text.txt") {
			continue
		}
		head, body, _ := strings.Cut(string(text), "\n\n")
		rule, raw := strings.Fields(head)[1], ledgertest.Must(hex.DecodeString(strings.Join(strings.Fields(body), "")))
		if raw[0] == 0xd2 {
			raw = raw[1:] // the tag of COSE_Sign1
		}
		item := "cbor.decode(" + js(raw) + ")"
		c.expect("typeof "+item, "object")
		if seen[rule] = true; rule == "accord" {
			c.expectTerms("terms.accord("+item+")", ledgertest.Must(treaty.DecodeAccord(raw)))
		} else if decoder := entries[rule]; decoder != "" {
			c.expect("typeof terms."+decoder+"("+item+"[3])", "object")
			c.expect("terms."+decoder+"("+item+"[3].set(99, 1))", "!Error: verify.encoding {}")
		}
	}
	for _, rule := range []string{"accord", "verdict-entry", "hourly-count-entry", "successor-entry"} {
		if !seen[rule] {
			t.Errorf("no vector of the rule %s", rule)
		}
	}
}
