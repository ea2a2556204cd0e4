package accord

import (
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/document"
	"truceline/cli/internal/term"
	"truceline/treaty"
	"truceline/treaty/accordfile"
	"truceline/treaty/lint"
)

// ruleWords is a clause in plain words.
type ruleWords struct {
	Clause treaty.ClauseID `json:"clause"`
	Text   string          `json:"text"`
	Words  []string        `json:"words"`
}

// triggerWords is a trigger in plain words.
type triggerWords struct {
	Trigger string   `json:"trigger"`
	Words   []string `json:"words"`
}

// accordLint explains the rules of an accord and lists its problems. It also accepts a template without members.
func accordLint(c *ucli.Context) error {
	file := c.Args().First()
	b, err := term.ReadFile(file, treaty.MaxAccordFile)
	if err != nil {
		return err
	}
	found, rules, courses, triggers := []lint.Problem{}, []ruleWords{}, []lint.Course{}, []triggerWords{}
	exposures, notes := []lint.Exposure{}, []lint.Note{}
	var where *landReport // nil if the file cannot be parsed
	var before *predecessorDiff
	t, err := accordfile.ParseTemplate(b, document.Includes(file), nil)
	a := t.Accord
	if wrong := document.Wrong(file, b, document.Draft, document.Template); err != nil && wrong != nil {
		return wrong
	}
	if err != nil {
		for _, s := range problemLines(err) {
			if strings.HasSuffix(s, " problems:") {
				continue // the heading of the error list
			}
			found = append(found, lint.Problem{
				Level: lint.Error, Code: "form", Where: file, Text: s,
				Do: "correct it; the rules are explained once the file can be read",
			})
		}
	} else {
		courses = lint.Courses(a)
		exposures, notes = lint.Exposures(a), append(lint.Notes(a), postQuantumNotes(a)...)
		if where, err = reportLand(c, a); err != nil {
			return err
		}
		if before, err = diffFromBeforeFlag(c, a); err != nil {
			return err
		}
		if len(a.Members) > 0 {
			t = asDrafted(a)
		}
		found = append(append(found, problemsOf(t, before.accord())...), before.problems(a)...)
		for i := range a.Clauses {
			rules = append(rules, ruleWords{a.Clauses[i].ID, a.Clauses[i].Text, a.Describe(&a.Clauses[i])})
		}
		for i := range a.Triggers {
			triggers = append(triggers, triggerWords{a.Triggers[i].ID, a.DescribeTrigger(&a.Triggers[i])})
		}
	}
	errs := 0
	for _, p := range found {
		if p.Level == lint.Error {
			errs++
		}
	}
	v := map[string]any{
		"file": file, "ok": errs == 0, "problems": found, "rules": rules, "lines": courses,
		"triggers": triggers, "land": where, "watchers": exposures, "notes": notes,
	}
	if before != nil {
		v["before"] = before
	}
	if a != nil && len(a.Members) > 0 {
		v["accord"] = a.Digest()
	}
	return command.PrintCheck(c, v, errs == 0, func() {
		for i, l := range courses {
			term.Printf(c, "Line %d %s\n", i+1, term.Printable(l.Words))
		}
		if where != nil {
			printLand(c, a, where)
		}
		printDiff(c, before)
		printExposures(c, exposures, "")
		for _, n := range notes {
			term.Printf(c, "Note: %s.\n", n.Text)
		}
		printLint(c, file, rules, triggers, found, errs)
	})
}

// printExposures prints the watchers of each area, and how many nations must lie together to falsify a finding in that
// area.
func printExposures(c *ucli.Context, exposures []lint.Exposure, indent string) {
	for _, x := range exposures {
		term.Printf(c, "%sEvidence in %s %s:\n", indent, x.Kind, term.Printable(x.ID))
		for _, w := range x.Words {
			term.Printf(c, "%s  %s\n", indent, w)
		}
	}
}

func printLint(
	c *ucli.Context, file string, rules []ruleWords, triggers []triggerWords, found []lint.Problem, errs int,
) {
	for _, r := range rules {
		term.Printf(c, "Clause %s: %s\n", term.Printable(string(r.Clause)), term.Printable(r.Text))
		for _, w := range r.Words {
			term.Printf(c, "  %s\n", term.Printable(w))
		}
	}
	for _, t := range triggers {
		term.Printf(c, "Trigger %s:\n", term.Printable(t.Trigger))
		for _, w := range t.Words {
			term.Printf(c, "  %s\n", term.Printable(w))
		}
	}
	for i, p := range found {
		if i == 0 && len(rules) > 0 {
			term.Printf(c, "\n")
		}
		term.Printf(c, "%s", problemText(p))
	}
	if len(found) == 0 {
		term.Printf(c, "\n%s: no problems\n", file)
		return
	}
	term.Printf(c, "\n%s: %s, %s\n", file, term.Count(errs, "error"), term.Count(len(found)-errs, "warning"))
}
