package briefing

import (
	"regexp"
	"strings"
	"testing"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

func sampleCase() *Case {
	p, f := treatytest.NewProven(4), treatytest.NewWith(4, treatytest.ConsultingNewest)
	p.Verdict.Position = treaty.Position{LatE7: 482e6, LonE7: 378e6}
	answer := func(k treaty.Nation, s treaty.Stance, m treaty.Mandate) Answer {
		return Answer{
			Nation: k, Received: treatytest.Founded,
			Answer: treaty.Answer{
				Stance: s, Mandate: m, Measures: "<b>Ships</b>", Person: "The minister",
				Confidential: treaty.Hash{1},
			},
		}
	}
	c := &Case{
		ID: treaty.Hash{7}, Net: f.Net, Breaches: []Breach{breachOf(p.ID, p.Verdict)},
		Size:   1234,
		Signed: "2000-01-01T00:00:00Z",
		Answers: []Answer{
			answer("AUT", treaty.StanceReject, treaty.MandateRefused),
			answer("AUT", treaty.StanceAffirm, treaty.MandateGiven),
			answer("BEL", treaty.StanceAffirm, treaty.MandatePending),
		},
		Last: &treaty.Consultation{
			Party: "B", State: treaty.ConsultationOpen, Full: treatytest.Founded.Add(1),
			Silent: []treaty.Nation{"CZE", "DNK"}, LedgerTime: treatytest.Founded,
			Answers: []treaty.GovernmentStance{
				{
					Nation: "AUT", Stance: treaty.StanceAffirm,
					Mandate: treaty.MandateGiven,
				},
				{Nation: "BEL", Stance: treaty.StanceAffirm, Mandate: treaty.MandatePending},
			},
		},
	}
	c.Answers[1].Current, c.Answers[2].Current = true, true
	return c
}

// Would catch a change to the pages of release 0.3.
func TestFormat1(t *testing.T) {
	t.Parallel()
	var all []byte
	for _, language := range languages {
		all = append(all, must(sampleCase().HTML(Format1, language))...)
	}
	if got := treaty.HashOf(all).Short(); got != "fa92a352c241" {
		t.Errorf("the pages hash to %s", got)
	}
}

// Would catch a page that omits an answer, the count of answers or a breach's basis, or does not escape a government's
// text.
func TestCurrentFormat(t *testing.T) {
	t.Parallel()
	c := sampleCase()
	for basis := treaty.BasisPresumed; basis.Valid(); basis++ {
		v := *c.Breaches[0].Verdict
		v.Basis = basis
		c.Breaches = append(c.Breaches, breachOf(treaty.Hash{}, &v))
	}
	unresolved := regexp.MustCompile(`<b>|\b(case|breach)\.\w|\{\w+\}`)
	for _, language := range languages {
		page := must(c.HTML(Current, language))
		format, _ := StatedFormat(page)
		if format != Current || unresolved.Match(page) || strings.Count(string(page), "&lt;b&gt;Ships") != 3 {
			t.Errorf("%s: format %d: %s", language, format, page)
		}
	}
	page := string(must(c.HTML(Current, "en")))
	for _, want := range []string{
		"About Southern side: Open", "1, 3 needed; 1 more if parliaments agree", "Nation CZE</td><td>Silent",
		"Stands: Presumed breach by", "answered again since", " raion, UA", "Yes: 1", `class="count side-`,
		"Does the guarantee apply because of Southern side?", "The minister", "Further measures are confidential.",
		"openstreetmap.org/copyright",
	} {
		if !strings.Contains(page, want) {
			t.Errorf("the page has no %q: %s", want, page)
		}
	}
}
