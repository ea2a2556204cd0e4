package briefing

import (
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"truceline/internal/fullset"
	"truceline/publish/events"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// addBriefing adds what only format 5 shows to a case: the guarantee, the trigger, the other party's consultation, harm
// that several nations have reported, and a decided inquiry. The digest in TestFormat5 depends on every line of it.
func addBriefing(c *Case, seed uint64) {
	r, a, nations := rand.New(rand.NewPCG(seed, 5)), c.Net.Accord, c.Net.Nations()
	if a.Policy.Rules = oneOf[uint32](r, 0, 3, 4, 4, 4); a.Policy.QuotesGuarantee() {
		a.Guarantee = "1. Sanctions <b>returned</b>.\n2. Ships sail."
		a.Translations = append(a.Translations,
			treaty.Translation{Language: "uk", Of: "guarantee", ID: "text", Text: "Санкції."})
	}
	c.Grounds = oneOf(r, nil, &treaty.Grounds{Trigger: "pattern", Quarters: 4})
	c.Other = oneOf(r, nil, &OtherConsultation{
		ID: treaty.Hash{6}, Party: "A", State: oneOf[treaty.ConsultationState](r, 1, 1, 2, 3, 6), Due: c.Last.Full,
	})
	if c.Period == nil {
		return
	}
	verdicts := c.Period.Verdicts
	for i := range verdicts {
		verdicts[i].Harm = nil
	}
	for range seed % 3 * 2 { // without harm, size decides which event is the gravest
		var said []treaty.SaidHarm
		for _, k := range nations[:1+r.IntN(4)] {
			numbers := treaty.HarmNumbers{Killed: new(r.Uint32N(4)), Buildings: oneOf(r, nil, new(uint32(2)))}
			said = append(said, treaty.SaidHarm{Nation: k, Harm: treaty.Harm{Numbers: numbers, Source: "own-patrol"}})
		}
		verdicts[r.IntN(len(verdicts))].SetHarm(c.Net, said)
	}
	for _, j := range verdicts {
		if j.Verdict.Basis != treaty.BasisInquiry {
			continue
		}
		q := Decided{ID: treaty.Hash{5}, Question: "Who hit the <b>school</b>?", Verdict: j.ID}
		for _, k := range nations[r.IntN(2):] { // the first nation is no attester, so it dissents
			d := &treaty.Determination{
				Finding: j.Verdict.Outcome, Party: j.Verdict.Party, Clause: j.Verdict.Clause,
				Reasons: fmt.Sprint("Fragment ", r.IntN(5), " was <b>returned</b>."),
			}
			if kind := treaty.ExhibitKind(r.IntN(10)); kind.Valid() {
				d.Exhibits = []treaty.CitedExhibit{{File: treaty.Hash{byte(kind)}, Kind: kind}}
			}
			q.Determinations = append(q.Determinations, Determination{k, d})
		}
		c.Decided = append(c.Decided, q)
	}
}

// Would catch any change to format 5, including one in package events, after which exported folders no longer verify.
// It would also catch a missing message, and user text that is not HTML-escaped. Never change the digest: keep the old
// code for this format.
func TestFormat5(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	digest := sha256.New()
	unresolved := regexp.MustCompile(`<b>(school|returned)|\{\w+\}|` +
		`\b(answer|basis|cause|count|decided|event|exhibit|gravest|guarantee|harm|other|period|size)\.[a-z]`)
	for seed := range uint64(12) {
		c := randomCase(seed)
		if seed >= 2 {
			addPeriod(c, seed)
		}
		addBriefing(c, seed)
		for _, language := range languages {
			page := must(c.HTML(Format5, language))
			_, body, _ := strings.Cut(string(page), "</style>")
			if found := unresolved.FindString(body); found != "" {
				t.Errorf("seed %d, %s: the page contains %s", seed, language, found)
			}
			digest.Write(page)
		}
	}
	if got := fmt.Sprintf("%.8x", digest.Sum(nil)); got != "29223a15aef8477c" {
		t.Errorf("the pages hash to %s", got)
	}
}

// Would catch a page that calls a deadly blast weapon fire, although it only sounds like a gun and no round was
// tracked.
func TestBlastIsNotCalledFire(t *testing.T) {
	t.Parallel()
	c := sampleCase()
	blast := events.Judged{ID: treaty.Hash{1}, Verdict: &treaty.Verdict{
		Incident: treaty.Hash{1}, Outcome: treaty.Inconclusive, Class: treaty.ClassArtillery, Time: treatytest.Founded,
		Position: treaty.Position{LatE7: 482e6, LonE7: 378e6}, Attesters: c.Net.Nations(),
	}}
	harm := treaty.Harm{Numbers: treaty.HarmNumbers{Killed: new(uint32(2))}, Source: "own-patrol"}
	blast.SetHarm(c.Net, []treaty.SaidHarm{{Nation: "AUT", Harm: harm}, {Nation: "BEL", Harm: harm}})
	c.Breaches, c.Period = nil, &Period{From: treatytest.Founded, Verdicts: []events.Judged{blast}}
	page := string(must(c.HTML(Format5, "en")))
	for _, want := range []string{"No party is accused of it", "1 blast", "People killed: 2 confirmed"} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %q", want)
		}
	}
	if found := regexp.MustCompile(`Artillery|Fired from|1 round`).FindString(page); found != "" {
		t.Errorf("the page contains %q", found)
	}
}

// Would catch a page that leads with one party although both fired one round.
func TestEqualActsHaveNoGravest(t *testing.T) {
	t.Parallel()
	c := sampleCase()
	c.Period = &Period{From: treatytest.Founded}
	for i, party := range []treaty.Party{"A", "B"} {
		v, id := *c.Breaches[0].Verdict, treaty.Hash{byte(i + 1)}
		v.Incident, v.Party, v.Time = id, party, treatytest.Founded
		c.Period.Verdicts = append(c.Period.Verdicts, events.Judged{ID: id, Verdict: &v})
		if leads := strings.Contains(string(must(c.HTML(Format5, "en"))), "The gravest event"); leads != (i == 0) {
			t.Errorf("%d parties have fired, and the page has a gravest event: %v", i+1, leads)
		}
	}
}
