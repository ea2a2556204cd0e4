package briefing

import (
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/publish/standing"
	"truceline/treaty"
)

// addGround adds what only format 6 shows to a case with a period: attacks on the ground, and corrections. The digest
// in TestFormat6 depends on every line of it.
func addGround(c *Case, seed uint64) {
	r := rand.New(rand.NewPCG(seed, 6))
	c.Net.Accord.Policy.Rules, c.Unsourced = 5, map[treaty.Hash]bool{}
	for i := range c.Breaches {
		b := &c.Breaches[i]
		if b.NoTrigger = b.Change.Annuls() && r.IntN(2) == 0; r.IntN(4) == 0 {
			c.Unsourced[b.ID] = r.IntN(2) == 0
		}
		if b.Later.Verdict != nil && r.IntN(2) == 0 {
			b.Later.Verdict.Outcome, b.Later.Verdict.Party = treaty.Inconclusive, ""
			b.Later.Verdict.Reasons = []treaty.Reason{treaty.ReasonContestedGround}
		}
	}
	if c.Other != nil {
		c.Other.Corrected = r.IntN(2) == 0
	}
	for i := range min(len(c.Period.Verdicts), int(seed)) {
		v := c.Period.Verdicts[i].Verdict
		v.Flight, v.Class, v.Basis = nil, treaty.ClassTank, treaty.BasisInquiry
		later, at := oneOf(r, 0, v.Time.Add(time.Hour)), v.Position
		switch r.IntN(5) {
		case 0:
			v.Interference = true
		case 1:
			v.Outcome, v.Party, v.EndedAt = treaty.Breach, "B", later
			v.Occupation = must(treaty.NewOccupation(treaty.Hash{1}, []treaty.Position{
				at,
				{LatE7: at.LatE7 + 1e4 + r.Int64N(1e6), LonE7: at.LonE7},
				{LatE7: at.LatE7, LonE7: at.LonE7 + 1e5},
				at,
			}))
		default:
			n := oneOf[uint32](r, 0, 3, 21, 40)
			v.Incursion = &treaty.Incursion{
				CameFrom: oneOf[treaty.Party](r, "A", "B"), Vehicles: n, Armoured: oneOf(r, 0, n), Major: n > 12,
				People: oneOf(r, 40-n, 4), DepthM: 250 * r.Uint32N(7), CountedAt: v.Time, ReturnedAt: later,
			}
			if r.IntN(2) == 0 {
				v.Outcome, v.Party, v.Basis = treaty.Inconclusive, "", 0
			}
		}
	}
}

// Would catch any change by which a folder of release 1.3.0 no longer verifies, also in the packages attacks and
// events. Never update the digest: keep the old code for this format.
func TestFormat6(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	digest := sha256.New()
	for seed := range uint64(12) {
		c := randomCase(seed)
		addPeriod(c, seed)
		addBriefing(c, seed)
		addGround(c, seed)
		settle(c)
		for _, language := range languages {
			digest.Write(must(c.HTML(Format6, language)))
		}
	}
	if got := fmt.Sprintf("%.8x", digest.Sum(nil)); got != "9ccee7e42c67fa03" {
		t.Errorf("the pages hash to %s", got)
	}
}

