package edge

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"
)

// Kind is a group of polygons that have the same name, style and other properties.
type Kind struct {
	Name     string  `json:"name"`
	Polygons int     `json:"polygons"`
	Km2      float64 `json:"km2"`
	Held     bool    `json:"held"`
}

var (
	// bookkeeping matches the properties, such as IDs and areas, that differ even between polygons of one kind.
	bookkeeping = regexp.MustCompile(`(?i)^(?:(?:f|g|object|global|osm_|ogc_f)?id|shape_.*|area.*|perimeter|` +
		`style(?:map)?hash|.*-opacity|stroke-width|(?:creation|edit)date)$`)
	// deepStateKey extracts KEY from a name in the DeepState war map: "UKRAINIAN /// ENGLISH /// geoJSON.KEY".
	deepStateKey = regexp.MustCompile(`/// ?geoJSON\.([\w.-]+)`)
	// deepStateOccupied lists the keys by which the DeepState war map marks occupied land in Ukraine. A polygon's
	// colour cannot identify that land, because the map draws territories in other countries in the same colour.
	deepStateOccupied = []string{"status.occupied", "territories.ordlo", "territories.crimea", "territories.tuzla"}
)

// Select returns the polygons that match the patterns. Those polygons are the land that one party holds. It also
// returns all kinds of polygon in the map, the largest area first, even if err is not nil. A pattern is a property's
// value or KEY=VALUE, and * matches any text. Without patterns, the map must be the DeepState war map, or have only one
// kind of polygon.
func (m *Map) Select(patterns []string) (held []Polygon, kinds []Kind, err error) {
	names := m.kindNames()
	uniform := len(slices.Compact(slices.Clone(names))) == 1
	selected := make([]bool, len(names))
	for _, pattern := range patterns {
		if !m.mark(pattern, names, selected) {
			err = fmt.Errorf("--held %q matches no polygon", pattern)
		}
	}
	for i, p := range m.Polygons {
		isHeld := selected[i] || len(patterns) == 0 && (uniform || slices.Contains(deepStateOccupied, names[i]))
		if isHeld {
			held = append(held, p)
		}
		k := slices.IndexFunc(kinds, func(k Kind) bool { return k.Name == names[i] && k.Held == isHeld })
		if k < 0 {
			k, kinds = len(kinds), append(kinds, Kind{Name: names[i], Held: isHeld})
		}
		kinds[k].Polygons++
		kinds[k].Km2 += math.Abs(signedKm2(p.Rings[0]))
	}
	slices.SortStableFunc(kinds, func(a, b Kind) int { return cmp.Compare(b.Km2, a.Km2) })
	if err == nil && held == nil {
		err = errors.New("its polygons differ in name or style: name each kind that one party holds with --held NAME, " +
			"or take all with --held '*'")
	}
	return held, kinds, err
}

// mark selects the polygons that match a pattern, and reports whether there are any.
func (m *Map) mark(pattern string, names []string, selected []bool) (found bool) {
	quoted := regexp.QuoteMeta(strings.ToValidUTF8(pattern, "?"))
	re := regexp.MustCompile(`(?i)^ ?` + strings.ReplaceAll(quoted, `\*`, ".*") + ` ?$`)
	for i, p := range m.Polygons {
		texts := []string{names[i]}
		for key, value := range p.Properties {
			texts = append(append(texts, value, key+"="+value), strings.Split(value, "///")...)
		}
		if slices.ContainsFunc(texts, re.MatchString) {
			selected[i], found = true, true
		}
	}
	return found
}

// kindNames describes each polygon by its name, and by the properties that are not the same in all polygons.
func (m *Map) kindNames() (names []string) {
	count := map[[2]string]int{}
	for _, p := range m.Polygons {
		for key, value := range p.Properties {
			count[[2]string{key, value}]++
		}
	}
	for _, p := range m.Polygons {
		name := p.Properties["name"]
		if key := deepStateKey.FindStringSubmatch(name); key != nil {
			names = append(names, key[1])
			continue
		}
		for _, key := range slices.Sorted(maps.Keys(p.Properties)) {
			value := p.Properties[key]
			if key != "name" && count[[2]string{key, value}] < len(m.Polygons) && !bookkeeping.MatchString(key) {
				name += " " + key + "=" + value
			}
		}
		names = append(names, cmp.Or(strings.TrimSpace(name), "unnamed"))
	}
	return names
}
