package geojson

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// maxWrappers bounds the levels of other JSON around a GeoJSON object.
const maxWrappers = 3

// Unwrap returns the GeoJSON object that a web service has wrapped in other JSON, as in {"value": {...}}. It returns
// b itself if b is GeoJSON or contains none, and an error if b contains several objects or is Esri's JSON.
func Unwrap(b []byte) ([]byte, error) {
	var esri struct{ Type, GeometryType, SpatialReference any }
	if json.Unmarshal(b, &esri) == nil && esri.Type == nil && (esri.GeometryType != nil || esri.SpatialReference != nil) {
		return nil, errors.New("it is Esri's JSON, not GeoJSON: ask the service for f=geojson, or convert it with " +
			"`ogr2ogr -t_srs EPSG:4326 map.geojson FILE`")
	}
	found := map[string][]byte{}
	collect(b, nil, found)
	paths := slices.Sorted(maps.Keys(found))
	switch len(paths) {
	case 0:
		return b, nil
	case 1:
		return found[paths[0]], nil
	}
	return nil, fmt.Errorf("it is not GeoJSON, but contains several GeoJSON objects, such as %.40q and %.40q: "+
		"save them as one FeatureCollection", paths[0], paths[1])
}

// collect adds the outermost GeoJSON objects in b to `found`, keyed by their paths in the JSON document. It stops once
// it has two objects.
func collect(b []byte, path []string, found map[string][]byte) {
	var head struct {
		Type     string
		Features []struct{} // some collections omit their type
	}
	if json.Unmarshal(b, &head) == nil && (isType(head.Type) || head.Features != nil) {
		found[strings.Join(path, ".")] = b
		return
	}
	if len(path) == maxWrappers {
		return
	}
	var members map[string]json.RawMessage
	var elements []json.RawMessage
	if json.Unmarshal(b, &members) != nil && json.Unmarshal(b, &elements) != nil {
		return
	}
	for _, name := range slices.Sorted(maps.Keys(members)) {
		if len(found) < 2 {
			collect(members[name], append(path, name), found)
		}
	}
	for i := 0; i < len(elements) && len(found) < 2; i++ {
		collect(elements[i], append(path, strconv.Itoa(i)), found)
	}
}
