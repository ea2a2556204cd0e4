// Package command lets a command declare its arguments, its query and its printer. The query returns the result, which
// --json prints as it is. The printer formats the result for a person, and runs only without --json.
//
// To add a command, put a declaration like this one among the Subcommands of its group:
//
//	{
//		Name: "show", Usage: "show one officer", ArgsUsage: "NAME",
//		Flags:  client.OperatorFlags(), // --dir, --operator and --json
//		Before: command.Args(1, 1, "the officer's name"),
//		Action: command.Action(readOfficer, printOfficer),
//	}
//
//	func readOfficer(c *ucli.Context) (access.Officer, error) {
//		return client.Get[access.Officer](c, "/v1/officers/"+url.PathEscape(c.Args().First()))
//	}
//
//	func printOfficer(c *ucli.Context, o access.Officer) {
//		term.Printf(c, "%s has the role %s.\n", term.Printable(o.Name), term.Printable(string(o.Role)))
//	}
//
// Then add an example to cli/internal/examples/examples.txt. The help and the manual page follow from the declaration.
// A command without ArgsUsage refuses arguments. If the text needs more than the result, write the action yourself, and
// end it with [Print].
package command

import (
	"cmp"
	"errors"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/term"
	"truceline/internal/exit"
)

// Args declares that a command takes between `least` and `most` arguments. If `most` is negative, there is no upper
// limit. `what` describes the arguments in the usage error.
func Args(least, most int, what string) ucli.BeforeFunc {
	return func(c *ucli.Context) error { return term.ArgCount(c, least, most, what) }
}

// Require declares flags that must be given.
func Require(flags ...string) ucli.BeforeFunc {
	return func(c *ucli.Context) error { return term.RequireFlags(c, flags...) }
}

// Both combines two declarations, so that the user learns of both mistakes at once.
func Both(a, b ucli.BeforeFunc) ucli.BeforeFunc {
	return func(c *ucli.Context) error { return errors.Join(a(c), b(c)) }
}

// Action returns the action that runs a query and prints its result.
func Action[T any](query func(*ucli.Context) (T, error), printer func(*ucli.Context, T)) ucli.ActionFunc {
	return func(c *ucli.Context) error {
		result, err := query(c)
		if err != nil {
			return err
		}
		return Print(c, result, func() { printer(c, result) })
	}
}

// Print prints a result as JSON if --json is given, and otherwise calls the printer.
func Print(c *ucli.Context, result any, printer func()) error {
	if c.Bool("json") {
		return term.PrintJSON(c, result)
	}
	printer()
	return nil
}

// PrintCheck is like Print for the result of a check. The exit code is 1 unless the check has passed.
func PrintCheck(c *ucli.Context, result any, passed bool, printer func()) error {
	if err := Print(c, result, printer); err != nil || passed {
		return err
	}
	return exit.ErrAnswerIsNo
}

// Fail ends a check that has failed with an error. With --json it prints `result`, and the exit code is 1. Otherwise
// it returns `reason`.
func Fail(c *ucli.Context, result any, reason error) error {
	if !c.Bool("json") {
		return reason
	}
	return cmp.Or[error](term.PrintJSON(c, result), exit.ErrAnswerIsNo)
}

// Advise prints advice for a person to standard error. With --json it prints nothing.
func Advise(c *ucli.Context, format string, args ...any) {
	if !c.Bool("json") {
		term.Note(c, format, args...)
	}
}
