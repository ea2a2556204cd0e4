package reference

import (
	"fmt"
	"strings"

	ucli "github.com/urfave/cli/v2"
)

const commandsIntro = "# Commands\n\n`truceline COMMAND --help` explains each flag and gives an example, and " +
	"`truceline man` prints all help as a manual page. Flags may precede or follow the arguments.\n\n"

// commandsPage returns the page that lists the commands: one table of those without subcommands, and one for each
// group.
func commandsPage(app *ucli.App) string {
	const header = "\n| command | purpose | flags |\n|---|---|---|\n"
	var single, groups strings.Builder
	for _, c := range app.VisibleCommands() {
		if len(c.Subcommands) == 0 {
			writeCommand(&single, c.Name, c)
			continue
		}
		fmt.Fprintf(&groups, "\n## %s\n%s", c.Name, header)
		writeCommand(&groups, c.Name, c)
	}
	_, exitCodes, _ := strings.Cut(app.Description, "Exit codes:")
	return commandsIntro + "Exit codes:" + exitCodes + "\n" + header + single.String() + groups.String()
}

// writeCommand writes the rows of a command and its subcommands. A command that only groups others has no row.
func writeCommand(b *strings.Builder, name string, c *ucli.Command) {
	if len(c.Subcommands) == 0 || len(c.Flags) > 0 {
		var flags []string
		for _, f := range c.VisibleFlags() {
			flags = append(flags, "`--"+f.Names()[0]+"`")
		}
		writeRow(b, "`"+strings.TrimSpace(name+" "+c.ArgsUsage)+"`", c.Usage, strings.Join(flags, " "))
	}
	for _, sub := range c.VisibleCommands() {
		writeCommand(b, name+" "+sub.Name, sub)
	}
}

func writeRow(b *strings.Builder, cells ...string) {
	for _, cell := range cells {
		b.WriteString("| " + strings.ReplaceAll(cell, "|", `\|`) + " ")
	}
	b.WriteString("|\n")
}
