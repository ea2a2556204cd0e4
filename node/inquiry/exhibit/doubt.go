package exhibit

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Analysts express doubt in countless ways. So a confidence or status column counts as doubtful unless its value is
// known to mean certainty. That rule would not work for free text, so free text is searched for common words of doubt
// in the six supported languages.

var confidenceNames = strings.Fields(`
	confidence conf certainty probability prob likelihood reliability score впевненість упевненість
	достовірність ймовірність імовірність вірогідність уверенность достоверность вероятность confiance
	certitude probabilité konfidenz sicherheit wahrscheinlichkeit pewność prawdopodobieństwo`)

// highConfidence is the least probability that counts as certain.
const highConfidence = 0.9

var (
	certain = whole(`(?:very|дуже|очень|très|sehr|bardzo)?(?:high|certain|sure|definite|confirmed|verified|yes|true|` +
		`висок(?:а|ий)|підтверджен(?:о|а|ий)|точно|так|высок(?:ая|ий)|подтвержд[её]н[оа]?|да|` +
		`élevée?|haute|certaine|confirmée?|oui|hoch|sicher|bestätigt|ja|wysok[ai]|pewn[eay]|potwierdzon[eay]|tak)` +
		`(?:confidence)?`)
	// `present` matches the words by which a status column describes a weapon as real and intact.
	present = whole(`active|operational|deployed|present|intact|firing|emplaced|dugin|camouflaged|parked|moving|` +
		`(?:in)?(?:firing)?position|observed|seen|new|активн(?:а|ий|ая|ый)|діюч(?:а|ий)|напозиції|напозиции|` +
		`actif|opérationnel|aktiv|einsatzbereit|aktywn[ay]`)
	denial = whole(`|no|none|false|0|ні|нет|non|nein|nie`)

	// These two lists express doubt. reservationStems count anywhere in a text, and reservationWords only as whole
	// words.
	reservationStems = strings.Fields(`
		? decoy dummy mock possibl probabl likely suspect uncertain unconfirmed destroyed wreck burn
		unverified unclear unsure doubtful maybe perhaps presum apparent tentativ potential alleged
		inflatable макет муляж мовірн вірогідн можлив мабуть схож начебто сумнів непідтвер знищ згоріл
		хибн вероятн возможн предполож похож якобы сомн неподтв уничтож сгорел ложн leurre peut-être présum
		incertain détruit attrappe wahrscheinlich vermutlich möglich mutmaßlich unbestätigt unsicher
		zerstört prawdopodobn możliw przypuszcz niepewn niepotwierdz makieta atrapa zniszcz`)
	reservationWords = strings.Fields("not low doubt poss prob fake might could не pas nicht nie")

	// verificationStems begin the words that a refusal turns into a doubt, as in "Verified: no".
	verificationStems = strings.Fields(`verif confirm valid підтвердж перевір подтвержд провер vérifi bestätig
		potwierdz zweryfik`)
	refusal = whole(`no|n|none|false|0|pending|unknown|ні|нет|non|nein|nie`)
	// lowGrade matches a value of a confidence that is not high, and filler the words between a name and its value.
	lowGrade = whole(`\d.*|med|medium|moderate|fair|poor|weak|unknown|середня|низька|средняя|низкая|moyenne|faible|` +
		`mittel|gering|niedrig|średnia|niska|[:=]`)
	filler = whole(`[:=]|level|score|status|is|was|of|very|дуже|очень|très|sehr|bardzo`)
	// harmless matches what expresses no doubt outside a note, as in "cloud: 10 %" or "priority: low".
	harmless = regexp.MustCompile(`(?i)\w+://\S+|%|\blow\b|\bdo not\b|\bnot (?:for|applicable)\b`)

	leadingNumber = regexp.MustCompile(`^\d+(?:[.,]\d+)?(?: ?%)?`)
	percentage    = regexp.MustCompile(`\d+(?:[.,]\d+)? ?%`)
)

