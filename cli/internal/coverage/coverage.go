// Package coverage implements `truceline coverage`: it exports a day's coverage with its proof, and suggests places for
// more sensors.
//
// Its output says "none found" or "no claim", and never that the line was quiet, because a shot may have been missed.
package coverage

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/outfile"
	"truceline/cli/internal/term"
	"truceline/cli/internal/verify"
	"truceline/internal/exit"
	"truceline/publish/offline"
	"truceline/treaty"
)

// Command returns the command `truceline coverage`.
func Command() *ucli.Command {
	return &ucli.Command{
		Name: "coverage", Usage: "show where fire would have been detected",
		Subcommands: []*ucli.Command{
			{
				Name: "export", Usage: "save a day's coverage with its proof", ArgsUsage: "DAY",
				Before:      command.Args(1, 1, "a day, such as 2026-12-20"),
				Action:      export,
				Description: "A day's coverage is available one day after that day ends.",
				Flags: []ucli.Flag{
					client.FromFlag(),
					verify.PolicyFlag(), verify.FingerprintFlag(),
					term.Text("out", "", "`FILE` to write (default DAY.coverage)"), term.JSONFlag(),
				},
			},
			verify.Coverage(),
			planCommand(),
		},
	}
}

func export(c *ucli.Context) error {
	day := c.Args().First()
	date, err := time.Parse(time.DateOnly, day)
	if err != nil {
		return exit.Usagef("%s is not a date: write it as 2026-12-20", term.Printable(day))
	}
	trust, err := verify.ReadTrust(c, c.String("policy"))
	if err != nil {
		return err
	}
	cl, err := client.New(c.String("from"))
	if err != nil {
		return err
	}
	net, accords, err := cl.Lineage(c.Context, offline.MaxCoverage/4)
	// The coverage of an earlier day is in the ledger of the accord that was in force then.
	for err == nil && treaty.TimeOf(date) < treaty.DayOf(net.Accord.Founded) && !net.Accord.Follows.IsZero() {
		epoch := net.Accord.Epoch
		cl = cl.At(net.Accord.Follows)
		if net, accords, err = cl.Lineage(c.Context, offline.MaxCoverage/4); err == nil && net.Accord.Epoch >= epoch {
			err = exit.Unreachable(errors.New("the node does not show the previous accord: ask another node"))
		}
	}
	if err != nil {
		return err
	}
	trustsNode := !trust.Given()
	trust.Assume(net)
	file := offline.CoverageFile{Accords: accords}
	if err := cl.Read(c.Context, "/v1/coverage/"+day+"/records", &file.CoverageRecords); err != nil {
		return err
	}
	b, err := json.Marshal(file)
	if err != nil {
		return err
	}
	proof, gap := cl.ProveTree(c.Context, net, []byte(file.Checkpoint))
	done, err := verify.Covered(trust, b, proof)
	if err != nil {
		return fmt.Errorf("the node's answer does not verify; nothing was written; ask another node: %w", err)
	}
	done.PostQuantum = cmp.Or(gap, done.PostQuantum)
	name := cmp.Or(c.String("out"), day+".coverage")
	if err := term.WriteNew(c, name, b, 0o644); err != nil {
		return err
	}
	if proof != nil {
		if err := outfile.Write(c.Context, name+offline.PostQuantumSuffix, proof, 0o644); err != nil {
			return exit.BadInput(err)
		}
	}
	return command.Print(c, map[string]any{"file": name, "verified": done}, func() {
		term.Printf(c, "%s\n", term.Printable(name))
		verify.ShowCoverage(c, done)
		if trustsNode {
			term.Note(c, "This result is valid only if the node named the true accord. To check it offline:\n"+
				"truceline coverage verify %s --policy founding.cbor, with a founding document that you trust\n",
				term.Printable(name))
		}
	})
}
