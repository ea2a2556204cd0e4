package testnet

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/internal/messages"
	"truceline/publish/view"
	"truceline/testnet/sim"
	"truceline/treaty"
)

// escalation is the name of the two-week scenario, which runs in virtual time in a child process.
const escalation = "escalation"

func demoEscalation(c *ucli.Context) error {
	if c.Bool("alone") {
		sim.PlayEscalationAlone(c.App.Writer) // ends the process
	}
	for _, f := range []string{"nations", "seed", "speed", "dir"} {
		if c.IsSet(f) {
			return exit.Usagef("--%s cannot be used with scenario %s, which is a fixed script for 7 nations", f,
				escalation)
		}
	}
	me, err := os.Executable()
	if err != nil {
		return fmt.Errorf("find this program: %w", err)
	}
	d := term.NewDisplay(c.App.ErrWriter)
	defer d.Close()
	list, err := watchEscalation(c.Context, me, d)
	d.Close()
	if err != nil {
		return err
	}
	lines, ok := sim.Compared(list)
	return command.PrintCheck(c, map[string]any{"ok": ok, "compared": lines, "consultations": list}, ok, func() {
		showEscalation(c, list, lines)
	})
}

func watchEscalation(ctx context.Context, me string, d *term.Display) (list []view.Consultation, err error) {
	cmd := exec.CommandContext(ctx, me, "demo", "--scenario", escalation, "--alone")
	out, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	said, lines := []byte{}, bufio.NewScanner(out)
	lines.Buffer(nil, 4<<20)
	for lines.Scan() {
		var l sim.ToldLine
		switch err := json.Unmarshal(lines.Bytes(), &l); {
		case err != nil: // not JSON: the test harness's report of a failure
			said = append(append(said, lines.Bytes()...), '\n')
		case l.Say != "":
			d.Line("%s", term.Printable(l.Say))
		case l.Total > 0:
			d.Progress(term.Bar{Label: "two weeks", Done: int64(l.Done), Total: int64(l.Total), Unit: "scenes"})
		default:
			list = l.Consultations
		}
	}
	if err := errors.Join(lines.Err(), cmd.Wait()); err != nil {
		return nil, fmt.Errorf("the play failed: %w\n%s", err, said)
	}
	return list, nil
}

func showEscalation(c *ucli.Context, list []view.Consultation, lines []string) {
	english := messages.For("en")
	for _, v := range slices.Backward(list) {
		term.Printf(c, "Consultation about %s\n", term.Printable(string(v.Party)))
		for _, e := range v.Events {
			if e.Event != treaty.EventAnswer { // the scenes have told the answers
				term.Printf(c, "  day %2d %s  %-13s  %s\n", e.LedgerTime.Std().YearDay(), e.LedgerTime.Std().Format("15:04"),
					e.State, english.Text("event."+e.Event.String()))
			}
		}
	}
	for _, l := range lines {
		term.Printf(c, "%s\n", term.Printable(l))
	}
}
