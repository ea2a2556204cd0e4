package cli

import (
	"context"
	"io"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/accord"
	"truceline/cli/internal/consultation"
	"truceline/cli/internal/coverage"
	"truceline/cli/internal/evidence"
	"truceline/cli/internal/examples"
	"truceline/cli/internal/inquiry"
	"truceline/cli/internal/keys"
	"truceline/cli/internal/ledger"
	"truceline/cli/internal/node"
	"truceline/cli/internal/sensor"
	"truceline/cli/internal/term"
	"truceline/cli/internal/testnet"
	"truceline/cli/internal/verdict"
	"truceline/cli/internal/verify"
	"truceline/cli/internal/version"
	"truceline/internal/licences"
)

// commands returns the program's top-level commands.
func commands() []*ucli.Command {
	return []*ucli.Command{
		testnet.DemoCommand(),
		verify.Any(),
		testnet.Command(App),
		keys.Command(),
		accord.Command(),
		node.Command(),
		node.AssessCommand(),
		node.WhyCommand(),
		verdict.Command(),
		ledger.ObserveCommand(),
		ledger.Command(),
		consultation.Command(),
		inquiry.Command(),
		coverage.Command(),
		evidence.Command(),
		verdict.ReportCommand(),
		ledger.MisbehaviourCommand(),
		ledger.ForkCommand(),
		sensor.Command(),
		testnet.EvaluateCommand(),
		testnet.BenchCommand(),
		completionCommand(),
		completeCommand(),
		manCommand(),
		version.Command(),
		term.LicencesCommand(licences.Truceline),
	}
}

// App returns the truceline program. Its readers and writers may be replaced before it runs.
func App() *ucli.App {
	return term.NewApp(examples.Add(&ucli.App{
		Name:  "truceline",
		Usage: "verify a ceasefire among nations that do not trust each other",
		Description: "Each guarantor nation runs one node. The nodes exchange sensor evidence, each judges it " +
			"independently, and a verdict needs a quorum.\n" +
			"\nWhere to start:\n  to see it work       demo\n" +
			"  journalist, public   verify, verdict list, verdict match, observe\n" +
			"  minister             consultation export, verify, consultation answer\n" +
			"  node operator        node init, node run, node status, node backup\n" +
			"  duty officer         node review, consultation list, why\n" +
			"  inquiry officer      inquiry list, inquiry add, inquiry determine\n" +
			"  negotiator           accord init, accord lint, accord plan\n" +
			"  sensor engineer      sensor sources, sensor inspect, testnet up\n" +
			"\nExit codes: 0 success, 1 negative result, 2 wrong usage or unusable file, 3 node not " +
			"reachable, 130 interrupted.",
		Commands: commands(),
	}))
}

// Main runs the program with the process's arguments and streams, and returns its exit code.
func Main() int { return term.Main(App()) }

// Run runs one command and returns its exit code.
func Run(ctx context.Context, args []string, in io.Reader, out, errs io.Writer) int {
	return term.Run(ctx, App(), args, in, out, errs)
}
