package observe

import (
	"bytes"
	"compress/gzip"
	"net/http"
	"strings"
	"sync"

	"truceline/internal/basemap"
	"truceline/treaty"
)

// aroundLine is how far from the lines and zones the page knows towns and rivers, in 1e-7 degrees: some 200 km.
const aroundLine = 2e7

// BaseMap answers with the towns, rivers and borders around an accord's lines and zones, as the page reads them; m nil:
// those that are built in.
func BaseMap(m *basemap.Map, a *treaty.Accord) http.HandlerFunc {
	made := sync.OnceValue(func() (land struct {
		plain, packed []byte
		tag           string
	},
	) {
		if m == nil || m.Tiles != "" {
			m = basemap.NaturalEarth()
		}
		land.plain = m.Within(surroundings(a)).Encode()
		land.tag = treaty.HashOf(land.plain).Short()
		var b bytes.Buffer
		w := gzip.NewWriter(&b)
		_, _ = w.Write(land.plain) // a buffer takes everything
		_ = w.Close()
		land.packed = b.Bytes()
		return land
	})
	return func(w http.ResponseWriter, r *http.Request) {
		land := made()
		b, tag := land.plain, land.tag
		packed := strings.Contains(r.Header.Get("Accept-Encoding"), "gzip")
		if packed {
			b, tag = land.packed, tag+"-gzip"
		}
		w.Header().Set("Vary", "Accept-Encoding")
		if unchanged(w, r, tag) {
			return
		}
		if packed {
			w.Header().Set("Content-Encoding", "gzip")
		}
		w.Header().Set("Content-Type", "application/json; charset=utf-8")
		_, _ = w.Write(b)
	}
}

// surroundings are the corners of the land around an accord's lines and zones.
func surroundings(a *treaty.Accord) (low, high basemap.Place) {
	low, high = basemap.Place{LatE7: 90e7, LonE7: 180e7}, basemap.Place{LatE7: -90e7, LonE7: -180e7}
	widen := func(ps []treaty.Position) {
		for _, p := range ps {
			low = basemap.Place{LatE7: min(low.LatE7, p.LatE7-aroundLine), LonE7: min(low.LonE7, p.LonE7-aroundLine)}
			high = basemap.Place{LatE7: max(high.LatE7, p.LatE7+aroundLine), LonE7: max(high.LonE7, p.LonE7+aroundLine)}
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
