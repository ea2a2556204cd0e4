package report

import (
	"strings"
	"testing"

	"truceline/internal/words"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

func sampleCase() *Case {
	p, f := treatytest.NewProven(4), treatytest.NewWith(4, treatytest.ConsultingNewest)
	p.Verdict.Position = treaty.Position{LatE7: 482e6, LonE7: 378e6}
	answer := func(k treaty.Nation, s treaty.Stance, m treaty.Mandate) Answered {
		return Answered{
			Nation: k, Received: treatytest.Founded,
			Answer: treaty.Answer{
				Stance: s, Mandate: m, Measures: "<b>Ships</b>", Person: "The minister",
				Confidential: treaty.Hash{1},
			},
		}
	}
	c := &Case{
		ID: treaty.Hash{7}, Net: f.Net, Breaches: []CaseBreach{{Judged: Judged{ID: p.ID, Verdict: p.Verdict}}},
		Size:   1234,
		Signed: "2000-01-01T00:00:00Z",
		Answers: []Answered{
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

// It would catch a change of a message, the template or the style by which the pages in folders of version 9ea71c18
// would be called altered. Give HTMLV1 its own copy of what has to change; the hash stays.
func TestCaseV1IsFrozen(t *testing.T) {
	var all []byte
	for _, l := range words.Languages() {
		in, _ := words.In(l.Code)
		b, err := sampleCase().HTMLV1(in)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, b...)
	}
	if got := treaty.HashOf(all).Short(); got != "fa92a352c241" {
		t.Errorf("the pages hash to %s", got)
	}
}

// It would catch a minister's page that leaves out who has answered what, or how far the governments are, and words of
// theirs that become markup.
func TestCase(t *testing.T) {
	c := sampleCase()
	for _, l := range words.Languages() {
		in, _ := words.In(l.Code)
		b, err := c.HTML(in)
		page := string(b)
		if err != nil || strings.Contains(page, "<b>") || strings.Count(page, "&lt;b&gt;Ships") != 3 ||
			strings.Contains(page, "case.") || strings.Contains(page, "{") && strings.Contains(page, "{time}") {
			t.Errorf("%s: %v %s", l.Code, err, page)
		}
		if l.Code != "en" {
			continue
		}
		for _, want := range []string{"About Southern side: Open", "1, 3 needed; 1 more if parliaments agree", "Nation CZE</td><td>Silent", "Stands: ", "answered again since", " raion, UA", "Does the guarantee apply because of Southern side?", "Yes: 1", `class="count side-`, "The minister", "Further measures are confidential."} {
			if !strings.Contains(page, want) {
				t.Errorf("the page has no %q: %s", want, page)
			}
		}
	}
}
