package report

import (
	"slices"

	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/publish/gazetteer"
	"truceline/treaty"
)

// Harm is the casualties and damage that were reported for one event. Verdict is the first verdict that has such
// a report. The harm is not part of that verdict.
type Harm struct {
	Verdict treaty.Hash `json:"verdict"`
	Time    treaty.Time `json:"time"`
	treaty.HarmCount
}

// EventHarm is like HarmSentence, but adds the place if the event's own story no longer names it.
func EventHarm(w *messages.Catalogue, places *gazetteer.List, e *events.Event) string {
	text := HarmSentence(w, e.Harm)
	if at, parted := e.PartedHit(); parted && text != "" {
		text += " " + w.Text("corrected.harm", messages.Args{"place": where(w, places, at)})
	}
	return text
}

// harmOfEvents returns the harm of the events that have any, oldest first.
func harmOfEvents(newestFirst []events.Event) (list []Harm) {
	for _, e := range slices.Backward(newestFirst) {
		if e.Harm == nil {
			continue
		}
		if count := e.Background.Harm; count != nil {
			m := e.Background.Reported
			list = append(list, Harm{m.ID, m.Verdict.Time, *count})
		}
	}
	return list
}

// harmCell describes one kind of harm, or returns "" if none was reported.
func harmCell(w *messages.Catalogue, c *treaty.HarmCount, kind int) string {
	least, most, confirmed := c.Least.Of(kind), c.Most.Of(kind), c.Confirmed.Of(kind)
	if most == nil {
		return ""
	}
	said := w.Text("harm.said", messages.Args{"least": int(*least), "most": int(*most)})
	if *least == *most {
		said = w.Text("harm.one", messages.Args{"n": int(*most)})
	}
	if confirmed == nil {
		return said
	}
	sure := w.Text("harm.confirmed", messages.Args{"n": int(*confirmed)})
	if *least == *most && *most == *confirmed {
		return sure
	}
	return sure + "; " + said
}

// HarmRows returns a name and a text for each kind of harm that was reported.
func HarmRows(w *messages.Catalogue, c *treaty.HarmCount) (out [][2]string) {
	for kind, name := range treaty.HarmKinds {
		if cell := harmCell(w, c, kind); cell != "" {
			out = append(out, [2]string{w.Text("harm." + name), cell})
		}
	}
	return out
}

// harm returns the section on harm, if any was reported.
func (r *Report) harm(w *messages.Catalogue) []Section {
	if len(r.Harm) == 0 {
		return nil
	}
	s := Section{Title: w.Text("harm"), Notes: []string{w.Text("harm.day")}, Head: []string{w.Text("verdict.time")}}
	for _, name := range treaty.HarmKinds {
		s.Head = append(s.Head, w.Text("harm."+name))
	}
	for i := range r.Harm {
		row := []string{Second(w, r.Harm[i].Time)}
		for kind := range treaty.HarmKinds {
			row = append(row, harmCell(w, &r.Harm[i].HarmCount, kind))
		}
		s.Rows = append(s.Rows, row)
	}
	return []Section{s}
}

// HarmNote names the reporting nations and their sources.
func HarmNote(w *messages.Catalogue, c *treaty.HarmCount, nations string) string {
	from := ""
	for _, s := range c.From {
		if from != "" {
			from += ", "
		}
		from += w.Text("harm.source." + string(s))
	}
	return w.Text("harm.note", messages.Args{"nations": nations, "from": from})
}
