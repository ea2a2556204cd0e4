package report

import (
	"unicode"
	"unicode/utf8"

	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/publish/incursiontext"
	"truceline/treaty"
)

// FindingText returns a finding in a language, with the party's name for a breach.
func FindingText(lang *messages.Catalogue, a *treaty.Accord, f treaty.Finding, p treaty.Party) string {
	if f == treaty.Breach && a.Party(p) >= 0 {
		return lang.Text("outcome.by", messages.Args{"party": a.PartyName(lang.Code, p)})
	}
	return lang.Text("outcome." + f.String())
}

// Title summarizes a verdict in a few words.
func Title(lang *messages.Catalogue, a *treaty.Accord, v *treaty.Verdict) string {
	if v.Withdrawn {
		return lang.Text("outcome." + v.Word())
	}
	if v.Basis == treaty.BasisPresumed {
		return lang.Text("outcome.presumed", messages.Args{"party": a.PartyName(lang.Code, v.Party)})
	}
	finding := FindingText(lang, a, v.Outcome, v.Party)
	if v.Basis == treaty.BasisInquiry {
		return lang.Text("outcome.inquiry", messages.Args{"finding": finding})
	}
	return finding
}

// ClassText names the class of a verdict's act. An explosion that was not shown to be weapon fire gets a neutral name
// instead of a weapon's.
func ClassText(lang *messages.Catalogue, v *treaty.Verdict) string {
	switch {
	case events.GroundRole(v) != "":
		return incursiontext.Name(lang, v)
	case IsAirDefence(v):
		return lang.Text("class.defence")
	case !events.IsBlast(v):
		return lang.Text("class." + events.ClassOf(v).String())
	}
	return lang.Text(BlastKey(v.Class))
}

// BlastKey returns the message that names an explosion of a class, if it was not shown to be weapon fire.
func BlastKey(c treaty.EventClass) string {
	if KindOf(c) == "small_arms" {
		return "class.bang"
	}
	return "class.blast"
}

// BasisText states whether a verdict was measured, presumed or determined by inquiry. It is empty for a withdrawal.
func BasisText(lang *messages.Catalogue, v *treaty.Verdict) string {
	if v.Withdrawn {
		return ""
	}
	return lang.Text("basis." + v.Basis.String())
}

// ShowsLikelihood reports whether a text or a table may state a verdict's likelihood. That of an INCONCLUSIVE may refer
// either to a breach or to its absence, and an inquiry computes none. That of a presumed breach refers to the strike's
// origin, but readers would take it for the party's guilt.
func ShowsLikelihood(v *treaty.Verdict) bool {
	return v.Outcome != treaty.Inconclusive && v.Basis == treaty.BasisMeasured
}

// MarkExercise prefixes a text with the word for "exercise" if the accord is an exercise. Rows and titles need the
// mark, since they may be read without their page.
func MarkExercise(lang *messages.Catalogue, a *treaty.Accord, text string) string {
	if a.Exercise {
		return lang.Text("exercise") + ": " + text
	}
	return text
}

// LikelihoodText returns a finding's likelihood in words and as a percentage. It is empty for an INCONCLUSIVE.
func LikelihoodText(lang *messages.Catalogue, f treaty.Finding, p treaty.PPM) string {
	if f == treaty.Inconclusive {
		return ""
	}
	return lang.Text("likelihood."+treaty.Likelihood(p)) + " (" + percent(lang, p) + ")"
}

// Second formats a time to the second.
func Second(lang *messages.Catalogue, t treaty.Time) string {
	return lang.Day(t.Std()) + " " + t.Std().Format("15:04:05")
}

// Capital returns a text with its first letter in upper case.
func Capital(s string) string {
	first, size := utf8.DecodeRuneInString(s)
	if size == 0 {
		return s
	}
	return string(unicode.ToUpper(first)) + s[size:]
}
