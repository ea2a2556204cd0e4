// Package scenarios embeds the built-in scenario files. Package scenario parses them.
package scenarios

import (
	"embed"
	"fmt"
	"slices"
	"strings"
)

//go:embed *.yaml
var files embed.FS

// Default is the name of the scenario that a testnet plays unless it is given another.
const Default = "night"

// Names returns the names of the built-in scenarios in ascending order.
func Names() []string {
	entries, err := files.ReadDir(".")
	if err != nil {
		panic(err) // an embedded directory is always readable
	}
	var names []string
	for _, e := range entries {
		names = append(names, strings.TrimSuffix(e.Name(), ".yaml"))
	}
	slices.Sort(names)
	return names
}

// Get returns the YAML text of a built-in scenario.
func Get(name string) ([]byte, error) {
	b, err := files.ReadFile(name + ".yaml")
	if err != nil {
		return nil, fmt.Errorf("no built-in scenario %q: use one of %s, or the path of a file", name,
			strings.Join(Names(), ", "))
	}
	return b, nil
}
