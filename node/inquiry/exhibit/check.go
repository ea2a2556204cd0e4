package exhibit

import (
	"cmp"
	"errors"
	"math"
	"slices"

	"truceline/treaty"
)

// Check returns an error if d is not a possible result of Read. Call it before using a description that comes from
// another process.
func (d *Description) Check() error {
	texts := slices.Concat([]string{d.Format, d.MediaType, d.Producer, d.TimeUncertain, d.ParserFailure},
		d.Platforms, d.Missing, d.Problems)
	for _, m := range d.Discloses {
		texts = append(texts, m.Name, m.Value)
	}
	objects, angles := slices.Clone(d.Objects), []*float64{d.DirectionDeg}
	for _, c := range d.Craters {
		objects, angles = append(objects, c.Object), append(angles, c.BackAzimuthDeg, &c.SigmaDeg)
	}
	if len(objects) > maxFeatures || len(texts) > maxFeatures || len(slices.Concat(d.Footprint...)) > maxVertices {
		return errors.New("it has too many entries")
	}
	for _, o := range objects {
		texts = append(texts, o.Name)
		if printableUpTo(o.Note, maxNote) != o.Note || o.From > o.Until {
			return errors.New("a note is too long or not printable, or an object's period is empty")
		}
	}
	for _, p := range d.Polygons {
		texts = append(texts, p.Name)
	}
	isEmpty := func(ring []treaty.Position) bool { return len(ring) == 0 }
	switch {
	case d.MediaType == "", !slices.Contains([]string{"", "satellite", "aerial", "photo", "crater"}, d.Kind):
		return errors.New("its media type or kind is unknown")
	case slices.ContainsFunc(texts, func(s string) bool { return printable(s) != s }):
		return errors.New("a text is too long or not printable")
	case slices.ContainsFunc(angles, func(a *float64) bool { return a != nil && math.Abs(*a-180) > 180 }):
		return errors.New("an angle is not between 0 and 360")
	case slices.ContainsFunc(d.Footprint, isEmpty), d.From > d.Until:
		return errors.New("a footprint or the period is empty")
	}
	err := cmp.Or(d.Area.Centre.Check(), d.checkPolygons())
	for _, p := range d.Places() {
		err = cmp.Or(err, p.Check())
	}
	return err
}
