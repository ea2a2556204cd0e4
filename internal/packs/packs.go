// Package packs holds the rule packs: the zones, weapons, clauses and triggers with which an accord can begin.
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

// files holds the rule packs: ready-made zones, weapons, clauses and triggers for an accord. Each pack is a text
// template. The template's data is a bool: whether the accord has clauses on flights.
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

// Text returns a rule pack (ready-made zones, weapons, clauses and triggers) as YAML for an accord file. `founded` is
// the accord's founding time, in the file's notation.
func Text(pack string, flights bool, rules uint32, founded string) ([]byte, error) {
	if !slices.Contains(Names(), pack) {
		return nil, fmt.Errorf("there is no pack %q: use one of %s", pack, strings.Join(Names(), ", "))
	}
	policy := treaty.Policy{Rules: rules}
	origin := func() string {
		if policy.PresumesStrikes() {
			return "by: origin # a party answers for a drone's strike that comes from its ground"
		}
		return "# by: origin # would make a party answer for a drone's strike from its ground; it needs rules 3"
	}
	name := pack + ".yaml"
	funcs := template.FuncMap{"origin": origin, "airDefence": policy.JudgesFlights, "ground": policy.JudgesGround}
	t, err := template.New(name).Funcs(funcs).ParseFS(files, name, "*.tmpl")
	if err != nil {
		return nil, err
	}
	var b bytes.Buffer
	err = t.Execute(&b, flights)
	return bytes.ReplaceAll(b.Bytes(), []byte("FOUNDED"), []byte(founded)), err
}
