package observer

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"truceline/sensorio/internal/confidence"
	"truceline/treaty"
)

// classes maps phrases to event classes, in order of precedence: if a description has several phrases, the earliest
// entry wins. Inflected forms match too, such as "shots" for "shot". Class 0 marks a phrase that names no event
// although one of its words does, such as "launch site".
var classes = []struct {
	words string
	class treaty.EventClass
}{
	{"illumination", treaty.ClassIllumination},
	{"flare", treaty.ClassIllumination},
	{"muzzle flash", treaty.ClassMuzzleFlash},
	{"projectile", treaty.ClassProjectile},
	{"tracer", treaty.ClassProjectile},
	{"impact", treaty.ClassImpact},
	{"incoming", treaty.ClassImpact},
	{"crater", treaty.ClassImpact},
	{"outgoing", treaty.ClassLaunch},
	{"launch", treaty.ClassLaunch},
	{"airburst", treaty.ClassExplosion},
	{"air burst", treaty.ClassExplosion},
	{"explosion", treaty.ClassExplosion},
	{"burst", treaty.ClassBurst},
	{"shot", treaty.ClassShot},
	{"gunshot", treaty.ClassShot},
	{"uav", treaty.ClassUAV},
	{"drone", treaty.ClassUAV},
	{"quadcopter", treaty.ClassUAV},
	{"unmanned aerial vehicle", treaty.ClassUAV},
	{"unmanned aircraft", treaty.ClassUAV},
	{"vehicle", treaty.ClassVehicle},
	{"tank", treaty.ClassVehicle},
	{"multiple launch rocket system", treaty.ClassVehicle},
	{"mlrs", treaty.ClassVehicle},
	{"personnel carrier", treaty.ClassVehicle},
	{"apc", treaty.ClassVehicle},
	{"person", treaty.ClassPerson},
	{"personnel", treaty.ClassPerson},
	{"soldier", treaty.ClassPerson},
	{"undetermined", treaty.ClassUndetermined},
	{"launch site", 0},
	{"launch pad", 0},
	{"launch position", 0},
	{"launch tube", 0},
	{"launch vehicle", 0},
	{"flare stack", 0},
}

// phrases holds the words of each phrase in `classes`, at the same index.
var phrases = func() (out [][]string) {
	for _, c := range classes {
		out = append(out, strings.Fields(c.words))
	}
	return out
}()

// A mention is one occurrence, in an observer's description, of a phrase that names an event or a thing, such as
// "explosion" or "tank".
type mention struct {
	rank          int      // the phrase's index in `classes`
	word          string   // the first word of the phrase
	before, after []string // the neighbouring words, up to the nearest linking word such as "from"
	denied        bool
}

// maxNeighbours bounds how many words before and after a phrase such as "explosion" are kept as its context.
const maxNeighbours = 8

// mentionsIn finds the phrases in a text that name an event or a thing, such as "explosion" or "tank". The text must
// have been normalized with confidence.Normal.
func mentionsIn(text string) (out []mention) {
	for _, clause := range clauses(text) {
		words := wordsOf(clause)
		deniedFrom := denied(words)
		for i := 0; i < len(words); {
			rank, n := phraseAt(words[i:])
			if rank >= 0 && classes[rank].class != 0 {
				from, to := i, i+n
				for from > max(0, i-maxNeighbours) && !links[words[from-1]] {
					from--
				}
				for to < min(len(words), i+n+maxNeighbours) && !links[words[to]] {
					to++
				}
				out = append(out, mention{rank, words[i], words[from:i], words[i+n : to], i >= deniedFrom})
			}
			i += n
		}
	}
	return out
}

// clauses splits a text into grammatical clauses, at punctuation and at the word "but".
func clauses(text string) []string {
	return strings.FieldsFunc(strings.ReplaceAll(text, " but ", ","), func(c rune) bool {
		return strings.ContainsRune(",;:.()/!\n", c)
	})
}