// Would catch a count of rounds or blasts that a briefing states as exact, in any language.
func TestFormat6SaysAtLeast(t *testing.T) {
	t.Parallel()
	c := randomCase(3)
	addPeriod(c, 3)
	addBriefing(c, 3)
	for _, w := range catalogue() {
		site, _ := messages.In(w.Code)
		atLeast := site.Text("size.atleast", messages.Args{"what": ""})
		var units []string
		for _, key := range []string{"size.rounds", "size.blasts"} {
			for _, n := range []int{1, 2, 5} {
				units = append(units, w.Text(key, messages.Args{"n": n})[1:])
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

// Would catch a briefing that buries lost ground, omits an incursion because it names nobody, counts occupying tanks
// as a round, or does not say why a breach was set aside.
func TestFormat6LeadsWithAttacks(t *testing.T) {
	t.Parallel()
	c := sampleCase()
	held, crossed, reversed := *c.Breaches[0].Verdict, *c.Breaches[0].Verdict, *c.Breaches[0].Verdict
	ring := []treaty.Position{held.Position, {LatE7: 483e6, LonE7: 378e6}, {LatE7: 483e6, LonE7: 379e6}, held.Position}
	held.Party, held.Basis, held.Class = "B", treaty.BasisInquiry, treaty.ClassTank
	held.Occupation = must(treaty.NewOccupation(treaty.Hash{1}, ring))
	crossed.Incident, crossed.Outcome, crossed.Party = treaty.Hash{2}, treaty.Inconclusive, ""
	crossed.Incursion = &treaty.Incursion{CameFrom: "B", Vehicles: 20, Armoured: 16, People: 5, Major: true}
	reversed.Outcome, reversed.Party, reversed.Attesters = treaty.Inconclusive, "", nil
	reversed.Reasons = []treaty.Reason{treaty.ReasonContestedGround}
	reversed.Dissents = slices.Repeat([]treaty.Dissent{{Finding: treaty.Breach, Party: "B"}}, 4)
	c.Breaches[0].Later.Verdict, c.Breaches[0].Change = &reversed, standing.SetAside
	c.Period = &Period{Verdicts: []events.Judged{
		{ID: treaty.Hash{3}, Verdict: &crossed}, {ID: treaty.Hash{4}, Verdict: &held},
	}}
	rest := string(must(c.HTML(Format6, "en")))
	if strings.Contains(rest, "1 round") {
		t.Error("the occupation counts as a round")
	}
	for _, want := range []string{
		"km² occupied by Southern side", "Major incursion", "20 vehicles, 16 of them armoured, and 5 people",
		"nobody is accused", `class="ballot"`, "only Southern side", `class="occupied"`, `class="incursion"`,
		"Broad arrows", "The accusation does not stand",
	} {
		var found bool
		if _, rest, found = strings.Cut(rest, want); !found {
			t.Fatalf("%q is missing or out of order", want)
		}
	}
	unresolved := regexp.MustCompile(`\{\w+\}|%!|\b(attack|role|first|contested|decimal)\.[a-z]`)
	for _, language := range languages {
		if found := unresolved.Find(must(c.HTML(Format6, language))); found != nil {
			t.Errorf("%s: the page contains %s", language, found)
		}
	}
}

// Would catch a correction below the ballot, an unproven claim that reads as proven, a withdrawn breach that is counted
// although it met no trigger, and any of this in a released format.
func TestFormat6LeadsWithCorrections(t *testing.T) {
	t.Parallel()
	c := sampleCase()
	v := *c.Breaches[0].Verdict
	v.Party = c.Last.Party
	c.Breaches = nil
	for _, id := range []byte{1, 2, 3, 5} {
		c.Breaches = append(c.Breaches, breachOf(treaty.Hash{id}, &v))
	}
	c.Breaches[0].Change, c.Breaches[3].Change = standing.Withdrawn, standing.Withdrawn
	c.Breaches[2].Change, c.Breaches[2].Later = standing.Confirmed, standing.Entry{ID: treaty.Hash{4}, Verdict: &v}
	c.Other = &OtherConsultation{Party: "B", State: treaty.ConsultationAffirmed}
	released := string(must(c.HTML(Format5, "en")))
	c.Breaches[3].NoTrigger, c.Unsourced = true, map[treaty.Hash]bool{{1}: true, {2}: true, {4}: false}
	c.Other.Corrected = true
	top, rest, _ := strings.Cut(string(must(c.HTML(Format6, "en"))), `class="ballot"`)
	for text, want := range map[string]int{"no longer stand: 1 of 3": 1, "lost its sources": 2, "cannot prove it": 1} {
		if got := strings.Count(top, text); got != want {
			t.Errorf("%q stands %d times above the ballot, want %d", text, got, want)
		}
	}
	if strings.Contains(rest, treaty.Hash{5}.Short()) || strings.Count(rest, "lost its sources") != 2 {
		t.Errorf("the table of the trigger's verdicts is wrong: %s", rest)
	}
	if !strings.Contains(rest, "Affirmed. Some or all") {
		t.Error("the other party's consultation lacks its correction")
	}
	if string(must(c.HTML(Format5, "en"))) != released {
		t.Error("format 5 has changed")
	}
}
