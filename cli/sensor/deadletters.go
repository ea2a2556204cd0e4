package sensor

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/client"
	"truceline/cli/nodedir"
	"truceline/cli/nodefile"
	"truceline/cli/term"
	"truceline/node"
	"truceline/sensorio"
)

// nodeFlags name a node, running or stopped.
func nodeFlags() []ucli.Flag {
	return []ucli.Flag{term.Text("dir", "", "the node's `FOLDER`"), term.Text("operator", "", "the node's operator `ADDRESS`"), term.JSONFlag()}
}

func sensorLetters(c *ucli.Context) error {
	list, err := letters(c)
	if err != nil {
		return err
	}
	if c.Bool("json") {
		return term.PrintJSON(c, list)
	}
	for i := range list.Letters {
		sayLetter(c, &list.Letters[i], "")
	}
	older := ""
	if n := list.Total - len(list.Letters); n > 0 {
		older = fmt.Sprintf(", of which the oldest %d are not listed", n)
	}
	term.Printf(c, "%d dead letters%s\n", list.Total, older)
	if list.LetIn != "" {
		term.Printf(c, "\nSome of them have an unknown sender. Add the senders that you recognize under\n"+
			"sources in node.yaml (or under peers, if source http exists), restart the node,\n"+
			"then run truceline sensor redrive:\n\n")
		for l := range strings.Lines(list.LetIn) {
			term.Printf(c, "%s\n", term.Printable(strings.TrimRight(l, "\n")))
		}
	}
	return nil
}

// letters asks the running node, or reads them itself where none runs.
func letters(c *ucli.Context) (list sensorio.DeadLetters, err error) {
	dir := c.String("dir")
	if !stopped(c, dir) {
		cl, err := client.Operator(c)
		if err != nil {
			return list, err
		}
		err = cl.Read(c.Context, "/v1/letters", &list)
		return list, err
	}
	f, err := nodedir.Read(dir)
	if err != nil {
		return list, err
	}
	log := slog.New(slog.NewTextHandler(c.App.ErrWriter, &slog.HandlerOptions{Level: slog.LevelWarn}))
	data, unlock, err := lockTaken(dir, f, log)
	if err != nil {
		return list, err
	}
	defer unlock()
	return node.Letters(c.Context, data, log)
}

// stopped reports whether a command is for the folder of a node that does not run.
func stopped(c *ucli.Context, dir string) bool {
	return c.String("operator") == "" && dir != "" && nodedir.RunningIn(dir) == nil
}

// lockTaken locks the data folder of a stopped node that has taken in something.
func lockTaken(dir string, f *nodefile.File, log *slog.Logger) (data string, unlock func(), err error) {
	data = term.Beside(dir, f.Data)
	if _, err := os.Stat(filepath.Join(data, "raw")); err != nil {
		return "", nil, term.BadInput(fmt.Errorf("%w: this node has received no messages yet", err))
	}
	unlock, err = nodedir.Lock(log, dir, nodedir.KeyPlace(dir, f.Keys), data)
	return data, unlock, term.BadInput(err)
}

// letterWidth is how wide a letter is shown, whatever the terminal: people send lists of them to each other.
const letterWidth = 79

// sayLetter shows a letter: where it came from and what became of it, why, and what it begins with.
func sayLetter(c *ucli.Context, l *sensorio.DeadLetter, became string) {
	head := l.Time.Std().Format(time.RFC3339) + " " + l.Source
	if l.Peer != "" {
		head += ", from " + l.Peer
	}
	if became != "" {
		head += ": " + became
	}
	const aside = "    "
	for i, line := range term.Folded(head, letterWidth-len(aside)) {
		term.Printf(c, "%s%s\n", aside[:min(i, 1)*len(aside)], line)
	}
	for _, line := range term.Folded(l.Reason, letterWidth-len(aside)) {
		term.Printf(c, "%s%s\n", aside, line)
	}
	if text := strings.Join(strings.Fields(term.Printable(l.Excerpt)), " "); text != "" {
		room, runes := letterWidth-len(aside)-len("> "), []rune(text)
		if len(runes) > room {
			text = string(runes[:room-3]) + "..."
		}
		term.Printf(c, "%s> %s\n", aside, text)
	}
}
