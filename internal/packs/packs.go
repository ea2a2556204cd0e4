// Package packs holds the terms with which every accord begins, and the rule packs, which add zones and the bans on
// presence and movement there. No pack changes the terms on fire, strikes or ground attacks.
package packs

import (
	"bytes"
	"embed"
	"fmt"
	"slices"
	"strings"
	"text/template"

	"truceline/treaty"
)

// files holds the terms and the packs, as text templates of a treaty.Policy.
//
//go:embed *.yaml *.tmpl
var files embed.FS

// Names returns the names of all packs.
func Names() (names []string) {
	list, _ := files.ReadDir(".") // reading an embedded folder cannot fail
	for _, f := range list {
		if name, ok := strings.CutSuffix(f.Name(), ".yaml"); ok {
			names = append(names, name)
		}
	}
	return names
}

// Text returns the terms with a pack's additions, as YAML for an accord file. `founded` is the accord's founding time,
// in the file's notation.
func Text(pack string, rules uint32, founded string) ([]byte, error) {
	if !slices.Contains(Names(), pack) {
		return nil, fmt.Errorf("there is no pack %q: use one of %s", pack, strings.Join(Names(), ", "))
	}
	t, err := template.ParseFS(files, "terms.tmpl", pack+".yaml")
	if err != nil {
		return nil, err
	}
	var b bytes.Buffer
	err = t.Execute(&b, treaty.Policy{Rules: rules})
	return bytes.ReplaceAll(b.Bytes(), []byte("FOUNDED"), []byte(founded)), err
}
