package node

import (
	"cmp"
	"fmt"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/internal/messages"
	"truceline/node/casefile"
	"truceline/node/evidence"
	"truceline/node/inspect"
	"truceline/node/judging"
	"truceline/node/operator"
	"truceline/treaty"
)

func reviewList(c *ucli.Context) error {
	if c.Bool("json") { // scripts get the single incidents, and people the events
		items, err := client.Get[[]inspect.ReviewItem](c, "/v1/review")
		if err != nil {
			return err
		}
		return term.PrintJSON(c, items)
	}
	q, err := client.Get[operator.ReviewQueue](c, "/v1/review/events")
	if err != nil {
		return err
	}
	for i, e := range q.Waiting {
		switch {
		case e.Settled && (i == 0 || !q.Waiting[i-1].Settled):
			term.Printf(c, "Already decided by the nations:\n")
		case i == 0:
			term.Printf(c, "This nation's vote is needed:\n")
		}
		printEvent(c, &e)
	}
	if len(q.Waiting) == 0 {
		term.Printf(c, "Nothing waits for review.\n")
	} else {
		term.Note(c, "truceline node review show|approve|change|decline EVENT\n")
	}
	if q.Continuing > 0 {
		term.Printf(c, "Decisions that still cover further rounds: %d (truceline node review stop)\n", q.Continuing)
	}
	for i, d := range q.Decided {
		if i == 0 {
			term.Printf(c, "Decided lately:\n")
		}
		printDecision(c, d.Decision)
		if d.Others > 0 {
			term.Printf(c, "    other findings of the event that it covers: %d\n", d.Others)
		}
	}
	return nil
}

// printEvent prints an event (a group of related incidents) that awaits the duty officer's review. It shows the event's
// id, the assessment of its main incident, and the state of the vote.
func printEvent(c *ucli.Context, e *inspect.ReviewEvent) {
	lead, urgent := e.Item(e.Lead), e.MostUrgent()
	a := &lead.Assessment
	rows := [][]string{
		{"  finding", findingWords(evidence.ClaimOf(a), lead.Basis)},
		{"  likelihood", likelihoodWords(a, lead.Basis)},
		{"  what, when", whatAndWhen(a)},
		{"  where", a.Position.String()},
		{"  heard by", fmt.Sprintf("%s; tested without %d of them", term.Join(a.Contributors), a.Resilience)},
		{"  reasons", casefile.Reasons(a.Reasons)},
		{"  waits since", lead.Since.String()},
		{"  answered", fmt.Sprintf("%d nations", len(urgent.Nations))},
	}
	if len(e.Items) == 1 {
		rows = append(rows, []string{"  incident", lead.Incident.Short()})
	} else {
		label := "  whole event"
		for _, f := range e.Findings {
			count := fmt.Sprintf("%d %s: %s", f.Acts, f.Class, findingWords(f.Claim, f.Basis))
			rows, label = append(rows, []string{label, count}), ""
		}
		rows = append(rows, []string{"  last act", e.Items[len(e.Items)-1].Assessment.Time.String()})
	}
	if e.Title != "" {
		rows = append(rows, []string{"  headline", term.Printable(e.Title)})
	}
	term.Printf(c, "%s\n", e.ID)
	term.Columns(c.App.Writer, rows)
	english, _ := messages.In("en")
	if lead.Basis == treaty.BasisPresumed {
		printWrapped(c, "  ", english.Text("basis.presumed.note"))
	}
	printWrapped(c, "  ", e.Words(english))
}

// printEventFindings lists all findings that await review in the same event (group of related incidents) as f. It
// prints nothing if there is only one.
func printEventFindings(c *ucli.Context, f *inspect.Briefing) {
	if f.Event == nil || len(f.Event.Items) < 2 {
		return
	}
	term.Printf(c, "A decision on event %s covers these %d findings:\n", f.Event.ID.Short(), len(f.Event.Items))
	rows := [][]string{{"  INCIDENT", "TIME", "CLASS", "FINDING"}}
	for _, it := range f.Event.Items {
		a := &it.Assessment
		rows = append(rows, []string{
			"  " + it.Incident.Short(), a.Time.Std().UTC().Format(time.TimeOnly), f.Event.ClassOf(&it).String(),
			findingWords(evidence.ClaimOf(a), it.Basis),
		})
	}
	term.Columns(c.App.Writer, rows)
}

func whatAndWhen(a *treaty.Assessment) string {
	if a.Incursion != nil {
		return fmt.Sprintf("%s at %s", casefile.Incursion(messages.For("en"), a), a.Time)
	}
	shown := casefile.ShownClass(a)
	if shown == treaty.ClassExplosion && shown != a.Class {
		return fmt.Sprintf("blast (sounds like %s) at %s", a.Class, a.Time)
	}
	return fmt.Sprintf("%s at %s", shown, a.Time)
}

