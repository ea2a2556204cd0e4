package geojson

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// CRS is the "crs" field (coordinate reference system) of a GeoJSON object, read from JSON or YAML. RFC 7946 removed
// that field, but programs still write it, and it is the only sign that a file uses a system other than WGS 84.
type CRS struct {
	Type       string
	Properties struct {
		Name string
		Code any
	}
}

// wgs84 lists the codes for WGS 84 longitude and latitude, as they appear at the end of a URN, a URL or a short name.
// EPSG 4326 normally has latitude first, but GeoJSON always has longitude first.
var wgs84 = []string{"CRS84", "CRS84H", "4326", "4979"}

// Check returns an error unless c is nil or names WGS 84. Files from QGIS, ogr2ogr and web servers often name it.
func (c *CRS) Check() error {
	if c == nil {
		return nil
	}
	name := c.Properties.Name
	if strings.EqualFold(c.Type, "EPSG") {
		name = fmt.Sprintf("EPSG:%v", c.Properties.Code)
	}
	upper := strings.ToUpper(name)
	parts := strings.FieldsFunc(upper, func(r rune) bool { return r == ':' || r == '/' || r == '#' })
	known := strings.Contains(upper, "EPSG") || strings.Contains(upper, "CRS84")
	if known && len(parts) > 0 && slices.Contains(wgs84, parts[len(parts)-1]) {
		return nil
	}
	if name == "" {
		return errors.New("its crs member does not name the coordinates' system: export the file in WGS 84 (EPSG:4326)")
	}
	return fmt.Errorf("its coordinates are in %q: export the file in WGS 84 (EPSG:4326)", name)
}