// A confidenceScale describes how the confidence values in one map layer or table are to be read.
type confidenceScale struct {
	used bool
	// oneIsCertain is true if the other values or the column's name show that 1 means certainty (a probability or a
	// flag), and is not the lowest grade of a scale.
	oneIsCertain bool
}

func scaleOf(features []feature) (s confidenceScale) {
	graded := false
	for i := range features {
		text := features[i].values[fieldConfidence]
		value := parseNumber(text)
		s.used, graded = s.used || text != "", graded || value > 1
		s.oneIsCertain = s.oneIsCertain || value > 0 && value < 1 || features[i].units[fieldConfidence] != ""
	}
	s.oneIsCertain = s.oneIsCertain && !graded
	return s
}

// isHigh reports whether a confidence is known to be high.
func (s confidenceScale) isHigh(text string) bool {
	number, isPercent := strings.CutSuffix(text, "%")
	switch value := parseNumber(number); {
	case text == "1":
		return s.oneIsCertain
	case isPercent || value > 1:
		return value >= 100*highConfidence && value <= 100
	case value >= highConfidence:
		return true
	}
	return !strings.Contains(text, "?") && certain.MatchString(normalize(text))
}

func wordsOf(text string) []string {
	return strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return !unicode.IsLetter(r) })
}

// namesConfidence reports whether a column's name contains a word for confidence, as "class_conf (0-1)" does.
func namesConfidence(name string) bool {
	return slices.ContainsFunc(wordsOf(name), func(word string) bool {
		return slices.Contains(confidenceNames, word) || strings.Contains(word, "confidence")
	})
}

// hasReservation reports whether free text expresses doubt.
func hasReservation(text string) bool {
	var unknown confidenceScale
	isLow := func(value string) bool { return !unknown.isHigh(strings.TrimSpace(value)) }
	if strings.Contains(text, "%") && slices.ContainsFunc(percentage.FindAllString(text, -1), isLow) {
		return true
	}
	text = strings.ToLower(text)
	tokens := tokensOf(text)
	for i, word := range tokens {
		switch {
		case slices.Contains(confidenceNames, word):
			if !statesHigh(tokens[:i], tokens[i+1:]) {
				return true
			}
			// Remove this word for confidence before the text is searched for reservationStems below. Otherwise the
			// Ukrainian word "ймовірність" (probability) would match a stem that means "probably".
			text = strings.ReplaceAll(text, word, " ")
		case slices.Contains(reservationWords, word), labelsDoubt(word, tokens[i+1:]):
			return true
		}
	}
	return strings.Contains(text, "may be") ||
		slices.ContainsFunc(reservationStems, func(stem string) bool { return strings.Contains(text, stem) })
}

// tokensOf returns the words and numbers of a text, and the punctuation that joins or separates a name and a value.
func tokensOf(text string) (tokens []string) {
	for text != "" {
		r, size := utf8.DecodeRuneInString(text)
		switch {
		case unicode.IsLetter(r):
			size = len(text) - len(strings.TrimLeftFunc(text, unicode.IsLetter))
		case r >= '0' && r <= '9':
			size = len(leadingNumber.FindString(text[:min(len(text), 32)]))
		case !strings.ContainsRune(":=.,;<", r):
			text = text[size:]
			continue
		}
		tokens, text = append(tokens, text[:size]), text[size:]
	}
	return tokens
}

func namesVerification(word string) bool {
	word = strings.TrimPrefix(word, "is")
	return word == "real" || word == "certain" ||
		slices.ContainsFunc(verificationStems, func(stem string) bool { return strings.HasPrefix(word, stem) })
}

// valueIn returns the first of the tokens after a name that can be its value.
func valueIn(after []string) string {
	for _, word := range after[:min(len(after), 5)] {
		if !filler.MatchString(word) {
			return word
		}
	}
	return ""
}

