package term

import (
	"io"

	ucli "github.com/urfave/cli/v2"
)

// LicencesCommand returns the command that prints a program's licences.
func LicencesCommand(text string) *ucli.Command {
	return &ucli.Command{
		Name: "licences", Aliases: []string{"licenses"}, Usage: "print the licences of the program's code and data",
		Action: func(c *ucli.Context) error {
			_, err := io.WriteString(c.App.Writer, text)
			return err
		},
	}
}
