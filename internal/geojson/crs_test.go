package geojson

import (
	"encoding/json"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

// Would catch positions that are hundreds of metres off because they use the coordinate system of a paper map.
func TestCRS(t *testing.T) {
	for text, want := range map[string]string{
		`null`: "",
		`{"type":"name","properties":{"name":"urn:ogc:def:crs:OGC:1.3:CRS84"}}`:              "",
		`{"type":"name","properties":{"name":"EPSG:4326"}}`:                                  "",
		`{"type":"EPSG","properties":{"code":4326}}`:                                         "",
		`{"type":"name","properties":{"name":"http://www.opengis.net/def/crs/EPSG/0/4326"}}`: "",
		`{"type":"name","properties":{"name":"urn:ogc:def:crs:EPSG::4284"}}`:                 `"urn:ogc:def:crs:EPSG::4284"`,
		`{"type":"EPSG","properties":{"code":28407}}`:                                        `"EPSG:28407"`,
		`{"type":"link","properties":{"href":"x"}}`:                                          "does not name",
	} {
		var asJSON, asYAML struct{ CRS *CRS }
		text = `{"crs":` + text + `}`
		if err := json.Unmarshal([]byte(text), &asJSON); err != nil {
			t.Fatal(err)
		}
		if err := yaml.Unmarshal([]byte(text), &asYAML); err != nil {
			t.Fatal(err)
		}
		for _, c := range []*CRS{asJSON.CRS, asYAML.CRS} {
			if err := c.Check(); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
				t.Errorf("%s: %v, want %q", text, err, want)
			}
		}
	}
}
