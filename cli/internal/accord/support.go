package accord

import (
	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/document"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/node/filing"
	"truceline/node/status"
	"truceline/treaty"
)

func supportCommand() *ucli.Command {
	return &ucli.Command{
		Name: "support", Usage: "support a successor in this nation's name", ArgsUsage: "FOUNDING",
		Action: accordSupport,
		Description: "FOUNDING is the successor's founding document, signed by all its members. The first " +
			"successor that a quorum supports at the same time is decided, at the latest a day before it " +
			"takes over. Only a nation's latest support counts. truceline node status shows each " +
			"nation's support.",
		Flags: append(client.OperatorFlags(), &ucli.BoolFlag{Name: "withdraw", Usage: "withdraw this nation's support"}),
	}
}

func accordSupport(c *ucli.Context) error {
	withdraw, founding := c.Bool("withdraw"), []byte{}
	if withdraw {
		if err := term.ArgCount(c, 0, 0, "no file with --withdraw"); err != nil {
			return err
		}
	} else {
		if err := term.ArgCount(c, 1, 1, "the successor's founding document"); err != nil {
			return err
		}
		var err error
		if founding, err = term.ReadFile(c.Args().First(), treaty.MaxFounding); err != nil {
			return err
		}
		if _, err := treaty.VerifyFounding(founding); err != nil {
			return exit.BadInput(document.Explain(err, c.Args().First(), founding, document.Founding))
		}
	}
	cl, err := client.Operator(c)
	if err != nil {
		return err
	}
	var done filing.Supported
	if err := cl.PostBytes(c.Context, "/v1/supports", "application/octet-stream", founding, &done); err != nil {
		return err
	}
	switch {
	case c.Bool("json"):
		return term.PrintJSON(c, done)
	case withdraw:
		term.Printf(c, "taken back, record %s\n", done.Record)
	default:
		term.Printf(c, "supported: accord %s, from %s on\nrecord %s\n", done.Accord, done.From, done.Record)
		if len(done.Older) > 0 {
			term.Note(c, "Must upgrade their nodes before it begins: %s\n", term.Join(done.Older))
		}
		var s status.Status
		if err := cl.Read(c.Context, "/v1/status", &s); err != nil {
			return err
		}
		printNextSteps(c, &s, &done, c.Args().First())
	}
	return nil
}
