package report

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"truceline/internal/messages"
	"truceline/treaty"
)

// Section is a table of the report with its title and notes, in a reader's language.
type Section struct {
	Title string
	Notes []string
	Head  []string
	Rows  [][]string
	// Numbers is the number of trailing columns that hold numbers.
	Numbers int
}

// Right reports whether a column holds numbers.
func (s Section) Right(column int) bool { return column >= len(s.Head)-s.Numbers }

// Heading returns the title, and the notes on the checkpoint.
func (r *Report) Heading(w *messages.Catalogue) (title string, notes []string) {
	notes = []string{w.Text("report.basis",
		messages.Args{"size": r.Size, "root": r.Root, "time": w.Moment(r.LedgerTime.Std())})}
	if b := r.Before; b != nil {
		notes = append(notes, w.Text("report.basis.before",
			messages.Args{"accord": b.Accord.Short(), "size": b.Size, "root": b.Root}))
	}
	if r.Open {
		notes = append(notes, w.Text("report.open"))
	}
	if r.Front != nil && r.Front.Unsourced != nil {
		notes = append(notes, r.Front.UnsourcedNote(w, r.Accord))
	}
	return w.Text("report.title", messages.Args{"day": r.date(w)}), notes
}

// date returns the report's day in the date format of a language.
func (r *Report) date(w *messages.Catalogue) string {
	day, err := ParseDay(r.Day)
	if err != nil {
		return r.Day
	}
	return w.Day(day)
}

func (r *Report) where(w *messages.Catalogue, row *Row) string {
	switch row.Where {
	case Line:
		return w.Text("report.line")
	case Elsewhere:
		return w.Text("report.elsewhere")
	}
	if r.Accord != nil {
		return r.Accord.StretchName(w.Code, row.Stretch)
	}
	return row.Stretch
}

func (row *Row) watchedBy(w *messages.Catalogue, stretch string) string {
	return w.Text("report.watchers", messages.Args{"stretch": stretch, "nations": codes(row.Watchers)})
}

func named(code treaty.Party, name string) string { return fmt.Sprintf("%s (%s)", name, code) }

func heads(w *messages.Catalogue, keys ...string) (out []string) {
	for _, k := range keys {
		out = append(out, w.Text("report."+k))
	}
	return out
}

func number(w *messages.Catalogue, n int) string { return w.Number(int64(n)) }

// totals returns the section that counts the day's events.
func (r *Report) totals(w *messages.Catalogue) []Section {
	if r.Front == nil {
		return nil
	}
	s := Section{
		Title: w.Text("nav.events"), Notes: []string{w.Text("totals.note")},
		Head: append(heads(w, "subject", "party", "day"), w.Text("size")), Numbers: 2,
	}
	if why := ShortfallSentence(w, r.Front.Totals.Shortfall()); why != "" {
		s.Notes = append(s.Notes, why)
	}
	if t := r.Front.Totals; t.IsBlank() && t.Breaches() == 0 {
		s.Notes = []string{NoBreach(w, r.Accord, t.PeriodCoverage)}
		return []Section{s}
	}
	for k, p := range r.Front.Totals.Parties {
		for i, n := range []int{p.Measured, p.Presumed, p.Inquiry} {
			subject := w.Text("status.breach") + " · " + w.Text("basis."+treaty.Basis(i).String())
			party := named(p.Party, r.Accord.PartyName(w.Code, p.Party))
			size := SizeText(w, r.Front.BasisSizes[k][i].BesideCount())
			s.Rows = append(s.Rows, []string{subject, party, strconv.Itoa(n), size})
		}
	}
	for _, c := range r.Front.OtherCounts(w, r.Accord) {
		s.Rows = append(s.Rows, []string{c.Name, "", strconv.Itoa(c.Count), SizeText(w, c.Size.BesideCount())})
	}
	return []Section{s}
}

