package treaty_test

import (
	"errors"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/internal/wgs84"
	"truceline/treaty"
	"truceline/treaty/accordfile"
	"truceline/treaty/lint"
	"truceline/treaty/treatytest"
)

// Would catch a mistake in the terms for consultations that Check does not name. The golden vectors show that an accord
// without such terms keeps its bytes.
func TestGuaranteeTermsAreChecked(t *testing.T) {
	for _, c := range []struct {
		change func(*treaty.Accord)
		want   string
	}{
		{func(a *treaty.Accord) { a.Answers = nil }, "need answers"},
		{func(a *treaty.Accord) { a.Members[1].Keys = a.Members[1].Keys[:3] }, "BEL has no government key"},
		{func(a *treaty.Accord) { a.Answers.FullNs = a.Answers.FirstNs - 1 }, "full between first and one year"},
		{func(a *treaty.Accord) { a.Answers.Affirm = 1 }, "must be 2 to 4: the 1 that may lie"},
		{func(a *treaty.Accord) { a.Answers.Close = 5 }, "close is 5"},
		{func(a *treaty.Accord) { a.QuietNs = 0 }, "quiet is 0s"},
		{func(a *treaty.Accord) { a.Stretches[1].FromMm-- }, "overlaps"},
		{func(a *treaty.Accord) { a.Stretches[1].ID = "west" }, "two stretches"},
		{func(a *treaty.Accord) { a.Triggers[0].Clauses = []treaty.ClauseID{"9"} }, "unknown clause \"9\""},
		{func(a *treaty.Accord) { a.Triggers[0].Quarters = 0 }, "quarters must be 1"},
		{func(a *treaty.Accord) { a.Triggers[0].WithinNs++ }, "whole quarter-hours"},
	} {
		a := treatytest.Accord(4, treatytest.Consulting)
		if c.change(a); a.Check() == nil || !strings.Contains(a.Check().Error(), c.want) {
			t.Errorf("%v: does not say %q", a.Check(), c.want)
		}
	}
}

// metres returns the distance between two positions, computed independently of accord_line_distance.go.
func metres(a, b treaty.Position) float64 {
	e, n, u := wgs84.Offset(a, b)
	return math.Sqrt(e*e + n*n + u*u)
}

// Compares distances along a random line with floating point. Would catch a wrong length of a degree, an overflow, and
// a projection onto the wrong segment.
func TestAlongTheLine(t *testing.T) {
	rng := rand.New(rand.NewPCG(7, 7))
	for range 300 {
		from := treaty.Position{LatE7: rng.Int64N(140e7) - 70e7, LonE7: rng.Int64N(360e7) - 180e7}
		line := []treaty.Position{from}
		for range 1 + rng.IntN(20) { // each segment runs 1 to 11 km east, and at most half as far north or south
			last := line[len(line)-1]
			step := 1e5 + rng.Int64N(9e5)
			next := treaty.Position{LatE7: last.LatE7 + rng.Int64N(step) - step/2, LonE7: last.LonE7 + step*2}
			if next.LonE7 > 180e7 {
				next.LonE7 -= 360e7
			}
			line = append(line, next)
		}
		length := 0.0
		lengths := []float64{0}
		for i := range line[1:] {
			length += metres(line[i], line[i+1])
			lengths = append(lengths, length)
		}
		a := &treaty.Accord{Lines: []treaty.Line{{From: 1, Vertices: line}}}
		if got := float64(a.LineLength(2)) / 1000; math.Abs(got-length) > length/2000+1 {
			t.Fatalf("%v: %.0f m long, floating point says %.0f m", line, got, length)
		}
		k := rng.IntN(len(line))
		edge, off := int64(lengths[k]*1000), int64(length)+20_000 // the tolerance is 0.1 % plus 20 m
		a.Stretches = []treaty.Stretch{{ID: "around", FromMm: max(0, edge-off), ToMm: edge + off}}
		place := line[k]
		place.LatE7 += 100 // some metres north
		if got := a.StretchOf(place, 2); got != 0 {
			t.Fatalf("%v: vertex %d, after %.0f m of %.0f m, is not found there", line, k, lengths[k], length)
		}
	}
	a := treatytest.Accord(4, treatytest.Consulting) // 149 km along 48 degrees north
	for _, c := range []struct {
		lon  int64
		want int
	}{{36e7, 0}, {37e7, 0}, {37_9e6, 0}, {37_95e5, 1}, {39e7, 1}, {40e7, 1}} {
		if got := a.StretchOf(treaty.Position{LatE7: 48_1e6, LonE7: c.lon}, a.Founded); got != c.want {
			t.Errorf("%d degrees east lies in stretch %d, want %d", c.lon/1e7, got, c.want)
		}
	}
	if got := a.StretchOf(treaty.Position{LatE7: 48e7, LonE7: 37e7}, a.Founded-1); got != -1 {
		t.Errorf("before there was a line: stretch %d", got)
	}
	if mm, ok := a.FromLine(treaty.Position{LatE7: 48_1e6, LonE7: 38e7}, a.Founded); !ok || mm < 11_115_000 || mm > 11_125_000 {
		t.Errorf("a tenth of a degree north of the line is %d mm away", mm)
	}
}

