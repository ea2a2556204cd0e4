// Package verify holds the commands that check files. The programs truceline and truceline-verify both run these, so
// their arguments, output and exit codes are the same.
//
// The package only reads arguments and prints results; packages offline, archive and casefolder do the checking. It
// opens no connection: a command that can also ask a node is given a Connect.
package verify

import (
	"fmt"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/examples"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/internal/licences"
	"truceline/publish/archive"
)

// A Connect returns a source of the files that the node or web server at address serves.
type Connect func(address string) (archive.Source, error)

// App returns the program truceline-verify.
func App() *ucli.App {
	group := func(name string, c *ucli.Command) *ucli.Command {
		return &ucli.Command{Name: name, Usage: c.Usage, Subcommands: []*ucli.Command{c}}
	}
	return term.NewApp(examples.Add(&ucli.App{
		Name:  "truceline-verify",
		Usage: "check the files of a Truceline network, offline",
		Description: "The commands are those of truceline, for example:\n" +
			"truceline-verify verify verdict.txt founding.cbor\n" +
			"Exit codes: 0 yes, 1 no, 2 wrong usage or unusable file, 130 interrupted.",
		Commands: []*ucli.Command{
			Any(),
			group("verdict", Verdict()),
			group("consultation", Consultation()),
			group("inquiry", Inquiry()),
			group("coverage", Coverage()),
			group("misbehaviour", Misbehaviour()),
			group("ledger", Ledger(nil)),
			group("accord", Accord()),
			Fork(nil),
			term.LicencesCommand(licences.Verifier),
		},
	}))
}

// conclude prints the result of a check, with `show` or as JSON. If the check failed, it prints the reason instead.
// Wrong usage and unreadable files are not results, and keep their own exit code.
func conclude(c *ucli.Context, result any, failure error, show func()) error {
	switch {
	case failure != nil && exit.Code(failure) != exit.No:
		return failure
	case failure != nil:
		return fail(c, "NOT VERIFIED", failure)
	}
	return command.Print(c, result, show)
}

// fail reports the reason why a check has failed. `headline` precedes it in the text.
func fail(c *ucli.Context, headline string, reason error) error {
	result := map[string]any{"valid": false, "reason": reason.Error()}
	return command.Fail(c, result, fmt.Errorf("%s: %w", headline, reason))
}
