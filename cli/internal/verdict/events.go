package verdict

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/reader"
	"truceline/cli/internal/term"
	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/publish/report"
	"truceline/publish/view"
	"truceline/treaty"
)

// listEvents implements verdict list --events.
func listEvents(c *ucli.Context, r *reader.Reader, chosen client.Filter, limit int) error {
	if chosen.From != 0 { // the answer then has totals
		r.Require(chosen.From, cmp.Or(chosen.Until, math.MaxInt64))
	}
	cl, err := r.Client()
	if err != nil {
		return err
	}
	list, err := fetchEvents(c, cl, chosen, limit)
	if err != nil {
		return err
	}
	for _, e := range list.Events {
		if lead := e.Member(e.Lead); lead != nil {
			r.PrintNodesNote(e.Lead, lead.Verdict)
		}
	}
	return command.Print(c, list, func() { printEventList(c, r, list) })
}

func printEventList(c *ucli.Context, r *reader.Reader, list *view.EventList) {
	if list.Exercise {
		term.Printf(c, "EXERCISE: none of these is a real event.\n")
	}
	printCorrections(c.App.Writer, slices.DeleteFunc(list.Corrections, func(x events.Correction) bool {
		return slices.ContainsFunc(list.Events, func(e view.Event) bool { return slices.Contains(e.Corrections, x) })
	}))
	if len(list.Events) == 0 {
		term.Printf(c, "No event matches (ledger of %d entries).\n", list.Size)
		explainShortfall(c, list)
		return
	}
	showEvents(c, list.Events)
	if list.Totals != nil {
		showTotals(c, list.Totals)
	}
	explainShortfall(c, list)
	if list.Next != "" {
		term.Note(c, "There are older events: see --limit.\n")
	}
	r.Unverified("This is what one node says: --policy FILE checks the whole ledger.\n")
}

// explainShortfall prints the weightiest reason why the listed counts may be too low, if there is one.
func explainShortfall(c *ucli.Context, list *view.EventList) {
	var why events.Shortfall
	if list.Totals != nil {
		why = list.Totals.Shortfall()
	}
	for _, e := range list.Events {
		why = why.Or(e.Size.AtLeast)
	}
	if text := report.ShortfallSentence(messages.For("en"), why); text != "" {
		term.Printf(c, "\n")
		term.Paragraph(c.App.Writer, "", text)
	}
	if t := list.Totals; t != nil && !t.IsWhole() {
		// Without the accord, a party's name is its code.
		codes := &treaty.Accord{Parties: []treaty.PartyInfo{{Code: t.Parties[0].Party}, {Code: t.Parties[1].Party}}}
		for i, p := range codes.Parties {
			codes.Parties[i].Name = term.Printable(string(p.Code))
		}
		text := report.Reservations(messages.For("en"), codes, t)
		if t.Breaches() == 0 && (t.IsBlank() || t.Continued != [2]treaty.Time{}) {
			text = report.NoBreach(messages.For("en"), codes, t.PeriodCoverage) + " " + text
		}
		term.Printf(c, "\n")
		term.Paragraph(c.App.Writer, "", text)
	}
}

func fetchEvents(c *ucli.Context, cl *client.Client, chosen client.Filter, limit int) (*view.EventList, error) {
	const perPage = 50 // an event can have hundreds of verdicts
	all, query := &view.EventList{Events: []view.Event{}}, chosen.Query
	for {
		query.Set("limit", fmt.Sprint(min(limit-len(all.Events), perPage)))
		path, page := "/v1/events?"+query.Encode(), new(view.EventList)
		body, err := cl.GetWithRetry(c.Context, path, 8*client.MaxAnswer)
		if err == nil {
			err = cl.Decode(body, path, page)
		}
		if err != nil {
			return nil, err
		}
		last := len(page.Events) == 0 || page.Next == ""
		page.Events = append(all.Events, page.Events...)
		page.Corrections = report.LatestFirst(append(all.Corrections, page.Corrections...))
		all = page
		if last || len(all.Events) >= limit {
			return all, nil
		}
		query.Set("before", fmt.Sprint(int64(all.Events[len(all.Events)-1].Time)))
	}
}

func showEvents(c *ucli.Context, list []view.Event) {
	d, bases := term.NewDisplay(c.App.Writer), map[treaty.Basis]bool{}
	t := term.Table{Head: []string{"time", "finding", "basis", "class", "verdicts", "verdict"}}
	blasts := false
	for _, e := range list {
		finding, basis := strings.ToUpper(term.Printable(string(e.Status))), "-"
		if e.Status == events.Breach {
			finding = d.Paint(term.Bad, finding) + " by " + term.Printable(string(e.Party))
		}
		if e.Status != events.Withdrawn && e.Status != events.Unconfirmed {
			basis, bases[e.Basis] = e.Basis.String(), true
		}
		class := cmp.Or(groundClass(e.GroundRole()), e.Class.String())
		// Check for nil, because the untrusted node may omit the event's main verdict.
		switch lead := e.Member(e.Lead); {
		case lead == nil || lead.Verdict == nil:
		case e.IsBlast():
			class, blasts = blast, true
		case report.IsAirDefence(lead.Verdict):
			class = "AIR_DEFENCE"
		case class == treaty.ClassLaunch.String(): // a radar has found a gun or a launcher
			class = "WEAPONS_FIRE"
		}
		t.Rows = append(t.Rows, []string{
			term.Minute(e.Time), finding, basis, class, fmt.Sprint(len(e.Members)), listedID(c, e.Lead),
		})
	}
	for i, line := range t.Lines(0) {
		term.Printf(c, "%s\n", line)
		if i > 0 {
			term.Paragraph(c.App.Writer, "    ", list[i-1].Text)
		}
	}
	explainBases(c, bases)
	if blasts {
		explainBlast(c)
	}
}

func showTotals(c *ucli.Context, t *events.Totals) {
	var breaches, crossings [][]string
	for _, p := range t.Parties {
		code := term.Printable(string(p.Party))
		breaches = append(breaches, []string{"breaches by " + code, p.ByBasis()})
		if p.Crossings > 0 {
			crossings = append(crossings,
				[]string{"crossings from " + code, fmt.Sprint(p.Crossings, ", accusing nobody")})
		}
	}
	rows := append(breaches, crossings...)
	add := func(name string, n int, size events.Size) {
		if n > 0 {
			rows = append(rows, []string{name, strings.TrimSuffix(fmt.Sprint(n, ", ", size.BesideCount().English()), ", ")})
		}
	}
	add("incursions that name nobody", t.Incursions, events.Size{})
	add("crossings from elsewhere", t.OtherCrossings, events.Size{})
	add("no breach", t.NoBreach, t.Sizes.NoBreach)
	add("undecided", t.Undecided, t.Sizes.Undecided)
	add("impacts or blasts", t.Impacts, t.Sizes.Impacts)
	add("unconfirmed", t.Unconfirmed, t.Sizes.Unconfirmed)
	term.Printf(c, "\nAll matching events:\n")
	term.Columns(c.App.Writer, rows)
}
