package node

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/client"
	"truceline/cli/term"
	"truceline/internal/words"
	"truceline/node"
	"truceline/node/casefile"
	"truceline/node/evidence"
	"truceline/treaty"
)

func reviewList(c *ucli.Context) error {
	cl, err := client.Operator(c)
	if err != nil {
		return err
	}
	items := []node.ReviewItem{}
	if err := cl.Read(c.Context, "/v1/review", &items); err != nil {
		return err
	}
	if c.Bool("json") {
		return term.PrintJSON(c, items)
	}
	if len(items) == 0 {
		term.Printf(c, "Nothing waits for review.\n")
		return sayDecisions(c, cl)
	}
	english, _ := words.In("en")
	for _, it := range items {
		a := it.Assessment
		term.Printf(c, "%s\n", it.Incident)
		term.Columns(c.App.Writer, [][]string{
			{"  finding", term.Finding(a.Finding, a.Party, a.Clause)},
			{"  likelihood", fmt.Sprintf("%s (%s); confidence %s", term.Printable(it.Likelihood),
				term.Percent(a.Likelihood), a.Confidence)},
			{"  what, when", fmt.Sprintf("%s at %s", a.Class, a.Time)},
			{"  where", a.Position.String()},
			{"  heard by", fmt.Sprintf("%s; tested without %d of them", term.Join(a.Contributors), a.Resilience)},
			{"  reasons", casefile.Reasons(a.Reasons)},
			{"  waits since", it.Since.String()},
			{"  answered", fmt.Sprintf("%d nations", len(it.Nations))},
		})
		if it.Deadline != 0 {
			sayFolded(c, "  ", it.Words(english))
		}
	}
	term.Note(c, "truceline node review show|approve|change|decline INCIDENT\n")
	return sayDecisions(c, cl)
}

// sayDecisions tells of the last day's decisions: one that was carried over to a reopened case nobody else tells the
// officer of.
func sayDecisions(c *ucli.Context, cl *client.Client) error {
	var all []*evidence.Decision
	err := cl.Read(c.Context, "/v1/decisions", &all)
	// a node of the release before
	if answer := (*client.Status)(nil); errors.As(err, &answer) && answer.StatusCode == http.StatusNotFound {
		return nil
	} else if err != nil {
		return err
	}
	for i, d := range all {
		if d.At < all[0].At.Add(-24*time.Hour) || i == 20 {
			break
		}
		if i == 0 {
			term.Printf(c, "Decided lately:\n")
		}
		sayDecision(c, d)
	}
	return nil
}

func sayDecision(c *ucli.Context, d *evidence.Decision) {
	found := term.Finding(d.Found.Finding, d.Found.Party, d.Found.Clause)
	what := "approved " + found
	switch {
	case d.Signed == nil:
		what = "declined " + found
	case *d.Signed != d.Found:
		what = fmt.Sprintf("signed %s instead of %s", term.Finding(d.Signed.Finding, d.Signed.Party, d.Signed.Clause),
			found)
	}
	sayFolded(c, "  ", fmt.Sprintf("%s %s %s", d.At.Std().UTC().Format("2006-01-02 15:04:05"), d.Incident.Short(),
		what))
	by := "by " + cmp.Or(d.Officer, "an officer who gave no name")
	if d.Why != "" {
		by += ": " + d.Why
	}
	sayFolded(c, "    ", by)
	if !d.Again.IsZero() {
		term.Printf(c, "    carried over from incident %s when the case was reopened\n", d.Again.Short())
	}
}

func reviewDecide(action string) ucli.ActionFunc {
	return func(c *ucli.Context) error {
		if err := term.ArgCount(c, 1, 1, "one incident's id"); err != nil {
			return err
		}
		d := node.Decision{Action: action, Why: c.String("why"), Officer: c.String("officer")}
		if action == "change" {
			if err := d.Finding.UnmarshalText([]byte(c.String("finding"))); err != nil || d.Finding == treaty.Breach {
				return term.Usagef("--finding %q: want INCONCLUSIVE or NO_BREACH; "+
					"an officer may weaken the computed finding, but may not add an accusation", c.String("finding"))
			}
		}
		cl, err := client.Operator(c)
		if err != nil {
			return err
		}
		incident, err := client.ID(c, "incident", "truceline node review list", func() ([]treaty.Hash, error) {
			return client.WaitingFor(c, cl)
		})
		if err != nil {
			return err
		}
		var done map[string]string
		if err := cl.Post(c.Context, "/v1/review/"+incident.String(), d, &done); err != nil {
			return err
		}
		if c.Bool("json") {
			return term.PrintJSON(c, done)
		}
		if id := done["record"]; id != "" {
			term.Printf(c, "attested: record %s\n", term.Printable(id))
			return nil
		}
		term.Printf(c, "declined: this nation attests nothing about incident %s\n", incident.Short())
		return nil
	}
}
