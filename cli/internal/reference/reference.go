// Package reference generates the pages of docs/reference from the comments on the structs that YAML files are decoded
// into. `go generate ./cli` writes them. The package is not part of any program.
package reference

import (
	"errors"
	"regexp"
)

const (
	nodeIntro = "# node.yaml\n\n`truceline node init` writes this file into the node's folder, and `truceline sensor lint " +
		"FOLDER` checks it. Restart the node after a change. Relative paths start at that folder, and unknown keys are " +
		"refused. Durations are written like `500ms`, `15m` or `2h`.\n"
	accordIntro = "# The accord file\n\n[Writing the terms](../governments/rules.md) explains how these keys work " +
		"together, and `truceline accord lint` checks them.\n\nThe file is YAML. A time is written like `2026-11-23` or " +
		"`2026-11-23T08:00:00Z`, a duration like `2s` or `30d`, and a length like `20m` or `7.5km`. Numbers are decimal, " +
		"even with a leading zero, and an ambiguous one such as `10.000m` is refused. Put quotes around a text that " +
		"contains ` #`.\n"
)

var docPath = regexp.MustCompile(`docs/([\w/-]+\.md(?:#[\w-]+)?)`)

// Pages returns the text of each page by its file name. root is the module's folder.
func Pages(root string) (map[string]string, error) {
	node, nodeErr := keyTables(root, "File", "cli/internal/nodefile", "sensorio/sources")
	accord, accordErr := keyTables(root, "accordDoc", "treaty/accordfile")
	return map[string]string{
		"node-yaml.md": page("cli/internal/nodefile/nodefile.go", nodeIntro+node),
		"accord.md":    page("treaty/accordfile/fields.go", accordIntro+accord),
	}, errors.Join(nodeErr, accordErr)
}

// page prefixes text with a notice that it is generated, and turns the paths of manual pages in the text into links.
func page(source, text string) string {
	return "<!-- Generated from " + source + " by `go generate ./cli`. Do not edit. -->\n" +
		docPath.ReplaceAllString(text, "[details](../$1)")
}