// statesHigh reports whether the tokens around a word for confidence give it a high value, as in "confidence: 0.95" or
// "high confidence". A bare number before the word belongs to something else, as in "object 95 confidence 0.3".
func statesHigh(before, after []string) bool {
	var unknown confidenceScale
	if value := valueIn(after); unknown.isHigh(value) || lowGrade.MatchString(value) {
		return unknown.isHigh(value)
	}
	if len(before) == 0 || len(after) > 0 && lowGrade.MatchString(after[0]) {
		return false
	}
	last := before[len(before)-1]
	return unknown.isHigh(last) && !(parseNumber(last) > 1)
}

// labelsDoubt reports whether a word and the tokens after it read like "verified no" or "status: abandoned".
func labelsDoubt(word string, after []string) bool {
	if namesVerification(word) {
		return refusal.MatchString(valueIn(after))
	}
	if len(after) < 2 || after[0] != ":" && after[0] != "=" || !fieldNames[fieldStatus].MatchString(word) {
		return false
	}
	for n := 2; n <= min(len(after), 4); n++ { // a status has up to three words
		if isPresent(strings.Join(after[1:n], " "), confidenceScale{}) {
			return false
		}
	}
	return true
}

// isPresent reports whether a status is known to describe a real and intact weapon.
func isPresent(status string, scale confidenceScale) bool {
	return scale.isHigh(status) || present.MatchString(normalize(status)) && !strings.Contains(status, "?")
}

// asideDoubts reports whether an attribute without a known meaning expresses doubt, as "FieldVerified: no" and
// "analyst: probably a decoy" do.
func asideDoubts(a Metadata) bool {
	if hasReservation(a.Value) {
		return hasReservation(harmless.ReplaceAllString(a.Value, " "))
	}
	return refusal.MatchString(normalize(a.Value)) &&
		slices.ContainsFunc(wordsOf(camelCase.ReplaceAllString(a.Name, "$1 $2")), namesVerification)
}

// readDoubt sets o.Doubtful, and appends the reasons for doubt and the inexact dates to o.Note.
func (d *Description) readDoubt(f *feature, o *Object, scale confidenceScale) {
	status, confidence, doubts := f.values[fieldStatus], f.values[fieldConfidence], slices.Clone(f.doubts)
	if scale.used && confidence == "" {
		doubts = append(doubts, "no confidence given")
	}
	for _, name := range f.groups {
		if hasReservation(name) {
			doubts = append(doubts, "in "+name)
		}
	}
	for _, a := range f.asides {
		if asideDoubts(a) {
			doubts = append(doubts, a.Name+": "+a.Value)
		}
	}
	name := cmp.Or(f.values[fieldName], o.Name)
	o.Doubtful = len(doubts) > 0 || hasReservation(name) || hasReservation(o.Note) ||
		scale.used && !scale.isHigh(confidence) || status != "" && !isPresent(status, scale)

	notes := []string{f.popup}
	if name != o.Name { // the name was shortened
		notes = append(notes, name)
	}
	for _, text := range []string{o.Note, status, confidence} {
		if !f.popupShows(text) {
			notes = append(notes, text)
		}
	}
	for _, reason := range slices.Compact(slices.Concat(doubts, f.dates)) {
		if !f.popupShows(strings.TrimPrefix(reason, "dated ")) {
			notes = append(notes, "("+reason+")")
		}
	}
	d.setNote(o, strings.Join(notes, " "))
}

// popupShows reports whether the popup has every word of a text, which the note then need not repeat.
func (f *feature) popupShows(text string) bool {
	isNew := func(word string) bool { return !strings.Contains(f.popup, word) }
	return !slices.ContainsFunc(strings.Fields(text), isNew)
}

// setNote stores an object's note. If the note must be cut, the object is doubtful, because the officer cannot see
// whether the rest has a reservation.
func (d *Description) setNote(o *Object, note string) {
	limit := maxNote
	if d.noteBytes > maxNoteBytes {
		limit = maxText
	}
	if note = strings.TrimSpace(note); utf8.RuneCountInString(note) > limit {
		o.Doubtful, note = true, "(too long to show: read it in the file) "+note
	}
	o.Note = printableUpTo(note, limit)
	d.noteBytes += len(o.Note)
}
