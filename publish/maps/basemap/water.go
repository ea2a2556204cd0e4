package basemap

import (
	"bytes"
	"compress/gzip"
	_ "embed"
	"fmt"
	"io"
	"sync"
)

//go:embed water.geojson.gz
var water []byte

// Detailed returns the built-in shapes for maps of the front: Natural Earth's, and OpenStreetMap's sea, lakes and large
// rivers around Ukraine. The result must not be changed.
var Detailed = sync.OnceValue(func() *Map {
	r, err := gzip.NewReader(bytes.NewReader(water))
	var b []byte
	if err == nil {
		b, err = io.ReadAll(r)
	}
	var m *Map
	if err == nil {
		m, err = Read(b)
	}
	if err != nil {
		panic(fmt.Sprintf("basemap: the built-in water: %v", err))
	}
	var shapes []Shape
	for _, s := range m.Shapes {
		if s.Kind == Water {
			shapes = append(shapes, s)
		}
	}
	return &Map{Shapes: append(shapes, NaturalEarth().Shapes...)}
})
