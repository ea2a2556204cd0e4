package cli_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli"
	"truceline/cli/internal/examples"
	"truceline/cli/internal/term"
	"truceline/cli/internal/verify"
	"truceline/internal/exit"
)

// treatment is how TestManual checks a command line.
type treatment int

const (
	succeeds  treatment = iota // it is run, and exits with 0
	needsNode                  // it is run, accepts its arguments and files, and fails only because no node is running
	parsed                     // its flags, their types and the number of its arguments are checked
	mentioned                  // the text only names it: the command and the flags must exist
)

// exceptions lists the command lines that are not expected to succeed in the test. The first match applies. A pattern
// for a line that is only parsed includes the required flags, so that a line without them is run, and fails.
var exceptions = []struct {
	pattern string
	treatment
	reason string
}{
	{`^(demo|evaluate|bench|testnet campaign)\b`, parsed, "takes minutes"},
	{`^testnet (up|run|stop|down)\b`, parsed, "starts or needs a network of processes"},
	{`^(node )?run .*--dir `, parsed, "runs until it is stopped"},
	{`^observe .*--(policy|fingerprint) `, parsed, "runs until it is stopped"},
	{`^node health .*--dir `, parsed, "exits with 1 unless a node is running"},
	{`^verdict wait .*--settled`, parsed, "only a running node knows when a verdict is settled"},
	{`^openssl pkcs12 `, parsed, "asks for a password"},
	{`^accord plan `, parsed, "takes a minute"},
	{`^(why|coverage plan|node (status|review|notice|harm)|verdict withdraw) `, needsNode, "asks the node"},
	{`^consultation (file|ask|reply) `, needsNode, "the node signs it"},
	{`^inquiry (open|list|join|add|retract|get|show|determine|export) .*--dir `, needsNode, "asks the node"},
	{`^sensor (replay|invite) .*--dir `, needsNode, "asks the node"},
	{`^node change --dir D( successor\.|$)`, needsNode, "the node knows the time and the successors"},
	{`^accord (amend D$|history .*--from )`, needsNode, "reads the accord or the decision from the node"},
	{`^ledger check .* D$`, needsNode, "reads the running node's store"},
	{`^(inquiry add --held-by|accord ask --act|verdict list --policy) `, mentioned, "the text explains one flag"},
}

// Would catch a command line in the manual that does not work as printed. Each page starts in a new folder, and its
// commands run in the printed order. manualsetup_test.go has the placeholders, and the files that the pages presuppose.
func TestManual(t *testing.T) {
	w, count := newWorld(t), map[treatment]int{}
	dialOnly(t, w.values["URL"])
	defer syscall.Umask(syscall.Umask(0o022)) // the commands of a node change it for the whole process
	for _, page := range manualPages(t) {
		commands := commandsOf(string(must(os.ReadFile(filepath.Join("..", page)))))
		for _, c := range commands {
			count[treatmentOf(c)]++
		}
		t.Run(page, func(t *testing.T) {
			r := &reader{T: t, world: w}
			for _, c := range commands {
				if err := r.follow(c, treatmentOf(c)); err != nil {
					t.Errorf("%s:%d: %s %s\n%v", page, c.line, c.program, c.args, err)
				}
			}
		})
	}
	t.Logf("%d lines succeed, %d stop at the missing node, %d are parsed, and %d are mentions",
		count[succeeds], count[needsNode], count[parsed], count[mentioned])
	if count[succeeds] < 50 {
		t.Error("too few command lines were found")
	}
}

// dialOnly prevents HTTP connections to any server but the given one, because the manual has default ports and
// example hosts.
func dialOnly(t *testing.T, url string) {
	before := http.DefaultTransport
	t.Cleanup(func() { http.DefaultTransport = before })
	http.DefaultTransport = &http.Transport{DialContext: func(ctx context.Context, kind, to string) (net.Conn, error) {
		if "http://"+to != url {
			return nil, errors.New("the test has no such node")
		}
		return new(net.Dialer).DialContext(ctx, kind, to)
	}}
}

// programOf returns a new instance of one of the three programs.
func programOf(name string) *ucli.App {
	app := cli.App()
	switch name {
	case "truceline-verify":
		return verify.App()
	case "truceline-node": // its package cannot be imported, but it shares these commands with truceline
		node := app.Command("node")
		app.Commands = []*ucli.Command{
			node.Command("run"), node.Command("health"), app.Command("version"), app.Command("licences"),
		}
	}
	return app
}

func treatmentOf(c printed) treatment {
	command, rest := examples.Find(programOf(c.program).Commands, strings.Fields(c.args))
	if command != nil && c.inline {
		hasOperand := slices.ContainsFunc(rest, func(word string) bool { return !strings.HasPrefix(word, "--") })
		hasOptions := slices.ContainsFunc(command.Flags, func(f ucli.Flag) bool { return f.Names()[0] != "json" })
		if !hasOperand && (hasOptions || command.ArgsUsage != "" || command.Subcommands != nil) {
			return mentioned
		}
	}
	for _, e := range exceptions {
		if regexp.MustCompile(e.pattern).MatchString(c.args) {
			return e.treatment
		}
	}
	return succeeds
}

