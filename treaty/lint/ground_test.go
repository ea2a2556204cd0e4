package lint

import (
	"slices"
	"testing"
	"time"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch silence about a missing link between an invasion and a consultation, and a warning under older rules.
func TestInvasionOpensConsultation(t *testing.T) {
	for name, c := range map[string]struct {
		edit  func(*treaty.Accord)
		warns bool
	}{
		"complete":      {func(*treaty.Accord) {}, false},
		"rules 4":       {func(a *treaty.Accord) { a.Policy.Rules, a.Clauses = 4, nil }, false},
		"no clause":     {func(a *treaty.Accord) { a.Clauses[0].Act = treaty.ActInterference }, true},
		"expired":       {func(a *treaty.Accord) { a.Clauses[0].Until = a.Founded }, true},
		"no inquiries":  {func(a *treaty.Accord) { a.Inquiries = nil }, true},
		"no trigger":    {func(a *treaty.Accord) { a.Triggers = nil }, true},
		"two quarters":  {func(a *treaty.Accord) { a.Triggers[0].Quarters = 2 }, true},
		"two stretches": {func(a *treaty.Accord) { a.Triggers[0].Stretches = 2 }, true},
	} {
		a := treatytest.Accord(4, nil)
		a.Policy.Rules, a.Answers, a.Inquiries = 5, new(treaty.Answers), new(treaty.InquiryTerms)
		a.Clauses = []treaty.Clause{{ID: "9", Act: treaty.ActIncursion}}
		a.Triggers = []treaty.Trigger{{Clauses: []treaty.ClauseID{"9"}, Quarters: 1, WithinNs: int64(time.Hour)}}
		c.edit(a)
		found := Rules(a)
		if slices.ContainsFunc(found, func(p Problem) bool { return p.Code == "invasion-unanswered" }) != c.warns {
			t.Errorf("%s: %v", name, found)
		}
	}
}
