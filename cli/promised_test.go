package cli_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	ucli "github.com/urfave/cli/v2"
	"go.yaml.in/yaml/v3"

	"truceline/cli"
)

// Would catch a command, flag, setting, route or key of output that a release's manual shows, and that has gone
// without a line in the changelog. Other tests compare the reference files with the program.
func TestPromised(t *testing.T) {
	t.Parallel()
	offered := offeredNames(t, "..")
	breaks := readText(t, "../CHANGELOG.md")
	for line := range strings.Lines(readText(t, "testdata/promised.txt")) {
		line = strings.TrimSpace(line)
		_, name, _ := strings.Cut(line, ": ")
		// A flag stands apart from its command, because TestManual runs every command line in the manual.
		name = strings.Replace(name, " --", "` with `--", 1)
		if !offered[line] && !strings.HasPrefix(line, "#") && !strings.Contains(breaks, "`"+name+"`") {
			t.Errorf("%s has gone: restore it, or give `%s` a line in CHANGELOG.md", line, name)
		}
	}
}

// offeredNames returns the names of the program in the folder root, each in the form "where: name".
func offeredNames(t *testing.T, root string) map[string]bool {
	names := map[string]bool{}
	addCommands(names, nil, cli.App().VisibleCommands())
	for _, file := range []string{"node-yaml.md", "accord.md"} {
		section := ""
		for line := range strings.Lines(readText(t, root+"/docs/reference/"+file)) {
			if title, ok := strings.CutPrefix(line, "## "); ok {
				section = strings.Trim(title, "`\n")
			} else if row, ok := strings.CutPrefix(line, "| `"); ok {
				keys, _, _ := strings.Cut(row, "` |")
				for key := range strings.SplitSeq(keys, "`, `") {
					names[file+", "+section+": "+key] = true
				}
			}
		}
	}
	for _, file := range []string{"publish/api/openapi.yaml", "node/operator/operator.yaml"} {
		var api struct {
			Paths      map[string]any
			Components struct {
				Schemas map[string]struct{ Properties map[string]any }
			}
		}
		if err := yaml.Unmarshal([]byte(readText(t, root+"/"+file)), &api); err != nil {
			t.Fatal(err)
		}
		for path := range api.Paths {
			names[filepath.Base(file)+": "+path] = true
		}
		for name, schema := range api.Components.Schemas {
			for key := range schema.Properties {
				names[filepath.Base(file)+", "+name+": "+key] = true
			}
		}
	}
	// Keys, columns, alarms, metrics and variables are string literals or struct tags.
	literal := regexp.MustCompile(`"([A-Za-z][\w-]*)[",]`)
	err := filepath.WalkDir(root, func(path string, _ fs.DirEntry, err error) error {
		if strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go") {
			for _, m := range literal.FindAllStringSubmatch(readText(t, path), -1) {
				names["source: "+m[1]] = true
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return names
}

// addCommands adds the commands and their flags. A command is known by its first two words.
func addCommands(names map[string]bool, parent []string, commands []*ucli.Command) {
	for _, c := range commands {
		words := slices.Concat(parent, []string{c.Name})
		name := "command: " + strings.Join(words[:min(2, len(words))], " ")
		names[name] = true
		for _, f := range c.VisibleFlags() {
			names[name+" --"+f.Names()[0]] = true
		}
		addCommands(names, words, c.VisibleCommands())
	}
}

func readText(t *testing.T, path string) string {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}
