package exhibit

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"truceline/internal/geojson"
	"truceline/sensorio/observer"
	"truceline/treaty"
)

// A feature is a row of a table, a GeoJSON feature or a KML placemark.
type feature struct {
	where      string
	attributes []Metadata
	shape      []treaty.Position // nil if the attributes give the position
	doubts     []string          // signs of doubt from further columns, such as one named "decoy"
	err        error
	isMap      bool // the feature is one of so many parts of a geometry that it marks no object

	groups []string    // the names of the enclosing folders, or of the sheet
	asides []Metadata  // the attributes without a known meaning, which are searched for doubts and dates
	dates  []string    // the inexact dates outside the note, as the file writes them
	popup  string      // the text of a description that has a table
	names  columnNames // shared by the features of a layer

	values, units [fieldCount]string
}

const (
	maxFeatures   = 10_000
	maxAttributes = 200
	// maxOutlineM is the radius of the largest polygon that counts as the outline of one object.
	maxOutlineM = 250
)

var (
	errNoPosition      = errors.New("it has no point or polygon")
	errNoPlaces        = errors.New("it lists no places")
	errTooManyFeatures = fmt.Errorf("it lists more than %d places: split it", maxFeatures)
)

// at returns a copy of f for each shape.
func (f feature) at(shapes [][]treaty.Position, err error) (features []feature) {
	f.err = cmp.Or(f.err, err)
	// The difference of two maps of control has hundreds of slivers beside its few areas.
	if f.isMap = len(shapes) > maxAttributes; f.isMap {
		shapes = slices.DeleteFunc(shapes, func(s []treaty.Position) bool { return enclose(s).RadiusM < minPolygonM })
		if len(shapes) == 0 {
			f.err = fmt.Errorf("it has more than %d parts", maxAttributes)
		}
	}
	if f.err != nil || len(shapes) == 0 {
		return []feature{f}
	}
	for _, f.shape = range shapes {
		features = append(features, f)
	}
	return features
}

// readFeatures reads one layer: a list of either craters or objects.
func (d *Description) readFeatures(features []feature) error {
	if len(features) == 0 {
		return errNoPlaces
	}
	if d.features += len(features); d.features > maxFeatures {
		return errTooManyFeatures
	}
	columns, names := map[string]column{}, columnNames{}
	for i := range features {
		features[i].names = names
		features[i].expandPopups()
		features[i].assignFields(columns)
	}
	craters := listsCraters(columns)
	if craters {
		d.Kind = "crater"
		d.checkAngleUnit(features)
	}
	d.reportColumns(columns, craters)
	scale := scaleOf(features)
	// A garbled name may be that of the confidence, which leaves even an object without that attribute in doubt.
	garbledColumn := slices.ContainsFunc(slices.Collect(maps.Keys(columns)), d.mayBeGarbled)
	for i := range features {
		f := &features[i]
		if garbledColumn || d.guessedCodePage && d.mayBeGarbled(fmt.Sprint(f.attributes, f.asides, f.groups, f.popup)) {
			f.doubts = append(slices.Clip(f.doubts), garbledDoubt)
		}
		object, err := d.readObject(f)
		d.readPolygon(f, object.Name)
		switch {
		case err != nil:
			d.problemf("%s was skipped: %v", f.where, err)
		case f.isMap:
		case isArea(f.shape):
			d.problemf("a polygon over %d m across is read as ground: to report weapons, mark each object in it",
				2*maxOutlineM)
		case craters:
			crater := d.readCrater(f, object)
			d.readDoubt(f, &crater.Object, scale)
			d.Craters = append(d.Craters, crater)
		default:
			d.readWeapon(f, &object, f.labels()...)
			d.readDoubt(f, &object, scale)
			d.Objects = append(d.Objects, object)
		}
	}
	return nil
}

// labels returns the texts that may name an object's weapon.
func (f *feature) labels() []string {
	name, class, model := f.values[fieldName], f.values[fieldClass], f.values[fieldWeapon]
	if class+model == "" { // Google Earth gives a placemark only a name and a description
		return []string{name, f.values[fieldNote]}
	}
	if f.popup != "" { // the name may have the calibre that the table lacks
		if _, err := parseWeapon(name + " " + class); err == nil {
			class = strings.TrimSpace(name + " " + class)
		}
	}
	return []string{class, model}
}

// displayAttributes are those that GDAL and QGIS add to a layer that came from KML.
var displayAttributes = strings.Fields("altitudeMode tessellate extrude visibility drawOrder")

// assignFields recognizes the meaning of each attribute by its name, and stores the attribute's value in f.values under
// that meaning. It also adds each name and its meaning to `columns`.
func (f *feature) assignFields(columns map[string]column) {
	if len(f.attributes) > maxAttributes {
		f.err = fmt.Errorf("it has more than %d attributes", maxAttributes)
		return
	}
	for _, a := range f.attributes {
		if slices.Contains(displayAttributes, a.Name) {
			continue
		}
		c, seen := columns[a.Name]
		if !seen {
			c = columnOf(a.Name)
			columns[a.Name] = c
		}
		value, earlier := strings.TrimSpace(a.Value), f.values[c.field]
		if c.field != fieldPlace {
			value = printableUpTo(value, maxNote)
		}
		if strings.EqualFold(value, "<Null>") { // ArcGIS's empty cell
			value = ""
		}
		switch {
		case c.negative && !denial.MatchString(normalize(value)):
			f.doubts = append(slices.Clip(f.doubts), a.Name+": "+value)
		case value == "" || value == earlier || c.negative:
		case c.field == fieldUnknown:
			f.asides = append(slices.Clip(f.asides), Metadata{a.Name, value})
		case earlier == "":
			f.values[c.field], f.units[c.field] = value, c.unit
		// If there are several confidence or status columns, each of them must express certainty.
		case c.field == fieldConfidence || c.field == fieldStatus:
			if !(confidenceScale{oneIsCertain: c.unit != ""}).isHigh(value) {
				f.doubts = append(slices.Clip(f.doubts), a.Name+": "+value)
			}
		case slices.Contains([]field{fieldID, fieldName, fieldNote, fieldTime, fieldClass, fieldWeapon}, c.field):
			f.values[c.field], f.units[c.field] = earlier+" "+value, cmp.Or(c.unit, f.units[c.field])
		// A second column gives a different value for the same quantity, such as "X" and "lon". Ignore that column from
		// now on.
		default:
			columns[a.Name] = column{}
		}
	}
}

