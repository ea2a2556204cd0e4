// Package coverage implements `truceline coverage`: it exports a day's coverage with its proof, and suggests places for
// more sensors.
//
// Its output says "none found" or "no claim", and never that the line was quiet, because a shot may have been missed.
package coverage

import (
	"fmt"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/outfile"
	"truceline/cli/internal/term"
	"truceline/cli/internal/verify"
	"truceline/cli/offline"
	"truceline/treaty"
)

// Command returns the command `truceline coverage`.
func Command() *ucli.Command {
	policy := term.Text("policy", "", "the founding document (`FILE`) of the network")
	return &ucli.Command{
		Name: "coverage", Usage: "show where fire would have been detected",
		Subcommands: []*ucli.Command{
			{
				Name: "export", Usage: "save a day's coverage with its proof", ArgsUsage: "DAY",
				Action:      export,
				Description: "A day's coverage is available one day after that day ends.",
				Flags: []ucli.Flag{
					term.Text("from", "http://127.0.0.1:8701", "`URL` of any node's public API"), policy,
					term.Text("out", "", "`FILE` to write (default DAY.coverage)"), term.JSONFlag(),
				},
			},
			verify.Coverage(),
			planCommand(),
		},
	}
}

func export(c *ucli.Context) error {
	if err := term.ArgCount(c, 1, 1, "a day, such as 2026-12-20"); err != nil {
		return err
	}
	day := c.Args().First()
	if _, err := time.Parse(time.DateOnly, day); err != nil {
		return term.Usagef("%s is not a date: write it as 2026-12-20", term.Printable(day))
	}
	net, err := verify.FoundingFlag(c)
	if err != nil {
		return err
	}
	cl, err := client.New(c.String("from"))
	if err != nil {
		return err
	}
	trustsNode := net == nil // without --policy, the node is trusted to name the accord
	if trustsNode {
		b, err := cl.Get(c.Context, "/v1/founding", treaty.MaxFounding)
		if err != nil {
			return err
		}
		if net, err = treaty.VerifyFounding(b); err != nil {
			return fmt.Errorf("the node's founding document is invalid; ask another node: %w", err)
		}
	}
	if err := verify.IfSuperseded(c, cl.File, cl.Base.String()); err != nil {
		return err
	}
	b, err := cl.Get(c.Context, "/v1/coverage/"+day+"/records", offline.MaxCoverage)
	if err != nil {
		return err
	}
	done, err := offline.VerifyCoverage(b, net)
	if err != nil {
		return fmt.Errorf("the node's answer does not verify; nothing was written; ask another node: %w", err)
	}
	name := c.String("out")
	if name == "" {
		name = day + ".coverage"
	}
	if err := term.WriteNew(c, name, b, 0o644); err != nil {
		return err
	}
	proof, gap := cl.ProveTree(c.Context, net, done.Note)
	if done.PostQuantum = gap; proof != nil {
		if err := done.Protect(net, proof); err != nil {
			return err
		}
		if err := outfile.Write(c.Context, name+offline.PostQuantumSuffix, proof, 0o644); err != nil {
			return term.BadInput(err)
		}
	}
	if c.Bool("json") {
		return term.PrintJSON(c, map[string]any{"file": name, "verified": done})
	}
	term.Printf(c, "%s\n", term.Printable(name))
	verify.ShowCoverage(c, done)
	if trustsNode {
		term.Note(c, "This result is valid only if the node named the true accord. To check it offline:\n"+
			"truceline coverage verify %s --policy founding.cbor, with a founding document that you trust\n",
			term.Printable(name))
	}
	return nil
}
