package exhibit

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"
	"regexp"
	"slices"
	"strings"

	"truceline/internal/wgs84"
	"truceline/sensorio/sapient"
	"truceline/treaty"
)

// The tags and keys of GeoTIFF 1.1 (OGC 19-008), and the tag of a sensor's rational polynomials.
const (
	tagWidth, tagHeight                   = 256, 257
	tagPixelScale, tagTiepoints           = 33550, 33922
	tagTransformation, tagGeoKeys, tagRPC = 34264, 34735, 50844
	tagCitations                          = 34737

	keyModel, keyRaster, keyGeodeticCRS, keyProjectedCRS = 1024, 1025, 2048, 3072
	keyProjection, keyLinearUnit                         = 3074, 3076
)

// aerialBelowM is the size of a pixel below which an image is more likely from a drone than from a satellite.
const aerialBelowM = 0.1

// readGeoTIFF adds the footprint of a georeferenced TIFF file. It reads no pixels.
func (d *Description) readGeoTIFF(r *io.SectionReader) {
	tags, err := readTIFFNumbers(r, tagWidth, tagHeight,
		tagPixelScale, tagTiepoints, tagTransformation, tagGeoKeys, tagCitations, tagRPC)
	if tags[tagTiepoints] == nil && tags[tagTransformation] == nil && tags[tagRPC] == nil {
		return
	}
	d.Format, d.Kind = "GeoTIFF", "satellite"
	d.disclose("unknown", "a GeoTIFF's own metadata is not listed: see gdalinfo")
	var g geoTIFF
	if err == nil {
		g, err = geoTIFFOf(tags)
	}
	if err == nil {
		err = g.describe(d)
	}
	if err != nil {
		d.problemf("the footprint was not read: %v; convert it with `gdalwarp -t_srs EPSG:4326 IN OUT`", err)
	}
}

type geoTIFF struct {
	tags          map[uint16][]float64
	keys          map[int]int
	width, height float64
}

func geoTIFFOf(tags map[uint16][]float64) (g geoTIFF, err error) {
	if len(tags[tagWidth]) != 1 || len(tags[tagHeight]) != 1 || min(tags[tagWidth][0], tags[tagHeight][0]) < 1 {
		return g, errors.New("the image has no size")
	}
	g = geoTIFF{tags, map[int]int{}, tags[tagWidth][0], tags[tagHeight][0]}
	for key := range slices.Chunk(tags[tagGeoKeys], 4) {
		if len(key) == 4 && key[1] == 0 { // the value is in the entry itself
			g.keys[int(key[0])] = int(key[3])
		}
	}
	return g, nil
}

func (g geoTIFF) describe(d *Description) error {
	corners, exact := g.corners()
	toDegrees, err := g.inverseProjection(d)
	if corners == nil {
		corners, toDegrees, err = g.sensorBox(), unprojected, nil
	}
	if corners == nil {
		return errors.New("its georeferencing is incomplete")
	}
	var ring []treaty.Position
	for i := 0; i <= len(corners) && err == nil; i++ {
		var p treaty.Position
		p, err = toDegrees(corners[i%len(corners)][0], corners[i%len(corners)][1])
		ring = append(ring, p)
	}
	if err != nil {
		return err
	}
	d.Footprint = [][]treaty.Position{ring}
	if !exact {
		d.problemf("the image is not rectified, so its footprint is approximate")
		return nil
	}
	pixelM := max(Distance(ring[0], ring[1])/g.width, Distance(ring[1], ring[2])/g.height)
	d.addResolution(parseNumber(fmt.Sprintf("%.2g", pixelM)))
	if pixelM < aerialBelowM {
		d.Kind = "aerial"
	}
	return nil
}

// corners returns the image's corners in its coordinate system, clockwise from the first pixel. If the image only has
// control points, it returns the control point nearest to each corner.
func (g geoTIFF) corners() (corners [][2]float64, exact bool) {
	const pixelIsPoint = 2
	m, scale, ties := g.tags[tagTransformation], g.tags[tagPixelScale], g.tags[tagTiepoints]
	for _, pixel := range [][2]float64{{0, 0}, {g.width, 0}, {g.width, g.height}, {0, g.height}} {
		i, j := pixel[0], pixel[1]
		if g.keys[keyRaster] == pixelIsPoint {
			i, j = i-0.5, j-0.5
		}
		switch {
		case len(m) == 16:
			corners, exact = append(corners, [2]float64{m[0]*i + m[1]*j + m[3], m[4]*i + m[5]*j + m[7]}), true
		case len(scale) >= 2 && len(ties) >= 6:
			x, y := ties[3]+(i-ties[0])*scale[0], ties[4]-(j-ties[1])*scale[1]
			corners, exact = append(corners, [2]float64{x, y}), true
		case len(ties) >= 3*6 && len(ties)%6 == 0:
			nearest := slices.MinFunc(slices.Collect(slices.Chunk(ties, 6)), func(a, b []float64) int {
				return cmp.Compare(math.Hypot(a[0]-i, a[1]-j), math.Hypot(b[0]-i, b[1]-j))
			})
			corners = append(corners, [2]float64{nearest[3], nearest[4]})
		}
	}
	return corners, exact
}

// sensorBox returns the image's approximate corners as longitude and latitude, or nil. It takes them from the area of
// validity of the image's camera model (rational polynomial coefficients, RPC).
func (g geoTIFF) sensorBox() [][2]float64 {
	rpc := g.tags[tagRPC]
	if len(rpc) != 92 {
		return nil
	}
	// The RPC tag holds the latitude and longitude of the centre at 4 and 5, and the half-extents at 9 and 10.
	south, north, west, east := rpc[4]-rpc[9], rpc[4]+rpc[9], rpc[5]-rpc[10], rpc[5]+rpc[10]
	return [][2]float64{{west, north}, {east, north}, {east, south}, {west, south}}
}

