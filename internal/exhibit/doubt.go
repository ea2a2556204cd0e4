package exhibit

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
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

	confidenceValue = regexp.MustCompile(`\d+(?:[.,]\d+)? ?%?|\pL+`)
	percentage      = regexp.MustCompile(`\d+(?:[.,]\d+)? ?%`)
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
	for _, word := range wordsOf(text) {
		switch {
		case slices.Contains(confidenceNames, word):
			if len(slices.DeleteFunc(confidenceValue.FindAllString(text, -1), isLow)) == 0 {
				return true
			}
			// Remove this word for confidence before the text is searched for reservationStems below. Otherwise the
			// Ukrainian word "ймовірність" (probability) would match a stem that means "probably".
			text = strings.ReplaceAll(text, word, " ")
		case slices.Contains(reservationWords, word):
			return true
		}
	}
	return strings.Contains(text, "may be") ||
		slices.ContainsFunc(reservationStems, func(stem string) bool { return strings.Contains(text, stem) })
}

// readDoubt sets o.Doubtful, and appends the reasons for doubt to o.Note.
func (f *feature) readDoubt(o *Object, scale confidenceScale) {
	status, confidence := f.values[fieldStatus], f.values[fieldConfidence]
	o.Doubtful = hasReservation(o.Name) || hasReservation(o.Note) || scale.used && !scale.isHigh(confidence) ||
		status != "" && !scale.isHigh(status) && (!present.MatchString(normalize(status)) || hasReservation(status))
	notes := []string{o.Note, status, confidence}
	if scale.used && confidence == "" {
		notes = append(notes, "(no confidence given)")
	}
	for _, reason := range f.doubts {
		o.Doubtful, notes = true, append(notes, "("+reason+")")
	}
	o.Note = printable(strings.Join(slices.DeleteFunc(notes, func(s string) bool { return s == "" }), " "))
}
