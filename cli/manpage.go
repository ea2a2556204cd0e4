package cli

import (
	"fmt"
	"io"
	"strings"

	ucli "github.com/urfave/cli/v2"
)

func manCommand() *ucli.Command {
	return &ucli.Command{
		Name: "man", Usage: "print the manual page", Description: "To read it: truceline man | man -l -",
		Action: func(c *ucli.Context) error {
			_, err := io.WriteString(c.App.Writer, manPage(c.App))
			return err
		},
	}
}

// manPage returns the help of all commands as a man(7) page.
func manPage(app *ucli.App) string {
	var b strings.Builder
	fmt.Fprintf(&b, ".TH TRUCELINE 1\n.ad l\n.SH NAME\ntruceline \\- %s\n", roff(app.Usage))
	b.WriteString(".SH SYNOPSIS\n.B truceline\n\\fICOMMAND\\fR [\\fIOPTION\\fR...] [\\fIARGUMENT\\fR...]\n")
	fmt.Fprintf(&b, ".SH DESCRIPTION\n%s\n.SH COMMANDS\n", roff(app.Description))
	manCommands(&b, app.Name, app.Commands)
	b.WriteString(".SH SEE ALSO\nThe pages in /usr/share/doc/truceline.\n")
	return b.String()
}

func manCommands(b *strings.Builder, above string, cs []*ucli.Command) {
	for _, c := range cs {
		if c.Hidden {
			continue
		}
		name := above + " " + c.Name
		fmt.Fprintf(b, ".SS %s\n%s\n", roff(strings.TrimSpace(name+" "+c.ArgsUsage)), roff(c.Usage))
		if c.Description != "" { // man preserves the line breaks before indented lines
			fmt.Fprintf(b, ".PP\n%s\n", roff(c.Description))
		}
		for _, f := range c.Flags {
			value, usage := flagValue(f)
			fmt.Fprintf(b, ".TP\n\\fB%s\\fR %s\n%s\n", roff("--"+f.Names()[0]), roff(value), roff(usage))
		}
		manCommands(b, name, c.Subcommands)
	}
}

// flagValue returns the placeholder for a flag's value, which its usage text marks with backquotes, and the usage text
// without the backquotes.
func flagValue(f ucli.Flag) (value, usage string) {
	usage = usageOf(f)
	if parts := strings.Split(usage, "`"); len(parts) == 3 {
		value = parts[1]
	}
	if d, ok := f.(ucli.DocGenerationFlag); ok && d.TakesValue() {
		if value == "" {
			value = "VALUE"
		}
		if d.GetDefaultText() != "" {
			usage += " (default: " + d.GetDefaultText() + ")"
		}
	}
	return value, strings.ReplaceAll(usage, "`", "")
}

// roff escapes plain text for a man page: backslashes, dashes, and a dot or apostrophe at the start of a line, which
// would begin a request.
func roff(text string) string {
	text = strings.NewReplacer(`\`, `\e`, "-", `\-`).Replace(text)
	text = strings.ReplaceAll("\n"+text, "\n.", "\n\\&.")
	return strings.ReplaceAll(text, "\n'", "\n\\&'")[1:]
}