// Sections returns the tables that follow the day's totals.
func (r *Report) Sections(w *messages.Catalogue) []Section {
	breaches := Section{
		Title: w.Text("report.breaches"), Notes: []string{w.Text("report.breaches.note")},
		Head: heads(w, "stretch", "party", "day", "before", "week", "verdicts"), Numbers: 4,
	}
	parts := Section{
		Title: w.Text("report.parts"),
		Head:  heads(w, "stretch", "party", "clause", "weapon", "quarters", "verdicts"), Numbers: 2,
	}
	for i := range r.Breaches {
		row := &r.Breaches[i]
		where, who := r.where(w, row), named(row.Party, row.Name)
		if len(row.Watchers) > 0 && (i == 0 || r.Breaches[i-1].Stretch != row.Stretch) {
			breaches.Notes = append(breaches.Notes, row.watchedBy(w, where))
		}
		breaches.Rows = append(breaches.Rows,
			[]string{
				where, who, r.quarters(w, row.Day, 0), r.quarters(w, row.Before, 1), number(w, row.Week),
				number(w, row.Verdicts),
			})
		for _, p := range row.Parts {
			clause := strings.TrimSpace(fmt.Sprintf("%s %s", p.Clause, p.Text))
			parts.Rows = append(parts.Rows,
				[]string{
					where, who, clause, w.Text("class." + p.Class.String()), number(w, p.Quarters),
					number(w, p.Verdicts),
				})
		}
	}
	if len(parts.Rows) == 0 {
		parts.Notes = []string{NoBreach(w, r.Accord, r.known())}
	}
	undecided := Section{
		Title: w.Text("report.inconclusive"),
		Notes: []string{w.Text("report.inconclusive.n", messages.Args{"n": r.Undecided})},
		Head:  []string{w.Text("report.why"), w.Text("nav.events")}, Numbers: 1,
	}
	if r.Undecided == 0 {
		undecided.Notes[0] = w.Text("report.inconclusive.none")
	}
	if r.Withdrawn > 0 {
		undecided.Notes = append(undecided.Notes, w.Text("report.withdrawn", messages.Args{"n": r.Withdrawn}))
	}
	if len(r.Reasons) > 0 {
		undecided.Notes = append(undecided.Notes, w.Text("report.reasons.note"))
	}
	for _, x := range r.Reasons {
		undecided.Rows = append(undecided.Rows, []string{w.Text("reason." + x.Reason.String()), number(w, x.Events)})
	}
	uncovered := Section{
		Title: w.Text("report.uncovered"), Notes: []string{w.Text("report.covered")},
		Head: heads(w, "from", "until"),
	}
	if r.UncoveredWithheld {
		uncovered.Notes = []string{w.Text("report.uncovered.withheld")}
	}
	if len(r.Uncovered) > 0 {
		uncovered.Notes = []string{w.Text("report.uncovered.note", messages.Args{"n": r.Needed})}
	}
	if gaps := Gaps(w, r.known()); gaps != "" {
		if len(r.Uncovered) == 0 && !r.UncoveredWithheld {
			uncovered.Notes = nil
		}
		uncovered.Notes = append(uncovered.Notes, gaps)
	}
	for _, s := range r.Uncovered {
		uncovered.Rows = append(uncovered.Rows, []string{w.Time(s.From.Std()), w.Time(s.Until.Std())})
	}
	open := Section{Title: w.Text("report.consultations"), Notes: []string{w.Text("none")}, Head: []string{
		w.Text("report.party"), w.Text("consultation.title"), w.Text("consultation.affirmed"),
		w.Text("consultation.silent"), w.Text("consultation.full"),
	}}
	if len(r.Consultations) > 0 {
		open.Notes = []string{w.Text("consultation.note")}
	}
	for _, c := range r.Consultations {
		open.Rows = append(open.Rows, []string{
			named(c.Party, c.Name), c.state(w),
			c.affirmed(w), c.silent(w), c.until(w),
		})
	}
	all := slices.Concat([]Section{breaches, parts}, r.flights(w), r.harm(w))
	all = append(all, undecided, uncovered, r.coverage(w), open)
	if len(r.Notices) > 0 {
		announced := Section{Title: w.Text("detail.notices")}
		for i := range r.Notices {
			announced.Notes = append(announced.Notes, r.Notices[i].Text(w, string(r.Notices[i].Party)))
		}
		all = append(all, announced)
	}
	return all
}

func (c *Consultation) state(w *messages.Catalogue) string {
	return strings.TrimSuffix(w.Text("state."+c.State.String())+". "+c.Corrections.Text(w, c.Name), ". ")
}

func (c *Consultation) affirmed(w *messages.Catalogue) string {
	text := w.Text("consultation.needed", messages.Args{"a": c.Affirmed - c.Leaving, "needed": c.ToAffirm})
	if c.Leaving > 0 {
		text += "; " + w.Text("consultation.more.held", messages.Args{"n": c.Leaving})
	}
	return text
}

func (c *Consultation) silent(w *messages.Catalogue) string {
	if len(c.Silent) == 0 {
		return w.Text("none")
	}
	return codes(c.Silent)
}

func (c *Consultation) until(w *messages.Catalogue) string {
	if c.Deadline == 0 {
		return w.Text("consultation.passed")
	}
	return w.Time(c.Deadline.Std())
}
