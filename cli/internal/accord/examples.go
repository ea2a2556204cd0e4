package accord

import (
	"fmt"
	"strings"

	"truceline/treaty"
	"truceline/treaty/lint"
)

// The defaults of `accord init`.
const (
	exampleName   = "A made-up line"
	defaultOrigin = "truceline/1"
)

// exampleValues reports each fictitious value of `accord init` that a real accord still has.
func exampleValues(a *treaty.Accord) (found []lint.Problem) {
	if a.Exercise {
		return nil
	}
	reportIf := func(isExample bool, where, what, do string) {
		if isExample {
			found = append(found, lint.Problem{
				Level: lint.Error, Code: "example-value", Where: where, Do: do,
				Text: what + " is the template's example, but this accord is real",
			})
		}
	}
	reportIf(a.Name == exampleName, "name", fmt.Sprintf("%q", a.Name), "write the accord's own name")
	// Under later rules the ledger's name ends with the accord's digest, so accords may share an origin.
	reportIf(a.Origin == defaultOrigin && !a.Policy.KeepsKeys(), "origin", a.Origin,
		"write a name that no other accord has")
	for _, p := range a.Parties {
		reportIf(p.Name == "Northern side" || p.Name == "Southern side", "party "+string(p.Code),
			fmt.Sprintf("%q", p.Name), "write the party's own name")
	}
	for i, l := range a.Lines {
		reportIf(degrees(l.Vertices) == "37,48 37.8,48.02 39,48", fmt.Sprintf("line %d", i+1), "its course",
			"put the agreed line into line.geojson")
	}
	return found
}

// degrees writes positions as pairs of longitude and latitude.
func degrees(positions []treaty.Position) string {
	var pairs []string
	for _, p := range positions {
		lat, lon := p.Degrees()
		pairs = append(pairs, fmt.Sprintf("%.9g,%.9g", lon, lat))
	}
	return strings.Join(pairs, " ")
}
