package exhibit

import (
	"cmp"
	"encoding/json"
	"encoding/xml"
	"strings"

	"truceline/internal/kml"
	"truceline/treaty"
)

// planetProperties are the properties of an image from the provider Planet, as given by its Data API and by the file
// ID_metadata.json in a delivery.
type planetProperties struct {
	Acquired   string
	ItemType   string `json:"item_type"`
	Satellite  string `json:"satellite_id"`
	GSD        float64
	CloudShare float64 `json:"cloud_cover"`
}

// planetScene returns the satellite image that a feature describes, if the feature comes from the provider Planet.
func (o *geoObject) planetScene() (s scene, ok bool) {
	var p planetProperties
	_ = json.Unmarshal(o.Properties, &p) // a property with an unexpected type stays empty
	// A point geometry is not an image. It is an analyst's mark that has copied the properties of the image.
	isMark := o.Geometry != nil && strings.HasSuffix(o.Geometry.Type, "Point")
	if p.Acquired == "" || p.ItemType+p.Satellite == "" || isMark {
		return s, false
	}
	s = scene{
		from: p.Acquired, until: p.Acquired, platform: strings.TrimSpace(p.ItemType + " " + p.Satellite),
		resolutionM: p.GSD, cloudPercent: 100 * p.CloudShare,
	}
	s.rings, s.errRings = o.Geometry.shapes()
	return s, true
}

// planetXML is the file ID_metadata.xml in a delivery of Planet.
type planetXML struct {
	Begin     string `xml:"validTime>TimePeriod>beginPosition"`
	End       string `xml:"validTime>TimePeriod>endPosition"`
	Equipment struct {
		Acquired    string `xml:"acquisitionParameters>Acquisition>acquisitionDateTime"`
		Platform    string `xml:"platform>Platform>shortName"`
		Satellite   string `xml:"platform>Platform>serialIdentifier"`
		ResolutionM string `xml:"sensor>Sensor>resolution"`
	} `xml:"using>EarthObservationEquipment"`
	Polygons []struct {
		Ring string `xml:"outerBoundaryIs>LinearRing>coordinates"`
	} `xml:"target>Footprint>multiExtentOf>MultiSurface>surfaceMembers>Polygon"`
	CloudPercent string `xml:"resultOf>EarthObservationResult>cloudCoverPercentage"`
}

func isPlanetXML(root xml.Name) bool {
	return root.Local == "EarthObservation" && strings.Contains(root.Space, "planet")
}

func (d *Description) readPlanetXML(text []byte) error {
	var p planetXML
	if err := kml.NewDecoder(text).Decode(&p); err != nil {
		return err
	}
	e := p.Equipment
	s := scene{
		from: cmp.Or(e.Acquired, p.Begin), until: cmp.Or(e.Acquired, p.End),
		platform:    strings.TrimSpace(e.Platform + " " + e.Satellite),
		resolutionM: parseNumber(e.ResolutionM), cloudPercent: parseNumber(p.CloudPercent),
	}
	for _, polygon := range p.Polygons {
		var ring []treaty.Position
		if ring, s.errRings = shapeOf(kml.Rings(polygon.Ring)[0]); s.errRings != nil {
			s.rings = nil
			break
		}
		s.rings = append(s.rings, ring)
	}
	d.MediaType = "application/xml"
	d.addPlanetScene("the scene", s)
	return nil
}

func (d *Description) addPlanetScene(where string, s scene) {
	d.Format, d.Producer = "Planet metadata", cmp.Or(d.Producer, "Planet")
	d.addScene(where, s)
	d.problemf("the metadata has no checksum, so it binds no pixels: file the image too")
}
