package basemap

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
)

// TilesHeader is the length of a PMTiles header.
const TilesHeader = 127

// tilesHeader is the header of PMTiles version 3.
type tilesHeader struct {
	Magic                            [7]byte
	Version                          uint8
	Root, Metadata, Leaves, Data     tilesSection
	_                                [3*8 + 1]byte // counts of tiles, and whether they are clustered
	InnerCompression, Compression    uint8
	TileType, MinZoom, MaxZoom       uint8
	WestE7, SouthE7, EastE7, NorthE7 int32
	_                                [9]byte // the map's initial centre and zoom
}

type tilesSection struct{ Offset, Length uint64 }

// Values of the header's enumerations.
const tilesUnknown, tilesVector, tilesGzip = 0, 1, 2

func readTilesHeader(r io.Reader) (h tilesHeader, err error) {
	const remedy = "use vector tiles in the Protomaps or OpenMapTiles schema"
	err = binary.Read(r, binary.LittleEndian, &h)
	switch {
	case err != nil || h.Version != 3:
		return h, errors.New("it is not PMTiles of version 3: convert it with pmtiles convert")
	case h.TileType >= 2 && h.TileType <= 5:
		return h, errors.New("it has raster tiles: " + remedy)
	case h.TileType != tilesVector:
		return h, errors.New("the type of its tiles is unknown: " + remedy)
	case h.InnerCompression > tilesGzip || h.Compression > tilesGzip:
		return h, errors.New("browsers cannot unpack its compression: use gzip")
	}
	return h, nil
}

// IsTiles reports whether a file begins like PMTiles. It returns an error for an unsupported variant.
func IsTiles(head []byte) (bool, error) {
	if !bytes.HasPrefix(head, []byte("PMTiles")) {
		return false, nil
	}
	_, err := readTilesHeader(bytes.NewReader(head))
	return true, err
}

// mainLayers are the layers of water, roads and places, by which a supported tile schema is recognized. The page also
// draws boundaries and buildings, but unsupported schemas use the same names for those layers.
var mainLayers = []string{"water", "waterway", "roads", "transportation", "places", "place"}

// CheckTiles returns an error if the page cannot draw a PMTiles file around a line.
func CheckTiles(file io.ReaderAt, line []Place) error {
	h, err := readTilesHeader(io.NewSectionReader(file, 0, TilesHeader))
	if err != nil {
		return err
	}
	if h.InnerCompression == tilesUnknown || h.Compression == tilesUnknown {
		return errors.New("its header states no compression: write it again with pmtiles convert")
	}
	for _, s := range []tilesSection{h.Root, h.Metadata, h.Leaves, h.Data} {
		if n, _ := file.ReadAt(make([]byte, 1), int64(s.Offset+s.Length-1)); n == 0 && s.Length > 0 {
			return fmt.Errorf("it is cut off before byte %d: download it again", s.Offset+s.Length)
		}
	}
	low, high := Place{int64(h.SouthE7), int64(h.WestE7)}, Place{int64(h.NorthE7), int64(h.EastE7)}
	if !slices.ContainsFunc(line, func(p Place) bool { return touches(low, high, p, p) }) {
		return errors.New("it does not cover the accord's line: extract the region around the line")
	}
	low, high = corners(line)
	degrees := max(0.5, float64(max(high.LonE7-low.LonE7, high.LatE7-low.LatE7))/1e7)
	// the zoom at which the whole line fits into about one tile
	if needed := int(math.Log2(360 / degrees)); int(h.MinZoom) > needed {
		return fmt.Errorf("it begins at zoom %d, and the whole line needs zoom %d: extract the lower levels too",
			h.MinZoom, needed)
	}
	return checkLayers(file, &h)
}

func checkLayers(file io.ReaderAt, h *tilesHeader) (err error) {
	var metadata struct {
		Layers []struct{ ID string } `json:"vector_layers"`
	}
	var r io.Reader = io.NewSectionReader(file, int64(h.Metadata.Offset), int64(h.Metadata.Length))
	if h.InnerCompression == tilesGzip {
		r, err = gzip.NewReader(r)
	}
	if err == nil {
		err = json.NewDecoder(io.LimitReader(r, MaxFile)).Decode(&metadata)
	}
	if err != nil {
		return fmt.Errorf("its metadata is corrupt: download it again (%w)", err)
	}
	var names []string
	for _, l := range metadata.Layers {
		if slices.Contains(mainLayers, l.ID) {
			return nil
		}
		names = append(names, l.ID)
	}
	return fmt.Errorf("the page does not know its layers %.40q: use the Protomaps or OpenMapTiles schema",
		names[:min(len(names), 20)])
}
