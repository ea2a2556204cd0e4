package confidence

import (
	"regexp"
	"strings"
)

// A Stance is the degree to which the author of an English text vouches for it. A higher value is a weaker report.
type Stance int

// The stances, from the strongest to the weakest.
const (
	Plain     Stance = iota
	Doubted          // the author hedges, partly denies or only predicts the event, or calls it a test
	Hearsay          // the author repeats what somebody else saw or heard
	Retracted        // the author withdraws the report
)

// phrases compiles a list of patterns, separated by white space, into one regular expression that matches any of them
// as whole words. An underscore in a pattern stands for a space.
func phrases(list string) *regexp.Regexp {
	alternatives := strings.Join(strings.Fields(list), "|")
	return regexp.MustCompile(`\b(?:` + strings.ReplaceAll(alternatives, "_", `[\s_-]+`) + `)\b`)
}

var (
	retracted = phrases(`false_(?:alarm|positive|report|detection)s? disregard\w* ignore cancel\w* retract\w* in_error`)
	hearsay   = phrases(`reportedly alleged\w* rumou?r\w* hearsay second_?hand according told tells?_(?:us|me) said says claim\w*
		informed heard_(?:that|about|of) reported_by reports?_(?:of|from) social_media telegram
		(?:local|resident|villager|civilian|farmer|witness|source)\w*_(?:report|heard|saw|state|mention)\w*
		(?:per|from|by)_(?:an?_|the_)?(?:local|resident|villager|witness|witnesse)s?`)
	doubted = phrases(`possibl[ey] poss probabl[ey] prob (?:un)?likely maybe perhaps may might could would suspect\w* susp
		presum\w* assum\w* suppos\w* apparent\w* seem\w* appear(?:s|ed)?_to believ\w* think\w* thought guess\w* potential\w*
		like resembl\w* similar doubt\w* unsure uncertain unclear unconfirmed unverified tentative
		questionable unreliable invalid unable impossible (?:hard|difficult)_to whether either if tbc reported
		to_be_confirmed low_confidence false mistak\w* wrong error correction turned_out actually den(?:y|ie[sd])
		no not cannot \w+n't never none neither nor nothing nobody
		predict\w* expect\w* forecast\w* anticipat\w* imminent will about_to planned prepar\w* warning threat risk
		tests? testing exercises? drills? training practice simulat\w* dummy`)
	// aside matches phrases that contain words of doubt, but do not question the event itself.
	aside = phrases(`no_(?:casualties|injuries|damage|markings|insignia|lights|plates) not_moving
		(?:unknown|undetermined|unidentified)_(?:weapons?|type|calib\w+) n/k non_government not_government`)
)

// Normal returns text in lower case, with plain apostrophes, and without remarks such as "no casualties".
func Normal(text string) string {
	return aside.ReplaceAllString(strings.ToLower(strings.ReplaceAll(text, "’", "'")), " ")
}

// StanceOf returns how firmly the author of a text vouches for it. If the text signals several stances, the weakest
// wins. StanceOf only looks for known English words, so the result Plain does not prove that the author is sure.
func StanceOf(text string) Stance {
	if text == "" {
		return Plain
	}
	text = strings.ReplaceAll(Normal(text), "_", " ")
	switch {
	case retracted.MatchString(text):
		return Retracted
	case hearsay.MatchString(text):
		return Hearsay
	case doubted.MatchString(text) || strings.Contains(text, "?"):
		return Doubted
	}
	return Plain
}
