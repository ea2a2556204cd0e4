package sensor

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/nodefile"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/node"
	"truceline/sensorio"
)

// nodeFlags returns the flags that identify a node, running or stopped.
func nodeFlags() []ucli.Flag {
	return []ucli.Flag{nodedir.Flag(), client.AddressFlag(), term.JSONFlag()}
}

func printLetters(c *ucli.Context, list sensorio.DeadLetters) {
	for i := range list.Letters {
		printLetter(c, &list.Letters[i], "")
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
}

// letters fetches the dead letters from the running node, or reads them from the folder of a stopped one.
func letters(c *ucli.Context) (list sensorio.DeadLetters, err error) {
	dir := c.String("dir")
	if !stopped(c, dir) {
		return client.Get[sensorio.DeadLetters](c, "/v1/letters")
	}
	f, err := nodedir.Read(dir)
	if err != nil {
		return list, err
	}
	log := slog.New(slog.NewTextHandler(c.App.ErrWriter, &slog.HandlerOptions{Level: slog.LevelWarn}))
	data, unlock, err := lockStoppedNode(dir, f, log)
	if err != nil {
		return list, err
	}
	defer unlock()
	return node.Letters(c.Context, data, log)
}

// stopped reports whether the command addresses a node by its folder, and that node is not running.
func stopped(c *ucli.Context, dir string) bool {
	return c.String("operator") == "" && dir != "" && nodedir.RunningIn(dir) == nil
}

// lockStoppedNode locks a stopped node's folders, and returns its data folder. It fails if the node has never received
// a sensor message.
func lockStoppedNode(dir string, f *nodefile.File, log *slog.Logger) (data string, unlock func(), err error) {
	data = term.Beside(dir, f.Data)
	if _, err := os.Stat(filepath.Join(data, "raw")); err != nil {
		return "", nil, exit.BadInput(fmt.Errorf("%w: this node has received no messages yet", err))
	}
	unlock, err = nodedir.Lock(log, dir, nodedir.KeyPlace(dir, f.Keys), data)
	return data, unlock, exit.BadInput(err)
}

// letterWidth is the width at which dead letters are printed. It does not depend on the terminal, because users forward
// such lists to each other.
const letterWidth = 79

// printLetter prints a dead letter's source, the reason for its rejection, and its first bytes. If the letter was
// decoded again (a redrive), `became` describes the outcome, and is printed too.
func printLetter(c *ucli.Context, l *sensorio.DeadLetter, became string) {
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
