package basemap

import (
	"bytes"
	"errors"
)

// TilesHeader is the length of a PMTiles header.
const TilesHeader = 127

// IsTiles reports whether a file begins like PMTiles. It returns an error if the page cannot draw those tiles.
func IsTiles(head []byte) (bool, error) {
	const version, inner, tiles, kind, gzipped, vector = 7, 97, 98, 99, 2, 1
	switch {
	case !bytes.HasPrefix(head, []byte("PMTiles")):
		return false, nil
	case len(head) < TilesHeader || head[version] != 3:
		return true, errors.New("it is not PMTiles of version 3: convert it with pmtiles convert")
	case head[kind] != vector:
		return true, errors.New("it has raster tiles: use vector tiles in the Protomaps or OpenMapTiles schema")
	case head[inner] > gzipped || head[tiles] > gzipped:
		return true, errors.New("browsers cannot unpack its compression: use gzip")
	}
	return true, nil
}
