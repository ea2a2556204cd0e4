package report

import (
	"slices"
	"strings"

	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/treaty"
)

// SizeText states an event's size, which is its number of shots and other acts, such as "24 rounds, 1 strike" or
// "at least 17 rounds". It is empty if there are no acts.
func SizeText(w *messages.Catalogue, s events.Size) string {
	return AtLeast(w, s, strings.Join(sizeParts(w, s), ", "))
}

func sizeParts(w *messages.Catalogue, s events.Size) (parts []string) {
	keys := [...]string{"barrages.rounds", "size.strikes", "size.blasts", "size.other"}
	for i, n := range [...]int{s.Rounds, s.Strikes, s.Blasts, s.Other} {
		if n > 0 {
			parts = append(parts, w.Text(keys[i], messages.Args{"n": n}))
		}
	}
	return parts
}

// AtLeast puts "at least" before a text that states a size, if that size may be too low.
func AtLeast(w *messages.Catalogue, s events.Size, text string) string {
	if s.AtLeast == "" || s.Acts() == 0 {
		return text
	}
	return w.Text("size.atleast", messages.Args{"what": text})
}

// ShortfallSentence explains why counts may be too low. It is empty if there is no reason, or if a later version has
// sent an unknown one.
func ShortfallSentence(w *messages.Catalogue, why events.Shortfall) string {
	if key := "size.why." + string(why); w.Has(key) {
		return w.Text(key)
	}
	return ""
}

// WithSize appends the number of rounds and strikes, such as "24 rounds", to a text that counts events.
func WithSize(w *messages.Catalogue, text string, s events.Size) string {
	if s.BesideCount().Acts() == 0 {
		return text
	}
	return text + " · " + SizeText(w, s)
}

// PartyTotal states a party's number of breaches, and the rounds and strikes in them.
func PartyTotal(w *messages.Catalogue, a *treaty.Accord, t events.PartyTotals) string {
	count := w.Text("size.breaches", messages.Args{"n": t.Breaches()})
	if t.Presumed > 0 {
		count += " (" + w.Text("totals.presumed", messages.Args{"n": t.Presumed}) + ")"
	}
	return w.Text("barrages.count", messages.Args{"what": a.PartyName(w.Code, t.Party), "n": WithSize(w, count, t.Size)})
}

// statedSize returns an event's numbers of rounds, strikes and other acts. It returns zero for a single crossing or
// blast, whose title already implies the number.
func statedSize(e *events.Event) events.Size {
	if e.Status == events.Withdrawn || e.Size.Acts() == 1 && e.Size.Rounds+e.Size.Strikes == 0 {
		return events.Size{}
	}
	return e.Size
}

// SizeSentence states an event's number of rounds or strikes, and its period. It is empty if the title implies the
// number.
func SizeSentence(w *messages.Catalogue, e *events.Event) string {
	size := Capital(SizeText(w, statedSize(e)))
	if size == "" {
		return ""
	}
	acts := countedActs(e)
	clock := func(m events.Member) string { return m.Verdict.Time.Std().Format("15:04") }
	from, until := clock(acts[0]), clock(acts[len(acts)-1])
	text := w.Text("story.period", messages.Args{"what": size, "from": from, "until": until})
	if from == until {
		text = w.Text("story.at", messages.Args{"what": size, "time": from})
	}
	return sentences(text, furtherBlasts(w, e))
}

// countedActs returns the verdicts with the role and the outcome of an event's main verdict.
func countedActs(e *events.Event) []events.Member {
	lead := e.Member(e.Lead)
	return slices.DeleteFunc(slices.Clone(e.Members), func(m events.Member) bool {
		return m.Role != lead.Role || m.Verdict.Outcome != lead.Verdict.Outcome
	})
}

// furtherBlasts counts the blasts at a breach's firing position that accuse nobody. It is empty if there are none.
func furtherBlasts(w *messages.Catalogue, e *events.Event) string {
	n := len(countedActs(e))
	if e.Member(e.Lead).Role != events.RoleFire || e.Status != events.Breach || e.From.Verdicts <= n {
		return ""
	}
	return w.Text("story.more", messages.Args{"n": e.From.Verdicts - n})
}
