package treaty

import (
	"cmp"
	"fmt"
	"slices"

	"go.yaml.in/yaml/v3"

	"truceline/internal/decimal"
)

// The first party holds the left of every line, so a line that is drawn from its other end would give each party the
// other's land. A file can therefore name a place that each party holds. The places are not part of the accord.

// docPlace is written as [LATITUDE, LONGITUDE]. It has one position, or none if it is written as [].
type docPlace []Position

func (d *docPlace) UnmarshalYAML(n *yaml.Node) error {
	if n.Kind == yaml.SequenceNode && len(n.Content) == 0 {
		return nil
	}
	if n.Kind == yaml.SequenceNode && len(n.Content) == 2 {
		lat, errLat := decimal.ParsePlain(n.Content[0].Value, 7)
		lon, errLon := decimal.ParsePlain(n.Content[1].Value, 7)
		if p := (Position{LatE7: lat, LonE7: lon}); cmp.Or(errLat, errLon, p.Check()) == nil {
			*d = docPlace{p}
			return nil
		}
	}
	return lineError(n, "write a place as [LATITUDE, LONGITUDE] in degrees, such as [48.3, 37.8]")
}

// orient makes the first party hold the left of each line, by the places in the file. It returns the problems.
func (a *Accord) orient(doc *accordDoc) (found []string) {
	if len(a.Parties) != 2 {
		return nil // the check of the terms reports it
	}
	// In a first accord, a reversed first line exchanges the parties instead, so that its kilometres stay as drawn.
	mayExchange := a.Follows.IsZero()
	for i := range a.Lines {
		l, own := &a.Lines[i], doc.Lines[i].Holds
		for k := range own {
			if !a.hasParty(k) {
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
		// A far place can lie on either side of a short piece of coast.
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

// Side returns 1 if p lies to the left of the line's nearest point, -1 if to the right, and 0 if on the line.
func (l *Line) Side(p Position) int {
	nearest, offset := int64(-1), int64(0)
	for i := 1; i < len(l.Vertices); i++ {
		s := newSegment(l.Vertices[i-1], l.Vertices[i], 0)
		if s.length == 0 {
			continue
		}
		_, distSq := s.nearer(p, 0, -1)
		north, east := s.plane.Offset(p)
		dist, off := squareRoot(distSq), (s.east*north-s.north*east)/s.length
		// Two segments are equally near if their vertex is the nearest point, though each measures on its own plane. The
		// one that p lies further beside gives the right side.
		tied := nearest >= 0 && max(dist-nearest, nearest-dist) <= nearest/200
		if tied && max(off, -off) > max(offset, -offset) || !tied && (nearest < 0 || dist < nearest) {
			nearest, offset = dist, off
		}
	}
	return cmp.Compare(offset, 0)
}
