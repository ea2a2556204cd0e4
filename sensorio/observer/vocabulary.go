package observer

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"truceline/sensorio/internal/confidence"
	"truceline/treaty"
)

// An event class such as LAUNCH says that a weapon was fired at a place, and so accuses the party that holds that
// ground. A report therefore gets such a class only if every word of its description is on the lists below. For other
// classes, only the words next to the event's name must be listed, so that "water tank" is not taken for a vehicle.

// list splits a string at white space, and returns the set of its words.
func list(words string) map[string]bool {
	out := map[string]bool{}
	for _, w := range strings.Fields(words) {
		out[w] = true
	}
	return out
}

var (
	// neutralWords are words that count, describe or locate an event without changing what kind of event it is. Do not
	// add words that express doubt, the future or another cause.
	neutralWords = list(`a an the some several many few more another other this these those its their first second
		third fourth fifth next last single double triple multiple numerous about approximately approx around circa ca
		least very extremely loud louder heavy big large small huge massive strong powerful weak faint distant close
		nearby dull muffled bright short long medium light low high deafening audible consecutive simultaneous fresh
		secondary subsequent separate successive isolated rapid sporadic continuous intense automatic direct indirect
		aerial ground enemy hostile foreign opposing military armed armoured armored combat battle main fighting
		infantry tracked wheeled towed self propelled amphibious camouflaged moving stationary parked hidden burning
		green khaki black white grey gray red yellow orange leopard abrams one two three four five six seven eight nine
		ten eleven twelve thirteen fourteen fifteen sixteen seventeen eighteen nineteen twenty of was were is are been
		has have had just all both clearly confirmed definitely again each away km kilometre kilometer metre meter
		minute sound noise series number group column convoy pair movement presence sighting flash couple dozen hundred
		exchange total minimum maximum rumble echo concentration battery direction area side line position post
		checkpoint village town city outskirts road bridge river hill ridge forest wood tree treeline field farm mill
		church school station tower trench our us horizon sky air house building`)
	// `links` holds linking words, such as "from" and "near", that separate an event's name and its adjectives from the
	// rest of a sentence.
	links = list(`from to in into on onto at near towards toward over under above below behind beyond between inside
		outside across along through with and then after during as by against heard hear hearing saw see seen spotted
		observed noticed noted recorded detected found filmed assessed located coming came went crossing crossed moved
		driving drove approaching passing shooting there it we i which who followed preceded caused
		` + unsafeLinks)
	// arms are weapons and their ammunition.
	arms = list(`weapon arms fire firing fired gunfire rocket missile mortar artillery howitzer grenade gun cannon rifle
		machine shell shelling round munition ammunition ammo bomb warhead bullet ordnance mine hmg agl rpg atgm atgw spg
		sam manpads ied mlrs grad uragan smerch katyusha salvo volley mm cal calibre caliber sniper ballistic cruise torpedo
		launcher bmp ifv antiaircraft antitank origin type`)
	negations = list(`no none nor neither never nobody nothing without`)
	// peaceful lists the words that suggest that an explosion had a peaceful cause, or happened long ago.
	peaceful = list(`controlled deminer demining demined sapper eod disposal demolition quarry blasting firework thunder
		thunderstorm lightning training exercise drill rehearsal celebration celebratory wedding festival film salute
		old ago yesterday earlier previously rusty rusted former weeks months years`)
	// harmless lists the words that describe a vehicle as a wreck or a dummy.
	harmless = list(`wreck wreckage wrecked destroyed abandoned derelict scrap hull monument memorial museum toy decoy`)

	compass = regexp.MustCompile(`^(?:(?:north|south|east|west)+(?:ern|wards?)?|[nsew]{2,3})$`)
	// placeName matches capitalised words after a preposition of place.
	placeName = regexp.MustCompile(`\b(near|at|in|of|from|towards?|behind|beyond|over)(?: \p{Lu}[\p{Ll}'-]+)+`)
	// unplain matches wording that may mean something other than observed fire, even though each word is acceptable on
	// its own: symbols, odds such as "50-50", "was shot", "shots of the" (meaning photos), future events, and the
	// observations of other posts.
	unplain = regexp.MustCompile(`[^\pL\pN\s,;:.()!°–-]|^0 |\b(?:50.50|(?:was|were|been|is|are) shot|shots? of the|` +
		`to (?:launch|fire)|next launch|in \w+ minutes?|(?:an)?other post)\b`)
)

