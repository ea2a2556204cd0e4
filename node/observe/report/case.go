package report

import (
	"bytes"
	"cmp"
	"html/template"
	"slices"
	"strings"

	"truceline/consensus/tally/consult"
	"truceline/internal/words"
	"truceline/treaty"
)

// Case is a consultation for those who answer in it: what happened, who has said what, and what follows by when.
type Case struct {
	ID       treaty.Hash
	Net      *treaty.Network
	Last     *treaty.Consultation // by the latest entry about it
	Breaches []CaseBreach         // that met its triggers, or those of the consultation that it continues
	Answers  []Answered           // all, oldest first
	// Continues is the consultation under the previous accord that this one continues, or zero.
	Continues treaty.Hash
	// Size is of the ledger that all of this was checked against, and Signed when the nations signed it.
	Size   uint64
	Signed string
	// Complete reports whether the folder proves that no entry is missing up to Signed.
	Complete bool
}

// CaseBreach is a breach behind a consultation. Latest is the verdict that has taken its place, or nil.
type CaseBreach struct {
	Judged
	Latest    *Judged
	Withdrawn bool
}

// Answered is a government's answer, and the ledger's time when it came. Late: no round ran then.
type Answered struct {
	Nation   treaty.Nation
	Answer   treaty.Answer
	Received treaty.Time
	Late     bool
	// Current reports whether it is the government's latest answer, and no later round has asked again.
	Current bool
}

// HTML writes the case as one page, which needs no other file.
//
// A folder verifies only with the exact page that its proofs yield. So a released layout must stay reproducible, as
// in casev1.go, when this one changes.
func (c *Case) HTML(w *words.Words) ([]byte, error) {
	title, withdrawn := c.title(w), 0
	for _, b := range c.Breaches {
		if b.Withdrawn {
			withdrawn++
		}
	}
	if withdrawn > 0 {
		title += ". " + w.Text("case.withdrawn", words.Args{"n": withdrawn, "of": len(c.Breaches)})
	}
	basis := w.Text("case.incomplete", words.Args{"time": w.Time(c.Last.LedgerTime.Std())})
	if c.Complete {
		basis = w.Text("case.complete", words.Args{"time": c.Signed})
	}
	sections := slices.Concat([]section{c.follows(w), c.breaches(w)}, c.answers(w), []section{c.check(w, basis)})
	front, err := FrontView{Front: c.front(w), Words: w, Accord: c.Net.Accord}.HTML("case")
	if err != nil {
		return nil, err
	}
	return c.render(w, title, fullStyle, front, sections)
}

// front counts the governments' answers and the breaches that stand.
func (c *Case) front(w *words.Words) *Front {
	f, n := &Front{Until: c.Last.LedgerTime}, c.counted()
	ballot := Ballot{
		ID: c.ID, Party: c.Last.Party, State: c.Last.State, Yes: n.Affirm - n.Leaving, Needed: c.Net.ToAffirm(),
		Deadline: c.Last.Full, Leaving: n.Leaving,
	}
	for _, a := range c.Answers {
		if a.Current && a.Answer.Stance == treaty.StanceReject {
			ballot.No++
		}
	}
	var acts []Act
	for _, b := range c.Breaches {
		v := cmp.Or(b.Latest, &b.Judged).Verdict
		if !b.Withdrawn && v.Outcome == treaty.Breach && c.Net.Accord.Party(v.Party) >= 0 {
			acts = append(acts, ActOf(v, nil))
		}
	}
	f.Ballots = []Ballot{ballot}
	f.count(w, c.Net.Accord, acts)
	return f
}

func (c *Case) render(w *words.Words, title, style string, front template.HTML, sections []section) ([]byte, error) {
	a := c.Net.Accord
	data := map[string]any{
		"Report": &Report{Network: a.Name, Exercise: a.Exercise}, "Words": w, "Style": template.CSS(style),
		"Links": false, "Title": title, "Notes": []string{w.Text("consultation.note")}, "Sections": sections,
		"Front": front,
	}
	var b bytes.Buffer
	err := page.Execute(&b, data)
	return b.Bytes(), err
}

