// Package basemap provides towns, rivers and borders for maps: the built-in ones, and an operator's own from GeoJSON.
// No verdict depends on them.
//
// It parses GeoJSON itself, because paulmach/orb reads coordinates as floats and depends on a MongoDB driver.
package basemap

import (
	_ "embed" // the map that is built in
	"fmt"
	"sync"
)

// Map is a base map: towns, and shapes such as rivers and borders.
type Map struct {
	// Credit is the attribution to show with the map. It is empty if the source requires none.
	Credit string
	Towns  []Town // the largest first
	Shapes []Shape
	// Tiles is the name of a PMTiles file, which the page draws instead of towns and shapes.
	Tiles string
	// Ignored describes the parts of an operator's file that are not drawn.
	Ignored []string
}

// Place is a point in units of 1e-7 degrees, like treaty.Position. Encode truncates it to 1e-5 degrees, about a metre.
type Place struct{ LatE7, LonE7 int64 }

// Town is a place with a name.
type Town struct {
	Place

	Name   string
	People int64 // the population, or 0 if it is unknown
}

// Kind is the category of a shape, which determines its style on the map.
type Kind string

// Kinds of shapes. Other covers roads, railways and any other feature in an operator's file.
const (
	Water  Kind = "water"
	Border Kind = "border"
	Other  Kind = "other"
)

// Shape is a line, or an area within a closed ring.
type Shape struct {
	Kind   Kind
	Area   bool
	Name   string
	Places []Place
}

//go:generate go run ./generate $NATURAL_EARTH
//go:embed natural_earth.json
var naturalEarth []byte

// NaturalEarth returns the built-in map. The caller must not modify it.
var NaturalEarth = sync.OnceValue(func() *Map {
	m, err := Decode(naturalEarth)
	if err != nil {
		panic(fmt.Sprintf("basemap: decode the built-in map: %v", err))
	}
	return m
})
