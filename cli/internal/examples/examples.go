// Package examples adds the command lines of examples.txt to the help of their commands. They are in one file so that
// both programs share them, and so that one example's output can be the next one's input.
package examples

import (
	_ "embed"
	"slices"
	"strings"

	ucli "github.com/urfave/cli/v2"
)

//go:embed examples.txt
var text string

// width is the maximum length of an example's line. It leaves room in 80 columns for the help's indentation and a
// trailing backslash.
const width = 75

// Lines returns all examples, without the program's name.
func Lines() []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == '\n' })
}

// Add appends each example to its command's description, and returns app. It skips the commands that app lacks.
func Add(app *ucli.App) *ucli.App {
	const heading = "Example:"
	for _, line := range Lines() {
		c, _ := Find(app.Commands, strings.Fields(line))
		if c == nil || c.Action == nil {
			continue
		}
		if !strings.Contains(c.Description, heading) {
			c.Description = strings.TrimLeft(c.Description+"\n\n"+heading, "\n")
		}
		c.Description += "\n" + fold("  "+app.Name+" "+line)
	}
	return app
}

// Find returns the command that the first words name, or nil, and the remaining words.
func Find(commands []*ucli.Command, words []string) (found *ucli.Command, rest []string) {
	for len(words) > 0 {
		i := slices.IndexFunc(commands, func(c *ucli.Command) bool { return c.HasName(words[0]) })
		if i < 0 {
			break
		}
		found, commands, words = commands[i], commands[i].Subcommands, words[1:]
	}
	return found, words
}

// fold breaks a long command before a flag or a redirection, so that it can still be pasted into a shell.
func fold(line string) string {
	if len(line) <= width {
		return line
	}
	const indent = "     "
	at := max(strings.LastIndex(line[:width+1], " -"), strings.LastIndex(line[:width+1], " >"))
	if at <= len(indent) {
		return line
	}
	return line[:at] + " \\\n" + fold(indent+line[at:])
}
