package inquiry

import (
	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	api "truceline/node/inquiry/inquiryapi"
)

func retractCommand() *ucli.Command {
	return &ucli.Command{
		Name: "retract", Usage: "retract one of this nation's exhibits", ArgsUsage: "INQUIRY EXHIBIT", Action: retract,
		Before: command.Args(2, 2, "an inquiry's id and one exhibit's id or file name"),
		Description: "The exhibit stops being a source, and the other officers are told. Its record and the copies " +
			"of its file remain. A verdict that relied on it stands until a quorum withdraws it.",
		Flags: client.OperatorFlags(term.Text("text", "", "the reason (`TEXT`)"),
			term.Text("text-file", "", "a `FILE` with the reason"), yesFlag()),
	}
}

func retract(c *ucli.Context) error {
	s, err := connect(c)
	if err != nil {
		return err
	}
	reason, err := client.GivenText(c)
	if err != nil {
		return err
	}
	// Search this nation's own exhibits first, because another nation's file may have the same name.
	name := c.Args().Get(1)
	found := s.selectExhibits(func(x api.Exhibit) bool { return x.Nation == s.Nation && x.Name == name })
	if len(found) != 1 {
		if found, err = s.exhibits([]string{name}); err != nil {
			return err
		}
	}
	if len(found) != 1 {
		return exit.Usagef("name one exhibit: copy its id from truceline inquiry show %s", s.ID.Short())
	}
	name = term.Printable(found[0].Name)
	if err := term.Confirm(c, "Retract "+name+"? That cannot be undone."); err != nil {
		return err
	}
	return s.file(s.path("/retractions"), api.Retract{Exhibit: found[0].ID, Reason: reason}, "retracted "+name)
}
