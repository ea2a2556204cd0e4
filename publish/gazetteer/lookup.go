package gazetteer

import (
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"
)

// Named returns the towns with the given name in any language, or the town with the given code. It ignores letter case
// and punctuation.
func (l *List) Named(name string) []*Town { return l.orBuiltIn().byName()[key(name)] }

// Similar returns the settlements of Ukraine whose names match the given name, apart from the usual differences between
// Russian, Ukrainian and their transliterations. For example, Работино and Rabotino find Robotyne.
func (l *List) Similar(name string) []*Town { return l.orBuiltIn().bySound()[phonetic(name)] }

// indexBy maps the normalized form of each name to its towns. Towns without a Ukrainian settlement code are included
// only if `all` is true.
func indexBy(towns []*Town, normalize func(string) string, all bool) map[string][]*Town {
	index, russian := map[string][]*Town{}, russianNames(towns)
	for _, t := range towns {
		if t.Code == "" && !all {
			continue
		}
		names := append([]string{t.Name, t.Code}, russian[t.Code]...)
		for _, name := range t.Local {
			names = append(append(names, name), russian[name]...)
		}
		for _, name := range names {
			if k := normalize(name); k != "" && !slices.Contains(index[k], t) {
				index[k] = append(index[k], t)
			}
		}
	}
	return index
}

// russianNames maps settlement codes and Ukrainian names to Russian names. The Russian names are used only to find a
// settlement and are never shown, since some are outdated by a renaming.
//
// Only a tenth of the settlements have a Russian name in the data. So a known translation is also applied to all other
// settlements with the same Ukrainian name, which a search would otherwise miss. A Russian name counts as a translation
// of a Ukrainian name if the two sound alike, or if two settlements have that same pair of names.
func russianNames(towns []*Town) map[string][]string {
	names, seen := map[string][]string{}, map[[2]string]bool{}
	for _, t := range embedded("names_ru") {
		names[t.Code] = []string{t.Local["ru"]}
	}
	for _, t := range towns {
		for _, ru := range names[t.Code] {
			uk := t.Local["uk"]
			if (seen[[2]string{uk, ru}] || phonetic(uk) == phonetic(ru)) && !slices.Contains(names[uk], ru) {
				names[uk] = append(names[uk], ru)
			}
			seen[[2]string{uk, ru}] = true
		}
	}
	return names
}

func key(name string) string {
	return strings.Map(func(r rune) rune {
		switch r = unicode.ToLower(r); {
		case r == 'ё':
			return 'е'
		case r == 'ʼ' || !unicode.IsLetter(r) && !unicode.IsDigit(r):
			return -1
		}
		return r
	}, name)
}

// sounds maps Latin and Cyrillic letters to one consonant each, and all vowels to "a".
var sounds = strings.NewReplacer(append(strings.Fields(`
	mykol nakal микол nakal shch şç sh ş ch ç zh ž kh x gh h g h w v x ks e a i a o a u a y a j a
	б b в v г h ґ h д d ж ž з z к k л l м m н n п p р r с s т t ф f х x ц ts ч ç ш ş щ şç
	а a е a є a и a і a ї a й a о a у a ы a э a ю a я a`), "ь", "", "ъ", "")...)

// phonetic returns a name's consonants, with one placeholder for each run of vowels.
func phonetic(name string) string { return string(slices.Compact([]rune(sounds.Replace(key(name))))) }

// Level is a level of Ukraine's administrative division.
type Level int

// The levels.
const (
	Oblast Level = iota
	Raion
)

var regions = sync.OnceValue(func() [2][]*Town { return [2][]*Town{embedded("oblasts"), embedded("raions")} })

// otherOblastNames maps further names of oblasts (Ukrainian provinces) to their codes. These names cannot be derived
// from the official name, which is an adjective.
var otherOblastNames = map[string]string{
	"crimea": "UA01", "крим": "UA01", "крым": "UA01", "днр": "UA14", "dpr": "UA14", "dnr": "UA14",
	"лнр": "UA44", "lpr": "UA44", "lnr": "UA44", "dnipro": "UA12",
}

// nameEnding matches the endings, in phonetic form, in which a town's name differs from the adjective that names its
// region, as Polohy differs from Polohivskyi.
var nameEnding = regexp.MustCompile(`(?:av)?[szžxç]*k?a?$`)

// Regions returns the codes of the oblasts (provinces) or raions (districts) with the given name. The name may be the
// official adjective or the main town's name, in English, Ukrainian or Russian. A settlement's code begins with the
// codes of its regions.
func Regions(level Level, name string) (codes []string) {
	if code := otherOblastNames[key(name)]; code != "" && level == Oblast {
		return []string{code}
	}
	stem := func(name string) string { return nameEnding.ReplaceAllString(phonetic(name), "") }
	wanted := stem(name)
	for _, r := range regions()[level] {
		if stem(r.Name) == wanted || stem(r.Local["uk"]) == wanted {
			codes = append(codes, r.Code)
		}
	}
	return codes
}
