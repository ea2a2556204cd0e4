package report

import (
	"cmp"
	"slices"

	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/publish/standing"
	"truceline/treaty"
)

// Corrections states what has become of the breaches behind a consultation. The governments' answers count until the
// governments change them, so any text that shows the answers must show this too.
type Corrections struct {
	// Undone is true if no breach that counts for a trigger stands, and Unmet if too few do.
	Undone bool `json:"undone,omitempty"`
	Unmet  bool `json:"unmet,omitempty"`
	// Withdrawn counts the breaches that no longer stand: withdrawn, overturned, replaced or set aside.
	Withdrawn int `json:"withdrawn,omitempty"`
	// Unsourced is true if a breach stands, but has lost its sources.
	Unsourced bool `json:"unsourced,omitempty"`
}

// Text states the corrections to a consultation about the named party. It is empty if there are none.
func (c Corrections) Text(w *messages.Catalogue, party string) string {
	if c.Undone {
		return w.Text("corrected.undone")
	}
	var all []string
	if c.Withdrawn > 0 {
		all = append(all, w.Text("corrected.withdrawn", messages.Args{"n": c.Withdrawn}))
	}
	if c.Unmet {
		all = append(all, w.Text("corrected.unmet"))
	}
	if c.Unsourced {
		all = append(all, w.Text("corrected.unsourced.some", messages.Args{"party": party}))
	}
	return sentences(all...)
}

// unsourcedParties returns the parties against which a breach in the list has lost its sources.
func unsourcedParties(a *treaty.Accord, list []events.Event) (parties []treaty.Party) {
	for _, p := range a.Parties {
		if slices.ContainsFunc(list, func(e events.Event) bool { return e.Party == p.Code && e.Unsourced() }) {
			parties = append(parties, p.Code)
		}
	}
	return parties
}

// UnsourcedNote says whose totals include a breach that has lost its sources. It is empty if nobody's do.
func (f *PeriodSummary) UnsourcedNote(w *messages.Catalogue, a *treaty.Accord) (note string) {
	for _, p := range f.Unsourced {
		note = sentences(note, Corrections{Unsourced: true}.Text(w, a.PartyName(w.Code, p)))
	}
	return note
}

// EarlierNote says whom the corrections on the earlier days of the period's chart have cleared.
func (f *PeriodSummary) EarlierNote(w *messages.Catalogue, a *treaty.Accord) (note string) {
	for _, p := range f.CorrectedEarlier {
		note = sentences(note, w.Text("corrected.earlier", messages.Args{"party": a.PartyName(w.Code, p)}))
	}
	return note
}

// LatestCorrections returns the period's n latest corrections, and the latest for a party that those do not name.
func (f *PeriodSummary) LatestCorrections(n int) (latest []events.Correction) {
	for i, c := range f.Corrections {
		if i < n || !slices.ContainsFunc(latest, func(o events.Correction) bool { return o.Party == c.Party }) {
			latest = append(latest, c)
		}
	}
	return latest
}

// correctionNotes returns a paragraph for each correction of the period's figures.
func (f *PeriodSummary) correctionNotes(w *messages.Catalogue, a *treaty.Accord) (notes []string) {
	for _, c := range f.Corrections {
		notes = append(notes, CorrectionText(w, a, c))
	}
	if note := f.EarlierNote(w, a); note != "" {
		notes = append(notes, note)
	}
	return notes
}

// ChangeKey returns the key of the label for a verdict that another has superseded.
func ChangeKey(c standing.Change) string {
	if c == standing.Replaced {
		return "list.superseded"
	}
	return "list." + c.String()
}

// CorrectionText says who had been accused, when and how that changed, and what still stands. It words the correction
// for all pages, files, pictures and commands.
func CorrectionText(w *messages.Catalogue, a *treaty.Accord, c events.Correction) string {
	acts := func(s events.Size) messages.Args {
		if s.Other > 0 {
			return messages.Args{"what": w.Text("size.breaches", messages.Args{"n": s.Acts()})}
		}
		return messages.Args{"what": w.List(sizeParts(w, s))}
	}
	args := messages.Args{"time": w.Moment(c.At.Std()), "party": a.PartyName(w.Code, c.Party)}
	text := w.Text("corrected.by."+c.Change.String(), args, acts(c.Size))
	if c.Rest.Acts() > 0 {
		text += " " + w.Text("corrected.rest", acts(c.Rest))
	}
	return text
}

// CorrectionsText joins the texts of some corrections.
func CorrectionsText(w *messages.Catalogue, a *treaty.Accord, list []events.Correction) (text string) {
	for _, c := range list {
		text = sentences(text, CorrectionText(w, a, c))
	}
	return text
}

// correctionsIn returns the corrections of some events, each once, the latest first.
func correctionsIn(list []events.Event) (all []events.Correction) {
	for _, e := range list {
		all = append(all, e.Corrections...)
	}
	return LatestFirst(all)
}

// LatestFirst sorts corrections, and removes repetitions.
func LatestFirst(all []events.Correction) []events.Correction {
	slices.SortFunc(all, func(x, y events.Correction) int {
		return cmp.Or(cmp.Compare(y.At, x.At), treaty.CompareHash(x.Verdict, y.Verdict))
	})
	return slices.Compact(all)
}

// SumCorrections leaves one correction for each party and kind of change: the latest, with the size of all.
func SumCorrections(all []events.Correction) (sums []events.Correction) {
	counted := map[events.Correction]bool{}
	for _, c := range LatestFirst(all) {
		act := events.Correction{Party: c.Party, By: c.By} // each confirmation of a breach has the same
		if counted[act] {
			continue
		}
		counted[act] = true
		i := slices.IndexFunc(sums, func(s events.Correction) bool { return s.Party == c.Party && s.Change == c.Change })
		if i < 0 {
			sums = append(sums, c)
		} else {
			sums[i].Size, sums[i].Rest, sums[i].RestLead = sums[i].Size.Plus(c.Size), events.Size{}, treaty.Hash{}
		}
	}
	return sums
}
