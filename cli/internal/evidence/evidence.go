// Package evidence implements `truceline evidence`, which discloses one recording behind a verdict and verifies it
// offline.
package evidence

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/document"
	"truceline/cli/internal/term"
	"truceline/cli/internal/verify"
	"truceline/internal/exit"
	"truceline/node/casefile"
	"truceline/sensorio/ndjson"
	"truceline/treaty"
)

// Command returns the command `truceline evidence`.
func Command() *ucli.Command {
	return &ucli.Command{
		Name: "evidence", Usage: "disclose and verify a recording behind a verdict", Subcommands: []*ucli.Command{
			{
				Name: "open", Usage: "save one of this nation's recordings behind a verdict", ArgsUsage: "VERDICT",
				Action: open,
				Description: "The file holds the detection's class and time. With --with-position it also holds the recording, the " +
					"measurement and the sensor's position, and is then meant for one government. It proves that the " +
					"detection was sealed at that time, not that the sensor was right.",
				Flags: client.OperatorFlags(
					term.Text("sensor", "", "the sensor's `ID`; without it the command lists the sensors behind the verdict"),
					&ucli.BoolFlag{Name: "with-position", Usage: "also disclose the sensor's position and the recording"},
					term.Text("out", "", "`FILE` to write"),
					client.ShortIDFlag(),
				),
			},
			{
				Name: "verify", Usage: "verify a disclosed recording, offline", ArgsUsage: "FILE",
				Before: command.Both(command.Require("founding"),
					command.Args(1, 1, "the file that a nation has opened")),
				Action: verifyRecording,
				Flags: []ucli.Flag{
					term.Text("founding", "", "the founding document `FILE`"), verify.FingerprintFlag(),
					term.Text("recording", "", "write the sensor's raw message to this `FILE`"),
					term.Text("page", "", "write a page to this `FILE` that plays or shows the recording, and can be printed"), term.JSONFlag(),
				},
			},
		},
	}
}

func open(c *ucli.Context) error {
	id, err := client.VerdictID(c)
	if err != nil {
		return err
	}
	if c.String("sensor") != "" {
		if err := term.RequireFlags(c, "out"); err != nil {
			return err
		}
	}
	cl, err := client.Operator(c)
	if err == nil {
		err = cl.Authenticate()
	}
	if err != nil {
		return err
	}
	q := url.Values{"sensor": {c.String("sensor")}}
	if c.Bool("with-position") {
		q.Set("with_position", "true")
	}
	b, err := cl.Get(c.Context, "/v1/evidence/"+id.String()+"?"+q.Encode(), treaty.MaxExhibit)
	if err != nil {
		return err
	}
	if err := term.WriteNew(c, c.String("out"), b, 0o600); err != nil {
		return err
	}
	var x treaty.Exhibit
	if err := treaty.Decode(b, treaty.MaxExhibit, &x); err != nil {
		return exit.Unreachable(err)
	}
	var lost error
	if x.Message == nil && c.Bool("with-position") {
		lost = fmt.Errorf("the recording itself is lost: %s has only the detection derived from it", c.String("out"))
	}
	err = command.Print(c, map[string]any{"file": c.String("out"), "bytes": len(b)}, func() {
		if term.Printf(c, "%s\n", c.String("out")); lost != nil {
			return
		}
		if c.Bool("with-position") {
			term.Note(c, "It shows where the sensor stands: give it only to a government that may know.\n")
		}
		term.Note(c, "Whoever gets it checks it offline: truceline evidence verify %s --founding founding.cbor\n",
			c.String("out"))
	})
	return errors.Join(err, lost)
}

func verifyRecording(c *ucli.Context) error {
	net, err := document.ReadNetwork(c.String("founding"))
	if err != nil {
		return err
	}
	file := c.Args().First()
	b, err := term.ReadFile(file, treaty.MaxExhibit)
	if err != nil {
		return err
	}
	x, err := net.OpenExhibit(b, ndjson.Decode)
	if err = cmp.Or(verify.CheckFingerprint(c, net), err); err != nil {
		return fmt.Errorf("NOT VERIFIED: %s: %w", file, err)
	}
	if out := c.String("recording"); out != "" {
		if x.Message == nil {
			return exit.BadInput(fmt.Errorf("%s contains no recording: ask for a file that was made with --with-position", file))
		}
		if err := term.WriteNew(c, out, x.Message, 0o600); err != nil {
			return err
		}
	}
	if out := c.String("page"); out != "" {
		text, err := pageOf(x, net)
		if err == nil {
			err = term.WriteNew(c, out, []byte(text), 0o600)
		}
		if err != nil {
			return err
		}
	}
	return command.Print(c, x, func() { show(c, x, net) })
}

func show(c *ucli.Context, x *treaty.Exhibited, net *treaty.Network) {
	term.Printf(c, "VERIFIED: %s sealed this, and the ledger had it by entry %d%s\n", x.Nation, x.Size,
		term.ExerciseMark(net.Accord.Exercise))
	term.Columns(c.App.Writer, facts(x))
	if x.Message != nil && c.String("recording")+c.String("page") == "" {
		term.Note(c, "To hear or see the recording: --page FILE.html. To save what the sensor sent: --recording FILE\n")
	}
}

// facts returns the details of a disclosed recording as rows of label and value.
func facts(x *treaty.Exhibited) [][]string {
	rows := [][]string{}
	if d := x.Detection; d != nil {
		rows = append(rows, []string{"detection", casefile.Describe(d)}, []string{"measured", d.Time.Value.String()},
			[]string{"sensor at", d.Pose.Position.String()})
		// Add the detection's values as its source reported them, before conversion.
		for said := range strings.Lines(casefile.Originals(d, "")) {
			rows = append(rows, []string{"source", strings.TrimSpace(said)})
		}
	} else {
		rows = append(rows, []string{"what", fmt.Sprintf("%s, %s", x.Public.Modality, x.Public.Class)},
			[]string{"measured", x.Public.Time.Value.String()})
	}
	rows = append(rows, []string{"cited by", term.Dash(term.Join(x.By))})
	for _, i := range x.Incidents {
		rows = append(rows, []string{"incident", i.String()})
	}
	if x.Message != nil {
		rows = append(rows, []string{
			"recording",
			fmt.Sprintf("%d bytes, %s", len(x.Message), term.Printable(x.MediaType)),
		})
	}
	return rows
}
