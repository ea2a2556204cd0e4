package casefile

import (
	"fmt"
	"time"

	"truceline/publish/maps/basemap"
	"truceline/publish/maps/svgmap"
	"truceline/sensorio/inventory"
	"truceline/treaty"
)

// DrawSensors returns an SVG file of an inventory. It includes the lines unless net is nil.
func DrawSensors(list []inventory.Sensor, net *treaty.Network, at treaty.Time) []byte {
	var shown []treaty.Position
	for i := range list {
		shown = append(shown, list[i].Pose.Position)
	}
	var terms svgmap.Terms
	if net != nil {
		terms = svgmap.TermsAt(net.Accord, at)
	}
	c := svgmap.New(svgmap.Fit(shown, pageWidth, pageHeight, 1000))
	c.Shapes(basemap.NaturalEarth())
	c.Terms(terms)
	for i := range list {
		s := &list[i]
		description := fmt.Sprintf("%s, %s", s.Modality, s.Pose.Position)
		if s.From != 0 {
			description += ", since " + s.From.Std().Format(time.DateOnly)
		}
		x, y := c.Point(s.Pose.Position)
		c.Printf(`<circle cx="%.1f" cy="%.1f" r="%.1f" fill="%s" fill-opacity="0.15"/>`,
			x, y, min(5000, 1.96*float64(s.Pose.SigmaMm)/1000*c.Scale), sensorColour)
		drawSensor(c, s.Pose.Position, string(s.ID), description, false)
	}
	c.PartyNames(terms)
	c.Towns(basemap.NaturalEarth(), maxTowns)
	return c.Document(fmt.Sprintf("%d sensors", len(list)), "as of "+at.String(),
		"Dots: sensors, with their 95 % regions. Black: the contact line.")
}
