package testnet

import (
	"slices"
	"strings"

	"truceline/treaty"
)

// partyLanguages are in ascending order, as an accord's translations must be.
var partyLanguages = [...]string{"de", "fr", "pl", "ru", "uk"}

// partyNames holds model-made translations of the built-in scenarios' parties, in the order of partyLanguages.
var partyNames = map[string][len(partyLanguages)]string{
	"Northern side": {"Partei Nord", "Partie Nord", "Strona północna", "Северная сторона", "Північна сторона"},
	"Southern side": {"Partei Süd", "Partie Sud", "Strona południowa", "Южная сторона", "Південна сторона"},
}

// translateParties names the built-in parties in the site's languages, if the accord's rules allow translations.
func translateParties(a *treaty.Accord) {
	if a.Policy.Rules < 2 || len(a.Translations) > 0 {
		return
	}
	byCode := func(x, y treaty.PartyInfo) int { return strings.Compare(string(x.Code), string(y.Code)) }
	for i, language := range partyLanguages {
		for _, p := range slices.SortedFunc(slices.Values(a.Parties), byCode) {
			if names, ok := partyNames[p.Name]; ok {
				t := treaty.Translation{Language: language, Of: "parties", ID: string(p.Code), Text: names[i]}
				a.Translations = append(a.Translations, t)
			}
		}
	}
}
