package basemap

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"strings"
	"testing"
)

// Would catch tiles that leave the page's map blank without an error for the operator.
func TestCheckTiles(t *testing.T) {
	t.Parallel()
	const known, foreign = `{"vector_layers":[{"id":"roads"}]}`, `{"vector_layers":[{"id":"streets"},{"id":"buildings"}]}`
	for want, change := range map[string]func(*tilesHeader){
		"<nil>":          func(*tilesHeader) {},
		"cut off":        func(h *tilesHeader) { h.Data.Length++ },
		"no compression": func(h *tilesHeader) { h.Compression = 0 },
		"is unknown":     func(h *tilesHeader) { h.TileType = 0 },
		"raster":         func(h *tilesHeader) { h.TileType = 2 },
		"needs zoom 7":   func(h *tilesHeader) { h.MinZoom = 8 },
		"does not cover": func(h *tilesHeader) { h.EastE7 = 30e7 },
		"corrupt":        func(h *tilesHeader) { h.InnerCompression = tilesGzip },
		`"streets"`:      func(h *tilesHeader) { h.Metadata = h.Data },
	} {
		h := tilesHeader{
			Version: 3, InnerCompression: 1, Compression: 1, TileType: 1, MinZoom: 7, EastE7: 40e7, NorthE7: 50e7,
			Metadata: tilesSection{TilesHeader, uint64(len(known))},
			Data:     tilesSection{TilesHeader + uint64(len(known)), uint64(len(foreign))},
		}
		change(&h)
		file, _ := binary.Append(nil, binary.LittleEndian, h)
		err := CheckTiles(bytes.NewReader(append(file, known+foreign...)), []Place{{48e7, 37e7}, {48e7, 39e7}})
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
}
