package node

import (
	"fmt"
	"slices"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/outfile"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/internal/messages"
	"truceline/node/casefile"
	"truceline/node/evidence"
	"truceline/node/inspect"
	"truceline/treaty"
)

// AssessCommand returns the command `truceline assess`.
func AssessCommand() *ucli.Command {
	return &ucli.Command{
		Name: "assess", Usage: "show this node's assessment of an incident", Subcommands: []*ucli.Command{{
			Name: "show", Usage: "show an incident's finding, evidence and attestations",
			ArgsUsage: "INCIDENT",
			Before:    command.Args(1, 1, "one incident's id"),
			Action:    assessShow,
			Description: "Asks the operator's listener, because detections are not public. truceline node review list " +
				"and truceline verdict list --json show the ids of incidents.",
			Flags: []ucli.Flag{
				term.Text("operator", "", "the operator's listener (`ADDRESS`)"),
				term.Text("dir", "", "the `FOLDER` of a node on this machine"),
				svgFlag(), term.JSONFlag(),
			},
		}},
	}
}

func svgFlag() ucli.Flag {
	return term.Text("svg", "", "draw sensors, bearings, the 95 % ellipse, line and zones into `FILE`")
}

func assessShow(c *ucli.Context) error {
	incident, err := client.ID(c, "incident", "truceline node review list or verdict show", func() ([]treaty.Hash, error) {
		return client.IncidentsOf(c)
	})
	if err != nil {
		return err
	}
	f, err := client.Get[inspect.Briefing](c, "/v1/incidents/"+incident.String())
	if err != nil {
		return err
	}
	if name := c.String("svg"); name != "" {
		if err := outfile.Write(c.Context, name, casefile.Draw(&f.CaseFile), 0o600); err != nil {
			return exit.BadInput(fmt.Errorf("write the picture: %w", err))
		}
		term.Note(c, "the picture is in %s\n", term.Printable(name))
	}
	return command.Print(c, f, func() { printCase(c, &f) })
}

// printCase prints the duty officer's briefing on an incident: this node's assessment, the verdict, and the evidence.
func printCase(c *ucli.Context, f *inspect.Briefing) {
	term.Printf(c, "%sIncident proposed by %s:\n%s\n", exerciseWord(f.Exercise), term.Printable(string(f.Proposer)),
		f.Incident)
	if a := f.Own; a != nil {
		state := "waits for review"
		if f.Signed {
			state = "attested"
		}
		major, minor, azimuth := casefile.Ellipse95(a.Covariance)
		term.Columns(c.App.Writer, [][]string{
			{"  finding", findingWords(evidence.ClaimOf(a), f.Basis)},
			{"  likelihood", likelihoodWords(a, f.Basis)},
			{"  what, when", whatAndWhen(a)},
			{"  where", a.Position.String()},
			{"  95 % region", fmt.Sprintf("ellipse of %.0f by %.0f m, long axis towards %.0f deg", major, minor,
				azimuth)},
			{"  ground held by", describeControl(&f.CaseFile, a.Control)},
			{"  heard by", fmt.Sprintf("%s; tested without %d of them", term.Join(a.Contributors), a.Resilience)},
			{"  reasons", casefile.Reasons(a.Reasons)},
			{"  computed by", term.Printable(a.Method)},
			{"  state", state},
		})
	} else {
		term.Printf(c, "This node has no assessment of it yet; proposed: %s at %s, %s\n", f.Proposed.Class,
			f.Proposed.Time, f.Proposed.Position)
	}
	english, _ := messages.In("en")
	if f.Means != nil {
		for _, l := range f.Means.Words(english) {
			printWrapped(c, "", l)
		}
	}
	if f.Standing != 0 {
		printWrapped(c, "", english.Text("review.reopened", messages.Args{"finding": f.Standing}))
	}
	for i, d := range f.Decisions {
		if i == 0 {
			term.Printf(c, "Decided on this case:\n")
		}
		printDecision(c, d)
	}
	switch {
	case f.Withdrawn:
		term.Printf(c, "Verdict: WITHDRAWN, was %s (%s)\n", f.Outcome, f.Verdict.Short())
	case f.Outcome != 0:
		term.Printf(c, "Verdict: %s (%s)\n", f.Outcome, f.Verdict.Short())
	default:
		term.Printf(c, "No verdict yet.\n")
	}
	if !f.Signed && f.Own != nil {
		printWrapped(c, "", f.Words(english))
		printEventFindings(c, f)
		term.Note(c, "truceline node review approve|change|decline EVENT|INCIDENT\n")
	}
	rows := [][]string{{"NATION", "SAYS", "LIKELIHOOD", "WHERE"}}
	for _, n := range f.Nations {
		likelihood := term.Percent(n.Likelihood)
		if f.Basis == treaty.BasisPresumed && n.Finding == treaty.Breach {
			likelihood = "presumed"
		}
		rows = append(rows, []string{
			term.Printable(string(n.Nation)), term.Finding(n.Finding, n.Party, n.Clause),
			likelihood, n.Position.String(),
		})
	}
	if len(rows) > 1 {
		term.Columns(c.App.Writer, rows)
	}
	for _, it := range f.Notices {
		term.Printf(c, "Notice: %s, %s\n", term.NoticeWords(&it.Notice), noticeState(&it))
	}
	term.Printf(c, "Detections cited: %d\n", len(f.Cited))
	for _, d := range f.Cited {
		words, said := "was not revealed to this node, or has expired", ""
		if d.Detection != nil {
			words, said = casefile.Describe(d.Detection), casefile.Originals(d.Detection, "       ")
		}
		if d.Late {
			words = "LATE, not independent: " + words
		}
		printWrapped(c, "  ", fmt.Sprintf("%-4s %s", d.Nation, words))
		term.Printf(c, "%s", said)
	}
}

// printWrapped prints text, wrapped to 80 columns. `in` is the indentation. Continuation lines are indented further.
func printWrapped(c *ucli.Context, in, text string) {
	for i, l := range term.Folded(term.Printable(text), 75-len(in)) {
		if i > 0 {
			l = "     " + l
		}
		term.Printf(c, "%s%s\n", in, l)
	}
}

// describeControl lists the probability that each party, or neither, holds the ground, in descending order.
func describeControl(f *casefile.File, o treaty.PartyOdds) string {
	type odds struct {
		name string
		p    treaty.PPM
	}
	all := []odds{{"neither", o.Neither}}
	for i, p := range []treaty.PPM{o.A, o.B} {
		if i < len(f.Parties) {
			all = append(all, odds{term.Printable(f.Parties[i].Name), p})
		}
	}
	slices.SortStableFunc(all, func(a, b odds) int { return int(b.p) - int(a.p) })
	words := make([]string, 0, len(all))
	for _, x := range all {
		words = append(words, fmt.Sprintf("%s %s", x.name, term.Percent(x.p)))
	}
	return term.Join(words)
}

func exerciseWord(exercise bool) string {
	if exercise {
		return "EXERCISE. "
	}
	return ""
}