// An inverse converts the coordinates of one system to WGS 84.
type inverse func(x, y float64) (treaty.Position, error)

// inverseProjection returns the conversion from the image's coordinates to WGS 84. It supports the coordinate systems
// in which imagery of the region is usually delivered.
func (g geoTIFF) inverseProjection(d *Description) (inverse, error) {
	const geographic, userDefined, metre, utmScale = 2, 32767, 9001, 0.9996
	code, datum := g.keys[keyProjectedCRS], g.keys[keyGeodeticCRS]
	if projection := g.keys[keyProjection]; code == userDefined && datum == 4326 && projection/200 == 80 {
		// The file gives a UTM zone as a separate datum and projection. Convert them to the zone's EPSG code.
		code = projection - 16000 + 32600
	}
	if g.keys[keyModel] == geographic {
		code = datum
	}
	if code == 0 || code == userDefined {
		code = g.citedCode()
	}
	within := func(first, last int) bool { return code >= first && code <= last }
	switch unit := g.keys[keyLinearUnit]; {
	case code == 4326 || code == 4979 || code == 4258:
		return unprojected, nil
	case unit != 0 && unit != metre:
		return nil, errors.New("its coordinates are not in metres")
	case code == 3857 || code == 3785:
		return fromWebMercator, nil
	case within(32601, 32660), within(32701, 32760), within(25828, 25838):
		return func(x, y float64) (treaty.Position, error) { return fromUTM(code%100, code > 32700, x, y) }, nil
	case within(28402, 28432), within(5562, 5565): // Gauss-Krüger of Pulkovo 1942 and UCS-2000
		d.problemf("the datum of EPSG:%d was taken for WGS 84, which may move the footprint by 200 m", code)
		return func(x, y float64) (treaty.Position, error) {
			zone := math.Floor(x / 1e6) // the easting's millions are the zone; zone 1 is UTM zone 31
			return fromUTM((int(zone)+29)%60+1, false, 500_000+utmScale*(x-zone*1e6-500_000), utmScale*y)
		}, nil
	}
	if name, _ := g.citedSystem(); code == 0 && name != "" {
		return nil, fmt.Errorf("its coordinate system %.60q is not supported", name)
	}
	if code == 0 {
		return nil, errors.New("its projection or datum has no EPSG code")
	}
	return nil, fmt.Errorf("EPSG:%d is not supported", code)
}

// The patterns for a coordinate system's name in a citation, and for the normalized names of the supported systems.
var (
	projectedName  = regexp.MustCompile(`(?:PROJCS\["|PCS Name = |Projection Name = )([^"|\n]+)`)
	geographicName = regexp.MustCompile(`(?:GEOGCS\["|GCS Name = )([^"|]+)`)

	degreesName  = whole(`(?:gcs)?(?:wgs(?:19)?84|etrs(?:19)?89)`)
	mercatorName = whole(`wgs(?:19)?84(?:web|pseudo)mercator(?:auxiliarysphere)?`)
	utmName      = whole(`(?:wgs(?:19)?84|etrs(?:19)?89)utmzone(\d\d?)([ns])`)
	krugerName   = whole(`(pulkovo1942|ukraine2000)gkzone(\d\d?)`)
)

// citedSystem returns the name of the coordinate system in the file's citations. Esri's programs put it there, and mark
// the keys as user-defined.
func (g geoTIFF) citedSystem() (name string, projected bool) {
	const projectedModel, keyMethod = 1, 3075
	var text strings.Builder
	for _, b := range g.tags[tagCitations] {
		text.WriteByte(byte(b))
	}
	if m := projectedName.FindStringSubmatch(text.String()); m != nil {
		return m[1], true
	}
	// A projected system also cites its datum, but its coordinates are not degrees.
	projected = g.keys[keyModel] == projectedModel || g.keys[keyProjection]+g.keys[keyMethod] != 0
	if m := geographicName.FindStringSubmatch(text.String()); m != nil && !projected {
		name = m[1]
	}
	return name, projected
}

// citedCode returns the EPSG code of a system that the keys leave user-defined, or 0.
func (g geoTIFF) citedCode() int {
	name, projected := g.citedSystem()
	name = normalize(name)
	utm, kruger := utmName.FindStringSubmatch(name), krugerName.FindStringSubmatch(name)
	switch {
	case !projected && (degreesName.MatchString(name) || g.keys[keyGeodeticCRS] == 4326):
		return 4326
	case mercatorName.MatchString(name):
		return 3857
	case utm != nil:
		return map[string]int{"n": 32600, "s": 32700}[utm[2]] + int(parseNumber(utm[1]))
	case kruger != nil:
		return map[string]int{"pulkovo1942": 28400, "ukraine2000": 5558}[kruger[1]] + int(parseNumber(kruger[2]))
	}
	return 0
}

func unprojected(lon, lat float64) (treaty.Position, error) {
	if lon > 180 && lon <= 360 {
		lon -= 360
	}
	return positionOf(lat, lon)
}

func fromWebMercator(x, y float64) (treaty.Position, error) {
	return unprojected(x/wgs84.Axis*180/math.Pi, math.Atan(math.Sinh(y/wgs84.Axis))*180/math.Pi)
}

func fromUTM(zone int, south bool, x, y float64) (treaty.Position, error) {
	if y < 0 && !south { // Landsat uses the northern zones, with a negative y, south of the equator
		south, y = true, y+10_000_000
	}
	lat, lon, err := sapient.UTM(zone, south, x, y)
	if err != nil {
		return treaty.Position{}, err
	}
	return positionOf(lat, lon)
}
