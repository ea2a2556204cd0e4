package allegation

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// weapons maps word stems to kinds of weapon. The first entry that matches a phrase wins, so "mortar shelling" is a
// mortar. "_" stands for a space.
var weapons = []struct{ kinds, stems string }{
	{"drone", "dron fpv uav uas shahed geran lancet loiter бпла дрон фпв безпілот беспилот шахед геран ланцет drohne " +
		"bezzałog"},
	{"mortar", "mortar міномет миномет миномёт mortier mörser moździerz"},
	{"missile", "missile atgm птур птрк"},
	{"artillery", "artil artyl howitzer mlrs grad uragan smerch himars rocket tank armor 122 152 155 арт гаубиц сау_ " +
		"рсзв рсзо град ураган смерч танк obusier haubit czołg"},
	{"missile", "bomb_ bombs_ bombe bomba_ glide air kab_ fab_ iskander ракет каб фаб бомб аві ави rakete rakiet"},
	{"small_arms", "small rifle machine sniper firefight стрілец стрелк снайпер кулемет пулемет пулемёт légère " +
		"handwaffe strzeleck"},
	{"artillery mortar", "shell"},
	{"", "other any unknown інше невідом обстріл прочее неизвест обстрел autre sonstige inne"},
}

var (
	weaponSeparator = regexp.MustCompile(`(?i)[,;/+&]| (?:and|or|та|і|и|або|или|et|und|i) `)
	// misleading matches phrases such as "anti tank", which contain the name of a weapon that they do not mean.
	misleading = regexp.MustCompile(`anti (?:tank|aircraft|air|drone)|rocket propelled|air defen[cs]e`)
)

// kindsOf returns the kinds of weapon that a row names, or none if any weapon fits.
func kindsOf(f *fields) (kinds []string, err error) {
	understood, unknown := false, false
	for _, phrase := range weaponSeparator.Split(f.text["kind"], -1) {
		found, ok := kindsOfPhrase(phrase)
		kinds, understood = append(kinds, found...), understood || ok
		if !ok && normalize(phrase) != "" {
			unknown = true
			f.note(fmt.Sprintf("%q is not a known weapon, and was not used", strings.TrimSpace(phrase)))
		}
	}
	if unknown && !understood {
		return nil, fmt.Errorf("%q is not a known kind: use drone, missile, artillery, mortar or small arms, "+
			"or leave it empty", f.text["kind"])
	}
	slices.Sort(kinds)
	return slices.Compact(kinds), nil
}

func kindsOfPhrase(phrase string) ([]string, bool) {
	phrase = "_" + strings.ReplaceAll(misleading.ReplaceAllString(normalize(phrase), ""), " ", "_") + "_"
	for _, w := range weapons {
		for stem := range strings.FieldsSeq(w.stems) {
			if strings.Contains(phrase, "_"+stem) {
				return strings.Fields(w.kinds), true
			}
		}
	}
	return nil, false
}
