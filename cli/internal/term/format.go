package term

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"truceline/internal/plain"
	"truceline/publish/events"
	"truceline/treaty"
)

// Count formats n with the noun `what`, adding "s" unless n is 1.
func Count(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return fmt.Sprintf("%d %ss", n, what)
}

// Percent formats a probability as a percentage.
func Percent(p treaty.PPM) string { return plain.Percent(p) }

// Finding formats a finding, with its party and clause, as one phrase.
func Finding(f treaty.Finding, p treaty.Party, clause treaty.ClauseID) string {
	return plain.Finding(f, p, clause)
}

// Outcome returns a verdict's finding as one phrase, or the word for a withdrawal.
func Outcome(v *treaty.Verdict) string {
	if v.Withdrawn {
		return v.Word()
	}
	if v.Basis == treaty.BasisPresumed {
		return Finding(v.Outcome, v.Party, v.Clause) + ", presumed"
	}
	if v.Basis == treaty.BasisInquiry {
		return Finding(v.Outcome, v.Party, v.Clause) + ", determined by inquiry"
	}
	return Finding(v.Outcome, v.Party, v.Clause)
}

// Basis returns the word for how a verdict was established: "measured", "presumed" or "inquiry". It returns a dash for
// a withdrawal.
func Basis(v *treaty.Verdict) string {
	if v.Withdrawn {
		return "-"
	}
	return v.Basis.String()
}

// BasisInWords is like Basis, with an explanation.
func BasisInWords(v *treaty.Verdict) string {
	if v.Withdrawn {
		return "-"
	}
	return events.ExplainBasis(v.Basis)
}

// Minute formats a time to the minute, in UTC.
func Minute(t treaty.Time) string { return t.Std().Format("2006-01-02 15:04") }

// Join formats trusted words, such as nation codes, as a list.
func Join[T ~string](words []T) string { return plain.List(words) }

// ExerciseMark returns " (EXERCISE)" if `yes` is true, and "" otherwise.
func ExerciseMark(yes bool) string {
	if yes {
		return " (EXERCISE)"
	}
	return ""
}

// NoticeWords describes a notice in one line.
func NoticeWords(n *treaty.Notice) string {
	s := n.Kind.String()
	if n.Party != "" {
		s += " of " + Printable(string(n.Party))
	}
	if n.Classes != 0 && n.Classes != n.Kind.Excusable() {
		s += " with " + strings.Trim(strings.ReplaceAll(fmt.Sprint(n.Classes.All()), " ", ", "), "[]")
	}
	if n.Area.RadiusM > 0 {
		s += fmt.Sprintf(" within %d m of %s", n.Area.RadiusM, n.Area.Centre)
	}
	if n.Zone != "" {
		s += " in " + Printable(n.Zone)
	}
	s += fmt.Sprintf(" from %s to %s", n.From, n.Until)
	if n.Zone == "" && n.Area.RadiusM == 0 {
		s += " on the whole line"
	}
	return s
}

// Folded wraps text into printable lines of at most width characters. It breaks at spaces, and splits longer words.
func Folded(text string, width int) (lines []string) {
	line := ""
	for word := range strings.FieldsSeq(Printable(text)) {
		if n := utf8.RuneCountInString(line); n > 0 && n+1+utf8.RuneCountInString(word) <= width {
			line += " " + word
			continue
		}
		if line != "" {
			lines = append(lines, line)
		}
		runes := []rune(word)
		for ; len(runes) > width; runes = runes[width:] {
			lines = append(lines, string(runes[:width]))
		}
		line = string(runes)
	}
	if line != "" {
		lines = append(lines, line)
	}
	return lines
}

// Dash returns Printable(s), or "-" if s is empty.
func Dash(s string) string {
	if s == "" {
		return "-"
	}
	return Printable(s)
}