// follow checks one command line, and runs it if its treatment says so.
func (r *reader) follow(c printed, how treatment) error {
	if how == mentioned {
		return checkNames(programOf(c.program), shellWords(c.args))
	}
	if how != parsed {
		r.prepare(c.args)
	}
	line := r.fill(c.args)
	args := shellWords(line)
	if i := slices.IndexFunc(args, outsideFolder.MatchString); i >= 0 {
		return fmt.Errorf("%s is outside the test's folder: add it to the placeholders", args[i])
	}
	if c.program == "sh" && how == parsed {
		return nil
	} else if c.program == "sh" {
		return r.shell(line)
	}
	if err := parse(r.Context(), programOf(c.program), args); err != nil || how == parsed {
		return err
	}
	want := 0
	if how == needsNode {
		want = exit.NoAnswer
	}
	var out bytes.Buffer
	got := term.Run(r.Context(), programOf(c.program), args, strings.NewReader(detection), &out, &out)
	if got != want || strings.Contains(out.String(), "had no effect") {
		return fmt.Errorf("ran as: %s\nexit code %d, want %d\n%s", line, got, want, &out)
	}
	return nil
}

var (
	quotedWord    = regexp.MustCompile(`(?:"[^"]*"|'[^']*'|\S)+`)
	outsideFolder = regexp.MustCompile(`^(/[a-z]|~|\.\./)`)
	assignment    = regexp.MustCompile(`^[a-z]+=`)
)

// shellWords splits a line as a shell does: it removes quotes, and expands patterns of file names.
func shellWords(line string) (words []string) {
	for _, word := range quotedWord.FindAllString(line, -1) {
		if files, _ := filepath.Glob(word); files != nil {
			words = append(words, files...)
		} else {
			words = append(words, strings.Trim(word, `"'`))
		}
	}
	return words
}

// shell runs a line with the standard tools. Variables last until the end of the page.
func (r *reader) shell(line string) error {
	if assignment.MatchString(line) {
		r.variables += line + "\n"
		return nil
	}
	sh := exec.CommandContext(r.Context(), "sh", "-ec", r.variables+line)
	const notInstalled = 127
	if out, err := sh.CombinedOutput(); sh.ProcessState.ExitCode() == notInstalled {
		r.Logf("not run: %s", out)
	} else if err != nil {
		return fmt.Errorf("%w\n%s", err, out)
	}
	return nil
}

// checkNames returns an error if a command or a flag does not exist.
func checkNames(app *ucli.App, args []string) error {
	command, rest := examples.Find(app.Commands, args)
	for _, word := range rest {
		name, isFlag := strings.CutPrefix(word, "--")
		if isFlag && name != "help" &&
			!slices.ContainsFunc(command.Flags, func(f ucli.Flag) bool { return slices.Contains(f.Names(), name) }) {
			return fmt.Errorf("there is no flag %s", word)
		}
	}
	return nil
}

// choices maps flags that take a name to the command that lists the names.
var choices = map[string]string{
	"only": "evaluate --help", "scenario": "testnet scenario --help", "adversary": "testnet adversaries",
}

// parse gives a command line to the program, with a check of the arguments in place of the command's action.
func parse(ctx context.Context, app *ucli.App, args []string) error {
	command, _ := examples.Find(app.Commands, args)
	if command == nil {
		return fmt.Errorf("there is no command %s", args[0])
	}
	names := map[string]string{}
	command.Action = func(c *ucli.Context) error {
		for flag := range choices {
			if c.IsSet(flag) && c.StringSlice(flag) == nil {
				names[flag] = c.String(flag)
			} else if c.IsSet(flag) {
				_, names[flag], _ = strings.Cut(c.StringSlice(flag)[0], "=")
			}
		}
		switch n := c.Args().Len(); {
		case n > 0 && command.ArgsUsage == "":
			return fmt.Errorf("unexpected word %q: an explanation must begin with #", c.Args().First())
		case n == 0 && command.ArgsUsage != "" && command.ArgsUsage[0] != '[':
			return fmt.Errorf("%s is missing", command.ArgsUsage)
		}
		return nil
	}
	var out bytes.Buffer
	if term.Run(ctx, app, args, nil, &out, &out) != 0 {
		return errors.New(out.String())
	}
	for flag, name := range names {
		out.Reset()
		cli.Run(ctx, strings.Fields(choices[flag]), nil, &out, &out)
		if listed := regexp.MustCompile(`[\w-]+`).FindAllString(out.String(), -1); !slices.Contains(listed, name) &&
			filepath.Ext(name) != ".yaml" {
			return fmt.Errorf("--%s %s: truceline %s does not list it", flag, name, choices[flag])
		}
	}
	return nil
}
