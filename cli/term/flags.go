package term

import (
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/treaty"
)

// Path is the command's full name.
func Path(c *ucli.Context) string {
	if c.Command == nil || c.Command.HelpName == "" {
		return c.App.Name
	}
	return c.Command.HelpName
}

// JSONFlag is on every command that answers something.
func JSONFlag() ucli.Flag {
	return &ucli.BoolFlag{Name: "json", Usage: "answer in JSON"}
}

// Text makes a flag whose value is one word.
func Text(name, value, usage string) ucli.Flag {
	return &ucli.StringFlag{Name: name, Value: value, Usage: usage}
}

// RequireFlags fails where flags are missing, and names them all.
func RequireFlags(c *ucli.Context, names ...string) error {
	var missing []string
	for _, n := range names {
		if c.String(n) == "" {
			missing = append(missing, "--"+n)
		}
	}
	if len(missing) > 0 {
		return Usagef("%s: give %s (try: %s --help)", Path(c), strings.Join(missing, " and "), Path(c))
	}
	return nil
}

// ArgCount checks the number of arguments that are not flags; most < 0: any number.
func ArgCount(c *ucli.Context, least, most int, what string) error {
	n := c.Args().Len()
	if n < least || most >= 0 && n > most {
		return Usagef("%s: want %s, got %d arguments (try: %s --help)", Path(c), what, n, Path(c))
	}
	return nil
}

// Nation reads --nation.
func Nation(c *ucli.Context) (treaty.Nation, error) {
	k := treaty.Nation(c.String("nation"))
	if !k.Valid() {
		return "", Usagef("--nation %q: want three capital letters (ISO 3166-1 alpha-3), such as POL",
			c.String("nation"))
	}
	return k, nil
}
