package exhibit

import (
	"cmp"
	"fmt"
	"slices"

	"truceline/treaty"
)

// A scene is a satellite image as its metadata describes it.
type scene struct {
	from, until, platform     string
	resolutionM, cloudPercent float64
	rings                     [][]treaty.Position
	errRings                  error
}

func (d *Description) addScene(where string, s scene) {
	d.Kind = "satellite"
	for _, text := range []string{s.from, s.until} {
		t, err := parseTimestamp(text)
		if err != nil {
			d.problemf("%s: %v", where, err)
			continue
		}
		d.addTime(t)
	}
	d.addFootprint(where, s.rings, s.errRings)
	platform := printable(s.platform)
	if platform != "" && len(d.Platforms) < maxListed && !slices.Contains(d.Platforms, platform) {
		d.Platforms = append(d.Platforms, platform)
	}
	if s.cloudPercent >= 50 {
		d.problemf("%s: clouds cover %.0f %% of the scene", where, s.cloudPercent)
	}
	d.addResolution(s.resolutionM)
}

// addFootprint adds the outlines of an image. If there are none, `cause` may give the reason.
func (d *Description) addFootprint(where string, rings [][]treaty.Position, cause error) {
	if d.vertices += len(slices.Concat(rings...)); d.vertices > maxVertices {
		rings, cause = nil, fmt.Errorf("only %d vertices of a file are read", maxVertices)
	}
	if len(rings) == 0 {
		d.problemf("%s has no footprint: %v", where, cmp.Or(cause, errNoPosition))
	}
	d.Footprint = append(d.Footprint, rings...)
}

func (d *Description) addResolution(metres float64) {
	if metres > 0 && (d.ResolutionM == 0 || metres < d.ResolutionM) {
		d.ResolutionM = metres
	}
}