func (c *Case) title(w *words.Words) string {
	return w.Text("consultation.about", words.Args{"party": c.party(w, c.Last.Party)}) + ": " +
		w.Text("state."+c.Last.State.String())
}

func (c *Case) party(w *words.Words, p treaty.Party) string { return c.Net.Accord.PartyName(w.Code, p) }

// countedWords says how many governments affirm now, apart from those that have taken their affirmation back.
func countedWords(w *words.Words, n consult.Counted, needed int) string {
	return countedAs(w, n, n.Affirm-n.Leaving, "held", needed)
}

func countedAs(w *words.Words, n consult.Counted, affirm int, leaving string, needed int) string {
	counted := []string{w.Text("consultation.needed", words.Args{"a": affirm, "needed": needed})}
	for _, more := range []struct {
		of string
		n  int
	}{
		{leaving, n.Leaving},
		{"pending", n.Pending},
		{"conditional", n.Conditional},
		{"without", n.Without},
		{"late", n.Late},
	} {
		if more.n > 0 {
			counted = append(counted, w.Text("consultation.more."+more.of, words.Args{"n": more.n}))
		}
	}
	return strings.Join(counted, "; ")
}

// follows is how far the governments are, and until when they can answer.
func (c *Case) follows(w *words.Words) section {
	return c.deadlines(w, countedWords(w, c.counted(), c.Net.ToAffirm()))
}

func (c *Case) counted() consult.Counted {
	stances := c.Last.Answers
	if !c.Net.Accord.Policy.RoundsBind() { // every answer counts as it comes, and not every one has an entry
		stances = nil
		for _, a := range c.Answers {
			if a.Current {
				stances = append(stances, treaty.GovernmentStance{Stance: a.Answer.Stance})
			}
		}
	}
	return consult.Count(stances, c.Last.LedgerTime)
}

func (c *Case) deadlines(w *words.Words, counted string) section {
	s := section{Title: w.Text("case.follows"), Notes: []string{w.Text("consultation.affirmed") + ": " + counted}}
	for _, d := range []struct {
		name string
		at   treaty.Time
	}{{"consultation.first", c.Last.First}, {"consultation.full", c.Last.Full}} {
		when := w.Text("consultation.passed")
		if d.at != 0 {
			when = w.Time(d.at.Std()) + " UTC"
		}
		s.Notes = append(s.Notes, w.Text(d.name)+": "+when)
	}
	return s
}

func (c *Case) breaches(w *words.Words) section {
	s := section{Title: w.Text("case.breaches"), Head: []string{
		w.Text("verdict.time"), w.Text("verdict.status"), w.Text("detail.where"), w.Text("report.clause"),
		w.Text("harm"), w.Text("verdict.title"),
	}}
	switch {
	case !c.Continues.IsZero():
		s.Notes = []string{w.Text("case.continues", words.Args{"id": c.Continues.Short()})}
	case len(c.Breaches) == 0:
		s.Notes = []string{w.Text("consultation.trigger") + ": " + w.Text("consultation.trigger.asked")}
	}
	for _, b := range c.Breaches {
		v := b.Verdict
		s.Rows = append(s.Rows, []string{
			second(w, v.Time), c.status(w, &b), FullPlaceName(w, nil, v.Position),
			clauseInWords(cmp.Or(b.Before, c.Net.Accord).In(w.Code), v.Clause), harmInWords(w, b.Harm), b.ID.Short(),
		})
	}
	return s
}

