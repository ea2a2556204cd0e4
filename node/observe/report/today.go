package report

import (
	"fmt"
	"strings"
	"time"

	"truceline/internal/words"
	"truceline/treaty"
)

// Today is what a reader wants to know first: whether the accord was broken today, the last time by whom, where and how
// surely, what the governments do about it until when, and where fire could have gone unheard. The observers' page says
// the same by web/today.js, from verdicts that it has verified; a test holds the two together.
type Today struct {
	Net *treaty.Network
	// Time is the ledger's, whose day in UTC is today.
	Time treaty.Time
	// Breaches are those of today and yesterday that stand, newest act first. More says that there are more than these.
	Breaches []Judged
	More     bool
	// Last is the last breach that stands, of whatever day; nil: there is none.
	Last          *Judged
	Consultations []Consultation // those that wait for answers, or have led to something
	// Heard is in how many percent of the hours and places of HeardDay fire would have been found, as the nations say;
	// below 0: they have not said it yet.
	Heard    int
	HeardDay treaty.Time
}

// Sentence is one of them. About is the verdict or consultation that it speaks of, or zero.
type Sentence struct {
	Text  string
	About treaty.Hash
}

// Sentences are all of them in a reader's language; none before anything is final.
func (d *Today) Sentences(w *words.Words) (out []Sentence) {
	if d.Time == 0 {
		return nil
	}
	out = append(out, Sentence{Text: d.counts(w)})
	if d.Last != nil {
		v := d.Last.Verdict
		party := string(v.Party)
		if i := d.Net.Accord.Party(v.Party); i >= 0 {
			party = d.Net.Accord.Parties[i].Name
		}
		out = append(out,
			Sentence{w.Text("today.last", words.Args{
				"party": party, "what": w.Text("class." + v.Class.String()), "place": InWords(w, d.Net.Accord, v),
				"time": w.Time(v.Time.Std()),
			}), d.Last.ID},
			Sentence{Text: d.sure(w, v)})
	}
	for i := range d.Consultations {
		out = append(out, d.Consultations[i].sentence(w))
	}
	if len(d.Consultations) == 0 {
		out = append(out, Sentence{Text: w.Text("today.consultation.none")})
	}
	heard := w.Text("today.heard.none")
	if d.Heard >= 0 {
		heard = w.Text("today.heard", words.Args{"day": w.Day(d.HeardDay.Std()), "part": d.Heard})
	}
	return append(out, Sentence{Text: heard})
}

// counts compares today with yesterday.
func (d *Today) counts(w *words.Words) string {
	today, by := d.Time.Std().Truncate(24*time.Hour), map[treaty.Party]int{}
	if d.More {
		return w.Text("today.many", words.Args{"n": len(d.Breaches), "day": w.Day(today.AddDate(0, 0, -1))})
	}
	n := 0
	for _, b := range d.Breaches {
		if !b.Verdict.Time.Std().Before(today) {
			by[b.Verdict.Party]++
			n++
		}
	}
	args := words.Args{"day": w.Day(today), "n": n, "before": len(d.Breaches) - n}
	if n == 0 {
		return w.Text("today.counts", args)
	}
	var who []string
	for _, p := range d.Net.Accord.Parties {
		who = append(who, w.Text("barrages.count", words.Args{"what": p.Name, "n": by[p.Code]}))
	}
	args["who"] = strings.Join(who, ", ")
	return w.Text("today.counts.by", args)
}

// sure says how sure the nations are of a breach, who says something else, and how many had not answered.
func (d *Today) sure(w *words.Words, v *treaty.Verdict) string {
	var others []string
	for _, x := range v.Dissents {
		name := string(x.Nation)
		for _, m := range d.Net.Members() {
			if m.Nation == x.Nation {
				name = m.Name
			}
		}
		others = append(others, name)
	}
	if len(others) == 0 {
		others = []string{w.Text("none")}
	}
	return w.Text("today.sure", words.Args{
		"word": w.Text("likelihood." + treaty.Likelihood(v.Likelihood)), "percent": percent(w, v.Likelihood),
		"n": len(v.Attesters), "of": d.Net.N,
	}) + " " + w.Text("today.others", words.Args{"nations": strings.Join(others, ", "), "silent": len(v.Missing)})
}

// sentence says what the governments do, and until when they can.
func (c *Consultation) sentence(w *words.Words) Sentence {
	key := "today.consultation"
	switch c.State {
	case treaty.ConsultationOpen:
		key += ".open"
	case treaty.ConsultationAffirmed:
		key += ".affirmed"
	}
	text := w.Text(key, words.Args{
		"party": c.Name, "state": w.Text("state." + c.State.String()), "a": c.Affirmed - c.Leaving,
		"needed": c.ToAffirm, "until": c.until(w),
	})
	if c.Leaving > 0 {
		text += " " + w.Text("consultation.held", words.Args{"n": c.Leaving})
	}
	return Sentence{text, c.ID}
}

// InWords says where an act was: the nearest town, the stretch of the line, and how far from the line.
func InWords(w *words.Words, a *treaty.Accord, v *treaty.Verdict) string {
	place := Near(w, v.Position)
	if place == "" {
		place = Place(v.Position)
	}
	mm, ok := a.FromLine(v.Position, v.Time)
	if !ok {
		return place
	}
	args := words.Args{"place": place, "km": decimal(w, fmt.Sprintf("%.1f", float64(mm)/1e6))}
	if s := a.StretchOf(v.Position, v.Time); s >= 0 {
		args["stretch"] = a.Stretches[s].ID
		return w.Text("place.stretch", args)
	}
	return w.Text("place.line", args)
}

// decimal writes a number with the decimal comma of the languages that have one.
func decimal(w *words.Words, n string) string {
	if w.Text("csv.separator") == ";" {
		return strings.Replace(n, ".", ",", 1)
	}
	return n
}

// percent cuts a likelihood off to tenths of a percent, as in the summary that the nations sign.
func percent(w *words.Words, p treaty.PPM) string {
	return decimal(w, fmt.Sprintf("%d.%d", p/10_000, p/1_000%10)) + "\u00a0%"
}
