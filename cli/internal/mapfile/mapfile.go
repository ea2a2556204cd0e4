// Package mapfile reads an operator's own maps and place names.
package mapfile

import (
	"fmt"
	"io"
	"os"

	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/publish/gazetteer"
	"truceline/publish/maps/basemap"
)

// ReadBasemap reads the operator's GeoJSON map, or checks the header of their PMTiles file. It returns nil for "".
func ReadBasemap(name string) (*basemap.Map, error) {
	f, err := os.Open(name)
	if err != nil {
		return ReadGeoJSON(name)
	}
	defer f.Close()
	head := make([]byte, basemap.TilesHeader)
	n, _ := io.ReadFull(f, head) // a shorter file is not PMTiles
	switch tiles, err := basemap.IsTiles(head[:n]); {
	case err != nil:
		return nil, exit.BadInput(fmt.Errorf("%s: %w", name, err))
	case tiles:
		return &basemap.Map{Tiles: name}, nil
	}
	return ReadGeoJSON(name)
}

// ReadGeoJSON reads a GeoJSON map. It returns nil for "".
func ReadGeoJSON(name string) (*basemap.Map, error) {
	if name == "" {
		return nil, nil
	}
	b, err := term.ReadText(name, basemap.MaxFile)
	if err != nil {
		return nil, err
	}
	m, err := basemap.Read(b)
	if err != nil {
		return nil, exit.BadInput(fmt.Errorf("%s: %w", name, err))
	}
	return m, nil
}

// ReadPlaces reads the operator's list of place names. It returns nil for "".
func ReadPlaces(name string) (*gazetteer.List, error) {
	if name == "" {
		return nil, nil
	}
	b, err := term.ReadText(name, gazetteer.MaxFile)
	if err != nil {
		return nil, err
	}
	list, err := gazetteer.Read(b)
	if err != nil {
		return nil, exit.BadInput(fmt.Errorf("%s: %w", name, err))
	}
	return list, nil
}
