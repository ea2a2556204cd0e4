package client

import (
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/term"
	"truceline/treaty"
)

// ofAccord returns the address or folder of another accord of the node that `from` names.
func ofAccord(from string, accord treaty.Hash) string {
	machine, _, _ := strings.Cut(from, "/accords/")
	return strings.TrimRight(machine, "/") + "/accords/" + accord.String()
}

// NoteEarlier tells the reader of one accord's list where the predecessor's list is. `earlier` is zero if there is no
// predecessor.
func NoteEarlier(c *ucli.Context, earlier treaty.Hash) {
	if earlier.IsZero() || c.Bool("json") {
		return
	}
	from := c.String("from")
	if isSavedLedger(from) { // a saved ledger has one accord
		from = "URL"
	}
	term.Note(c, "The earlier accord %s has its own list, which late evidence can\n"+
		"extend for 31 days. To read it:\n--from %s\n", earlier.Short(), ofAccord(from, earlier))
}
