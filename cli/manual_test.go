package cli

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/examples"
	"truceline/cli/internal/reference"
	"truceline/cli/internal/term"
	"truceline/cli/internal/verify"
	"truceline/treaty"
)

//go:generate go test -vet=off -run ^TestReferencesAreCurrent$ . -write-references

var writeReferences = flag.Bool("write-references", false, "write the generated pages of docs/reference")

func readPage(t *testing.T, path string) string {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// Would catch a key that has changed without its reference page.
func TestReferencesAreCurrent(t *testing.T) {
	pages, err := reference.Pages("..")
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range pages {
		path := filepath.Join("../docs/reference", name)
		if *writeReferences {
			if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if readPage(t, path) != text {
			t.Errorf("docs/reference/%s is outdated: run go generate ./cli", name)
		}
	}
}

// Would catch a term used in verdicts that the public documentation does not explain.
func TestVerdictWordsAreExplained(t *testing.T) {
	const path = "../docs/public/reading-a-verdict.md"
	page := readPage(t, path)
	for _, name := range slices.Concat(
		reference.Names[treaty.Finding](), reference.Names[treaty.Basis](), reference.Names[treaty.Reason](),
	) {
		if !strings.Contains(page, "\n| "+name+" | ") {
			t.Errorf("%s has no row for %s", path, name)
		}
	}
}

// Would catch a command that takes arguments but has no example in its help.
func TestHelpHasExamples(t *testing.T) {
	var walk func(parent string, commands []*ucli.Command)
	walk = func(parent string, commands []*ucli.Command) {
		for _, c := range commands {
			name := parent + " " + c.Name
			if c.ArgsUsage != "" && !c.Hidden && !strings.Contains(c.Description, "\n  "+name+" ") {
				t.Errorf("%s has no example: add one to cli/internal/examples/examples.txt", name)
			}
			walk(name, c.Subcommands)
		}
	}
	for _, app := range []*ucli.App{App(), verify.App()} {
		walk(app.Name, app.Commands)
	}
}

// Would catch an example in the help with a command or flag that does not exist.
func TestExamplesUseRealCommands(t *testing.T) {
	commands := App().Commands
	for _, line := range []string{"verdicts", "verdict lst", "verdict list --form URL", "node run --dir D now"} {
		if checkCommandLine(commands, line) == nil {
			t.Errorf("%q is accepted", line)
		}
	}
	for _, line := range examples.Lines() {
		if err := checkCommandLine(commands, line); err != nil {
			t.Errorf("examples.txt: truceline %s: %v", line, err)
		}
	}
}

var shellWord = regexp.MustCompile(`(?:"[^"]*"|'[^']*'|\S)+`)

// checkCommandLine returns an error if a line has an unknown command or flag, or an argument where none is taken.
func checkCommandLine(commands []*ucli.Command, line string) error {
	c, rest := examples.Find(commands, shellWord.FindAllString(line, -1))
	if c == nil {
		return fmt.Errorf("unknown command %q", rest[0])
	}
	for i := 0; i < len(rest) && !strings.ContainsAny(rest[i][:1], ">|&#"); i++ {
		name, isFlag := strings.CutPrefix(rest[i], "--")
		known := slices.ContainsFunc(c.Flags, func(f ucli.Flag) bool { return slices.Contains(f.Names(), name) })
		switch {
		case !isFlag && c.ArgsUsage == "":
			return fmt.Errorf("unexpected word %q", name)
		case isFlag && !known && name != "help":
			return fmt.Errorf("unknown flag --%s", name)
		case isFlag && term.TakesValue(c.Flags, name):
			i++
		}
	}
	return nil
}
