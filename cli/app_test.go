package cli

import (
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/term"
)

// Would catch flags after positional arguments that are lost, or that take an argument as their value.
func TestFlagsFirst(t *testing.T) {
	for in, want := range map[string]string{
		"verdict show ID --from URL --json":    "verdict show --from URL --json ID",
		"verdict show --json ID --from=URL":    "verdict show --json --from=URL ID",
		"verdict verify a b c --own-policy":    "verdict verify --own-policy a b c",
		"accord merge a -o x b":                "accord merge -o x a b",
		"sensor lint - --json":                 "sensor lint --json -",
		"accord sign accord.yaml -- --nation":  "accord sign -- accord.yaml --nation",
		"node review approve ID --why ok":      "node review approve --why ok ID",
		"nonsense --json":                      "nonsense --json",
		"verdict list --limit":                 "verdict list --limit",
		"node init --peer A=1 --peer B=2 rest": "node init --peer A=1 --peer B=2 rest",
	} {
		if got := strings.Join(term.FlagsFirst(commands(), strings.Fields(in)), " "); got != want {
			t.Errorf("%s: %s, want %s", in, got, want)
		}
	}
}

// Would catch help lines that are wider than an 80-column terminal.
func TestHelpFits80Columns(t *testing.T) {
	var check func(path []string, commands []*ucli.Command)
	check = func(path []string, commands []*ucli.Command) {
		var b strings.Builder
		Run(t.Context(), append(slices.Clone(path), "--help"), nil, &b, &b)
		out := b.String()
		for line := range strings.Lines(out) {
			if utf8.RuneCountInString(line) > 81 {
				t.Errorf("%v: %s", path, line)
			}
		}
		if !strings.HasPrefix(out, "NAME:") {
			t.Errorf("%v has no help: %q", path, out)
		}
		for _, c := range commands {
			if !c.Hidden {
				check(append(slices.Clone(path), c.Name), c.Subcommands)
			}
		}
	}
	check(nil, App().Commands)
}
