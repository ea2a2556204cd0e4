package accordfile_test

import (
	"fmt"
	"strings"
	"testing"

	"truceline/treaty/accordfile"
)

// Would catch a line that gives a party the other's land, however the lines are drawn, and a border that is turned on
// the word of a far place.
func TestPlacesDecideTheSides(t *testing.T) {
	const template = `
name: Sides
origin: sides.test/1
epoch: 1
founded: 2027-01-01
parties: [{code: A, name: Hills, holds: [49, 38.2]}, {code: B, name: Coast, holds: [47, 38]}]
lines:
  - {from: 2027-01-01, sigma: 20m, border_of: B, %s geometry: {type: LineString, coordinates: %s}}
  - {from: 2027-01-01, until: 2028-01-01, sigma: 20m, geometry: {type: LineString, coordinates: %s}}
  - {from: 2028-01-01, sigma: 20m, geometry: {type: LineString, coordinates: %s}}
clauses: [{id: "1", text: No fire., act: fire, classes: [ARTILLERY], severity: 1, from: 2027-01-01}]
policy: {window: 2s, grace: 2s, heartbeat: 1m, deadline: 2m, horizon: 2h, min_likelihood: 95%%, min_factor: 90%%,
  guard: 0.5%%, one_modality_nations: 3}
`
	coast := []string{"[[39, 46], [37, 46]]", "[[37, 46], [39, 46]]"}
	// The place of A is nearest to the tip of a salient, whose two edges disagree about its side.
	front := []string{
		"[[37, 48], [37.95, 48], [38, 48.5], [38.05, 48], [39, 48]]",
		"[[39, 48], [38.05, 48], [38, 48.5], [37.95, 48], [37, 48]]",
	}
	for k := range 8 {
		text := fmt.Sprintf(template, "holds: {B: [46.1, 38]},", coast[k&1], front[k>>1&1], front[k>>2])
		a, err := accordfile.ParseTemplate([]byte(text), nil, nil)
		if err != nil {
			t.Fatal(err)
		}
		eastward := func(i int) bool { v := a.Lines[i].Vertices; return v[0].LonE7 < v[len(v)-1].LonE7 }
		aFirst := a.Parties[0].Code == "A"
		// A holds the north of the front, and B the north of its coast.
		if eastward(0) == aFirst || eastward(1) != aFirst || eastward(2) != aFirst || eastward(1) != (k&2 == 0) {
			t.Errorf("drawing %03b: parties %v, lines %v", k, a.Parties, a.Lines)
		}
	}
	_, err := accordfile.ParseTemplate(fmt.Appendf(nil, template, "", coast[1], front[0], front[0]), nil, nil)
	if err == nil || !strings.Contains(err.Error(), "outside this border") {
		t.Errorf("a border that does not fit its party's place: %v", err)
	}
}