// listsCraters reports whether the columns describe craters and not objects. If there is a class column, a plain
// azimuth is the direction of a barrel, and does not indicate a crater.
func listsCraters(columns map[string]column) bool {
	var has [fieldCount]bool
	for name, c := range columns {
		has[c.field] = true
		if namesCrater(name) {
			return true
		}
	}
	return has[fieldAzimuth] && !has[fieldClass]
}

func namesCrater(name string) bool {
	name = normalize(name)
	return strings.HasPrefix(name, "crater") || strings.HasPrefix(name, "backaz") || strings.HasPrefix(name, "backbear")
}

func (d *Description) reportColumns(columns map[string]column, craters bool) {
	var unused []string
	for _, name := range slices.Sorted(maps.Keys(columns)) {
		switch f := columns[name].field; {
		case columns[name].negative:
		case f == fieldUnknown, !craters && (f == fieldAzimuth || f == fieldError || f == fieldUnit):
			unused = append(unused, cmp.Or(name, "(unnamed)"))
		case f == fieldAzimuth && !strings.HasPrefix(normalize(name), "back"):
			d.problemf("%q was read as the direction from a crater to the weapon", name)
		}
	}
	if len(unused) > 0 {
		d.problemf("these columns were not used: %s", strings.Join(unused, ", "))
		d.disclose("further columns", strings.Join(unused, ", "))
	}
}

// checkAngleUnit treats all azimuths without a unit as mils if any exceeds 360, so that the smaller ones are not
// misread as degrees.
func (d *Description) checkAngleUnit(features []feature) {
	if slices.ContainsFunc(features, func(f feature) bool {
		return f.units[fieldAzimuth]+f.values[fieldUnit] == "" && parseNumber(f.values[fieldAzimuth]) > 360
	}) {
		d.problemf("the azimuths have no unit, and some exceed 360")
		for i := range features {
			features[i].units[fieldAzimuth] = cmp.Or(features[i].units[fieldAzimuth], "mils")
		}
	}
}

var wktShape = regexp.MustCompile(`(?i)^(?:MULTI)?(?:POINT|POLYGON) ?Z?M? ?\(+([^()]*)\)+$`)

// parseWKT reads the list of points within the parentheses of WKT.
func parseWKT(points string) ([]treaty.Position, error) {
	var ring []geojson.Position
	for point := range strings.FieldsFuncSeq(points, func(r rune) bool { return r == ',' }) {
		numbers := strings.Fields(point)
		ring = append(ring, geojson.Position{Numbers: numbers[:min(len(numbers), 2)]})
	}
	return shapeOf(ring)
}

// position returns the feature's centre. If an attribute gives the shape as WKT, it also sets f.shape.
func (f *feature) position() (p treaty.Position, err error) {
	place := f.values[fieldPlace]
	switch {
	case f.err != nil:
		return p, f.err
	case f.shape != nil:
	case f.values[fieldLat] != "" && f.values[fieldLon] != "":
		p, err = observer.ParsePlace(f.values[fieldLat] + ";" + f.values[fieldLon])
		if err != nil && parseNumber(f.values[fieldLat]) > 90 {
			return positionOf(parseNumber(f.values[fieldLat]), parseNumber(f.values[fieldLon]))
		}
		return p, err
	case wktShape.MatchString(place):
		f.shape, err = parseWKT(wktShape.FindStringSubmatch(place)[1])
	case place != "":
		return observer.ParsePlace(printable(place))
	default:
		return p, errNoPosition
	}
	return enclose(f.shape).Centre, err
}

func (d *Description) readObject(f *feature) (o Object, err error) {
	o.Name = printable(cmp.Or(f.values[fieldName], f.values[fieldID], f.where))
	o.Note = f.values[fieldNote]
	if o.Position, err = f.position(); err == nil {
		d.readDates(f, &o)
	}
	return o, err
}

func (d *Description) readCrater(f *feature, o Object) Crater {
	c := Crater{Object: o}
	if label := cmp.Or(f.values[fieldWeapon], f.values[fieldClass]); label != "" {
		d.readWeapon(f, &c.Object, label)
	}
	if f.values[fieldAzimuth] == "" {
		return c
	}
	azimuth, unit, err := parseAngle(f.values[fieldAzimuth], normalize(f.values[fieldUnit]), f.units[fieldAzimuth])
	if err == nil && f.values[fieldError] != "" {
		c.SigmaDeg, _, err = parseAngle(f.values[fieldError], f.units[fieldError], unit)
	}
	if err != nil {
		d.problemf("%s: the back azimuth was not used: %v", f.where, err)
		return c
	}
	c.BackAzimuthDeg = &azimuth
	return c
}
