package term

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"truceline/internal/exit"
	"truceline/internal/release"

	ucli "github.com/urfave/cli/v2"
)

// NewApp configures app with the version, usage errors and exit codes that all commands share, and returns it.
func NewApp(app *ucli.App) *ucli.App {
	app.Version, app.HideHelpCommand = release.Version, true
	app.OnUsageError, app.Action = onUsageError, unknownOrHelp
	app.ExitErrHandler = func(*ucli.Context, error) {} // Run chooses the exit code; the library must not exit
	setDefaults(app.Commands)
	return app
}

// setDefaults gives every command the same usage errors, and makes commands without ArgsUsage reject arguments.
func setDefaults(cs []*ucli.Command) {
	for _, c := range cs {
		c.OnUsageError, c.HideHelpCommand = onUsageError, true
		if c.ArgsUsage == "" {
			c.Before, c.Action = withoutArgs(c.Before), withoutArgs(c.Action)
		}
		if len(c.Subcommands) > 0 {
			if c.Action == nil {
				c.Action = unknownOrHelp
			}
			setDefaults(c.Subcommands)
		}
	}
}

// withoutArgs makes a step of a command reject arguments. The step may be nil.
func withoutArgs(step func(*ucli.Context) error) func(*ucli.Context) error {
	if step == nil {
		return nil
	}
	return func(c *ucli.Context) error {
		if err := ArgCount(c, 0, 0, "no arguments"); err != nil {
			return err
		}
		return step(c)
	}
}

func onUsageError(c *ucli.Context, err error, _ bool) error {
	text := strings.Replace(err.Error(), "flag provided but not defined: -", "there is no flag --", 1)
	return exit.Usagef("%s (try: %s --help)", strings.Replace(text, "----", "--", 1), Path(c))
}

// unknownOrHelp is the action of a command that only groups subcommands.
func unknownOrHelp(c *ucli.Context) error {
	if c.Args().Present() {
		var names []string
		for _, s := range c.Command.Subcommands {
			names = append(names, s.Name)
		}
		return exit.Usagef("%q is not a command of %s: use one of %s", c.Args().First(), Path(c),
			strings.Join(names, ", "))
	}
	show := ucli.ShowAppHelp
	if c.Command.Name != c.App.Name {
		show = ucli.ShowSubcommandHelp
	}
	if err := show(c); err != nil {
		return err
	}
	return exit.Usagef("say which command of %s", Path(c))
}

// Main runs a program with the process's arguments and streams. The first SIGINT or SIGTERM cancels the command, the
// second exits at once.
func Main(app *ucli.App) int {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	signals := make(chan os.Signal, 2)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	defer signal.Stop(signals)
	go func() {
		<-signals
		cancel()
		// timeout(1) signals both the process and its group. Ignore such a duplicate, so that the command can clean up.
		time.Sleep(200 * time.Millisecond)
		for len(signals) > 0 {
			<-signals
		}
		<-signals
		os.Exit(exit.Interrupted)
	}()
	return Run(ctx, app, os.Args[1:], os.Stdin, os.Stdout, os.Stderr)
}

// Run runs one command and returns its exit code.
func Run(ctx context.Context, app *ucli.App, args []string, in io.Reader, out, errs io.Writer) int {
	app.Reader, app.Writer, app.ErrWriter = in, out, errs
	unused := watchFlags(app.Commands, args)
	err := app.RunContext(ctx, append([]string{app.Name}, FlagsFirst(app.Commands, args)...))
	if err != nil && err.Error() != "" {
		fmt.Fprintf(errs, "%s: %s\n", app.Name, PrintableLines(err.Error()))
	}
	if names := unused(); err == nil && len(names) > 0 {
		fmt.Fprintf(errs, "%s: warning: %s had no effect with these arguments\n", app.Name, strings.Join(names, ", "))
	}
	return exit.Code(err)
}

// FlagsFirst moves a command's flags before its other arguments, because the library stops looking for flags at the
// first positional argument. Everything after "--" stays where it is.
func FlagsFirst(cs []*ucli.Command, args []string) []string {
	var flags []ucli.Flag
	n, takesArgs := 0, false
	for n < len(args) {
		i := slices.IndexFunc(cs, func(c *ucli.Command) bool { return c.HasName(args[n]) })
		if i < 0 {
			break
		}
		cs, flags, takesArgs = cs[i].Subcommands, cs[i].Flags, cs[i].ArgsUsage != ""
		n++
	}
	if len(cs) > 0 && !takesArgs && n < len(args) && !strings.HasPrefix(args[n], "-") {
		return args // an unknown command, which is to be reported before its flags
	}
	front, rest := slices.Clone(args[:n]), []string{}
	for i := n; i < len(args); i++ {
		a := args[i]
		switch {
		case a == "--":
			return append(append(append(front, "--"), rest...), args[i+1:]...)
		case len(a) < 2 || a[0] != '-':
			rest = append(rest, a)
			continue
		}
		front = append(front, a)
		if TakesValue(flags, strings.TrimLeft(a, "-")) && i+1 < len(args) {
			i++
			front = append(front, args[i])
		}
	}
	return append(front, rest...)
}

// TakesValue reports whether a flag is followed by its value.
func TakesValue(flags []ucli.Flag, name string) bool {
	for _, f := range flags {
		if slices.Contains(f.Names(), name) {
			_, is := f.(*ucli.BoolFlag)
			return !is
		}
	}
	return false
}
