package accordfile

import (
	"cmp"
	"fmt"
	"slices"

	"go.yaml.in/yaml/v3"

	"truceline/internal/decimal"
	"truceline/treaty"
)

// The first party holds the left of every line, so a line that is drawn from its other end would give each party the
// other's land. A file can therefore name a place that each party holds. The places are not part of the accord.

// docPlace is written as [LATITUDE, LONGITUDE]. It has one position, or none if it is written as [].
type docPlace []treaty.Position

func (d *docPlace) UnmarshalYAML(n *yaml.Node) error {
	if n.Kind == yaml.SequenceNode && len(n.Content) == 0 {
		return nil
	}
	if n.Kind == yaml.SequenceNode && len(n.Content) == 2 {
		lat, errLat := decimal.ParsePlain(n.Content[0].Value, 7)
		lon, errLon := decimal.ParsePlain(n.Content[1].Value, 7)
		if p := (treaty.Position{LatE7: lat, LonE7: lon}); cmp.Or(errLat, errLon, p.Check()) == nil {
			*d = docPlace{p}
			return nil
		}
	}
	return lineError(n, "write a place as [LATITUDE, LONGITUDE] in degrees, such as [48.3, 37.8]")
}

// orient makes the first party hold the left of each line, by the places in the file. It returns the problems.
func orient(a *treaty.Accord, doc *accordDoc) (found []string) {
	if len(a.Parties) != 2 {
		return nil // the check of the terms reports it
	}
	// In a first accord, a reversed first line exchanges the parties instead, so that its kilometres stay as drawn.
	mayExchange := a.Follows.IsZero()
	for i := range a.Lines {
		l, own := &a.Lines[i], doc.Lines[i].Holds
		for k := range own {
			if a.Party(k) < 0 {
				return append(found, fmt.Sprintf("line %d of lines: `holds` names a party other than %s and %s", i+1,
					a.Parties[0].Code, a.Parties[1].Code))
			}
		}
		var fits []int // for each place, 1 if the line fits it, and -1 if the reversed line does
		for _, q := range doc.Parties {
			place := slices.Concat(own[q.Code], q.Holds)
			if len(place) > 0 && (l.BorderOf == "" || l.BorderOf == q.Code) {
				fits = append(fits, l.Side(place[0])*(1-2*a.Party(q.Code)))
			}
		}
		switch {
		case len(fits) == 0:
			continue
		case slices.Contains(fits, 0) || fits[0] != fits[len(fits)-1]:
			found = append(found, fmt.Sprintf("line %d of lines: it does not separate the places under `holds`: "+
				"check that they have the latitude first, and the line the longitude", i+1))
		case fits[0] > 0:
		// A party's place may be far from this border, and a short border does not tell on which side a far place lies.
		case l.BorderOf != "" && len(own[l.BorderOf]) == 0:
			found = append(found, fmt.Sprintf("line %d of lines: the place of %s is outside this border: give the line "+
				"a place just inside it, as `holds: {%[2]s: [LATITUDE, LONGITUDE]}`", i+1, l.BorderOf))
		case mayExchange && l.BorderOf == "":
			slices.Reverse(a.Parties)
			for k := range i { // only borders can precede it
				slices.Reverse(a.Lines[k].Vertices)
			}
		default:
			slices.Reverse(l.Vertices)
		}
		mayExchange = mayExchange && l.BorderOf != ""
	}
	return found
}
