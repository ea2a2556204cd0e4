package svgmap

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"truceline/publish/gazetteer"
	"truceline/publish/maps/basemap"
	"truceline/treaty"
)

// Shapes draws the water, borders and roads of a base map.
func (c *Canvas) Shapes(base *basemap.Map) {
	type group struct{ attributes, name string } // one SVG path per group, so that an island is a hole in its lake
	var order []group
	paths := map[group]string{}
	for _, s := range base.Within(c.Corners()).Shapes {
		g, path := group{shapeAttributes(s), s.Name}, c.CoarsePath(s)
		if !strings.Contains(path, "L") {
			continue
		}
		if paths[g] == "" {
			order = append(order, g)
		}
		paths[g] += path
	}
	for _, g := range order {
		c.Printf(`<path %s d="%s"><title>%s</title></path>`, g.attributes, paths[g], Escape(g.name))
	}
}

func shapeAttributes(s basemap.Shape) string {
	switch {
	case s.Kind == basemap.Water && s.Area:
		return `fill="#c6dcec" fill-rule="evenodd"`
	case s.Kind == basemap.Water:
		return `fill="none" stroke="#a5c6df" stroke-width="1.3"`
	case s.Kind == basemap.Border:
		return `fill="none" stroke="#9a8fae" stroke-dasharray="8 3 2 3"`
	}
	return `fill="none" stroke="#c9c4b6"`
}

// Label writes a name beside a circle, or beside a new dot if radius is 0. It reports false if the name is on the map
// already or has no room.
func (c *Canvas) Label(name string, x, y, radius float64, prominent bool) bool {
	if name == "" || c.labelled[name] {
		return false
	}
	dx, dy, ok := c.PlaceLabel(name, x, y, radius)
	if !ok && radius == 0 { // a marker may cover the dot, so try farther away
		dx, dy, ok = c.PlaceLabel(name, x, y, 12)
	}
	if !ok {
		return false
	}
	c.labelled[name] = true
	if prominent {
		c.Printf(`<g class="named" fill="%s" font-weight="600">`, Ink)
	} else {
		c.Printf(`<g class="town" fill="%s">`, Grey)
	}
	if radius == 0 {
		c.Printf(`<circle cx="%.0f" cy="%.0f" r="2.2"/>`, x, y)
	}
	c.Text(x+dx, y+dy, "", name)
	c.Printf(`</g>`)
	return true
}

// Towns labels up to limit towns of a base map, the largest first, each with room around it.
func (c *Canvas) Towns(base *basemap.Map, limit int) {
	var dots [][2]float64
	for _, t := range base.Within(c.Corners()).Towns {
		x, y := c.Point(treaty.Position{LatE7: t.LatE7, LonE7: t.LonE7})
		near := func(dot [2]float64) bool { return math.Abs(dot[0]-x) < 90 && math.Abs(dot[1]-y) < 35 }
		prominent := len(dots) < 4 && t.People >= 5000
		if len(dots) < limit && !slices.ContainsFunc(dots, near) && c.Label(t.Name, x, y, 0, prominent) {
			dots = append(dots, [2]float64{x, y})
		}
	}
}

// Settlements is like Towns, but takes the towns from a gazetteer, and names them in the given language.
func (c *Canvas) Settlements(list *gazetteer.List, language string, limit int) {
	towns := list.Within(c.Bounds())
	slices.SortStableFunc(towns, func(a, b *gazetteer.Town) int { return cmp.Compare(b.People, a.People) })
	var base basemap.Map
	for _, t := range towns[:min(len(towns), 20*limit)] {
		at := Degrees(t.Lat, t.Lon)
		base.Towns = append(base.Towns, basemap.Town{
			Place: basemap.Place{LatE7: at.LatE7, LonE7: at.LonE7}, Name: t.NameIn(language), People: int64(t.People),
		})
	}
	c.Towns(&base, limit)
}
