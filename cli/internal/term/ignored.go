package term

import (
	"strings"

	ucli "github.com/urfave/cli/v2"
)

// NoteIgnored tells the user which parts of a file were not used, if there are any.
func NoteIgnored(c *ucli.Context, file string, parts []string) {
	if len(parts) > 0 {
		Note(c, "%s\n", strings.Join(Folded(Printable(file+": ignored: "+strings.Join(parts, "; ")), 78), "\n  "))
	}
}
