package site_test

import (
	"compress/gzip"
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"testing"

	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/publish/maps/basemap"
	"truceline/publish/site"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a base map that covers the whole world or the wrong region, and one that is not cached.
func TestBaseMap(t *testing.T) {
	w := apitest.New(t)
	packed := func(r *http.Request) { r.Header.Set("Accept-Encoding", "gzip, br") }
	first := w.Request("GET", "/web/basemap.json", packed)
	z, err := gzip.NewReader(first.Body)
	if err != nil {
		t.Fatal(err)
	}
	b, err := io.ReadAll(z)
	if err != nil || !strings.Contains(string(b), `"Donetsk"`) || strings.Contains(string(b), `"Tokyo"`) {
		t.Errorf("around the line there are %.300s, %v", b, err)
	}
	if plain := w.Request("GET", "/web/basemap.json").Body.String(); plain != string(b) {
		t.Error("packed it is another map")
	}
	again := w.Request("GET", "/web/basemap.json", packed, func(r *http.Request) {
		r.Header.Set("If-None-Match", first.Header().Get("ETag"))
	})
	if again.Code != http.StatusNotModified {
		t.Errorf("asked again it answers %d", again.Code)
	}
	own := &basemap.Map{Towns: []basemap.Town{{Name: "Upper Ford", Place: basemap.Place{LatE7: 48e7, LonE7: 38e7}}}}
	w.Config.Basemap = own
	w.Restart()
	if got := w.Request("GET", "/web/basemap.json").Body.String(); !strings.Contains(got, "Upper Ford") || strings.Contains(got, "Donetsk") {
		t.Errorf("with an operator's own map it answers %.300s", got)
	}
}

// Would catch an operator's map that stays blank, whether it is GeoJSON or has tiles of either schema, and a credit
// that becomes markup.
func operatorsMap(t *testing.T, c console) {
	c.block()
	const samples = "../../../shared/data/tiles_samples/"
	painted := `[...document.querySelectorAll("#map canvas")].some((c) =>
		new Set(new Uint32Array(c.getContext("2d").getImageData(0, 0, c.width, c.height).data.buffer)).size > 20)`
	for name, at := range map[string]treaty.Position{
		"east_ukraine_openmaptiles.pmtiles": ledgertest.Place(48, 37.8), "otaniemi_protomaps.pmtiles": ledgertest.Place(60.185, 24.828),
	} {
		t.Run(name, func(t *testing.T) {
			if _, err := os.Stat(samples + name); err != nil {
				t.Skip("there is no " + samples + name)
			}
			w := apitest.NewWith(t, treatytest.NewWith(4, func(a *treaty.Accord) {
				a.Lines[0].Vertices = []treaty.Position{at, {LatE7: at.LatE7, LonE7: at.LonE7 + 1e5}}
			}))
			w.Config.Basemap = &basemap.Map{Tiles: samples + name}
			w.Seal()
			w.Finish()
			c := console{t, c.Browser, c.session}
			c.open(serve(t, w))
			c.wait(painted)
			c.expect(`document.querySelectorAll("#map-credit [target]").length`, 0) // the file's own markup
		})
	}
	w := apitest.New(t)
	ford := basemap.Place{LatE7: 48.1e7, LonE7: 38e7}
	w.Config.Basemap = &basemap.Map{
		Towns:  []basemap.Town{{Name: "Upper Ford", Place: ford}},
		Shapes: []basemap.Shape{{Kind: basemap.Water, Places: []basemap.Place{ford, {LatE7: 47.9e7, LonE7: 38e7}}}},
	}
	w.Seal()
	w.Finish()
	c.open(serve(t, w))
	c.wait(`document.querySelector(".base.water") && byId("map").textContent.includes("Upper Ford")`)
	c.expect(`el("p", {}, ...creditNodes('<b>©</b> <a href="https://maps.example" target="_blank">Maps</a>')).innerHTML`,
		`© <a href="https://maps.example" rel="noreferrer">Maps</a>`)
}

// Would catch a blank map where the operator's tiles are unusable, and map data that is served without its licences.
func TestUnusableTilesAreReplaced(t *testing.T) {
	w := apitest.New(t)
	w.Config.Basemap = &basemap.Map{Tiles: t.TempDir() + "/half.pmtiles"}
	if err := os.WriteFile(w.Config.Basemap.Tiles, site.BuiltInTiles[:len(site.BuiltInTiles)/2], 0o600); err != nil {
		t.Fatal(err)
	}
	w.Restart()
	if n := w.Request("GET", "/web/basemap.pmtiles").Body.Len(); n != len(site.BuiltInTiles) {
		t.Errorf("the node serves %d bytes of tiles", n)
	}
	if notice := w.Request("GET", "/web/NOTICE.txt").Body.String(); !strings.Contains(notice, "ODbL") {
		t.Error(notice)
	}
}

// Would catch a change to the libraries that run in the verifying page. NOTICE names their versions.
func TestVendoredFilesAreUnchanged(t *testing.T) {
	for name, want := range map[string]string{
		"leaflet.js":           "db49d009c841f5ca34a888c96511ae936fd9f5533e90d8b2c4d57596f4e5641a",
		"leaflet.css":          "a7837102824184820dfa198d1ebcd109ff6d0ff9a2672a074b9a1b4d147d04c6",
		"protomaps-leaflet.js": "26af014f7b1af308ec120b791cff76657bb9c3383633b52033e6edf9e5e4cdb5",
	} {
		if got := fmt.Sprintf("%x", sha256.Sum256(ledgertest.Must(site.File("vendor/"+name)))); got != want {
			t.Errorf("%s has SHA-256 %s", name, got)
		}
	}
}
