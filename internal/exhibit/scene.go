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
	d.vertices += len(slices.Concat(s.rings...))
	if d.vertices > maxVertices {
		s.rings, s.errRings = nil, fmt.Errorf("only %d vertices of a file are read", maxVertices)
	}
	if len(s.rings) == 0 {
		d.problemf("%s has no footprint: %v", where, cmp.Or(s.errRings, errNoPosition))
	}
	d.Footprint = append(d.Footprint, s.rings...)
	platform := printable(s.platform)
	if platform != "" && len(d.Platforms) < maxListed && !slices.Contains(d.Platforms, platform) {
		d.Platforms = append(d.Platforms, platform)
	}
	if s.cloudPercent >= 50 {
		d.problemf("%s: clouds cover %.0f %% of the scene", where, s.cloudPercent)
	}
	d.addResolution(s.resolutionM)
}

func (d *Description) addResolution(metres float64) {
	if metres > 0 && (d.ResolutionM == 0 || metres < d.ResolutionM) {
		d.ResolutionM = metres
	}
}
