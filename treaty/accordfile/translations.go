package accordfile

import (
	"maps"
	"slices"

	"truceline/treaty"
)

// docTranslations is the YAML form of the translations. Its three levels of keys are the language, the kind of item
// (such as "clauses", see Translation.Of) and the item's id. The value is the translated text.
type docTranslations map[string]map[string]map[string]string

func (d docTranslations) list() (out []treaty.Translation) {
	for _, language := range slices.Sorted(maps.Keys(d)) {
		for _, of := range slices.Sorted(maps.Keys(d[language])) {
			for _, id := range slices.Sorted(maps.Keys(d[language][of])) {
				out = append(out, treaty.Translation{Language: language, Of: of, ID: id, Text: d[language][of][id]})
			}
		}
	}
	return out
}

func docTranslationsOf(list []treaty.Translation) docTranslations {
	d := docTranslations{}
	for _, t := range list {
		if d[t.Language] == nil {
			d[t.Language] = map[string]map[string]string{}
		}
		if d[t.Language][t.Of] == nil {
			d[t.Language][t.Of] = map[string]string{}
		}
		d[t.Language][t.Of][t.ID] = t.Text
	}
	return d
}
