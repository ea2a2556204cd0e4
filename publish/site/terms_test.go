package site_test

import (
	"encoding"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/publish/ledgertest"
	"truceline/publish/report"
	"truceline/treaty"
)

// filesOf returns the contents of the files that match a pattern, which starts at the repository's root.
func filesOf(t *testing.T, pattern string) map[string][]byte {
	files := map[string][]byte{}
	for _, name := range ledgertest.Must(filepath.Glob("../../" + pattern)) {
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
		a.follows, a.members.map((m) => [m.nation, m.keys]), a.policy.rules ?? 0,
		a.clauses.map((x) => [x.id, x.text]),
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
}

// populate gives every field of a value a content of its own. Each round takes another value of each enumeration, and
// every fourth round leaves the optional fields empty.
func populate(v reflect.Value, round int, r *rand.Rand) {
	switch p := v.Addr().Interface().(type) {
	case *treaty.Time:
		*p = treaty.Time(1.8e18 + []int64{0, 1, 120_000_000, 999_999_999}[r.IntN(4)])
		return
	case encoding.TextUnmarshaler:
		if v.Kind() == reflect.Uint8 {
			var named []uint64
			for i := range uint64(256) {
				v.SetUint(i)
				if text := fmt.Sprint(v); text != "" && p.UnmarshalText([]byte(text)) == nil {
					named = append(named, i)
				}
			}
			v.SetUint(named[(round-round/4)%len(named)])
			return
		}
	}
	switch {
	case v.Kind() == reflect.Struct:
		for f, value := range v.Fields() {
			if f.IsExported() && (round%4 < 3 || !strings.Contains(f.Tag.Get("cbor"), "omit")) {
				populate(value, round, r)
			}
		}
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		populate(v.Elem(), round, r)
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fallthrough
	case v.Kind() == reflect.Array:
		for i := range v.Len() {
			populate(v.Index(i), round, r)
		}
	case v.Kind() == reflect.String:
		v.SetString(fmt.Sprint("Оріхів ", r.Int()))
	case v.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.CanInt():
		v.SetInt(r.Int64N(1<<30)*2 - 1<<30 + 1)
	default:
		v.SetUint(r.Uint64N(1<<30) | 1)
	}
}

// Would catch a field or an enumerated value that the browser refuses, or reads differently from the API.
func browserReadsEveryField(c console) {
	r := rand.New(rand.NewPCG(1, 1))
	for round := range 40 { // the longest enumeration has under 30 values
		var all struct {
			Verdict   treaty.Verdict
			Count     treaty.HourlyCount
			Successor treaty.Successor
			Inquiry   treaty.Inquiry
			Accord    treaty.Accord
		}
		for _, v := range reflect.ValueOf(&all).Elem().Fields() {
			populate(v, round, r)
		}
		decoded := func(v any) string { return "cbor.decode(" + js(treaty.Encode(v)) + ")" }
		c.expect(`terms.read("verdict", `+decoded(&all.Verdict)+")", all.Verdict)
		c.expect(`terms.read("hourlyCount", `+decoded(&all.Count)+")", all.Count)
		c.expect(`terms.read("successor", `+decoded(&all.Successor)+")", all.Successor)
		c.expect(`terms.read("inquiry", `+decoded(&all.Inquiry)+")", struct {
			Verdict   treaty.Hash `json:"verdict,omitzero"`
			Unsourced bool        `json:"unsourced,omitzero"`
		}{all.Inquiry.Verdict, all.Inquiry.Unsourced})
		c.expectTerms(`terms.read("accord", `+decoded(&all.Accord)+".set(99, 1))", &all.Accord)
	}
}

// Would catch an act that the verifying page names or filters differently from the site.
func browserNamesActsAlike(c console) {
	variants := []treaty.Verdict{
		{Outcome: treaty.Inconclusive},
		{Outcome: treaty.Breach, Party: "B"},
		{Outcome: treaty.NoBreach, Basis: treaty.BasisInquiry},
		{Outcome: treaty.NoBreach, Reasons: []treaty.Reason{treaty.ReasonAirDefence}},
		{Outcome: treaty.Inconclusive, Reasons: []treaty.Reason{treaty.ReasonContestedGround}},
		{Outcome: treaty.Inconclusive, Modalities: []treaty.Modality{treaty.ModalityWeaponRadar}},
		{Outcome: treaty.Inconclusive, Interference: true},
		{Outcome: treaty.Inconclusive, Incursion: &treaty.Incursion{CameFrom: "A", Major: true}},
		{Outcome: treaty.Inconclusive, Flight: &treaty.Flight{Kind: treaty.FlightSmallDrone, CameFrom: "A"}},
		{Outcome: treaty.Inconclusive, Flight: &treaty.Flight{Kind: treaty.FlightGlideBomb, Towards: "A"}},
	}
	c.eval(`words.code = "en", await readWords()`)
	for _, v := range variants {
		var all []treaty.Verdict
		var want [][2]string
		for v.Class = 1; v.Class.Valid(); v.Class++ {
			all = append(all, v)
			want = append(want, [2]string{report.ClassText(messages.For("en"), &v), string(events.OriginOf(&v))})
		}
		c.expect(js(all)+`.map((v) => [t(classKey(v)), originOf(v) ?? ""])`, want)
	}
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
			c.expectTerms(`terms.read("accord", `+item+")", ledgertest.Must(treaty.DecodeAccord(raw)))
		} else if decoder := entries[rule]; decoder != "" {
			c.expect("typeof terms.read("+js(decoder)+", "+item+"[3])", "object")
			c.expect("terms.read("+js(decoder)+", "+item+"[3].set(99, 1))", "!Error: verify.encoding {}")
		}
	}
	for _, rule := range []string{"accord", "verdict-entry", "hourly-count-entry", "successor-entry"} {
		if !seen[rule] {
			t.Errorf("no vector of the rule %s", rule)
		}
	}
}
