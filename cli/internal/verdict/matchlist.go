package verdict

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/mapfile"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/internal/localtime"
	"truceline/publish/allegation"
	"truceline/publish/gazetteer"
	"truceline/sensorio/textio"
	"truceline/treaty"
)

// readAllegations reads the list of allegations that the argument names, with the options that the flags give.
func readAllegations(c *ucli.Context, a *treaty.Accord) (*allegation.Reader, error) {
	zone, errZone := localtime.Read("", c.String("zone"))
	columns, errColumns := columnFlags(c)
	aliases, errAliases := partyFlags(c, a)
	places, errPlaces := placesFlag(c)
	order, errOrder := datesFlag(c)
	err := errors.Join(errZone, errColumns, errAliases, errPlaces, errOrder, textio.CheckCodePage(c.String("encoding")))
	if err != nil {
		return nil, exit.Usagef("%w", err)
	}
	name := c.Args().First()
	b, err := term.ReadFile(name, allegation.MaxFile)
	if err != nil {
		return nil, err
	}
	table, err := allegation.Read(b, c.String("encoding"), columns)
	if errors.Is(err, textio.ErrCodePage) {
		err = fmt.Errorf(`%w: save it as "CSV UTF-8", or use --encoding`, err)
	}
	if err != nil {
		return nil, exit.BadInput(fmt.Errorf("%s: %w", name, err))
	}
	return &allegation.Reader{Table: table, Accord: a, Zone: zone, Aliases: aliases, Places: places, Order: order}, nil
}

func datesFlag(c *ucli.Context) (allegation.DateOrder, error) {
	orders := map[string]allegation.DateOrder{"": 0, "day-first": allegation.DayFirst, "month-first": allegation.MonthFirst}
	order, ok := orders[c.String("dates")]
	if !ok {
		return 0, fmt.Errorf("--dates %q: use day-first or month-first", c.String("dates"))
	}
	return order, nil
}

func columnFlags(c *ucli.Context) (map[string]string, error) {
	headings := map[string]string{}
	for _, value := range c.StringSlice("column") {
		role, heading, ok := strings.Cut(value, "=")
		if !ok || !slices.Contains(allegation.Roles, role) {
			return nil, fmt.Errorf("--column %q: use ROLE=HEADING without commas; the roles are %s",
				value, strings.Join(allegation.Roles, ", "))
		}
		headings[role] = heading
	}
	return headings, nil
}

func partyFlags(c *ucli.Context, a *treaty.Accord) (map[string]treaty.Party, error) {
	aliases := map[string]treaty.Party{}
	for _, value := range c.StringSlice("party") {
		code, name, _ := strings.Cut(value, "=")
		if name == "" || a.Party(treaty.Party(code)) < 0 {
			return nil, fmt.Errorf("--party %q: use %s=NAME or %s=NAME", value, a.Parties[0].Code, a.Parties[1].Code)
		}
		aliases[name] = treaty.Party(code)
	}
	return aliases, nil
}

func placesFlag(c *ucli.Context) (*gazetteer.List, error) {
	name := c.String("places")
	list, err := mapfile.ReadPlaces(name)
	if list == nil {
		return nil, err
	}
	term.NoteIgnored(c, name, list.Ignored)
	return list, nil
}

// explainList prints how the list's columns were interpreted, so that the user can correct a wrong guess.
func explainList(c *ucli.Context, list *allegation.Reader) {
	lines := list.Explain()
	if list.Skipped != nil {
		lines = append(lines, "Not read: "+strings.Join(list.Skipped, ", "))
	}
	if zone := list.HeadingZone(); zone != "" {
		lines = append(lines, "Times are in "+zone+", as their heading says. --zone does not apply.")
	}
	term.Note(c, "Columns (--column ROLE=HEADING changes them):\n")
	for _, line := range lines {
		line = term.Printable(line)
		if !strings.HasPrefix(line, " ") {
			line = strings.Join(term.Folded(line, 78), "\n  ")
		}
		term.Note(c, "%s\n", line)
	}
}