func findingWords(c evidence.Claim, basis treaty.Basis) string {
	text := term.Finding(c.Finding, c.Party, c.Clause)
	if basis == treaty.BasisPresumed {
		text += " (presumed)"
	}
	return text
}

// likelihoodWords describes an assessment's likelihood and confidence. It omits the likelihood of an INCONCLUSIVE
// assessment, which has no finding for it to refer to, and that of a presumed breach, which is not about the party.
func likelihoodWords(a *treaty.Assessment, basis treaty.Basis) string {
	if basis == treaty.BasisPresumed {
		return fmt.Sprintf("none for a presumed party; confidence %s", a.Confidence)
	}
	if a.Finding == treaty.Inconclusive {
		return fmt.Sprintf("none without a finding; confidence %s", a.Confidence)
	}
	return fmt.Sprintf("%s (%s); confidence %s", treaty.Likelihood(a.Likelihood), term.Percent(a.Likelihood),
		a.Confidence)
}

func printDecision(c *ucli.Context, d *evidence.Decision) {
	found := term.Finding(d.Found.Finding, d.Found.Party, d.Found.Clause)
	what := "approved " + found
	switch {
	case d.Signed == nil:
		what = "declined " + found
	case *d.Signed != d.Found:
		what = fmt.Sprintf("signed %s instead of %s", term.Finding(d.Signed.Finding, d.Signed.Party, d.Signed.Clause),
			found)
	}
	printWrapped(c, "  ", fmt.Sprintf("%s %s %s", d.At.Std().UTC().Format("2006-01-02 15:04:05"), d.Incident.Short(),
		what))
	by := "by " + cmp.Or(d.Officer, "an officer who gave no name")
	if d.Why != "" {
		by += ": " + d.Why
	}
	printWrapped(c, "    ", by)
	if !d.Again.IsZero() {
		term.Printf(c, "    carried over from incident %s\n", d.Again.Short())
	}
}

func decideCommand(action, usage string, own ...ucli.Flag) *ucli.Command {
	return &ucli.Command{
		Name: action, Usage: usage, ArgsUsage: "EVENT|INCIDENT",
		Before: command.Args(1, 1, "the id of one event or incident"),
		Action: command.Action(decide, printDecided),
		Flags: append(own, client.OperatorFlags(
			term.Text("officer", "", "the officer's `NAME`, stored with the decision (default: this account); "+
				"an officer's own credential overrides it"),
			term.Text("why", "", "the reason, kept with the decision (`TEXT`)"),
			&ucli.BoolFlag{Name: "only-waiting", Usage: "for an event: do not cover its further rounds"},
		)...),
	}
}

// decide sends the duty officer's decision, which is the command's name.
func decide(c *ucli.Context) (map[string]string, error) {
	d := judging.Decision{
		Action: c.Command.Name, Why: c.String("why"), Officer: cmp.Or(c.String("officer"), client.Account()),
		OnlyWaiting: c.Bool("only-waiting"),
	}
	if d.Action == "change" {
		if err := d.Finding.UnmarshalText([]byte(c.String("finding"))); err != nil || d.Finding == treaty.Breach {
			return nil, exit.Usagef("--finding %q: want INCONCLUSIVE or NO_BREACH; "+
				"an officer may weaken the computed finding, but may not add an accusation", c.String("finding"))
		}
	}
	incident, err := client.ID(c, "incident", "truceline node review list", func() ([]treaty.Hash, error) {
		return client.WaitingFor(c)
	})
	if err != nil {
		return nil, err
	}
	return client.Post[map[string]string](c, "/v1/review/"+incident.String(), d)
}

func printDecided(c *ucli.Context, done map[string]string) {
	if id := done["record"]; id != "" {
		term.Printf(c, "attested: record %s\n", term.Printable(id))
	} else {
		term.Printf(c, "declined: this nation attests nothing about incident %.12s\n",
			term.Printable(done["declined"]))
	}
	if n := done["findings"]; n != "" {
		term.Printf(c, "findings of the event that this decides: %s\n", term.Printable(n))
		if !c.Bool("only-waiting") {
			term.Note(c, "It also covers further rounds with the same finding, for up to an hour.\n"+
				"To be asked again: truceline node review stop\n")
		}
	}
}

func reviewStop(c *ucli.Context) (map[string]int, error) {
	return client.Post[map[string]int](c, "/v1/review/stop", struct{}{})
}

func printStopped(c *ucli.Context, done map[string]int) {
	term.Printf(c, "decisions that no longer cover further rounds: %d\n", done["stopped"])
}