// unsafeLinks are linking words that may change the meaning of a report of fire, because they can introduce an
// alternative, a future event, an impact or another person's account.
const unsafeLinks = `or before while when for going hit hits hitting landed exploded not they he she`

// in reports whether the set of words contains w, or w without its plural "s".
func in(words map[string]bool, w string) bool { return words[w] || words[strings.TrimSuffix(w, "s")] }

// has reports whether any of the words is on a list.
func has(words []string, list map[string]bool) bool {
	return slices.ContainsFunc(words, func(w string) bool { return in(list, w) })
}

// isKnown reports whether the word w can stand beside an event's name, such as "launch", without changing its meaning.
func isKnown(w string) bool {
	return in(neutralWords, w) || in(arms, w) || links[w] && !slices.Contains(strings.Fields(unsafeLinks), w) ||
		len(w) == 1 || strings.ContainsAny(w, "0123456789") || compass.MatchString(w) || // model names, such as T-72
		strings.HasSuffix(w, "ian") && w != "civilian" // nationalities, such as Georgian
}

// allKnown reports whether each of the words either names an event class, or cannot change the meaning of such a name.
func allKnown(words []string) bool {
	for len(words) > 0 {
		rank, n := phraseAt(words)
		if rank < 0 && !isKnown(words[0]) {
			return false
		}
		words = words[n:]
	}
	return true
}

// isPlain reports whether a description consists only of words that cannot change the meaning of a report of fire.
func isPlain(description string) bool {
	text := confidence.Normal(placeName.ReplaceAllString(description, "$1"))
	return allKnown(wordsOf(text)) && !unplain.MatchString(text) && !strings.Contains(text, "undetermined")
}

// isLatin reports whether remarks use only ASCII letters. Remarks in other scripts may express doubt unnoticed, because
// only English words of doubt are recognised.
func isLatin(remarks string) bool {
	return !strings.ContainsFunc(remarks, func(c rune) bool { return unicode.IsLetter(c) && c > unicode.MaxASCII })
}

// isFire reports whether a class describes the firing of a weapon, as opposed to an impact or an object.
func isFire(c treaty.EventClass) bool {
	return c == treaty.ClassLaunch || c == treaty.ClassShot || c == treaty.ClassBurst || c == treaty.ClassMuzzleFlash
}

// endsIn reports whether the phrases found in a description name the firing of a weapon, and whether they name an
// impact. Negated phrases, such as "no launch", do not count.
func endsIn(mentions []mention) (fire, impact bool) {
	for _, m := range mentions {
		fire = fire || !m.denied && isFire(classes[m.rank].class)
		impact = impact || !m.denied && classes[m.rank].class == treaty.ClassImpact
	}
	return fire, impact
}

// affirmed removes from text the grammatical clauses that only rule out another event or cause. In "impact, no launch
// heard", the word "no" must not count as doubt about the impact.
func affirmed(text string) string {
	return strings.Join(slices.DeleteFunc(clauses(text), func(clause string) bool {
		words := wordsOf(clause)
		rest := slices.DeleteFunc(slices.Clone(words), func(w string) bool { return in(peaceful, w) })
		other := len(rest) < len(words) || len(mentionsIn(clause)) > 0
		rest = slices.DeleteFunc(rest, func(w string) bool { return w == "no" || w == "not" })
		return other && denied(words) == 0 && allKnown(rest)
	}), ",")
}

// altered reports whether the context may change the meaning of the phrase m, as "water" does for "tank". inPeace is
// true if the description suggests a peaceful cause or an old event. `wrecked` is true if the description suggests a
// wreck or a dummy.
func (m *mention) altered(inPeace, wrecked bool) bool {
	switch class := classes[m.rank].class; {
	case class == treaty.ClassUAV || class == treaty.ClassPerson || class == treaty.ClassUndetermined:
		return false
	case inPeace, class == treaty.ClassVehicle && wrecked:
		return true
	case class == treaty.ClassLaunch || m.word == "incoming": // "incoming drone" is not fire
		phrase := slices.Concat(m.before, m.after)
		thing := slices.ContainsFunc(mentionsIn(strings.Join(phrase, " ")), func(o mention) bool {
			c := classes[o.rank].class
			return c == treaty.ClassUAV || c == treaty.ClassVehicle || c == treaty.ClassPerson
		})
		return thing && !has(phrase, arms) || !allKnown(m.before) || !allKnown(m.after[:min(1, len(m.after))])
	}
	return !allKnown(m.before) || len(m.after) > 0 && m.after[0] == "of" && !allKnown(m.after)
}
