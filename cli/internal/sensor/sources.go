package sensor

import (
	"os"
	"path/filepath"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/term"
	"truceline/sensorio/sources"
)

// sourceView is one format or transport in the output of `sensor sources`.
type sourceView struct {
	Kind   string `json:"kind"` // format or transport
	Name   string `json:"name"`
	About  string `json:"about"`
	Sample string `json:"sample"` // an entry of sources in node.yaml
	// Extensions are a format's file extensions. Files reports whether `sensor inspect` and `sensor replay` can read
	// the format from a file.
	Extensions []string         `json:"extensions,omitempty"`
	Files      bool             `json:"files"`
	Options    []sources.Option `json:"options,omitempty"`
}

func sensorSources(*ucli.Context) ([]sourceView, error) {
	var views []sourceView
	list := sources.Builtin()
	for i := range list.Formats {
		f := &list.Formats[i]
		views = append(views, sourceView{
			"format", f.Name, f.About, list.SampleOfFormat(f), f.Extensions,
			f.Files || f.Folder, sources.ListOptions(f.Options),
		})
	}
	for i := range list.Transports {
		t := &list.Transports[i]
		views = append(views, sourceView{
			"transport", t.Name, t.About, list.SampleOfTransport(t), nil, false, sources.ListOptions(t.Options),
		})
	}
	return views, nil
}

func printSources(c *ucli.Context, views []sourceView) {
	kind := ""
	for _, v := range views {
		if v.Kind != kind {
			kind = v.Kind
			term.Printf(c, "%sS\n\n", strings.ToUpper(kind))
		}
		term.Printf(c, "%s: %s\n%s\n%s\n", v.Name, v.About, term.Indent("    ", v.Sample), optionLines(v.Options))
	}
	term.Printf(c, "docs/reference/sources.md explains the options.\n"+
		"Check a configuration before the node starts: truceline sensor lint node.yaml\n")
}

// optionLines returns a comment line for each level of the options, so that it can be copied with the sample.
func optionLines(options []sources.Option) (text string) {
	var levels []string
	keys := map[string][]string{}
	for _, o := range options {
		level := strings.TrimSuffix("options in "+o.In, " in ")
		if keys[level] == nil {
			levels = append(levels, level)
		}
		keys[level] = append(keys[level], o.Key)
	}
	for _, level := range levels {
		text += "    # " + level + ": " + strings.Join(keys[level], ", ") + "\n"
	}
	return text
}

// configuration reports whether name is a configuration, that is, a YAML file or a node's folder, and returns the YAML
// file's path.
func configuration(name string) (file string, is bool) {
	switch strings.ToLower(filepath.Ext(name)) {
	case ".yaml", ".yml":
		return name, true
	}
	inside := filepath.Join(name, nodedir.NodeFile)
	_, err := os.Stat(inside)
	return inside, name != "-" && err == nil
}
