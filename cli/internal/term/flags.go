package term

import (
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/internal/exit"
	"truceline/treaty"
)

// Path returns the running command's full name, such as "truceline node run".
func Path(c *ucli.Context) string {
	if c.Command == nil || c.Command.HelpName == "" {
		return c.App.Name
	}
	return c.Command.HelpName
}

// JSONFlag returns the flag --json, which every command with a result has.
func JSONFlag() ucli.Flag {
	return &ucli.BoolFlag{Name: "json", Usage: "answer in JSON"}
}

// Text returns a string flag with the given default value.
func Text(name, value, usage string) ucli.Flag {
	return &ucli.StringFlag{Name: name, Value: value, Usage: usage}
}

// RequireFlags returns a usage error that lists those of the named flags that are missing.
func RequireFlags(c *ucli.Context, names ...string) error {
	var missing []string
	for _, n := range names {
		if c.String(n) == "" {
			missing = append(missing, "--"+n)
		}
	}
	if len(missing) > 0 {
		return exit.Usagef("%s: give %s (try: %s --help)", Path(c), strings.Join(missing, " and "), Path(c))
	}
	return nil
}

// ArgCount returns a usage error unless there are between `least` and `most` positional arguments. If `most` is
// negative, there is no upper limit. `what` describes the expected arguments.
func ArgCount(c *ucli.Context, least, most int, what string) error {
	n := c.Args().Len()
	if n < least || most >= 0 && n > most {
		return exit.Usagef("%s: want %s, got %d arguments (try: %s --help)", Path(c), what, n, Path(c))
	}
	return nil
}

// Nation returns the validated value of --nation.
func Nation(c *ucli.Context) (treaty.Nation, error) {
	k := treaty.Nation(c.String("nation"))
	if !k.Valid() {
		return "", exit.Usagef("--nation %q: want three capital letters (ISO 3166-1 alpha-3), such as POL",
			c.String("nation"))
	}
	return k, nil
}