// phraseAt finds the longest phrase in `classes` that matches the start of the given words. It returns the phrase's
// index and its number of words, or -1 and 1 if no phrase matches.
func phraseAt(words []string) (rank, n int) {
	rank, n = -1, 1
	for k, p := range phrases {
		last := len(p) - 1
		if len(words) <= last || !slices.Equal(words[:last], p[:last]) || rank >= 0 && len(p) <= n {
			continue
		}
		end, ok := strings.CutPrefix(words[last], p[last])
		if ok && slices.Contains([]string{"", "s", "es", "ed", "ing"}, end) {
			rank, n = k, len(p)
		}
	}
	return rank, n
}

var against = strings.NewReplacer("anti-", "anti", "anti ", "anti", "counter-", "counter", "counter ", "counter")

// wordsOf splits a text into words. "Anti-tank" is one word, and does not name a tank.
func wordsOf(s string) []string {
	s = against.Replace(s)
	return strings.FieldsFunc(s, func(c rune) bool { return !unicode.IsLetter(c) && !unicode.IsDigit(c) && c != '\'' })
}

// denied returns the index from which the words of a grammatical clause are negated. The word "not" negates the whole
// clause, so the result is 0. A word such as "no" or "without" negates from its own index onwards. If nothing is
// negated, the result is len(words).
func denied(words []string) int {
	for _, w := range words {
		if w == "not" || w == "cannot" || strings.HasSuffix(w, "n't") {
			return 0
		}
	}
	if i := slices.IndexFunc(words, func(w string) bool { return negations[w] }); i >= 0 {
		return i
	}
	return len(words)
}

var errSecondHand = errors.New("the report is second-hand or taken back: send only what the observer heard or saw")

// classOf returns the event class that an observer's description names. `doubted` is true if the description or the
// remarks express doubt. In that case the class is EXPLOSION or UNDETERMINED, which accuse nobody.
func classOf(description, remarks string) (class treaty.EventClass, doubted bool, err error) {
	if confidence.StanceOf(description) >= confidence.Hearsay || confidence.StanceOf(remarks) == confidence.Retracted {
		return 0, false, errSecondHand
	}
	text := confidence.Normal(description)
	all := mentionsIn(text)
	named := slices.DeleteFunc(slices.Clone(all), func(m mention) bool { return m.denied })
	switch {
	case len(named) == 0 && len(all) > 0:
		return 0, false, fmt.Errorf("%q describes an absence: report what was observed, or leave it out", description)
	case len(named) == 0 && strings.TrimSpace(description) != "":
		return 0, false, fmt.Errorf("%q names none of the classes: use the column what, or one of %s", description, strings.Join(classWords(), ", "))
	}
	text = affirmed(text)
	class, neutral := strongest(named, text)
	fire, impact := endsIn(append(named, mentionsIn(confidence.Normal(remarks))...))
	doubted = confidence.StanceOf(text) != confidence.Plain || confidence.StanceOf(remarks) != confidence.Plain
	if doubted || fire && impact || isFire(class) && !(isPlain(description) && isLatin(remarks)) {
		class = neutral
	}
	return class, doubted, nil
}

// strongest chooses a report's class from the events and things that its description names. It ignores a name whose
// meaning the context may change, as in "water tank", and returns the class of highest precedence among the remaining
// names. It also returns a fallback class for a report that expresses doubt: EXPLOSION if the description names an
// explosion, and otherwise UNDETERMINED.
func strongest(named []mention, text string) (class, neutral treaty.EventClass) {
	class, neutral = treaty.ClassUndetermined, treaty.ClassUndetermined
	best, words := len(classes), wordsOf(text)
	inPeace, wrecked := has(words, peaceful), has(words, harmless)
	for _, m := range named {
		if m.altered(inPeace, wrecked) {
			continue
		}
		if m.rank < best {
			best, class = m.rank, classes[m.rank].class
		}
		if classes[m.rank].class == treaty.ClassExplosion {
			neutral = treaty.ClassExplosion
		}
	}
	return class, neutral
}

// classWords returns the words that name a class.
func classWords() (names []string) {
	for _, c := range classes {
		if c.class != 0 {
			names = append(names, c.words)
		}
	}
	return names
}
