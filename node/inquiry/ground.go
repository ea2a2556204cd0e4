package inquiry

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"truceline/attribution/ground"
	"truceline/internal/outline"
	"truceline/node/inquiry/exhibit"
	api "truceline/node/inquiry/inquiryapi"
	"truceline/treaty"
)

const (
	// groundSlackM is how far occupied ground may lie from the place under inquiry.
	groundSlackM = 50_000
	// Maps draw the line differently. So a polygon may reach lineSlackMm into the accused party's own ground, and have
	// maxOwnPercent of its area beyond that.
	lineSlackMm, maxOwnPercent = 250_000, 5
	groundSamples              = 400
)

// actOf returns the act that a clause forbids, or zero for an unknown clause.
func (d *Service) actOf(id treaty.ClauseID) treaty.Act {
	for _, c := range d.Net.Accord.Clauses {
		if c.ID == id {
			return c.Act
		}
	}
	return 0
}

// addGround sets and validates the occupied ground of a determination, and returns notes for the officer.
func (d *Service) addGround(k *api.Case, b *treaty.Determination, o *api.Determine) (notes []string, err error) {
	act, subject := d.actOf(b.Clause), new(treaty.Verdict)
	if k.Subject != nil {
		subject = k.Subject.Verdict
	}
	chosen := !o.Occupied.IsZero() || o.Polygon != 0
	upholds := subject.Occupation != nil && subject.Party == b.Party
	switch takesGround := act == treaty.ActIncursion || act == treaty.ActOccupation; {
	case !takesGround && (chosen || b.Occupation != nil || b.EndedAt != 0):
		return nil, errors.New("only a breach of a clause on incursion or occupation has occupied ground or an end: " +
			"give such a clause (truceline accord show)")
	case !takesGround && b.Finding == treaty.Breach && subject.Incursion != nil:
		return []string{"This clause is not on incursion or occupation, but the verdict would replace the " +
			"incursion. For another act, request an inquiry into the area."}, nil
	case b.EndedAt > d.Now().Add(clockSlack):
		return nil, fmt.Errorf("the end of the act, %s, is in the future", b.EndedAt)
	case chosen, act == treaty.ActOccupation && b.Occupation == nil && !upholds:
		b.Occupation, err = d.choosePolygon(k, b, o)
	case b.Occupation != nil:
		err = d.checkAdoptedPolygon(k, b)
	}
	if err != nil || b.Occupation == nil {
		return nil, err
	}
	return d.checkGround(k, b)
}

// A citablePolygon is a polygon in an exhibit. Its number counts from 1.
type citablePolygon struct {
	exhibit.Polygon
	in     api.Exhibit
	number int
}

// citablePolygons returns the polygons in the exhibits on which a determination relies.
func (d *Service) citablePolygons(k *api.Case, b *treaty.Determination) (all []citablePolygon, err error) {
	exhibits, err := d.findExhibits(k, citedIDs(b))
	for _, x := range exhibits {
		content, err := d.Files.Describe(x.File)
		if err != nil {
			return nil, fmt.Errorf("%s: %w (truceline inquiry get fetches it)", x.Name, err)
		}
		for i, p := range content.Polygons {
			all = append(all, citablePolygon{p, x, i + 1})
		}
	}
	return all, err
}

// choosePolygon returns the polygon that the officer has named, or else the only one in the exhibits relied on.
func (d *Service) choosePolygon(k *api.Case, b *treaty.Determination, o *api.Determine) (*treaty.Occupation, error) {
	all, err := d.citablePolygons(k, b)
	all = slices.DeleteFunc(all, func(p citablePolygon) bool {
		return !o.Occupied.IsZero() && p.in.ID != o.Occupied || o.Polygon != 0 && p.number != o.Polygon
	})
	switch {
	case err != nil:
		return nil, err
	case len(all) == 0:
		return nil, errors.New("occupied ground needs a polygon, and the exhibits named have no such polygon: " +
			"file one as GeoJSON or KML, or choose one from truceline inquiry show")
	case !slices.ContainsFunc(all, func(p citablePolygon) bool { return !slices.Equal(p.Ring, all[0].Ring) }):
		return treaty.NewOccupation(all[0].in.ID, all[0].Ring)
	}
	var list []string
	for _, p := range all[:min(len(all), maxListed)] {
		list = append(list, fmt.Sprintf("--occupied %s --polygon %d (%s)", p.in.ID.Short(), p.number, p.Polygon))
	}
	return nil, fmt.Errorf("the exhibits have %d polygons, and a verdict has one, so separate areas need separate "+
		"inquiries: choose one, such as %s", len(all), strings.Join(list, " or "))
}

// checkAdoptedPolygon refuses an outline that differs from the exhibit which the officer has examined.
func (d *Service) checkAdoptedPolygon(k *api.Case, b *treaty.Determination) error {
	all, err := d.citablePolygons(k, b)
	if err == nil && !slices.ContainsFunc(all, func(p citablePolygon) bool {
		return p.in.ID == b.Occupation.Exhibit && slices.Equal(p.Ring, b.Occupation.Ring)
	}) {
		return errors.New("the occupied ground of the adopted determination is not a polygon of the exhibits relied " +
			"on: name one with --occupied")
	}
	return err
}

// checkGround refuses occupied ground that is far from the inquiry's subject, or includes the accused party's own.
func (d *Service) checkGround(k *api.Case, b *treaty.Determination) (notes []string, err error) {
	ring, party := b.Occupation.Ring, d.Net.Accord.Party(b.Party)
	circle := exhibit.Polygon{Ring: ring}.Circle()
	if outside := areaOf(k).Distance(circle.Centre) - float64(circle.RadiusM); outside > groundSlackM {
		return nil, fmt.Errorf("the polygon lies %.0f km outside the inquiry's area: check that the file gives "+
			"the longitude first", outside/1000)
	}
	atlas, samples := ground.NewAtlas(d.Net.Accord), outline.Sample(ring, groundSamples)
	own, deep := 0, 0
	for _, p := range samples {
		frame := ground.NewFrame(p)
		here := atlas.At(&frame, max(b.Time, d.Net.Accord.Founded)).Here()
		if spot := here.Treaty(); party >= 0 && spot.Holds[party] > treaty.Whole/10 {
			if own++; spot.LineMm > lineSlackMm {
				deep++
			}
		}
	}
	if 2*own > len(samples) || 100*deep > maxOwnPercent*len(samples) {
		return nil, fmt.Errorf("%d %% of the polygon lies on the ground of %s itself: check the party, and file a polygon "+
			"of only the ground that it has gained beyond the line", 100*own/len(samples), b.Party)
	}
	return []string{fmt.Sprintf("The occupied ground measures %s.", outline.AreaText(b.Occupation.AreaM2))}, nil
}
