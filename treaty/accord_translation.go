package treaty

import (
	"cmp"
	"regexp"
	"slices"
)

// Translation is a name or a clause of the accord in another language, under rules 2. It is for readers: verdicts quote
// the accord's own text.
type Translation struct {
	Language string `cbor:"1,keyasint" json:"language"` // a language code, such as uk
	Of       string `cbor:"2,keyasint" json:"of"`       // clauses, guarantee, parties, stretches or zones
	ID       string `cbor:"3,keyasint" json:"id"`
	Text     string `cbor:"4,keyasint" json:"text"`
}

const maxTranslations = 8192

func compareTranslations(a, b Translation) int {
	return cmp.Or(cmp.Compare(a.Language, b.Language), cmp.Compare(a.Of, b.Of), cmp.Compare(a.ID, b.ID))
}

func (a *Accord) translated(language, of, id, otherwise string) string {
	if i, ok := slices.BinarySearchFunc(a.Translations, Translation{language, of, id, ""}, compareTranslations); ok {
		return a.Translations[i].Text
	}
	return otherwise
}

// In returns a copy of the accord for display, with its parties, zones, clauses and guarantee translated into a
// language where a translation exists. The copy has another digest.
func (a *Accord) In(language string) *Accord {
	if len(a.Translations) == 0 {
		return a
	}
	b := *a
	b.Parties, b.Zones, b.Clauses = slices.Clone(a.Parties), slices.Clone(a.Zones), slices.Clone(a.Clauses)
	for i, p := range b.Parties {
		b.Parties[i].Name = a.translated(language, "parties", string(p.Code), p.Name)
	}
	for i, z := range b.Zones {
		b.Zones[i].Name = a.translated(language, "zones", z.ID, z.Name)
	}
	for i, c := range b.Clauses {
		b.Clauses[i].Text = a.translated(language, "clauses", string(c.ID), c.Text)
	}
	b.Guarantee = a.translated(language, "guarantee", "text", a.Guarantee)
	return &b
}

// PartyName returns a party's name in the given language. If the accord has no such party, it returns the code p.
func (a *Accord) PartyName(language string, p Party) string {
	if i := a.Party(p); i >= 0 {
		return a.translated(language, "parties", string(p), a.Parties[i].Name)
	}
	return string(p)
}

// StretchName returns a stretch's name in a language, or else its id.
func (a *Accord) StretchName(language, id string) string {
	return a.translated(language, "stretches", id, id)
}

var languageCode = regexp.MustCompile(`^[a-z]{2,3}$`)

func (a *Accord) checkTranslations(p *problems) {
	p.addIf(len(a.Translations) > 0 && a.Policy.Rules < 2, "translations need `rules: 2` in the policy")
	p.addIf(len(a.Translations) > maxTranslations, "%d translations, at most %d", len(a.Translations), maxTranslations)
	for i, t := range a.Translations[:min(len(a.Translations), maxTranslations)] {
		known, limit := false, 2*MaxName // Cyrillic letters take two bytes
		switch t.Of {
		case "parties":
			known = a.Party(Party(t.ID)) >= 0
		case "zones":
			known = slices.ContainsFunc(a.Zones, func(z Zone) bool { return z.ID == t.ID })
		case "stretches":
			known = slices.ContainsFunc(a.Stretches, func(s Stretch) bool { return s.ID == t.ID })
		case "clauses":
			known, limit = slices.ContainsFunc(a.Clauses, func(c Clause) bool { return string(c.ID) == t.ID }), 2*MaxText
		case "guarantee":
			known, limit = t.ID == "text" && a.Guarantee != "", 2*MaxGuarantee
		}
		p.addIf(!languageCode.MatchString(t.Language), "translations: %q is not a language code such as uk", t.Language)
		p.addIf(!known, "translations: %s: %s: the accord has no %q; use parties, zones, stretches or clauses, "+
			"or guarantee with the id text", t.Language, t.Of, t.ID)
		p.checkText("translation of "+t.ID, t.Text, 1, limit)
		p.addIf(i > 0 && compareTranslations(a.Translations[i-1], t) >= 0, "translations are not in ascending order")
	}
}
