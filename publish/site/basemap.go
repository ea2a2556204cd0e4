package site

import (
	"errors"
	"os"

	"truceline/publish/maps/basemap"
	"truceline/treaty"

	_ "embed"
)

// BuiltInTiles is the default map, as a PMTiles archive.
//
//go:embed ukraine.pmtiles
var BuiltInTiles []byte

// marginE7 is the margin of the map around the lines and zones, in 1e-7 degrees: about 200 km.
const marginE7 = 2e7

// BaseMap returns the towns, rivers and borders around an accord's lines and zones, as JSON. It uses the built-in
// data if m is nil or has only tiles.
func BaseMap(m *basemap.Map, a *treaty.Accord) []byte {
	if m == nil || m.Tiles != "" {
		m = basemap.NaturalEarth()
	}
	return m.Within(boundingBox(a)).Encode()
}

// CheckMap returns an error if an operator's map would leave the page blank around an accord's lines.
func CheckMap(m *basemap.Map, a *treaty.Accord) error {
	if m.Tiles == "" {
		if near := m.Within(boundingBox(a)); len(near.Towns)+len(near.Shapes) == 0 {
			return errors.New("it has nothing near the accord's line: check its region, and that longitudes come first")
		}
		return nil
	}
	var line []basemap.Place
	for _, l := range a.Lines {
		for _, v := range l.Vertices {
			line = append(line, basemap.Place{LatE7: v.LatE7, LonE7: v.LonE7})
		}
	}
	f, err := os.Open(m.Tiles)
	if err != nil {
		return err
	}
	defer f.Close()
	return basemap.CheckTiles(f, line)
}

// boundingBox returns the corners of the area around an accord's lines and zones.
func boundingBox(a *treaty.Accord) (low, high basemap.Place) {
	low, high = basemap.Place{LatE7: 90e7, LonE7: 180e7}, basemap.Place{LatE7: -90e7, LonE7: -180e7}
	widen := func(ps []treaty.Position) {
		for _, p := range ps {
			low = basemap.Place{LatE7: min(low.LatE7, p.LatE7-marginE7), LonE7: min(low.LonE7, p.LonE7-marginE7)}
			high = basemap.Place{LatE7: max(high.LatE7, p.LatE7+marginE7), LonE7: max(high.LonE7, p.LonE7+marginE7)}
		}
	}
	for i := range a.Lines {
		widen(a.Lines[i].Vertices)
	}
	for i := range a.Zones {
		widen(a.Zones[i].Ring)
	}
	return low, high
}
