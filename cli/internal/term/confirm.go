package term

import (
	"bufio"
	"errors"
	"os"
	"strings"

	ucli "github.com/urfave/cli/v2"
	xterm "golang.org/x/term"
)

// Interactive reports whether the command's input is a terminal.
func Interactive(c *ucli.Context) bool {
	in, isFile := c.App.Reader.(*os.File)
	return isFile && xterm.IsTerminal(int(in.Fd()))
}

// Confirm asks the officer a yes-or-no question, and returns an error unless the answer is yes. It does not ask if
// --yes is set or the input is not a terminal.
func Confirm(c *ucli.Context, question string) error {
	if c.Bool("yes") || !Interactive(c) {
		return nil
	}
	Note(c, "%s [y/N] ", question)
	answers := make(chan string, 1)
	go func() {
		line, _ := bufio.NewReader(c.App.Reader).ReadString('\n') // the end of input means no
		answers <- strings.ToLower(strings.TrimSpace(line))
	}()
	select {
	case <-c.Done():
		return c.Err()
	case answer := <-answers:
		if answer != "y" && answer != "yes" {
			return errors.New("nothing was filed")
		}
		return nil
	}
}
