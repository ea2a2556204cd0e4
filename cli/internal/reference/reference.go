// Package reference generates the pages of docs/reference from the comments on the structs that YAML files are decoded
// into. `go generate ./cli` writes them. The package is not part of any program.
package reference

import (
	"errors"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"truceline/sensorio/sources"
	"truceline/treaty"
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
	sourcesIntro = "# Options of sources\n\nThese keys stand beside `type` in a [source](node-yaml.md#sources)'s " +
		"`format` or `transport`. A sigma is a standard deviation, and keys that end in `_m` are in metres. A " +
		"sensor's modality, position and clock default to [the inventory](../integrators/README.md#inventory).\n"
)

var docPath = regexp.MustCompile(`docs/([\w/-]+\.md(?:#[\w-]+)?)`)

// Pages returns the text of each page by its file name. root is the module's folder.
func Pages(root string) (map[string]string, error) {
	node := newKeyWriter(root, "cli/internal/nodefile", "sensorio/sources")
	node.writeTables("Top level", "nodefile.File", "")
	accord := newKeyWriter(root, "treaty/accordfile")
	accord.writeTables("Top level", "accordfile.accordDoc", "")
	accord.out.WriteString("\n## Classes\n\n" + values[treaty.EventClass]() + ".\n")
	options, all := newKeyWriter(root, "sensorio/*", "sensorio/*/*"), sources.Builtin()
	for _, f := range all.Formats {
		options.writeOptions("Format", f.Name, f.Options)
	}
	for _, t := range all.Transports {
		options.writeOptions("Transport", t.Name, t.Options)
	}
	return map[string]string{
		"node-yaml.md": page("cli/internal/nodefile/nodefile.go", nodeIntro+node.out.String()),
		"accord.md":    page("treaty/accordfile/fields.go", accordIntro+accord.out.String()),
		"sources.md":   page("sensorio/sources", sourcesIntro+options.out.String()),
	}, errors.Join(slices.Concat(node.errs, accord.errs, options.errs)...)
}

// writeOptions writes the tables of one format or transport, if it has options.
func (w *keyWriter) writeOptions(kind, name string, defaults func() sources.Options) {
	if defaults == nil {
		return
	}
	var values []string
	for _, o := range sources.ListOptions(defaults) {
		if o.Default != "" {
			values = append(values, "`"+o.Key+": "+o.Default+"`")
		}
	}
	after := ""
	if len(values) > 0 {
		after = "\nDefaults: " + strings.Join(values, ", ") + ".\n"
	}
	w.prefix = name + ": "
	w.writeTables(kind+" "+name, reflect.TypeOf(defaults()).Elem().String(), after)
}

// page prefixes text with a notice that it is generated, and turns the paths of manual pages in the text into links.
func page(source, text string) string {
	return "<!-- Generated from " + source + " by `go generate ./cli`. Do not edit. -->\n" +
		docPath.ReplaceAllString(text, "[details](../$1)")
}
