package report

import (
	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/publish/gazetteer"
	"truceline/publish/incursiontext"
	"truceline/publish/standing"
	"truceline/treaty"
)

// Attack describes an incursion or an occupation in the reader's language.
type Attack struct {
	Verdict treaty.Hash  `json:"verdict"`
	Time    treaty.Time  `json:"time"`
	Party   treaty.Party `json:"party,omitempty"` // set if an inquiry has found a breach
	Title   string       `json:"title"`
	Place   string       `json:"place"`
	Story   string       `json:"story"`
	// Grave is true for an occupation, and for an incursion that is major, armoured or a breach.
	Grave  bool                 `json:"grave,omitempty"`
	Symbol incursiontext.Symbol `json:"symbol"`
	// Unsourced is true for a breach that has lost its sources.
	Unsourced bool `json:"unsourced,omitempty"`
}

// AttacksOf describes the result of incursiontext.During.
func AttacksOf(w *messages.Catalogue, a *treaty.Accord, places *gazetteer.List, list []events.Judged) (all []Attack) {
	for _, j := range list {
		v := j.Verdict
		all = append(all, Attack{
			Verdict: j.ID, Time: v.Time, Party: v.Party, Title: incursiontext.Heading(w, a, v),
			Place: Capital(PlaceName(w, places, v.Position)), Story: incursiontext.Story(w, a, v),
			Grave: events.IsGraveAttack(v), Symbol: incursiontext.SymbolOf(w, a, v), Unsourced: j.Unsourced,
		})
	}
	return all
}

// attackSections returns the section on incursions and occupations, if there are any.
func (r *Report) attackSections(w *messages.Catalogue) []Section {
	if r.Front == nil || len(r.Front.Attacks) == 0 {
		return nil
	}
	s := Section{
		Title: w.Text("attack.title"),
		Head:  []string{w.Text("verdict.time"), w.Text("detail.where"), w.Text("filter.party"), w.Text("detail.class")},
	}
	for _, x := range r.Front.Attacks {
		party := string(x.Party)
		if party == "" {
			party = w.Text("none")
		}
		if x.Unsourced {
			x.Story = sentences(x.Story, w.Text("corrected.unsourced"))
		}
		s.Rows = append(s.Rows, []string{w.Time(x.Time.Std()), x.Place, party, x.Title + ". " + x.Story})
	}
	return []Section{s}
}

// VerdictHeading is like Title, but does not call an incursion or a breach on contested ground merely inconclusive.
func VerdictHeading(w *messages.Catalogue, a *treaty.Accord, v *treaty.Verdict) string {
	switch {
	case isCountBySensors(v):
		return incursiontext.Heading(w, a, v)
	case standing.IsContested(v):
		return w.Text("contested.title")
	}
	return Title(w, a, v)
}

func isCountBySensors(v *treaty.Verdict) bool {
	return v.Incursion != nil && v.Basis != treaty.BasisInquiry
}

// WhyNobody explains why an INCONCLUSIVE verdict accuses nobody.
func WhyNobody(w *messages.Catalogue, v *treaty.Verdict) string {
	switch {
	case isCountBySensors(v):
		return w.Text("attack.nobody")
	case standing.IsContested(v):
		return w.Text("contested.why")
	}
	return w.Text("verdict.says.INCONCLUSIVE")
}