// Would catch an answer that counts without the signature of a government key under this accord.
func TestAnswersAreTheGovernments(t *testing.T) {
	f := treatytest.NewWith(4, treatytest.Consulting)
	a := &treaty.Answer{
		Consultation: h("consultation"), Number: 1, Stance: treaty.StanceReject,
		Mandate: treaty.MandateNotNeeded, Time: at,
	}
	for _, key := range []string{"government", "spare"} {
		k := f.Keys["BEL"].Government
		if key == "spare" {
			k = f.Keys["BEL"].Spare
		}
		got, who, err := f.Net.OpenAnswer(must(treaty.SignAnswer(f.Net, "BEL", k, a)))
		if err != nil || who != "BEL" || *got != *a {
			t.Errorf("the %s key: %v of %s, %v", key, got, who, err)
		}
	}
	if _, err := treaty.SignAnswer(f.Net, "BEL", f.Keys["BEL"].Treaty, a); !errors.Is(err, treaty.ErrUnknownNation) {
		t.Errorf("signed with the node's key: %v", err)
	}
	node := &treaty.Signer{Nation: "BEL", Accord: f.Net.Digest, Epoch: 1, Key: f.Keys["BEL"].Treaty}
	if _, _, err := f.Net.OpenAnswer(must(node.Sign(treaty.TypeAnswer, treaty.Encode(a)))); !errors.Is(err, treaty.ErrBadSignature) {
		t.Errorf("an answer that a node made for its government: %v", err)
	}
	other := treatytest.NewWith(4, func(a *treaty.Accord) { treatytest.Consulting(a); a.QuietNs = int64(time.Hour) })
	if _, _, err := other.Net.OpenAnswer(must(treaty.SignAnswer(f.Net, "BEL", f.Keys["BEL"].Government, a))); !errors.Is(err, treaty.ErrWrongAccord) {
		t.Errorf("an answer under another accord: %v", err)
	}
}

// BenchmarkStretchOf measures a lookup on a line of 2,900 vertices, as many as the published line of contact has.
func BenchmarkStretchOf(b *testing.B) {
	l := treaty.Line{From: 1}
	for i := range int64(2_900) {
		l.Vertices = append(l.Vertices, treaty.Position{LatE7: 480e6 + i%7*1000, LonE7: 370e6 + i*2000})
	}
	a := &treaty.Accord{Lines: []treaty.Line{l}, Stretches: []treaty.Stretch{{ID: "all", ToMm: 1e9}}}
	for b.Loop() {
		a.StretchOf(treaty.Position{LatE7: 481e6, LonE7: 375e6}, 2)
	}
}

// Would catch a wording that changes between the file and the signed accord, that released rules accept, or that
// signers of a successor are not shown.
func TestGuaranteeWording(t *testing.T) {
	before := treatytest.Accord(4, func(a *treaty.Accord) { treatytest.Consulting(a); a.Policy.Rules = 4 })
	file := string(accordfile.Format(before)) + "guarantee: |\n  1. Sanctions return.\n\n  2. Ships: \"ten\".\n" +
		"translations: {uk: {guarantee: {text: Санкції.}}}\n"
	a := must(accordfile.Parse([]byte(strings.ReplaceAll(file, "\n", "\r\n")), nil))
	if again := must(accordfile.Parse(accordfile.Format(a), nil)); again.Digest() != a.Digest() {
		t.Errorf("%q became %q", a.Guarantee, again.Guarantee)
	}
	want := []string{"1. Sanctions return.", `2. Ships: "ten".`}
	if !slices.Equal(a.In("fr").GuaranteeLines(), want) || a.In("uk").Guarantee != "Санкції." {
		t.Errorf("in French %q, in Ukrainian %q", a.In("fr").Guarantee, a.In("uk").Guarantee)
	}
	if changes := lint.Changes(before, a); !slices.Equal(changes[len(changes)-1].Now, want) {
		t.Errorf("signers are shown %v", changes)
	}
	if len(lint.Notes(before)) != 1 || len(lint.Notes(a)) != 0 {
		t.Errorf("notes without the wording: %v; with it: %v", lint.Notes(before), lint.Notes(a))
	}
	for wrong, want := range map[string]string{
		strings.Replace(file, "rules: 4", "rules: 3", 1):                            "`guarantee` needs `rules: 4`",
		strings.Replace(file, "{text:", "{words:", 1):                               "guarantee with the id text",
		strings.Replace(file, "Ships", strings.Repeat("x", treaty.MaxGuarantee), 1): "must be 0 to 4096",
	} {
		if _, err := accordfile.Parse([]byte(wrong), nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want an error with %q, got %v", want, err)
		}
	}
}
