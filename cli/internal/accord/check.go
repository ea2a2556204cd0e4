package accord

import (
	"fmt"
	"slices"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/treaty"
	"truceline/treaty/accordfile"
	"truceline/treaty/lint"
)

// problemsOf is the check that lint, draft, amend, sign and node change share. It lists the errors last. `before` is
// the accord's predecessor, or nil if that is not at hand.
func problemsOf(t accordfile.Template, before *treaty.Accord) []lint.Problem {
	found := slices.Concat(problemsOfTerms(t.Accord), unstatedSides(t))
	if before != nil {
		// An error that the members already live with must not delay a successor, such as one for a stolen key.
		same := *before
		same.Founded = t.Founded
		inherited := problemsOfTerms(&same)
		for i := range found {
			if slices.Contains(inherited, found[i]) {
				found[i].Level = lint.Warning
			}
		}
		if !t.StatesSides {
			found = append(found, lint.Sides(before, t.Accord)...)
		}
	}
	slices.SortStableFunc(found, func(x, y lint.Problem) int { return strings.Compare(string(y.Level), string(x.Level)) })
	return found
}

func problemsOfTerms(a *treaty.Accord) []lint.Problem {
	return slices.Concat(lint.Rules(a), exampleValues(a), missingPostQuantumKeys(a))
}

// unstatedSides reports the template of a first, real accord in which only the line's direction says who holds what.
func unstatedSides(t accordfile.Template) []lint.Problem {
	if t.StatesSides || t.Exercise || !t.Follows.IsZero() {
		return nil
	}
	return []lint.Problem{{
		Level: lint.Error, Code: "sides-unstated", Where: "parties",
		Text: "a line that is drawn from its other end would give each party the other's land",
		Do:   "give each party `holds: [LAT, LON]`, a place that it holds",
	}}
}

// asDrafted returns an accord that has been drafted for problemsOf. Its drafter has settled the sides of a first
// accord.
func asDrafted(a *treaty.Accord) accordfile.Template {
	return accordfile.Template{Accord: a, StatesSides: a.Follows.IsZero()}
}

// AcceptFlag returns the flag by which the drafter and each signer accept an error of the check.
func AcceptFlag() ucli.Flag {
	return &ucli.StringSliceFlag{Name: "accept", Usage: "go on despite the error `CODE` of accord lint; may be repeated"}
}

// refuseErrors prints the problems of an accord, and returns an error unless --accept names all its errors.
func refuseErrors(c *ucli.Context, t accordfile.Template, before *treaty.Accord) error {
	var open []string
	for _, p := range problemsOf(t, before) {
		switch {
		case p.Level != lint.Error:
			term.Note(c, "%s", problemText(p))
		case slices.Contains(c.StringSlice("accept"), p.Code):
			p.Level = "accepted"
			term.Note(c, "%s", problemText(p))
		default:
			_, _ = fmt.Fprint(c.App.ErrWriter, problemText(p))
			if !slices.Contains(open, p.Code) {
				open = append(open, p.Code)
			}
		}
	}
	if len(open) == 0 {
		return nil
	}
	return exit.Usagef("nothing is written, because the accord has errors: have them corrected. If the governments "+
		"mean these terms, the drafter and each signer add --accept %s", strings.Join(open, ","))
}

func problemText(p lint.Problem) string {
	return fmt.Sprintf("%s: %s: %s [%s]\n  Do: %s.\n", p.Level, term.Printable(p.Where), term.Printable(p.Text), p.Code,
		term.Printable(p.Do))
}