func (c *Case) status(w *words.Words, b *CaseBreach) string {
	switch {
	case b.Withdrawn:
		return w.Text("outcome.WITHDRAWN")
	case b.Latest == nil:
		return w.Text("case.stands", words.Args{"word": likelihood(w, b.Verdict.Outcome, b.Verdict.Likelihood)})
	}
	v := b.Latest.Verdict
	finding := w.Text("outcome." + v.Outcome.String())
	if v.Outcome == treaty.Breach {
		finding = w.Text("outcome.by", words.Args{"party": c.party(w, v.Party)})
	}
	return w.Text("case.superseded", words.Args{"id": b.Latest.ID.Short(), "finding": finding})
}

func clauseInWords(a *treaty.Accord, id treaty.ClauseID) string {
	if i := slices.IndexFunc(a.Clauses, func(x treaty.Clause) bool { return x.ID == id }); i >= 0 {
		return string(id) + " " + strings.Join(strings.Fields(a.Clauses[i].Text), " ")
	}
	return string(id)
}

func harmInWords(w *words.Words, c *treaty.HarmCount) string {
	if c == nil {
		return w.Text("case.unharmed")
	}
	var parts []string
	for _, row := range harmRows(w, c) {
		parts = append(parts, row[0]+": "+row[1]+".")
	}
	return strings.Join(append(parts, harmNote(w, c)), " ")
}

// answers returns a table with a row for every government, and one of the answers that count no more.
func (c *Case) answers(w *words.Words) []section {
	current := section{Title: w.Text("consultation.current"), Head: answerHead(w)}
	earlier := section{Title: w.Text("consultation.earlier"), Head: answerHead(w)}
	row := func(i int) []string {
		x := &c.Answers[i]
		m, _ := c.Net.Member(x.Nation)
		cells := c.answerRow(w, i, m.Name)
		if !x.Answer.Act.IsZero() {
			cells[1] += ". " + w.Text("consultation.act", words.Args{"text": x.Answer.Act.String()})
		}
		return cells
	}
	for _, m := range c.Net.Members() {
		i := slices.IndexFunc(c.Answers, func(x Answered) bool { return x.Current && x.Nation == m.Nation })
		if i < 0 {
			current.Rows = append(current.Rows, []string{m.Name, w.Text("consultation.silent"), "", ""})
			continue
		}
		current.Rows = append(current.Rows, row(i))
	}
	for i, x := range c.Answers {
		if !x.Current {
			earlier.Rows = append(earlier.Rows, row(i))
		}
	}
	if len(earlier.Rows) == 0 {
		return []section{current}
	}
	return []section{current, earlier}
}

func answerHead(w *words.Words) []string {
	return []string{w.Text("verdict.nation"), w.Text("case.answer"), w.Text("case.by"), w.Text("consultation.measures")}
}

func (c *Case) answerRow(w *words.Words, i int, nation string) []string {
	x := &c.Answers[i]
	a := &x.Answer
	said := []string{w.Text("stance." + a.Stance.String()), w.Text("mandate." + a.Mandate.String())}
	if a.Until != 0 {
		said = append(said, w.Text("consultation.until", words.Args{"time": w.Time(a.Until.Std())}))
	}
	said = append(said, w.Text("consultation.received", words.Args{"time": w.Time(x.Received.Std())}))
	if x.Late {
		said = append(said, w.Text("consultation.late"))
	}
	if slices.ContainsFunc(c.Answers[i+1:], func(y Answered) bool { return y.Nation == x.Nation }) {
		said = append(said, w.Text("consultation.replaced"))
	}
	by := slices.DeleteFunc([]string{a.Person, a.Office, a.Article}, func(s string) bool { return s == "" })
	measures := a.Measures
	if !a.Confidential.IsZero() {
		measures = strings.TrimSpace(measures + " " + w.Text("consultation.confidential"))
	}
	return []string{nation, strings.Join(said, "; "), strings.Join(by, ", "), measures}
}

func (c *Case) check(w *words.Words, basis string) section {
	return section{Title: w.Text("detail.check"), Notes: []string{
		basis, w.Text("case.check"), "truceline consultation verify FOLDER --policy founding.cbor", c.ID.String(),
	}}
}
