package report

import (
	"strings"

	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/treaty"
)

// NoBreachHeadline returns the headline of a period in which no breach began. It is empty if the whole period was
// watched and quiet. Only then may a text say without a reservation that no breach was found.
func NoBreachHeadline(w *messages.Catalogue, a *treaty.Accord, k events.PeriodCoverage) string {
	switch continued := continuations(w, a, k); {
	case continued != nil:
		return strings.Join(continued, ". ")
	case k.IsBlank() && k.Uncovered > 0:
		return w.Text("known.uncovered.title")
	case k.IsBlank():
		return w.Text("known.unwatched.title")
	case k.Watched() < k.Hours:
		return w.Text("known.part", messages.Args{"a": k.Watched(), "of": k.Hours})
	case k.BlindKm > 0:
		return w.Text("known.blind")
	}
	return ""
}

// NoBreach returns a sentence on a day on which no breach began.
func NoBreach(w *messages.Catalogue, a *treaty.Accord, k events.PeriodCoverage) string {
	if text := NoBreachHeadline(w, a, k); text != "" {
		return text + "."
	}
	return w.Text("report.nobreach")
}

// continuations names the earlier breaches that reach into a period, without a full stop.
func continuations(w *messages.Catalogue, a *treaty.Accord, k events.PeriodCoverage) (texts []string) {
	for i, until := range k.Continued {
		if until != 0 {
			party := a.PartyName(w.Code, a.Parties[i].Code)
			texts = append(texts, w.Text("known.continued", messages.Args{"party": party, "time": until.Std().Format("15:04")}))
		}
	}
	return texts
}

// Gaps says when and where the line was not monitored in a period. It is empty if no gap is known.
func Gaps(w *messages.Catalogue, k events.PeriodCoverage) (text string) {
	if k.Unwatched > 0 {
		text = w.Text("known.unwatched", messages.Args{"n": k.Unwatched})
	}
	if k.Uncovered > 0 {
		text = sentences(text, w.Text("known.uncovered", messages.Args{"n": k.Uncovered}))
	}
	if k.BlindKm > 0 {
		text = sentences(text, w.Text("totals.blind", messages.Args{"km": k.BlindKm}))
	}
	return text
}

// Reservations returns what must stand beside a period's totals: the gaps, and the earlier breaches that reach into it.
// It omits what Silence states, if no breach began in the period.
func Reservations(w *messages.Catalogue, a *treaty.Accord, t *events.Totals) string {
	if t.IsBlank() && t.Breaches() == 0 {
		return w.Text("known.nothing")
	}
	if continued := continuations(w, a, t.PeriodCoverage); continued != nil && t.Breaches() > 0 {
		return sentences(strings.Join(continued, ". ")+".", Gaps(w, t.PeriodCoverage))
	}
	return Gaps(w, t.PeriodCoverage)
}

// known returns what is known of the report's day beside its events.
func (r *Report) known() events.PeriodCoverage {
	if r.Front == nil {
		return events.PeriodCoverage{}
	}
	return r.Front.Totals.PeriodCoverage
}

// quarters formats a count of the day `ago` days before the report's. A day that was not monitored has no zero.
func (r *Report) quarters(w *messages.Catalogue, n, ago int) string {
	if f := r.Front; n == 0 && f != nil && ago < len(f.Known) && f.Known[len(f.Known)-1-ago].IsBlank() {
		return "–"
	}
	return number(w, n)
}
