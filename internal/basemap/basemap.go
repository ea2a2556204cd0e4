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

// Map is towns and shapes.
type Map struct {
	// Credit names whose data it is, to be shown with the map; empty where its source asks for none.
	Credit string
	Towns  []Town // the largest first
	Shapes []Shape
	// Tiles is the name of a PMTiles file, which the page draws instead of towns and shapes.
	Tiles string
	// Ignored describes the parts of an operator's file that are not drawn.
	Ignored []string
}

// Place is a point in units of 1e-7 degrees, as the treaty's positions are. Encode keeps 1e-5 degrees, about a metre.
type Place struct{ LatE7, LonE7 int64 }

// Town is a place with a name.
type Town struct {
	Place

	Name   string
	People int64 // 0: not known
}

// Kind is what a shape is.
type Kind string

// Kinds of shapes. Other is a road, a railway, or whatever else an operator finds useful.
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

// NaturalEarth is the map that is built in; nobody changes it.
var NaturalEarth = sync.OnceValue(func() *Map {
	m, err := Decode(naturalEarth)
	if err != nil {
		panic(fmt.Sprintf("basemap: the map that is built in: %v", err))
	}
	return m
})
