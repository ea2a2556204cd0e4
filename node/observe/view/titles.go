package view

import (
	"truceline/internal/words"
	"truceline/treaty"
)

// FindingText returns a finding in a language, with the party's name for a breach.
func FindingText(lang *words.Words, a *treaty.Accord, f treaty.Finding, p treaty.Party) string {
	if f == treaty.Breach && a.Party(p) >= 0 {
		return lang.Text("outcome.by", words.Args{"party": a.PartyName(lang.Code, p)})
	}
	return lang.Text("outcome." + f.String())
}

// Title summarizes a verdict in a few words.
func Title(lang *words.Words, a *treaty.Accord, v *treaty.Verdict) string {
	if v.Withdrawn {
		return lang.Text("outcome." + v.Word())
	}
	if v.Basis == treaty.BasisPresumed {
		return lang.Text("outcome.presumed", words.Args{"party": a.PartyName(lang.Code, v.Party)})
	}
	return FindingText(lang, a, v.Outcome, v.Party)
}

// MarkExercise marks a text under an exercise accord. Rows and titles need the mark, since they are read in isolation.
func MarkExercise(lang *words.Words, a *treaty.Accord, text string) string {
	if a.Exercise {
		return lang.Text("exercise") + ": " + text
	}
	return text
}
