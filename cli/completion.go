package cli

import (
	"embed"
	"fmt"
	"slices"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/term"
	"truceline/internal/exit"
)

//go:embed completion
var completions embed.FS

// shells lists the shells that have a script in the completion folder.
var shells = []string{"bash", "fish", "zsh"}

func completionCommand() *ucli.Command {
	return &ucli.Command{
		Name: "completion", Usage: "print the completion script of a shell", ArgsUsage: strings.Join(shells, "|"),
		Description: "The Debian package installs it.",
		Action: func(c *ucli.Context) error {
			shell := c.Args().First()
			if c.NArg() != 1 || !slices.Contains(shells, shell) {
				return exit.Usagef("%s: name your shell, one of %s", term.Path(c), strings.Join(shells, ", "))
			}
			script, err := completions.ReadFile("completion/" + shell)
			if err != nil {
				return err
			}
			_, err = c.App.Writer.Write(script)
			return err
		},
	}
}

// completeCommand returns the hidden command that the completion scripts call. Its arguments are the words of a command
// line, and it prints the possible completions of the last.
func completeCommand() *ucli.Command {
	return &ucli.Command{
		Name: "complete", Hidden: true, ArgsUsage: "WORD...", Action: func(c *ucli.Context) error {
			for _, line := range candidates(c.App.Commands, c.Args().Slice()) {
				if _, err := fmt.Fprintln(c.App.Writer, line); err != nil {
					return err
				}
			}
			return nil
		},
	}
}

// candidates returns the commands, or after a dash the flags, that begin with the last word. Each is followed by a tab
// and its usage text. It returns nothing where a file name or a flag's value is expected.
func candidates(cs []*ucli.Command, words []string) (out []string) {
	if len(words) == 0 {
		return nil
	}
	before, last := words[:len(words)-1], words[len(words)-1]
	var flags []ucli.Flag
	for _, w := range before {
		if i := slices.IndexFunc(cs, func(c *ucli.Command) bool { return c.HasName(w) }); i >= 0 {
			cs, flags = cs[i].Subcommands, cs[i].Flags
		}
	}
	add := func(word, usage string) {
		if strings.HasPrefix(word, last) {
			out = append(out, word+"\t"+strings.ReplaceAll(usage, "`", ""))
		}
	}
	if n := len(before); n > 0 && strings.HasPrefix(before[n-1], "-") &&
		term.TakesValue(flags, strings.TrimLeft(before[n-1], "-")) {
		return nil
	}
	if !strings.HasPrefix(last, "-") {
		for _, c := range cs {
			if !c.Hidden {
				add(c.Name, c.Usage)
			}
		}
		return out
	}
	for _, f := range flags {
		add("--"+f.Names()[0], usageOf(f))
	}
	return out
}

func usageOf(f ucli.Flag) string {
	if d, ok := f.(ucli.DocGenerationFlag); ok {
		return d.GetUsage()
	}
	return ""
}
