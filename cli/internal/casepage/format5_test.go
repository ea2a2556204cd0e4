package casepage

import (
	"regexp"
	"strings"
	"testing"

	"truceline/internal/events"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a message that is missing in a language, and user text that is not HTML-escaped.
func TestFormat5(t *testing.T) {
	t.Parallel()
	unresolved := regexp.MustCompile(`<b>(school|returned)|\{\w+\}|` +
		`\b(answer|basis|cause|count|decided|event|gravest|guarantee|harm|other|period|size)\.[a-z]`)
	for seed := range uint64(7) {
		c := randomCase(seed)
		c.Other = &OtherConsultation{Party: "A", State: treaty.ConsultationState(1 + seed%2), Due: c.Last.Full}
		if seed > 0 {
			addPeriod(c, seed)
		}
		page := must(c.HTML(Format5, languages[seed%6]))
		_, body, _ := strings.Cut(string(page), "</style>")
		if found := unresolved.FindString(body); found != "" {
			t.Errorf("seed %d: the page contains %s", seed, found)
		}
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
